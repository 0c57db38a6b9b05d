#pragma once

#include "watch/snapshot.hpp"

namespace druidwatch::exporters {

/// How a person's commands reach one node. The texts may come from a server.
struct NodeAddress {
    std::string node;  ///< its label
    Endpoint endpoint{};
    std::string url{};  ///< empty if it has no HTTP
    std::string pod{};
    std::string pod_namespace{};
    std::string_view unit{};                     ///< the usual name of its systemd unit
    std::map<std::string, std::string> login{};  ///< of a database: `user` and `dbname`
    bool leads = false;                          ///< it is the only leader, or the primary
    bool answers = true;
};

/// By the name that the runbooks have for a kind of node: "zk", "master", "pg-vip". In each list,
/// the leader comes first, and then the nodes that answer.
using AddressBook = std::map<std::string, std::vector<NodeAddress>, std::less<>>;

/// With a `role`, the book has only the masters with that role.
AddressBook address_book(const watch::Snapshot& snapshot, const analysis::Facts& facts,
                         const config::Cluster& config, std::optional<cluster::Role> role);

}  // namespace druidwatch::exporters
