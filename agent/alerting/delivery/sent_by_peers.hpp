#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "alerting/alert.hpp"

namespace druidwatch::alerting {

/// What the other agents send to Alertmanager as firing.
struct PeerAlerts {
    std::set<LabelSet> labels;  ///< of each alert
    /// When the agents were asked. Each was asked then or later. nullopt if none answers.
    std::optional<Monotonic> asked{};

    bool operator==(const PeerAlerts&) const = default;
};

/// Remembers which alerts the other agents send to Alertmanager as firing.
class SentByPeers {
  public:
    /// Replaces what `peer` sent before. `asked`: when the peer was asked.
    void hear(const std::string& peer, std::set<LabelSet> alerts, Monotonic asked);

    /// The alerts of all peers together. A report counts for 15 s.
    PeerAlerts alerts(Monotonic now) const;

  private:
    struct Report {
        std::set<LabelSet> alerts;
        Monotonic asked;
    };

    std::map<std::string, Report> reports_;  ///< the last of each peer
};

}  // namespace druidwatch::alerting
