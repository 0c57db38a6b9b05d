#include "exporters/rows/picture.hpp"

#include <algorithm>

#include "analysis/ingestion/workers.hpp"
#include "analysis/queries/query_faults.hpp"
#include "cluster/samples/sampling.hpp"

namespace druidwatch::exporters {
namespace {

using alerting::Alert;
using invariants::InvariantId;
using invariants::State;
namespace rows = invariants::rows;

constexpr InvariantId misses_data_server{Tier::broker, "DataServersUnreachable"};
constexpr InvariantId routes_to_dead{Tier::balancer, "RoutesToDead"};
constexpr InvariantId standby_without_database{Tier::master, "StandbyWithoutDatabase"};

/// A connection is proved if these rows of the catalog have verdicts, and all of them hold.
struct ConnectionRule {
    Tier from;
    Tier to;
    std::vector<InvariantId> proofs;
};

const std::vector<ConnectionRule>& connection_rules() {
    static const std::vector<ConnectionRule> all{
        {Tier::balancer, Tier::broker, {{Tier::balancer, "Down"}, routes_to_dead}},
        {Tier::router, Tier::broker, {{Tier::router, "NoBrokerRoute"}}},
        {Tier::broker, Tier::historical, {misses_data_server}},
        {Tier::broker, Tier::ingestion, {misses_data_server}},
        {Tier::master, Tier::historical, {}},  // an empty load queue proves nothing
        {Tier::master, Tier::ingestion, {rows::lost_worker}},
        {Tier::master,
         Tier::zookeeper,
         {{Tier::coordinator, "LatchMismatch"},
          {Tier::coordinator, "StandbyNotCandidate"},
          {Tier::overlord, "LatchMismatch"},
          {Tier::overlord, "StandbyNotCandidate"}}},
        {Tier::master, Tier::metadata, {rows::leader_without_database, standby_without_database}},
    };
    return all;
}

/// A pending alert is only a suspicion. It often names a node that passes on the fault of another.
bool needs_repair(const Alert& alert) {
    return is_present(alert) && alert.state == alerting::AlertState::firing &&
           alert.severity <= invariants::Severity::warning && alert.key.tier != Tier::agent &&
           !alert.in_maintenance && !alert.is_recovering();
}

/// Whatever has caused it, a node that is down must be started, and a false leader restarted.
bool outlasts_its_cause(const Alert& alert) {
    const auto& name = alert.key.name;
    return name == "NodeDown" || name == "MemberDown" || name == "MultipleLeaders";
}

bool has_culprit_of_query(const Alert& alert) {
    const auto& name = alert.key.name;
    return (name == "DataSourceDown" || name == "DataSourceFails" || name == "NamedQueryFails") &&
           !alert.runbook_case.empty() && alert.runbook_case != "data";
}

/// The faults without a known cause. An agent that reaches nothing can blame nobody.
std::vector<const Alert*> faults_to_repair(const std::vector<Alert>& alerts) {
    std::vector<const Alert*> faults;
    for (const auto& alert : alerts | std::views::filter(alerting::is_present)) {
        if (InvariantId{alert.key.tier, alert.key.name} == rows::out_of_reach) return {};
        if (needs_repair(alert) && (alert.probable_cause.empty() || outlasts_its_cause(alert)))
            faults.push_back(&alert);
    }
    return faults;
}

Tier with_roles_as_one(Tier tier) {
    return tier == Tier::coordinator || tier == Tier::overlord ? Tier::master : tier;
}

bool does_not_answer(const NodeRow& row) {
    return row.state == NodeState::down || row.state == NodeState::rejected ||
           row.state == NodeState::silent;
}

class PictureBuilder {
  public:
    PictureBuilder(const watch::ClusterSnapshot& cluster, const analysis::Facts& facts,
                   const std::vector<TierRows>& tiers)
        : cluster_(cluster), facts_(facts), tiers_(tiers) {}

    Picture build() && {
        for (const auto& rule : connection_rules())
            picture_.connections.push_back({rule.from, rule.to, state_by_proofs(rule)});
        for (const auto* alert : faults_to_repair(cluster_.alerts)) add_fault(*alert);
        for (const auto tier : tiers_at_fault_) {
            const auto is_there = [&](const ToRepair& one) {
                return with_roles_as_one(one.tier) == tier;
            };
            if (std::ranges::none_of(picture_.culprits, is_there))
                picture_.culprits.insert({tier, {}});
        }
        return std::move(picture_);
    }

  private:
    /// Whether the Brokers run sample queries at servers of this tier. Druid may refuse them all.
    bool is_sampled(Tier tier) const {
        const auto* coverage = cluster::sample_coverage(facts_.druid());
        const auto is_of_tier = [&](const std::string& server) {
            return tier_of_server(server) == tier;
        };
        const auto runs_queries = [](const cluster::Broker& broker) {
            const auto* round = broker.sample_queries.last_answer();
            return round &&
                   !std::ranges::all_of(round->answer->queries, &cluster::SampleQuery::is_refused);
        };
        return coverage && std::ranges::any_of(coverage->servers, is_of_tier) &&
               std::ranges::any_of(facts_.druid().brokers, runs_queries);
    }

    Tier tier_of_server(const std::string& server) const {
        return analysis::is_task(facts_.druid(), server) ? Tier::ingestion : Tier::historical;
    }

