#include "simulation/promises.hpp"

#include <set>

#include <fmt/format.h>

#include "simulation/story.hpp"

namespace druidwatch::simulation {

namespace {

/// The times count from the fault, with the default settings of the agent and of Druid. They are
/// written here and not taken from the product, so that a change there fails this test.
struct Promise {
    std::string_view fault;
    std::string_view alert;
    milliseconds not_before;
    milliseconds within;
};

constexpr Promise promises[] = {
    // The kept connection ends with the process. So these take only their hold.
    {"kill m2", "master NodeDown", 10s, 10s},
    {"kill masters", "master NoneServing", 5s, 5s},
    {"kill b1", "broker NodeDown", 10s, 10s},
    {"kill b1", "broker NoRedundancy", 15s, 15s},
    {"kill r1", "router NodeDown", 10s, 10s},
    {"kill zk2", "zookeeper MemberDown", 10s, 10s},
    {"kill primary", "metadata NoPrimary", 5s, 5s},
    {"kill standby", "metadata NodeDown", 10s, 10s},
    {"kill standby", "metadata NoFailoverCandidate", 15s, 15s},
    // These also wait for an interval, a timeout, or the answer of a witness.
    {"kill zk1 zk2", "zookeeper QuorumLost", 3s, 6s},
    {"freeze zk1 zk2", "zookeeper QuorumLost", 3s, 14s},
    {"promote standby", "metadata SplitBrain", 0s, 2500ms},
    {"kill brokers", "broker NoneServing", 5s, 10s},
    {"freeze brokers", "broker NoneServing", 15s, 30s},
    {"freeze masters", "master NoneServing", 15s, 30s},
    {"kill lb1", "balancer Down", 5s, 7s},
    {"hide all", "cluster Unreachable", 15s, 22s},  // a Historical is asked every 5 s
    // Druid's session must end first.
    {"freeze b1", "broker NodeDown", 30s, 43s},
};

/// `timing` decides where the fault lies between two polls.
milliseconds time_to_alert(const Promise& promise, std::size_t timing) {
    constexpr milliseconds fault_at = 15s;
    auto scenario = read_scenario(
        fmt::format("cluster shared_machines=yes\nat {}ms {}", fault_at.count(), promise.fault));
    scenario.play = {.timing = timing, .until = fault_at + promise.within + 1s, .is_judged = false};
    for (const auto& outcome : simulate(scenario).outcomes) {
        // The fault acts in the next step of the model.
        if (outcome.text.starts_with(promise.alert))
            return outcome.from - (scenario_begins + fault_at + step_length);
    }
    return milliseconds::max();
}

}  // namespace

bool check_promises(std::ostream& out) {
    bool are_all_kept = true;
    for (const auto& promise : promises) {
        std::set<milliseconds> times;
        for (std::size_t timing = 1; timing <= 20; ++timing)
            times.insert(time_to_alert(promise, timing));
        const auto first = *times.begin();
        const auto last = *times.rbegin();
        // The agent publishes a change within one step.
        const bool is_kept = first >= promise.not_before && last <= promise.within + step_length;
        out << fmt::format("{:7}{}: {} after {} to {} ms; promised: {} to {}\n",
                           is_kept ? "kept" : "BROKEN", promise.fault, promise.alert, first.count(),
                           last.count(), human(promise.not_before), human(promise.within));
        are_all_kept = are_all_kept && is_kept;
    }
    return are_all_kept;
}

}  // namespace druidwatch::simulation
