#include "agent/probes/captures.hpp"
#include "agent/probes/mutations.hpp"
#include "cluster/druid/master.hpp"

namespace test_is_leader {

using namespace druidwatch;
using namespace druidwatch::probes;
using namespace druidwatch::cluster;

namespace {

Result<bool> word_of(const std::string& fixture) {
    const auto answer = captured_http("druid/" + fixture + ".txt");
    return parse_is_leader(answer.status, answer.body);
}

}  // namespace

TEST_CASE("status and body say whether a master leads") {
    CHECK(word_of("healthy33.leader.coordinator-isLeader") == true);
    CHECK(word_of("healthy33.standby.coordinator-isLeader") == false);
    CHECK(word_of("healthy37.standby.coordinator-isLeader") == false);
    CHECK(word_of("secure37.leader.druid-coordinator-v1-isLeader.anonymous") == true);
}

TEST_CASE("a false leader gives the same answer as the true one") {
    CHECK(word_of("dual33.m1.coordinator-isLeader") == true);
    CHECK(word_of("dual33.m2.coordinator-isLeader") == true);
}

TEST_CASE("the answer of a process without the role is a failure") {
    // A standby Coordinator redirects the Overlord's path, an Overlord answers a bare 404.
    for (const auto* fixture :
         {"standalone33.coordinator-standby.indexer-v1-isLeader",
          "standalone33.overlord-leader.coordinator-v1-isLeader", "dual33.m1.head-isLeader"}) {
        CAPTURE(fixture);
        REQUIRE(!word_of(fixture));
        CHECK(word_of(fixture).error().reason == Reason::protocol);
    }
}

TEST_CASE("status and body must agree") {
    CHECK(!parse_is_leader(200, R"({"leader":false})"));
    CHECK(!parse_is_leader(404, R"({"leader":true})"));
    CHECK(!parse_is_leader(200, R"({"leader":"true"})"));
    CHECK(!parse_is_leader(200, "true"));
    CHECK(parse_is_leader(503, "").error().reason == Reason::unavailable);
}

TEST_CASE("through a Router, the answer can be yes, no, or that there is no leader") {
    const auto leads = captured_http("druid/healthy33.router.druid-coordinator-v1-isLeader.txt");
    CHECK(parse_routed_leader(leads.status, leads.body) == true);
    CHECK(parse_routed_leader(404, R"({"leader":false})") == false);
    CHECK(parse_routed_leader(
              503, R"({"error":"Unable to determine destination[/druid/coordinator/v1/isLeader]; )"
                   R"(is your coordinator/overlord running?"})") == false);
}

TEST_CASE("it is a failure if a Router can't reach the leader, is overloaded or forwards nothing") {
    CHECK(parse_routed_leader(502, "<title>Error 502 Bad Gateway</title>").error().reason ==
          Reason::unavailable);
    CHECK(parse_routed_leader(503, "").error().reason == Reason::unavailable);
    const auto off = parse_routed_leader(404, "<title>Error 404 Not Found</title>");
    REQUIRE(!off);
    CHECK(off.error().reason == Reason::not_allowed);
    CHECK(off.error().answer.find("druid.router.managementProxy.enabled=true") !=
          std::string::npos);
}

TEST_CASE("random bytes do not break the readers of isLeader") {
    survive_mutations({R"({"leader":true})", R"({"leader":false})", "[[[[[[[[[[[[[[[[[[[["},
                      [](const std::string& body) {
                          (void)parse_is_leader(200, body);
                          (void)parse_routed_leader(404, body);
                      });
}

}  // namespace test_is_leader
