#pragma once

#include <vector>

#include "exporters/rows/node_rows.hpp"

namespace druidwatch::exporters {

/// Sums up all checks to one node: whether it answers any of them. If it answers none, the
/// failure that tells most counts: a refusal tells more than silence.
class NodeStatusSummary {
  public:
    explicit NodeStatusSummary(Monotonic now) : now_(now) {}

    template <class T>
    NodeStatusSummary& add(const cluster::ObservationHistory<T>& history) {
        const auto reach = cluster::probe_status(history, now_);
        if (firmness(reach) > firmness(reach_)) {
            reach_ = reach;
            const auto* failure = history.failure(now_);
            failure_ = failure ? *failure : std::optional<Failure>{};
        }
        if (const auto* answer = history.last_answer()) {
            last_answer_ = std::max(last_answer_.value_or(WallTime::min()), answer->answered.wall);
        }
        return *this;
    }

    bool answers() const { return reach_ == cluster::ProbeStatus::answers; }

    /// Makes the row. If the node does not answer, it says how the checks failed. If it answers,
    /// the caller must fill in the rest.
    NodeRow row(std::string node) const;

  private:
    static int firmness(cluster::ProbeStatus reach);

    Monotonic now_;
    cluster::ProbeStatus reach_ = cluster::ProbeStatus::unknown;
    std::optional<Failure> failure_;  ///< nullopt if nothing was asked lately
    std::optional<WallTime> last_answer_;
};

std::vector<NodeRow> zookeeper_rows(const cluster::ZooKeeperView& view, Monotonic now);
std::vector<NodeRow> metadata_rows(const analysis::Facts& facts);
/// The masters that have the role. If two say that they lead, Druid's election entry in ZooKeeper
/// (the latch) names the real leader.
std::vector<NodeRow> master_rows(const analysis::Facts& facts, cluster::Role role);
std::vector<NodeRow> historical_rows(const analysis::Facts& facts);
std::vector<NodeRow> broker_rows(const analysis::Facts& facts);
std::vector<NodeRow> balancer_rows(const cluster::DruidView& view, Monotonic now);
std::vector<NodeRow> router_rows(const analysis::Facts& facts);

/// Adds a row for each name of the tier that has no address.
void add_unresolved_names(const cluster::DruidView& view, Tier tier, std::vector<NodeRow>& rows);

}  // namespace druidwatch::exporters
