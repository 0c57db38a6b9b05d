#pragma once

#include <algorithm>
#include <optional>
#include <string>

#include "base/boxed.hpp"
#include "cluster/probe_status.hpp"

namespace druidwatch::cluster {

/// What another agent, a peer, says about a node that it reaches itself.
struct PeerObservation {
    /// How often a peer is asked: usually, and while an alert is pending, or fires although nothing
    /// proves it now.
    static constexpr milliseconds interval = 5s;
    static constexpr milliseconds hurried_interval = 1s;
    /// What was heard longer ago is no evidence.
    static constexpr milliseconds fresh_for = 3 * interval;

    std::string peer;  ///< host:port of the other agent
    /// When the node last answered the peer, by our clock. If this is not exact, it is too early.
    Instant answered;
    Monotonic heard;                  ///< when we asked the peer
    Monotonic reached_since = heard;  ///< each report since then has said that the node answers
};

/// Tells whether a peer reaches a node that this agent does not reach. `add` takes each fast
/// check of the node. The agent does not reach the node if a check was
/// refused or got no answer, and no other check got one. If the node only closes the connection,
/// that is an answer, too.
class Unreached {
  public:
    template <class T>
    Unreached& add(const ObservationHistory<T>& history) {
        const auto* newest = history.newest();
        if (!newest) return *this;
        const auto reach =
            newest->answer ? ProbeStatus::answers : probe_status_of(newest->answer.error().reason);
        if (reach == ProbeStatus::answers || reach == ProbeStatus::rejected) reached_ = true;
        const bool fails = reach == ProbeStatus::down || reach == ProbeStatus::no_response;
        if (fails) since_ = std::max(since_.value_or(Monotonic::min()), *history.failing_since());
        return *this;
    }

    /// Returns `observed` if it is fresh and the node answered the peer after it had stopped
    /// answering us; else nullptr. An older answer proves nothing: the node may have died after it.
    const PeerObservation* but_reached_by(const Boxed<PeerObservation>& observed,
                                          Monotonic now) const {
        const bool counts = observed && !reached_ && since_ && observed->answered.mono > *since_ &&
                            now - observed->heard <= PeerObservation::fresh_for;
        return counts ? &*observed : nullptr;
    }

  private:
    bool reached_ = false;
    std::optional<Monotonic> since_;
};

}  // namespace druidwatch::cluster
