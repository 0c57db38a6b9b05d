#include "alerting/command_windows.hpp"
#include "config/maintenance.hpp"
#include "support/catch.hpp"

namespace test_command_windows {

using namespace druidwatch;
using namespace druidwatch::alerting;

namespace {

const WallTime noon = std::chrono::sys_days(std::chrono::year(2027) / 1 / 4) + 12h;

config::Maintenance window_of(const std::string& node, WallTime from = noon) {
    return {.match = {{"druid_cluster", "eu"}},
            .from = from,
            .to = from + 30min,
            .nodes = {node},
            .reason = "größere Platten",
            .title = node,
            .author = "alice"};
}

config::Maintenance acceptance_of(const std::string& cluster, WallTime at = noon) {
    return {.match = {{"druid_cluster", cluster}},
            .from = at,
            .to = at,
            .title = "the loss in " + cluster,
            .author = "alice",
            .accepts_loss = true};
}

}  // namespace

TEST_CASE("the same command again replaces the window") {
    CommandWindows windows;
    REQUIRE(windows.begin(window_of("b1:8082")));
    REQUIRE(windows.begin(window_of("b1:8082", noon + 10min)));
    CHECK(open_windows(windows.all(), noon + 10min) == Windows{window_of("b1:8082", noon + 10min)});
}

TEST_CASE("a window ends by its title or its id, and is kept for the alerts about its time") {
    CommandWindows windows;
    REQUIRE(windows.begin(window_of("b1:8082")));
    REQUIRE(windows.begin(window_of("b2:8082")));
    const auto name = GENERATE(std::string("b1:8082"), id_of(window_of("b1:8082")));
    CHECK(windows.end(name, noon + 1min).size() == 1);
    CHECK(windows.end(name, noon + 2min).empty());
    CHECK(open_windows(windows.all(), noon + 1min) == Windows{window_of("b2:8082")});
    CHECK(!windows.forget_old(noon + 61min));
    CHECK(windows.forget_old(noon + 62min));
    CHECK(windows.all().size() == 1);
}

TEST_CASE("all windows can end at once, and each keeps who has ended it") {
    CommandWindows windows;
    auto awaiting = window_of("b1:8082");
    awaiting.awaited = awaiting.nodes;
    for (const auto& window : {awaiting, window_of("b2:8082"), window_of("b3:8082")})
        REQUIRE(windows.begin(window));
    windows.end_by_return(id_of(awaiting), noon + 1min);
    CHECK(windows.end("", noon + 2min, "bob").size() == 2);
    CHECK(open_windows(windows.all(), noon + 2min).empty());
    CHECK(windows.all().front().ended_by == "the return of its nodes");
    CHECK(config::read_window(json_of(windows.all().back())).ended_by == "bob");
    CHECK(config::read_window(json_of(awaiting)) == awaiting);
}

TEST_CASE("only open windows count against the limits") {
    CommandWindows windows;
    for (std::size_t i = 0; i < CommandWindows::most_windows; ++i)
        REQUIRE(windows.begin(window_of(std::to_string(i))));
    CHECK(windows.begin(window_of("more")).error().contains("At most 200 windows"));
    CHECK(windows.begin(window_of("7", noon + 1min)));
    CHECK(windows.begin(window_of("more", noon + 30min)));
    CHECK(windows.all().size() == CommandWindows::most_windows);
}

TEST_CASE("a window that is too large leaves the old one open") {
    CommandWindows windows;
    REQUIRE(windows.begin(window_of("zone east")));
    auto large = window_of("zone east", noon + 1min);
    large.nodes.resize(CommandWindows::most_nodes + 1);
    CHECK(!windows.begin(large));
    CHECK(windows.all() == Windows{window_of("zone east")});
}

TEST_CASE("windows are found again among the other documents of the history") {
    CommandWindows before;
    REQUIRE(before.begin(window_of("b1:8082")));
    auto documents = before.documents(noon);
    documents.insert(documents.begin(),
                     {R"({"cluster":"eu"})", "[1]", R"({"window":{"match":{}}})"});
    CommandWindows after;
    after.restore(documents, noon);
    CHECK(after.all() == before.all());
}

TEST_CASE("a command of this run replaces a window that the disk gives late") {
    CommandWindows before;
    REQUIRE(before.begin(window_of("b1:8082")));
    REQUIRE(before.begin(window_of("b2:8082")));
    before.accept_loss(acceptance_of("eu"));
    CommandWindows after;
    REQUIRE(after.begin(window_of("b2:8082", noon + 1min)));
    after.accept_loss(acceptance_of("eu", noon + 1min));
    after.restore(before.documents(noon), noon + 2min);
    CHECK(open_windows(after.all(), noon + 2min) ==
          Windows{window_of("b1:8082"), window_of("b2:8082", noon + 1min)});
    CHECK(std::ranges::count(after.all(), acceptance_of("eu")) == 0);
    CHECK(std::ranges::count(after.all(), acceptance_of("eu", noon + 1min)) == 1);
}

TEST_CASE(
    "after a step of the clock, a window has the time that was left, and an ended one has none") {
    const Instant start{.mono = {}, .wall = noon};
    CommandWindows windows(start);
    REQUIRE(windows.begin(window_of("open")));
    REQUIRE(windows.begin(window_of("ended")));
    windows.end("ended", noon + 5min);
    auto now = start + 10min;
    CHECK(!windows.follow_clock(now));
    const auto [step, restarts] = GENERATE(table<std::chrono::minutes, bool>(
        {{-60min, false}, {-7min, false}, {60min, false}, {-60min, true}, {-7min, true}}));
    const auto documents = windows.documents(now.wall);
    now.wall += step;
    if (restarts) {
        windows = CommandWindows(now);
        windows.restore(documents, now.wall);
    } else {
        CHECK(windows.follow_clock(now));
    }
    CHECK(!windows.follow_clock(now + 1s));
    for (auto passed = 0min; passed < 2h; ++passed) {
        const auto open = open_windows(windows.all(), now.wall + passed);
        REQUIRE(open.size() == (passed < 20min ? 1U : 0U));
        if (!open.empty()) CHECK(open.front().title == "open");
    }
}

TEST_CASE("the newest acceptance of each cluster stays for two days, and is no window") {
    CommandWindows windows;
    windows.accept_loss(acceptance_of("eu", noon - 1h));
    windows.accept_loss(acceptance_of("us"));
    windows.accept_loss(acceptance_of("eu"));
    CHECK(open_windows(windows.all(), noon).empty());
    for (std::size_t i = 0; i < CommandWindows::most_windows; ++i)
        REQUIRE(windows.begin(window_of(std::to_string(i))));
    CHECK(!windows.begin(window_of("more")));
    windows.forget_old(noon + 47h);
    CommandWindows restarted;
    restarted.restore(windows.documents(noon + 47h), noon + 47h);
    CHECK(restarted.all() == Windows{acceptance_of("us"), acceptance_of("eu")});
    CHECK(restarted.forget_old(noon + 49h));
    CHECK(restarted.all().empty());
}

TEST_CASE("an alert does not take an acceptance for a window that has ended") {
    Alert alert{.key = {.cluster = "eu", .tier = Tier::broker, .name = "NodeDown"},
                .severity = invariants::Severity::warning,
                .state = AlertState::firing};
    alert.violated_since = noon - 1min;
    apply_windows({acceptance_of("eu")}, alert, noon);
    CHECK(!alert.in_maintenance);
    CHECK(alert.description.empty());
}

}  // namespace test_command_windows
