#include "invariants/liveness.hpp"

#include <fmt/format.h>

#include "cluster/all_checks.hpp"
#include "invariants/evidence_lines.hpp"
#include "invariants/reported_processes.hpp"
#include "invariants/zookeeper/ensemble.hpp"

namespace druidwatch::invariants {

using cluster::ClusterView;
using cluster::Master;
using cluster::ProbeStatus;

namespace {

/// Whether the process is announced by any of its names; nullopt if it never was. Without
/// ZooKeeper, the last list counts that the leading Coordinator or DNS gave.
std::optional<bool> announced(const ClusterView& view, const cluster::Process& process,
                              Monotonic now) {
    if (!view.zookeeper) {
        return process.was_listed() ? std::optional(!process.unannounced_since) : std::nullopt;
    }
    auto found = view.zookeeper->announced(process.node, now);
    for (const auto& name : process.also) {
        const auto also = view.zookeeper->announced(name, now);
        if (also && (!found || *also)) found = also;
    }
    // While ZooKeeper can't write, a process that has started again can't announce itself.
    if (found == false && !assess(*view.zookeeper, now).proven) return {};
    return found;
}

/// Whether another master has taken the lock of this leader since it fell silent. On Kubernetes,
/// only this shows a frozen master: its announcement is a label, which stays as long as the pod.
bool has_lost_the_lock(const ClusterView& view, const Master& master, Monotonic now) {
    if (view.druid->discovery_type() != "k8s") return false;
    return std::ranges::any_of(cluster::both_roles, [&](cluster::Role role) {
        const auto* its = master.role(role);
        if (!its || !its->leads_since) return false;
        return std::ranges::any_of(view.druid->claimants(role, now), [&](const Master* leader) {
            return leader->role(role)->leads_since->mono > its->leads.failing_since();
        });
    });
}

/// An answer of another process on the host of `node`, in this epoch.
std::optional<cluster::Evidence> answer_from_host(const ClusterView& view, const std::string& node,
                                                  cluster::Epoch epoch, Monotonic now) {
    const auto host = view.host_of(node);
    std::optional<cluster::Evidence> found;
    for_each_history(view, [&](const cluster::CheckId& asked, const auto& history) {
        if (found || host.empty() || asked.node == node || !history.current(now, epoch)) return;
        if (view.host_of(asked.node) != host) return;
        found = said(asked.node, *history.newest(), "answers on the host of " + node);
    });
    return found;
}

}  // namespace

Liveness liveness_of(const ClusterView& view, const cluster::Process& process, ProbeStatus reached,
                     Monotonic now) {
    if (reached == ProbeStatus::answers) return Liveness::up;
    if (reached == ProbeStatus::down) return Liveness::down;
    if (reached != ProbeStatus::no_response) return Liveness::unclear;
    return view.is_pod_unready(process.node) || announced(view, process, now) == false
               ? Liveness::down
               : Liveness::unclear;
}

ProbeStatus probe_status(const Master& master, Monotonic now) {
    auto best = ProbeStatus::unknown;
    for (const auto* history : liveness_checks(master))
        best = std::min(best, probe_status(*history, now));
    return best;
}

Liveness liveness_of(const ClusterView& view, const Master& master, Monotonic now) {
    const auto reached = probe_status(master, now);
    const bool is_replaced =
        reached == ProbeStatus::no_response && has_lost_the_lock(view, master, now);
    return unless_reached(is_replaced ? Liveness::down : liveness_of(view, master, reached, now),
                          master.reached_by(now));
}

Liveness liveness_of(const ClusterView& view, const cluster::Broker& broker, Monotonic now) {
    const auto liveness = liveness_of(view, broker, cluster::probe_status(broker.ready, now), now);
    return unless_reached(liveness, broker.reached_by(now));
}

std::optional<cluster::Evidence> witness_of_failure(
    const ClusterView& view, const cluster::Process& process,
    const cluster::ObservationHistory<bool>& question, Monotonic now) {
    const auto* failure = question.failure(now);
    if (!failure) return {};
    const auto& seen = *question.newest();
    if (is_server_error(*failure))
        return cluster::Evidence{process.node, "runs, but fails requests", seen.answered.wall};
    if (failure->reason != Reason::timed_out) return {};
    if (question.timeline().was_accepted_while_silent()) {
        return cluster::Evidence{process.node, "accepts connections, but does not answer",
                                 seen.answered.wall};
    }
    // A frozen process stops accepting when its backlog is full. It also loses its announcement,
    // unlike one behind a firewall. So a list of processes is the better witness.
    if (view.zookeeper ||
        (view.druid->is_led(cluster::Role::coordinator, now) && reported_processes(view, now)))
        return {};
    return answer_from_host(view, process.node, question.since_request(), now);
}

Verdict reached_by_peer(const std::string& node, const cluster::PeerObservation& observed,
                        cluster::EvidenceList evidence) {
    evidence.push_back(said_by(observed, node));
    auto verdict = holds();
    verdict.text =
        fmt::format("This agent can't reach {}, but {} can. The network is broken, not the node.",
                    node, observed.peer);
    verdict.evidence = std::move(evidence);
    verdict.by_peer = true;
    return verdict;
}

Verdict process_down(Liveness liveness, ProbeStatus reached, std::string_view kind,
                     const std::string& node, const cluster::PeerObservation* by_peer,
                     cluster::EvidenceList evidence) {
    if (by_peer) return reached_by_peer(node, *by_peer, std::move(evidence));
    if (liveness == Liveness::down) {
        return violated(fmt::format("{} {} is down.", kind, node), std::move(evidence));
    }
    if (reached == ProbeStatus::rejected) {
        auto text = fmt::format("{} gives no usable answer: {}.", node, evidence.front().said);
        return unknown(std::move(text), std::move(evidence));
    }
    return unknown(
        fmt::format("{} does not answer. It may be down, or the network may be broken.", node),
        std::move(evidence));
}

cluster::EvidenceList evidence_of(const Master& master) {
    cluster::EvidenceList list;
    for (const auto role : cluster::both_roles) {
        const auto* answers = master.role(role);
        if (!answers) continue;
        add_evidence(list, master.node, answers->leads, [&](bool leads) {
            return fmt::format("isLeader of the {}: {}", name_of(role), leads ? "yes" : "no");
        });
    }
    return list;
}

}  // namespace druidwatch::invariants
