#pragma once

#include <functional>

#include "simulation/judge/alertmanager.hpp"
#include "simulation/judge/past.hpp"
#include "simulation/judge/report.hpp"

namespace druidwatch::simulation {

/// Knows what the users of the cluster see, and checks the two promises to them. While they suffer,
/// no agent says "healthy", and a critical alert fires in time. It does not matter which one. They
/// hold for each part of the cluster that the file names.
class Users {
  public:
    Users(const World& world, const Past& past, const Alertmanager& alertmanager, Report& report);

    /// `is_called_healthy`: by an agent that runs.
    void step(bool is_called_healthy, Time cause_changed_at);
    /// Call it if `check` exits with 0.
    void check_was_ok();
    /// What they have lacked for longer than a normal change of leader takes; empty if nothing.
    std::string_view lasting_lack() const;

  private:
    /// Something that users need. The times are those of docs/health.md.
    struct Need {
        std::string name;
        std::function<bool()> is_met;
        milliseconds known_within;
        milliseconds paged_within;
        Proof proof;
        milliseconds normal_gap{0};
    };

    struct Outage {
        Time since;
        Time agent_runs_since = since;
        Time called_healthy_since = since;
        Time unpaged_since = since;
        Time provable_since = since;
        std::optional<Allowance> obstacle{};
        std::optional<Allowance> healthy_by{};
        bool was_demanded = false;
        bool was_paged = false;
        bool was_excused = false;
    };

    void need_queries(Kind entry_point);
    void need_data();
    void check_partial_outages(bool is_called_healthy);
    void check_health(const Need& need, Outage& outage, Time cause_changed_at);
    void check_page(const Need& need, Outage& outage, Time cause_changed_at);

    const World& world_;
    const Past& past_;
    const Alertmanager& alertmanager_;
    Report& report_;
    std::vector<Need> needs_;
    std::vector<std::optional<Outage>> outages_;      ///< of each need
    std::map<std::string, Duration> partial_faults_;  ///< that an agent can prove, by service
};

/// Whether a query that is sent to this load balancer, Router or Broker gets an answer.
bool answers_queries(const World& world, const Server& server);
/// Whether each segment is on a Historical that answers, and that Brokers can find.
bool is_data_whole(const World& world);

}  // namespace druidwatch::simulation
