#pragma once

// With virtual storage, a Historical downloads a segment when a query needs it. If that query times
// out, it locks the whole cache until the download ends, and all queries of that Historical wait
// (StorageLocation.java of Druid 37). So no query of the agent may reach such a Historical.

#include "cluster/druid/druid_view.hpp"

namespace druidwatch::cluster {

/// The data servers that the agent may query, because they have their segments on disk.
///
/// A Historical tells that in its properties. If it does not, Druid's version may rule out virtual
/// storage, or the other Historicals of its tier. So an agent that starts while one Historical
/// hangs still finds the queries that fail for it.
struct ServersOnDisk {
    bool are_all = false;
    // The lists are empty if `are_all`.
    std::set<std::string> names{};   ///< also of tasks
    std::set<std::string> others{};  ///< the labels of Historicals that may have virtual storage
    std::set<std::string> tiers_of_others{};

    bool has(const std::string& server) const { return are_all || names.contains(server); }
    /// Whether no rule puts a segment of this data source on another server.
    bool have_all_of(const std::string& data_source, const DataState& data) const;
};

ServersOnDisk servers_on_disk(const DruidView& druid, Monotonic now);

/// Whether a Historical or a Broker that may be ready has not been asked for its properties yet.
/// They tell the storage, and the longest timeout of a query.
bool are_properties_awaited(const DruidView& druid);

/// Whether a Broker, a Router or a load balancer has told Druid's version.
bool is_version_told(const DruidView& druid, Monotonic now);

}  // namespace druidwatch::cluster
