#pragma once

#include "cluster/druid/answers.hpp"
#include "cluster/druid/process.hpp"

namespace druidwatch::cluster {

struct Historical : Process {
    static constexpr NodeKind kind{.tier = Tier::historical,
                                   .urls = &config::Druid::historicals,
                                   .announced_as = {"HISTORICAL"}};

    /// It has loaded the segments on its disk.
    ObservationHistory<bool> ready{};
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
     .request = liveness_request("/druid/historical/v1/readiness"),
     .is_liveness = true},
    stored_in<&Historical::ready>,
    parse_readiness};

}  // namespace checks

template <>
inline constexpr auto checks_of<Historical> = std::tie(checks::historical_readiness);

}  // namespace druidwatch::cluster
