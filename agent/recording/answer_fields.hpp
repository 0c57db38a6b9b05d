#pragma once

#include <boost/describe.hpp>

#include "cluster/database_state.hpp"
#include "cluster/druid_answers.hpp"
#include "cluster/druid_view.hpp"
#include "cluster/observation.hpp"
#include "cluster/zookeeper_answers.hpp"

// The fields of everything that a server can answer, so that `json_of` and `read_json` can go over
// them. The names are in recordings, which every later release must read: never rename one, and do
// not use the name of a removed one again. A test finds fields that are missing here.

namespace druidwatch {

BOOST_DESCRIBE_ENUM(Reason, refused, unreachable, timed_out, reset, closed, exhausted, starting_up,
                    tls, authentication, not_allowed, unavailable, protocol, too_large)
BOOST_DESCRIBE_STRUCT(Failure, (), (reason, attempted, target, answer, http_status, was_accepted))

}  // namespace druidwatch

namespace druidwatch::cluster {

BOOST_DESCRIBE_ENUM(Trigger, poll, watch, connection_closed, word_of_another)

// ZooKeeper
BOOST_DESCRIBE_ENUM(ServerMode, leader, follower, observer, standalone, read_only, not_serving)
BOOST_DESCRIBE_STRUCT(NewSession, (), (read_only, wants_authentication))
BOOST_DESCRIBE_STRUCT(ServerState, (),
                      (told_by, mode, version, zxid, quorum_size, synced_followers,
                       synced_non_voting_followers, outstanding_requests, latency_sum,
                       latency_count, connections, local_sessions))
BOOST_DESCRIBE_STRUCT(ListedServer, (), (id, address, client, participant, weight, group))
BOOST_DESCRIBE_STRUCT(Membership, (), (server_id, tick_time, sync_limit, servers, version))
BOOST_DESCRIBE_STRUCT(NodeCreation, (), (czxid, ctime))
BOOST_DESCRIBE_STRUCT(Contender, (), (znode, sequence, url, owner))
BOOST_DESCRIBE_STRUCT(Latch, (), (contenders, read_through, path))
BOOST_DESCRIBE_STRUCT(Announcement, (), (role, host, plaintext_port, tls_port, service))
BOOST_DESCRIBE_STRUCT(Announcements, (), (processes, read_through, whole, has_folders, unreadable))

// Druid
BOOST_DESCRIBE_ENUM(Role, coordinator, overlord)
BOOST_DESCRIBE_STRUCT(NamedLeader, (), (url))
BOOST_DESCRIBE_ENUM(LeaderRequest::Fate, answered, redirected, nowhere)
BOOST_DESCRIBE_STRUCT(LeaderRequest, (), (fate, location))
BOOST_DESCRIBE_STRUCT(DutyGroup, (), (name, period, last_run_end, usual_distance, paused))
BOOST_DESCRIBE_STRUCT(Duties, (), (groups, are_listed))
BOOST_DESCRIBE_STRUCT(DruidProperties, (),
                      (session_timeout, zookeeper, base_path, connect_uri, storage_type,
                       tables_base, discovery, time_zone, start_delay, coordinator_path, host,
                       plaintext_port, tls_port, has_tls, database_user))
BOOST_DESCRIBE_STRUCT(BrokerSettings, (), (service, watches_all))
BOOST_DESCRIBE_STRUCT(ServersSeen, (), (historicals, empty, brokers))
BOOST_DESCRIBE_STRUCT(AnsweredBy, (), (broker))
BOOST_DESCRIBE_ENUM(QueryResult, answered, sql_off, not_found)
BOOST_DESCRIBE_STRUCT(RouterBrokers::Service, (), (name, brokers))
BOOST_DESCRIBE_STRUCT(RouterBrokers, (), (services))
BOOST_DESCRIBE_STRUCT(UnresolvedName, (), (tier, node, error, is_certain))

// the metadata store
BOOST_DESCRIBE_ENUM(Product, postgresql, mysql, mariadb)
BOOST_DESCRIBE_STRUCT(Channel, (),
                      (name, receives, is_new, applies, paused, status, timeline, last_message_age,
                       behind, source_host, source_port, client_name, slot))
BOOST_DESCRIBE_STRUCT(ReplicationClient, (), (name, address, slot, state, sync_state, replay))
BOOST_DESCRIBE_STRUCT(Slot, (), (name, active, lost, retained))
BOOST_DESCRIBE_STRUCT(SynchronousCommits, (),
                      (configured, waiting, longest_wait, acknowledging, acknowledged, degraded))
BOOST_DESCRIBE_STRUCT(Group, (),
                      (id, view, size, reachable, quorum, multi_primary, state, name, members,
                       writes_alone))
BOOST_DESCRIBE_STRUCT(DatabaseState, (),
                      (product, version, standby, writable, lineage, identity, timeline, address,
                       current, received, replayed, executed, applied, written, errant, channels,
                       stopped_channels, delay, restored_segment, clients, slots, slot_limit,
                       synchronous, group, flow_paused, hidden, druid_sessions, hidden_sessions,
                       may_have_clients))

}  // namespace druidwatch::cluster
