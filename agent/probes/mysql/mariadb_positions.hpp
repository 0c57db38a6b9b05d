#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cluster/metadata/gtid_set.hpp"
#include "probes/mysql/figures.hpp"
#include "probes/mysql/replica_channels.hpp"

namespace druidwatch::probes::mysql {

/// Which transactions a MariaDB server has.
struct MariadbPositions {
    std::optional<cluster::GtidPosition> applied;  ///< executed here or applied; empty: no log
    cluster::GtidPosition logged;                  ///< gtid_binlog_pos
    cluster::GtidPosition received;                ///< gtid_slave_pos: applied from a source
    cluster::GtidPosition written;                 ///< the last transactions that it wrote itself
    std::uint32_t server = 0;                      ///< its own server_id
};

MariadbPositions positions_of(const Figures& identity);

/// Returns the errant transactions: those that a replica wrote itself and did not get from its
/// source, such as "0-2-39". Empty if there are none. The transactions of a former primary are not
/// errant if its new source reads on from them, because then the source has them.
std::string errant(const MariadbPositions& positions, const std::vector<ReplicaChannel>& channels);

}  // namespace druidwatch::probes::mysql
