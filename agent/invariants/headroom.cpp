#include "invariants/headroom.hpp"

#include "invariants/data/segments.hpp"
#include "invariants/masters/role.hpp"
#include "invariants/queries/balancer.hpp"
#include "invariants/queries/broker.hpp"
#include "invariants/standbys.hpp"
#include "invariants/zookeeper/ensemble.hpp"

namespace druidwatch::invariants {
namespace {

using cluster::ClusterView;
using cluster::ZooKeeperView;

std::optional<int> of_zookeeper(const ZooKeeperView& view, Monotonic now) {
    const auto ensemble = assess(view, now);
    for (const auto& member : ensemble.members) {
        if (!member.asked->new_session.evidence(now)) return {};
    }
    const bool all_silent = std::ranges::none_of(ensemble.members, [](const auto& member) {
        return member.liveness == Liveness::down || member.serves || member.answers_at_all;
    });
    if (all_silent) return {};
    const auto headroom = ensemble.quorum.headroom(ensemble.alive());
    // Members may say that they serve without a quorum. Only a granted session proves a quorum.
    return ensemble.proven ? headroom : std::min(headroom, -1);
}

/// The number of standbys: the leader is not counted, because one node must remain. -1 if nobody
/// leads. nullopt if a master may lead that is not watched, as behind a Service of Kubernetes.
std::optional<int> of_role(const ClusterView& view, cluster::Role which, Monotonic now) {
    const auto spare = standbys(view, which, now);
    if ((!spare && view.druid->has(which)) || view.druid->is_led(which, now)) return spare;
    const bool is_without_leader = role::no_leader(view, which, now).state == State::violated;
    return is_without_leader ? std::optional(-1) : std::nullopt;
}

std::optional<int> of_metadata(const cluster::MetadataView& view, Monotonic now) {
    const auto* primary = view.primary(now);
    const auto spare = standbys(view, now);
    if (!spare || view.nodes.empty()) return {};
    if (!primary) return -1;
    const auto& group = primary->state.current(now)->group;
    if (!group) return spare;
    // A group commits only while most of its members are there.
    const int majority = group->size / 2 + 1;
    return std::min(*spare, group->reachable - majority);
}

std::optional<int> of_brokers(const ClusterView& view, Monotonic now) {
    if (!view.druid->names_compared) return {};
    const auto serving = broker::fewest_serving(view, now);
    if (!serving || (*serving > 0 && !view.druid->knows_all_masters)) return {};
    return *serving - 1;
}

std::optional<int> of_balancers(const ClusterView& view, Monotonic now) {
    int passing = 0;
    for (const auto& verdict : balancer::down(view, now)) {
        if (verdict.state == State::unknown) return {};
        passing += verdict.state == State::holds ? 1 : 0;
    }
    // A Service works as long as a Broker does.
    const auto is_service = [&](const auto& one) { return balancer::is_service(view, one); };
    if (passing > 0 && std::ranges::all_of(view.druid->balancers, is_service))
        return std::max(passing - 1, of_brokers(view, now).value_or(0));
    return passing - 1;
}

}  // namespace

std::vector<Headroom> headroom(const ClusterView& view, Monotonic now) {
    std::vector<Headroom> tiers;
    if (view.zookeeper) tiers.push_back({Tier::zookeeper, of_zookeeper(*view.zookeeper, now)});
    if (view.metadata) tiers.push_back({Tier::metadata, of_metadata(*view.metadata, now)});
    if (!view.druid) return tiers;
    for (const auto role : cluster::both_roles) {
        if (!view.druid->has(role) && !view.druid->looks_for_masters) continue;
        tiers.push_back({tier_of(role), of_role(view, role, now)});
    }
    if (data::has_data(*view.druid))
        tiers.push_back({Tier::historical, data::data_headroom(view, now)});
    if (view.druid->looks_for_brokers || !view.druid->brokers.empty() ||
        broker::are_missing(view)) {
        tiers.push_back({Tier::broker, of_brokers(view, now)});
    }
    if (!view.druid->balancers.empty()) tiers.push_back({Tier::balancer, of_balancers(view, now)});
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
