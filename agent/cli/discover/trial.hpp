#pragma once

#include "cli/discover/draft.hpp"
#include "probes/gate/gates.hpp"
#include "watch/reload/secrets.hpp"

namespace druidwatch::cli::discovering {

/// `discover` prints a file. `run` with an address starts an agent at once.
enum class Use { file, agent };

struct TriedFile {
    std::string text{};  ///< empty if no file would work; then `remarks` name the cause
    watch::GapList gaps{};
    std::vector<std::string> remarks{};
    config::Config config{};  ///< what the agent reads from `text`, without its storage
    std::string watched{};    ///< "3 ZooKeeper members, 2 masters and 1 Broker"
};

/// Runs an agent with what was found, and leaves out what does not answer that agent. Druid's
/// addresses may only work inside of its own network, and the agent pages if a whole part is
/// silent. So an address that nobody has tried could page for a healthy cluster.
net::Task<TriedFile> try_out(probes::Gates& gates, Found found, watch::Secrets secrets,
                             std::string cluster_name, Use use = Use::file);

}  // namespace druidwatch::cli::discovering
