#include "cluster/data/size_answers.hpp"

#include <boost/json.hpp>
#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/human_bytes.hpp"
#include "base/human_time.hpp"
#include "base/json_fields.hpp"
#include "cluster/druid/permission.hpp"
#include "config/values.hpp"

namespace druidwatch::cluster {

namespace {

/// Keeps the sum of all data sources from overflowing.
constexpr std::int64_t most_bytes = 1'000'000'000'000'000;

/// A segment of the granularity `all` begins 146 million years ago, and ends as far in the future.
constexpr WallTime end_of_time(std::chrono::years(200));

WallTime time_at(const boost::json::object& fields, std::string_view key, WallTime otherwise) {
    return config::parse_wall_time(text_of(fields, key)).value_or(otherwise);
}

}  // namespace

Result<LoadedSizes> parse_loaded_sizes(int status, std::string_view body) {
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    const auto document = parse_json(body);
    if (!document.is_array()) return std::unexpected(unreadable(body));
    LoadedSizes sizes;
    for (const auto& source : document.get_array()) {
        boost::system::error_code missing;
        const auto* found = source.find_pointer("/properties/segments", missing);
        const auto* segments = found ? found->if_object() : nullptr;
        const auto* bytes = segments ? number_at(*segments, "size") : nullptr;
        if (!bytes || *bytes < 0 || *bytes > most_bytes) continue;
        sizes.sources[std::string(string_at(source, "name"))] = {
            *bytes, time_at(*segments, "minTime", {}), time_at(*segments, "maxTime", end_of_time)};
    }
    if (sizes.sources.empty() && !document.get_array().empty())
        return std::unexpected(unreadable(body));
    return sizes;
}

std::string describe(const LoadedSizes& sizes) {
    double bytes = 0;
    for (const auto& [name, size] : sizes.sources) bytes += static_cast<double>(size.bytes);
    return fmt::format("loaded, without further replicas: {}", human_bytes(bytes));
}

Result<TimeChunks> parse_time_chunks(int status, std::string_view body) {
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    const auto document = parse_json(body);
    if (!document.is_object() || document.get_object().empty())
        return std::unexpected(unreadable(body));
    TimeChunks chunks;
    for (const auto& [interval, value] : document.get_object()) {
        const auto ends = split_at_first(interval, '/');
        const auto* bytes = value.is_object() ? number_at(value.get_object(), "size") : nullptr;
        const auto* count = bytes ? number_at(value.get_object(), "count") : nullptr;
        if (!ends || !count) return std::unexpected(unreadable(body));
        const auto from = config::parse_wall_time(ends->before);
        const auto to = config::parse_wall_time(ends->after);
        const bool is_tombstone = *bytes <= *count;
        // Tombstones without an end surround the rows that have replaced a segment for all time.
        if (is_tombstone && (!from || !to)) continue;
        (is_tombstone ? chunks.with_tombstones : chunks.with_rows) +=
            std::chrono::floor<seconds>(to.value_or(end_of_time) - from.value_or(WallTime{}));
    }
    return chunks;
}

std::string describe(const TimeChunks& chunks) {
    return fmt::format("{} has rows for {}, and tombstones for {}", chunks.name,
                       human(chunks.with_rows), human(chunks.with_tombstones));
}

Result<RuleChange> parse_rule_change(int status, std::string_view body) {
    if (status == 403) return RuleChange();
    if (status != 200) return std::unexpected(failure_of_status(status, body));
    const auto document = parse_json(body);
    const auto* entries = document.if_array();
    if (entries && entries->empty()) return RuleChange();
    const auto* info = entries ? object_at(entries->back(), "auditInfo") : nullptr;
    if (!info) return std::unexpected(unreadable(body));
    const auto& entry = entries->back().get_object();
    // Only Druid's console asks for an author. Druid 29 has added the name of the login.
    RuleChange change{.name = text_of(entry, "key"),
                      .at = time_at(entry, "auditTime", {}),
                      .comment = text_of(*info, "comment"),
                      .rules = excerpt(string_at(entries->back(), "payload"), 300)};
    for (const auto* key : {"author", "identity", "ip"}) {
        // Without security, each request has this identity (AllowAllAuthenticator.java).
        if (change.author.empty() || change.author == "allowAll")
            change.author = text_of(*info, key);
    }
    return change;
}

std::string describe(const RuleChange& change) {
    if (change.name.empty()) return "no change is recorded";
    return fmt::format(
        "{} changed the rules of {} at {}{} to {}",
        change.author.empty() ? "somebody" : change.author, change.name, human(change.at),
        change.comment.empty() ? "" : fmt::format(" (\"{}\")", change.comment), change.rules);
}

}  // namespace druidwatch::cluster
