#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "net/http/http.hpp"
#include "probes/druid/http_probe.hpp"
#include "probes/probe.hpp"
#include "watch/cluster_state.hpp"
#include "watch/reload/settings.hpp"

namespace druidwatch::watch {

/// Everything that is needed to make the probes of one cluster.
struct ProbeSetup {
    probes::ProbeContext context;
    net::HttpClient& http;  ///< not for Druid

    const config::Cluster& cluster;

    const Secrets& secrets;
    const cluster::ClusterView& view;
    std::shared_ptr<probes::druid::Dependencies> druid;
};

/// A probe may run for a moment after its cluster was removed. So the result shares `known`.
std::shared_ptr<probes::druid::Dependencies> druid_dependencies(
    const config::Cluster& cluster, const std::shared_ptr<const ClusterState>& known,
    const Settings& settings, probes::Gates& gates);

/// A probe with its tier. While the tier is suspicious, the probe asks in its short interval.
struct TierProbe {
    Tier tier;
    std::shared_ptr<probes::Probe> probe;
    std::string node{};                  ///< for Druid: the label of the node that it asks
    std::vector<cluster::Role> roles{};  ///< of a master
    std::string url{};                   ///< for Druid: where it asks
    /// Called when an answer of any node concerns other probes.
    std::function<void(const cluster::Effects&)> react{};
};

using TierProbes = std::vector<TierProbe>;

/// Add the probes of one watched system.
void add_zookeeper_probes(const ProbeSetup& setup, TierProbes& probes);
void add_metadata_probes(const ProbeSetup& setup, TierProbes& probes);
/// Adds a probe for each node of the view that has none in `probes`.
void add_druid_probes(const ProbeSetup& setup, TierProbes& probes);

std::string url_of_patroni(const config::FailoverManager& manager,
                           const cluster::ServerAddress& node);

/// Makes one probe for each host in Druid's connectURI. Call it only if the configuration names no
/// endpoint.
TierProbes probes_of_reported_endpoint(const ProbeSetup& setup);

}  // namespace druidwatch::watch
