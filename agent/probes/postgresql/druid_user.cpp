#include "probes/postgresql/druid_user.hpp"

#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"

namespace druidwatch::probes::postgresql {

using cluster::WaitingStatement;

namespace {

// A statement that reads files, or sleeps on purpose, works. pg_blocking_pids() stops all locking
// for a moment, so it is called only for the listed statements. PostgreSQL 10 has no wait event for
// the fsync of a commit.
constexpr std::string_view waiting_statements = R"sql(
SELECT pid, verb, age, coalesce(wait_event_type || ' ' || wait_event, 'IO or CPU') AS reason,
       wait_event_type <> 'Lock' AND query !~* '^\s*(commit|insert.*values)' AS may_be_working,
       CASE WHEN wait_event_type = 'Lock' THEN
         (SELECT format('session %s of the user %s (%s)', pid, pg_get_userbyid(usesysid),
                        concat_ws(', ', nullif(application_name, ''), state))
            FROM pg_stat_get_activity(coalesce((pg_blocking_pids(waiting.pid))[1], 0)))
       END AS blocker
FROM (SELECT * FROM pg_stat_get_activity(NULL),
               upper(substring(query FROM '^\s*([A-Za-z]+)')) AS verb,
               date_part('epoch', now() - query_start) AS age
       WHERE pg_get_userbyid(usesysid) = $1 AND application_name <> $2 AND state = 'active'
         AND age >= {}
         AND coalesce(wait_event_type NOT IN ('Client', 'Timeout')
                      AND wait_event !~ 'Read|Prefetch|Buf[Ff]ile|Aio', verb = 'COMMIT')
         AND (verb IN ('INSERT', 'UPDATE', 'DELETE', 'MERGE', 'BEGIN', 'COMMIT')
              OR verb = 'SELECT' AND wait_event_type = 'Lock' AND query ~* '{}')
       ORDER BY age DESC LIMIT {}) AS waiting
)sql";

// A database may have the tables of several clusters, with other prefixes or in other schemas. So
// rights are missing only if the user can write to none of these sets. The user may also change to
// another role at its login. If all of its sessions are in other databases, these are not its
// tables. An INSERT also needs the sequence that gives the row its id, and a grant on the table
// does not include that sequence.
constexpr std::string_view account_of_user = R"sql(
WITH sessions AS (SELECT datid, client_addr, state, query_start, backend_start
                    FROM pg_stat_get_activity(NULL)
                   WHERE pg_get_userbyid(usesysid) = $1 AND application_name <> $2),
     roles AS (SELECT oid FROM pg_roles WHERE pg_has_role($1, oid, 'MEMBER')),
     sets AS (SELECT DISTINCT relnamespace, substring(relname FROM '.*_') AS prefix FROM pg_class
               WHERE relname = 'druid_segments' OR relname LIKE '%\_tasklocks'),
     needed(suffix, action) AS (VALUES
       ('segments', 'SELECT'), ('segments', 'INSERT'), ('segments', 'UPDATE'),
       ('tasks', 'SELECT'), ('tasks', 'INSERT'), ('tasks', 'UPDATE'),
       ('tasklocks', 'INSERT'), ('tasklocks', 'DELETE'), ('pendingsegments', 'INSERT'),
       ('datasource', 'UPDATE'), ('supervisors', 'INSERT'), ('rules', 'INSERT'),
       ('config', 'UPDATE'))
SELECT (SELECT nullif(rolconnlimit, -1) FROM pg_roles WHERE rolname = $1 AND NOT rolsuper)
         AS connection_limit,
       (SELECT array_to_string(ARRAY(
                 SELECT lacks.what
                   FROM needed JOIN pg_class ON relname = (prefix || suffix)::name, LATERAL (
                     SELECT action || ' on ' || relname FROM roles
                     HAVING NOT bool_or(has_table_privilege(roles.oid, pg_class.oid, action)
                                    AND has_schema_privilege(roles.oid, relnamespace, 'USAGE'))
                     UNION ALL
                     SELECT 'USAGE on the sequence ' || seqrelid::regclass
                       FROM pg_attrdef
                            JOIN pg_depend ON classid = 'pg_attrdef'::regclass
                                          AND objid = pg_attrdef.oid
                            JOIN pg_sequence ON seqrelid = refobjid, roles
                      WHERE action = 'INSERT' AND adrelid = pg_class.oid GROUP BY seqrelid
                     HAVING NOT bool_or(has_sequence_privilege(roles.oid, seqrelid, 'USAGE, UPDATE'))
                     ) AS lacks(what)
                  WHERE relnamespace = sets.relnamespace
                  ORDER BY suffix <> 'segments', 1), ', ')
          FROM sets
         WHERE (SELECT bool_or(datname = current_database())
                  FROM sessions JOIN pg_database ON datid = pg_database.oid) IS NOT false
         ORDER BY 1 LIMIT 1) AS missing_rights,
       (SELECT json_object_agg(host, idle)
          FROM (SELECT coalesce(host(client_addr), 'localhost') AS host,
                       min(CASE WHEN state = 'active' THEN 0
                                ELSE date_part('epoch', now() - greatest(query_start, backend_start))
                           END) AS idle
                  FROM sessions WHERE state <> 'disabled' GROUP BY 1) AS hosts) AS activity
)sql";

}  // namespace

const std::string& waits_statement() {
    static const auto text =
        fmt::format(waiting_statements, WaitingStatement::least_age.count(),
                    WaitingStatement::tables_of_druid, WaitingStatement::most_listed);
    return text;
}

std::vector<WaitingStatement> parse_waits(const net::Rows& rows) {
    std::vector<WaitingStatement> waits;
    for (std::size_t row = 0; row < std::min(rows.size(), WaitingStatement::most_listed); ++row) {
        const auto text = [&](std::string_view column) {
            return rows.at(row, column).value_or("");
        };
        waits.push_back({.session = to_integer<std::int64_t>(text("pid")).value_or(0),
                         .verb = excerpt(text("verb")),
                         .age = to_finite(text("age")).value_or(0),
                         .reason = excerpt(text("reason")),
                         .blocker = excerpt(text("blocker")),
                         .may_be_working = text("may_be_working") == "t"});
        auto& reason = waits.back().reason;
        if (reason.starts_with("IO ") || reason.starts_with("LWLock WAL"))
            reason += " (the disk may hang)";
    }
    return waits;
}

const std::string& account_statement() {
    static const std::string text(account_of_user);
    return text;
}

void take_account(cluster::DatabaseState& state, const net::Rows& rows) {
    constexpr std::size_t longest_list = 400;
    const auto missing = rows.at(0, "missing_rights");
    state.shows_rights = missing.has_value();
    state.missing_rights = excerpt(missing.value_or(""), longest_list);
    state.connection_limit = to_integer<int>(rows.at(0, "connection_limit").value_or(""));
}

std::vector<cluster::OriginActivity> parse_activity(const net::Rows& rows) {
    const auto document = parse_json(rows.at(0, "activity").value_or(""));
    std::vector<cluster::OriginActivity> all;
    if (!document.is_object()) return all;
    for (const auto& [host, idle] : document.get_object()) {
        if (idle.is_number()) all.push_back({excerpt(host), idle.to_number<double>()});
    }
    return all;
}

}  // namespace druidwatch::probes::postgresql
