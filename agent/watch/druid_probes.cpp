#include <algorithm>

#include "cluster/data/count_schedule.hpp"
#include "cluster/discovery/discovery.hpp"
#include "probes/druid/balancer_probe.hpp"
#include "probes/druid/master_probe.hpp"
#include "probes/druid/router_probe.hpp"
#include "watch/probe_setup.hpp"
#include "watch/reload/credentials.hpp"

namespace druidwatch::watch {

namespace {

/// The probe for a kind of node.
template <class Node>
constexpr std::type_identity<probes::druid::HttpProbe> probe_for;
template <>
constexpr std::type_identity<probes::druid::MasterProbe> probe_for<cluster::Master>;
template <>
constexpr std::type_identity<probes::druid::BalancerProbe> probe_for<cluster::Balancer>;
template <>
constexpr std::type_identity<probes::druid::RouterProbe> probe_for<cluster::Router>;

template <class Node>
TierProbe make_http_probe(const ProbeSetup& setup, const probes::HttpTarget& target,
                          const Node& node) {
    const auto probe = probes::make_probe<typename decltype(probe_for<Node>)::type>(
        setup.context, target, setup.druid, node);
    TierProbe made{Node::kind.tier, probe, node.node, as_listed(node).roles, node.url};
    if (!made.roles.empty()) {
        made.react = [&probe = *probe](const cluster::Effects& effects) {
            if (effects.leader_in_doubt) probe.ask_now(cluster::Trigger::word_of_another);
        };
    }
    return made;
}

}  // namespace

std::shared_ptr<probes::druid::Dependencies> druid_dependencies(
    const config::Cluster& cluster, const std::shared_ptr<const ClusterState>& known,
    net::Loop& loop, net::HttpClient& blocking_http) {
    if (!cluster.druid) return nullptr;
    const bool by_router = cluster.druid->discovery == config::Discovery::router;
    return std::make_shared<probes::druid::Dependencies>(probes::druid::Dependencies{
        .blocking_client = blocking_http,
        .has_quorum = [known, &loop] { return known->may_send_blocking_requests(loop.now().mono); },
        .is_led =
            [known, &loop](cluster::Role role) {
                return known->view().druid->is_led(role, loop.now().mono);
            },
        .is_any_missing = [known,
                           &loop] { return is_any_missing(*known->view().druid, loop.now().mono); },
        .due_data_check =
            [known, &loop](const std::string& node) {
                const auto& druid = *known->view().druid;
                const auto now = loop.now().mono;
                const auto* leader = druid.sole_leader(cluster::Role::coordinator, now);
                return leader && leader->node == node ? due_data_check(druid, *leader, now)
                                                      : nullptr;
            },
        .had_workers = [known] { return known->view().druid->had_workers; },
        // ZooKeeper has the same list.
        .lists_processes = !cluster.zookeeper || by_router ||
                           cluster.druid->discovery == config::Discovery::coordinator,
        .lists_through_routers = by_router});
}

void add_druid_probes(const ProbeSetup& setup, TierProbes& probes) {
    if (!setup.cluster.druid) return;
    const auto& druid = *setup.cluster.druid;
    const auto credentials = credentials_of(druid.client, setup.secrets);
    std::set<std::pair<Tier, std::string>> asked;
    for (const auto& one : probes) asked.emplace(one.tier, one.node);
    for_each_kind(*setup.view.druid, [&](const auto& nodes) {
        std::vector<decltype(&nodes.front())> added;
        for (const auto& node : nodes) {
            if (!asked.contains({node.kind.tier, node.node})) added.push_back(&node);
        }
        // The lists of hundreds of Brokers would need much memory if all came in one second.
        auto spread = setup;
        auto& within = spread.context.first_rounds_within;
        if (within > 0ms) within = std::max<milliseconds>(within, 30ms * std::ssize(added));
        for (const auto* node : added)
            probes.push_back(make_http_probe(spread,
                                             {.client = setup.http,
                                              .url = node->url,
                                              .credentials = credentials,
                                              .is_polled = true},
                                             *node));
    });
}

}  // namespace druidwatch::watch
