#pragma once

#include <map>
#include <optional>
#include <string>

#include "alerting/alert.hpp"

namespace druidwatch::alerting {

/// What one peer says of one invariant. `kept`: it holds, but the peer keeps its alert open.
BOOST_DEFINE_ENUM_CLASS(PeerState, holds, violated, kept)

/// What the other agents prove about one invariant.
struct PeerVerdict {
    invariants::State state = invariants::State::unknown;
    std::string peer;           ///< the peer that proves it
    bool is_only_kept = false;  ///< `violated` only says that the alert must not end yet
};

/// Remembers what the other agents prove about one cluster's invariants. Without it, two agents
/// that see different things would end each other's alerts, because Alertmanager keeps the state
/// that it got last.
class PeerVerdicts {
  public:
    /// What one peer proves. Unknown verdicts are left out.
    using Proved = std::map<AlertKey, PeerState>;

    /// Replaces what `peer` proved before. `asked`: when the peer was asked. True if something
    /// differs.
    bool hear(const std::string& peer, Proved proved, Monotonic asked);

    /// What the peers prove about an invariant: `violated` if one peer proves that; `holds` if one
    /// peer proves that and no other disagrees.
    PeerVerdict of(const AlertKey& key, Monotonic now) const;

    /// When the next of the peers' reports that count now becomes too old.
    std::optional<Monotonic> next_end(Monotonic now) const;

  private:
    struct Report {
        Proved proved;
        Monotonic asked;
    };

    std::map<std::string, Report> reports_;  ///< the last of each peer
};

}  // namespace druidwatch::alerting
