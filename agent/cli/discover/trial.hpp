#pragma once

#include "cli/discover/draft.hpp"
#include "probes/gate/gates.hpp"
#include "watch/reload/secrets.hpp"

namespace druidwatch::cli::discovering {

/// What `discover` prints.
struct TriedFile {
    std::string text{};  ///< empty if no file would work; then `remarks` name the cause
    watch::GapList gaps{};
    std::vector<std::string> remarks{};
};

/// Runs an agent with what was found, and leaves out what does not answer that agent. Druid's
/// addresses may only work inside of its own network, and the agent pages if a whole part is
/// silent. So an address that nobody has tried could page for a healthy cluster.
net::Task<TriedFile> try_out(probes::Gates& gates, Found found, watch::Secrets secrets,
                             std::string cluster_name);

}  // namespace druidwatch::cli::discovering
