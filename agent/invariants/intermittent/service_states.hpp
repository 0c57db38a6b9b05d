#pragma once

#include <set>

#include "invariants/evaluation.hpp"

namespace druidwatch::invariants {

/// Moves the state of each service and node on by one evaluation, with the tables in
/// transitions.hpp. The states are in the view's `RecentFailures`.
///
/// A rule sees only the newest answers, so one good answer ends its violation. The states find the
/// faults that come and go. They become verdicts, so that the agent and the rules for Prometheus
/// raise the same alerts.
class ServiceStates {
  public:
    /// `recent` is that of the view of `facts`.
    ServiceStates(cluster::RecentFailures& recent, const Facts& facts)
        : recent_(recent), facts_(facts) {}

    /// Takes the verdicts of the rules. Returns the rows of the services about which only more
    /// requests can decide.
    std::vector<InvariantId> step(const Drafts& drafts) &&;

  private:
    void add_outage(InvariantId id, const Verdict& verdict);
    void step_service(const Invariant& row, const Verdict& verdict);
    void step_node(const Invariant& row, const std::string& name, const std::set<Tier>& just_down);
    bool is_proved(InvariantId id, const std::string& node) const {
        return recent_.is_proved({id.tier, id.name, node});
    }
    bool is_proved_by_symptom(const Invariant& row, const ProviderGroups& groups) const;
    bool does_a_role_page(const Invariant& row) const;
    std::set<Tier> tiers_just_down() const;

    cluster::RecentFailures& recent_;
    const Facts& facts_;
    std::set<cluster::RecentFailures::NodeKey> paged_;  ///< the nodes of broken services
    std::set<InvariantId> symptoms_;                    ///< of broken services
    std::vector<InvariantId> in_doubt_;
};

/// Counts the catalog's holds for the verdicts that `ServiceStates` reads in the next evaluation.
/// No state reads an alert, so an operator's `hold` or `flap_damping` can't change what is true.
void count_holds(cluster::RecentFailures& recent, const Evaluation& evaluated, Monotonic now);

/// Takes a violation for proved, because its alert fired before a restart of the agent.
void restore_proof(cluster::RecentFailures& recent, const Invariant& row, const std::string& node,
                   Monotonic until);

/// The stage that turns the states into verdicts. It also makes the rows in `Invariant::symptoms`
/// unknown, which would fire and resolve with single failures.
void report_service_states(Drafts& drafts, const Facts& facts);

/// The rule of FailsOften. It gives the stage a verdict for each node that has failed lately, or
/// before a restart.
Verdicts nodes_with_failures(const Facts& facts, Tier tier);

}  // namespace druidwatch::invariants
