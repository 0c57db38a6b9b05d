#pragma once

#include "cluster/metadata/metadata_view.hpp"
#include "config/config.hpp"
#include "net/loop/loop.hpp"

// Druid knows only one address of its metadata store, which is often that of a proxy. These
// functions find the servers behind it.
namespace druidwatch::cli::discovering {

/// The servers that this answer names: the standbys of PostgreSQL, the members of Galera, and the
/// source of a standby. `asked` is the address of the answering node.
std::vector<Endpoint> servers_named_by(const cluster::DatabaseState& state, const Endpoint& asked);

/// The replicas of a MySQL or MariaDB server, and the members of its replication group. The agent's
/// regular check does not read their addresses, so this logs in once more.
net::Task<std::vector<Endpoint>> read_mysql_servers(net::Loop& loop, config::DatabaseTarget node,
                                                    std::string password,
                                                    cluster::DatabaseState state);

/// Keeps the first address of each server that answers. `nodes` are those of the view, in the order
/// of preference.
std::vector<config::DatabaseTarget> one_address_of_each(std::vector<config::DatabaseTarget> nodes,
                                                        const cluster::MetadataView& view);

/// The last answer of this node; nullptr if it has given none.
const cluster::DatabaseState* answer_of(const config::DatabaseTarget& node,
                                        const cluster::MetadataView& view);

}  // namespace druidwatch::cli::discovering
