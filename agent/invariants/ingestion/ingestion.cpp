#include "invariants/ingestion/ingestion.hpp"

#include <map>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/ingestion/supervisors.hpp"

namespace druidwatch::invariants::ingestion {
namespace {

using cluster::ClusterView;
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

/// A sentence after a space, or an empty text.
std::string error_of_tasks(const cluster::Supervisor& supervisor) {
    const auto& error = supervisor.task_error;
    return error && !error->text.empty()
               ? fmt::format(R"( The last failed task says "{}".)", error->text)
               : "";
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
    // The rows may have come until Druid next read the offsets.
    since = since + 30s;
    auto text = fmt::format(
        "Ingestion of {}{} has stopped: {}. There is no sign of progress since {:%F %T} UTC.",
        enumerate_some(std::move(sources)),
        members.size() == 1 ? fmt::format(" ({})", partitions_of(stop)) : "", first.why,
        fmt::gmtime(WallTime::clock::to_time_t(since.wall)));
    text += stop.error.empty() ? error_of_tasks(first.known) : " The last error is: " + stop.error;
    return violated(std::move(text), std::move(evidence)).from(since);
}

Verdicts stopped(const ClusterView& view, Monotonic now, bool of_named) {
    const auto all = supervisors(view, now);
    std::map<std::string_view, Verdict> by_node;
    std::map<std::string_view, std::vector<const SupervisorStatus*>> incidents;
    for (const auto& one : all) {
        const bool is_named = one.known.may_page(view.druid->data_sources);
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

Verdicts rows_not_published(const ClusterView& view, Monotonic now) {
    Verdicts verdicts;
    for (const auto& one : supervisors(view, now)) {
        const auto& known = one.known;
        const bool is_watched = one.state != SupervisorState::not_watched;
        const bool fails = known.publishing && known.publishing->fails();
        if (known.loss || (!is_watched && !fails)) continue;
        if (one.state == SupervisorState::unknown || !is_watched) {
            verdicts.push_back(not_known(one).of(one.id));
        } else if (!fails) {
            verdicts.push_back(holds().of(one.id));
        } else {
            const auto task = known.publishing->failed_task();
            verdicts.push_back(
                violated(fmt::format("Rows of {} are read, but not published. One task after the "
                                     "other fails, and the next task reads the same rows again.{}",
                                     known.data_source, error_of_tasks(known)),
                         {{known.seen_at,
                           fmt::format("supervisor {}: {}{}", one.id, known.state,
                                       task.empty() ? "" : "; failed task: " + task),
                           known.answered_at->wall}})
                    .of(one.id));
        }
    }
    return verdicts;
}

}  // namespace druidwatch::invariants::ingestion
