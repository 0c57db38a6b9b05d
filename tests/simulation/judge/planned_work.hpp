#pragma once

#include "simulation/judge/alertmanager.hpp"

namespace druidwatch::simulation {

/// Knows which servers have a maintenance window or are in a normal restart, and which warnings
/// wait for them. No critical alert waits: the seeds set a window only for a server that has a
/// spare.
class PlannedWork {
  public:
    /// docs/planned-work.md promises this time.
    static constexpr milliseconds restart_grace = 5min;

    explicit PlannedWork(const World& world) : world_(world) {}

    void step();

    /// Whether the warning may stay unsent now. `alert` is a name such as "master NodeDown m1".
    bool explains(std::string_view alert) const;

    /// Whether a window is open, its stop causes no outage, and no other server has ever stopped.
    bool is_all_planned() const;

  private:
    struct Restart {
        int stops = 0;
        Time awaited_until{0};
    };

    bool has_window(const Server& server) const { return world_.now < server.window_until; }
    bool is_planned(const Server& server) const;

    const World& world_;
    std::map<const Server*, Restart> restarts_;
};

}  // namespace druidwatch::simulation
