#pragma once

#include "cli/discover/found.hpp"
#include "cli/discover/suggested_limits.hpp"
#include "watch/gaps/gap_list.hpp"

namespace druidwatch::cli::discovering {

/// What a configuration for the found cluster has. A section that it lacks becomes a comment.
struct Draft : config::Cluster {
    watch::GapList gaps{};
    bool lacks_spares = false;
    std::vector<SuggestedLimit> suggested_limits{};
    std::vector<config::NamedQuery> suggested_queries{};
};

/// Takes all that was found, and tries nothing.
Draft draft_of(const Found& found, std::string cluster_name);

/// The section `druid` with the best way to find the processes; nullopt if there is none.
std::optional<config::Druid> druid_section(const Found& found, bool has_zookeeper);

/// The URLs of the processes with this role, such as "BROKER".
std::vector<std::string> urls_of(const Found& found, std::string_view role);

/// Whether the next pod or container may have another address than the one that Druid announces.
/// Nothing shows whether an IP address is fixed, so each one counts.
bool may_change(const std::string& url);

/// Whether the cluster may run on Kubernetes or in containers, where a restart changes an address.
bool has_pods(const Found& found);

/// Whether the search began at the address of a single pod, and not at a Service.
bool began_at_pod(const Found& found);

/// Removes the addresses that may change. If discovery needs an address, it gets the one with which
/// the search began. nullopt if no way to Druid is left.
std::optional<config::Druid> with_lasting_addresses(config::Druid druid, const Found& found);

}  // namespace druidwatch::cli::discovering
