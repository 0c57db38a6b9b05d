#include "exporters/web/api/history_query.hpp"

#include <charconv>
#include <map>

#include <fmt/format.h>

#include "config/values.hpp"
#include "exporters/query_values.hpp"

namespace druidwatch::exporters {
namespace {

using Values = std::map<std::string, std::string>;

std::unexpected<std::string> wrong(std::string_view what) {
    std::string kinds;
    for (const auto kind : history::all_kinds) {
        kinds += fmt::format("{}{}", kinds.empty() ? "" : ", ", name_of(kind));
    }
    return std::unexpected(
        fmt::format("{}: ask for cluster=NAME, kind= one of {}, from= and to= as "
                    "2026-11-24T22:00:00Z, limit= at most {}; all may be left out",
                    what, kinds, history_limit_at_most));
}

/// Reads a time into `into`. True if it was valid or not given.
bool read_time(const Values& values, const std::string& key, WallTime& into) {
    const auto found = values.find(key);
    if (found == values.end()) return true;
    const auto parsed = config::parse_wall_time(found->second);
    if (parsed) into = *parsed;
    return parsed.has_value();
}

bool read_limit(const Values& values, std::size_t& into) {
    const auto found = values.find("limit");
    if (found == values.end()) return true;
    const auto& text = found->second;
    const auto* end = text.data() + text.size();
    const auto [stopped, error] = std::from_chars(text.data(), end, into);
    return error == std::errc{} && stopped == end && into >= 1 && into <= history_limit_at_most;
}

}  // namespace

std::expected<history::Query, std::string> read_history_query(std::string_view query,
                                                              WallTime now) {
    const auto values = query_values(query);
    if (!values) return wrong("the query can't be read");
    history::Query wanted{.to = now, .limit = history_limit};
    if (!read_time(*values, "to", wanted.to)) return wrong("`to` is not a time");
    wanted.from = wanted.to - 24h;
    if (!read_time(*values, "from", wanted.from)) return wrong("`from` is not a time");
    if (wanted.from > wanted.to) return wrong("from is after to");
    if (!read_limit(*values, wanted.limit)) {
        return wrong(fmt::format("limit is not a number from 1 to {}", history_limit_at_most));
    }
    if (const auto cluster = values->find("cluster"); cluster != values->end()) {
        wanted.cluster = cluster->second;
    }
    if (const auto kind = values->find("kind"); kind != values->end()) {
        wanted.kind = history::parse_kind(kind->second);
        if (!wanted.kind) return wrong(fmt::format("no kind is {}", kind->second));
    }
    return wanted;
}

std::expected<ReportRequest, std::string> read_report_query(std::string_view query, WallTime now) {
    auto values = query_values(query);
    if (!values) return std::unexpected("the query can't be read");
    const auto not_a_time = [](std::string_view key) {
        return std::unexpected(fmt::format(
            "`{}` is not a time: write it as 2026-11-24T22:00:00Z, and a plus as %2B", key));
    };
    ReportRequest request{{.from = {}, .to = now}};
    auto& [from, to, content, cluster] = request.query;
    if (!read_time(*values, "to", to)) return not_a_time("to");
    to = std::min<WallTime>(to, floor<milliseconds>(now));
    from = to - 30 * 24h;
    if (!read_time(*values, "from", from)) return not_a_time("from");
    if (from > now)
        return std::unexpected("`from` is in the future: the agent's time is " + rfc3339(now));
    if (from >= to) return std::unexpected("the period is empty: `from` must be before `to`");
    if (!read_limit(*values, request.limit))
        return std::unexpected(
            fmt::format("limit is not a number from 1 to {}", history_limit_at_most));
    if (values->contains("objective")) {
        const auto objective = config::parse_objective(values->at("objective"));
        if (!objective)
            return std::unexpected(objective.error().message + ": " + objective.error().remedy);
        request.objective = *objective;
    }
    if (values->contains("cluster")) cluster = values->at("cluster");
    if ((*values)["brief"] == "true") content = incidents::ReportQuery::Content::list;
    request.has_details = (*values)["details"] == "true";
    if (request.has_details && !cluster) return std::unexpected("details=true needs cluster=NAME");
    return request;
}

}  // namespace druidwatch::exporters
