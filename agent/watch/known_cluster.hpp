#pragma once

#include <optional>
#include <string_view>

#include "alerting/judge.hpp"
#include "config/config.hpp"
#include "probes/probe.hpp"
#include "watch/snapshot.hpp"
#include "watch/suspicion.hpp"

namespace druidwatch::watch {

/// What is known of one cluster, and what follows from it: view, verdicts and alerts. Probes write
/// their answers into the view and call `note_change`. It does no I/O.
///
/// Each cluster has a lifecycle of its own, so that the cost of a change does not grow with the
/// number of clusters.
class KnownCluster {
  public:
    KnownCluster(const config::Cluster& cluster, const config::Global& global,
                 const config::Alerting& alerting, Instant now);

    cluster::ClusterView& view() { return view_; }
    const cluster::ClusterView& view() const { return view_; }

    /// Tells that an answer of `tier` means something else than the one before.
    void note_change(std::string_view tier, Monotonic now) { suspicion_.note_change(tier, now); }

    /// Takes the verdicts that a peer has proved for this cluster. `asked` is when the peer was
    /// asked. Returns true if the cluster must be judged again. There are two cases: the peer's
    /// verdicts have changed, or an alert fires although this agent has no proof for it now. Then
    /// the peer may prove its end.
    bool hear(const std::string& peer, alerting::PeerVerdicts::Proved proved, Monotonic asked);

    /// Judges all invariants again. True when an alert fired or resolved.
    bool evaluate(Instant now);

    /// Says that the agent could not listen for `time` since the last evaluation.
    void leave_out(Monotonic::duration time) { lifecycle_.leave_out(time); }

    /// When to judge again, if nothing else happens before: a hold ends, an answer or a report of a
    /// peer becomes too old, or a suspicion is over.
    std::optional<Monotonic> next_deadline(Monotonic now) const;

    /// When to judge at the latest. Some verdicts change only because time passes, for example if a
    /// node has been silent for minutes, or duties have not finished.
    Monotonic judge_again_at(Monotonic judged_at) const {
        return std::min(next_deadline(judged_at).value_or(Monotonic::max()), judged_at + 2s);
    }

    const alerting::JudgedCatalog& judged() const { return judged_; }
    std::vector<alerting::Alert> alerts() const { return lifecycle_.alerts(); }
    const alerting::Lifecycle& lifecycle() const { return lifecycle_; }

    /// Takes over the alerts from before a restart. Call it before the first evaluation.
    void restore(std::span<const alerting::RememberedAlert> remembered, Instant now);

    /// Uses another section `alerting` from the next evaluation on.
    void use_settings(const config::Alerting& alerting);

    /// Takes over from `before`, which watched this cluster until the configuration was reloaded.
    /// `was` and `is` are the old and the new description of the cluster. It copies what is known
    /// of the nodes that stay, and moves the alerts. Call it before the first probe is made.
    void take_over(KnownCluster& before, const config::Cluster& was, const config::Cluster& is,
                   const config::Config& config);

    bool suspicious(std::string_view tier, Monotonic now) const {
        return suspicion_.is_suspicious(tier, now);
    }

    /// Some requests make Druid wait for ZooKeeper. Returns whether such a question may be asked
    /// now. It is always true without ZooKeeper. While the ensemble has no quorum, such a question
    /// blocks an HTTP thread of Druid, even after the agent has closed the connection. Asked once a
    /// second, these questions made Druid 33.0.0 with 12 threads stop answering after 5 to 30 s.
    bool may_ask_blocking_questions(Monotonic now) const;

    /// Whether every question was asked at least once. Questions with `asked_irregularly` do not
    /// count, because the agent may ask them for the first time only after minutes.
    bool complete() const;

    ClusterSnapshot snapshot(Instant now) const;

    void count_answer(const probes::ProbeReport& report);

  private:
    void look_for_lost_hosts(Monotonic now);
    void count_failovers();

    cluster::ClusterView view_;
    std::vector<config::Override> overrides_;
    std::vector<config::Maintenance> maintenance_;
    alerting::JudgedCatalog judged_;
    alerting::PeerVerdicts peers_;
    alerting::Lifecycle lifecycle_;
    Suspicion suspicion_;
    ClusterCounters counters_;
    /// By Role: when the newest failover that the counters contain was proved.
    std::array<Monotonic, 2> counted_until_{};
    Monotonic databases_counted_until_{};
};

}  // namespace druidwatch::watch
