#pragma once

#include <algorithm>

#include "druid_replay.hpp"

namespace druidwatch::test {

struct Between {
    milliseconds from;
    milliseconds to;

    bool contains(milliseconds at) const { return from <= at && at <= to; }
};

/// From `at` until the agent has asked again and has judged the answer. It asks every second, or
/// more often while something looks wrong.
inline Between soon_after(milliseconds at) { return {at, at + 1s + 350ms}; }

/// Checks that the alert fires once, and when. Without `resolves`, it must fire until the end.
inline void check_firing(const DruidReplay& replay, const std::string& name, Between fires,
                         std::optional<Between> resolves = {}, const std::string& cause = {}) {
    const auto& firing = replay.firing(name);
    CAPTURE(name, replay.reported());
    CHECK(fires.contains(firing.fired));
    CHECK(firing.resolved.has_value() == resolves.has_value());
    if (resolves && firing.resolved) CHECK(resolves->contains(*firing.resolved));
    CHECK(firing.cause == cause);
}

inline Names together(Names names, const Names& others) {
    names.insert(others.begin(), others.end());
    return names;
}

inline const Names failed_over{"coordinator FailedOver", "overlord FailedOver"};
inline const Names no_standby{"coordinator NoStandby", "overlord NoStandby"};
inline const Names no_leader{"coordinator NoLeader", "overlord NoLeader"};
inline const Names slow{"coordinator FailoverSlow", "overlord FailoverSlow"};
inline const Names two_leaders{"coordinator MultipleLeaders", "overlord MultipleLeaders"};

/// The same check for several alerts.
inline void check_firings(const DruidReplay& replay, const Names& names, Between fires,
                          std::optional<Between> resolves = {}, const std::string& cause = {}) {
    for (const auto& name : names) check_firing(replay, name, fires, resolves, cause);
}

/// Checks that NoStandby fires for both roles because a healthy master is not in the latch.
inline void check_no_candidate(const DruidReplay& replay, Between fires, Between resolves) {
    for (const std::string role : {"coordinator", "overlord"}) {
        check_firing(replay, role + " NoStandby", fires, resolves, role + " StandbyNotCandidate");
    }
}

}  // namespace druidwatch::test
