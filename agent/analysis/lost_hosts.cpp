#include "analysis/lost_hosts.hpp"

#include <algorithm>
#include <ranges>
#include <set>

#include "analysis/historicals.hpp"
#include "analysis/queries/brokers.hpp"
#include "analysis/reported_processes.hpp"
#include "analysis/standbys.hpp"

namespace druidwatch::analysis {
namespace {

using cluster::LostHost;
using cluster::ProbeStatus;

/// For how long a host is remembered after all its nodes are up again. If it fails again and again,
/// its alert is damped like any other (`alerting.flap_damping`), which needs verdicts meanwhile.
constexpr milliseconds remembered_for = 30min;

/// If no leader counts its followers, a member counts as down after a long silence. That may be a
/// broken path between the agent and the host, so it proves nothing about the host.
bool has_witness_of_members(const Facts& facts) {
    return facts.ensemble && facts.ensemble->synced_voters > 0;
}

/// What one node tells about its host.
struct Resident {
    Tier tier;
    NodeStatus status;
    bool has_no_fault = false;  ///< although it does not answer
    /// It is silent, and nobody else tells whether it is down.
    bool lacks_witness = false;
    /// It is known to serve, or to be able to take over. A Broker answers minutes before it is
    /// ready. If HostDown ended in that time, Alertmanager would send NoRedundancy.
    bool is_in_service = true;
};

bool is_fit(Readiness readiness) {
    return readiness != Readiness::unfit && readiness != Readiness::unclear;
}

void add_processes(std::vector<Resident>& all, const Facts& facts) {
    const auto add = [&](const auto& node) -> Resident& {
        return all.emplace_back(node.kind.tier, facts.status_of(node),
                                facts.is_down(node) && has_ended_normally(facts.view, node));
    };
    for (const auto& master : facts.druid().masters) {
        add(master).is_in_service =
            std::ranges::all_of(master.role_list(), [&](cluster::Role role) {
                // Without `overlords` in the file, a Coordinator may not have that role at all.
                return is_fit(readiness_of(facts, role, master)) ||
                       (role == cluster::Role::overlord &&
                        master.role(cluster::Role::coordinator) &&
                        !master.role(role)->leads.last_answer());
            });
    }
    if (watches_historicals(facts.druid())) {
        // One that was stopped normally has no fault, but it does not show that its host is up.
        for (const auto& node : facts.druid().historicals) {
            if (!has_ended_normally(facts.view, node)) add(node);
        }
    }
    for (const auto& broker : facts.druid().brokers)
        add(broker).is_in_service = serves(facts, broker) == true;
    for (const auto& router : facts.druid().routers) {
        add(router).lacks_witness =
            facts.status_of(router).check == ProbeStatus::no_response && !facts.is_down(router);
    }
}

std::vector<Resident> residents(const Facts& facts) {
    std::vector<Resident> all;
    if (facts.ensemble) {
        for (const auto& member : facts.ensemble->members) {
            const auto status = facts.status_of(*member.asked);
            all.push_back({.tier = Tier::zookeeper,
                           .status = status,
                           .has_no_fault = member.belonging == cluster::MembershipStatus::removed,
                           .lacks_witness = status.check == ProbeStatus::no_response &&
                                            !has_witness_of_members(facts),
                           .is_in_service = member.serves});
        }
    }
    if (facts.view.metadata) {
        for (const auto& node : facts.store().nodes) {
            const auto status = facts.status_of(node);
            all.push_back({.tier = Tier::metadata,
                           .status = status,
                           .has_no_fault = status.check == ProbeStatus::rejected,
                           .is_in_service = is_fit(readiness_of(facts, node))});
        }
    }
    if (facts.view.druid) add_processes(all, facts);
    return all;
}

/// What the nodes of one host tell.
struct HostState {
    LostHost found;
    std::set<Tier> tiers;
    bool any_up = false;
    bool any_up_for_us = false;  ///< not only for a peer
    bool any_down = false;
    bool any_refuses = false;
    bool any_unclear = false;
    bool any_silent = false;  ///< without a witness
    bool any_out_of_service = false;

