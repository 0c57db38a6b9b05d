#include "recording/node_list.hpp"

#include <algorithm>
#include <map>

#include "cluster/node_changes.hpp"

namespace druidwatch::recording {
namespace {

using cluster::DruidView;
using cluster::Process;
using cluster::Role;
using std::chrono::duration_cast;
using std::chrono::microseconds;

RecordedProcess recorded(const Process& process, std::string_view tier, Monotonic started) {
    RecordedProcess one{.tier = std::string(tier),
                        .node = process.node,
                        .url = process.url,
                        .configured = process.configured,
                        .also = process.also,
                        .service = process.service,
                        .own_name = process.own_name,
                        .was_announced = process.was_announced,
                        .may_be_another = process.may_be_another,
                        .on_trial = process.on_trial};
    if (const auto since = process.unannounced_since) {
        one.unannounced_since = duration_cast<microseconds>(*since - started).count();
    }
    return one;
}

std::vector<Role> roles_of(const cluster::Master& master) {
    std::vector<Role> roles;
    std::ranges::copy_if(cluster::both_roles, std::back_inserter(roles),
                         [&](Role role) { return master.role(role) != nullptr; });
    return roles;
}

Process process_of(const RecordedProcess& one, Monotonic started) {
    Process process{.node = one.node, .url = one.url, .configured = one.configured};
    process.also = one.also;
    process.service = one.service;
    process.own_name = one.own_name;
    process.was_announced = one.was_announced;
    process.may_be_another = one.may_be_another;
    process.on_trial = one.on_trial;
    if (one.unannounced_since) {
        process.unannounced_since = started + microseconds(*one.unannounced_since);
    }
    return process;
}

cluster::Alias alias_of(const RecordedProcess& one, Monotonic started) {
    std::string_view tier;  // a literal, because `Alias` refers to it
    for (const std::string_view known : {"master", "broker", "router"}) {
        if (known == one.tier) tier = known;
    }
    return {process_of(one, started), tier, one.roles, one.leads_to};
}

/// The processes of one tier, by node.
std::map<std::string_view, const RecordedProcess*> of_tier(const NodeList& list,
                                                           std::string_view tier) {
    std::map<std::string_view, const RecordedProcess*> processes;
    for (const auto& one : list.processes) {
        if (one.tier == tier) processes.emplace(one.node, &one);
    }
    return processes;
}

/// Calls `visit(tier, nodes)` for every kind of node.
template <class View, class Visit>
void for_each_tier(View& view, Visit visit) {
    visit("master", view.masters);
    visit("broker", view.brokers);
    visit("balancer", view.balancers);
    visit("router", view.routers);
}

/// What must change so that the view has the nodes of the list, each with its roles.
cluster::NodeChanges changes_to(const NodeList& list, const DruidView& view, Monotonic started,
                                Monotonic now) {
    cluster::NodeChanges changes{.found_at = now};
    for_each_tier(view, [&](std::string_view tier, const auto& nodes) {
        auto to_add = of_tier(list, tier);  // also masters whose roles have changed
        for (const auto& node : nodes) {
            const auto listed = to_add.find(node.node);
            if (listed == to_add.end()) {
                changes.forgotten.push_back(node.node);
                continue;
            }
            if constexpr (requires { node.roles; }) {
                if (roles_of(node) != listed->second->roles) continue;
            }
            to_add.erase(listed);
        }
        for (const auto& [name, one] : to_add) {
            const auto process = process_of(*one, started);
            if (tier == "master") changes.masters.push_back({process, one->roles});
            if (tier == "broker") changes.brokers.push_back(process);
            if (tier == "router") changes.routers.push_back(process);
        }
    });
    return changes;
}

}  // namespace

NodeList node_list(const DruidView& view, Monotonic started) {
    NodeList list{.out_of_reach = view.out_of_reach,
                  .names_compared = view.names_compared,
                  .knows_all_masters = view.knows_all_masters,
                  .unresolved = view.unresolved};
    for_each_tier(view, [&](std::string_view tier, const auto& nodes) {
        for (const auto& node : nodes) {
            auto& one = list.processes.emplace_back(recorded(node, tier, started));
            if constexpr (requires { node.roles; }) one.roles = roles_of(node);
            if constexpr (requires { node.addresses; }) one.addresses = node.addresses;
        }
    });
    for (const auto& alias : view.aliases) {
        list.aliases.push_back(recorded(alias.process, alias.tier, started));
        list.aliases.back().roles = alias.roles;
        list.aliases.back().leads_to = alias.leads_to;
    }
    return list;
}

void apply(const NodeList& list, DruidView& view, const cluster::NodeMaker& make, Monotonic started,
           Monotonic now) {
    cluster::apply(changes_to(list, view, started, now), view, make);
    view.aliases.clear();
    for (const auto& one : list.aliases) view.aliases.push_back(alias_of(one, started));
    view.out_of_reach = list.out_of_reach;
    view.names_compared = list.names_compared;
    view.knows_all_masters = list.knows_all_masters;
    view.unresolved = list.unresolved;
    for_each_tier(view, [&](std::string_view tier, auto& nodes) {
        const auto processes = of_tier(list, tier);
        for (auto& node : nodes) {
            const auto listed = processes.find(node.node);
            if (listed == processes.end()) continue;
            auto process = process_of(*listed->second, started);
            process.peer_word = node.peer_word;
            static_cast<Process&>(node) = std::move(process);
            if constexpr (requires { node.addresses; }) node.addresses = listed->second->addresses;
        }
    });
}

}  // namespace druidwatch::recording
