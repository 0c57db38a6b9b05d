#pragma once

#include <functional>

#include "simulation/model/world.hpp"

namespace druidwatch::simulation {

/// One thing that goes wrong in the cluster, and how it is put right.
struct Fault {
    using Action = std::function<void()>;

    std::string text;  ///< "m1 is killed"
    Servers servers;   ///< no two faults at the same time concern one server
    Action begin;
    Action end;
    std::vector<std::pair<milliseconds, Action>> meanwhile{};  ///< by time since the beginning
    bool is_single = true;      ///< it has one cause, so it must page at most once
    bool is_lost_host = false;  ///< of servers of several tiers

    Time begins{0};
    Time ends{0};
};

/// A row of the table of faults.
struct KindOfFault {
    std::size_t weight;          ///< how often it is drawn; 0: it is only played alone
    milliseconds alerts_within;  ///< it lasts so long when it is played alone
    std::function<Fault(World&)> make;
    bool (*fits)(const Setup&) = [](const Setup&) { return true; };
};

const std::vector<KindOfFault>& kinds_of_faults();

/// Draws one to four faults. They begin after a short calm, one soon after the other.
std::vector<Fault> draw_faults(World& world);
/// Draws the faults of half an hour. Some come alone, some while another still lasts.
std::vector<Fault> draw_half_hour(World& world);
Fault draw_alone(World& world, const KindOfFault& kind);
/// Kills a process that the cluster can do without.
Fault draw_loss_of_spare(World& world);

}  // namespace druidwatch::simulation
