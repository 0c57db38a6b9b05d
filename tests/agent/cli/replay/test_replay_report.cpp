#include "cli/replay/replay_report.hpp"
#include "support/catch.hpp"

namespace test_replay_report {

using namespace druidwatch;
using history::AlertChange;
using history::Event;
using recording::Happened;
using recording::Stretch;

namespace {

constexpr WallTime night{std::chrono::sys_days{std::chrono::year{2026} / 12 / 23}};

/// An alert whose fault began at `since` and that fired `hold` later.
Event fired(std::chrono::minutes since, seconds hold, const std::string& severity = "warning") {
    return {.at = night + since + hold,
            .cluster = "production",
            .tier = "broker",
            .what = AlertChange{.name = "NodeDown",
                                .node = "b1:8082",
                                .severity = severity,
                                .since = night + since,
                                .description = "Broker b1:8082 is down.",
                                .evidence = {{"b1:8082", "refused", night + since}}}};
}

constexpr Stretch whole{.from = {}, .to = WallTime::max()};

Happened happened(const std::vector<Event>& events) { return {.events = events}; }

std::string difference_text(const Happened& was, const Happened& would, const Stretch& stretch) {
    return cli::difference_text(cli::differences(was, would, stretch), {});
}

}  // namespace

TEST_CASE("a replay prints each alert with its evidence") {
    CHECK(cli::replay_text(happened({fired(60min, 10s)}), whole, {}) ==
          "2026-12-23T01:00:10.000Z  warning DruidHaNodeDown (production broker b1:8082)\n"
          "    Broker b1:8082 is down.\n"
          "    b1:8082: refused (2026-12-23T01:00:00.000Z)\n");
    CHECK(cli::replay_text({}, whole, {}) == "No alert fired, and no leader changed.\n");
}

TEST_CASE("an alert that fires during the whole recording is printed with its start") {
    const Stretch later{.from = night + 70min, .to = night + 80min};
    CHECK(cli::replay_text(
              {.events = {fired(60min, 10s)}, .firing = {fired(60min, 10s)}, .coverage = {{later}}},
              later, {}) ==
          "Already firing at 2026-12-23T01:10:00.000Z:\n"
          "2026-12-23T01:00:10.000Z  warning DruidHaNodeDown (production broker b1:8082)\n"
          "    Broker b1:8082 is down.\n"
          "    b1:8082: refused (2026-12-23T01:00:00.000Z)\n"
          "After that:\n"
          "No alert fired, and no leader changed.\n");
}

TEST_CASE("two configurations are compared by each alert") {
    const auto compared = [](const std::vector<Event>& was, const std::vector<Event>& would) {
        return difference_text(happened(was), happened(would), whole);
    };
    const std::vector was{fired(60min, 10s), fired(300min, 10s)};
    CHECK(compared(was, was).starts_with("The same alerts would fire at the same times."));
    CHECK(compared(was, {fired(300min, 40s)}) ==
          "2026-12-23T01:00:10.000Z  DruidHaNodeDown (production broker b1:8082): would not fire\n"
          "2026-12-23T05:00:40.000Z  DruidHaNodeDown (production broker b1:8082): later by 30 s\n");
    CHECK(compared({}, {fired(60min, 10s)}).ends_with("would also fire\n"));
    CHECK(compared({fired(60min, 10s)}, {fired(60min, 10s, "critical")})
              .ends_with(": critical instead of warning\n"));
    CHECK(compared({fired(60min, 10s)}, {fired(60min, 5min, "critical")})
              .ends_with(": critical instead of warning, later by 4 min 50 s\n"));
}

TEST_CASE("an alert that would fire after the end is compared, too") {
    const Stretch stretch{.from = night, .to = night + 62min};
    const auto was = happened({fired(60min, 10s)});
    CHECK(difference_text(was, happened({fired(60min, 5min)}), stretch)
              .ends_with("later by 4 min 50 s\n"));
    // The recording ends before the longer hold does.
    const alerting::Alert waits{.key = {"production", Tier::broker, "NodeDown", "b1:8082"},
                                .violated_since = night + 60min};
    CHECK(difference_text(was, {.pending = {waits}, .end = night + 63min}, stretch)
              .ends_with("had not fired at 2026-12-23T01:03:00.000Z, when the replay ends\n"));
    const Stretch before{.from = night, .to = night + 59min};
    CHECK(difference_text(was, {}, before).starts_with("The same alerts"));
}

TEST_CASE("alerts that fired before the beginning are compared if they still fire") {
    const Stretch stretch{.from = night + 70min, .to = night + 80min};
    const auto old = fired(60min, 10s);
    const auto is_critical = fired(60min, 10s, "critical");
    const Happened was{.events = {old}, .firing = {old}};
    CHECK(difference_text(was, was, stretch).starts_with("The same alerts"));
    CHECK(difference_text(was, {}, stretch).ends_with(": would not fire\n"));
    CHECK(difference_text({}, was, stretch).ends_with(": would also fire\n"));
    CHECK(difference_text(was, {.events = {is_critical}, .firing = {is_critical}}, stretch) ==
          "2026-12-23T01:00:10.000Z  DruidHaNodeDown (production broker b1:8082): critical instead "
          "of warning\n");
    // It fired before the recording began.
    CHECK(difference_text({.events = {}, .firing = {old}}, {}, stretch)
              .ends_with(": would not fire\n"));
    // It was over before the stretch.
    CHECK(difference_text(happened({old}), {}, stretch).starts_with("The same alerts"));
}

}  // namespace test_replay_report
