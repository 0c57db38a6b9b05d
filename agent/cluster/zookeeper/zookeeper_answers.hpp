#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe.hpp>
#include <boost/json/object.hpp>

#include "base/time.hpp"

namespace druidwatch::cluster {

/// A member granted a new session. To create one is a committed write, so it proves a quorum,
/// unless the member is read-only. If members keep local sessions, which are no write, another
/// write was committed in the session.
struct NewSession {
    bool read_only = false;
    /// Granted, but the member answers nothing to our user in it.
    bool wants_authentication = false;

    bool operator==(const NewSession&) const = default;
};
BOOST_DESCRIBE_STRUCT(NewSession, (), (read_only, wants_authentication))

enum class ServerMode {
    leader,
    follower,
    observer,
    standalone,
    read_only,
    not_serving,  ///< "This ZooKeeper instance is not currently serving requests"
};
BOOST_DESCRIBE_ENUM(ServerMode, leader, follower, observer, standalone, read_only, not_serving)

std::string_view name_of(ServerMode mode);

/// The counters of a thread that takes requests from a queue, since the start of the member.
/// ZooKeeper has them since 3.6.
struct QueueCounters {
    std::optional<double> queued{};
    std::optional<double> taken{};

    /// An election drops the requests in the queue, and the counters then differ for ever.
    bool may_have_backlog() const { return queued && taken && *queued - *taken >= 3; }

    bool operator==(const QueueCounters&) const = default;
};
BOOST_DESCRIBE_STRUCT(QueueCounters, (), (queued, taken))

/// What a member tells by `mntr`; or by `srvr` or the AdminServer if `mntr` is not allowed. Only
/// the leader tells the counts.
struct ServerState {
    std::string_view told_by = "mntr";  ///< a literal: "mntr", "srvr", "AdminServer"
    ServerMode mode = ServerMode::not_serving;
    std::string version;                  ///< "3.8.0"; empty when not serving
    std::optional<std::uint64_t> zxid;    ///< not comparable between members while idle
    std::optional<int> quorum_size;       ///< configured voters, not the majority
    std::optional<int> synced_followers;  ///< without the leader
    std::optional<int> synced_non_voting_followers;
    std::optional<double> outstanding_requests;
    std::optional<double> latency_sum;  ///< ms since the member started; with the count, it gives
                                        ///< the mean between two answers
    std::optional<double> latency_count;
    std::optional<double> connections;
    std::optional<int> local_sessions;  ///< sessions that no quorum committed; 3.6 and later

    QueueCounters log_queue{};      ///< of the thread that writes the transaction log
    QueueCounters request_queue{};  ///< of the leader's thread that makes transactions of requests
    /// Transactions after which the member's data had another digest than the leader's.
    std::optional<double> digest_mismatches{};

    bool operator==(const ServerState&) const = default;
};
BOOST_DESCRIBE_STRUCT(ServerState, (),
                      (told_by, mode, version, zxid, quorum_size, synced_followers,
                       synced_non_voting_followers, outstanding_requests, latency_sum,
                       latency_count, connections, local_sessions, log_queue, request_queue,
                       digest_mismatches))

/// Whether the server says that it leads, follows or observes.
bool takes_part(const ServerState& state);

/// Ignores the numbers that change at every poll. `MemberTrends` evaluates some of
/// them.
bool same_meaning(const ServerState& a, const ServerState& b);

/// One server in an ensemble's list.
struct ListedServer {
    int id = 0;
    std::string address;        ///< host:quorumPort:electionPort as configured
    std::string client;         ///< host:port for clients, where the line names it; else empty
    bool participant = true;    ///< false: observer
    std::optional<int> weight;  ///< 1 where not configured
    std::optional<int> group;

    bool operator==(const ListedServer&) const = default;
};
BOOST_DESCRIBE_STRUCT(ListedServer, (), (id, address, client, participant, weight, group))

/// Returns "zk1" for the address "zk1:2888:3888|other:2888:3888".
std::string_view host_of_server(std::string_view address);

/// What a member tells about its ensemble, by `conf` or the AdminServer. The node /zookeeper/config
/// tells servers and version only. `servers` is empty on a standalone or read-only member, and
/// before 3.5.
struct Membership {
    static constexpr int nobody = -1;

