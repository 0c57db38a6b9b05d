#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "alerting/alert.hpp"
#include "simulation/server.hpp"

namespace druidwatch::simulation {

/// Counts the notifications about warnings, as Alertmanager sends them with the shipped
/// configuration: it waits, leaves out the alerts whose cause fires, and puts a group into one
/// notification.
class Notifications {
  public:
    /// `start`: when the story began.
    explicit Notifications(WallTime start) : start_(start) {}

    /// Takes the alerts of this moment. Returns the notifications that are sent now, each with the
    /// names of its alerts.
    std::vector<std::string> step(const std::vector<alerting::Alert>& alerts, Time now);

    /// Whether the wait of any group is over.
    bool is_due(Time now) const;

  private:
    struct Group {
        Time next_flush{0};
        std::set<std::string> reported;  ///< the alerts of the last notification
    };

    WallTime start_;
    std::map<std::string, Group> groups_;
};

}  // namespace druidwatch::simulation
