#include "cluster/ingestion/ingestion_state.hpp"

#include "base/text.hpp"

namespace druidwatch::cluster {

using Kind = SupervisorReport::Kind;

namespace {

/// Longer than one pass over 500 supervisors.
constexpr milliseconds together_within = 5min;

void note_presence(Supervisor& supervisor, const std::string& leader, Monotonic now) {
    supervisor.seen_at = leader;
    supervisor.seen = now;
    supervisor.loss.reset();
}

bool have_same_cause(const Stream::Stop& a, const Stream::Stop& b) {
    return a.cause == b.cause && (a.cause != Stream::Cause::error || a.error == b.error);
}

}  // namespace

bool IngestionState::note_absence(Supervisor& supervisor, const Leader& leader, Instant now) {
    supervisor.is_listed = false;
    if (supervisor.loss) return now.mono - supervisor.loss->since.mono >= loss_is_kept;
    const bool has_leader_stayed =
        supervisor.seen_at == leader.node && leader.term.contains(supervisor.seen);
    if (has_leader_stayed || supervisor.is_suspended) return true;
    supervisor = {.data_source = supervisor.data_source, .loss = {{.since = now}}};
    return false;
}

void IngestionState::take(const SupervisorList& next, const Leader& leader, Instant asked) {
    list = next;
    may_be_filtered = leader.has_authorizer;
    for (const auto& id : next.ids) {
        auto& supervisor = supervisors[id];
        note_presence(supervisor, leader.node, asked.mono);
        if (!std::exchange(supervisor.is_listed, true)) supervisor.first_listed = asked.mono;
    }
    for (auto at = supervisors.begin(); at != supervisors.end();) {
        auto& [id, supervisor] = *at;
        if (next.is_refused) supervisor.is_listed = false;  // now only `status` can tell
        const bool has_left = supervisor.is_listed && !std::ranges::binary_search(next.ids, id);
        at = has_left && note_absence(supervisor, leader, asked) ? supervisors.erase(at) : ++at;
    }
}

void IngestionState::take(const SupervisorReport& report, const Leader& leader,
                          const std::vector<std::string>& named, Instant answered) {
    ++reports_;
    leave_out_silence(answered.mono);
    if (report.kind == Kind::absent || report.kind == Kind::terminated) {
        const auto known = supervisors.find(report.id);
        if (known == supervisors.end()) return;
        auto& supervisor = known->second;
        if (supervisor.loss) supervisor.loss->was_history_asked = true;
        if (report.kind == Kind::terminated || note_absence(supervisor, leader, answered))
            supervisors.erase(known);
        return;
    }

    auto& supervisor = supervisors[report.id];
    note_presence(supervisor, leader.node, answered.mono);
    supervisor.answered_at = answered;
    supervisor.kind = report.kind;
    supervisor.data_source = report.data_source;
    supervisor.state = report.state;
    supervisor.is_suspended = report.is_suspended;
    if (report.kind == Kind::stream && !report.is_suspended) {
        supervisor.stream.edit().take(report, answered);
    } else {
        supervisor.stream = {};
    }
    if (!supervisor.stream || !supervisor.stream->stop()) {
        supervisor.incident.reset();
    } else if (!supervisor.incident) {
        join_incident(report.id, named, answered.mono);
    }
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
                                   Monotonic now) {
    auto& stopped = supervisors.at(id);
    const auto is_named = [&](const Supervisor& one) {
        return std::ranges::count(named, one.data_source) > 0;
    };
    const auto same = std::ranges::find_if(supervisors, [&](const auto& entry) {
        const auto& other = entry.second;
        return other.incident && now - other.incident->began < together_within &&
               is_named(other) == is_named(stopped) &&
               have_same_cause(*other.stream->stop(), *stopped.stream->stop());
    });
    stopped.incident =
        same == supervisors.end() ? Supervisor::Incident{id, now} : same->second.incident;
}

std::vector<std::string> IngestionState::ids_to_ask() const {
    auto ids = list && may_be_filtered ? list->guesses.items() : std::vector<std::string>();
    for (const auto& [id, supervisor] : supervisors) ids.push_back(id);
    sort_without_doubles(ids);
    return ids;
}

std::vector<IngestionState::Question> IngestionState::next_round(
    const std::string& last_asked) const {
    auto ids = ids_to_ask();
    std::ranges::rotate(ids, std::ranges::upper_bound(ids, last_asked));
    std::vector<Question> round;
    for (const bool of_newly_lost : {true, false}) {
        for (const auto& id : ids) {
            const auto known = supervisors.find(id);
            const bool is_newly_lost = known != supervisors.end() && known->second.loss &&
                                       !known->second.loss->was_history_asked;
            if (is_newly_lost == of_newly_lost) round.push_back({id, is_newly_lost});
        }
    }
    round.resize(std::min(round.size(), most_in_a_round));
    return round;
}

bool IngestionState::is_first_round_over() const {
    return list && reports_ >= std::min(ids_to_ask().size(), most_in_a_round);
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
