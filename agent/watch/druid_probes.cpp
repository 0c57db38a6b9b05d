#include <algorithm>

#include "cluster/data/count_schedule.hpp"
#include "cluster/discovery/discovery.hpp"
#include "probes/druid/balancer_probe.hpp"
#include "probes/druid/broker_probe.hpp"
#include "probes/druid/historical_probe.hpp"
#include "probes/druid/master_probe.hpp"
#include "probes/druid/named_query_probe.hpp"
#include "probes/druid/router_probe.hpp"
#include "watch/druid_caller.hpp"
#include "watch/probe_setup.hpp"

namespace druidwatch::watch {

namespace {

/// The probe for a kind of node.
template <class Node>
constexpr std::type_identity<probes::druid::HttpProbe> probe_for;
template <>
constexpr std::type_identity<probes::druid::MasterProbe> probe_for<cluster::Master>;
template <>
constexpr std::type_identity<probes::druid::BrokerProbe> probe_for<cluster::Broker>;
template <>
constexpr std::type_identity<probes::druid::BalancerProbe> probe_for<cluster::Balancer>;
template <>
constexpr std::type_identity<probes::druid::RouterProbe> probe_for<cluster::Router>;
template <>
constexpr std::type_identity<probes::druid::HistoricalProbe> probe_for<cluster::Historical>;

template <class Node>
TierProbe make_http_probe(const ProbeSetup& setup, const Node& node) {
    const auto probe = probes::make_probe<typename decltype(probe_for<Node>)::type>(
        setup.context, setup.druid, node);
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
    const Settings& settings, probes::Gates& gates) {
    if (!cluster.druid) return nullptr;
    auto& loop = gates.loop();
    // The view of `/probe` has only its target, so it can't prove a quorum.
    const bool is_probe = settings.purpose == Purpose::probe;
    const auto has_quorum = [known, &loop, is_probe] {
        return !is_probe && may_send_blocking_requests(known->view(), loop.now().mono);
    };
    const auto leader_called = [known, &loop](const std::string& node) {
        const auto* leader =
            known->view().druid->sole_leader(cluster::Role::coordinator, loop.now().mono);
        return leader && leader->node == node ? leader : nullptr;
    };
    const bool by_router = cluster.druid->discovery == config::Discovery::router;
    return std::make_shared<probes::druid::Dependencies>(probes::druid::Dependencies{
        .gates = gates,
        .caller =
            druid_caller(cluster, settings,
                         is_probe ? probes::Sender::on_demand : probes::Sender::poll, has_quorum),
        .is_led =
            [known](cluster::Role role) {
                return std::ranges::any_of(known->view().druid->masters, [&](const auto& master) {
                    const auto* newest =
                        master.role(role) ? master.role(role)->leads.newest() : nullptr;
                    return newest && newest->answer.value_or(false);
                });
            },
        .is_any_missing = [known,
                           &loop] { return is_any_missing(*known->view().druid, loop.now().mono); },
        .due_data_check =
            [known, &loop, leader_called](const std::string& node) {
                const auto* leader = leader_called(node);
                return leader ? due_data_check(*known->view().druid, *leader, loop.now().mono)
                              : nullptr;
            },
        .due_check_of_sizes =
            [known, &loop, leader_called,
             is_awaited = settings.is_awaited()](const std::string& node) {
                const auto* leader = is_awaited ? nullptr : leader_called(node);
                return leader ? due_check_of_sizes(*known->view().druid, *leader, loop.now().mono)
                              : nullptr;
            },
        .due_arrival_requests =
            [known, &loop] {
                const auto& view = known->view();
                return due_arrival_requests(*view.druid, view.started.wall, loop.now().wall);
            },
        .had_workers = [known] { return known->view().druid->had_workers; },
        .has_lost_primary = [known,
                             &loop] { return known->view().has_lost_primary(loop.now().mono); },
        .next_supervisors =
            is_probe ? nullptr : std::function([known, &loop](const std::string& last_asked) {
                if (known->view().has_lost_primary(loop.now().mono))
                    return std::vector<cluster::IngestionState::Request>();
                const auto& druid = *known->view().druid;
                const auto sources = druid.data->sources | std::views::keys;
                return druid.ingestion->next_round(last_asked, druid.names_in_file,
                                                   {sources.begin(), sources.end()},
                                                   loop.now().mono);
            }),
        // ZooKeeper has the same list.
        .lists_processes = !cluster.zookeeper || by_router ||
                           cluster.druid->discovery == config::Discovery::coordinator,
        .lists_through_routers = by_router,
        .data_sources = is_probe ? std::vector<std::string>() : cluster.druid->data_sources,
        .has_named_queries = !is_probe && !cluster.druid->queries.empty(),
        .counts_once = settings.purpose == Purpose::check,
        .is_last_run_current =
            [&loop, leader_called](const std::string& node) {
                const auto* leader = leader_called(node);
                return leader && is_last_run_current(*leader, loop.now());
            },
        .view = [known]() -> const cluster::DruidView& { return *known->view().druid; },
        .samples = cluster.druid->sample_queries && !is_probe
                       ? std::make_shared<probes::druid::SamplePlan>()
                       : nullptr,
        .known_settings =
            settings.is_awaited() ? nullptr : std::make_shared<cluster::KnownSettings>()});
}

void add_named_query_probes(const ProbeSetup& setup, TierProbes& probes) {
    if (!setup.cluster->druid) return;
    for (const auto& query : setup.cluster->druid->queries)
        probes.push_back({.tier = Tier::broker,
                          .probe = probes::make_probe<probes::druid::NamedQueryProbe>(
                              setup.context, setup.druid, query),
                          .origin = std::make_shared<ProbeOrigin>(ProbeOrigin{.section = query})});
}

void add_druid_probes(const ProbeSetup& setup, TierProbes& probes) {
    if (!setup.cluster->druid) return;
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
        for (const auto* node : added) probes.push_back(make_http_probe(spread, *node));
    });
}

}  // namespace druidwatch::watch
