#include "agent/probes/captures.hpp"
#include "agent/probes/mutations.hpp"
#include "cluster/druid/router.hpp"

namespace test_readiness {

using namespace druidwatch;
using namespace druidwatch::probes;
using namespace druidwatch::cluster;

TEST_CASE("the HTTP status says whether a Broker is ready, also through a load balancer") {
    for (const auto* fixture :
         {"druid/healthy33.broker1.readiness.txt", "druid/healthy33.lb-checked.readiness.txt"}) {
        const auto answer = captured_http(fixture);
        CHECK(parse_readiness(answer.status, answer.body) == true);
    }
    CHECK(parse_readiness(503, "") == false);
    CHECK(parse_readiness(200, "<title>Down for maintenance</title>").error().reason ==
          Reason::protocol);
    CHECK(parse_readiness(502, "").error().reason == Reason::unavailable);
    CHECK(parse_readiness(404, "").error().reason == Reason::protocol);
    CHECK(parse_readiness(401, "").error().reason == Reason::authentication);
    CHECK(parse_readiness(308, "").error().reason == Reason::authentication);  // to HTTPS
}

TEST_CASE("health is 200 and true") {
    const auto answer = captured_http("druid/healthy33.router.status-health.txt");
    CHECK(parse_health(answer.status, answer.body) == true);
    CHECK(!parse_health(200, "<html>"));
    CHECK(parse_health(503, "").error().reason == Reason::unavailable);
}

TEST_CASE("the answer to SELECT 1 is one row with one column that is 1") {
    for (const auto* fixture : {"druid/healthy33.broker1.sql-select1.txt",
                                "druid/healthy33.lb-checked.sql-select1.txt"}) {
        const auto answer = captured_http(fixture);
        CHECK(parse_select_one(answer.status, answer.body) == cluster::QueryResult::answered);
    }
    CHECK(parse_select_one(200, R"([{"one":1}])") == cluster::QueryResult::answered);
    for (const auto* body : {"", "[]", "[{}]", "[1]", R"([{"a":2}])", R"([{"a":1},{"a":1}])",
                             R"([{"a":1,"b":1}])", R"([["EXPR$0"],[1]])", R"([{"EXPR$0":1})"}) {
        CAPTURE(body);
        CHECK(!parse_select_one(200, body));
    }
}

TEST_CASE("a Broker that refuses the query says why") {
    const auto answer = captured_http("druid/healthy33.broker1.sql-syntax-error.txt");
    const auto refused = parse_select_one(answer.status, answer.body);
    REQUIRE(!refused);
    CHECK(refused.error().reason == Reason::protocol);
    CHECK(refused.error().answer.starts_with(R"(HTTP 400 {"error":"druidException")"));
    CHECK(parse_select_one(405, "") == cluster::QueryResult::sql_off);
    CHECK(parse_select_one(404, "") == cluster::QueryResult::not_found);
    CHECK(parse_select_one(500, "").error().reason == Reason::unavailable);
    CHECK(parse_select_one(429, "").error().reason == Reason::exhausted);
}

TEST_CASE("random bytes do not break the readers of a Broker's answers") {
    survive_mutations({R"([{"EXPR$0":1}])", "true"}, [](const std::string& body) {
        (void)parse_select_one(200, body);
        (void)parse_health(200, body);
    });
}

TEST_CASE("a Router lists its Brokers by service") {
    const cluster::RouterBrokers known{{{"hot", {"b1:8082", "b2:8082"}}, {"cold", {}}}};
    CHECK(parse_router_brokers(200, R"({"hot":["b2:8082","b1:8082"],"cold":[]})") == known);
    for (const auto* body : {"[]", "<html>", R"({"hot":1})", R"({"hot":[1]})"}) {
        CHECK(parse_router_brokers(200, body).error().reason == Reason::protocol);
    }
}

TEST_CASE("a Router of Druid 28 says with 400 that it knows no leader") {
    CHECK(parse_routed_leader(400, R"({"error":"Unable to determine destination for [/x]"})") ==
          false);
    CHECK(!parse_routed_leader(400, "something else"));
}

}  // namespace test_readiness
