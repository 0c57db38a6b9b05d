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
    auto documents = before.documents();
    documents.insert(documents.begin(),
                     {R"({"cluster":"eu"})", "[1]", R"({"window":{"match":{}}})"});
    CommandWindows after;
    after.restore(documents);
    CHECK(after.all() == before.all());
}

}  // namespace test_command_windows
