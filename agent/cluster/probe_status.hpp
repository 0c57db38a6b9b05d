#pragma once

#include "cluster/observation_history.hpp"

namespace druidwatch::cluster {

/// What one check tells about the node that was asked. The order matters: if a master has two
/// roles, the first of the two results in this order counts.
enum class ProbeStatus {
    answers,
    down,         ///< its host refuses the connection
    rejected,     ///< it is alive, but gave no usable answer
    no_response,  ///< nothing came back until the deadline
    not_allowed,  ///< it concerns only the agent: its login, its rights, its CA or its limits
    unknown,      ///< never asked, or too long ago
};

std::string_view name_of(ProbeStatus reach);

/// What a failed check tells.
ProbeStatus probe_status_of(Reason reason);

template <class T>
ProbeStatus probe_status(const ObservationHistory<T>& history, Monotonic now) {
    const auto* observation = history.evidence(now);
    if (!observation) return ProbeStatus::unknown;
    return observation->answer ? ProbeStatus::answers
                               : probe_status_of(observation->answer.error().reason);
}

}  // namespace druidwatch::cluster
