#include "cluster/data/size_history.hpp"
#include "support/catch.hpp"

namespace test_size_history {

using namespace druidwatch;
using namespace druidwatch::cluster;
using Names = std::vector<std::string>;

namespace {

constexpr std::int64_t gigabyte = 1'000'000'000;

Amount of_days(int days, bool has_drop_rule = false) {
    return {.bytes = days * gigabyte, .span = days * 24h, .has_drop_rule = has_drop_rule};
}

/// The agent counts once a minute.
struct Watched {
    explicit Watched(ByDataSource<Amount> at_first) : sources(std::move(at_first)) { pass(1min); }

    void pass(std::chrono::minutes length = 2min) {
        for (const auto end = now + length; now < end;) history.take({now += 1min, sources}, named);
    }
    Names told() const {
        Names names;
        for (const auto& [name, shrink] : history.to_tell(now)) names.push_back(name);
        return names;
    }
    bool pages() const { return history.is_total_loss_confirmed(now); }

    ByDataSource<Amount> sources;
    Names named;
    SizeHistory history;
    WallTime now{24h * 20'000};
};

}  // namespace

TEST_CASE("the sizes of Druid 33 are read, also those of a segment for all time") {
    const auto sizes = parse_loaded_sizes(200, R"([
        {"name":"double","properties":{"tiers":{},"segments":{"maxTime":"2024-01-01T12:00:00.000Z",
         "size":22078,"minTime":"2024-01-01T00:00:00.000Z","count":12,"replicatedSize":44156}}},
        {"name":"all","properties":{"segments":{"size":7,"minTime":"-146136543-09-08T08:23:32.096Z",
         "maxTime":"146140482-04-24T15:36:27.903Z"}}},
        {"name":"odd","properties":{"segments":{"size":"large"}}}, 7])")
                           .value()
                           .sources;
    REQUIRE(sizes.size() == 2);
    CHECK(sizes.at("double").bytes == 22078);
    CHECK(sizes.at("double").to - sizes.at("double").from == 12h);
    CHECK(sizes.at("all").to - sizes.at("all").from > 24h * 365 * 100);
    CHECK(!parse_loaded_sizes(200, "{}"));
}

TEST_CASE("a change of rules names its author, or else the login") {
    const auto change = parse_rule_change(200, R"([{"key":"double","type":"rules","auditInfo":
        {"author":"","identity":"ann","comment":"save disk","ip":"127.0.0.1"},"request":null,
        "payload":"[{\"type\":\"dropForever\"}]","auditTime":"2027-01-04T16:56:41.355Z"}])");
    CHECK(
        describe(change.value()) ==
        R"(ann changed the rules of double at 2027-01-04 16:56:41 UTC ("save disk") to [{"type":"dropForever"}])");
    CHECK(parse_rule_change(403, "") == RuleChange());
    CHECK(parse_rule_change(200, "[]") == RuleChange());
}

TEST_CASE("a drop rule is told after a second count, and for one hour") {
    Watched druid({{"events", of_days(30)}, {"users", of_days(30)}});
    druid.sources["events"] = of_days(2, true);
    druid.pass(1min);
    CHECK(druid.told().empty());
    druid.pass(59min);
    CHECK(druid.told() == Names{"events"});
    CHECK(!druid.pages());
    druid.pass(5min);
    CHECK(druid.told().empty());
}

TEST_CASE("a shrink ends when the data is loaded again, and not when it is only used again") {
    Watched druid({{"events", of_days(30)}, {"users", of_days(30)}});
    druid.sources.erase("events");
    druid.pass();
    druid.sources["events"] = {.bytes = gigabyte, .span = 24h, .percent = 3};
    druid.pass();
    CHECK(druid.told() == Names{"events"});
    druid.sources["events"] = of_days(30);
    druid.pass(1min);
    CHECK(druid.told().empty());
}

TEST_CASE("retention, compaction and segments that are not loaded are no shrink") {
    const auto [before, after] =
        GENERATE(std::pair(of_days(30, true), std::optional(of_days(29, true))),
                 std::pair(of_days(1, true), std::optional<Amount>()),
                 std::pair(of_days(30), std::optional(Amount{.bytes = gigabyte, .span = 30 * 24h})),
                 std::pair(of_days(30),
                           std::optional(Amount{.bytes = gigabyte, .span = 24h, .percent = 3})));
    Watched druid({{"events", before}, {"users", of_days(3)}});
    druid.sources.erase("events");
    if (after) druid.sources["events"] = *after;
    druid.pass();
    CHECK(druid.history.shrunk.empty());
}

TEST_CASE("a stray old row does not hide a new drop rule") {
    Watched druid(
        {{"events", {.bytes = 30 * gigabyte, .span = 24h * 20'000}}, {"users", of_days(3)}});
    druid.sources["events"].bytes = gigabyte;
    druid.sources["events"].has_drop_rule = true;
    druid.pass();
    CHECK(druid.told() == Names{"events"});
}

TEST_CASE("a small or a short-lived data source may go, unless the file names it") {
    Watched druid({{"events", of_days(300)},
                   {"users", of_days(300)},
                   {"small", of_days(3)},
                   {"named", of_days(3)}});
    druid.named = {"named"};
    druid.sources["staging"] = of_days(300);
    druid.pass(10min);
    for (const auto* name : {"small", "named", "staging"}) druid.sources.erase(name);
    druid.pass();
    CHECK(druid.told() == Names{"named"});
}

TEST_CASE("an empty database pages for six hours, although a stream publishes again") {
    Watched druid({{"events", of_days(30)}, {"orders", of_days(30)}, {"small", of_days(1)}});
    druid.sources.clear();
    druid.pass();
    CHECK(druid.pages());
    druid.sources["small"] = of_days(1);
    druid.sources["events"] = of_days(1);
    druid.pass(5h);
    CHECK(druid.pages());
    druid.pass(1h);
    CHECK(!druid.pages());
    CHECK(druid.told().empty());
}

TEST_CASE("without sizes, only the loss of nearly all names pages") {
    Watched druid({{"a", {}}, {"b", {}}, {"c", {}}});
    druid.sources = {{"a", {}}};
    druid.pass();
    CHECK(!druid.pages());
    CHECK(druid.told().empty());
    druid.sources.clear();
    druid.pass();
    CHECK(druid.pages());
}

TEST_CASE("sizes from before a long pause of the agent are not compared") {
    Watched druid({{"events", of_days(30)}});
    druid.now += 25h;
    druid.sources.clear();
    druid.pass();
    CHECK(!druid.pages());
}

}  // namespace test_size_history
