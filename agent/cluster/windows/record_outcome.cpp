#include "cluster/windows/record_outcome.hpp"

#include <algorithm>

namespace druidwatch::cluster {

namespace {

/// If packets are dropped, both servers go on saying for a minute that the standby streams. Then
/// the standby has applied all that it has received, and still lacks older changes of the primary.
bool waits_for_changes(const DatabaseNode& node, const DatabaseState& state) {
    constexpr milliseconds sent_within = 3s;
    if (state.delay || node.lag.time < sent_within) return false;
    if (state.product == Product::postgresql)
        return state.received && state.received == state.replayed;
    return std::ranges::all_of(state.channels, [](const Channel& one) { return one.behind == 0s; });
}

}  // namespace

std::optional<Failure> fault_of_node(const Failure& failure) {
    const bool is_excused = probe_status_of(failure.reason) >= ProbeStatus::not_allowed ||
                            failure.reason == Reason::exhausted;
    return is_excused ? std::nullopt : std::optional(failure);
}

std::optional<Failure> fault_in_answer(const CheckInfo& check, bool answer) {
    if (answer || !check.request.path.ends_with("/readiness")) return {};
    return Failure{Reason::unavailable, "readiness", {}, "HTTP 503", 503};
}

bool has_just_paused(const ZooKeeperMember& member, Monotonic now) {
    constexpr milliseconds next_answer_within = 1250ms;  // a ping comes every second
    const auto* log = member.current_log(now);
    return log && now - log->reported.mono > next_answer_within;
}

bool is_only_slow(const ZooKeeperMember& member, const Observation<NewSession>& seen) {
    constexpr milliseconds commits_apart = 3s;  // QuorumLost accepts such a pause, too
    if (seen.answer || seen.answer.error().reason != Reason::timed_out) return false;
    const auto& log = member.log;
    return log && log->growth && !has_just_paused(member, seen.answered.mono) &&
           seen.answered.mono - log->growth->seen.mono <= commits_apart;
}

std::optional<Failure> fault_of_replication(const MetadataView& store, const DatabaseNode& node,
                                            Monotonic now) {
    const auto* state = node.state.current(now);
    if (!state || !state->standby || state->channels.empty() || state->restored_segment ||
        !store.primary(now))
        return {};
    const auto broken = std::ranges::find(state->channels, false, &Channel::receives);
    if (broken != state->channels.end())
        return Failure{Reason::unavailable, "replication", {}, broken->status};
    if (!waits_for_changes(node, *state)) return {};
    return Failure{Reason::unavailable, "replication", {}, "no changes arrive from the primary"};
}

}  // namespace druidwatch::cluster
