#include "invariants/pods.hpp"

#include <algorithm>

#include "analysis/evidence_lines.hpp"
#include "analysis/reported_processes.hpp"

namespace druidwatch::invariants {

namespace {

using cluster::KubernetesView;
using cluster::Pod;

/// The pod of the verdict's node, or else the pods of its tier that are not ready.
std::vector<const Pod*> pods_concerned(const Verdict& verdict, const Invariant& row,
                                       const KubernetesView& kubernetes) {
    if (const auto* pod = kubernetes.pod_of(verdict.node)) return {pod};
    std::vector<const Pod*> pods;
    if (row.of_a_node || (!row.counts_spares && row.severity != Severity::critical)) return pods;
    for (const auto& pod : kubernetes.pods) {
        if (pod.tier == cluster::tier_of_process(row.id.tier) &&
            pod.state != cluster::PodState::ready)
            pods.push_back(&pod);
    }
    return pods;
}

bool has_no_pod(const cluster::ClusterView& view, Tier tier) {
    if (tier == Tier::zookeeper) return view.zookeeper && view.zookeeper->members.empty();
    return tier == Tier::metadata && view.metadata && view.metadata->nodes.empty();
}

std::string why_no_pod(const KubernetesView& kubernetes, Tier tier) {
    if (!kubernetes.error.empty()) return kubernetes.error;
    if (!kubernetes.was_listed) return "the pods were not listed yet";
    return fmt::format("no pod in the namespace {} has the labels of {}",
                       kubernetes.namespace_of(tier),
                       tier == Tier::zookeeper ? "ZooKeeper" : "a database");
}

/// Whether more than the lack of pods shows an outage. The pods may have other labels, or run in
/// another namespace.
bool is_missed(const cluster::ClusterView& view, Tier tier, Monotonic now) {
    if (tier == Tier::zookeeper)
        return !view.druid || !view.druid->is_led(cluster::Role::coordinator, now);
    const auto& endpoint = view.metadata->endpoint;
    if (!endpoint) return view.metadata->interruption.has_value();
    return std::ranges::none_of(endpoint->hosts, [&](const auto& host) {
        const auto* state = host.state.current(now);
        return state && state->writable;
    });
}

/// "pod broker-0 on the worker n2 is not ready (CrashLoopBackOff, 3 restarts)"
cluster::Evidence evidence_of_pod(const Pod& pod, WallTime at) {
    return {KubernetesView::node,
            fmt::format("pod {}{} {}", pod.name,
                        pod.worker.empty() ? "" : " on the worker " + pod.worker, pod.status),
            at};
}

}  // namespace

void add_pods(Verdict& verdict, const Invariant& row, const cluster::ClusterView& view,
              Monotonic now) {
    constexpr std::size_t named_pods = 3;
    if (verdict.state != State::violated || !view.kubernetes->is_current()) return;
    const auto pods = pods_concerned(verdict, row, *view.kubernetes);
    if (pods.empty()) return;
    if (row.severity == Severity::warning && std::ranges::all_of(pods, &Pod::starts_or_ends))
        verdict.state = State::unknown;
    for (const auto* pod : pods | std::views::take(named_pods)) {
        const auto line = evidence_of_pod(*pod, wall_time(view, now));
        verdict.text += fmt::format(" The {}.", line.said);
        if (std::ranges::count(verdict.evidence, line) == 0) verdict.evidence.push_back(line);
    }
}

std::optional<Verdicts> verdicts_without_pods(const Invariant& row,
                                              const cluster::ClusterView& view, Monotonic now) {
    const auto tier = row.id.tier;
    if (!has_no_pod(view, tier)) return {};
    if (row.id != rows::quorum_lost && row.id != rows::no_primary) return Verdicts{};
    const auto why = why_no_pod(*view.kubernetes, tier);
    if (!view.kubernetes->is_current() || !is_missed(view, tier, now))
        return Verdicts{unknown(fmt::format("No node is watched: {}.", why))};
    return Verdicts{violated(fmt::format("No node runs: {}.", why),
                             {{KubernetesView::node, why, wall_time(view, now)}})
                        .after(row.longest_hold.value_or(row.hold))};
}

cluster::EvidenceList gaps_of_kubernetes(const cluster::ClusterView& view, Monotonic now) {
    const auto& kubernetes = *view.kubernetes;
    cluster::EvidenceList gaps;
    const auto add = [&](const std::string& text) {
        if (!text.empty()) gaps.push_back({KubernetesView::node, text, wall_time(view, now)});
    };
    add(kubernetes.error);
    if (!kubernetes.is_current()) return gaps;
    for (const auto& lock : kubernetes.locks) add(lock.error);
    for (const auto tier : {Tier::zookeeper, Tier::metadata}) {
        if (has_no_pod(view, tier))
            add(why_no_pod(kubernetes, tier) + ": set `namespace` or `selector`");
    }
    for (const auto& pod : kubernetes.pods_without_role)
        add(
            fmt::format("the pod {} has the labels of Druid, but no known role: give it the label "
                        "`component`, or leave it out with `selector`",
                        pod.name));
    return gaps;
}

std::string holder_of_lock(const cluster::ClusterView& view, cluster::Role role) {
    if (!view.kubernetes) return {};
    const auto lock = std::ranges::find(view.kubernetes->locks, role, &cluster::Lock::role);
    return lock == view.kubernetes->locks.end() ? "" : lock->holder;
}

}  // namespace druidwatch::invariants
