#pragma once

#include <map>

#include "simulation/model/druid.hpp"

namespace druidwatch::simulation {

/// What a real cluster of Druid answered during a fault, from tests/fixtures/druid. The masters,
/// the Brokers and the Router of the model answer the same, so that the agent meets real timing.
class Capture {
  public:
    /// The fault of each capture begins one minute into the scenario.
    static constexpr Time fault_at = scenario_begins + 1min;

    struct Said {
        int status = 0;      ///< 0: the server does not answer
        std::string text{};  ///< the body, the address of a redirect, or why there is no answer
    };

    /// `name` is a part of the name of the file: "a-sigkill-leader.v33".
    explicit Capture(const std::string& name);

    /// Gives the processes and the elections of the model their captured state.
    void impose(const Servers& servers, Druid& druid, Time now) const;
    /// nullptr if the capture has no such target. A target is "m1 coordinator isLeader".
    const Said* said(const std::string& target, Time now) const;

  private:
    /// The capturing program asked every 100 ms, and wrote a line if the answer differed.
    struct Line {
        Time asked;
        Time answered;
        Said said;
    };

    void impose(Election& election, Time now) const;

    std::map<std::string, std::vector<Line>> lines_;  ///< by target
};

}  // namespace druidwatch::simulation
