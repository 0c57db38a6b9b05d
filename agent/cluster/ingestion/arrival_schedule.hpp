#pragma once

#include "cluster/druid/druid_view.hpp"

// Decides which jobs and which histories of data sources the agent asks the Overlord for.
namespace druidwatch::cluster {

/// The status of one job, or else the history of a data source.
struct ArrivalRequest {
    std::string data_source;
    std::string job{};
    WallTime created_since{};  ///< for a history: older tasks have nothing new
};

/// Whether the data source seems to be beyond its `max_age`, and its history has not confirmed that
/// in this run of the agent. A success may be in no list, so the age is not known until then.
bool is_lateness_unproved(const DruidView& druid, const std::string& data_source, WallTime started,
                          WallTime now);

/// All requests that are due, the most urgent one first. `started`: when the agent started.
std::vector<ArrivalRequest> due_arrival_requests(const DruidView& druid, WallTime started,
                                                 WallTime now);

}  // namespace druidwatch::cluster
