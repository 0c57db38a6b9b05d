#pragma once

#include <string>
#include <string_view>

namespace druidwatch::probes::postgresql {

/// The name of our sessions at the server. So the statement does not count them as Druid's.
inline constexpr std::string_view application_name = "druidwatch";

/// How much a server is asked.
enum class Extent {
    whole,   ///< also replication
    aurora,  ///< what every server answers, how far a reader of Aurora is behind, and its slots
    least,   ///< what every server answers
    role,    ///< for a new session: which server it is, and whether it takes writes; no parameters
};

/// One statement that returns one row with all that we ask a node. It works with PostgreSQL 10 to
/// 18, on a primary and on a standby. $1 is Druid's database user, $2 is our application_name. It
/// needs pg_read_all_stats to see replication. Without that grant nothing fails, but what we may
/// not see is NULL.
///
/// Servers such as Aurora refuse the functions about replication
/// (0A000 or 55000), and so the whole statement.
const std::string& statement_of(Extent extent);

}  // namespace druidwatch::probes::postgresql
