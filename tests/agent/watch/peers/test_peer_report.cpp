#include <fmt/format.h>

#include "support/catch.hpp"
#include "watch/peers/peer_report.hpp"

namespace test_peer_report {

using namespace druidwatch;
using namespace druidwatch::watch;

namespace {

std::string document(std::string_view nodes, std::string_view more_tiers = "") {
    return fmt::format(R"({{"agent":"watch2:19105","version":"1","taken":"2026-11-24T08:15:10.500Z",
        "sends":[],"clusters":[{{"name":"production","invariants":[],"tiers":[{{"tier":"zookeeper","nodes":[{}]}}{}]}}]}})",
                       nodes, more_tiers);
}

std::string node(std::string_view state, std::string_view at) {
    return fmt::format(R"({{"node":"zk1:2181","state":"{}","last_answer_at":{}}})", state, at);
}

constexpr std::string_view two_seconds_ago = R"("2026-11-24T08:15:08.500Z")";

}  // namespace

TEST_CASE("the age of a node's answer is computed with the peer's clock only") {
    const auto report = read_peer_report(document(node("up", two_seconds_ago)));
    REQUIRE(report);
    CHECK(report->agent == "watch2:19105");
    CHECK(report->taken == "2026-11-24T08:15:10.500Z");
    // And its view may have been a second old.
    CHECK(report->clusters.at("production") == cluster::PeerReach{{"zk1:2181", 3s}});
}

TEST_CASE("a peer reaches only the nodes that answer its own questions") {
    for (const auto* state : {"up", "leading", "degraded"}) {
        CHECK(read_peer_report(document(node(state, two_seconds_ago)))
                  ->clusters["production"]
                  .size() == 1);
    }
    for (const auto* state : {"down", "rejected", "silent", "not_allowed", "unknown", "new"}) {
        CHECK(read_peer_report(document(node(state, two_seconds_ago)))
                  ->clusters["production"]
                  .empty());
    }
    CHECK(read_peer_report(document(node("up", "null")))->clusters["production"].empty());
}

TEST_CASE("if a node is in two tiers, its newest answer counts") {
    const auto report =
        read_peer_report(document(node("up", two_seconds_ago),
                                  fmt::format(R"(,{{"tier":"overlord","nodes":[{}]}})",
                                              node("leading", R"("2026-11-24T08:15:10.500Z")"))));
    CHECK(report->clusters.at("production").at("zk1:2181") == 1s);
}

TEST_CASE("an answer is never in the future, even if the peer's clock was set back") {
    const auto report = read_peer_report(document(node("up", R"("2026-11-24T09:00:00Z")")));
    CHECK(report->clusters.at("production").at("zk1:2181") == 1s);
}

TEST_CASE("a verdict counts if the peer itself has proved it") {
    const auto report =
        read_peer_report(R"({"agent":"watch2:19105","taken":"2026-11-24T08:15:10.500Z",
        "sends":[],"clusters":[{"name":"production","tiers":[],"invariants":[
            {"tier":"master","name":"NodeDown","node":"m1:8081","state":"violated","by_peer":false,"kept":false},
            {"tier":"master","name":"NoneServing","node":"","state":"holds","by_peer":false,"kept":false},
            {"tier":"master","name":"NodeDown","node":"m2:8081","state":"holds","by_peer":true},
            {"tier":"broker","name":"NodeDown","node":"b1:8082","state":"holds","by_peer":false,"kept":true},
            {"tier":"zookeeper","name":"QuorumLost","node":"","state":"unknown"}]}]})");
    REQUIRE(report);
    using State = alerting::PeerState;
    CHECK(report->proved.at("production") ==
          alerting::PeerVerdicts::Proved{
              {{"production", Tier::master, "NodeDown", "m1:8081"}, State::violated},
              {{"production", Tier::master, "NoneServing", ""}, State::holds},
              // Its alert still fires there, so its end does not count yet.
              {{"production", Tier::broker, "NodeDown", "b1:8082"}, State::kept}});
}

TEST_CASE("a peer tells which alerts it sends") {
    const auto report = read_peer_report(
        R"({"agent":"watch2:19105","taken":"2026-11-24T08:15:10.500Z","clusters":[],
            "sends":[{"alertname":"DruidHaPeerSilent","severity":"warning"}]})");
    REQUIRE(report);
    CHECK(report->sends == std::set<alerting::LabelSet>{
                               {{"alertname", "DruidHaPeerSilent"}, {"severity", "warning"}}});
}

TEST_CASE("a peer tells its maintenance windows") {
    const auto report = read_peer_report(
        R"({"agent":"watch2:19105","taken":"2026-11-24T08:15:10.500Z","clusters":[],
            "sends":[],"maintenance":[{"match":{"tier":"broker"},"from":"2026-11-24T08:15:00.000Z",
                            "to":"2026-11-24T09:15:00.000Z"}]})");
    REQUIRE(report);
    const WallTime from{std::chrono::seconds{1'795'508'100}};
    CHECK(
        report->maintenance ==
        std::vector{config::Maintenance{
            .match = {{"tier", "broker"}}, .from = from, .to = from + 1h, .peer = report->agent}});
}

TEST_CASE("an answer that is not from druidwatch is an error") {
    for (
        const auto* other :
        {"", "<html>", "[]", "{}", R"({"agent":1})", R"({"agent":"a","taken":"b","clusters":[]})",
         R"({"agent":"a","taken":"2026-11-24T09:00:00Z","clusters":[{}]})",
         R"({"agent":"a","taken":"2026-11-24T09:00:00Z","clusters":[],"sends":[1]})",
         R"({"agent":"a","taken":"2026-11-24T09:00:00Z","clusters":[],"sends":[],"maintenance":[{"match":{}}]})"}) {
        CAPTURE(other);
        CHECK(!read_peer_report(other));
    }
}

}  // namespace test_peer_report
