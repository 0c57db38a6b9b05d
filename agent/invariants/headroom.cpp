#include "invariants/headroom.hpp"

#include "analysis/metadata/failover_manager.hpp"
#include "analysis/queries/brokers.hpp"
#include "analysis/queries/query_faults.hpp"
#include "analysis/standbys.hpp"
#include "analysis/zookeeper/ensemble.hpp"
#include "invariants/data/segments.hpp"
#include "invariants/masters/role.hpp"
#include "invariants/queries/balancer.hpp"
#include "invariants/queries/broker.hpp"

namespace druidwatch::invariants {
namespace {

using cluster::ClusterView;

std::optional<int> of_zookeeper(const Ensemble& ensemble, Monotonic now) {
    for (const auto& member : ensemble.members) {
        if (!member.asked->new_session.evidence(now)) return {};
    }
    const bool all_silent = std::ranges::none_of(ensemble.members, [](const auto& member) {
        return member.status == Status::down || member.serves || member.answers_at_all;
    });
    if (all_silent) return {};
    const auto alive = ensemble.alive();
    // A log may have been stalled only until a moment ago. So it takes away spares, and no more.
    const auto headroom = std::max(ensemble.quorum.headroom(ensemble.without_stalled(alive)),
                                   std::min(0, ensemble.quorum.headroom(alive)));
    // Without the member that only the agent can't reach, there would be no new session.
    const auto may_be_hidden = [](const Ensemble::Member& one) {
        return !one.serves && one.status != Status::down;
    };
    if (ensemble.proven && headroom < 0 && std::ranges::any_of(ensemble.members, may_be_hidden))
        return 0;
    // Members may say that they serve without a quorum. Only a granted session proves a quorum.
    return ensemble.proven ? headroom : std::min(headroom, -1);
}

/// The number of standbys: the leader is not counted, because one node must remain. -1 if nobody
/// leads. nullopt if a master may lead that is not watched, as behind a Service of Kubernetes.
std::optional<int> of_role(const Facts& facts, cluster::Role which) {
    const auto spare = standbys(facts, which);
    if ((!spare && facts.druid().has(which)) || facts.druid().is_led(which, facts.now))
        return spare;
    const bool is_without_leader = role::no_leader(facts, which).state == State::violated;
    return is_without_leader ? std::optional(-1) : std::nullopt;
}

std::optional<int> of_metadata(const Facts& facts) {
    const auto* primary = facts.store().primary(facts.now);
    const auto spare = standbys(facts);
    if (!spare || facts.store().nodes.empty()) return {};
    if (!primary) return -1;
    const auto& group = primary->state.current(facts.now)->group;
    if (!group) return std::min(*spare, spare_voters(facts).value_or(*spare));
    // A group commits only while most of its members are there.
    const int majority = group->size / 2 + 1;
    return std::min(*spare, group->reachable - majority);
}

std::optional<int> of_brokers(const Facts& facts) {
    if (!facts.druid().names_compared) return {};
    const auto serving = broker::fewest_serving(facts);
    if (!serving || (*serving > 0 && !facts.druid().knows_all_masters)) return {};
    return *serving - 1;
}

std::optional<int> of_balancers(const Facts& facts) {
    int passing = 0;
    for (const auto& verdict : balancer::down(facts)) {
        const bool may_be_our_network =
            verdict.lacks_witness && broker::is_any_serving(facts) != true;
        if (verdict.state == State::unknown || may_be_our_network) return {};
        passing += verdict.state == State::holds ? 1 : 0;
    }
    // A Service works as long as a Broker does.
    const auto is_service = [&](const auto& one) { return balancer::is_service(facts.view, one); };
    if (passing > 0 && std::ranges::all_of(facts.druid().balancers, is_service))
        return std::max(passing - 1, of_brokers(facts).value_or(0));
    return passing - 1;
}

/// How many nodes of the tier work at this moment, and so were counted, although they fail often,
/// or although Druid can't use them.
int unreliable_spares(const Facts& facts, Tier tier) {
    using enum cluster::Intermittence;
    const auto& recent = facts.view.recent_failures;
    // A spare is missing only if an alert says why: that of the node, or that of its service.
    const bool is_broken = std::ranges::any_of(recent.services, [&](const auto& one) {
        return std::get<Tier>(one.first) == tier && one.second.fault == confirmed;
    });
    const auto unusable = tier == Tier::broker ? unusable_brokers(facts) : std::set<std::string>();
    const auto count = [&](const auto& nodes, auto was_counted) {
        return static_cast<int>(std::ranges::count_if(nodes, [&](const auto& node) {
            const auto* failures = recent.of(tier, node.node);
            const bool fails_often = failures && (is_broken || failures->fault == confirmed);
            return (fails_often || unusable.contains(node.node)) && was_counted(node);
        }));
    };
    const auto answers = [&](const auto& node) {
        return facts.status_of(node).status == Status::answers;
    };
    const auto leads_or_could = [](Readiness its) {
        return its == Readiness::leads || its == Readiness::ready;
    };
    switch (tier) {
        case Tier::zookeeper:
            return count(facts.view.zookeeper->members,
                         [&](const auto& member) { return answers(member) && !member.observes(); });
        case Tier::metadata:
            return count(facts.store().nodes, [&](const auto& node) {
                return leads_or_could(readiness_of(facts, node));
            });
        case Tier::historical:
            return count(facts.druid().historicals, answers);
        case Tier::broker:
            return count(facts.druid().brokers,
                         [&](const auto& broker) { return serves(facts, broker) == true; });
        case Tier::balancer:
            return count(facts.druid().balancers, answers);
        default:
            return count(facts.druid().masters, [&](const auto& master) {
                return leads_or_could(readiness_of(facts, cluster::role_of(tier), master));
            });
    }
}

std::vector<Headroom> by_newest_answers(const Facts& facts) {
    const auto& view = facts.view;
    std::vector<Headroom> tiers;
    if (view.zookeeper)
        tiers.push_back({Tier::zookeeper, of_zookeeper(*facts.ensemble, facts.now)});
    if (view.metadata && !view.metadata->has_standby_at_provider())
        tiers.push_back({Tier::metadata, of_metadata(facts)});
    if (!view.druid) return tiers;
    for (const auto role : cluster::both_roles) {
        if (!view.druid->has(role) && !view.druid->looks_for_masters) continue;
        tiers.push_back({tier_of(role), of_role(facts, role)});
    }
    if (data::has_data(*view.druid))
        tiers.push_back({Tier::historical, data::data_headroom(facts)});
    if (view.druid->looks_for_brokers || !view.druid->brokers.empty() ||
        are_brokers_missing(view)) {
        tiers.push_back({Tier::broker, of_brokers(facts)});
    }
    if (!view.druid->balancers.empty()) tiers.push_back({Tier::balancer, of_balancers(facts)});
    return tiers;
}

}  // namespace

std::vector<Headroom> headroom(const Facts& facts) {
    auto tiers = by_newest_answers(facts);
    for (auto& [tier, nodes] : tiers) {
        if (nodes > 0) nodes = std::max(0, *nodes - unreliable_spares(facts, tier));
    }
    return tiers;
}

std::optional<int> lowest(const std::vector<Headroom>& tiers) {
    std::optional<int> least;
    for (const auto& tier : tiers) {
        if (tier.tier == Tier::historical && tier.nodes != -1) continue;
        if (!tier.nodes) return {};
        least = std::min(least.value_or(*tier.nodes), *tier.nodes);
    }
    return least;
}

}  // namespace druidwatch::invariants
