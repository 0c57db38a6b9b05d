#include "cluster/data/lookups.hpp"
#include "support/catch.hpp"

namespace test_lookups {

using namespace druidwatch;
using namespace druidwatch::cluster;

TEST_CASE("a lookup counts as loaded unless it is being dropped") {
    const auto lookups = parse_lookups(
        200,
        R"({"current":{"shops":{"version":"v1"},"old":{},"countries":{}},"toLoad":{"new":{}},"toDrop":["old"]})");
    CHECK(lookups == Lookups{.loaded = {"countries", "shops"}, .loading = {"new"}});
}

TEST_CASE("an answer of another form is an error that quotes no row") {
    const auto lookups = parse_lookups(200, R"({"lookups":{"shops":{"map":{"1":"Smith"}}}})");
    REQUIRE(!lookups);
    CHECK(!lookups.error().answer.contains("Smith"));
}

TEST_CASE("the lookup tier is known only if the properties show it") {
    CHECK(lookup_tier_in("{}") == "__default");
    CHECK(lookup_tier_in(R"({"druid.lookup.lookupTier":"hot"})") == "hot");
    CHECK(!lookup_tier_in(R"({"druid.lookup.lookupTier":"${env:TIER}"})"));
}

}  // namespace test_lookups
