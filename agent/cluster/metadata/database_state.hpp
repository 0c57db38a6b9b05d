#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

#include "base/result.hpp"
#include "base/time.hpp"
#include "cluster/log_positions.hpp"
#include "cluster/metadata/gtid_set.hpp"

namespace druidwatch::cluster {

enum class Product { postgresql, mysql, mariadb };
BOOST_DESCRIBE_ENUM(Product, postgresql, mysql, mariadb)

/// What a standby tells about one stream of changes that it receives and applies. PostgreSQL has
/// one stream, MySQL and MariaDB have one per channel.
struct Channel {
    std::string name;       ///< empty if there is only one
    bool receives = false;  ///< PostgreSQL: streaming; MySQL: the I/O thread runs and is connected
    bool is_new = false;    ///< PostgreSQL: it has just started, so its source may still refuse it
    bool applies = true;    ///< MySQL: the SQL thread runs
    bool paused = false;    ///< PostgreSQL: replay is paused until a person resumes it
    std::string status;  ///< in the server's words: "streaming", "waiting", "1236: Got fatal error"
    int timeline = 0;    ///< PostgreSQL only
    /// Seconds; while the source is idle, it grows to 30 and starts again.
    std::optional<double> last_message_age;
    /// MySQL: Seconds_Behind_Source, which compares the clocks of both servers.
    std::optional<seconds> behind;
    std::string source_host;
    int source_port = 0;
    std::string client_name;  ///< PostgreSQL: the application_name that it has at its source
    std::string slot;         ///< PostgreSQL: the replication slot that it reads at its source

    /// The `status` of a standby of PostgreSQL that has no receiver.
    static constexpr std::string_view no_receiver = "not receiving";
    /// The `status` of MySQL and MariaDB if the I/O thread does not run and has no error.
    static constexpr std::string_view stopped = "stopped";
    /// The `name` of the channel of a reader of Aurora.
    static constexpr std::string_view storage = "aurora";
    /// Whether a person has stopped it. If it stops by itself, it has an error.
    bool is_stopped() const { return !receives && status == stopped; }

    bool operator==(const Channel&) const = default;
};
BOOST_DESCRIBE_STRUCT(Channel, (),
                      (name, receives, is_new, applies, paused, status, timeline, last_message_age,
                       behind, source_host, source_port, client_name, slot))

/// The channel of a reader of Aurora, which reads what the writer has stored. `behind`: seconds;
/// less than 0 if that is unknown.
Channel shared_storage(double behind);

/// What a PostgreSQL server tells about one client that it streams its log to. The client is a
/// standby, or a program that only reads the log, such as pg_receivewal.
struct ReplicationClient {
    std::string name;  ///< application_name
    std::string address;
    std::string slot;        ///< the replication slot that it reads
    std::string state;       ///< streaming, catchup, startup, backup
    std::string sync_state;  ///< async, potential, sync, quorum
    std::optional<LogPosition> replay;
    bool is_logical = false;  ///< a subscriber, such as Debezium

    /// A program that only copies the log replays nothing.
    bool is_standby() const { return replay && !is_logical; }

    bool operator==(const ReplicationClient&) const = default;
};
BOOST_DESCRIBE_STRUCT(ReplicationClient, (),
                      (name, address, slot, state, sync_state, replay, is_logical))

/// A replication slot of PostgreSQL.
struct Slot {
    std::string name;
    bool active = false;
    bool lost = false;                     ///< the server has removed log that the slot should keep
    std::optional<std::int64_t> retained;  ///< bytes of log that the slot keeps; nullopt: none yet

    bool operator==(const Slot&) const = default;
};
BOOST_DESCRIBE_STRUCT(Slot, (), (name, active, lost, retained))

/// How commits wait for standbys: by PostgreSQL's synchronous_standby_names, or by MySQL's
/// semi-synchronous replication.
struct SynchronousCommits {
    bool configured = false;
    int waiting = 0;  ///< sessions that wait for a standby now
    /// Seconds, of these sessions; for MySQL measured by our polls.
    std::optional<double> longest_wait;
    std::optional<int> acknowledging;           ///< standbys that could acknowledge a commit
    std::optional<std::uint64_t> acknowledged;  ///< MySQL: commits that a replica has acknowledged
    bool degraded = false;  ///< MySQL: the wait timed out, so it commits without waiting
    int needed = 1;         ///< PostgreSQL: for how many standbys a commit waits

    /// On a busy primary some session always waits for a moment, so only 5 s and more count.
    bool wait_is_long() const { return longest_wait.value_or(0) >= 5; }

