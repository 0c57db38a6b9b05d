#include "analysis/newest_results.hpp"

#include "analysis/metadata/databases.hpp"
#include "cluster/all_checks.hpp"

namespace druidwatch::analysis {

using cluster::ClusterView;
using cluster::ProbeStatus;

NewestResults find_newest_results(const ClusterView& view, Monotonic now) {
    NewestResults results;
    results.reserve(16);        // enough for most clusters
    auto last = results.end();  // the checks of a node come one after the other
    for_each_history(view, [&](const cluster::CheckId& asked, const auto& history) {
        if (asked.check.is_about_changes) return;
        const auto* newest = history.newest();
        // The ensemble is no node: latches are read through members, which are asked themselves.
        if (!newest || asked.node == cluster::whole_ensemble) return;
        // This check also has an answer if all its queries were held back.
        if (newest->answer && asked.check.id == cluster::checks::broker_data_sources.id) return;
        // Silence counts from when we asked. So an answer that came while we waited is newer.
        const bool was_silent =
            !newest->answer &&
            cluster::probe_status_of(newest->answer.error().reason) == ProbeStatus::no_response;
        const bool was_asked = !was_not_asked(*newest);
        const auto at = !was_asked   ? Monotonic()
                        : was_silent ? newest->asked.mono
                                     : newest->answered.mono;
        if (last == results.end() || last->first != asked.node)
            last = results.try_emplace(asked.node).first;
        auto& result = last->second;
        if (at < result.at) return;
        auto reached = probe_status(history, now);
        if (!was_asked && reached != ProbeStatus::no_response) reached = ProbeStatus::unknown;
        result = {.reach = reached,
                  .at = at,
                  .failure = newest->answer ? nullptr : &newest->answer.error(),
                  .ended_at = newest->answered.wall,
                  .is_evidence = history.evidence(now) != nullptr};
    });
    if (view.zookeeper) {
        for (const auto& member : view.zookeeper->members) {
            // Without a quorum, a leader grants no new session, but still answers pings.
            const auto* log = member.current_log(now);
            if (!log) continue;
            auto& result = results[member.node];
            // If its connections are exhausted, it rejects new ones and still serves this session.
            if (log->reported.mono < result.at && result.reach != ProbeStatus::rejected) continue;
            result = {.reach = ProbeStatus::answers,
                      .at = std::max(log->reported.mono, result.at),
                      .ended_at = log->reported.wall};
        }
    }
    // An answer to a rarer check may still count as evidence, but is even older.
    const auto too_old =
        std::ranges::remove_if(results, [](const auto& one) { return !one.second.is_evidence; });
    results.erase(too_old.begin(), too_old.end());
    return results;
}

}  // namespace druidwatch::analysis
