#pragma once

#include "simulation/model/election.hpp"
#include "simulation/model/segments.hpp"
#include "simulation/model/supervisor.hpp"

namespace druidwatch::simulation {

/// All processes of Druid with their announcements, the segments, and the load balancer's checks.
class Druid {
  public:
    /// druid.coordinator.period, and also its startDelay.
    static constexpr seconds period{30};

    /// A run of the Coordinator's duties.
    struct Run {
        Time at{0};
        Indexes historicals;
        Segments::Counts counts;
    };

    Druid(const Setup& setup, const Servers& servers, Ensemble& ensemble,
          const Databases& databases, Random& random);

    void step(Time now);

    const std::vector<Process>& all(Kind kind) const {
        return processes_[static_cast<std::size_t>(kind)];
    }
    const Process& process_of(const Server& server) const { return all(server.kind)[server.index]; }
    const std::vector<Election>& elections() const { return elections_; }
    const Election& election(Role role) const { return elections_[static_cast<std::size_t>(role)]; }
    Election& election(Role role) { return elections_[static_cast<std::size_t>(role)]; }
    Indexes those_that(Kind kind, auto&& condition) const {
        Indexes found;
        for (const auto& one : all(kind)) found[one.server.index] = std::invoke(condition, one);
        return found;
    }

    Indexes historicals_with(Defect defect) const {
        return those_that(Kind::historical,
                          [&](const Process& one) { return one.server.defect == defect; });
    }

    /// The Brokers to which this Router or load balancer passes requests.
    Indexes brokers_behind(const Server& proxy) const;

    const Run& last_run_of(const Server& coordinator) const { return runs_[coordinator.index]; }
    /// How often a latch, a lock or an announcement has changed.
    std::uint64_t changes() const;

    Worker worker;
    bool is_paused = false;  ///< what the dynamic configuration says
    Segments segments;
    Supervisor supervisor;

  private:
    void announce(Process& process);
    void use_database(Process& master, Time now);
    void step(Process& process, Time now);

    const Setup& setup_;
    const Ensemble& ensemble_;
    const Databases& databases_;
    std::array<std::vector<Process>, static_cast<std::size_t>(Kind::balancer)> processes_;
    std::vector<Election> elections_;  ///< by Role
    std::array<Run, Indexes().size()> runs_{};
    std::uint64_t announcement_changes_ = 0;
};

}  // namespace druidwatch::simulation
