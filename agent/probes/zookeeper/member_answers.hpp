#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "cluster/zookeeper/zookeeper_answers.hpp"

// What a member answers: to four-letter words, and through its AdminServer.

namespace druidwatch::probes::zookeeper {

// Four-letter words

/// Whether a member serves. If it does not, most four-letter words get the text below as their
/// answer.
enum class Serving {
    yes,
    no,  ///< "This ZooKeeper instance is not currently serving requests"
};

/// Checks whether `answer` is an answer to `word`. If the word is not whitelisted, the failure says
/// how to correct that. An empty answer is the failure `closed`: the member has no free
/// connections, is changing its state, or does not know the word.
Result<Serving> parse_serving(std::string_view word, std::string_view answer);

/// True for `imok`. A member answers that even if it does not serve.
Result<bool> parse_ruok(std::string_view answer);

/// Returns "3.8.0" for "3.8.0-${mvngit.commit.id}, built on ...". Empty if there is no such number.
std::string_view version_number(std::string_view version);

/// Reads the answer to `srvr`, which needs no whitelist. It has no number of followers:
///
///     Zookeeper version: 3.8.0-..., built on 2024-12-29 17:54 UTC
///     Zxid: 0x100000005
///     Mode: follower
Result<cluster::ServerState> parse_srvr(std::string_view answer);

/// The most bytes of an answer. `mntr` has about 18 KB, and more with many learners or quotas.
inline constexpr std::size_t mntr_limit = 1 << 20;

/// Reads the answer to `mntr`. After each name there is a tab:
///
///     zk_server_state  leader
///     zk_synced_followers  2
///
/// Works with ZooKeeper 3.4 to 3.9, also with the format of PrometheusMetricsProvider. There is no
/// zxid. If the member does not serve, that is an answer, not a failure.
Result<cluster::ServerState> parse_mntr(std::string_view answer);

// The configuration of the ensemble: in `conf`, in the node /zookeeper/config and in the
// AdminServer

/// Reads the value of a line such as this one. Since 3.6 there may be several addresses, with |
/// between them:
///
///     server.1=zk1:2888:3888:participant;zk1:2181
cluster::ListedServer parse_voter(int id, std::string_view line);

/// Reads the answer to `conf`:
///
///     serverId=1
///     tickTime=2000
///     server.1=127.0.0.1:2888:3888:participant
///
/// A member that does not serve tells nothing: `unavailable`. The answer never tells of an oracle:
/// QuorumOracleMaj of ZooKeeper 3.8 writes itself as an ordinary majority does.
Result<cluster::Membership> parse_conf(std::string_view answer);

/// Reads the data of the node /zookeeper/config. It has the servers and the version, but no
/// member's own id. On a standalone server it is empty.
Result<cluster::Membership> parse_config_node(std::string_view bytes);

// The AdminServer: ZooKeeper's own HTTP server, since 3.5. If the member does not serve, the status
// is still 200, and `error` says why. Only /commands/monitor fails then (HTTP 500, seen in 3.8.0
// and 3.9.3).

/// Reads the answer to /commands/monitor, which has the same figures as `mntr`:
///
///     {"server_state":"follower","quorum_size":3,"outstanding_requests":0}
///
/// If the member does not serve, that is an answer, not a failure. A leader with leaderServes=no
/// tells the truth only here.
Result<cluster::ServerState> parse_admin_monitor(int status, std::string_view body);

/// Reads the answer to /commands/configuration. It has the member's id and its tick, but no
/// servers. A member that does not serve tells nothing: `unavailable`.
///
///     {"server_id":1,"client_port":2181,"tick_time":2000}
Result<cluster::Membership> parse_admin_configuration(int status, std::string_view body);

/// Reads the member's client port from the same answer. It is -1 if the member has only a TLS port.
Result<int> parse_admin_client_port(int status, std::string_view body);

/// Reads the answer to /commands/voting_view, since 3.6. It has only voters, without weights and
/// groups:
///
///     {"current_config":{"1":{"server_addresses":["zk1:2888"],"election_addresses":["zk1:3888"],
///                             "client_address":"zk1:2181","learner_type":"participant"}}}
Result<std::vector<cluster::ListedServer>> parse_admin_voting_view(int status,
                                                                   std::string_view body);

}  // namespace druidwatch::probes::zookeeper
