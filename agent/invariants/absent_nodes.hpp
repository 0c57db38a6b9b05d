#pragma once

#include <map>

#include "invariants/evaluation.hpp"

namespace druidwatch::invariants {

/// Finds the nodes whose absence explains a violation. If one of two Brokers is stopped, that
/// Broker explains NoRedundancy. If the other Broker dies, too, only both together explain
/// NoneServing.
///
/// A maintenance window covers an alert only if it has all these nodes, so it hides no second
/// failure. The object refers to its arguments.
class AbsentNodes {
  public:
    using Names = std::vector<std::string>;

    AbsentNodes(const Facts& facts, const std::vector<EvaluatedInvariant>& evaluated)
        : facts_(facts), evaluated_(evaluated) {}

    /// For a violated verdict of `row`, with its node and its culprits. The result is sorted. It is
    /// empty if no stop explains the violation.
    Names behind(const Invariant& row, const std::string& node, const Names& culprits);

    /// When the first of these nodes ended, if all are in a normal restart, and the violation only
    /// says that a node or a spare is missing. Else nullopt.
    std::optional<Monotonic> restarting_since(const Invariant& row, const std::string& node,
                                              const Names& absent);

  private:
    /// The watched nodes of one tier, sorted.
    struct TierNodes {
        Names all;
        Names out_of_service;  ///< they do not answer, or answer and do not serve
    };

    const TierNodes& nodes_of(Tier tier);
    Names behind_cause(const Invariant& row, const std::string& node, const Names& culprits);
    Names behind_outage(Tier tier, const Names& culprits);

    const Facts& facts_;
    const std::vector<EvaluatedInvariant>& evaluated_;
    std::map<Tier, TierNodes> tiers_;
};

}  // namespace druidwatch::invariants
