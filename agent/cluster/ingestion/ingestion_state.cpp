#include "cluster/ingestion/ingestion_state.hpp"

#include <ranges>
#include <set>

namespace druidwatch::cluster {

using Kind = SupervisorReport::Kind;

namespace {

/// Longer than one pass over 500 supervisors.
constexpr milliseconds together_within = 5min;

/// A wrong guess does not read the metadata store. So even a full round has time for some guesses.
constexpr std::size_t fewest_guesses = 5;

/// Druid keeps the last errors of a supervisor for as long as it runs.
constexpr milliseconds error_is_recent_for = 15min;

/// The error should be known before the alert fires.
bool may_stop_soon(const Supervisor& supervisor, Monotonic now) {
    return supervisor.stream && supervisor.stream->stalled_at() &&
           now - supervisor.stream->unproved_since().mono >= stopped_after - 1min;
}

void follow_tasks(Supervisor& supervisor, const SupervisorReport& report, Instant answered) {
    auto& publishing = supervisor.publishing.edit();
    if (report.task_error)
        supervisor.task_error = {publishing.failed_task(), *report.task_error, answered.mono};
    publishing.take(report);
    supervisor.stream.edit().take(report, answered);
    if (publishing.failed_task().empty() && !may_stop_soon(supervisor, answered.mono))
        supervisor.task_error.reset();
    if (const auto moved_at = supervisor.stream->moved_at()) supervisor.last_read = moved_at;
    if (report.is_bounded) supervisor.spec_asked = answered.mono;
}

void forget_tasks(Supervisor& supervisor) {
    supervisor.stream = {};
    supervisor.publishing = {};
    supervisor.spec_asked.reset();
    if (supervisor.rows) supervisor.rows.edit().forget_fault();
}

/// Bounds matter only if rows wait. A new spec may remove them.
bool is_spec_due(const Supervisor& supervisor, Monotonic now) {
    if (!supervisor.stream) return false;
    const auto& asked = supervisor.spec_asked;
    if (supervisor.stream->is_bounded()) return !asked || now - *asked >= 5min;
    return supervisor.lag->time(now) >= 20s && (!asked || now - *asked >= 1h);
}

/// A new leader starts each supervisor anew, and has its first offsets after about 20 s (Druid 33).
/// If the leader changes more often than that, the lack of offsets says nothing about the stream.
void leave_out_new_start(Supervisor& supervisor, Epoch term, Monotonic now) {
    constexpr milliseconds first_offsets_within = 30s;
    if (!supervisor.stream || !supervisor.answered_at ||
        term.contains(supervisor.answered_at->mono))
        return;
    if (supervisor.stream->stalled_at()) return;  // the last offsets have shown the stop already
    supervisor.stream.edit().leave_out(
        std::min<Monotonic::duration>(now - supervisor.answered_at->mono, first_offsets_within));
}

bool is_error_due(const Supervisor& supervisor, Monotonic now) {
    if (!supervisor.stream) return false;
    const auto& known = supervisor.task_error;
    if (const auto task = supervisor.publishing->failed_task(); !task.empty())
        return !known || known->task != task;
    return may_stop_soon(supervisor, now) && (!known || now - known->asked >= 5min);
}

void note_presence(Supervisor& supervisor, const std::string& leader, Monotonic now) {
    supervisor.seen_at = leader;
    supervisor.seen = now;
    supervisor.loss.reset();
}

bool have_same_cause(const Stream::Stop& a, const Stream::Stop& b) {
    return a.cause == b.cause && (a.cause != Stream::Cause::error || a.error == b.error);
}

}  // namespace

bool Supervisor::has_fault() const {
    return stream && (stream->stop() || stream->unreachable_since() || publishing->fails() ||
                      keeps_no_rows());
}

bool IngestionState::note_absence(Supervisor& supervisor, const Leader& leader, Instant now) {
    supervisor.is_listed = false;
    if (supervisor.loss) return now.mono - supervisor.loss->since.mono >= loss_is_kept;
    if (supervisor.seen_at.empty()) return true;  // only an old alert has named it
    const bool has_leader_stayed =
        supervisor.seen_at == leader.node && leader.term.contains(supervisor.seen);
    if (has_leader_stayed || supervisor.is_suspended || supervisor.kind == Kind::completed)
        return true;
    supervisor = {.data_source = supervisor.data_source, .loss = {{.since = now}}};
    return false;
}

void IngestionState::take(const SupervisorList& next, const Leader& leader, Instant asked) {
    list = next;
    std::erase_if(refuted_at_, [&](const auto& guess) { return asked.mono - guess.second > 1h; });
    for (const auto& id : next.ids) {
        auto& supervisor = supervisors[id];
        note_presence(supervisor, leader.node, asked.mono);
        if (!std::exchange(supervisor.is_listed, true)) supervisor.first_listed = asked.mono;
    }
    // In an anonymous recording, the list is not ordered.
    const std::set<std::string_view> listed(next.ids.begin(), next.ids.end());
    for (auto at = supervisors.begin(); at != supervisors.end();) {
        auto& [id, supervisor] = *at;
        if (next.is_refused) supervisor.is_listed = false;  // now only `status` can tell
        const bool has_left = supervisor.is_listed && !listed.contains(id);
        at = has_left && note_absence(supervisor, leader, asked) ? supervisors.erase(at) : ++at;
    }
    may_be_filtered =
        leader.has_authorizer || std::ranges::any_of(supervisors, [](const auto& one) {
            return one.second.answered_at && !one.second.is_listed;
        });
}

void IngestionState::take(const SupervisorReport& report, const Leader& leader,
                          const std::vector<std::string>& named, Instant answered,
                          std::span<const config::DataLimits> entries) {
    ++reports_;
    if (report.kind == Kind::absent || report.kind == Kind::terminated) {
        refuted_at_[report.id] = answered.mono;
        const auto known = supervisors.find(report.id);
        if (known == supervisors.end()) return;
        auto& supervisor = known->second;
        if (supervisor.loss) supervisor.loss->was_history_asked = true;
        if (report.kind == Kind::terminated || note_absence(supervisor, leader, answered))
            supervisors.erase(known);
        return;
    }

    auto& supervisor = supervisors[report.id];
    // After a silence, `leave_out_silence` leaves out the same time. It must not count twice.
    if (are_reports_current(answered.mono) && !report.offsets_age)
        leave_out_new_start(supervisor, leader.term, answered.mono);
    leave_out_silence(answered.mono);
    note_presence(supervisor, leader.node, answered.mono);
    supervisor.answered_at = answered;
    supervisor.kind = report.kind;
    supervisor.data_source = report.data_source;
    supervisor.state = report.state;
    supervisor.is_suspended = report.is_suspended;
    supervisor.is_state_unknown = report.is_state_unknown;
    const bool is_error_recent = !report.is_running || report.error_age <= error_is_recent_for;
    supervisor.recent_error = is_error_recent && !report.is_suspended ? report.error : "";
    if (report.kind == Kind::stream && !report.is_suspended) {
        follow_tasks(supervisor, report, answered);
    } else {
        forget_tasks(supervisor);
    }
    if (report.kind == Kind::stream) {
        supervisor.lag.edit().take(report, supervisor.stream.get(), answered);
    } else {
        supervisor.lag = {};
    }
    if (supervisor.has_fault()) supervisor.last_fault = answered.mono;
    if (!supervisor.stream || !supervisor.stream->stop()) {
        supervisor.incident.reset();
    } else if (!supervisor.incident) {
        join_incident(report.id, named, entries, answered.mono);
    }
}

void IngestionState::take(const RowStats& stats, Instant answered) {
    const auto known = supervisors.find(stats.id);
    if (known == supervisors.end() || !known->second.stream) return;
    auto& supervisor = known->second;
    supervisor.rows.edit().take(stats, answered);
    if (supervisor.has_fault()) supervisor.last_fault = answered.mono;
}

void IngestionState::remember_failed_publishing(const std::string& id, Monotonic now) {
    supervisors.try_emplace(id, Supervisor{.first_listed = now})
        .first->second.publishing.edit()
        .assume_failure();
}

void IngestionState::remember_rows_not_kept(const std::string& id, Monotonic now) {
    supervisors.try_emplace(id, Supervisor{.first_listed = now})
        .first->second.rows.edit()
        .assume_fault();
}

void IngestionState::remember_loss(const std::string& id, Instant since) {
    supervisors.try_emplace(id, Supervisor{.loss = {{.since = since}}});
}

/// Without a leader or the metadata store, no report comes, and tasks may have to wait.
void IngestionState::leave_out_silence(Monotonic now) {
    if (reported_at_ && !are_reports_current(now)) {
        for (auto& [id, supervisor] : supervisors) {
            if (supervisor.stream) supervisor.stream.edit().leave_out(now - *reported_at_);
        }
    }
    reported_at_ = now;
}

void IngestionState::join_incident(const std::string& id, const std::vector<std::string>& named,
                                   std::span<const config::DataLimits> entries, Monotonic now) {
    auto& stopped = supervisors.at(id);
    const auto is_alone = [&](const Supervisor& one) {
        return config::has_own_alerts(entries, one.data_source);
    };
    const auto same = std::ranges::find_if(supervisors, [&](const auto& entry) {
        const auto& other = entry.second;
        return other.incident && now - other.incident->began < together_within &&
               !is_alone(other) && !is_alone(stopped) &&
               other.may_page(named) == stopped.may_page(named) &&
               have_same_cause(*other.stream->stop(), *stopped.stream->stop());
    });
    stopped.incident =
        same == supervisors.end() ? Supervisor::Incident{id, now} : same->second.incident;
}

/// The guess that has waited longest comes first.
std::vector<std::string> IngestionState::due_guesses(const std::vector<std::string>& data_sources,
                                                     Monotonic now) const {
    if (!list) return {};
    std::set<std::pair<Monotonic, std::string>> due;
    const auto add = [&](const std::string& id, milliseconds pause) {
        const auto at = (refuted_at_.contains(id) ? refuted_at_.at(id) : Monotonic::min()) + pause;
        if (at <= now && !supervisors.contains(id)) due.emplace(at, id);
    };
    for (const auto& id : list->guesses) add(id, 1min);
    for (const auto& id : data_sources) {
        if (may_be_filtered && !std::ranges::binary_search(list->guesses, id)) add(id, 5min);
    }
    const auto ids = due | std::views::values;
    return {ids.begin(), ids.end()};
}

/// The table of tasks may be large, so a round reads it only once.
void IngestionState::ask_for_one_error(std::vector<Request>& round, Monotonic now) const {
    const auto due_since = [&](const Request& due) {
        const auto& one = supervisors.at(due.id);
        if (!is_error_due(one, now)) return Monotonic::max();
        return one.task_error ? one.task_error->asked : Monotonic::min();
    };
    const auto first = std::ranges::min_element(round, {}, due_since);
    if (first != round.end() && due_since(*first) != Monotonic::max())
        first->failed_task = supervisors.at(first->id).publishing->failed_task();
}

std::vector<IngestionState::Request> IngestionState::next_round(
    const std::string& last_asked, const std::vector<std::string>& named,
    const std::vector<std::string>& data_sources, Monotonic now) const {
    std::vector<Request> round;
    std::vector<Request> in_turn;
    for (const auto& [id, one] : supervisors) {
        const bool is_newly_lost = one.loss && !one.loss->was_history_asked;
        // The queries of a named supervisor need the name of its data source.
        const bool is_new_and_named = one.first_listed + interval > now && !one.answered_at &&
                                      std::ranges::count(named, id) > 0;
        if (is_newly_lost || is_new_and_named) {
            round.push_back({.id = id, .wants_history = is_newly_lost});
        } else {
            in_turn.push_back({.id = id, .is_in_turn = true, .wants_spec = is_spec_due(one, now)});
        }
    }
    std::ranges::rotate_copy(in_turn,
                             std::ranges::upper_bound(in_turn, last_asked, {}, &Request::id),
                             std::back_inserter(round));
    round.resize(std::min(round.size(), most_in_a_round));
    ask_for_one_error(round, now);
    const auto most = std::max(most_in_a_round, round.size() + fewest_guesses);
    for (auto& id : due_guesses(data_sources, now)) {
        if (round.size() < most) round.push_back({std::move(id)});
    }
    return round;
}

bool IngestionState::is_first_round_over() const {
    const auto was_asked = [&](const std::string& id) {
        return refuted_at_.contains(id) ||
               (supervisors.contains(id) && supervisors.at(id).answered_at);
    };
    return list && (reports_ >= most_in_a_round || (std::ranges::all_of(list->ids, was_asked) &&
                                                    std::ranges::all_of(list->guesses, was_asked)));
}

bool IngestionState::are_reports_current(Monotonic now) const {
    return reported_at_ && now - *reported_at_ <= 3 * interval;
}

bool IngestionState::is_overdue(const Supervisor& supervisor, Monotonic now) const {
    const auto rounds = static_cast<int>(supervisors.size() / most_in_a_round) + 1;
    const auto three_passes = 3 * rounds * interval;
    if (!supervisor.answered_at) return now - supervisor.first_listed > three_passes;
    return !are_reports_current(now) || now - supervisor.answered_at->mono > three_passes;
}

}  // namespace druidwatch::cluster
