#pragma once

#include <optional>
#include <string_view>

#include "alerting/alert_inputs.hpp"
#include "alerting/maintenance.hpp"
#include "cluster/discovery/planned_absences.hpp"
#include "cluster/record_answer.hpp"
#include "config/config.hpp"
#include "probes/probe.hpp"
#include "watch/fast_polling.hpp"
#include "watch/input.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::watch {

/// What is known of one cluster, and what follows from it: view, verdicts and alerts. The agent,
/// a replay and the simulation all give it their inputs by `apply`. It does no I/O.
///
/// Each cluster has a lifecycle of its own, so that the cost of a change does not grow with the
/// number of clusters.
class ClusterState {
  public:
    ClusterState(const config::Cluster& cluster, const config::Global& global,
                 const config::Alerting& alerting, Instant now);

    const cluster::ClusterView& view() const { return view_; }

    /// Takes one input. If it has changed something, call `evaluate` soon.
    cluster::Effects apply(Input input, Instant at);

    /// Appends each further input to `events`, for the recording; nullptr: to nothing.
    void record_into(InputEvents* events) { recorded_ = events; }

    /// Evaluates all invariants again. True when an alert fired or resolved.
    bool evaluate(Instant now);

    /// When to evaluate again, if nothing else happens before: a hold ends, an answer or a report
    /// of a peer becomes too old, or a suspicion is over.
    std::optional<Monotonic> next_deadline(Monotonic now) const;

    /// When to evaluate at the latest. Some verdicts change only because time passes, for example
    /// if a node has been silent for minutes, or duties have not finished.
    Monotonic evaluate_again_at(Monotonic evaluated_at) const {
        return std::min(next_deadline(evaluated_at).value_or(Monotonic::max()), evaluated_at + 2s);
    }

    const invariants::Evaluation& evaluated() const { return evaluated_; }
    std::vector<alerting::Alert> alerts() const { return lifecycle_.alerts(); }
    const alerting::Lifecycle& lifecycle() const { return lifecycle_; }

    /// Takes over the alerts from before a restart. Call it before the first evaluation.
    void restore(std::span<const alerting::RememberedAlert> remembered, Instant now);

    /// Uses another section `alerting` from the next evaluation on.
    void use_settings(const config::Alerting& alerting);

    /// The maintenance windows that may concern this cluster: first those of the file.
    const alerting::Windows& windows() const { return windows_; }
    bool has_other_windows() const { return windows_.size() > windows_of_file_; }
    cluster::PlannedAbsences planned_absences(Instant now) const;

    /// Uses a reloaded configuration. `was` and `is` are the old and the new description of the
    /// cluster. The alerts stay, and all that is known of the nodes that stay.
    void reconfigure(const config::Cluster& was, const config::Cluster& is,
                     const config::Config& config);

    bool polls_fast(Tier tier, Monotonic now) const { return fast_polling_.is_fast(tier, now); }

    /// Whether every check has run at least once, except those that are optional or may block.
    bool complete() const;

    ClusterSnapshot snapshot(Instant now) const;

    void count_answer(const probes::ProbeReport& report);

  private:
    cluster::Effects take(const cluster::Answer& answer, Instant at);
    cluster::Effects take(const cluster::NodeList& nodes, Instant at);
    cluster::Effects take(const HostNames& names, Instant at);
    cluster::Effects take(const PeerUpdate& update, Instant at);
    cluster::Effects take(const Pause& pause, Instant at);
    cluster::Effects take(const cluster::ServerList& servers, Instant at);
    cluster::Effects take(const cluster::KubernetesView& kubernetes, Instant at);
    cluster::Effects take(const Certificates& certificates, Instant at);
    cluster::Effects take(const OtherWindows& others, Instant at);
    cluster::Effects take(const cluster::SizeHistory& sizes, Instant at);
    cluster::Effects take(const cluster::AnsweredQueries& answered, Instant at);
    cluster::Effects take(const cluster::KnownSpares& known, Instant at);
    cluster::Effects take(const cluster::Arrivals& earlier, Instant at);
    void accept_loss(WallTime given, Instant now);
    bool is_removed(const std::string& node) const;
    void count_failovers();

    config::Global global_;
    cluster::ClusterView view_;
    InputEvents* recorded_ = nullptr;
    bool has_news_ = false;  ///< an input has changed the view since the last evaluation
    std::vector<config::Override> overrides_;
    alerting::Windows windows_;
    std::size_t windows_of_file_ = 0;
    std::vector<WallTime> acceptances_;  ///< when those were given that this run has applied
    std::optional<Monotonic> accepted_at_;
    milliseconds restart_grace_{};
    invariants::Evaluation evaluated_;
    alerting::PeerVerdicts peers_;
    alerting::Lifecycle lifecycle_;
    FastPolling fast_polling_;
    ClusterCounters counters_;
    /// By Role: when the newest failover that the counters contain was proved.
    std::array<Monotonic, 2> counted_until_{};
    Monotonic databases_counted_until_{};
};

}  // namespace druidwatch::watch
