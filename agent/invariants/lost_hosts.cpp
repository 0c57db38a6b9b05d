#include "invariants/lost_hosts.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "cluster/all_checks.hpp"
#include "invariants/data/data_nodes.hpp"
#include "invariants/liveness.hpp"
#include "invariants/masters/master.hpp"
#include "invariants/metadata/metadata.hpp"
#include "invariants/pods.hpp"
#include "invariants/queries/broker.hpp"
#include "invariants/queries/router.hpp"
#include "invariants/reported_processes.hpp"
#include "invariants/standbys.hpp"
#include "invariants/whole_cluster.hpp"
#include "invariants/zookeeper/ensemble.hpp"
#include "invariants/zookeeper/zookeeper.hpp"

namespace druidwatch::invariants {

using cluster::ClusterView;
using cluster::LostHost;
using cluster::ProbeStatus;

namespace {

/// If no leader counts its followers, a member counts as down after a long silence. That may be a
/// broken path between the agent and the host, so it proves nothing about the host.
bool has_witness_of_members(const std::optional<Ensemble>& ensemble) {
    return ensemble && ensemble->synced_voters > 0;
}

std::optional<Ensemble> ensemble_of(const ClusterView& view, Monotonic now) {
    return view.zookeeper ? std::optional(assess(*view.zookeeper, now)) : std::nullopt;
}

/// A lost host has at least two nodes.
bool do_several_nodes_fail(const ClusterView& view) {
    std::set<std::string_view> failing;
    cluster::for_each_history(view, [&](const cluster::CheckId& asked, const auto& history) {
        if (history.failing_since() && asked.node != cluster::whole_ensemble)
            failing.insert(asked.node);
    });
    return failing.size() > 1;
}

/// For how long a host is remembered after all its nodes are up again. If it fails again and again,
/// its alert is damped like any other (`alerting.flap_damping`), which needs verdicts meanwhile.
constexpr milliseconds remembered_for = 30min;

/// Whether each node is down, by tier.
std::map<Tier, Verdicts> down_by_tier(const ClusterView& view,
                                      const std::optional<Ensemble>& ensemble, Monotonic now) {
    std::map<Tier, Verdicts> tiers;
    if (ensemble) tiers[Tier::zookeeper] = zookeeper::member_down(*ensemble, now);
    if (view.metadata) tiers[Tier::metadata] = metadata::node_down(*view.metadata, now);
    if (!view.druid) return tiers;
    tiers[Tier::master] = master::node_down(view, now);
    tiers[Tier::historical] = data::node_down(view, now);
    // One that was stopped normally has no fault, but it does not show that its host is up.
    for (const auto& node : view.druid->historicals) {
        if (data::was_stopped(view, node))
            std::erase_if(tiers[Tier::historical],
                          [&](const Verdict& one) { return one.node == node.node; });
    }
    tiers[Tier::broker] = broker::node_down(view, now);
    tiers[Tier::router] = router::node_down(view, now);
    return tiers;
}

/// Whether anything answers at this address. A load balancer without Brokers answers with an error.
bool is_there(const cluster::Balancer& balancer, Monotonic now) {
    const auto reached = probe_status(balancer.ready, now);
    return reached == ProbeStatus::answers || reached == ProbeStatus::rejected ||
           reached == ProbeStatus::not_allowed;
}

/// The nodes whose silence may be a broken path between the agent and their host: Routers, and
/// ZooKeeper members if no leader counts its followers. Nobody else tells whether they are down.
std::set<std::string> silent_without_witness(const ClusterView& view,
                                             const std::optional<Ensemble>& ensemble,
                                             Monotonic now) {
    std::set<std::string> silent;
    if (view.zookeeper && !has_witness_of_members(ensemble)) {
        for (const auto& member : view.zookeeper->members) {
            if (probe_status(member.new_session, now) == ProbeStatus::no_response &&
                !member.ruok.current(now))
                silent.insert(member.node);
        }
    }
    if (view.druid) {
        for (const auto& router : view.druid->routers) {
            if (probe_status(router.healthy, now) == ProbeStatus::no_response)
                silent.insert(router.node);
        }
    }
    return silent;
}

/// The nodes that are not known to serve, or to be able to take over. A Broker answers minutes
/// before it is ready. If HostDown ended in that time, Alertmanager would send NoRedundancy.
std::set<std::string> nodes_not_in_service(const ClusterView& view,
                                           const std::optional<Ensemble>& ensemble, Monotonic now) {
    std::set<std::string> nodes;
    if (ensemble) {
        for (const auto& member : ensemble->members) {
            if (!member.serves) nodes.insert(member.asked->node);
        }
    }
    const auto add_unless_ready = [&](const std::string& node, Readiness readiness) {
        if (readiness == Readiness::unfit || readiness == Readiness::unclear) nodes.insert(node);
    };
    if (view.metadata) {
        for (const auto& node : view.metadata->nodes)
            add_unless_ready(node.node, readiness_of(*view.metadata, node, now));
    }
    if (!view.druid) return nodes;
    for (const auto& master : view.druid->masters) {
        for (const auto role : cluster::both_roles) {
            if (master.role(role))
                add_unless_ready(master.node, readiness_of(view, role, master, now));
        }
    }
    for (const auto& one : view.druid->brokers) {
        if (broker::serves(view, one, now) != true) nodes.insert(one.node);
    }
    return nodes;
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
    bool any_silent = false;          ///< without a witness
    bool any_out_of_service = false;  ///< see `nodes_not_in_service`

    void add(Tier tier, const Verdict& verdict, bool is_silent_without_witness) {
        found.nodes.push_back({tier, verdict.node});
        tiers.insert(tier);
        if (!verdict.evidence.empty()) found.evidence.push_back(verdict.evidence.front());
        if (is_silent_without_witness) {
            any_silent = true;
            return;
        }
        any_up = any_up || verdict.state == State::holds;
        any_up_for_us = any_up_for_us || (verdict.state == State::holds && !verdict.by_peer);
        any_down = any_down || verdict.state == State::violated;
        any_unclear = any_unclear || verdict.state == State::unknown;
    }

    /// A host that refuses a connection runs. So a silent node there needs a witness of its own.
    bool all_down() const {
        return any_down && !any_up && !any_unclear && !(any_silent && any_refuses);
    }
    bool all_up() const { return any_up && !any_down && !any_unclear && !any_silent; }
};

std::map<std::string, HostState> states_of_hosts(const ClusterView& view,
                                                 const std::optional<Ensemble>& ensemble,
                                                 const std::map<Tier, Verdicts>& tiers,
                                                 Monotonic now) {
    const auto silent = silent_without_witness(view, ensemble, now);
    const auto not_in_service = nodes_not_in_service(view, ensemble, now);
    const auto results = whole_cluster::newest_results(view, now);
    std::map<std::string, HostState> hosts;
    for (const auto& [tier, verdicts] : tiers) {
        for (const auto& verdict : verdicts) {
            const auto name = view.host_of(verdict.node);
            const auto* pod = view.pod_of(verdict.node);
            if (name.empty() || (pod && pod->starts_or_ends() && verdict.state != State::holds))
                continue;
            auto& host = hosts[name];
            host.add(tier, verdict,
                     silent.contains(verdict.node) && !view.is_pod_unready(verdict.node));
            const bool refuses = results.contains(verdict.node) &&
                                 results.at(verdict.node).reach == ProbeStatus::down;
            host.any_refuses |= refuses;
            // Pods that crash together are no lost worker: only a worker that runs refuses
            // connections.
            if (pod && refuses) host.any_up = host.any_up_for_us = true;
            host.any_out_of_service |= !verdict.by_peer && not_in_service.contains(verdict.node);
        }
    }
    if (!view.druid) return hosts;
    for (const auto& balancer : view.druid->balancers) {
        if (!is_there(balancer, now)) continue;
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

std::optional<cluster::Evidence> proof_of_lost_host(const ClusterView& view,
                                                    const std::string& node, Monotonic now) {
    const auto own_host = view.host_of(node);
    if (own_host.empty()) return {};
    const auto is_neighbour = [&](const std::string& other) {
        return other != node && view.host_of(other) == own_host;
    };
    const auto results = whole_cluster::newest_results(view, now);
    for (const auto& [other, newest] : results) {
        if (newest.reach != ProbeStatus::no_response && is_neighbour(std::string(other))) return {};
    }
    std::map<std::string, bool> is_lost;  // by node: whether others have lost it, too
    if (view.druid) {
        for (const auto& master : view.druid->masters) {
            is_lost[master.node] = liveness_of(view, master, now) == Liveness::down;
        }
        for (const auto& broker : view.druid->brokers) {
            is_lost[broker.node] = liveness_of(view, broker, now) == Liveness::down;
        }
    }
    const auto ensemble = ensemble_of(view, now);
    if (has_witness_of_members(ensemble)) {
        for (const auto& verdict : zookeeper::member_down(*ensemble, now)) {
            is_lost[verdict.node] = verdict.state == State::violated;
        }
    }
    std::optional<cluster::Evidence> proof;
    for (const auto& [other, lost] : is_lost) {
        if (!is_neighbour(other)) continue;
        const auto newest = results.find(other);
        if (!lost || newest == results.end()) return {};
        proof = {other, "is down, too, on the same host", newest->second.reported};
    }
    return proof;
}

void note_witnesses(ClusterView& view, Monotonic now) {
    if (view.zookeeper) {
        for (auto& member : view.zookeeper->members)
            member.is_pod_unready = view.is_pod_unready(member.node);
    }
    if (!view.metadata) return;
    for (auto& node : view.metadata->nodes) {
        const auto* pod = view.pod_of(node.node);
        node.is_pod_ending = pod && pod->state == cluster::PodState::ending;
        node.witness_of_loss.reset();
        if (probe_status(node.state, now) != ProbeStatus::no_response) continue;
        const auto is_unlisted = [&](const auto& one) {
            return one.node == node.node && one.unlisted_since;
        };
        if (view.is_pod_unready(node.node)) {
            node.witness_of_loss = evidence_of(*pod, wall_time(view, now));
        } else if (std::ranges::any_of(view.servers->databases, is_unlisted)) {
            node.witness_of_loss = {"the name server", "does not list " + node.node,
                                    wall_time(view, now)};
        } else {
            node.witness_of_loss = proof_of_lost_host(view, node.node, now);
        }
    }
}

void note_lost_hosts(ClusterView& view, Monotonic now) {
    if (view.lost_hosts.empty() && !do_several_nodes_fail(view)) return;
    const auto ensemble = ensemble_of(view, now);
    const auto tiers = down_by_tier(view, ensemble, now);
    const bool is_any_down = std::ranges::any_of(tiers, [](const auto& one) {
        return std::ranges::find(one.second, State::violated, &Verdict::state) != one.second.end();
    });
    // Usually nothing is down, and then nobody needs to know which nodes share a host.
    if (!is_any_down && view.lost_hosts.empty()) return;
    std::map<std::string, LostHost> lost;
    for (auto& [name, state] : states_of_hosts(view, ensemble, tiers, now)) {
        const auto before = view.lost_hosts.find(name);
        const bool was_lost = before != view.lost_hosts.end();
        if (!was_lost && (state.tiers.size() < 2 || !state.all_down())) continue;
        auto host =
            renewed(was_lost ? std::move(before->second) : LostHost{}, std::move(state), now);
        if (host.well_since && now - *host.well_since >= remembered_for) continue;
        lost.emplace(name, std::move(host));
    }
    view.lost_hosts = std::move(lost);
}

Verdicts host_down(const ClusterView& view, Tier tier, Monotonic now) {
    Verdicts all;
    for (const auto& [name, host] : view.lost_hosts) {
        for (const auto& [tier_of_node, node] : host.nodes) {
            if (tier_of_node != tier) continue;
            auto verdict = holds();
            if (host.are_all_down) {
                verdict =
                    violated(fmt::format("{} is down, like every watched node on the host {}. "
                                         "Check the host first.",
                                         node, name),
                             host.evidence);
            } else if (!host.answers_since) {
                verdict =
                    unknown(fmt::format("It is not known whether the host {} is back.", name));
            } else if (!host.well_since && now - *host.answers_since < nodes_start_within) {
                verdict = unknown(
                    fmt::format("The host {} is back. Its nodes may still be starting.", name));
            }
            verdict.by_peer = host.by_peer;
            all.push_back(std::move(verdict).of(node));
        }
    }
    return all;
}

}  // namespace druidwatch::invariants