    /// A host that refuses a connection runs. So a silent node there needs a witness of its own.
    bool all_down() const {
        return any_down && !any_up && !any_unclear && !(any_silent && any_refuses);
    }
    bool all_up() const { return any_up && !any_down && !any_unclear && !any_silent; }
};

/// The hosts that were lost before, or that have a node that is down.
std::set<std::string> suspected_hosts(const cluster::ClusterView& view,
                                      const std::vector<Resident>& all) {
    const auto before = std::views::keys(view.lost_hosts);
    std::set<std::string> names(before.begin(), before.end());
    for (const auto& one : all) {
        if (one.status.status == Status::down)
            names.insert(view.host_of(std::string(one.status.node)));
    }
    names.erase("");
    return names;
}

/// Reads only the nodes of suspected hosts, because a cluster may have a thousand other hosts.
std::map<std::string, HostState> states_of_hosts(const Facts& facts) {
    const auto& view = facts.view;
    const auto all = residents(facts);
    const auto suspected = suspected_hosts(view, all);
    std::map<std::string, HostState> hosts;
    for (const auto& [tier, status, has_no_fault, lacks_witness, is_in_service] : all) {
        const std::string node(status.node);
        const auto name = view.host_of(node);
        if (!suspected.contains(name)) continue;
        const auto* pod = view.pod_of(node);
        const bool is_up = has_no_fault || status.status <= Status::reached_by_peer;
        if (pod && pod->starts_or_ends() && !is_up) continue;
        auto& host = hosts[name];
        host.found.nodes.push_back({tier, node});
        host.tiers.insert(tier);
        if (status.failure) host.found.evidence.push_back(status.evidence().front());
        const bool refuses = status.check == ProbeStatus::down;
        host.any_refuses |= refuses;
        host.any_out_of_service |= !is_in_service && !status.peer;
        // Pods that crash together are no lost worker: only a worker that runs refuses connections.
        if (pod && refuses) host.any_up = host.any_up_for_us = true;
        if (lacks_witness && !view.is_pod_unready(node)) {
            host.any_silent = true;
        } else if (is_up) {
            host.any_up = true;
            host.any_up_for_us |= !status.peer;
        } else {
            (status.status == Status::down ? host.any_down : host.any_unclear) = true;
        }
    }
    if (!view.druid) return hosts;
    for (const auto& balancer : view.druid->balancers) {
        // A load balancer without Brokers answers with an error.
        const auto check = facts.status_of(balancer).check;
        if (check != ProbeStatus::answers && check != ProbeStatus::rejected &&
            check != ProbeStatus::not_allowed)
            continue;
        auto& host = hosts[view.host_of(balancer.node)];
        host.any_up = host.any_up_for_us = true;
    }
    return hosts;
}

/// Brings what is known of a lost host up to date.
LostHost renewed(LostHost host, HostState state, Monotonic now) {
    host.nodes = std::move(state.found.nodes);
    host.are_all_down = state.all_down();
    if (host.are_all_down) {
        host.evidence = std::move(state.found.evidence);
        host.answers_since.reset();
    } else if (state.any_up && !host.answers_since) {
        host.answers_since = now;
    }
    const bool may_be_starting = state.any_out_of_service && host.answers_since &&
                                 now - *host.answers_since < nodes_start_within;
    if (!state.all_up()) {
        host.well_since.reset();
    } else if (!host.well_since && !may_be_starting) {
        host.well_since = now;
    }
    host.by_peer = state.any_up && !state.any_up_for_us;
    return host;
}

}  // namespace

bool is_host_lost(const Facts& facts, const std::string& node) {
    const auto& view = facts.view;
    const auto own_host = view.host_of(node);
    if (own_host.empty()) return false;
    const auto is_neighbour = [&](const std::string& other) {
        return other != node && view.host_of(other) == own_host;
    };
    for (const auto& [other, newest] : facts.newest_results()) {
        if (newest.reach != ProbeStatus::no_response && is_neighbour(std::string(other)))
            return false;
    }
    int neighbours = 0;
    int lost = 0;
    const auto count = [&](const auto& nodes) {
        for (const auto& other : nodes) {
            if (!is_neighbour(other.node)) continue;
            ++neighbours;
            if (facts.is_down(other)) ++lost;
        }
    };
    if (view.druid) {
        count(view.druid->masters);
        count(view.druid->brokers);
    }
    if (has_witness_of_members(facts)) count(view.zookeeper->members);
    // Some clusters have no witness for Historicals, so a silent Historical refutes nothing.
    const bool has_lost_historical =
        view.druid && std::ranges::any_of(view.druid->historicals, [&](const auto& other) {
            return facts.is_down(other) && is_neighbour(other.node) &&
                   !has_ended_normally(view, other);
        });
    return (lost > 0 || has_lost_historical) && lost == neighbours;
}

std::map<std::string, LostHost> lost_hosts(const Facts& facts) {
    const auto& before = facts.view.lost_hosts;
    std::map<std::string, LostHost> lost;
    // Usually nothing is down, and then nobody needs to know which nodes share a host.
    if (before.empty() && !facts.is_any_down()) return lost;
    for (auto& [name, state] : states_of_hosts(facts)) {
        const auto known = before.find(name);
        if (known == before.end() && (state.tiers.size() < 2 || !state.all_down())) continue;
        auto host = renewed(known == before.end() ? LostHost{} : known->second, std::move(state),
                            facts.now);
        if (host.well_since && facts.now - *host.well_since >= remembered_for) continue;
        lost.emplace(name, std::move(host));
    }
    return lost;
}

}  // namespace druidwatch::analysis
