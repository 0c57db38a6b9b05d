#include "invariants/data/data_nodes.hpp"

#include "cluster/discovery/announced_names.hpp"
#include "invariants/evidence_lines.hpp"
#include "invariants/liveness.hpp"
#include "invariants/reported_processes.hpp"

namespace druidwatch::invariants::data {

using cluster::ClusterView;
using cluster::Historical;
using cluster::ProbeStatus;

namespace {

/// It accepts connections and does not answer.
bool hangs(const Historical& node) { return node.ready.timeline().was_accepted_while_silent(); }

Liveness liveness_of_historical(const ClusterView& view, const Historical& node, Monotonic now) {
    const auto status = probe_status(node.ready, now);
    const auto* server = status == ProbeStatus::no_response ? view.druid->server_of(node) : nullptr;
    const bool has_witness = server && (hangs(node) || !server->second.is_listed);
    return unless_reached(has_witness ? Liveness::down : liveness_of(view, node, status, now),
                          node.reached_by(now));
}

}  // namespace

bool watches_historicals(const cluster::DruidView& druid) {
    return std::ranges::any_of(druid.historicals, [](const Historical& node) {
        return node.configured || node.is_pod || node.ready.last_answer();
    });
}

bool was_stopped(const ClusterView& view, const Historical& node) {
    if (const auto* pod = view.pod_of(node.node)) return pod->state == cluster::PodState::ending;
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

std::set<std::string> failing_servers(const ClusterView& view, Monotonic now,
                                      milliseconds at_least) {
    std::set<std::string> failing;
    if (!watches_historicals(*view.druid)) return failing;
    for (const auto& node : view.druid->historicals) {
        const auto since = node.ready.failing_since();
        if (!since || now - *since < at_least) continue;
        const auto* server = view.druid->server_of(node);
        if (!server || server->second.bytes == 0 ||
            liveness_of_historical(view, node, now) != Liveness::down)
            continue;
        // If its session with ZooKeeper goes on, the process runs, and a firewall refuses the
        // agent.
        const bool is_refused_by_firewall = !hangs(node) && view.druid->discovery_type() != "k8s" &&
                                            now - *since >= failover_budget(view);
        if (!is_refused_by_firewall) failing.insert(server->first);
    }
    return failing;
}

std::set<std::string> unproved_servers(const ClusterView& view, Monotonic now) {
    auto servers = failing_servers(view, now);
    if (!watches_historicals(*view.druid)) return servers;
    for (const auto& node : view.druid->historicals) {
        const auto* is_ready = node.ready.current(now);
        // A firewall may hide some for ever. One that has died is not listed for long.
        const auto status = probe_status(node.ready, now);
        const bool is_silent =
            (status == ProbeStatus::no_response || status == ProbeStatus::down) &&
            !node.reached_by(now) &&
            (node.ready.last_answer() || now - *node.ready.failing_since() < failover_budget(view));
        if (is_ready ? *is_ready && !node.unannounced_since : !is_silent) continue;
        const auto* server = view.druid->server_of(node);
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

Verdicts node_down(const ClusterView& view, Monotonic now) {
    if (!view.druid || !watches_historicals(*view.druid)) return {};
    return evaluate_each(view.druid->historicals, [&](const Historical& node) {
        const auto liveness = liveness_of_historical(view, node, now);
        if (liveness == Liveness::up || (liveness == Liveness::down && was_stopped(view, node)))
            return holds();
        cluster::EvidenceList evidence;
        add_evidence(evidence, node.node, node.ready,
                     [](bool ready) { return ready ? "readiness: 200" : "readiness: 503"; });
        return process_down(liveness, probe_status(node.ready, now), "Historical", node.node,
                            node.reached_by(now), std::move(evidence));
    });
}

Verdicts no_workers(const ClusterView& view, Monotonic now) {
    if (!view.druid || !view.druid->had_workers) return {};
    const auto* leader = view.druid->sole_leader(cluster::Role::overlord, now);
    const auto* role = leader ? leader->role(cluster::Role::overlord) : nullptr;
    const auto* list = role ? role->request.current(now, role->term()) : nullptr;
    if (!list || list->fate != cluster::LeaderRequest::Status::answered)
        return {unknown("No leading Overlord has listed its workers.")};
    if (list->workers != 0U) return {holds()};
    const auto* autoscales = leader->autoscales.evidence(now);
    if (!autoscales)
        return {unknown("It is not known yet whether an autoscaler has stopped the workers.")};
    if (autoscales->answer == true) return {holds()};
    return {violated(fmt::format("The Overlord {} had MiddleManagers or Indexers, and has none "
                                 "now. Tasks wait, and no data is ingested.",
                                 leader->node),
                     {said(leader->node, *role->request.newest(), "lists no workers")})
                .proved_by(role->request)};
}

}  // namespace druidwatch::invariants::data
