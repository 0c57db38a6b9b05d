#include "analysis/historicals.hpp"

#include "analysis/reported_processes.hpp"
#include "cluster/discovery/announced_names.hpp"

namespace druidwatch::analysis {

using cluster::ClusterView;
using cluster::Historical;
using cluster::ProbeStatus;

namespace {

/// The listed servers with segments, if the Historicals' name in the file has no address. In
/// Kubernetes, that means that no pod is ready, or that the name is wrong.
std::set<std::string> listed_without_address(const cluster::DruidView& druid) {
    const auto has_no_address = [](const cluster::UnresolvedName& name) {
        return name.tier == Tier::historical && name.is_certain;
    };
    std::set<std::string> servers;
    if (std::ranges::none_of(druid.unresolved, has_no_address)) return servers;
    for (const auto& [name, server] : druid.data->servers) {
        if (server.is_listed && server.bytes != 0) servers.insert(name);
    }
    return servers;
}

}  // namespace

bool watches_historicals(const cluster::DruidView& druid) {
    return std::ranges::any_of(druid.historicals, [](const Historical& node) {
        return node.configured || node.is_pod || node.is_remembered || node.ready.last_answer();
    });
}

bool has_ended_normally(const ClusterView& view, const Historical& node) {
    if (const auto* pod = view.pod_of(node.node)) return pod->state == cluster::PodState::ending;
    if (node.is_remembered && !node.ready.last_answer()) return node.had_ended_normally == true;
    const auto failing = node.ready.answered_until();
    if (!failing || !node.ready.last_answer() || node.ready.newest()->answer.error().was_accepted)
        return false;
    if (ended_normally(*view.druid, node) == true) return true;
    // Not every kind of discovery reads announcements. After a crash, the Coordinator lists it for
    // two thirds of the session timeout at least.
    const auto* server = view.druid->server_of(node);
    return server && !server->second.is_listed &&
           server->second.listing_changed_at - *failing <= session_timeout(view) / 3 &&
           *failing - server->second.listing_changed_at <= 2min;
}

std::set<std::string> failing_servers(const Facts& facts, milliseconds at_least) {
    const auto& view = facts.view;
    std::set<std::string> failing;
    if (!watches_historicals(*view.druid)) return failing;
    for (const auto& node : view.druid->historicals) {
        const auto since = node.ready.failing_since();
        if (!since || facts.now - *since < at_least) continue;
        const auto* server = view.druid->server_of(node);
        if (!server || server->second.bytes == 0 || !facts.is_down(node)) continue;
        // If its session with ZooKeeper goes on, the process runs, and a firewall refuses the
        // agent.
        const bool is_refused_by_firewall = !node.ready.timeline().was_accepted_while_silent() &&
                                            view.druid->discovery_type() != "k8s" &&
                                            facts.now - *since >= failover_budget(view);
        if (!is_refused_by_firewall) failing.insert(server->first);
    }
    return failing;
}

std::set<std::string> unproved_servers(const Facts& facts) {
    if (!watches_historicals(facts.druid())) return listed_without_address(facts.druid());
    auto servers = failing_servers(facts);
    for (const auto& node : facts.druid().historicals) {
        const auto* is_ready = node.ready.current(facts.now);
        // A firewall may hide some for ever. One that has died is not listed for long.
        const auto status = facts.status_of(node);
        const bool is_silent =
            (status.check == ProbeStatus::no_response || status.check == ProbeStatus::down) &&
            status.status != Status::reached_by_peer &&
            (node.ready.last_answer() ||
             facts.now - *node.ready.failing_since() < failover_budget(facts.view));
        // Without a service, only DNS has listed the node. That lags behind Druid's announcements.
        const bool has_left = node.unannounced_since && !node.service.empty();
        // It may have been down before the agent's restart.
        const bool is_awaited = node.is_remembered && !node.ready.newest();
        if (is_ready ? *is_ready && !has_left : !is_silent && !is_awaited) continue;
        const auto* server = facts.druid().server_of(node);
        if (server && server->second.bytes != 0) servers.insert(server->first);
    }
    return servers;
}

bool has_served_since(const ClusterView& view, const Historical& node, Monotonic since,
                      Monotonic now) {
    const auto* ready = node.ready.current(now);
    if (!ready || !*ready || !node.ready.timeline().since_restart().contains(since)) return false;
    const auto* listed = reported_processes(view, now);
    // DNS and Kubernetes also list one that has lost ZooKeeper. But Druid may have another name for
    // it.
    const bool is_name_known = node.configured || view.druid->server_of(node);
    return listed && !node.unannounced_since &&
           (!is_name_known || std::ranges::any_of(listed->processes, [&](const auto& one) {
               return is_announced_as(node, one);
           }));
}

std::set<std::string> really_gone(std::set<std::string> servers, const ClusterView& view,
                                  Monotonic now) {
    if (servers.empty()) return servers;
    for (const auto& node : view.druid->historicals) {
        const auto* server = view.druid->server_of(node);
        if (server && server->second.absence &&
            has_served_since(view, node, server->second.absence->last_seen, now))
            servers.erase(server->first);
    }
    return servers;
}

}  // namespace druidwatch::analysis
