#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "net/http.hpp"
#include "probes/probe.hpp"
#include "watch/secrets.hpp"
#include "watch/view_writer.hpp"

namespace druidwatch::watch {

/// Everything that is needed to make the probes of one cluster and to put their answers into its
/// view.
struct ProbeSetup {
    probes::ProbeContext context;
    net::HttpClient& http;
    /// For questions that may take minutes, so that they don't hold up the others.
    net::HttpClient& slow_http;
    const config::Cluster& cluster;
    const config::Global& global;
    const Secrets& secrets;
    ViewWriter writer;
    std::shared_ptr<probes::druid::SqlEngine> sql_engine =
        std::make_shared<probes::druid::SqlEngine>();
};

/// Something that one probe has found, and that others react to.
enum class Occasion {
    nothing,
    leader_in_doubt,  ///< a latch has changed, or two masters say that they lead
    properties_told,  ///< a master has told Druid's properties
    primary_found,    ///< the metadata store has a new primary, or has one again
};

/// A probe with its tier. While the tier is suspicious, the probe asks in its short interval.
struct TierProbe {
    std::string_view tier;
    std::shared_ptr<probes::Probe> probe;
    std::string node{};  ///< for Druid: the label of the node that it asks
    Occasion waits_for = Occasion::nothing;
    std::function<void()> react{};  ///< called at that occasion
};

using TierProbes = std::vector<TierProbe>;

/// Add the probes of one watched system.
void add_zookeeper_probes(const ProbeSetup& setup, TierProbes& probes);
void add_metadata_probes(const ProbeSetup& setup, TierProbes& probes);
/// Adds a probe for each node of the view that has none in `probes`.
void add_druid_probes(const ProbeSetup& setup, TierProbes& probes);

/// Makes one probe for each host in Druid's connectURI. Call it only if the configuration names no
/// endpoint.
TierProbes probes_of_told_endpoint(const ProbeSetup& setup);

}  // namespace druidwatch::watch
