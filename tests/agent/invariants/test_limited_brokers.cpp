#include "analysis/queries/limited_brokers.hpp"
#include "support/catch.hpp"

namespace test_limited_brokers {

using namespace druidwatch;
using namespace cluster;

namespace {

UsableReplicas usable_with(const boost::json::object& properties) {
    return usable_replicas_of(properties);
}

/// The tier hot has the priority 1, and cold has 0. The rule wants one copy in each.
DataState two_tiers(int second_hot_priority = 1) {
    DataState data;
    data.take(Rules{{{"_default", {{.is_forever = true, .copies = {{"hot", 1}, {"cold", 1}}}}}}},
              {});
    data.take(ServersSeen{.historicals = {"c1", "h1", "h2"},
                          .bytes = {1, 1, 1},
                          .tiers = {"cold", "hot", "hot"},
                          .priorities = {0, 1, second_hot_priority}},
              {});
    data.take(LoadedShares{{{"events", 100}}}, {});
    return data;
}

const std::string broker = "b1:8082";

}  // namespace

TEST_CASE("each setting that limits a Broker leaves only the hot replica") {
    const auto usable = usable_with(
        GENERATE(boost::json::object{{"druid.broker.segment.watchedTiers", R"(["hot"])"}},
                 boost::json::object{{"druid.broker.segment.ignoredTiers", R"(["cold"])"}},
                 boost::json::object{{"druid.broker.select.tier", "strict"},
                                     {"druid.broker.select.tier.strict.priorities", "[1,2]"}},
                 boost::json::object{{"druid.broker.select.tier", "pooled"},
                                     {"druid.broker.select.tier.pooled.priorities", "[1]"}}));
    const auto data = two_tiers();
    const auto rules = analysis::usable_rules("events", data, {{broker, usable}});
    REQUIRE(rules.size() == 2);
    CHECK(rules.back().rule.copies == ByDruidTier<int>{{"hot", 1}});
    CHECK(rules.back().broker == broker);
    CHECK(analysis::why_replicas_are_unclear(data, {{broker, usable}}).empty());
}

TEST_CASE("a Broker that leaves out a whole data source loses nothing of it") {
    const auto usable = usable_with({{"druid.broker.segment.watchedTiers", R"(["hot"])"},
                                     {"druid.broker.segment.watchedDataSources", R"(["users"])"}});
    CHECK(analysis::usable_rules("events", two_tiers(), {{broker, usable}}).size() == 1);
}

TEST_CASE("a selector that only prefers some Historicals is no limit") {
    CHECK(!usable_with({}).is_limited());
    for (const auto* selector : {"highestPriority", "lowestPriority", "custom", "preferred"})
        CHECK(!usable_with({{"druid.broker.select.tier", selector}}).is_limited());
}

TEST_CASE("a setting that is not understood makes the replicas unclear") {
    const auto [key, value] = GENERATE(table<const char*, const char*>(
        {{"druid.broker.segment.watchedTiers", R"(["${env:TIER}"])"},
         {"druid.broker.segment.ignoredTiers", "cold"},
         {"druid.broker.select.tier", "nearest"},
         {"druid.broker.select.tier", "strict"}}));
    const auto usable = usable_with({{key, value}});
    CHECK(analysis::why_replicas_are_unclear(two_tiers(), {{broker, usable}}).contains(key));
}

TEST_CASE("a selector that takes only a part of a tier makes the replicas unclear") {
    const UsableReplicas usable{.priorities = {1}};
    CHECK(
        analysis::why_replicas_are_unclear(two_tiers(5), {{broker, usable}}).contains("tier hot"));
}

}  // namespace test_limited_brokers
