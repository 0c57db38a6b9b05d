#pragma once

#include "cluster/metadata/database_state.hpp"
#include "net/rows.hpp"

// Two more statements about Druid's user, which only a primary gets, and only at times. Their
// parameters are those of the node statement.
namespace druidwatch::probes::postgresql {

/// Lists the statements that wait, and who blocks them.
const std::string& waits_statement();

/// Reads its rows:
///
///     pid=812  verb=INSERT  age=31.2  reason=Lock relation  blocker=session 790 of the user dba
std::vector<cluster::WaitingStatement> parse_waits(const net::Rows& rows);

/// Asks for the user's limit and rights, and when each host last used a session.
const std::string& account_statement();

/// Read its row:
///
///     connection_limit=20  missing_rights=INSERT on druid_tasks  activity={"10.1.2.3": 41.7}
void take_account(cluster::DatabaseState& state, const net::Rows& rows);
std::vector<cluster::OriginActivity> parse_activity(const net::Rows& rows);

}  // namespace druidwatch::probes::postgresql
