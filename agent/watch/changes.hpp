#pragma once

#include <string>
#include <vector>

#include "alerting/alert.hpp"
#include "invariants/evaluation.hpp"

namespace druidwatch::watch {

/// A change that an operator needs to know to follow a verdict. It is a line of the log at level
/// debug.
struct Change {
    std::string message;
    std::string what;  ///< "zookeeper QuorumAtRisk", "zookeeper MemberDown zk1:2181"
    std::string text;  ///< what the verdict or the alert says

    bool operator==(const Change&) const = default;
};

/// Verdicts whose state has changed: "holds → violated". A new one was `unknown` before.
std::vector<Change> changes_of_verdicts(const invariants::Evaluation& before,
                                        const invariants::Evaluation& now);

/// Alerts whose hold has begun or ended, and alerts that have resolved.
std::vector<Change> changes_of_alerts(const std::vector<alerting::Alert>& before,
                                      const std::vector<alerting::Alert>& now);

}  // namespace druidwatch::watch