    bool operator==(const SynchronousCommits&) const = default;
};
BOOST_DESCRIBE_STRUCT(SynchronousCommits, (),
                      (configured, waiting, longest_wait, acknowledging, acknowledged, degraded,
                       needed))

/// What one node tells about its group, whose nodes decide together who may write: MySQL's Group
/// Replication, or Galera.
struct Group {
    std::string id;     ///< the group's name, or the UUID of Galera's cluster state
    std::string view;   ///< changes with every change of membership
    int size = 0;       ///< members that this node sees, itself included
    int reachable = 0;  ///< how many of them it reaches
    bool quorum = false;
    bool multi_primary = false;  ///< every member may write
    std::string state;  ///< of this node: ONLINE, RECOVERING, ERROR; Synced, Donor, Initialized
    std::string name;   ///< this node's name in `members`; empty if it does not tell it
    std::vector<std::string> members;  ///< the members that this node reaches, itself included
    bool writes_alone = false;         ///< MySQL: it has not joined the group, and accepts writes

    /// MySQL: whether Group Replication does not run on this node.
    bool is_offline() const { return state == "OFFLINE"; }

    bool operator==(const Group&) const = default;
};
BOOST_DESCRIBE_STRUCT(Group, (),
                      (id, view, size, reachable, quorum, multi_primary, state, name, members,
                       writes_alone))

/// Where a session comes from, as the server sees it.
struct SessionOrigin {
    std::string host;  ///< "localhost" for a Unix socket, or if the agent may not see it

    bool operator==(const SessionOrigin&) const = default;
};
BOOST_DESCRIBE_STRUCT(SessionOrigin, (), (host))

/// Reads "10.1.2.3,master2.example".
std::vector<SessionOrigin> parse_origins(std::string_view hosts);

/// When Druid's user last sent a statement from one host.
struct OriginActivity {
    std::string host;
    double idle = 0;  ///< seconds ago; 0 while a statement runs

    bool operator==(const OriginActivity&) const = default;
};
BOOST_DESCRIBE_STRUCT(OriginActivity, (), (host, idle))

/// A statement of Druid's user that waits now: a write, a commit, or a read of a locked table of
/// Druid. Such a read counts because most transactions of Druid read before they write.
struct WaitingStatement {
    /// The agent asks only about statements of this age, and about the oldest few.
    static constexpr seconds least_age{2};
    static constexpr std::size_t most_listed = 5;
    /// A regular expression for the statement. The prefix of the tables is a setting of Druid.
    static constexpr std::string_view tables_of_druid =
        "_(segments|pendingsegments|tasks|tasklocks|datasource|supervisors)";

    std::int64_t session = 0;
    std::string verb;       ///< "INSERT". The rest of a statement may contain secrets
    double age = 0;         ///< seconds since the statement began
    std::string reason;     ///< in the server's words: "IO WALSync", "Waiting for backup lock"
    std::string blocker{};  ///< "session 4711 of the user backup"; empty if the server shows none
    /// It may change many rows, and so wait for the disk again and again while it works.
    bool may_be_working = false;

    bool operator==(const WaitingStatement&) const = default;
};
BOOST_DESCRIBE_STRUCT(WaitingStatement, (), (session, verb, age, reason, blocker, may_be_working))

/// The answer of one database node to the agent's node statement.
///
/// One type serves PostgreSQL, MySQL and MariaDB. A primary's position is counted in bytes of log
/// or in transactions. In both cases, lag is the age of the oldest change that a standby has not
/// reached.
struct DatabaseState {
    Product product = Product::postgresql;
    std::string version;   ///< "15.18", "10.11.19"
    bool standby = false;  ///< in recovery, or a replica of another server
    bool writable = false;
    std::string lineage;   ///< PostgreSQL's system identifier, or the group's id; empty if not told
    std::string identity;  ///< identifies this server, also if it is asked through a proxy
    int timeline = 0;      ///< PostgreSQL only
    std::string address;   ///< the address that the server says it listens on

    std::optional<LogPosition> current;  ///< PostgreSQL: where a primary's log ends
    /// PostgreSQL: up to where a standby has received the log. On a promoted server: where its
    /// timeline began.
    std::optional<LogPosition> received;
    std::optional<LogPosition> replayed;  ///< PostgreSQL: up to where a standby has applied the log
    std::optional<GtidSet> executed;      ///< MySQL with GTIDs
    std::optional<GtidPosition> applied;  ///< MariaDB: the transactions that it executed or applied
    std::optional<GtidPosition> written{};  ///< MariaDB: the last transactions that it wrote itself
    std::string errant;                     ///< transactions that it has and no source has, as text

    std::vector<Channel> channels;
    /// MySQL: channels of a server that accepts writes whose threads are stopped without an error.
    /// The server was promoted, or a person has paused its replication. If the agent takes it for a
    /// replica, `channels` has them, too.
    std::vector<Channel> stopped_channels{};
    /// How long a standby waits on purpose before it applies a change.
    std::optional<seconds> delay;
    /// For a PostgreSQL standby that does not stream but restores its log from an archive: the size
    /// of a segment in bytes. An archive has whole segments only.
    std::optional<std::int64_t> restored_segment;
    std::vector<ReplicationClient> clients;
    std::vector<Slot> slots;
    std::optional<std::int64_t> slot_limit;  ///< max_slot_wal_keep_size, bytes
    std::optional<SynchronousCommits> synchronous;
    std::optional<Group> group;
    /// Galera: how long flow control has stopped commits, in all since the server started. One
    /// member that can't apply them stops those of all members.
    std::optional<std::chrono::nanoseconds> flow_paused{};

