#pragma once

#include "invariants/verdict.hpp"

namespace druidwatch::invariants {

inline constexpr milliseconds usual_patience = 10s;

/// What a tier knows about one service that users need: the masters, the leader of a role, the
/// Brokers, the Routers, one load balancer, or the primary. The tier only fills this in. `outage`
/// decides, so that a case that nobody has thought of ends in a page.
struct Service {
    std::optional<Verdict> proof_of_work{};
    /// The nodes that may provide the service. A node that answers, but is not proved to provide
    /// it, has the status `answers`. A node that is proved to fail it may have `failing` or `down`.
    std::vector<NodeStatus> candidates{};
    bool may_have_unknown_nodes = false;  ///< the agent has not found all candidates
    /// The failures of the candidates come from other nodes, and the alert about those tells.
    bool is_explained_elsewhere = false;
    cluster::EvidenceList users_fail{};  ///< shows that users get no answer; empty if nothing does
    bool do_users_wait = false;          ///< `users_fail` has only queries that timed out
    cluster::EvidenceList evidence{};    ///< what the nodes have answered

    struct Sentences {
        std::string down{};
        std::string failing{};
        std::string users_fail{};
        std::string silent{};  ///< its beginning: "No master has answered"
        std::string unclear{};
    } says{};

    std::optional<milliseconds> hold{};  ///< if all candidates are down; nullopt: that of the row
    milliseconds hold_without_proof = hang_hold;
    /// For so long, the verdict is `unknown` before that hold begins. The witnesses need time to
    /// answer.
    milliseconds patience_if_silent = usual_patience;
    milliseconds patience_if_failing = 0s;
    bool ends_alert_if_unclear = false;  ///< see `Verdict::ends_alert`

    /// The status of the candidate that is most likely to work; `down` if there is none.
    Status best_status() const;
};

/// The one rule for the outage of a service. docs/health.md explains it.
Verdict outage(Service service, Monotonic now);

}  // namespace druidwatch::invariants
