#pragma once

#include <string>
#include <vector>

#include "watch/reload/settings.hpp"

namespace druidwatch::watch {

/// What new settings mean for the clusters. Clusters are named in the order of the new
/// configuration.
struct ReloadPlan {
    std::vector<std::string> kept;     ///< its description is the same, so it goes on untouched
    std::vector<std::string> changed;  ///< see `ClusterMonitor::use_settings`
    std::vector<std::string> added;
    std::vector<std::string> removed;

    bool operator==(const ReloadPlan&) const = default;
};

ReloadPlan plan_reload(const Settings& running, const Settings& next);

/// As text: "clusters: 1 changed, 2 added", or "no cluster changed".
std::string to_string(const ReloadPlan& plan);

/// One line for each changed key that takes effect only after a restart.
std::vector<std::string> waits_for_a_start(const config::Config& running,
                                           const config::Config& next);

/// The next settings, but with the old values of keys that take effect only after a restart. The
/// agent works by these.
Settings without_restart_only_changes(const config::Config& running, Settings next);

}  // namespace druidwatch::watch
