#pragma once

#include <map>
#include <string>

#include "base/copy_on_write.hpp"
#include "base/hold.hpp"
#include "cluster/check.hpp"
#include "cluster/windows/outcome_window.hpp"

namespace druidwatch::cluster {

/// How sure the agent is that a node or a service has a fault that comes and goes.
enum class Intermittence : std::uint8_t {
    none,
    /// The share of failures is proved. But the fault is still too short for an alert, or the alert
    /// of the whole service reports it.
    suspected,
    confirmed,
};

/// How far the outage of a service is proved.
enum class Outage : std::uint8_t {
    none,
    pending,     ///< its rule is violated, but not for the whole hold yet
    proved,      ///< for the whole hold
    recovering,  ///< the service has answered for some seconds, which is no repair yet
};

/// The windows of one node. A check has a window only in the five minutes after a failure.
struct NodeFailures {
    /// A master has these signals for each role. The tier is that of the check.
    std::map<std::pair<Tier, Signal>, CopyOnWrite<OutcomeWindow>> windows;

    Intermittence fault = Intermittence::none;
    /// Earlier failures are not held against the node: they had another cause, or were reported.
    Monotonic excused_until{};

    /// The window with the most repeated failures. It shows the share and the end of a fault best.
    const OutcomeWindow& clearest_window(Monotonic now) const;
};

/// The window of the verdicts about the outage of one service.
struct ServiceFailures {
    CopyOnWrite<OutcomeWindow> outages;  ///< empty if only its nodes have failed

    Outage outage = Outage::none;
    Intermittence fault = Intermittence::none;

    bool was_down_within(milliseconds time, Monotonic now) const {
        return outages && now - outages->last_failed_at().mono < time;
    }
};

/// A verdict that has not held since it was violated or unknown: see `invariants::count_holds`.
struct Violation {
    Hold hold{};
    /// Set once the hold is over. Until then, a verdict that holds does not end the violation.
    std::optional<Monotonic> proved_until{};
};

/// What has failed in a cluster in the last minutes. Answers fill the windows, and
/// `invariants::ServiceStates` concludes the rest. A replay does the same, so a
/// recording need not contain any of this.
struct RecentFailures {
    using NodeKey = std::pair<Tier, std::string>;
    /// The tier and the name of its row in the catalog, and the node if the row has one.
    using ServiceKey = std::tuple<Tier, std::string_view, std::string>;

    std::map<NodeKey, NodeFailures> nodes;
    std::map<ServiceKey, ServiceFailures> services;
    std::map<ServiceKey, Violation> violations;

    /// Whether this row was violated for the hold of the catalog, whatever the operator's hold is.
    bool is_proved(const ServiceKey& key) const;

    bool empty() const { return nodes.empty() && services.empty(); }

    // In these functions, the tier of a role also stands for the masters.

    /// nullptr if the node has not failed lately.
    const NodeFailures* of(Tier tier, const std::string& node) const;
    const OutcomeWindow* window(Tier tier, const std::string& node, Signal signal) const;

    /// Whether the node fails so often that it is no spare.
    bool fails_often(Tier tier, const std::string& node) const;

    /// The window for the next result; nullptr for a success of a check that has no window.
    OutcomeWindow* window_for_result(Tier tier, const std::string& node, Signal signal,
                                     bool failed);

    /// Drops the windows that have no failure any more.
    void forget_old(Monotonic now);
};

/// The tier of the node that a check or an alert of this tier is about.
constexpr Tier tier_of_process(Tier tier) {
    return tier == Tier::coordinator || tier == Tier::overlord ? Tier::master : tier;
}

}  // namespace druidwatch::cluster
