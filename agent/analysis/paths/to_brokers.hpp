#pragma once

// The paths from load balancers and Routers to the Brokers.

#include "analysis/facts.hpp"
#include "analysis/paths/blame.hpp"

namespace druidwatch::analysis {

/// A load balancer uses a Broker again within this time after the Broker's return.
inline constexpr milliseconds balancer_finds_broker_within = 5s;

/// The path of a request that was sent at `asked`.
Path path_of_request(const Facts& facts, const cluster::Balancer& balancer, Monotonic asked);
Path path_of_request(const Facts& facts, const cluster::Router& router, Monotonic asked);

/// The path of the last SELECT 1.
Path path_of_query(const Facts& facts, const cluster::Balancer& balancer);
Path path_of_query(const Facts& facts, const cluster::Router& router);

/// Whether the queries that hang at this Router may all wait for one lost Broker, while an
/// unwatched Broker serves. That needs a witness: the host of a listed Broker is silent, or a query
/// of data has passed meanwhile. It ends when the Router must have dropped a lost Broker.
bool may_wait_for_lost_broker(const Facts& facts, const cluster::Router& router);

/// The path of requests for the readiness that all fail. The load balancer asks the Brokers the
/// same, so this path leaves out those that the load balancer should have dropped.
Path path_of_readiness(const Facts& facts, const cluster::Balancer& balancer);

/// The path if only some of these requests fail. The load balancer may have missed a dead Broker.
Path path_of_some_requests(const Facts& facts, const cluster::Balancer& balancer);

/// host:port of the Brokers that answered through balancers, as they call themselves.
using Backends = std::vector<std::string>;

/// Whether this Broker gave one of the answers.
bool has_answered(const cluster::Broker& broker, const Backends& recent_backends);

/// Whether the agent knows any of the Brokers that answered.
bool are_recognised(const cluster::NodesOfKind<cluster::Broker>& brokers,
                    const Backends& recent_backends);

/// The Brokers to which the balancers may lead: those with the druid.service of a Broker that
/// answered. If the agent knows none of these, the balancers may lead to any Broker.
std::vector<const cluster::Broker*> brokers_behind(
    const cluster::NodesOfKind<cluster::Broker>& brokers, const Backends& recent_backends);
std::vector<const cluster::Broker*> brokers_behind(const Facts& facts,
                                                   const cluster::Balancer& balancer);

/// Whether the Router's list has this Broker. In Kubernetes, the Broker of a lost host stays there
/// as long as its pod, and gets its share of the queries.
bool is_used_by(const cluster::Router& router, const cluster::Broker& broker, Monotonic now);

/// The Brokers of the services in the Router's list.
std::vector<const cluster::Broker*> brokers_behind(const Facts& facts,
                                                   const cluster::Router& router);

}  // namespace druidwatch::analysis