    int server_id = nobody;
    milliseconds tick_time{2s};
    int sync_limit = 5;  ///< ticks
    std::vector<ListedServer> servers;
    std::optional<std::uint64_t> version;  ///< grows with every reconfiguration
    /// The member grants a session timeout between these two, whatever a client asks for.
    std::optional<milliseconds> min_session_timeout{};
    std::optional<milliseconds> max_session_timeout{};

    bool operator==(const Membership&) const = default;
};
BOOST_DESCRIBE_STRUCT(Membership, (),
                      (server_id, tick_time, sync_limit, servers, version, min_session_timeout,
                       max_session_timeout))

/// When a znode was created. These values never change. Both are 0 if the node does not exist, and
/// for the root.
struct NodeCreation {
    std::int64_t czxid = 0;  ///< of the transaction that created it
    std::int64_t ctime = 0;  ///< ms since 1970

    bool operator==(const NodeCreation&) const = default;
};
BOOST_DESCRIBE_STRUCT(NodeCreation, (), (czxid, ctime))

/// One child of a leader latch. The child with the lowest sequence leads.
struct Contender {
    std::string znode;       ///< _c_<uuid>-latch-0000000005
    std::uint64_t sequence;  ///< restarts at 0 when Druid's container node was deleted
    std::string url;         ///< http://host:port, as the master wrote it
    std::int64_t owner;      ///< session id

    bool operator==(const Contender&) const = default;
};
BOOST_DESCRIBE_STRUCT(Contender, (), (znode, sequence, url, owner))

/// The children of a latch by ascending sequence; empty if the latch has none or does not exist.
struct Latch {
    std::vector<Contender> contenders;
    std::string read_through;  ///< host:port of the member that was asked
    std::string path{};        ///< the znode that was read

    bool operator==(const Latch&) const = default;
};
BOOST_DESCRIBE_STRUCT(Latch, (), (contenders, read_through, path))

bool same_meaning(const Latch& a, const Latch& b);

/// One Druid process as it announces itself.
struct Announcement {
    std::string role;  ///< COORDINATOR, OVERLORD, BROKER, ROUTER, ...
    std::string host;
    int plaintext_port = -1;
    int tls_port = -1;
    std::string service;
    /// Since Druid 39, a process behind a sidecar calls itself by `advertisedPlaintextPort`.
    int advertised_port = -1;
    /// When the process started. Only ZooKeeper's announcements have it, since Druid 27.
    std::optional<WallTime> started{};

    /// Those that it does not have are -1.
    std::array<int, 3> ports() const { return {tls_port, plaintext_port, advertised_port}; }
    bool has_port(int port) const { return std::ranges::count(ports(), port) > 0; }
    bool operator==(const Announcement&) const = default;
};
BOOST_DESCRIBE_STRUCT(Announcement, (),
                      (role, host, plaintext_port, tls_port, service, advertised_port, started))

/// Reads a process as Druid writes it in ZooKeeper, in Kubernetes and in the Coordinator's list:
///
///     {"service":"druid/broker","host":"broker1","plaintextPort":8082,"tlsPort":-1}
Announcement announcement_of(std::string role, const boost::json::object& node);

struct Announcements {
    std::vector<Announcement> processes;
    std::string read_through;
    bool whole = true;  ///< false: a process that is not in the list may run all the same
    /// Whether ZooKeeper has a folder of announcements. These stay when all processes have died, so
    /// they show that `base_path` is right.
    bool has_folders = false;
    std::string unreadable{};  ///< the first announcement that was not understood, and why

    bool operator==(const Announcements&) const = default;
};
BOOST_DESCRIBE_STRUCT(Announcements, (), (processes, read_through, whole, has_folders, unreadable))

bool same_meaning(const Announcements& a, const Announcements& b);

}  // namespace druidwatch::cluster
