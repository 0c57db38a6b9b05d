#include "cluster/ingestion/row_stats.hpp"

#include <algorithm>
#include <map>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "cluster/druid/permission.hpp"
#include "cluster/ingestion/task_answers.hpp"

namespace druidwatch::cluster {

namespace json = boost::json;

namespace {

std::optional<RowCounts> counts_of(const json::value& task) {
    const auto* totals = task.is_object() ? task.get_object().if_contains("totals") : nullptr;
    const auto* counters = totals ? object_at(*totals, "buildSegments") : nullptr;
    if (!counters) return {};
    const auto count = [&](std::string_view key) {
        constexpr std::int64_t most = 1'000'000'000'000;  // so that no sum overflows
        const auto* number = number_at(*counters, key);
        return number ? std::clamp(*number, {}, most) : 0;
    };
    // Druid 39 counts the rows that a filter on Kafka's headers drops as `filtered`.
    return RowCounts{.kept = count("processed") + count("processedWithError"),
                     .unparseable = count("unparseable"),
                     .thrown_away = count("thrownAway") + count("filtered")};
}

}  // namespace

RowCounts& RowCounts::operator+=(const RowCounts& other) {
    kept += other.kept;
    unparseable += other.unparseable;
    thrown_away += other.thrown_away;
    return *this;
}

RowCounts RowCounts::raise_to(const RowCounts& other) {
    const auto rise = [](std::int64_t from, std::int64_t to) { return std::max(from, to) - from; };
    const RowCounts added{rise(kept, other.kept), rise(unparseable, other.unparseable),
                          rise(thrown_away, other.thrown_away)};
    *this += added;
    return added;
}

Result<RowStats> parse_row_stats(int status, std::string_view body) {
    if (status == 404) return RowStats{};  // the supervisor has just ended
    if (status != 200) return std::unexpected(failure_of_answer(status, body, Permission::user));
    const auto document = parse_json(body);
    if (!document.is_object()) return std::unexpected(unreadable(body));
    std::map<std::string, RowCounts> by_group;
    for (const auto& [number, tasks] : document.get_object()) {
        if (!tasks.is_object()) return std::unexpected(unreadable(body));
        for (const auto& [id, task] : tasks.get_object()) {
            if (const auto rows = counts_of(task))
                by_group[excerpt(group_of_task(id), 300)].raise_to(*rows);
        }
    }
    RowStats stats;
    for (const auto& [name, rows] : by_group) stats.groups.push_back({name, rows});
    return stats;
}

std::string describe(const RowStats& stats) {
    RowCounts all;
    for (const auto& group : stats.groups) all += group.rows;
    return fmt::format("{}: {} of {} rows kept", stats.id, all.kept, all.read());
}

}  // namespace druidwatch::cluster
