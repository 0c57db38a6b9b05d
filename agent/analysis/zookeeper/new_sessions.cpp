#include "analysis/zookeeper/new_sessions.hpp"

namespace druidwatch::analysis {
namespace {

using cluster::NewSession;
using cluster::Observation;
using cluster::ProbeStatus;
using cluster::ServerMode;
using cluster::ZooKeeperMember;

/// A silence of this length counts as two failed rounds. An election takes 0.35 to 0.6 s, and all
/// members close their connections meanwhile (measured with ZooKeeper 3.8.0). So a longer silence
/// is no election. Without this rule, a frozen majority could not be known within three seconds.
constexpr milliseconds longer_than_an_election{1s};

bool writable(const Observation<NewSession>& observation) {
    return observation.answer && !observation.answer->read_only;
}

bool silent_for_long(const Observation<NewSession>& observation) {
    return !observation.answer && observation.answer.error().reason == Reason::timed_out &&
           observation.answered.mono - observation.asked.mono >= longer_than_an_election;
}

}  // namespace

bool failed_for_two_rounds(const ZooKeeperMember& member, Monotonic now) {
    const auto* newest = member.new_session.evidence(now);
    if (!newest || writable(*newest)) return false;
    const auto rounds = member.new_session.observations();
    return silent_for_long(*newest) || (rounds.size() >= 2 && !writable(rounds[1]));
}

bool knows_no_quorum(const cluster::ServerState& state) {
    return state.mode == ServerMode::not_serving || state.mode == ServerMode::read_only;
}

QuorumEvidence quorum_evidence_of(const ZooKeeperMember& member, Monotonic now) {
    const auto* newest = member.new_session.evidence(now);
    if (!newest) return QuorumEvidence::none;
    if (writable(*newest)) return QuorumEvidence::proves_quorum;
    if (!failed_for_two_rounds(member, now)) return QuorumEvidence::undecided;
    if (newest->answer)
        return QuorumEvidence::denies_quorum;  // a read-only member has lost its quorum
    if (newest->answer.error().reason == Reason::expired) return QuorumEvidence::absent;
    const auto* state = member.state.current(now);
    switch (cluster::probe_status(member.new_session, now)) {
        case ProbeStatus::down:
            return QuorumEvidence::absent;
        case ProbeStatus::no_response:
            return QuorumEvidence::denies_quorum;
        case ProbeStatus::rejected:
            return state && knows_no_quorum(*state) ? QuorumEvidence::denies_quorum
                                                    : QuorumEvidence::undecided;
        default:
            return QuorumEvidence::undecided;
    }
}

std::optional<Instant> fails_since(const ZooKeeperMember& member) {
    std::optional<Instant> since;
    for (const auto& observation : member.new_session.observations()) {
        if (writable(observation)) break;
        since = observation.asked;
    }
    // The track keeps only a few requests, but also when the failures in a row began.
    const auto failing_since = member.new_session.failing_since();
    if (since && failing_since && *failing_since < since->mono) {
        return *since + (*failing_since - since->mono);
    }
    return since;
}

}  // namespace druidwatch::analysis
