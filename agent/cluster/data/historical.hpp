#pragma once

#include "cluster/changes/process_settings.hpp"
#include "cluster/data/lookups.hpp"
#include "cluster/druid/answers.hpp"
#include "cluster/druid/new_connection.hpp"
#include "cluster/druid/process.hpp"
#include "cluster/druid/properties.hpp"
#include "cluster/queries/query_times.hpp"
#include "cluster/samples/sample_answers.hpp"

namespace druidwatch::cluster {

struct Historical : Process {
    static constexpr NodeKind kind{.tier = Tier::historical,
                                   .urls = &config::Druid::historicals,
                                   .announced_as = {"HISTORICAL"}};

    /// It has loaded the segments on its disk.
    ObservationHistory<bool> ready{};
    ObservationHistory<SegmentStorage> storage{};
    ObservationHistory<SampleRound> sample_queries{};
    std::optional<Monotonic> was_busy_at{};  ///< when such a query last took more than a second
    CopyOnWrite<QueryTimes> query_times{};   ///< empty until it has answered such a query
    ObservationHistory<Lookups> lookups{};
    ObservationHistory<bool> new_connection{};
    ObservationHistory<ProcessSettings> own_version{};
    ObservationHistory<ProcessSettings> own_properties{};
    ObservationHistory<OwnFailures> own_failures{};
    ObservationHistory<ClockOffset> clock{};
    Boxed<PeerObservation> peer_observation{};

    const PeerObservation* reached_by(Monotonic now) const {
        return Unreached().add(ready).but_reached_by(peer_observation, now);
    }
};

namespace checks {

inline constexpr Check<Historical, bool> historical_readiness{
    {.tier = Tier::historical,
     .id = "readiness",
     .title = "readiness",
     .interval = &config::Poll::historical,
     .failure = judged_by_rules,
     .request = liveness_request("/druid/historical/v1/readiness"),
     .kind = RequestKind::special,
     .is_liveness = true},
    stored_in<&Historical::ready>,
    parse_readiness,
    {.path = "/druid/historical/v1/loadstatus", .cost = Cost::from_memory},
    parse_load_status};

inline constexpr Check<Historical, SegmentStorage> historical_storage{
    {.tier = Tier::historical,
     .id = "properties",
     .title = "properties",
     .interval = &config::Poll::properties,
     .failure = hides_no_page,
     .request = properties_request,
     .schedule = Schedule::by_probe,
     .is_optional = true},
    stored_in<&Historical::storage>,
    parse_storage_of_properties};

inline constexpr Check<Historical, SampleRound> historical_samples{
    sample_queries_in(Tier::historical), stored_in<&Historical::sample_queries>};

/// Druid reads no lock for it, but the answer has the whole spec of each lookup
/// (LookupListeningResource.java).
inline constexpr Check<Historical, Lookups> historical_lookups{
    {.tier = Tier::historical,
     .id = "lookups",
     .title = "lookups",
     .interval = &config::Poll::lookups,
     .failure = hides_no_page,
     .request = {.path = "/druid/listen/v1/lookups", .max_body = 1 << 20},
     .schedule = Schedule::by_probe,
     .is_alike_on_all_nodes = true},
    stored_in<&Historical::lookups>,
    parse_lookups};

}  // namespace checks

template <>
inline constexpr auto checks_of<Historical> =
    std::tie(checks::historical_readiness, checks::historical_storage, checks::historical_samples,
             checks::own_failures<Historical>, checks::clock<Historical>,
             checks::historical_lookups, checks::new_connection<Historical>,
             checks::process_version<Historical>, checks::process_properties<Historical>);

}  // namespace druidwatch::cluster
