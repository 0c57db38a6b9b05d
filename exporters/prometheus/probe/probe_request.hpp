#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "exporters/prometheus/probe/probe_module.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::exporters {

/// The parts of a request for /probe.
struct ProbeRequest {
    std::string target;
    const ProbeModule* module;
    std::string cluster;  ///< the cluster whose credentials and TLS files are used; empty: none
    bool debug = false;
    milliseconds timeout{};
};

/// Reads the query (percent-encoded) and the value of X-Prometheus-Scrape-Timeout-Seconds. The
/// error says what is wrong, and what may be asked for.
std::expected<ProbeRequest, std::string> read_probe_request(std::string_view query,
                                                            std::string_view scrape_timeout);

/// How long a probe may take, so that it answers before Prometheus gives up: half a second less
/// than the header says, between 100 ms and 30 s. Without the header, Prometheus's default of 10 s
/// counts.
milliseconds probe_timeout(std::string_view scrape_timeout);

/// The configuration for a probe: only the target, asked as `configured` says for its cluster. The
/// error says why that is not possible.
///
/// Credentials are sent only to nodes that `snapshot` (may be nullptr) knows as nodes of that
/// cluster, and of the module's system. Otherwise, anybody could have them sent to another address.
std::expected<config::Config, std::string> config_for(const ProbeRequest& request,
                                                      const config::Config& configured,
                                                      const watch::Snapshot* snapshot);

}  // namespace druidwatch::exporters
