#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "alerting/lifecycle.hpp"
#include "support/scene.hpp"
#include "watch/input.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::test {

/// Makes snapshots as the agent publishes them, without servers. It lets a scene go on second
/// by second, judges it by the catalog, and gives the verdicts to the lifecycle of alerts.
class Story {
  public:
    /// Called once for each second: gives the answers of the second `at` after the start.
    using Plot = std::function<void(Scene&, seconds at)>;

    explicit Story(Plot plot) : plot_(std::move(plot)) {}

    /// Goes on until `at`. Does nothing if that time is over.
    Story& until(seconds at);

    /// Adds another cluster to the snapshot, which is always healthy.
    Story& beside_a_healthy_one(const std::string& name);

    /// Adds a maintenance window of two hours.
    Story& in_maintenance(std::map<std::string, std::string> match);

    watch::Snapshot snapshot() const;
    Instant now() const { return scene_.instant(); }

  private:
    Plot plot_;
    Scene scene_;
    std::vector<std::string> healthy_;
    std::vector<config::Maintenance> maintenance_;
    alerting::Lifecycle lifecycle_;
    seconds reported_{-1};
};

/// Returns the story with this name: "healthy", "two-leaders", "quorum-lost", "unreachable",
/// "silent-zookeeper", "silent-broker" (one of two), "starting", "refused" (a question),
/// "two-leaders-repaired", "not-publishing", "stopped-stream", "lagging-stream" or "maintenance"
/// (of the Brokers). A fault begins at `story_breaks`. Throws std::out_of_range for any other name.
Story story(std::string_view name);

inline constexpr seconds story_breaks{60};

/// Replaces the first cluster of the snapshot by a changed copy, because other snapshots may share
/// the cluster.
void change_first_cluster(watch::Snapshot& snapshot,
                          const std::function<void(watch::ClusterSnapshot&)>& change);

/// The answers in the snapshot that have come after `since`, as the agent would have recorded them.
watch::InputEvents answers_since(const watch::Snapshot& snapshot, Monotonic since);

}  // namespace druidwatch::test
