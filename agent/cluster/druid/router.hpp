#pragma once

#include "cluster/changes/process_settings.hpp"
#include "cluster/druid/data_queries.hpp"
#include "cluster/druid/master.hpp"
#include "cluster/queries/query_times.hpp"
#include "cluster/samples/sample_answers.hpp"

namespace druidwatch::cluster {

/// The Brokers that a Router knows, for each druid.service to which it sends queries.
struct RouterBrokers {
    struct Service {
        std::string name;
        std::vector<std::string> brokers;  ///< host:port, in ascending order

        bool operator==(const Service&) const = default;
    };
    std::vector<Service> services;

    bool operator==(const RouterBrokers&) const = default;
};
BOOST_DESCRIBE_STRUCT(RouterBrokers, (), (services))
BOOST_DESCRIBE_STRUCT(RouterBrokers::Service, (), (name, brokers))

/// "druid/broker: b1:8082, b2:8082; druid/cold: no Broker".
std::string describe(const RouterBrokers& known);

/// Reads the Brokers that a Router has for each druid.service to which it sends queries:
///
///     {"druid/broker-hot":["b1:8082"],"druid/broker-cold":[]}
///
/// The services are those in druid.router.tierToBrokerMap (TieredBrokerHostSelector.java).
Result<RouterBrokers> parse_router_brokers(int status, std::string_view body);

struct Router : Process {
    static constexpr NodeKind kind{
        .tier = Tier::router, .urls = &config::Druid::routers, .announced_as = {"ROUTER"}};

    /// Always true, except in recordings without `brokers`: there, false means that a druid.service
    /// has no Broker.
    ObservationHistory<bool> healthy{};
    std::array<ObservationHistory<bool>, 2>
        routed_leader{};  ///< by Role: isLeader, asked through this Router
    ObservationHistory<QueryResult> query{};
    ObservationHistory<DataQueries> data_queries{};
    ObservationHistory<SegmentStorage> storage{};  ///< asked only if no Broker tells the version
    ObservationHistory<RouterBrokers> brokers{};
    /// The masters and Brokers, asked through this Router; only with `discovery: router`.
    ObservationHistory<Announcements> cluster{};
    ObservationHistory<SampleRound> sample_queries{};  ///< only their time counts
    CopyOnWrite<QueryTimes> query_times{};             ///< empty until it has answered one
    ObservationHistory<bool> new_connection{};
    ObservationHistory<ProcessSettings> own_version{};
    ObservationHistory<ProcessSettings> own_properties{};
    ObservationHistory<OwnFailures> own_failures{};
    Boxed<PeerObservation> peer_observation{};

    /// The values of druid.service to which it sends queries, and of which it knows no Broker.
    std::vector<std::string> services_without_broker(Monotonic now) const;

    /// Whether it says that it knows no Broker of any service.
    bool knows_no_broker(Monotonic now) const;

    const PeerObservation* reached_by(Monotonic now) const {
        return Unreached().add(healthy).but_reached_by(peer_observation, now);
    }
};

namespace checks {

inline constexpr Check<Router, bool> router_health{{.tier = Tier::router,
                                                    .id = "health",
                                                    .title = "health",
                                                    .interval = &config::Poll::router,
                                                    .failure = judged_by_rules,
                                                    .request = liveness_request(health_path),
                                                    .kind = RequestKind::common,
                                                    .is_liveness = true,
                                                    .schedule = Schedule::by_probe},
                                                   stored_in<&Router::healthy>,
                                                   parse_health};
template <Role R>
inline constexpr Check<Router, bool> routed_leader{
    {.tier = Tier::router,
     .id = by_role(R, "routed_coordinator", "routed_overlord"),
     .title = by_role(R, "isLeader of the Coordinator", "isLeader of the Overlord"),
     .interval = &config::Poll::router_slow,
     .failure = judged_by_rules,
     .request = {is_leader<R>.request.path},
     .kind = RequestKind::special,
     .schedule = Schedule::by_probe},
    [](Router& router) { return &router.routed_leader[static_cast<std::size_t>(R)]; },
    parse_routed_leader,
    plain_leader_request(R),
    parse_plain_leader_request};
inline constexpr Check<Router, QueryResult> router_query{{.tier = Tier::router,
                                                          .id = "select_one",
                                                          .title = "SELECT 1",
                                                          .interval = &config::Poll::broker_query,
                                                          .failure = judged_by_rules,
                                                          .request = select_one_request,
                                                          .kind = RequestKind::common,
                                                          .schedule = Schedule::by_probe,
                                                          .is_optional = true,
                                                          .signal = Signal::work},
                                                         stored_in<&Router::query>,
                                                         parse_select_one};
inline constexpr Check<Router, RouterBrokers> router_brokers{
    {.tier = Tier::router,
     .id = "brokers",
     .title = "Brokers",
     .interval = &config::Poll::router_slow,
     .failure = hides_no_page,
     .request = {.path = "/druid/router/v1/brokers", .cost = Cost::from_memory},
     .schedule = Schedule::by_probe,
     .is_optional = true},
    stored_in<&Router::brokers>,
    parse_router_brokers};
inline constexpr Check<Router, Announcements> router_processes{
    coordinator_processes.in_tier(Tier::router), stored_in<&Router::cluster>,
    parse_cluster_listing};
inline constexpr Check<Router, DataQueries> router_data_sources{data_queries_in(Tier::router),
                                                                stored_in<&Router::data_queries>};
inline constexpr Check<Router, SegmentStorage> router_storage{
    version_in(Tier::router), stored_in<&Router::storage>, parse_storage_of_version};
inline constexpr Check<Router, SampleRound> router_samples{
    further_queries_in(Tier::router, "sample_queries", "sample queries",
                       &config::Poll::sample_queries),
    stored_in<&Router::sample_queries>};

}  // namespace checks

template <>
inline constexpr auto checks_of<Router> =
    std::tie(checks::router_health, checks::routed_leader<Role::coordinator>,
             checks::routed_leader<Role::overlord>, checks::router_query, checks::router_brokers,
             checks::router_processes, checks::router_data_sources, checks::router_storage,
             checks::own_failures<Router>, checks::router_samples, checks::new_connection<Router>,
             checks::process_version<Router>, checks::process_properties<Router>);

}  // namespace druidwatch::cluster
