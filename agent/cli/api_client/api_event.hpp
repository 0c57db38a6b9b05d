#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"

namespace druidwatch::cli {

/// One event as the agent's history tells it.
struct ApiEvent {
    WallTime at;
    std::string kind;  ///< leader_change, overlap, alert_fired, ...
    std::string cluster;
    std::string tier;
    std::string text;                   ///< the event as a sentence for a person
    std::string alert;                  ///< "DruidHaNoLeader"; empty if the event is no alert
    std::string node;                   ///< the node of the alert
    std::optional<double> gap_seconds;  ///< for a change of leader: how long no leader was seen

    bool operator==(const ApiEvent&) const = default;
};

/// Reads the answer of /api/v1/history, oldest event first. The error says why it is not one.
std::expected<std::vector<ApiEvent>, std::string> read_history(std::string_view document);

}  // namespace druidwatch::cli
