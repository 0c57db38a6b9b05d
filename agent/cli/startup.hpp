#pragma once

#include <expected>
#include <string>
#include <vector>

#include "cli/arguments/options.hpp"
#include "config/config.hpp"
#include "watch/gaps/gap_list.hpp"
#include "watch/reload/secrets.hpp"

namespace druidwatch::cli {

class ClusterAccess;

/// What a command needs before it can send its first request.
struct Startup {
    config::Config config;
    watch::ReadSecrets secrets;
    std::vector<std::string> warnings;     ///< one line each
    bool https = false;                    ///< the agent serves over TLS
    std::vector<std::string> obstacles{};  ///< what the search from an address could not find out
    std::string config_text{};             ///< only with --config.auto-reload
    // Only if the configuration was found from an address, and tried.
    std::string watched{};
    watch::GapList gaps{};
};

/// Reads the configuration and its secrets, or finds the cluster by an address. If there are
/// errors: all of them, one line each. The search uses `access` if the command goes on to ask the
/// cluster.
std::expected<Startup, std::vector<std::string>> prepare(const Options& options,
                                                         ClusterAccess* access = nullptr);

/// The same for a reload of the agent that has this configuration.
std::expected<Startup, std::vector<std::string>> prepare_reload(const Options& options,
                                                                const config::Config& running);

/// With --config.auto-reload, the text of the configuration file now. Else empty.
std::string watched_text(const Options& options);

/// Raises the soft limit of open files up to the hard limit, but to no more than 65536: the agent
/// serves 2000 clients and has its probes. Returns the limit that is then in force.
std::size_t use_all_descriptors();

/// The name of this agent: host:port and path of the external URL, or else this host's name and the
/// port.
std::string agent_name(const Options& options);

/// While SIGHUP is blocked, it waits. By default it ends a program, and a script may send it before
/// the agent is ready for a reload.
void block_hangup(bool so);

}  // namespace druidwatch::cli
