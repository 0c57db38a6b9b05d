#pragma once

#include <functional>
#include <string>
#include <vector>

#include "simulation/world.hpp"

namespace druidwatch::simulation {

/// One thing that goes wrong in the cluster, and how it is put right.
struct Fault {
    Time begins;
    Time ends;
    std::string text;                  ///< "m1 is killed"
    std::vector<std::string> servers;  ///< no two faults at the same time concern one server
    bool is_lost_host = false;         ///< of servers of several tiers
    bool restarts_agent = false;       ///< when it begins
    std::function<void(World&)> begin;
    std::function<void(World&, Time)> end;
};

/// How servers are cut off in a story.
enum class Cuts {
    both_ways,  ///< no packet arrives
    /// The agent gets no address for a name, or a process of Druid gets no packets from ZooKeeper.
    by_name_or_one_way,
};

/// Draws one to four faults. They begin after a short calm, one soon after the other.
std::vector<Fault> draw_story(Random& chance, Cuts cuts);

/// Draws the faults of the first half of an hour. Some come alone, some while another still lasts.
/// In the second half, all alerts end.
std::vector<Fault> draw_hour(Random& chance);

}  // namespace druidwatch::simulation
