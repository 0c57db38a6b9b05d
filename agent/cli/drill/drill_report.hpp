#pragma once

#include <optional>
#include <string>
#include <vector>

#include <boost/json/array.hpp>

#include "cli/api_client/api_event.hpp"

namespace druidwatch::cli {

/// One alert during a drill. All times are by the agent's clock.
struct DrillAlert {
    std::string id;  ///< as `alert_id` returns it
    std::string severity;
    std::string description;
    std::string cause;
    WallTime since;
    std::optional<WallTime> fired_at;  ///< nullopt if it ended before its hold was over
    std::optional<WallTime> over_at;   ///< nullopt while it lasts
    std::string related{};             ///< `cause` in words
};

/// Whether a cluster is healthy, and the sentence that says so.
struct DrillVerdict {
    WallTime at;
    std::string cluster;
    std::optional<bool> healthy;  ///< nullopt: not known
    std::string sentence;
};

/// For how long a cluster did not work, and for how long this was not known.
struct DrillOutage {
    std::string cluster;
    std::chrono::nanoseconds down{0};
    std::chrono::nanoseconds unclear{0};
};

/// How the rows of a stream came during a drill. Druid reads the offsets only every 30 s.
struct DrillStream {
    std::string cluster;
    std::string supervisor;
    WallTime proved_at;                    ///< the last proof that rows come
    std::chrono::nanoseconds stalled{0};   ///< the longest time in which rows provably waited
    std::chrono::nanoseconds unproved{0};  ///< the longest time between two proofs
    bool is_watched = true;                ///< false after a suspension or a termination
};

struct DrillReport {
    WallTime began;
    WallTime ended;
    std::optional<WallTime> first_sign;   ///< nullopt if nothing was detected
    std::vector<DrillAlert> alerts;       ///< ordered by their beginning
    std::vector<DrillVerdict> verdicts;   ///< each change
    std::vector<ApiEvent> leader_events;  ///< changes of leaders, and times with two leaders
    std::vector<DrillOutage> outages;     ///< one for each cluster
    std::vector<DrillStream> streams{};   ///< those that were read when the drill began
    /// What was already wrong before the drill; it does not count.
    std::vector<std::string> before;
    bool calm = false;               ///< at the end, only what was wrong before is wrong
    std::size_t unanswered = 0;      ///< how often the agent did not answer
    bool agent_is_silent = false;    ///< it did not answer the last request
    boost::json::array incidents{};  ///< as in /api/v1/incidents
};

/// 0 all is well again, 1 nothing was detected, 2 something did not resolve, 3 the agent does not
/// answer any more.
int exit_status(const DrillReport& report);

std::string drill_text(const DrillReport& report);
std::string drill_json(const DrillReport& report);

}  // namespace druidwatch::cli
