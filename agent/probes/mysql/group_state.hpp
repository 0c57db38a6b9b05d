#pragma once

#include "cluster/metadata/database_state.hpp"
#include "net/rows.hpp"
#include "probes/mysql/figures.hpp"

namespace druidwatch::probes::mysql {

/// What a node says about its group, and what follows from that.
struct GroupState {
    cluster::Group group;
    bool may_write = false;    ///< whether the group lets the node write
    cluster::Channel applier;  ///< how the node receives what the others write
};

/// Reads Group Replication: the members as `server_uuid` sees them, and its own applier. Trap:
/// without a quorum, a member still calls itself ONLINE and PRIMARY and is not read-only. Writes to
/// it hang. `applier` may be null.
GroupState group_replication(const Figures& settings, const Figures& status,
                             const net::Rows& members, const net::Rows* applier,
                             std::string_view server_uuid);

/// Reads the state of Galera:
///
///     wsrep_cluster_status=Primary, wsrep_ready=ON, wsrep_local_state_comment=Synced
///
/// Without a quorum, a Galera node is not read-only either, but it refuses statements.
GroupState galera(const Figures& status);

}  // namespace druidwatch::probes::mysql
