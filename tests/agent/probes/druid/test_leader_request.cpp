#include "agent/probes/captures.hpp"
#include "agent/probes/mutations.hpp"
#include "cluster/druid/master.hpp"

namespace test_leader_request {

using namespace druidwatch;
using namespace druidwatch::probes;
using namespace druidwatch::cluster;
using cluster::LeaderRequest;
using Status = LeaderRequest::Status;

namespace {

Result<LeaderRequest> fate_of(const std::string& fixture) {
    const auto answer = captured_http("druid/" + fixture + ".txt");
    return parse_leader_request(answer.status, answer.body, answer.location);
}

}  // namespace

TEST_CASE("a leader answers the request itself, even with an empty list") {
    CHECK(fate_of("healthy33.leader.coordinator-loadstatus") ==
          LeaderRequest{Status::answered, {}});
    CHECK(fate_of("healthy33.leader.indexer-workers") == LeaderRequest{Status::answered, {}, 0, 0});
    CHECK(parse_leader_request(200, R"({"wiki":99.5})", "") == LeaderRequest{Status::answered, {}});
}

TEST_CASE("a standby redirects to the leader, even if the user lacks a permission") {
    CHECK(fate_of("healthy33.standby.coordinator-loadstatus") ==
          LeaderRequest{Status::redirected,
                        "http://127.0.0.1:18281/druid/coordinator/v1/loadstatus"});
    CHECK(fate_of("standalone33.overlord-standby.indexer-v1-workers") ==
          LeaderRequest{Status::redirected, "http://127.0.0.1:18190/druid/indexer/v1/workers"});
    CHECK(fate_of("secure37.standby-later.druid-coordinator-v1-loadstatus.nobody") ==
          LeaderRequest{Status::redirected,
                        "http://127.0.0.1:19281/druid/coordinator/v1/loadstatus"});
}

TEST_CASE("a master answers 503 if it knows no leader, or does not work yet") {
    CHECK(parse_leader_request(503, "<title>Error 503 Service Unavailable</title>", "") ==
          LeaderRequest{Status::nowhere, {}});
}

TEST_CASE("an Overlord without MiddleManagers does its work") {
    // OverlordResource.getWorkers, where druid.indexer.runner.type is k8s or local.
    CHECK(parse_leader_request(500, R"({"error":"Task Runner does not support worker listing"})",
                               "") == LeaderRequest{Status::answered, {}});
}

TEST_CASE("an error 500 of the leader has the reason `unavailable`") {
    const auto zombie = parse_leader_request(500, "<title>Error 500 Server Error</title>", "");
    REQUIRE(!zombie);
    CHECK(zombie.error().reason == Reason::unavailable);
    CHECK(zombie.error().answer == "HTTP 500 Error 500 Server Error");
}

TEST_CASE("a page of another program and a redirect without a target are failures") {
    CHECK(parse_leader_request(200, "<html>", "").error().reason == Reason::protocol);
    CHECK(parse_leader_request(200, "", "").error().reason == Reason::protocol);
    CHECK(parse_leader_request(307, "", "").error().reason == Reason::protocol);
    CHECK(parse_leader_request(307, "", "a\x01z").error().reason == Reason::protocol);
    CHECK(parse_leader_request(307, "", std::string(600, 'x')).error().reason == Reason::protocol);
    CHECK(parse_leader_request(302, "", "http://login/").error().reason == Reason::authentication);
    CHECK(parse_leader_request(404, "", "").error().reason == Reason::protocol);
}

TEST_CASE("the failure names the permission that is missing") {
    const auto nobody = fate_of("secure37.leader.druid-coordinator-v1-loadstatus.nobody");
    REQUIRE(!nobody);
    CHECK(nobody.error().reason == Reason::not_allowed);
    CHECK(nobody.error().answer.contains("STATE"));
    CHECK(fate_of("secure37.leader.druid-coordinator-v1-loadstatus.anonymous").error().reason ==
          Reason::authentication);
}

TEST_CASE("random bytes do not break the reader of a leader's answer") {
    survive_mutations({"{}", "[]", "http://127.0.0.1:18281/druid/indexer/v1/workers"},
                      [](const std::string& bytes) {
                          (void)parse_leader_request(200, bytes, bytes);
                          (void)parse_leader_request(307, bytes, bytes);
                      });
}

}  // namespace test_leader_request
