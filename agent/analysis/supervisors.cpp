#include "analysis/supervisors.hpp"

#include <map>

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/reported_processes.hpp"
#include "analysis/store_access.hpp"

namespace druidwatch::analysis {
namespace {

using cluster::Role;
using Cause = cluster::Stream::Cause;
using Kind = cluster::SupervisorReport::Kind;

std::string_view describe(Cause cause, const cluster::LeaderRequest* workers) {
    const bool lacks_workers = workers && workers->usable_workers == 0U;
    // A supervisor also reports an error if the task on a lost worker does not answer.
    if (lacks_workers && workers->workers == 0U && cause >= Cause::error)
        return "the Overlord has no worker";
    switch (cause) {
        case Cause::no_offsets:
            return "the stream does not answer the supervisor";
        case Cause::beyond_end:
            return "the position is after the end of the stream";
        case Cause::error:
            return "the supervisor fails";
        case Cause::no_task:
            return lacks_workers ? "no worker takes the task, because none is enabled"
                                 : "no worker takes the task";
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
    const auto* workers = leader ? leader->role(Role::overlord)->request.current(now) : nullptr;
    const bool does_status_fail = leader && leader->supervisor_status.failing_since();
    const auto status_of = [&](const std::string& id, const cluster::Supervisor& one) {
        const auto is = [&](SupervisorState state, std::string_view why = {}) {
            return SupervisorStatus{id, one, state, why};
        };
        if (one.kind == Kind::hidden) return is(not_watched, "no READ on the data source");
        if (one.kind == Kind::other) return is(not_watched, "unknown kind of supervisor");
        if (one.is_suspended) return is(suspended);
        if (!leader) return is(unknown, "no Overlord leads");
        if (one.loss) return is(lost);
        if (view.has_lost_primary(now)) return is(unknown, "the metadata store has no primary");
        if (ingestion.is_overdue(one, now) || (!one.answered_at && does_status_fail)) {
            auto status = is(unknown, "the Overlord does not report the status");
            status.lacks_report = true;
            return status;
        }
        if (!one.answered_at) return is(not_watched, "no answer yet");
        if (const auto& stop = one.stream->stop())
            return is(stopped, describe(stop->cause, workers));
        return one.stream->was_proved() ? is(reading) : is(not_watched, "needs a later answer");
    };
    std::vector<SupervisorStatus> all;
    all.reserve(ingestion.supervisors.size());
    for (const auto& [id, known] : ingestion.supervisors) all.push_back(status_of(id, known));
    return all;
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

std::vector<std::string> unwatched_ingestion(const cluster::ClusterView& view, Monotonic now) {
    const auto& ingestion = *view.druid->ingestion;
    if (ingestion.supervisors.empty()) {
        const auto has_failed = [](const cluster::Master& one) {
            return one.supervisors.failing_since().has_value();
        };
        const bool is_refused = ingestion.list
                                    ? ingestion.list->is_refused
                                    : std::ranges::any_of(view.druid->masters, has_failed);
        if (is_refused) return {"ingestion"};
        if (ingestion.may_be_filtered) return {"ingestion (the agent's user sees no supervisor)"};
        return {};
    }
    std::map<std::string_view, std::vector<std::string>> by_reason;
    for (const auto& one : supervisors(view, now)) {
        if (one.state == SupervisorState::not_watched) by_reason[one.why].push_back(one.id);
        if (one.state == SupervisorState::suspended) by_reason["suspended"].push_back(one.id);
    }
    std::vector<std::string> titles;
    titles.reserve(by_reason.size());
    for (const auto& [why, ids] : by_reason)
        titles.push_back(fmt::format("ingestion of {} ({})", enumerate_some(ids), why));
    return titles;
}

}  // namespace druidwatch::analysis
