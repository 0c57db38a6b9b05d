#include "analysis/ingestion/supervisors.hpp"

#include <map>

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/ingestion/workers.hpp"
#include "analysis/metadata/store_access.hpp"
#include "analysis/reported_processes.hpp"

namespace druidwatch::analysis {
namespace {

using cluster::Role;
using Cause = cluster::Stream::Cause;
using Kind = cluster::SupervisorReport::Kind;

/// Druid's status shows neither a task that has failed at once, nor why a task waits.
std::string why_no_task_runs(const cluster::Stream::Stop& stop, const std::string& id,
                             const cluster::Master& leader, Monotonic now) {
    if (const auto why = why_workers_take_no_task(leader, now); !why.empty())
        return "no worker takes the task, because " + why;
    const auto* pending = leader.pending_tasks.current(now);
    const bool waits =
        pending && std::ranges::any_of(pending->oldest, [&](const std::string& task) {
            return cluster::supervisor_of_group(cluster::group_of_task(task)) == id;
        });
    if (waits) return "the task waits in the Overlord's queue";
    if (stop.partitions.empty()) return "no task runs, so the tasks fail or don't start";
    return "no task reads these partitions. Their task fails or does not start, or they are new, "
           "and the running tasks don't know them";
}

std::string describe(const cluster::Stream::Stop& stop, const std::string& id,
                     const cluster::Master& leader, Monotonic now) {
    const auto* workers = leader.role(Role::overlord)->request.current(now);
    // A supervisor also reports an error if the task on a lost worker does not answer.
    if (workers && workers->workers == 0U && stop.cause >= Cause::error)
        return "the Overlord has no worker";
    switch (stop.cause) {
        case Cause::no_offsets:
            return "the stream does not answer the supervisor";
        case Cause::beyond_end:
            return "the position is after the end of the stream";
        case Cause::error:
            return "the supervisor fails";
        case Cause::no_task:
            return why_no_task_runs(stop, id, leader, now);
        case Cause::tasks_fail:
            return "the tasks fail, and get no records";
        case Cause::task_stands:
            return "the task does not read, and may be paused or frozen";
    }
    std::unreachable();
}

}  // namespace

std::string_view name_of(SupervisorState state) {
    return boost::describe::enum_to_string(state, "");
}

std::vector<SupervisorStatus> supervisors(const cluster::ClusterView& view, Monotonic now) {
    using enum SupervisorState;
    if (!view.druid || view.druid->ingestion->supervisors.empty()) return {};
    const auto& ingestion = *view.druid->ingestion;
    const auto* leader = view.druid->sole_leader(Role::overlord, now);
    const bool does_status_fail = leader && leader->supervisor_status.failing_since();
    const auto status_of = [&](const std::string& id, const cluster::Supervisor& one) {
        const auto is = [&](SupervisorState state, std::string why = {}) {
            return SupervisorStatus{id, one, state, std::move(why)};
        };
        if (one.kind == Kind::hidden) return is(not_watched, "no READ on the data source");
        if (one.kind == Kind::other) return is(not_watched, "unknown kind of supervisor");
        if (one.kind == Kind::completed) return is(completed);
        if (one.is_suspended) return is(suspended);
        if (!leader)
            return is(unknown, view.druid->is_led(cluster::Role::overlord, now)
                                   ? "several Overlords lead"
                                   : "no Overlord leads");
        if (one.loss) return is(lost);
        if (view.has_lost_primary(now)) return is(unknown, "the metadata store has no primary");
        if (ingestion.is_overdue(one, now) || (!one.answered_at && does_status_fail)) {
            auto status = is(unknown, "the Overlord does not report the status");
            status.lacks_report = true;
            return status;
        }
        if (!one.answered_at) return is(not_watched, "no answer yet");
        if (const auto& stop = one.stream->stop())
            return is(stopped, describe(*stop, id, *leader, now));
        if (one.publishing->fails())
            return is(not_publishing, "the tasks read the same rows again and again");
        if (one.keeps_no_rows()) return is(keeps_no_rows, "the tasks read rows, and keep none");
        return one.stream->was_proved() ? is(reading)
                                        : is(not_watched, "the agent waits for the next offsets");
    };
    std::vector<SupervisorStatus> all;
    all.reserve(ingestion.supervisors.size());
    for (const auto& [id, known] : ingestion.supervisors) all.push_back(status_of(id, known));
    return all;
}

std::optional<Lag> lag_of(const SupervisorStatus& supervisor, Monotonic now) {
    const auto& stream = supervisor.known.stream;
    if (!stream || stream->is_bounded() || supervisor.state == SupervisorState::unknown) return {};
    // In these stops, Druid's lag is 0 or old.
    const auto& stop = stream->stop();
    if (stop && (stop->cause == Cause::beyond_end || stop->cause == Cause::tasks_fail)) return {};
    const auto& known = *supervisor.known.lag;
    const auto time = known.time(now);
    if (!time) return {};
    Lag lag{.time = *time, .is_at_least = known.is_at_least(), .rows = known.rows()};
    if (lag.time < Lag::usual) return lag;
    lag.gone_in = known.gone_in();
    if (lag.gone_in) lag.trend = Lag::Trend::shrinking;
    if (known.grows()) lag.trend = Lag::Trend::growing;
    return lag;
}

std::optional<cluster::Evidence> unreported_supervisors(const cluster::ClusterView& view,
                                                        Monotonic now) {
    std::vector<std::string> ids;
    for (const auto& one : supervisors(view, now)) {
        if (one.lacks_report) ids.push_back(one.id);
    }
    if (ids.empty()) return {};
    const auto& leader = *view.druid->sole_leader(Role::overlord, now);
    const auto* work = leader.role(Role::overlord)->request.current(now);
    if (!work || work->fate != cluster::LeaderRequest::Status::answered) return {};
    // A status needs the metadata store, and the alert about the store tells that cause.
    if (access_of_leader(view, leader, now).access == DatabaseAccess::fails) return {};
    return cluster::Evidence{leader.node,
                             fmt::format("it does not report the status of the supervisor{} {}",
                                         ids.size() > 1 ? "s" : "", enumerate_some(ids)),
                             wall_time(view, now)};
}

Gaps unwatched_ingestion(const cluster::ClusterView& view, Monotonic now) {
    const auto& ingestion = *view.druid->ingestion;
    // Druid lists a supervisor only to a user with WRITE, which the agent should not have. It asks
    // for the supervisors in `data_sources` by name. That is so up to Druid 37 (apache/druid
    // 19272).
    const auto for_hidden =
        view.druid->names_in_file.empty() ? Remedy::name_data_sources : Remedy::none;
    if (ingestion.supervisors.empty()) {
        const auto has_failed = [](const cluster::Master& one) {
            return one.supervisors.failing_since().has_value();
        };
        const bool is_refused = ingestion.list
                                    ? ingestion.list->is_refused
                                    : std::ranges::any_of(view.druid->masters, has_failed);
        if (is_refused) return {{"ingestion", ingestion.list ? for_hidden : Remedy::none}};
        if (ingestion.may_be_filtered)
            return {{"ingestion", for_hidden, "the agent's user sees no supervisor"}};
        return {};
    }
    std::map<std::pair<std::string, Remedy>, std::vector<std::string>> by_reason;
    for (const auto& one : supervisors(view, now)) {
        const auto remedy = one.known.kind == Kind::hidden ? Remedy::read_data : Remedy::none;
        if (one.state == SupervisorState::not_watched)
            by_reason[{one.why, remedy}].push_back(one.id);
        if (one.state == SupervisorState::suspended)
            by_reason[{"suspended", remedy}].push_back(one.id);
    }
    Gaps gaps;
    for (const auto& [reason, ids] : by_reason)
        gaps.push_back({"ingestion of " + enumerate_some(ids), reason.second, reason.first});
    if (ingestion.may_be_filtered)
        gaps.push_back({"supervisors that Druid hides from the agent's user", for_hidden});
    return gaps;
}

}  // namespace druidwatch::analysis
