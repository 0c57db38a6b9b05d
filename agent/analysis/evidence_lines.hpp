#pragma once

#include <string>

#include "cluster/evidence.hpp"
#include "cluster/observation_history.hpp"
#include "cluster/peer_observation.hpp"

namespace druidwatch::analysis {

/// The failure as a line of evidence: "isLeader: refused".
std::string describe(const Failure& failure);

/// What `who` answered, as evidence: the text `answer`, or a description of the failure.
template <class T>
cluster::Evidence said(std::string who, const cluster::Observation<T>& observation,
                       std::string answer) {
    return {std::move(who),
            observation.answer ? std::move(answer) : describe(observation.answer.error()),
            observation.answered.wall};
}

/// A peer's observation as evidence: "reaches zk1:2181".
cluster::Evidence said_by(const cluster::PeerObservation& peer, const std::string& node);

/// Adds the newest observation of a history as evidence; adds nothing if there is none. Checks
/// that share a connection also share its failure, and that is one line.
template <class T, class Describe>
void add_evidence(cluster::EvidenceList& list, const std::string& who,
                  const cluster::ObservationHistory<T>& history, Describe describe_answer) {
    const auto* observation = history.newest();
    if (!observation) return;
    auto line = said(who, *observation,
                     observation->answer ? describe_answer(*observation->answer) : std::string{});
    if (list.empty() || list.back() != line) list.push_back(std::move(line));
}

/// The newest failure of a check as a sentence that follows another one; empty if there is none:
/// " b1:8082: POST /druid/v2/sql: HTTP 400."
template <class T>
std::string last_error(const std::string& who, const cluster::ObservationHistory<T>& history,
                       Monotonic now) {
    const auto* failure = history.failure(now);
    if (!failure) return {};
    // The description of a timeout has its length, which changes with each answer.
    if (failure->reason == Reason::timed_out) return " " + who + " did not answer in time.";
    return " " + who + ": " + describe(*failure) + ".";
}

inline void append(cluster::EvidenceList& list, const cluster::EvidenceList& more) {
    list.insert(list.end(), more.begin(), more.end());
}

/// "zk1:2181, zk2:2181 and zk3:2181"; "nobody" for an empty list.
std::string enumerate(const std::vector<std::string>& names);

/// The same for a list that may be long: the first five, "and 995 more".
std::string enumerate_some(std::vector<std::string> names);

}  // namespace druidwatch::analysis
