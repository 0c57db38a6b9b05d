#include "cli/status/screen.hpp"
#include "cli/status/status_json.hpp"
#include "support/agent_answers.hpp"
#include "support/catch.hpp"

namespace test_screen {

using namespace druidwatch;
using namespace druidwatch::cli;
using namespace druidwatch::test;

namespace {

const Look plain{};

std::string screen_of(const Look& look = plain) {
    return status_screen(view_of(clusters_answer("false"), alerts_answer()), look);
}

bool has(const std::string& text, std::string_view part) { return text.find(part) != text.npos; }

}  // namespace

TEST_CASE("the screen begins with the verdict") {
    CHECK(screen_of().find("production is healthy. Spare: 1 ZooKeeper member.\n") == 0);
}

TEST_CASE(
    "the table has the headroom of each tier, and the state of each node with the age of its "
    "answer") {
    const auto screen = screen_of();
    CHECK(has(screen,
              "TIER       SPARE  NODE      STATE          NOTE               LAST ANSWER\n"
              "zookeeper  1      zk1:2181  ♛ leading      leader             200 ms ago\n"
              "                  zk2:2181  ○ down         refused            never\n"
              "metadata   ?      pg2:5432  ? not allowed  standby · lag 2 s  2 s ago\n"));
}

TEST_CASE("a cause stands above its consequence, with evidence and runbook") {
    const auto screen = screen_of();
    CHECK(has(
        screen,
        "What is wrong\n"
        "✕ critical DruidHaQuorumLost, zookeeper, firing; fault since 2026-11-24T02:59:46.000Z, "
        "for 14 s\n"
        "    No quorum is left.\n"
        "    zk2:2181: refused (2026-11-24T02:59:59.000Z)\n"
        "    runbook: https://runbooks.example/zookeeper/QuorumLost\n"
        "✕ warning DruidHaNodeDown, overlord m2:8090, firing; fault since "
        "2026-11-24T02:59:30.000Z, for 30 s\n"
        "    m2:8090 is down.\n"
        "    Probable cause: ZooKeeper can't write.\n"));
    CHECK(!has(screen, "DruidHaNoLeader"));
}

TEST_CASE("each missing answer is printed once, with every invariant that needs it") {
    CHECK(has(screen_of(),
              "Could not be checked\n"
              "? conf is not whitelisted: add it to 4lw.commands.whitelist\n"
              "    not checked: zookeeper MemberForeign of zk2:2181, zookeeper LearnersOutOfSync "
              "of 2 nodes, zookeeper EnsembleSizeUnsafe\n"));
}

TEST_CASE("each gap is printed with its remedy") {
    CHECK(has(screen_of(),
              "\n\nNot watched\n"
              "? Some checks of ZooKeeper\n    remedy: Allow conf.\n"
              "? The load balancer\n    remedy: Add it.\n"));
}

TEST_CASE("the last line names the agent and its configuration") {
    auto view = view_of(clusters_answer(), no_alerts());
    view.config_file.reset();
    CHECK(status_screen(view, plain).ends_with("by watch1:19105, druidwatch 0.1.0\n"));
    view.config_file = "/etc/druidwatch/druidwatch.yml";
    CHECK(
        status_screen(view, plain).ends_with(", configuration: /etc/druidwatch/druidwatch.yml\n"));
    view.config_file = "";
    CHECK(status_screen(view, plain).ends_with("a Druid quickstart on its localhost\n"));
}

TEST_CASE("an Alertmanager that refuses alerts is printed with its answer") {
    const auto screen = status_screen(
        view_of(clusters_answer(), R"({"taken": "2026-11-24T03:00:00.000Z", "alerts": [],
        "webhooks": [],
        "alertmanagers": [{"url": "http://am1:9093", "waiting": 0, "error": ""},
                          {"url": "http://am2:9093", "waiting": 3, "error": "HTTP 404"}]})"),
        plain);
    CHECK(has(screen, "Alertmanager http://am2:9093 does not accept alerts: HTTP 404\n"));
    CHECK(!has(screen, "http://am1:9093"));
}

TEST_CASE("without faults there is no list of faults") {
    const auto screen = status_screen(view_of(clusters_answer(), no_alerts()), plain);
    CHECK(!has(screen, "What is wrong"));
}

TEST_CASE("colours are used only if the output allows them") {
    CHECK(!has(screen_of(), "\x1b["));
    CHECK(has(screen_of({.colour = true}), "\x1b[31mproduction is healthy."));
}

TEST_CASE("notes are shortened so that the table fits into the terminal") {
    const auto screen = screen_of({.columns = 67});
    CHECK(has(screen, "standby · …"));
    const auto begin = screen.find("TIER");
    const auto end = screen.find("\nWhat is wrong");
    std::string line;
    for (const char byte : screen.substr(begin, end - begin)) {
        if (byte != '\n') {
            line += byte;
            continue;
        }
        CAPTURE(line);
        CHECK(width_of(line) <= 67);
        line.clear();
    }
}

TEST_CASE("a long name of a node loses its middle, not its port") {
    auto view = view_of(clusters_answer(), no_alerts());
    view.clusters[0].tiers[0].nodes[0].node = "zookeeper-0.zookeeper.druid.svc.cluster.local:2181";
    CHECK(has(status_screen(view, {.columns = 48}), "zookeep…cal:2181  ♛ leading"));
    CHECK(has(status_screen(view, plain), "svc.cluster.local:2181  ♛"));
}

TEST_CASE("a screen that is too high says how many lines are missing") {
    CHECK(fitted("a\nb\nc\nd\n", {.rows = 4}) == "a\nb\n… 2 more lines\n");
    CHECK(fitted("a\nb\nc\n", {.rows = 4}) == "a\nb\nc\n");
    CHECK(fitted("a\nb\nc\n", {}) == "a\nb\nc\n");
}

TEST_CASE("the JSON has the exit status, the open alerts and what is unknown") {
    const auto json = status_json(view_of(clusters_answer("null"), alerts_answer()));
    CHECK(has(json, R"("status":2)"));
    CHECK(has(json, R"("stands":null)"));
    CHECK(has(json, R"("name":"MemberForeign")"));
    CHECK(has(json, R"("remedy":"whitelist conf")"));
    CHECK(has(json, R"("lag_seconds":2.5E0)"));
    CHECK(!has(json, "DruidHaNoLeader"));
}

}  // namespace test_screen
