#include "probes/postgresql/node_statement.hpp"

#include <fmt/format.h>

namespace druidwatch::probes::postgresql {

namespace {

// Columns that are newer than PostgreSQL 10 (sender_host and sender_port: 11) are read from the
// row's JSON, so that one text works with all versions. The timeline is the live one, because
// pg_control_checkpoint still had the old one 43 s after a promotion (PostgreSQL 15).
// transaction_read_only is misleading if our own role has a default. So only a default for the
// whole server or database counts.
constexpr std::string_view whole = R"sql(
WITH node AS (SELECT pg_is_in_recovery() AS standby),
     receiver AS (SELECT * FROM pg_stat_wal_receiver)
SELECT current_setting('server_version_num') AS version,
       node.standby AS in_recovery,
       EXISTS (SELECT FROM pg_settings
               WHERE name = 'default_transaction_read_only' AND setting = 'on'
                 AND source IN ('configuration file', 'command line', 'database')) AS read_only,
       (SELECT system_identifier FROM pg_control_system()) AS system_identifier,
       extract(epoch FROM pg_postmaster_start_time()) AS started,
       host(inet_server_addr()) AS address,
       inet_server_port() AS port,
       CASE WHEN node.standby
            THEN coalesce((SELECT received_tli FROM receiver WHERE latest_end_lsn IS NOT NULL),
                          (SELECT min_recovery_end_timeline FROM pg_control_recovery()))
            ELSE ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int
       END AS timeline,
       CASE WHEN NOT node.standby THEN pg_current_wal_lsn() END AS current,
       pg_last_wal_receive_lsn() AS received,
       CASE WHEN node.standby THEN pg_last_wal_replay_lsn() END AS replayed,
       CASE WHEN node.standby THEN pg_is_wal_replay_paused() END AS replay_paused,
       (SELECT jsonb_build_object(
                   'status', status,
                   'timeline', received_tli,
                   'age', extract(epoch FROM clock_timestamp() - last_msg_receipt_time),
                   'lives', (SELECT extract(epoch FROM clock_timestamp() - backend_start)
                               FROM pg_stat_activity AS process WHERE process.pid = receiver.pid),
                   'patience', extract(epoch FROM current_setting('wal_receiver_timeout')::interval),
                   'host', to_jsonb(receiver) -> 'sender_host',
                   'port', to_jsonb(receiver) -> 'sender_port',
                   'slot', slot_name,
                   'name', coalesce(substring(conninfo FROM '(?:^| )application_name=([^ ]+)'),
                                    substring(conninfo FROM 'fallback_application_name=([^ ]+)')))
          FROM receiver) AS receiver,
       CASE WHEN node.standby THEN current_setting('restore_command', true) <> '' END AS restores,
       pg_size_bytes(current_setting('wal_segment_size')) AS segment_size,
       (SELECT coalesce(jsonb_agg(jsonb_build_object(
                   'name', application_name,
                   'address', host(client_addr),
                   'state', state,
                   'sync_state', sync_state,
                   'replay', replay_lsn,
                   'type', (SELECT slot_type FROM pg_replication_slots AS slot
                             WHERE slot.active_pid = client.pid LIMIT 1),
                   'slot', (SELECT slot_name FROM pg_replication_slots AS slot
                             WHERE slot.active_pid = client.pid LIMIT 1))), '[]')
          FROM pg_stat_replication AS client) AS clients,
       (SELECT coalesce(jsonb_agg(jsonb_build_object(
                   'name', slot_name,
                   'active', active,
                   'status', to_jsonb(slot) -> 'wal_status',
                   'retained', pg_wal_lsn_diff(CASE WHEN node.standby
                                                    THEN pg_last_wal_replay_lsn()
                                                    ELSE pg_current_wal_lsn() END,
                                               restart_lsn))), '[]')
          FROM pg_replication_slots AS slot) AS slots,
       pg_size_bytes(current_setting('max_slot_wal_keep_size', true)) AS slot_limit,
       extract(epoch FROM current_setting('recovery_min_apply_delay', true)::interval) AS delay,
       pg_has_role('pg_read_all_stats', 'USAGE') AS sees_all,
       current_setting('synchronous_standby_names') <> '' AS synchronous,
       substring(current_setting('synchronous_standby_names') FROM '([0-9]+) *[(]') AS synchronous_needed,
       (SELECT jsonb_build_object(
                   'sessions', count(*),
                   'longest', extract(epoch FROM clock_timestamp() - min(query_start)))
          FROM pg_stat_activity WHERE wait_event = 'SyncRep') AS waiting_commits,
       sessions.*
FROM node, ({}) AS sessions
)sql";

// Every role sees application_name. That of Patroni may have a second word.
constexpr std::string_view sessions = R"sql(
SELECT count(*) FILTER (WHERE is_druid) AS druid_sessions,
  string_agg(DISTINCT coalesce(host(client_addr), 'localhost'), ',') FILTER (WHERE is_druid)
    AS druid_origins,
  bool_or(is_druid AND upper(left(ltrim(query), 6)) IN ('INSERT', 'UPDATE', 'DELETE'))
    AS has_druid_write,
  count(*) FILTER (WHERE usename <> current_user AND datname IS NOT NULL
                     AND program NOT IN ('Patroni', 'repmgr')) AS other_sessions,
  bool_or(datname IS NOT NULL AND program = 'Patroni') AS has_patroni,
  coalesce(min(datname::text) FILTER (WHERE program = 'repmgr'),
           (SELECT datname::text FROM pg_database WHERE datname = 'repmgr')) AS repmgr_database
FROM (SELECT *, usename = $1 AND application_name <> $2 AS is_druid,
        split_part(application_name, ' ', 1) AS program FROM pg_stat_activity) AS activity
)sql";

constexpr std::string_view least = R"sql(
SELECT current_setting('server_version_num') AS version,
       pg_is_in_recovery() AS in_recovery,
       '' AS system_identifier,
       extract(epoch FROM pg_postmaster_start_time()) AS started,
       host(inet_server_addr()) AS address,
       inet_server_port() AS port,
       sessions.*
FROM ({}) AS sessions
)sql";

// As AWS documents these functions. A writer without logical wal_level refuses
// pg_current_wal_lsn(). But then it has no slots, so the function is not called.
constexpr std::string_view aurora = R"sql(
SELECT least.*,
       (SELECT replica_lag_in_msec FROM aurora_replica_status()
         WHERE server_id = aurora_db_instance_identifier()) AS storage_behind,
       (SELECT coalesce(jsonb_agg(jsonb_build_object(
                   'name', slot_name,
                   'active', active,
                   'status', to_jsonb(slot) -> 'wal_status',
                   'retained', CASE WHEN NOT in_recovery
                                    THEN pg_wal_lsn_diff(pg_current_wal_lsn(), restart_lsn) END)),
               '[]')
          FROM pg_replication_slots AS slot) AS slots
  FROM ({}) AS least
)sql";

}  // namespace

const std::string& statement_of(Extent extent) {
    static const std::string for_whole = fmt::format(whole, sessions);
    static const std::string for_least = fmt::format(least, sessions);
    static const std::string for_aurora = fmt::format(aurora, for_least);
    if (extent == Extent::whole) return for_whole;
    return extent == Extent::least ? for_least : for_aurora;
}

}  // namespace druidwatch::probes::postgresql
