#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "cluster/metadata/database_state.hpp"
#include "net/rows.hpp"

namespace druidwatch::probes::mysql {

/// One row of SHOW REPLICA STATUS, of the older SHOW SLAVE STATUS, or of MariaDB's SHOW ALL
/// REPLICAS STATUS.
struct ReplicaChannel {
    cluster::Channel channel;
    /// Both threads are stopped without an error. That is so if a person has promoted the replica.
    bool at_rest = false;
    std::optional<seconds> delay;  ///< configured with SQL_Delay
    /// MariaDB: the position from which its source reads on.
    std::optional<cluster::GtidPosition> asked;
};

/// Reads all rows:
///
///     Slave_IO_Running: Yes | Slave_SQL_Running: No | Seconds_Behind_Master: NULL |
///     Last_SQL_Errno: 1950
///
/// A column may have its old or its new name (Replica_IO_Running). Group Replication's own channels
/// are left out, because its list of members tells more.
Result<std::vector<ReplicaChannel>> parse_replicas(const net::Rows& rows);

}  // namespace druidwatch::probes::mysql
