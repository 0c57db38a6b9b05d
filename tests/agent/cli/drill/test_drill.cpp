#include "cli/drill/drill.hpp"
#include "support/catch.hpp"

namespace test_drill {

using namespace druidwatch;
using namespace druidwatch::cli;

namespace {

constexpr WallTime began{std::chrono::sys_days{std::chrono::year{2026} / 11 / 24}};

/// What an agent tells, step by step.
class Telling {
  public:
    Telling() {
        view_.taken = began;
        view_.clusters.push_back(
            {.name = "lab", .healthy = true, .sentence = "lab is healthy. Spare: 1 Overlord."});
        alert("agent", "DruidHaWatchdog", "firing", "none", 0s);
    }

    Telling& at(milliseconds after) {
        view_.taken = began + after;
        return *this;
    }

    Telling& healthy(std::optional<bool> healthy, std::string sentence) {
        view_.clusters.front().healthy = healthy;
        view_.clusters.front().sentence = std::move(sentence);
        return *this;
    }

    /// Anew, or changed where it is there.
    Telling& alert(const std::string& tier, const std::string& name, const std::string& state,
                   const std::string& severity, milliseconds since) {
        forget(name);
        view_.alerts.push_back({.name = name,
                                .severity = severity,
                                .cluster = "lab",
                                .tier = tier,
                                .state = state,
                                .since = began + since,
                                .description = name + " it is"});
        if (state == "resolved") view_.alerts.back().resolved_at = view_.taken;
        return *this;
    }

    Telling& no_leader(const std::string& state, milliseconds since = 1s) {
        return alert("overlord", "DruidHaNoLeader", state, "critical", since);
    }

    Telling& stream(milliseconds proved, std::optional<milliseconds> stalled = {}) {
        ApiSupervisor one{.id = "clicks", .state = "reading", .proved_at = began + proved};
        if (stalled) one.stalled_at = began + *stalled;
        view_.clusters.front().supervisors = {one};
        return *this;
    }

    Telling& forget(const std::string& name) {
        std::erase_if(view_.alerts, [&](const ApiAlert& alert) { return alert.name == name; });
        return *this;
    }

    const AgentView& view() const { return view_; }

