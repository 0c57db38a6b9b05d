#include "simulation/judge/planned_work.hpp"

namespace druidwatch::simulation {
namespace {

/// An alert about a whole tier that the stop of a server raises.
struct Consequence {
    Kind kind;
    bool waits_for_restart;  ///< else only a window covers it
};

std::optional<Consequence> consequence_of_stop(std::string_view alert, const Setup& setup) {
    const auto overlords = setup.has_separate_overlords() ? Kind::overlord : Kind::master;
    const std::map<std::string_view, Consequence> all{
        {"zookeeper QuorumAtRisk", {Kind::member, false}},
        {"metadata NoFailoverCandidate", {Kind::database, false}},
        {"coordinator NoStandby", {Kind::master, true}},
        {"overlord NoStandby", {overlords, true}},
        {"broker NoRedundancy", {Kind::broker, true}},
        {"historical SegmentsUnderReplicated", {Kind::historical, false}}};
    const auto found = all.find(alert);
    return found == all.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace

void PlannedWork::step() {
    // The agent needs a query to see that a process serves again.
    const auto seen_within = world_.setup.stretched(15s);
    for (const auto* server : world_.servers) {
        if (!server->is_of_druid()) continue;
        auto& [stops, awaited_until] = restarts_[server];
        if (std::exchange(stops, server->stops) != server->stops)
            awaited_until = server->has_crashed ? Time(0) : world_.now + restart_grace;
        const auto& process = world_.druid.process_of(*server);
        if (process.serves() && process.is_announced && server->is_sound())
            awaited_until = std::min(awaited_until, world_.now + seen_within);
    }
}

bool PlannedWork::is_planned(const Server& server) const {
    const auto restart = restarts_.find(&server);
    return has_window(server) ||
           (restart != restarts_.end() && world_.now < restart->second.awaited_until);
}

bool PlannedWork::explains(std::string_view alert) const {
    auto planned = world_.servers;
    std::erase_if(planned, [&](const Server* its) { return !is_planned(*its); });
    if (planned.empty()) return false;
    if (any_of(planned, [&](const Server* its) { return alert.ends_with(' ' + its->name); }))
        return true;
    const auto consequence = consequence_of_stop(alert, world_.setup);
    if (!consequence) return false;
    const auto counts = [&](const Server* its) {
        return consequence->waits_for_restart ? is_planned(*its) : has_window(*its);
    };
    const auto servers = world_.all(consequence->kind);
    return any_of(servers, counts) &&
           all_of(servers, [&](const Server* its) { return counts(its) || its->works(); });
}

bool PlannedWork::is_all_planned() const {
    const auto& all = world_.servers;
    // In Kubernetes, the Brokers go on using a Historical that has crashed. That is an outage.
    const auto fails_queries = [&](const Server* its) {
        return its->kind == Kind::historical && its->has_crashed && !world_.setup.has_zookeeper();
    };
    return any_of(all, [&](const Server* its) { return has_window(*its) && its->stops > 0; }) &&
           none_of(all, fails_queries) &&
           all_of(all, [&](const Server* its) { return has_window(*its) || its->stops == 0; });
}

}  // namespace druidwatch::simulation
