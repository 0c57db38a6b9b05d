#include "cluster/discovery.hpp"
#include "watch/credentials.hpp"
#include "watch/probe_setup.hpp"

namespace druidwatch::watch {
namespace {

using cluster::Role;
using probes::HttpTarget;
using probes::balancer::BalancerProbe;
using probes::druid::BrokerProbe;
using probes::druid::MasterProbe;
using probes::druid::RouterProbe;

std::function<bool()> quorum(const ProbeSetup& setup) {
    return [&known = setup.writer.known, &loop = setup.context.loop] {
        return known.may_ask_blocking_questions(loop.now().mono);
    };
}

std::function<bool(Role)> is_led(const ProbeSetup& setup) {
    return [&known = setup.writer.known, &loop = setup.context.loop](Role role) {
        return known.view().druid->is_led(role, loop.now().mono);
    };
}

std::function<bool()> is_any_missing(const ProbeSetup& setup) {
    return [&known = setup.writer.known, &loop = setup.context.loop] {
        return cluster::is_any_missing(*known.view().druid, loop.now().mono);
    };
}

MasterProbe::Paces paces_of_masters(const ProbeSetup& setup) {
    const auto& poll = setup.global.poll;
    MasterProbe::Paces paces{.leads = poll.master,
                             .slow = poll.master_slow,
                             .properties = poll.properties,
                             .duties = poll.duties,
                             .servers = poll.broker_view};
    // ZooKeeper has the same list.
    const auto discovery = setup.cluster.druid->discovery;
    if (!setup.cluster.zookeeper || discovery == config::Discovery::coordinator ||
        discovery == config::Discovery::router) {
        paces.cluster =
            config::Pace{cluster::cluster_interval, cluster::suspicious_cluster_interval};
    }
    return paces;
}

std::shared_ptr<MasterProbe> make_master(const ProbeSetup& setup, const HttpTarget& http,
                                         std::shared_ptr<const MasterProbe::Common> common,
                                         cluster::Master& master) {
    std::vector<Role> roles;
    for (const auto role : cluster::both_roles) {
        if (master.role(role)) roles.push_back(role);
    }
    return probes::make_probe<MasterProbe>(setup.context, http, std::move(common), roles,
                                           setup.writer.sinks_of(master));
}

std::shared_ptr<BrokerProbe> make_broker(const ProbeSetup& setup, const HttpTarget& http,
                                         cluster::Broker& broker) {
    const auto& poll = setup.global.poll;
    return probes::make_probe<BrokerProbe>(
        setup.context, http, setup.slow_http,
        BrokerProbe::Paces{poll.broker, poll.broker_query, poll.broker_view, poll.properties},
        quorum(setup), setup.writer.sinks_of(broker), setup.sql_engine);
}

std::shared_ptr<BalancerProbe> make_balancer(const ProbeSetup& setup, const HttpTarget& http,
                                             cluster::Balancer& balancer) {
    return probes::make_probe<BalancerProbe>(
        setup.context, http,
        BalancerProbe::Paces{setup.global.poll.balancer,
                             {cluster::answerer_interval, cluster::answerer_interval},
                             setup.global.poll.broker_query},
        setup.writer.sinks_of(balancer), setup.sql_engine);
}

std::shared_ptr<RouterProbe> make_router(const ProbeSetup& setup, const HttpTarget& http,
                                         cluster::Router& router) {
    const auto& poll = setup.global.poll;
    auto probe = probes::make_probe<RouterProbe>(
        setup.context, http, setup.slow_http,
        RouterProbe::Paces{poll.router, poll.router_slow, poll.broker_query}, quorum(setup),
        setup.writer.sinks_of(router), setup.sql_engine);
    if (setup.cluster.druid->discovery == config::Discovery::router) {
        // A leading Coordinator that the agent reaches is asked directly.
        probe->list_processes_while([led = is_led(setup)] { return !led(Role::coordinator); });
    }
    return probe;
}

bool is_asked(const TierProbes& probes, std::string_view tier, const cluster::Process& process) {
    return std::ranges::any_of(
        probes, [&](const auto& one) { return one.tier == tier && one.node == process.node; });
}

}  // namespace

void add_druid_probes(const ProbeSetup& setup, TierProbes& probes) {
    if (!setup.cluster.druid) return;
    auto& view = *setup.writer.known.view().druid;
    const auto& druid = *setup.cluster.druid;
    const auto credentials =
        credentials_of({.basic_auth = druid.basic_auth, .tls = druid.tls}, setup.secrets);
    const auto target = [&](const std::string& url) {
        return HttpTarget{setup.http, url, credentials};
    };

    const auto of_masters = std::make_shared<const MasterProbe::Common>(
        paces_of_masters(setup), setup.slow_http, quorum(setup), is_led(setup),
        is_any_missing(setup));
    for (auto& master : view.masters) {
        if (is_asked(probes, "master", master)) continue;
        auto probe = make_master(setup, target(master.url), of_masters, master);
        probes.push_back({"master", probe, master.node, Occasion::leader_in_doubt,
                          [&probe = *probe] { probe.ask_now(cluster::Trigger::word_of_another); }});
    }
    for (auto& broker : view.brokers) {
        if (is_asked(probes, "broker", broker)) continue;
        probes.push_back({"broker", make_broker(setup, target(broker.url), broker), broker.node});
    }
    for (auto& balancer : view.balancers) {
        if (is_asked(probes, "balancer", balancer)) continue;
        probes.push_back(
            {"balancer", make_balancer(setup, target(balancer.url), balancer), balancer.node});
    }
    for (auto& router : view.routers) {
        if (is_asked(probes, "router", router)) continue;
        probes.push_back({"router", make_router(setup, target(router.url), router), router.node});
    }
}

}  // namespace druidwatch::watch
