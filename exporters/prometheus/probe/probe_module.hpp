#pragma once

#include <expected>
#include <span>
#include <string>
#include <string_view>

#include "cluster/cluster_view.hpp"
#include "config/config.hpp"

namespace druidwatch::exporters {

/// One kind of target for /probe: how it is asked, and when the probe is a success.
struct ProbeModule {
    std::string_view name;
    /// Changes the configuration of a cluster so that only `target` is asked. Its credentials stay.
    /// The error says why `target` is not valid.
    std::expected<void, std::string> (*aim)(config::Cluster& cluster, const std::string& target);
    bool (*succeeded)(const cluster::ClusterView& view, Monotonic now);
    /// Looks for a node of this module's kind by any of its names. Returns the URL of a Druid
    /// process, which tells whether it speaks TLS, or else the name itself. nullopt if the view has
    /// no such node.
    std::optional<std::string> (*find)(const cluster::ClusterView& view, const std::string& target);
};

std::span<const ProbeModule> probe_modules();

/// nullptr if no module has this name.
const ProbeModule* find_probe_module(std::string_view name);

}  // namespace druidwatch::exporters
