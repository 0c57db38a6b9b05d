#include "invariants/addresses.hpp"

#include <set>
#include <span>

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/node_status.hpp"
#include "analysis/reported_processes.hpp"
#include "base/endpoint.hpp"
#include "cluster/discovery/discovery.hpp"

namespace druidwatch::invariants {
namespace {

using cluster::Announcement;
using cluster::ClusterView;
using cluster::EvidenceList;
using cluster::Master;

std::string host_of(const std::string& url) {
    const auto endpoint = endpoint_of_url(url);
    return endpoint ? endpoint->host : url;
}

/// If the announced name localhost leads to this process, it runs on the agent's host.
bool runs_here(const cluster::Process& process) {
    return std::ranges::any_of(process.also, [](const auto& name) {
        const auto endpoint = parse_endpoint(name);
        return endpoint && is_loopback(endpoint->host);
    });
}

/// Whether druid.host of the master is localhost although the agent asks it on another host.
bool calls_itself_localhost(const Master& master) {
    const auto* reported = master.properties.last_answer();
    return reported && is_loopback(reported->answer->host) && !runs_here(master) &&
           !is_same_host(reported->answer->host, host_of(master.url));
}

/// On a single host, localhost is the right name for all of Druid's processes. The configuration
/// may call that host by several names.
bool is_on_one_host(const ClusterView& view) {
    const auto& druid = *view.druid;
    std::set<std::string> hosts;
    for (const auto& master : druid.masters) hosts.insert(host_of(master.url));
    for (const auto& broker : druid.brokers) hosts.insert(host_of(broker.url));
    return hosts.size() == 1 || (!hosts.empty() && std::ranges::all_of(druid.masters, runs_here) &&
                                 std::ranges::all_of(druid.brokers, runs_here));
}

std::ptrdiff_t nodes_of(const cluster::DruidView& druid, Tier tier) {
    return std::ranges::count(node_list(druid).processes, tier, &cluster::ListedNode::tier);
}

/// Whether the agent may have found the masters through this address: with `discovery:
/// coordinator`, it is right that the file names a Service.
bool leads_to_discovered_masters(const ClusterView& view, const cluster::ListedNode& alias) {
    return !view.zookeeper && alias.tier == Tier::master &&
           !std::ranges::all_of(view.druid->masters, &Master::configured);
}

/// Whether this address has said both yes and no to `isLeader` in the last minute, and Druid has
/// more masters of the role than the agent watches. After a true outage, no further yes comes.
bool leads_in_turns(const ClusterView& view, const Master& master, cluster::Role role,
                    Monotonic now) {
    const auto has_said = [&](bool leads) {
        return std::ranges::any_of(view.druid->history_of(role).claims, [&](const auto& claim) {
            return claim.made == leads && claim.node == master.node &&
                   now - claim.answered.mono < 1min;
        });
    };
    if (master.was_listed() || !has_said(true) || !has_said(false)) return false;
    // Only the leader has the list, so the last one may be old.
    const auto* listed = analysis::last_reported_processes(view);
    const auto watched = std::ranges::count_if(view.druid->masters,
                                               [&](const Master& one) { return one.role(role); });
    return listed && std::ssize(analysis::names_of_kind(*listed->answer,
                                                        cluster::announced_name(role))) > watched;
}

}  // namespace

const Master* master_with_mixed_answers(const ClusterView& view, cluster::Role role,
                                        Monotonic now) {
    const auto found = std::ranges::find_if(view.druid->masters, [&](const Master& master) {
        const auto in_turns = [&](auto one) { return leads_in_turns(view, master, one, now); };
        return master.role(role) && (master.is_several_processes(now) ||
                                     std::ranges::any_of(cluster::both_roles, in_turns));
    });
    return found == view.druid->masters.end() ? nullptr : &*found;
}

Verdict host_is_localhost(const ClusterView& view, Monotonic now) {
    EvidenceList evidence;
    std::vector<std::string> names;
    for (const auto& master : view.druid->masters) {
        if (!calls_itself_localhost(master)) continue;
        const auto& reported = *master.properties.last_answer();
        names.push_back(master.node);
        evidence.push_back(said(master.node, reported, "druid.host=" + reported.answer->host));
    }
    const auto* announced = view.zookeeper ? view.zookeeper->announcements.current(now) : nullptr;
    using Processes = std::span<const Announcement>;
    for (const auto& process : announced ? Processes(announced->processes) : Processes{}) {
        if (!is_localhost_elsewhere(process, announced->read_through)) continue;
        const auto announced_as = cluster::names_of(process);
        if (announced_as.empty()) continue;
        const auto& name = announced_as.front();
        if (std::ranges::count(names, name) > 0) continue;
        evidence.push_back(
            {"announcements", name, view.zookeeper->announcements.newest()->answered.wall});
        names.push_back(name);
    }
    const bool has_evidence =
        announced || std::ranges::any_of(view.druid->masters, [](const Master& master) {
            return master.properties.last_answer() != nullptr;
        });
    if (!has_evidence)
        return unknown("It is not known by which names Druid's processes announce themselves.");
    if (names.empty() || is_on_one_host(view)) return holds();
    return violated(
        fmt::format("Other hosts can't reach {}: druid.host is localhost. On each host, set "
                    "druid.host to a name or address that the others can reach.",
                    enumerate(names)),
        evidence);
}

Verdicts address_of_others(const ClusterView& view, Monotonic now) {
    Verdicts verdicts;
    if (!view.druid) return verdicts;
    for (const auto& alias : view.druid->aliases) {
        // There are as many such addresses as processes, and each address leads to one of them.
        // This is usual if Druid runs in containers on this host.
        const auto alike =
            std::ranges::count(view.druid->aliases, alias.tier, &cluster::ListedNode::tier);
        const bool is_one_of_each =
            alias.leads_to.size() <= 1 && alike >= nodes_of(*view.druid, alias.tier);
        if (is_one_of_each || leads_to_discovered_masters(view, alias)) {
            verdicts.push_back(holds().of(alias.node));
            continue;
        }
        const auto whom = alias.leads_to.empty()
                              ? std::string("nodes that are already watched by their own names")
                              : enumerate(alias.leads_to);
        verdicts.push_back(
            violated(
                fmt::format(
                    "{} is not a process of its own: it leads to {}. Write the address of each "
                    "process instead, or remove this address if the processes are discovered.",
                    alias.node, whom),
                {})
                .of(alias.node));
    }
    for (const auto& master : view.druid->masters) {
        if (!master.is_several_processes(now)) continue;
        verdicts.push_back(
            violated(fmt::format("Several processes answer at {}: it says that it leads, but also "
                                 "redirects to the leader. Write the address of each process "
                                 "instead.",
                                 master.node),
                     {{master.node, "leads, and redirects", wall_time(view, now)}})
                .of(master.node));
    }
    // After a reload, the agent must find out again which addresses lead to other nodes.
    if (view.druid->names_compared) return verdicts;
    const auto add_unclear = [&](const auto& nodes) {
        for (const auto& node : nodes) {
            if (!node.may_be_another) continue;
            verdicts.push_back(
                unknown("It is not known yet whether it leads to other nodes.").of(node.node));
        }
    };
    for_each_process_kind(*view.druid, add_unclear);
    return verdicts;
}

}  // namespace druidwatch::invariants
