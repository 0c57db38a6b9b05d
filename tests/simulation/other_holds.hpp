#pragma once

#include "simulation/judge/report.hpp"
#include "watch/cluster_state.hpp"

namespace druidwatch::simulation {

/// Evaluates the inputs of an agent twice: with its own section `alerting`, and with other holds
/// and another flap damping. The verdicts must be the same, because these settings only decide when
/// a person is told.
class OtherHolds {
  public:
    /// `seed` draws the other settings.
    OtherHolds(std::uint64_t seed, Report& report);

    /// Takes what an agent records.
    void take(const watch::SnapshotPtr& snapshot, const watch::InputEvents& inputs);

  private:
    config::Alerting other_settings_;
    Report& report_;
    std::optional<Instant> started_;
    std::optional<watch::ClusterState> own_;
    std::optional<watch::ClusterState> other_;
};

}  // namespace druidwatch::simulation
