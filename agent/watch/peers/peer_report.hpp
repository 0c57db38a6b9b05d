#pragma once

#include <expected>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "alerting/peer_verdicts.hpp"
#include "alerting/webhooks/told_by_peers.hpp"
#include "cluster/peer_reach.hpp"
#include "config/config.hpp"
#include "watch/roll_claims.hpp"

namespace druidwatch::watch {

/// The report of a peer (another agent), from its /api/v1/clusters: which nodes it reaches, its
/// verdicts, which alerts it sends, and its maintenance windows.
struct PeerReport {
    std::string agent;  ///< the name that it gives itself
    /// When the peer made its view, by its own clock. If it is the same twice, the peer hangs.
    std::string taken;
    std::map<std::string, cluster::PeerReach> clusters;  ///< by name
    /// By name of the cluster; only verdicts that hold or are violated.
    std::map<std::string, alerting::PeerVerdicts::Proved> proved{};
    /// The labels of the alerts that it sends to Alertmanager as firing.
    std::set<alerting::LabelSet> sends{};
    std::vector<config::Maintenance>
        maintenance{};  ///< its own windows, without those of its peers
    alerting::ToldByReceiver told{};
    std::vector<RollClaim> rolls{};
};

/// Reads the answer of /api/v1/clusters. Returns an error text if it can't be read. A node counts
/// as reached only if it answered the peer's own checks. What the peer heard from other agents,
/// including this one, is no new evidence.
std::expected<PeerReport, std::string> read_peer_report(std::string_view document);

}  // namespace druidwatch::watch