    ConnectionState state_by_proofs(const ConnectionRule& rule) const {
        using enum ConnectionState;
        if (!facts_.view.druid || (rule.to == Tier::zookeeper && !facts_.view.zookeeper))
            return not_checked;
        const bool is_of_samples = rule.from == Tier::broker;
        if (is_of_samples && !is_sampled(rule.to)) return not_checked;
        std::set<State> states;
        for (const auto& [row, verdicts] : cluster_.evaluated) {
            if (std::ranges::count(rule.proofs, row->id) == 0) continue;
            for (const auto& verdict : verdicts) states.insert(verdict.state);
        }
        if (states.empty()) return not_checked;
        if (!states.contains(State::violated))
            return states.contains(State::unknown) ? unknown : proved;
        const bool fails_here =
            !is_of_samples || std::ranges::any_of(query_faults(facts_), [&](const auto& one) {
                return tier_of_server(one.failed.suspects.front()) == rule.to;
            });
        return fails_here ? affected : unknown;
    }

    void cut(Tier from, Tier to, const std::string& source, const std::string& target = {}) {
        auto& connection = *std::ranges::find_if(picture_.connections, [&](const Connection& one) {
            return one.from == from && one.to == to;
        });
        connection.state = ConnectionState::broken;
        connection.cuts.emplace(source, target);
    }

    void add_fault(const Alert& alert) {
        const InvariantId id{alert.key.tier, alert.key.name};
        if (id == rows::data_queries_fail || id == misses_data_server) {
            add_faults_of_samples();
        } else if (id == routes_to_dead) {
            cut(Tier::balancer, Tier::broker, alert.key.node);
        } else if (id == rows::leader_without_database || id == standby_without_database) {
            for (const auto& master : alert.nodes) cut(Tier::master, Tier::metadata, master);
        } else if (id == rows::lost_worker) {
            add_unreachable_workers();
        } else if (has_culprit_of_query(alert)) {
            add_culprit_of_query(alert);
        } else if (alert.nodes.empty()) {
            add_fault_of_tier(alert);
        } else {
            for (const auto& node : alert.nodes) picture_.culprits.insert({alert.key.tier, node});
        }
    }

    /// See `analysis::QueryCulprits::kind`.
    void add_culprit_of_query(const Alert& alert) {
        const auto& kind = alert.runbook_case;
        if (kind == "connection") return add_faults_of_samples();
        for (const auto& node : alert.nodes) {
            const bool is_server = kind == "historical" || kind == "task" || kind == "busy";
            const auto tier = kind == "broker" ? Tier::broker : alert.key.tier;
            picture_.culprits.insert({is_server ? tier_of_server(node) : tier, node});
        }
    }

    void add_faults_of_samples() {
        if (std::exchange(has_faults_of_samples_, true)) return;
        for (const auto& fault : query_faults(facts_)) {
            if (fault.is_overload()) continue;
            const auto& [culprit, target, stops_source] = fault.blamed;
            const auto& suspects = fault.failed.suspects;
            const auto& server = target.node.empty() ? suspects.front() : target.node;
            const auto label = analysis::label_of_server(facts_.druid(), server);
            if (culprit == analysis::Culprit::target) {
                picture_.culprits.insert({tier_of_server(server), label});
            } else if (culprit == analysis::Culprit::source) {
                picture_.culprits.insert({Tier::broker, fault.source()});
            } else if (culprit == analysis::Culprit::link) {
                cut(Tier::broker, tier_of_server(server), fault.source(),
                    suspects.size() == 1 ? label : "");
            }
        }
    }

    void add_unreachable_workers() {
        const auto* leader = facts_.druid().sole_leader(cluster::Role::overlord, facts_.now);
        if (!leader) return;
        for (const auto& worker : analysis::unreachable_workers(*leader, facts_.now))
            cut(Tier::master, Tier::ingestion, leader->node, worker);
    }

    /// Without a quorum, a healthy member grants no session either. But it still answers `ruok`.
    bool is_answering_member(const std::string& node) const {
        return std::ranges::any_of(facts_.ensemble->members, [&](const auto& member) {
            return member.asked->node == node && member.answers_at_all;
        });
    }

    /// The alert names no node. Then the culprits are the nodes of its tier that do not answer, or
    /// else those that do not work. If there are none, only an outage marks the whole tier: a
    /// warning may be about how the tier was built.
    void add_fault_of_tier(const Alert& alert) {
        const auto tier = alert.key.tier;
        const auto* row = invariants::find({tier, alert.key.name});
        if (tier == Tier::cluster || !row || row->is_event) return;
        std::set<ToRepair> gone;
        std::set<ToRepair> degraded;
        for (const auto& [its_tier, nodes] : tiers_) {
            if (its_tier != tier && with_roles_as_one(its_tier) != tier) continue;
            for (const auto& node : nodes) {
                if (tier == Tier::zookeeper && is_answering_member(node.node)) continue;
                if (does_not_answer(node)) gone.insert({tier, node.node});
                if (node.state == NodeState::degraded) degraded.insert({tier, node.node});
            }
        }
        picture_.culprits.merge(gone.empty() ? degraded : gone);
        if (alert.severity == invariants::Severity::critical)
            tiers_at_fault_.insert(with_roles_as_one(tier));
    }

    const watch::ClusterSnapshot& cluster_;
    const analysis::Facts& facts_;
    const std::vector<TierRows>& tiers_;
    Picture picture_;
    std::set<Tier> tiers_at_fault_;
    bool has_faults_of_samples_ = false;
};

}  // namespace

std::string_view name_of(ConnectionState state) {
    return boost::describe::enum_to_string(state, "");
}

Picture picture_of(const watch::ClusterSnapshot& cluster, const analysis::Facts& facts,
                   const std::vector<TierRows>& tiers) {
    return PictureBuilder(cluster, facts, tiers).build();
}

}  // namespace druidwatch::exporters
