#pragma once

#include "simulation/model/world.hpp"
#include "simulation/scenario/scenario.hpp"

namespace druidwatch::simulation {

/// One thing that can go wrong: a verb of a scenario.
struct Fault {
    /// Puts it right again. Empty if the fault is over at once, as a restart is.
    using End = std::function<void()>;

    std::string_view verb;
    /// The servers that a step may name, as a group. Empty if it takes no names.
    std::string_view of;
    std::string_view meaning;
    std::function<End(World&, const Servers&)> begin;
};

const std::vector<Fault>& faults();

/// Throws `std::runtime_error` if the verb is no fault, or does not fit the servers of the step.
const Fault& fault_of(const Step& step, const World& world);

/// The servers that the words name now: "m1", "brokers", the machine "node1", "masters", "druid",
/// "all", "primary", "standby" or "leaders". Throws `std::runtime_error` if a word names none.
Servers servers_named(const Words& words, const World& world);

}  // namespace druidwatch::simulation
