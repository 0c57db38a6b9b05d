#include "cluster/discovery/node_list.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "base/endpoint.hpp"
#include "base/url.hpp"

namespace druidwatch::cluster {

namespace {

/// Removes a name from the history of leaders. The same process goes on leading under another name,
/// and that is no failover and no second leader.
void forget_name(RoleHistory& history, const std::string& node) {
    std::erase_if(history.claims, [&](const Claim& claim) { return claim.node == node; });
    std::erase_if(history.failovers, [&](const Failover& failover) {
        return failover.from == node || failover.to == node;
    });
    if (history.leader == node) history.forget_leader();
}

void set_roles(DruidView& view, Master& master, const ListedNode& listed) {
    for (const auto role : both_roles) {
        auto& answers = master.roles[static_cast<std::size_t>(role)];
        if (listed.has(role) && !answers) answers.emplace();
        if (listed.has(role) || !answers) continue;
        // A leading Coordinator forwards requests for Overlords. So it seemed to lead them, too.
        forget_name(view.history[static_cast<std::size_t>(role)], master.node);
        answers.reset();
    }
}

/// Every URL of the file, without a label yet. A master is listed once for each role.
std::vector<ListedNode> configured_urls(const config::Druid& druid) {
    std::vector<ListedNode> all;
    const auto add = [&](const NodeKind& kind, const std::vector<std::string>& urls,
                         const std::vector<Role>& roles) {
        // With DNS, one name stands for many processes.
        if (druid.discovery == config::Discovery::dns && !kind.is_proxy) return;
        for (const auto& url : urls) all.push_back({{.url = url}, kind.tier, roles});
    };
    add(Master::kind, druid.coordinators, {Role::coordinator});
    add(Master::kind, druid.overlords.empty() ? druid.coordinators : druid.overlords,
        {Role::overlord});
    const DruidView kinds;
    for_each_kind(kinds, [&]<class Node>(const NodesOfKind<Node>&) {
        if (Node::kind.urls) add(Node::kind, druid.*Node::kind.urls, {});
    });
    return all;
}

}  // namespace

ListedNode* NodeList::find(Tier tier, const std::string& node) {
    const auto found = std::ranges::find_if(
        processes, [&](const auto& one) { return one.tier == tier && one.node == node; });
    return found == processes.end() ? nullptr : &*found;
}

NodeList node_list(const DruidView& view) {
    NodeList list{view, {}};
    for_each_kind(view, [&](const auto& nodes) {
        for (const auto& node : nodes) list.processes.push_back(as_listed(node));
    });
    return list;
}

NodeList configured_nodes(const config::Druid& druid) {
    auto all = configured_urls(druid);
    std::map<std::string, std::set<std::string>> paths;
    for (const auto& one : all) paths[address_of_url(one.url)].emplace(path_of_url(one.url));
    NodeList list;
    for (auto& one : all) {
        one.node = address_of_url(one.url);
        const bool is_gateway = paths.at(one.node).size() > 1;
        if (is_gateway) one.node += path_of_url(one.url);
        if (auto* known = list.find(one.tier, one.node)) {
            std::ranges::copy(one.roles, std::back_inserter(known->roles));
        } else {
            list.processes.push_back(std::move(one));
        }
    }
    return list;
}

void set_nodes(DruidView& view, const NodeList& list, const config::Global& global) {
    static_cast<DiscoveryState&>(view) = list;
    for_each_kind(view, [&]<class Node>(NodesOfKind<Node>& of_kind) {
        auto before = of_kind.release();
        std::list<Node> nodes;
        for (const auto& listed : list.processes) {
            if (listed.tier != Node::kind.tier) continue;
            auto old = std::ranges::find(before, listed.node, &Process::node);
            if (old == before.end()) old = before.emplace(old);
            nodes.splice(nodes.end(), before, old);
            static_cast<Process&>(nodes.back()) = listed;
            if constexpr (std::same_as<Node, Master>) set_roles(view, nodes.back(), listed);
            set_intervals(nodes.back(), checks_of<Node>, global);
        }
        of_kind = NodesOfKind(std::move(nodes));
        for (const auto& gone : before) {
            const bool has_another_name =
                gone.configured || (!gone.unannounced_since && !gone.is_pod);
            if (Node::kind.tier != Tier::master || !has_another_name) continue;
            for (auto& history : view.history) forget_name(history, gone.node);
        }
    });
}

NodeList NodeChanges::applied_to(NodeList list) const {
    const auto is_in = [](const auto& names, const Process& one) {
        return std::ranges::count(names, one.node) > 0;
    };
    for (const auto& one : found) {
        auto* node = list.find(one.tier, one.node);
        if (!node) node = &list.processes.emplace_back(ListedNode{one, one.tier});
        for (const auto role : one.roles) {
            if (!node->has(role))
                node->role_announced_until[static_cast<std::size_t>(role)] = found_at;
        }
        node->roles = one.roles;
    }
    std::erase_if(list.processes, [&](const auto& one) {
        return one.tier != Tier::balancer && is_in(forgotten, one);
    });
    std::set<Tier> watched;
    for (auto& one : list.processes) {
        if (is_in(proved, one)) one.on_trial = false;
        if (is_in(successors, one)) one.added_at.reset();
        watched.insert(one.tier);
    }
    std::ranges::copy(aliases, std::back_inserter(list.aliases));
    std::ranges::copy(out_of_reach, std::back_inserter(list.out_of_reach));
    // A process that starts answers before it is announced, so it may have been taken for an alias.
    std::erase_if(list.aliases,
                  [&](const auto& alias) { return list.find(alias.tier, alias.node) != nullptr; });
    // If none of the processes is left that an alias has led to, the agent asks the alias again.
    const auto is_needed = [&](const ListedNode& alias) { return !watched.contains(alias.tier); };
    std::ranges::copy_if(list.aliases, std::back_inserter(list.processes), is_needed);
    std::erase_if(list.aliases, is_needed);
    return list;
}

}  // namespace druidwatch::cluster
