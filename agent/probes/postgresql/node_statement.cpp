#include "probes/postgresql/node_statement.hpp"

#include <array>

#include <fmt/format.h>

namespace druidwatch::probes::postgresql {

namespace {

// These statements call the functions behind views such as pg_stat_activity. PostgreSQL needs more
// time to plan the joins in those views than for all the rest.

constexpr std::string_view identity = R"sql(
       current_setting('server_version_num') AS version,
       standby AS in_recovery,
       extract(epoch FROM pg_postmaster_start_time()) AS started,
       host(inet_server_addr()) AS address,
       inet_server_port() AS port,
       host(inet_client_addr()) AS agent_origin,
       pg_backend_pid() AS process
)sql";

// transaction_read_only is misleading if our own role has a default. So only a default for the
// whole server or database counts. The list of all settings is expensive.
constexpr std::string_view role = R"sql(
       CASE WHEN current_setting('default_transaction_read_only') = 'on'
            THEN EXISTS (SELECT FROM pg_show_all_settings()
                          WHERE name = 'default_transaction_read_only'
                            AND source IN ('configuration file', 'command line', 'database'))
       END AS read_only,
       (pg_control_system()).system_identifier
)sql";

// Columns that are newer than PostgreSQL 10 (sender_host and sender_port: 11) are read from the
// row's JSON, so that one text works with all versions. The timeline is the live one, because
// pg_control_checkpoint still had the old one 43 s after a promotion (PostgreSQL 15).
constexpr std::string_view whole = R"sql(
SELECT {}, {},
       CASE WHEN NOT standby
            THEN ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int
            WHEN receiver.latest_end_lsn IS NOT NULL THEN receiver.received_tli
            ELSE (pg_control_recovery()).min_recovery_end_timeline
       END AS timeline,
       CASE WHEN NOT standby THEN pg_current_wal_lsn() END AS current,
       pg_last_wal_receive_lsn() AS received,
       pg_last_wal_replay_lsn() AS replayed,
       CASE WHEN standby THEN pg_is_wal_replay_paused() END AS replay_paused,
       CASE WHEN receiver.pid IS NOT NULL THEN json_build_object(
                   'status', status,
                   'timeline', received_tli,
                   'age', extract(epoch FROM clock_timestamp() - last_msg_receipt_time),
                   'receiver_age', (SELECT extract(epoch FROM clock_timestamp() - backend_start)
                               FROM pg_stat_get_activity(receiver.pid)),
                   'wal_receiver_timeout', extract(epoch FROM current_setting('wal_receiver_timeout')::interval),
                   'host', to_json(receiver) -> 'sender_host',
                   'port', to_json(receiver) -> 'sender_port',
                   'slot', slot_name,
                   'name', coalesce(substring(conninfo FROM '(?:^| )application_name=([^ ]+)'),
                                    substring(conninfo FROM 'fallback_application_name=([^ ]+)')))
       END AS receiver,
       CASE WHEN standby THEN current_setting('restore_command', true) <> '' END AS restores,
       pg_size_bytes(current_setting('wal_segment_size')) AS segment_size,
       to_json(ARRAY(SELECT json_build_object(
                   'name', application_name,
                   'address', host(client_addr),
                   'state', sender.state,
                   'sync_state', sync_state,
                   'replay', replay_lsn,
                   'type', slot_type,
                   'slot', slot_name)
          FROM pg_stat_get_wal_senders() AS sender
               CROSS JOIN pg_stat_get_activity(sender.pid)
               LEFT JOIN LATERAL (SELECT slot_type, slot_name FROM pg_get_replication_slots()
                                   WHERE active_pid = sender.pid LIMIT 1) AS slot ON true)) AS clients,
       to_json(ARRAY(SELECT json_build_object(
                   'name', slot_name,
                   'active', active,
                   'status', to_json(slot) -> 'wal_status',
                   'retained', CASE WHEN standby THEN pg_last_wal_replay_lsn()
                                    ELSE pg_current_wal_lsn() END - restart_lsn)
          FROM pg_get_replication_slots() AS slot)) AS slots,
       pg_size_bytes(current_setting('max_slot_wal_keep_size', true)) AS slot_limit,
       extract(epoch FROM current_setting('recovery_min_apply_delay', true)::interval) AS delay,
       current_setting('synchronous_standby_names') <> '' AS synchronous,
       substring(current_setting('synchronous_standby_names') FROM '([0-9]+) *[(]') AS synchronous_needed,
       sessions.*
FROM pg_is_in_recovery() AS standby, pg_stat_get_wal_receiver() AS receiver, ({}) AS sessions
)sql";

// Every role sees application_name. That of Patroni may have a second word.
constexpr std::string_view sessions = R"sql(
SELECT *, to_regrole(quote_ident($1)) IS NOT NULL AS has_druid_user,
  pg_has_role(to_regrole('pg_read_all_stats')::oid, 'USAGE') AS sees_all,
  (SELECT datname FROM pg_database WHERE coalesce(oid = repmgr_oid, datname = 'repmgr'))
    AS repmgr_database
FROM (
  SELECT count(*) FILTER (WHERE is_druid) AS druid_sessions,
    string_agg(DISTINCT coalesce(host(client_addr), 'localhost'), ',') FILTER (WHERE is_druid)
      AS druid_origins,
    bool_or(is_druid AND upper(left(ltrim(query), 6)) IN ('INSERT', 'UPDATE', 'DELETE'))
      AS has_druid_write,
    extract(epoch FROM now() - min(query_start) FILTER (
      WHERE is_druid AND state = 'active' AND wait_event_type IS DISTINCT FROM 'Client'))
      AS oldest_waiting,
    json_build_object(
      'sessions', count(*) FILTER (WHERE wait_event = 'SyncRep'),
      'longest', extract(epoch FROM now() - min(query_start) FILTER (WHERE wait_event = 'SyncRep')))
      AS waiting_commits,
    count(*) FILTER (WHERE pg_get_userbyid(usesysid) <> current_user
                       AND program NOT IN ('Patroni', 'repmgr')) AS other_sessions,
    bool_or(program = 'Patroni') AS has_patroni,
    min(datid) FILTER (WHERE program = 'repmgr') AS repmgr_oid
  FROM (SELECT *, pg_get_userbyid(usesysid) = $1::text AND application_name <> $2 AS is_druid,
          split_part(application_name, ' ', 1) AS program
          FROM pg_stat_get_activity(NULL) WHERE datid IS NOT NULL) AS activity) AS counted
)sql";

constexpr std::string_view least = R"sql(
SELECT {}, '' AS system_identifier, sessions.* FROM pg_is_in_recovery() AS standby, ({}) AS sessions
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
    static const std::array<std::string, 4> all{
        fmt::format(whole, identity, role, sessions),
        fmt::format(aurora, fmt::format(least, identity, sessions)),
        fmt::format(least, identity, sessions),
        fmt::format("SELECT {}, {} FROM pg_is_in_recovery() AS standby", identity, role)};
    return all.at(static_cast<std::size_t>(extent));
}

}  // namespace druidwatch::probes::postgresql
