#pragma once

#include "cluster/changes/process_settings.hpp"
#include "cluster/druid/answers.hpp"
#include "cluster/druid/data_queries.hpp"
#include "cluster/druid/new_connection.hpp"
#include "cluster/druid/process.hpp"
#include "cluster/druid/properties.hpp"
#include "cluster/queries/query_times.hpp"
#include "cluster/samples/sample_answers.hpp"

namespace druidwatch::cluster {

/// The data sources that other Brokers of the same service know, and one Broker does not.
struct LackedSources {
    SharedList<std::string> once{};   ///< in its last answer; a data source may just be new
    SharedList<std::string> twice{};  ///< also in the answer before
};

struct Broker : Process {
    static constexpr NodeKind kind{
        .tier = Tier::broker, .urls = &config::Druid::brokers, .announced_as = {"BROKER"}};

    /// Its readiness. Once true, it stays true, even without ZooKeeper (BrokerServerView.java).
    ObservationHistory<bool> ready{};
    ObservationHistory<QueryResult> query{};
    ObservationHistory<ServersSeen> servers{};
    ObservationHistory<BrokerSettings> settings{};
    ObservationHistory<Tables> tables{};
    LackedSources lacked{};
    ObservationHistory<DataQueries> data_queries{};
    ObservationHistory<SegmentStorage> storage{};  ///< of the Historicals, by this Broker's version
    ObservationHistory<SampleCoverage> sample_search{};
    ObservationHistory<SampleRound> sample_queries{};
    CopyOnWrite<QueryTimes> query_times{};  ///< empty until it has answered a sample query
    ObservationHistory<SampleRound> large_samples{};
    ObservationHistory<SampleRound> segment_queries{};
    ObservationHistory<bool> new_connection{};
    ObservationHistory<ProcessSettings> own_version{};
    ObservationHistory<ProcessSettings> own_properties{};
    ObservationHistory<OwnFailures> own_failures{};
    ObservationHistory<ClockOffset> clock{};
    Boxed<PeerObservation> peer_observation{};

    /// druid.service, as it announces it or as its properties have it; empty if not known.
    const std::string& service_name() const;
    /// Brokers of one group must give the same answers: they have the same service, and watch the
    /// same tiers. Empty if the service is not known.
    std::string group() const;

    const PeerObservation* reached_by(Monotonic now) const {
        return Unreached().add(ready).but_reached_by(peer_observation, now);
    }
};

namespace checks {

inline constexpr Check<Broker, bool> broker_readiness{{.tier = Tier::broker,
                                                       .id = "readiness",
                                                       .title = "readiness",
                                                       .interval = &config::Poll::broker,
                                                       .failure = judged_by_rules,
                                                       .request = liveness_request(readiness_path),
                                                       .kind = RequestKind::special,
                                                       .is_liveness = true},
                                                      stored_in<&Broker::ready>,
                                                      parse_readiness,
                                                      broker_load_status_request,
                                                      parse_load_status};
inline constexpr Check<Broker, QueryResult> broker_query{{.tier = Tier::broker,
                                                          .id = "select_one",
                                                          .title = "SELECT 1",
                                                          .interval = &config::Poll::broker_query,
                                                          .failure = judged_by_rules,
                                                          .request = select_one_request,
                                                          .kind = RequestKind::common,
                                                          .signal = Signal::work},
                                                         stored_in<&Broker::query>,
                                                         parse_select_one};
inline constexpr Check<Broker, ServersSeen> broker_servers{
    {.tier = Tier::broker,
     .id = "sys_servers",
     .title = "sys.servers",
     .interval = &config::Poll::broker_view,
     .failure = hides_no_page,
     .request = {.sql = sys_servers_query, .max_body = servers_limit},
     .answers_kept = 2,
     .is_alike_on_all_nodes = true},
    stored_in<&Broker::servers>,
    parse_sys_servers};
inline constexpr Check<Broker, BrokerSettings> broker_properties{
    {.tier = Tier::broker,
     .id = "properties",
     .title = "properties",
     .interval = &config::Poll::properties,
     .failure = hides_no_page,
     .request = properties_request},
    stored_in<&Broker::settings>,
    parse_broker_settings};
inline constexpr Check<Broker, Tables> broker_tables{
    {.tier = Tier::broker,
     .id = "tables",
     .title = "tables",
     .interval = &config::Poll::broker_view,
     .failure = hides_page("broker DataSourceDown"),
     .request = tables_request,
     .kind = RequestKind::special,
     .schedule = Schedule::by_probe,
     .is_alike_on_all_nodes = true},
    stored_in<&Broker::tables>};
inline constexpr Check<Broker, DataQueries> broker_data_sources{data_queries_in(Tier::broker),
                                                                stored_in<&Broker::data_queries>};

inline constexpr Check<Broker, SegmentStorage> broker_storage{
    version_in(Tier::broker), stored_in<&Broker::storage>, parse_storage_of_version};

inline constexpr Check<Broker, SampleCoverage> sample_search{
    {.tier = Tier::broker,
     .id = "sample_search",
     .title = "search for samples",
     .interval = &config::Poll::segments,
     .failure = hides_page("broker DataQueriesFail"),
     .request = {.path = data_sources_request.path,
                 .max_body = 8 << 20,
                 .cost = Cost::query_of_samples},
     .schedule = Schedule::by_probe,
     .is_alike_on_all_nodes = true},
    stored_in<&Broker::sample_search>};

inline constexpr Check<Broker, SampleRound> broker_samples{sample_queries_in(Tier::broker),
                                                           stored_in<&Broker::sample_queries>};
inline constexpr Check<Broker, SampleRound> large_samples{
    further_queries_in(Tier::broker, "large_samples", "sample queries with a large answer",
                       &config::Poll::large_samples),
    stored_in<&Broker::large_samples>};
/// One Broker at a time gets these queries. `SegmentPass` decides when.
inline constexpr Check<Broker, SampleRound> segment_queries{
    further_queries_in(Tier::broker, "segment_queries", "queries of each segment",
                       &config::Poll::segments),
    stored_in<&Broker::segment_queries>};

}  // namespace checks

template <>
inline constexpr auto checks_of<Broker> =
    std::tie(checks::broker_readiness, checks::broker_query, checks::broker_servers,
             checks::broker_properties, checks::broker_tables, checks::broker_data_sources,
             checks::broker_storage, checks::sample_search, checks::broker_samples,
             checks::own_failures<Broker>, checks::clock<Broker>, checks::large_samples,
             checks::segment_queries, checks::new_connection<Broker>,
             checks::process_version<Broker>, checks::process_properties<Broker>);

}  // namespace druidwatch::cluster
