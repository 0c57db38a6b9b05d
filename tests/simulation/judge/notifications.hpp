#pragma once

#include <set>

#include "simulation/judge/alertmanager.hpp"
#include "simulation/judge/report.hpp"

namespace druidwatch::simulation {

/// Checks that one fault is one message. It does what Alertmanager does with the shipped
/// configuration: it waits, leaves out the alerts whose cause fires, and puts a group into one
/// notification.
class Notifications {
  public:
    /// Make it when the fault begins.
    Notifications(const Setup& setup, const Alertmanager& alertmanager, Report& report,
                  bool is_lost_host)
        : setup_(setup),
          alerts_(alertmanager.alerts()),
          report_(report),
          is_lost_host_(is_lost_host) {}

    /// Takes each new alert of a story with one fault. It must page only once.
    void check_page(const std::string& name, const Alertmanager::Alert& alert, Time now);
    /// The warnings about a lost host must be one notification, although a server of each tier is
    /// down.
    void check_warnings(Time now);

  private:
    struct Group {
        Time next_flush{0};
        std::set<std::string> reported{};  ///< the alerts of the last notification
    };

    bool is_inhibited(const Alertmanager::Alert& alert, Time now) const;
    void note_second(const std::string& second, const std::string& first, Time now);

    const Setup& setup_;
    const Alertmanager::Alerts& alerts_;
    Report& report_;
    bool is_lost_host_;  ///< with servers of several tiers
    std::map<std::string, Group> groups_;
    std::string notified_;  ///< an alert of the last notification about warnings
    std::map<Tier, std::pair<std::string, Time>> pages_;  ///< the first of each outage
    std::set<std::string> paged_;  ///< these may fire again, if the fault comes in turns
};

}  // namespace druidwatch::simulation
