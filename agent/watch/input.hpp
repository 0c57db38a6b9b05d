#pragma once

#include <variant>

#include "alerting/peer_verdicts.hpp"
#include "cluster/data/size_history.hpp"
#include "cluster/discovery/node_list.hpp"
#include "cluster/discovery/server_list.hpp"
#include "cluster/ingestion/arrivals.hpp"
#include "cluster/known_spares.hpp"
#include "cluster/named_queries/named_query.hpp"
#include "cluster/peer_reach.hpp"

namespace druidwatch::watch {

/// A name or address that leads to the same host as another one.
struct HostAlias {
    std::string host;
    std::string same_as;
};
BOOST_DESCRIBE_STRUCT(HostAlias, (), (host, same_as))

/// What name look-ups say about the hosts of all nodes.
struct HostNames {
    std::vector<HostAlias> aliases;
};
BOOST_DESCRIBE_STRUCT(HostNames, (), (aliases))

/// What another agent says about this cluster.
struct PeerUpdate {
    std::string peer;
    std::chrono::nanoseconds asked_ago{};
    cluster::PeerReach reach{};
    alerting::PeerVerdicts::Proved proved{};
};
BOOST_DESCRIBE_STRUCT(PeerUpdate, (), (peer, asked_ago, reach, proved))

/// The agent gets no CPU time from now on, so this time counts toward no hold.
struct Pause {
    std::chrono::nanoseconds length{};
};
BOOST_DESCRIBE_STRUCT(Pause, (), (length))

/// The maintenance windows that are not in the agent's file: those of commands and of peers.
struct OtherWindows {
    std::vector<config::Maintenance> windows;
};
BOOST_DESCRIBE_STRUCT(OtherWindows, (), (windows))

/// Everything that can change what is known of a cluster. So a replay of these gives the same
/// alerts.
using Input = std::variant<cluster::Answer, cluster::NodeList, HostNames, PeerUpdate, Pause,
                           cluster::ServerList, cluster::KubernetesView, Certificates, OtherWindows,
                           cluster::SizeHistory, cluster::AnsweredQueries, cluster::KnownSpares,
                           cluster::Arrivals>;

struct InputEvent {
    std::string cluster;
    Instant at;
    Input input;
};
using InputEvents = std::vector<InputEvent>;

}  // namespace druidwatch::watch
