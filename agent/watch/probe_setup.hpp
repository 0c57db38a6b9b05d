#pragma once

#include <functional>
#include <string_view>
#include <variant>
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

    /// A reload changes these two. So a probe keeps no reference into them.
    const config::Cluster* cluster;
    const Secrets* secrets;
    const cluster::ClusterView& view;
    std::shared_ptr<probes::druid::Dependencies> druid;
};

/// A probe may run for a moment after its cluster was removed. So the result shares `known`.
std::shared_ptr<probes::druid::Dependencies> druid_dependencies(
    const config::Cluster& cluster, const std::shared_ptr<const ClusterState>& known,
    const Settings& settings, probes::Gates& gates);

/// All that a probe of ZooKeeper, of the metadata store or of a named query is made from, apart
/// from `global`. While that is the same, the probe stays with its sessions: a new login may be
/// slow or refused.
struct ProbeOrigin {
    /// Without unused keys.
    std::variant<config::ZooKeeper, config::MetadataStore, config::NamedQuery> section;
    std::vector<cluster::ServerAddress> servers;
    std::vector<std::string> secrets;
    std::string_view purpose{};  ///< tells the probes of one database apart

    bool operator==(const ProbeOrigin&) const = default;
};

/// A probe with its tier. While the tier is suspicious, the probe asks in its short interval.
struct TierProbe {
    Tier tier;
    std::shared_ptr<probes::Probe> probe;
    std::string node{};                  ///< for Druid: the label of the node that it asks
    std::vector<cluster::Role> roles{};  ///< of a master
    std::string url{};                   ///< for Druid: where it asks
    /// Called when an answer of any node concerns other probes.
    std::function<void(const cluster::Effects&)> react{};
    std::shared_ptr<const ProbeOrigin> origin{};  ///< nullptr for a node of Druid

    bool asks_druid() const {
        return !origin || std::holds_alternative<config::NamedQuery>(origin->section);
    }
};

using TierProbes = std::vector<TierProbe>;

/// Add all probes that one watched system needs, and start none.
void add_zookeeper_probes(const ProbeSetup& setup, TierProbes& probes);
void add_metadata_probes(const ProbeSetup& setup, TierProbes& probes);
void add_named_query_probes(const ProbeSetup& setup, TierProbes& probes);
/// Adds a probe for each node of the view that has none in `probes`.
void add_druid_probes(const ProbeSetup& setup, TierProbes& probes);

std::string url_of_patroni(const config::FailoverManager& manager,
                           const cluster::ServerAddress& node);

}  // namespace druidwatch::watch
