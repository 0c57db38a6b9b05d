#pragma once

#include "config/config.hpp"

namespace druidwatch::config {

/// The operator's labels for each cluster, as alerts, metrics and rules get them.
class OwnLabels {
  public:
    OwnLabels() = default;
    explicit OwnLabels(const Config& config) : external_(config.alerting.external_labels) {
        for (const auto& cluster : config.clusters) {
            if (cluster.labels.empty()) continue;
            auto& labels = by_cluster_[cluster.name] = cluster.labels;
            labels.insert(external_.begin(), external_.end());
        }
    }

    /// `cluster` is empty for the agent itself.
    const Labels& of(std::string_view cluster) const {
        const auto found = by_cluster_.find(cluster);
        return found == by_cluster_.end() ? external_ : found->second;
    }

    /// Only the clusters that have labels of their own.
    const auto& by_cluster() const { return by_cluster_; }

    bool operator==(const OwnLabels&) const = default;

  private:
    Labels external_;
    std::map<std::string, Labels, std::less<>> by_cluster_;
};

}  // namespace druidwatch::config
