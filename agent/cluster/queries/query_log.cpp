#include "cluster/queries/query_log.hpp"

#include "cluster/queries/failed_tries.hpp"

namespace druidwatch::cluster {

bool QueryLog::add(DruidView& druid, Round round) {
    const auto is_abandoned = [&](const auto& list) {
        return round.at - list.second->back().answered.mono > longest_pause;
    };
    const auto before = tries(druid, round.of);
    const bool had_tries = !before.empty();
    if (!had_tries && std::ranges::none_of(round.tries, &Try::has_failed) &&
        (!druid.query_log || std::ranges::none_of(druid.query_log->lists_, is_abandoned)))
        return false;

    const auto is_new_failure = [&](const Try& one) {
        return one.has_failed() && round.at - one.answered.mono <= round.calm_after;
    };
    std::vector<Try> list;
    if (!round.is_first && std::ranges::any_of(before, is_new_failure))
        list.assign(before.begin(), before.end());
    for (auto& one : round.tries) {
        // A query that hangs is reported again and again. That must not push the other tries out.
        const auto is_same_query = [&](const Try& other) {
            return other.has_timed_out() && other.asked.mono == one.asked.mono;
        };
        if (one.has_timed_out() && !one.servers.empty() && list.size() >= 2 &&
            is_same_query(list.back()) && is_same_query(list[list.size() - 2]))
            list.pop_back();
        auto& added = list.emplace_back(std::move(one));
        for (const auto& failed : failed_tries(list, round.calm_after, round.at)) {
            if (failed.last == &added) added.failing_since = failed.since;
        }
    }
    if (list.size() > most_tries) list.erase(list.begin(), list.end() - most_tries);

    auto log = druid.query_log ? *druid.query_log : QueryLog();
    std::erase_if(log.lists_, is_abandoned);
    log.lists_.erase(round.of);
    const bool has_tries = std::ranges::any_of(list, &Try::has_failed);
    if (has_tries) log.lists_.emplace(std::move(round.of), std::move(list));
    druid.query_log = log.lists_.empty() ? nullptr : std::make_shared<QueryLog>(std::move(log));
    return had_tries || has_tries;
}

std::span<const Try> QueryLog::tries(const DruidView& druid, const TriesOf& of) {
    if (!druid.query_log) return {};
    const auto found = druid.query_log->lists_.find(of);
    return found == druid.query_log->lists_.end() ? std::span<const Try>() : *found->second;
}

std::vector<std::string> QueryLog::names(const DruidView& druid, TriesOf::Kind kind) {
    std::vector<std::string> names;
    if (!druid.query_log) return names;
    for (const auto& of : druid.query_log->lists_ | std::views::keys) {
        if (of.kind == kind) names.push_back(of.name);
    }
    return names;
}

}  // namespace druidwatch::cluster