  private:
    AgentView view_;
};

ApiEvent leader_change(milliseconds after) {
    return {.at = began + after,
            .kind = "leader_change",
            .cluster = "lab",
            .tier = "overlord",
            .text = "m2 leads now instead of m1. No leader was seen for 7 s.",
            .gap_seconds = 7.0};
}

bool has(const std::string& text, std::string_view part) { return text.find(part) != text.npos; }

}  // namespace

TEST_CASE("a drill goes on while nothing is detected") {
    Telling agent;
    Drill drill(agent.view());
    drill.take_view(agent.at(60s).view());
    CHECK(!drill.over());
    CHECK(exit_status(drill.report()) == 1);
    CHECK(has(drill_text(drill.report()), "Nothing was detected."));
}

TEST_CASE("a drill reports when an alert began, fired and ended") {
    Telling agent;
    Drill drill(agent.view());
    drill.take_view(agent.at(1100ms).no_leader("pending").view());
    drill.take_view(agent.at(3200ms).no_leader("firing").view());
    drill.take_events({{.at = began + 3s,
                        .kind = "alert_fired",
                        .cluster = "lab",
                        .tier = "overlord",
                        .alert = "DruidHaNoLeader"}});
    CHECK(exit_status(drill.report()) == 2);
    CHECK(!drill.over());
    CHECK(has(drill_text(drill.report()), "What did not resolve:\n  lab overlord DruidHaNoLeader"));

    drill.take_view(agent.at(9s).no_leader("resolved").view());
    CHECK(!drill.over());
    drill.take_view(agent.at(14s).view());
    CHECK(drill.over());
    const auto report = drill.report();
    CHECK(exit_status(report) == 0);
    CHECK(report.first_sign == began + 1s);
    REQUIRE(report.alerts.size() == 1);
    CHECK(report.alerts.front().fired_at == began + 3s);
    CHECK(report.alerts.front().over_at == began + 9s);
    CHECK(has(drill_text(report),
              "+0.000 s  critical lab overlord DruidHaNoLeader, fired +2.000 s, "
              "resolved +8.000 s\n"));
    CHECK(has(drill_json(report), R"("fired_after_seconds":2E0,"over_after_seconds":8E0)"));
}

TEST_CASE("a drill waits until the rows come again, and reports how long they stalled") {
    Telling agent;
    Drill drill(agent.stream(-10s).view());
    drill.take_view(agent.at(20s).view());
    drill.take_events({leader_change(19s)});
    drill.take_view(agent.at(60s).stream(-10s, 50s).view());
    CHECK(!drill.over());
    drill.take_view(agent.at(90s).stream(80s).view());
    CHECK(drill.over());
    CHECK(has(drill_text(drill.report()),
              "lab clicks: the rows stalled for at least 1 min; the longest time without a proof "
              "of new rows was 1 min 30 s"));
    CHECK(has(drill_json(drill.report()), R"("supervisor":"clicks","stalled_seconds":6E1)"));
}

TEST_CASE("a fault that ended before its hold is reported as such") {
    Telling agent;
    Drill drill(agent.view());
    drill.take_view(agent.at(1100ms).no_leader("pending").view());
    drill.take_view(agent.at(2s).forget("DruidHaNoLeader").view());
    const auto report = drill.report();
    CHECK(!report.alerts.front().fired_at);
    CHECK(has(drill_text(report), "ended before it fired, +1.000 s"));
}

TEST_CASE("a fault that comes again is reported again") {
    Telling agent;
    Drill drill(agent.view());
    drill.take_view(agent.at(2s).no_leader("firing").view());
    drill.take_view(agent.at(3s).no_leader("resolved").view());
    drill.take_view(agent.at(9s).no_leader("firing", 8s).view());
    CHECK(drill.report().alerts.size() == 2);
    CHECK(!drill.report().calm);
}

TEST_CASE("a fault from before the drill counts only if it comes again") {
    Telling agent;
    Drill drill(agent.no_leader("firing", -1h).view());
    drill.take_view(agent.at(1s).view());
    CHECK(drill.report().alerts.empty());
    CHECK(drill.report().before == std::vector<std::string>{"lab overlord DruidHaNoLeader"});
    drill.take_view(agent.at(2s).no_leader("resolved", -1h).view());
    drill.take_view(agent.at(4s).no_leader("firing", 3s).view());
    CHECK(drill.report().alerts.size() == 1);
}

TEST_CASE("a drill does not call everything healthy while an older fault lasts") {
    Telling agent;
    Drill drill(agent.alert("broker", "DruidHaNodeDown", "firing", "warning", -1h).view());
    drill.take_view(agent.at(2s).no_leader("firing").view());
    drill.take_view(agent.at(3s).no_leader("resolved").view());
    CHECK(has(drill_text(drill.report()), "Everything that the drill broke is healthy again."));
}

TEST_CASE("a verdict is reported when it changes, not when only its age changes") {
    Telling agent;
    Drill drill(agent.view());
    drill.take_view(agent.at(1s).healthy(false, "lab has no Overlord, for 1 s.").view());
    drill.take_view(agent.at(4s).healthy(false, "lab has no Overlord, for 4 s.").view());
    CHECK(drill.report().verdicts.size() == 1);
    CHECK(!drill.report().calm);
    drill.take_view(agent.at(5s).healthy({}, "It is not known whether lab is healthy.").view());
    drill.take_view(agent.at(7s).healthy(true, "lab is healthy. Spare: no Overlord.").view());
    const auto report = drill.report();
    CHECK(report.verdicts.size() == 3);
    CHECK(report.first_sign == began + 1s);
    CHECK(report.calm);
    CHECK(report.outages.front().down == 4s);
    CHECK(report.outages.front().unclear == 2s);
    const auto text = drill_text(report);
    CHECK(has(text, "+0.000 s  not healthy: lab has no Overlord\n"));
    CHECK(has(text, "  lab was not healthy for 4 s\n"));
    CHECK(has(text, "  for 2 s it was not known whether lab was healthy\n"));
}

TEST_CASE("a failover in the drill is reported once, with its duration") {
    Telling agent;
    Drill drill(agent.view());
    drill.take_view(agent.at(9s).view());
    drill.take_events({leader_change(-1h), leader_change(8s)});
    drill.take_events({leader_change(8s)});
    CHECK(drill.report().leader_events.size() == 1);
    CHECK(drill.report().first_sign == began + 8s);
    CHECK(has(drill_text(drill.report()),
              "+0.000 s  lab overlord: m2 leads now instead of m1. No leader was seen for 7 s.\n"));
    CHECK(has(drill_json(drill.report()), R"("gap_seconds":7E0)"));
    CHECK(!drill.over());
    drill.take_view(agent.at(14s).view());
    CHECK(drill.over());
}

TEST_CASE("each change is reported once") {
    Telling agent;
    Drill drill(agent.view());
    using Lines = std::vector<std::string>;
    drill.take_view(agent.at(1100ms).no_leader("pending").view());
    CHECK(drill.take_news() == Lines{"begins: lab overlord DruidHaNoLeader"});
    drill.take_view(agent.at(2s).no_leader("firing").view());
    drill.take_events({leader_change(2s)});
    CHECK(drill.take_news() ==
          Lines{"fires: lab overlord DruidHaNoLeader",
                "lab overlord: m2 leads now instead of m1. No leader was seen for 7 s."});
    drill.take_view(agent.at(3s).no_leader("resolved").view());
    CHECK(drill.take_news() == Lines{"ends: lab overlord DruidHaNoLeader"});
    CHECK(drill.take_news().empty());
}

TEST_CASE("the report counts how often the agent did not answer") {
    Telling agent;
    Drill drill(agent.view());
    drill.count_missing_answer();
    drill.count_missing_answer();
    CHECK(has(drill_text(drill.report()), "Requests that the agent did not answer: 2\n"));
}

}  // namespace test_drill
