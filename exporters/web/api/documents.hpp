#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "watch/snapshot.hpp"

/// The JSON documents of the API. The page uses the same ones.
namespace druidwatch::exporters {

/// The beginnings of the links in an alert; empty if there is no link.
struct LinkBases {
    std::string runbooks;  ///< followed by "/zookeeper/QuorumLost"
};

/// Whether the cluster works: Druid serves and nothing critical fires. nullopt if that is not
/// known.
std::optional<bool> is_healthy(const watch::Snapshot& snapshot,
                               const watch::ClusterSnapshot& cluster);

/// {"taken": ..., "clusters": [...]}
std::string clusters_document(const watch::Snapshot& snapshot);

/// The document of one cluster; nullopt if no cluster has this name.
std::optional<std::string> cluster_document(const watch::Snapshot& snapshot, std::string_view name);

/// {"taken": ..., "alerts": [...]}, worst first.
std::string alerts_document(const watch::Snapshot& snapshot, const LinkBases& links);

/// Whether a document lists the invariants that hold. In a large cluster, they are most of it.
enum class Passed { listed, counted };

/// Both documents in one, for the event stream and the page.
std::string whole_document(const watch::Snapshot& snapshot, const LinkBases& links,
                           Passed passed = Passed::listed);

}  // namespace druidwatch::exporters
