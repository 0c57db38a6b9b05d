#include "invariants/ingestion/ingestion.hpp"

#include <map>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/supervisors.hpp"

namespace druidwatch::invariants::ingestion {
namespace {

using cluster::ClusterView;
using cluster::LeaderRequest;
using cluster::Role;

constexpr std::size_t most_witnesses = 5;

Verdict not_known(const SupervisorStatus& one) {
    return unknown(fmt::format("It is not known whether streams are ingested: {}.", one.why));
}

std::string partitions_of(const cluster::Stream::Stop& stop) {
    if (stop.partitions.empty()) return "all partitions";
    return fmt::format("partition{} {}", stop.partitions.size() > 1 ? "s" : "",
                       enumerate_some(stop.partitions));
}

Verdict stopped_together(const std::vector<const SupervisorStatus*>& members) {
    const auto& first = *members.front();
    const auto& stop = *first.known.stream->stop();
    auto since = first.known.stream->unproved_since();
    std::vector<std::string> sources;
    cluster::EvidenceList evidence;
    for (const auto* one : members) {
        const auto& known = one->known;
        if (const auto own = known.stream->unproved_since(); own.mono < since.mono) since = own;
        sources.push_back(known.data_source);
        if (evidence.size() == most_witnesses) continue;
        evidence.push_back({known.seen_at,
                            fmt::format("supervisor {}: {}; no progress in {}", one->id,
                                        known.state, partitions_of(*known.stream->stop())),
                            known.answered_at->wall});
    }
    auto text = fmt::format(
        "Ingestion of {}{} has stopped: {}. There is no sign of progress since {:%F %T} UTC.",
        enumerate_some(std::move(sources)),
        members.size() == 1 ? fmt::format(" ({})", partitions_of(stop)) : "", first.why,
        fmt::gmtime(WallTime::clock::to_time_t(since.wall)));
    if (!stop.error.empty()) text += " The last error is: " + stop.error;
    // The rows may have come until Druid next read the offsets.
    return violated(std::move(text), std::move(evidence)).from(since + 30s);
}

Verdicts stopped(const ClusterView& view, Monotonic now, bool of_named) {
    const auto all = supervisors(view, now);
    std::map<std::string_view, Verdict> by_node;
    std::map<std::string_view, std::vector<const SupervisorStatus*>> incidents;
    for (const auto& one : all) {
        const bool is_named =
            std::ranges::count(view.druid->data_sources, one.known.data_source) > 0;
        if (is_named != of_named || one.known.loss || one.state == SupervisorState::not_watched)
            continue;
        const std::string_view node = one.known.incident ? one.known.incident->name : one.id;
        if (one.state == SupervisorState::stopped) {
            incidents[node].push_back(&one);
        } else if (one.state == SupervisorState::unknown) {
            by_node[node] = not_known(one);
        } else {
            by_node.try_emplace(node, holds());
        }
    }
    for (const auto& [node, members] : incidents) by_node[node] = stopped_together(members);
    Verdicts verdicts;
    verdicts.reserve(by_node.size());
    for (auto& [node, verdict] : by_node)
        verdicts.push_back(std::move(verdict).of(std::string(node)));
    return verdicts;
}

/// Whether tasks can run without the listed workers: as pods, or on workers that Druid starts.
/// nullopt if that is not known yet.
std::optional<bool> has_other_capacity(const cluster::Master& leader, Monotonic now) {
    const auto* properties = leader.properties.last_answer();
    if (properties && properties->answer->runs_tasks_without_workers) return true;
    const auto* autoscales = leader.autoscales.evidence(now);
    return autoscales ? std::optional(autoscales->answer == true) : std::nullopt;
}

Verdicts lacks_workers(const ClusterView& view, Monotonic now, bool (*is_so)(const LeaderRequest&),
                       std::string_view problem, std::string_view answer) {
    if (!view.druid || !view.druid->had_workers) return {};
    const auto* leader = view.druid->sole_leader(Role::overlord, now);
    const auto* role = leader ? leader->role(Role::overlord) : nullptr;
    const auto* list = role ? role->request.current(now, role->term()) : nullptr;
    if (!list || list->fate != LeaderRequest::Status::answered)
        return {unknown("No leading Overlord has listed its workers.")};
    if (!is_so(*list)) return {holds()};
    const auto has_others = has_other_capacity(*leader, now);
    if (!has_others)
        return {unknown("It is not known yet whether an autoscaler has stopped the workers.")};
    if (*has_others) return {holds()};
    return {violated(fmt::format("The Overlord {} {}", leader->node, problem),
                     {said(leader->node, *role->request.newest(), std::string(answer))})
                .proved_by(role->request)};
}

}  // namespace

Verdicts named_stopped(const ClusterView& view, Monotonic now) { return stopped(view, now, true); }

Verdicts others_stopped(const ClusterView& view, Monotonic now) {
    return stopped(view, now, false);
}

Verdicts supervisor_lost(const ClusterView& view, Monotonic now) {
    Verdicts verdicts;
    for (const auto& one : supervisors(view, now)) {
        if (one.state == SupervisorState::unknown) {
            verdicts.push_back(not_known(one).of(one.id));
        } else if (one.state != SupervisorState::lost) {
            verdicts.push_back(holds().of(one.id));
        } else {
            const auto& leader = view.druid->sole_leader(Role::overlord, now)->node;
            verdicts.push_back(
                violated(fmt::format("The supervisor {} ran before the election, and the Overlord "
                                     "{} has not started it. Its stream is not ingested.",
                                     one.id, leader),
                         {{leader, "has no supervisor " + one.id, one.known.loss->since.wall}})
                    .of(one.id));
        }
    }
    return verdicts;
}

Verdicts no_workers(const ClusterView& view, Monotonic now) {
    return lacks_workers(
        view, now, [](const LeaderRequest& list) { return list.workers == 0U; },
        "had MiddleManagers or Indexers, and has none now. Tasks wait, and no data is ingested.",
        "lists no workers");
}

Verdicts no_workers_enabled(const ClusterView& view, Monotonic now) {
    return lacks_workers(
        view, now,
        [](const LeaderRequest& list) { return list.workers > 0U && list.usable_workers == 0U; },
        "has only workers that are disabled or blacklisted. Running tasks go on, but no new task "
        "starts.",
        "lists no enabled worker");
}

}  // namespace druidwatch::invariants::ingestion