    /// Why the agent may not see replication, mostly because a grant is missing; else empty.
    std::string hidden;
    /// Sessions of Druid's user; nullopt if the agent may not see them.
    std::optional<int> druid_sessions;
    std::string hidden_sessions;  ///< why it may not see them; else empty
    /// False if only the agent and the failover manager have a session with a database.
    bool may_have_clients = false;
    std::vector<SessionOrigin> druid_origins{};
    bool has_druid_write = false;  ///< PostgreSQL: the last statement of such a session writes

    std::string agent_origin{};  ///< where the agent's own session comes from

    // About Druid's user, if the server accepts writes.

    bool shows_waits = false;
    std::vector<WaitingStatement> waits{};
    std::vector<OriginActivity> activity{};  ///< most answers lack it, because it is asked rarely
    bool shows_rights = false;     ///< PostgreSQL: the agent's database has Druid's tables
    std::string missing_rights{};  ///< "INSERT on druid_segments, UPDATE on druid_tasks"
    std::optional<int> connection_limit{};
    std::string full_disk{};  ///< the server's error, if it has lately found no room; else empty

    bool has_patroni_session = false;
    std::string repmgr_database{};  ///< empty if nothing shows repmgr

    bool is_read_only_on = false;  ///< MySQL, MariaDB: nothing but read_only keeps it from writing
    std::optional<int> binlog_readers{};  ///< MySQL, MariaDB: its threads that send the binary log

    bool operator==(const DatabaseState&) const = default;
};
BOOST_DESCRIBE_STRUCT(DatabaseState, (),
                      (product, version, standby, writable, lineage, identity, timeline, address,
                       current, received, replayed, executed, applied, written, errant, channels,
                       stopped_channels, delay, restored_segment, clients, slots, slot_limit,
                       synchronous, group, flow_paused, hidden, druid_sessions, hidden_sessions,
                       may_have_clients, druid_origins, has_druid_write, has_patroni_session,
                       repmgr_database, is_read_only_on, binlog_readers, agent_origin, shows_waits,
                       waits, activity, shows_rights, missing_rights, connection_limit, full_disk))

/// Whether both answers come from one server that has two names. PostgreSQL's identity is the
/// lineage and the start time. Where a role may not read the lineage, the time must be enough.
inline bool is_same_server(const DatabaseState& a, const DatabaseState& b) {
    if (a.identity.empty() || b.identity.empty()) return false;
    if (a.identity.starts_with('/')) return b.identity.ends_with(a.identity);
    return a.identity == b.identity ||
           (b.identity.starts_with('/') && a.identity.ends_with(b.identity));
}

/// Whether this server has a source and receives changes on all of its channels.
inline bool is_streaming(const DatabaseState& state) {
    return state.standby && !state.channels.empty() &&
           std::ranges::all_of(state.channels, &Channel::receives);
}

/// Whether this server reads what its writer has stored, as in Aurora. Nobody streams to it.
inline bool shares_storage(const DatabaseState& state) {
    return !state.channels.empty() && state.channels.front().name == Channel::storage;
}

/// Whether this server may be a primary although the agent takes it for a replica. It accepts
/// writes, and its replication is stopped. Druid uses it, or nobody sees whether Druid does.
inline bool may_be_promoted(const DatabaseState& state) {
    return !state.writable && !state.group && !state.stopped_channels.empty() &&
           state.druid_sessions != 0;
}

/// Whether this is a primary of PostgreSQL with default_transaction_read_only=on.
inline bool is_made_read_only(const DatabaseState& state) {
    return state.product == Product::postgresql && !state.standby && !state.writable;
}

/// Whether it is not known if commits wait. PostgreSQL shows that only to users with a grant, and
/// MySQL to all.
inline bool hides_commits(const DatabaseState& state) {
    return state.product == Product::postgresql && !state.hidden.empty();
}

/// Whether PostgreSQL itself has refused a login because it starts up or shuts down. Both have the
/// same code. If an older session still answers, the server is in a smart shutdown.
inline bool may_be_shutdown(const Failure& failure) { return failure.answer.starts_with("57P03"); }

/// The client of `source` that is `standby`; nullptr if `source` has no such client.
const ReplicationClient* find_client(const DatabaseState& source, const DatabaseState& standby);

/// Ignores log positions and ages, because they change at every poll. `Lag` tells what they mean.
bool same_meaning(const DatabaseState& a, const DatabaseState& b);

}  // namespace druidwatch::cluster
