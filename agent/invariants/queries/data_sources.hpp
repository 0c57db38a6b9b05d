#pragma once

#include "analysis/gap.hpp"
#include "invariants/verdict.hpp"

// Whether queries of data work, by the Brokers' tables and by queries of `druid.data_sources`.

namespace druidwatch::invariants::data_sources {

/// The hold of DataSourceDown if the Brokers have lost tables.
inline constexpr milliseconds lost_tables_hold = 15s;
/// The same if no Broker has ever had them. A Broker looks for new data sources once a minute
/// (druid.sql.planner.metadataRefreshPeriod).
inline constexpr milliseconds new_tables_hold = 3min;
/// The hold of DataSourceFails if two answers of a Broker have lacked a data source of the others.
inline constexpr milliseconds lacked_sources_hold = 1min;
/// Queries fail until Druid drops a data server that has crashed. So errors must last for the
/// failover budget, and for this time more.
inline constexpr milliseconds after_failover = 25s;
/// The agent's queries have a low priority. In a peak of load, only they may time out.
inline constexpr milliseconds timeout_hold = 5min;

/// DataSourceDown: a data source can't be queried anywhere.
Verdicts down(const Facts& facts);
/// DataSourceFails: it can't be queried through one node. `tier` has the Brokers, the Routers or
/// the load balancers.
Verdicts fails(const Facts& facts, Tier tier);
Verdict fails_at(const Facts& facts, const cluster::Broker& broker);

/// What the agent's rights hide, for "Not watched: ...".
Gaps not_watched(const cluster::DruidView& druid, Monotonic now);

}  // namespace druidwatch::invariants::data_sources
