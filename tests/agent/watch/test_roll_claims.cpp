#include <boost/json/value.hpp>

#include "support/catch.hpp"
#include "watch/roll_claims.hpp"

namespace test_roll_claims {

using namespace druidwatch;
using namespace druidwatch::watch;

namespace {

const Monotonic start{1h};

RollClaim claim_of(const std::string& run, seconds since = 0s, const std::string& cluster = "eu") {
    return {cluster, run, "alice", WallTime(1000h + since)};
}

}  // namespace

TEST_CASE("a run has its cluster until it releases it, or stops renewing its claim") {
    RollClaims claims;
    REQUIRE(!claims.claim(claim_of("a"), start));
    CHECK(!claims.claim(claim_of("a", 25s), start + 25s));
    CHECK(!claims.claim(claim_of("b", 50s, "us"), start + 50s));
    claims.release("eu", "b");
    CHECK(claims.claim(claim_of("b", 50s), start + 50s).value().run == "a");
    SECTION("released") {
        claims.release("eu", "a");
        CHECK(!claims.claim(claim_of("b", 51s), start + 51s));
    }
    SECTION("expired") { CHECK(!claims.claim(claim_of("b", 56s), start + 56s)); }
}

TEST_CASE("of two runs that have begun at two agents, the older one stays") {
    RollClaims first;
    RollClaims second;
    REQUIRE(!first.claim(claim_of("b"), start));
    REQUIRE(!second.claim(claim_of("a", 1s), start + 1s));
    first.hear("second", read_roll_claims(json_of(second.own(start + 2s))), start + 2s);
    second.hear("first", read_roll_claims(json_of(first.own(start + 2s))), start + 2s);
    CHECK(!first.claim(claim_of("b", 3s), start + 3s));
    CHECK(second.claim(claim_of("a", 3s), start + 3s).value().run == "b");
    CHECK(second.own(start + 3s).empty());
    CHECK(!second.claim(claim_of("c", 40s), start + 40s));  // the first agent has gone
}

}  // namespace test_roll_claims
