#pragma once

#include "watch/snapshot.hpp"

namespace druidwatch::exporters {

/// The cluster and the alert for which a runbook is opened.
struct Occasion {
    const watch::Snapshot& snapshot;
    const cluster::ClusterView& view;
    const config::Cluster& config;
    const alerting::Alert* alert;  ///< nullptr if the cluster has no such alert now
    Monotonic now;
    std::string_view web_user{};  ///< who has logged in at the agent; empty if it needs no login
};

/// The runbook as Markdown, with the cluster's addresses in its commands. If the alert has the
/// diagnosis, the repair comes first. CONTRIBUTING.md explains the marks in a runbook.
std::string filled_runbook(std::string_view runbook, const Occasion& occasion);

}  // namespace druidwatch::exporters
