#include "invariants/ingestion/ingestion.hpp"

#include <map>

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/ingestion/supervisors.hpp"

namespace druidwatch::invariants::ingestion {
namespace {

using cluster::ClusterView;
using cluster::Role;
using cluster::Supervisor;

constexpr std::size_t most_witnesses = 5;

Verdict not_known(const SupervisorStatus& one) {
    return unknown(fmt::format("It is not known whether streams are ingested: {}.", one.why));
}

/// A stream may work again and still be far behind. So its all-clear tells the lag.
Verdict works(const SupervisorStatus& one, Monotonic now) {
    constexpr milliseconds alert_ends_within = 1h;  // saves a text for each healthy stream
    const auto& last_fault = one.known.last_fault;
    if (!last_fault || now - *last_fault > alert_ends_within) return holds();
    const auto lag = lag_of(one, now);
    return lag ? holds_again(fmt::format("{} now has {}.", one.known.data_source, describe(*lag)))
               : holds();
}

std::string in_utc(WallTime time) {
    return fmt::format("{:%F %T} UTC", fmt::gmtime(WallTime::clock::to_time_t(time)));
}

/// What the last report says about the supervisor, followed by `more`.
cluster::Evidence report_of(const SupervisorStatus& one, std::string_view more) {
    const auto& known = one.known;
    return {known.seen_at, fmt::format("supervisor {}: {}{}", one.id, known.state, more),
            known.answered_at->wall};
}

std::string partitions_of(const cluster::Stream::Stop& stop) {
    if (stop.partitions.empty()) return "all partitions";
    return fmt::format("partition{} {}", stop.partitions.size() > 1 ? "s" : "",
                       enumerate_some(stop.partitions));
}

/// A sentence after a space, or an empty text.
std::string error_of_tasks(const Supervisor& supervisor) {
    const auto& error = supervisor.task_error;
    return error && !error->text.empty()
               ? fmt::format(R"( The last failed task says "{}".)", error->text)
               : "";
}

/// The same, but `error` of the supervisor itself comes first.
std::string newest_error(const Supervisor& supervisor, const std::string& error) {
    return error.empty() ? error_of_tasks(supervisor) : " The last error is: " + error;
}

Verdict not_published(const SupervisorStatus& one) {
    const auto task = one.known.publishing->failed_task();
    return violated(fmt::format("Rows of {} are read, but not published. One task after the other "
                                "fails, and the next task reads the same rows again.{}",
                                one.known.data_source, error_of_tasks(one.known)),
                    {report_of(one, task.empty() ? "" : "; failed task: " + task)});
}

Verdict not_kept(const SupervisorStatus& one) {
    const auto& known = one.known;
    const auto& dropped = known.rows->dropped();
    std::vector<std::string> kinds;
    if (dropped.unparseable > 0)
        kinds.push_back(fmt::format("{} were unparseable", fmt::group_digits(dropped.unparseable)));
    if (dropped.thrown_away > 0)
        kinds.push_back(fmt::format("{} were thrown away by a filter or for their timestamp",
                                    fmt::group_digits(dropped.thrown_away)));
    auto text = fmt::format("The tasks of {} read rows, and keep none.", known.data_source);
    if (!kinds.empty())
        text += fmt::format(" Since {}, {}.", in_utc(known.rows->dropped_since()),
                            fmt::join(kinds, ", and "));
    return violated(text + newest_error(known, known.recent_error),
                    {report_of(one, "; `processed` does not grow in its stats")});
}

Verdict unreachable(const SupervisorStatus& one) {
    const auto& known = one.known;
    return violated(
        fmt::format(
            "The Overlord {} has lost contact with the stream of {}, and has got no offsets "
            "since {}. {}{}",
            known.seen_at, known.data_source, in_utc(known.stream->unreachable_since()->wall),
            known.stream->stop()
                ? "At first, the tasks read on."
                : "The tasks read on, but the lag is not known, and new tasks may not start.",
            newest_error(known, known.recent_error)),
        {report_of(one, "; `offsetsLastUpdated` stands, but the offsets of the tasks have moved")});
}

/// A fault may be from before the agent's start. Then it is unknown until the supervisor is
/// watched.
Verdicts evaluate_streams(const ClusterView& view, Monotonic now,
                          bool (*has_fault)(const Supervisor&),
                          Verdict (*violation)(const SupervisorStatus&)) {
    Verdicts verdicts;
    for (const auto& one : supervisors(view, now)) {
        const bool is_watched = one.state != SupervisorState::not_watched;
        const bool fails = has_fault(one.known);
        if (one.known.loss || (!is_watched && !fails)) continue;
        if (one.state == SupervisorState::unknown || !is_watched) {
            verdicts.push_back(not_known(one).of(one.id));
        } else {
            verdicts.push_back((fails ? violation(one) : works(one, now)).of(one.id));
        }
    }
    return verdicts;
}

/// For the other causes, a new spec is as likely as a fault.
std::string_view runbook_case_of(cluster::Stream::Cause cause) {
    using enum cluster::Stream::Cause;
    if (cause == no_offsets) return "stream";
    return cause == beyond_end ? "position" : "";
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
        evidence.push_back(
            report_of(*one, "; no progress in " + partitions_of(*known.stream->stop())));
    }
    // The rows may have come until Druid next read the offsets.
    since = since + 30s;
    auto text =
        fmt::format("Ingestion of {}{} has stopped: {}. There is no sign of progress since {}.",
                    enumerate_some(sources),
                    members.size() == 1 ? fmt::format(" ({})", partitions_of(stop)) : "", first.why,
                    in_utc(since.wall));
    auto verdict = violated(text + newest_error(first.known, stop.error), std::move(evidence))
                       .from(since)
                       .about(std::move(sources))
                       .in_case(runbook_case_of(stop.cause));
    // The alert waits for the reports that show whether only the Overlord has lost the stream.
    const auto may_be_refuted = [](const SupervisorStatus* one) {
        return one->known.stream->stop()->may_be_refuted;
    };
    if (std::ranges::all_of(members, may_be_refuted)) verdict.last_proof = since.mono;
    return verdict;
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
            by_node.try_emplace(node, works(one, now));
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
    const auto fails = [](const Supervisor& one) {
        return one.publishing && one.publishing->fails();
    };
    return evaluate_streams(view, now, fails, not_published);
}

Verdicts rows_not_kept(const ClusterView& view, Monotonic now) {
    const auto keeps_none = [](const Supervisor& one) { return one.keeps_no_rows(); };
    return evaluate_streams(view, now, keeps_none, not_kept);
}

Verdicts stream_unreachable(const ClusterView& view, Monotonic now) {
    const auto is_unreachable = [](const Supervisor& one) {
        return one.stream && one.stream->unreachable_since();
    };
    return evaluate_streams(view, now, is_unreachable, unreachable);
}

}  // namespace druidwatch::invariants::ingestion
