#include "cluster/carry_over.hpp"

#include <algorithm>

#include "cluster/druid_nodes.hpp"

namespace druidwatch::cluster {
namespace {

template <class Nodes>
auto* find_node(Nodes& nodes, const std::string& name) {
    const auto found = std::ranges::find(nodes, name, [](const auto& one) { return one.node; });
    return found == nodes.end() ? nullptr : &*found;
}

void carry(const ZooKeeperView& before, ZooKeeperView& view, bool same_tree) {
    bool any_stays = false;
    for (auto& member : view.members) {
        const auto* old = find_node(before.members, member.node);
        if (!old) continue;
        any_stays = true;
        continue_answers(*old, member);
        member.mean_latency = old->mean_latency;
        member.has_local_sessions = old->has_local_sessions;
        member.refuses_mntr = old->refuses_mntr;
        member.log = old->log;
        member.listed_as = old->listed_as;
        if (same_tree) member.base_node = old->base_node;
        member.peer_word = old->peer_word;
    }
    // If no member stays, this is another ensemble, so the rest is not copied.
    if (!any_stays) return;
    view.leaders_log = before.leaders_log;
    if (!same_tree) {
        view.config_node.continue_from(before.config_node);
        return;
    }
    continue_answers(before, view);
    for (std::size_t role = 0; role < view.latches.size(); ++role) {
        view.latches[role].turns = before.latches[role].turns;
        view.latches[role].first = before.latches[role].first;
    }
    view.announced_once = before.announced_once;
}

/// Copies all but the list of nodes, the endpoint and the limits: these come from the new
/// configuration.
void carry(const MetadataView& before, MetadataView& view) {
    const bool any_stays = std::ranges::any_of(
        view.nodes, [&](const auto& node) { return find_node(before.nodes, node.node); });
    if (!any_stays) return;
    auto carried = before;
    carried.nodes = std::move(view.nodes);
    for (auto& node : carried.nodes) {
        const auto* old = find_node(before.nodes, node.node);
        if (!old) continue;
        continue_answers(*old, node);
        node.lag = old->lag;
        node.peer_word = old->peer_word;
        node.received_at = old->received_at;
        node.source = old->source;
        node.commits_stand_since = old->commits_stand_since;
        node.flow_stopped_for = old->flow_stopped_for;
        node.written_as_replica = old->written_as_replica;
        node.led_before = old->led_before;
        node.had_druid_beside_primary = old->had_druid_beside_primary;
        node.is_rebuilt = old->is_rebuilt;
    }
    std::erase_if(carried.writable,
                  [&](const Claim& claim) { return !find_node(carried.nodes, claim.node); });
    carried.endpoint = std::move(view.endpoint);
    if (carried.endpoint && before.endpoint) {
        for (auto& host : carried.endpoint->hosts) {
            const auto* old = find_node(before.endpoint->hosts, host.node);
            if (old) continue_answers(*old, host);
        }
    }
    carried.max_lag_time = view.max_lag_time;
    carried.max_lag_bytes = view.max_lag_bytes;
    carried.max_retained = view.max_retained;
    if (view.druid_user.is_configured || before.druid_user.is_configured)
        carried.druid_user = view.druid_user;
    view = std::move(carried);
}

void continue_process(const Process& before, Process& process) {
    process.also = before.also;
    process.unannounced_since = before.unannounced_since;
    process.peer_word = before.peer_word;
    process.service = before.service;
    process.was_announced = before.was_announced;
    process.own_name = before.own_name;
    process.may_be_another = before.may_be_another;
}

void continue_node(const Master& before, Master& master) {
    continue_process(before, master);
    for (const auto role : both_roles) {
        const auto* old = before.role(role);
        auto* answers = master.role(role);
        if (!old || !answers) continue;
        continue_answers(*old, *answers);
        answers->leads_since = old->leads_since;
        answers->did_not_lead = old->did_not_lead;
    }
    continue_answers(before, master);
    master.duty_progress = before.duty_progress;
}

void continue_node(const Broker& before, Broker& broker) {
    continue_process(before, broker);
    continue_answers(before, broker);
}

void continue_node(const Balancer& before, Balancer& balancer) {
    continue_process(before, balancer);
    continue_answers(before, balancer);
    balancer.passages = before.passages;
    balancer.answerers = before.answerers;
    balancer.addresses = before.addresses;
}

void continue_node(const Router& before, Router& router) {
    continue_process(before, router);
    continue_answers(before, router);
}

/// `find_again` creates a node that the configuration does not name, because it was discovered.
template <class Node, class FindAgain>
void carry_nodes(const std::list<Node>& before, std::list<Node>& nodes, FindAgain find_again) {
    for (const auto& old : before) {
        auto* node = find_node(nodes, old.node);
        if (!node && !old.configured) node = find_again(old);
        if (node) continue_node(old, *node);
    }
}

Master* find_master_again(const Master& old, DruidView& view, const NodeMaker& make) {
    Master* master = nullptr;
    for (const auto role : both_roles) {
        if (old.role(role)) master = &make.add_role(view, old, role);
    }
    return master;
}

void carry(const DruidView& before, DruidView& view, bool found_alike, const NodeMaker& make) {
    const auto found_again = [found_alike](auto add) {
        return [found_alike, add](const auto& old) { return found_alike ? add(old) : nullptr; };
    };
    carry_nodes(before.masters, view.masters,
                found_again([&](const Master& old) { return find_master_again(old, view, make); }));
    carry_nodes(before.brokers, view.brokers,
                found_again([&](const Broker& old) { return &make.add_broker(view, old); }));
    carry_nodes(before.balancers, view.balancers,
                found_again([&](const Balancer& old) { return &make.add_balancer(view, old); }));
    carry_nodes(before.routers, view.routers,
                found_again([&](const Router& old) { return &make.add_router(view, old); }));
    view.history = before.history;
    for (auto& history : view.history) {
        // A claim of a master that is not asked any more must not count against the others.
        std::erase_if(history.claims,
                      [&](const Claim& claim) { return !find_node(view.masters, claim.node); });
        // The configuration may only give the leader another name, which is no failover.
        if (!find_node(view.masters, history.leader)) history.forget_leader();
    }
}

bool same_tree(const config::Cluster& was, const config::Cluster& is) {
    return was.zookeeper->base_path == is.zookeeper->base_path;
}

}  // namespace

void carry_over(const Described<const ClusterView>& before, const Described<ClusterView>& now,
                const config::Global& global) {
    const auto& [old, was] = before;
    auto& [view, is] = now;
    view.started = old.started;
    if (old.zookeeper && view.zookeeper) {
        carry(*old.zookeeper, *view.zookeeper, same_tree(was, is));
    }
    if (old.metadata && view.metadata && was.metadata_store->kind == is.metadata_store->kind) {
        carry(*old.metadata, *view.metadata);
    }
    if (old.druid && view.druid) {
        carry(*old.druid, *view.druid, was.druid->discovery == is.druid->discovery,
              NodeMaker(global));
    }
}

}  // namespace druidwatch::cluster
