#include "agent/probes/captures.hpp"
#include "agent/probes/mutations.hpp"
#include "cluster/druid/answers.hpp"

namespace test_servers_seen {

using namespace druidwatch;
using namespace druidwatch::probes;
using namespace druidwatch::cluster;
using cluster::ServersSeen;

namespace {

Result<ServersSeen> coordinator_sees(const std::string& fixture) {
    const auto answer = captured_http("druid/" + fixture + ".txt");
    return parse_coordinator_servers(answer.status, answer.body);
}

}  // namespace

TEST_CASE("a Coordinator lists Historicals and other servers with segments") {
    CHECK(coordinator_sees("healthy33.leader.coordinator-servers_simple") ==
          ServersSeen{{"127.0.0.1:18083"},
                      {"127.0.0.1:18083"},
                      {},
                      {0},
                      {"_default_tier"},
                      {},
                      {0},
                      {1'000'000'000}});
    CHECK(coordinator_sees("healthy37.leader.coordinator-servers_simple") == ServersSeen{});
    CHECK(parse_coordinator_servers(200, R"([{"host":"h2:8083","type":"historical"},)"
                                         R"({"host":"h1:8083","type":"historical"},)"
                                         R"({"host":"mm:8100","type":"indexer-executor"}])") ==
          ServersSeen{
              {"h1:8083", "h2:8083"}, {}, {}, {-1, -1}, {"", ""}, {"mm:8100"}, {0, 0}, {-1, -1}});
}

TEST_CASE("a Broker lists the same servers, in any order, and all Brokers") {
    const std::string first = R"({"server":"h1:8083","server_type":"historical"})";
    const std::string second = R"({"server":"h2:8083","server_type":"historical"})";
    const std::string broker = R"({"server":"b1:8082","server_type":"broker","curr_size":null})";
    const ServersSeen both{{"h1:8083", "h2:8083"}, {}, {"b1:8082"}, {-1, -1}};
    CHECK(parse_sys_servers(200, "[" + first + "," + broker + "," + second + "]") == both);
    CHECK(parse_sys_servers(200, "[" + second + "," + first + "," + broker + "]") == both);
    CHECK(parse_sys_servers(200, "[]") == ServersSeen{});
}

TEST_CASE("the rows of sys.servers may have more columns than the query asked for") {
    const auto answer = captured_http("druid/healthy33.broker1.sql-sys-servers.txt");
    const auto seen = parse_sys_servers(answer.status, answer.body);
    REQUIRE(seen);
    CHECK(*seen ==
          ServersSeen{{"127.0.0.1:18083"}, {}, {"127.0.0.1:18182", "127.0.0.1:18282"}, {-1}});
}

TEST_CASE("an answer without a list of servers is a failure") {
    for (const auto* body : {"", "{}", "[1]", "[{}]", R"([{"server":7}])", R"([{"server":""}])"}) {
        CAPTURE(body);
        CHECK(parse_sys_servers(200, body).error().reason == Reason::protocol);
        CHECK(parse_coordinator_servers(200, body).error().reason == Reason::protocol);
    }
    const auto refused = captured_http("druid/healthy33.broker1.sql-unknown-table.txt");
    CHECK(parse_sys_servers(refused.status, refused.body).error().answer.starts_with("HTTP 400"));
    CHECK(parse_sys_servers(504, "").error().reason == Reason::unavailable);
}

TEST_CASE("the failure names the permission that `servers` needs") {
    for (const auto parse : {parse_sys_servers, parse_coordinator_servers}) {
        CHECK(parse(403, "").error().answer.contains("READ on the resource STATE"));
        CHECK(parse(401, "").error().answer.contains("druid.basic_auth"));
    }
    // Only the Broker's table can have a right of its own.
    const std::string_view of_table = "READ on the resource servers of type SYSTEM_TABLE";
    CHECK(parse_sys_servers(403, "").error().answer.contains(of_table));
    CHECK(!parse_coordinator_servers(403, "").error().answer.contains(of_table));
}

TEST_CASE("random bytes do not break the readers of servers, and a cut answer is a failure") {
    const auto rows = captured_http("druid/healthy33.broker1.sql-sys-servers.txt").body;
    const auto servers =
        captured_http("druid/healthy33.leader.coordinator-servers_simple.txt").body;
    survive_mutations({rows, servers}, [](const std::string& bytes) {
        (void)parse_sys_servers(200, bytes);
        (void)parse_coordinator_servers(200, bytes);
    });
    for_every_truncation(rows, [](const std::string& part) {
        if (parse_sys_servers(200, part)) FAIL(part);
    });
    for_every_truncation(servers, [](const std::string& part) {
        if (parse_coordinator_servers(200, part)) FAIL(part);
    });
}

}  // namespace test_servers_seen
