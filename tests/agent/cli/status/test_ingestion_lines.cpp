#include "cli/status/screen.hpp"
#include "cli/status/status_json.hpp"
#include "support/agent_answers.hpp"
#include "support/catch.hpp"

namespace test_ingestion_lines {

using namespace druidwatch;
using namespace druidwatch::cli;
using Catch::Contains;

namespace {

constexpr std::string_view supervisors = R"("supervisors": [
    {"id": "clicks", "data_source": "clicks", "state": "reading", "note": ""},
    {"id": "views-eu", "data_source": "views", "state": "reading", "note": ""}],)";

constexpr std::string_view figures = R"("data_sources": [
    {"name": "views", "state": "behind", "note": "lag 27 min (3,162 rows), growing",
     "in_trouble": true, "lag_seconds": 1620, "lag_at_least": true},
    {"name": "clicks", "state": "reading", "note": "lag 2 s", "in_trouble": false},
    {"name": "nightly", "state": "batch", "note": "last success 31 h ago", "in_trouble": false,
     "last_arrival_at": "2026-11-22T20:00:00.000Z"}],
  "free_slots": 3, "workers": [
    {"node": "w1:8091", "state": "enabled", "note": "1 of 4 slots used", "slots": 4, "used_slots": 1},
    {"node": "w2:8091", "state": "lost", "note": "2 of 4 slots were used", "slots": 4, "used_slots": 2}],)";

AgentView view_with_figures() {
    auto clusters = test::clusters_answer();
    // Of two equal keys, the last one counts.
    clusters.insert(clusters.find(R"("not_watched")"), fmt::format("{}{}", supervisors, figures));
    return test::view_of(clusters, test::no_alerts());
}

}  // namespace

TEST_CASE("each data source has a line, and its only supervisor has none") {
    const auto screen = status_screen(view_with_figures(), {});
    CHECK_THAT(screen, Contains("\n\nDATA SOURCE  STATE      NOTE\n"
                                "views        ◐ behind   lag 27 min (3,162 rows), growing\n"
                                "clicks       ● reading  lag 2 s\n"
                                "nightly      ● batch    last success 31 h ago\n\n"));
    CHECK_THAT(screen, !Contains("ingestion") && !Contains("views-eu"));
}

TEST_CASE("of several supervisors of a data source, those that do not read have a row") {
    auto view = view_with_figures();
    view.clusters[0].supervisors.push_back(
        {.id = "views-us", .state = "stopped", .data_source = "views"});
    CHECK_THAT(status_screen(view, {}), Contains("views-us") && !Contains("views-eu"));
}

TEST_CASE("workers are nodes with slots and state") {
    CHECK_THAT(status_screen(view_with_figures(), {}),
               Contains("worker     -      all workers  1 enabled      free slots: 3\n"
                        "                  w1:8091      ● enabled      1 of 4 slots used\n"
                        "                  w2:8091      ○ lost         2 of 4 slots were used\n"));
}

TEST_CASE("of many data sources and workers, only those in trouble have a row") {
    auto view = view_with_figures();
    for (int i = 0; i < 997; ++i) {
        view.clusters[0].data_sources.push_back({fmt::format("more{}", i), "batch"});
        view.clusters[0].workers.push_back({fmt::format("more{}:8091", i), "enabled"});
    }
    const auto screen = status_screen(view, {});
    CHECK_THAT(screen, Contains("growing\n1000 data sources: 998 batch, 1 behind, 1 reading\n"));
    CHECK_THAT(screen, Contains("998 enabled") && Contains("w2:8091"));
    CHECK_THAT(screen, !Contains("more") && !Contains("clicks") && !Contains("w1:8091"));
}

TEST_CASE("a long note of a data source is wrapped, and its texts control no terminal") {
    auto view = view_with_figures();
    view.clusters[0].data_sources[1] = {"cli\x1b[2Jcks", "read\x1b[2Jing", "lag\x1b[2J"};
    CHECK_THAT(status_screen(view, {}), !Contains("\x1b"));
    CHECK_THAT(status_screen(view_with_figures(), {.columns = 50}),
               Contains("lag 27 min (3,162 rows),\n                        growing\n"));
}

TEST_CASE("the JSON has the figures of data sources and workers") {
    const auto json = status_json(view_with_figures());
    CHECK_THAT(json,
               Contains(R"("last_arrival_at":null,"lag_seconds":1.62E3,"lag_at_least":true)"));
    CHECK_THAT(json,
               Contains(R"("last_arrival_at":"2026-11-22T20:00:00.000Z","lag_seconds":null)"));
    CHECK_THAT(json, Contains(R"("state":"lost","slots":4,"used_slots":2}],"free_slots":3)"));
}

}  // namespace test_ingestion_lines
