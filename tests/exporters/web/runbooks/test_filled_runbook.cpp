#include "alerting/delivery/alertmanager_payload.hpp"
#include "alerting/runbooks.hpp"
#include "exporters/routes.hpp"
#include "exporters/web/runbooks/commands.hpp"
#include "support/catch.hpp"
#include "support/story.hpp"

namespace test_filled_runbook {

using namespace druidwatch;
using namespace druidwatch::exporters;
using alerting::Alert;
using Catch::Contains;

namespace {

struct Served {
    explicit Served(std::string_view story)
        : snapshot(test::story(story).until(test::story_breaks + 30s).snapshot()) {
        snapshot.config =
            std::make_shared<config::Config>(config::Config{.clusters = {test::small_cluster()}});
    }

    void change_alerts(const std::function<void(Alert&)>& change) {
        test::change_first_cluster(snapshot,
                                   [&](auto& one) { std::ranges::for_each(one.alerts, change); });
    }

    Response get(const std::string& path) const {
        return respond(
            {.method = "GET", .target = "/runbooks/" + path},
            {.snapshot = std::make_shared<watch::Snapshot>(snapshot), .now = snapshot.taken + age});
    }
    std::string text(const std::string& name) const {
        return get(name + ".md?cluster=production").body;
    }

    watch::Snapshot snapshot;
    milliseconds age{};
};

Served with_false_leader() {
    Served served("two-leaders");
    served.change_alerts([](Alert& alert) { alert.nodes = {"m1:8081"}; });
    return served;
}

}  // namespace

TEST_CASE("with the diagnosis, a runbook begins with the repair of the culprit") {
    const auto served = with_false_leader();
    const auto text = served.text("role/MultipleLeaders");
    CHECK_THAT(text.substr(0, text.find("## Diagnosis")),
               Contains("ssh m1 systemctl restart") && Contains("--accept=other-parts m1:8081"));
    CHECK_THAT(text, !Contains("ssh m2") && Contains("http://m2:8081/druid/indexer/v1/isLeader"));
    CHECK_THAT(served.text("coordinator/MultipleLeaders"), !Contains("ssh m1"));
    CHECK_THAT(served.get("role/MultipleLeaders").body,
               Contains("href=\"?cluster=production\"") && Contains("ssh master2"));
    CHECK_THAT(served.get("role/NoLeader?cluster=production").body,
               Contains("href=\"../zookeeper/QuorumLost?cluster=production\""));
    const auto of_other = served.get("role/NoLeader?cluster=other");
    CHECK(of_other.status == 404);
    CHECK_THAT(of_other.body, Contains("does not watch the cluster") && Contains("Diagnosis"));
}

TEST_CASE("without fresh evidence, a command that stops a node names none") {
    auto served = with_false_leader();
    const auto reason = GENERATE(range(0, 7));
    served.change_alerts([&](Alert& alert) {
        if (reason == 0) alert.basis = alerting::Basis::none;
        if (reason == 1) alert.basis = alerting::Basis::remembered;
        if (reason == 2) alert.over = alerting::FaultEnd{};
        if (reason == 3) alert.state = alerting::AlertState::pending;
        if (reason == 4) alert.state = alerting::AlertState::resolved;
        if (reason == 5) alert.nodes.clear();
    });
    if (reason == 6) served.age = 11s;
    CAPTURE(reason);
    CHECK_THAT(served.text("role/MultipleLeaders"), Contains("ssh THE_MASTER systemctl restart") &&
                                                        !Contains("## Repair") &&
                                                        Contains("http://m1:8081/"));
}

TEST_CASE("all culprits are started, but only one is stopped") {
    Served served("two-leaders");
    served.change_alerts([](Alert& alert) {
        alert.key = {"production", Tier::master, "NoneServing", ""};
        alert.nodes = {"m1:8081", "m2:8081"};
    });
    CHECK_THAT(served.text("master/NoneServing"),
               Contains("ssh m1 systemctl start") && Contains("ssh m2 systemctl start") &&
                   Contains("ssh m1 systemctl restart") && !Contains("ssh m2 systemctl restart"));
}

TEST_CASE("no filled command keeps the name of an example") {
    const Served served("healthy");
    for (const auto& file : embedded_runbooks()) {
        if (file.name == "README") continue;
        const auto text = served.text(std::string(file.name));
        REQUIRE_THAT(text, Contains("It does not fire now."));
        for (auto at = text.find("```sh"); at != text.npos; at = text.find("```sh", at + 1)) {
            const auto block = text.substr(at, text.find("```", at + 3) - at);
            for (const auto* example :
                 {"master1", "master2", "broker1", "broker2", "$m", "$zk", "$h", "$b", "events"})
                CHECK_THAT(block, !Contains(example));
        }
    }
}

TEST_CASE("with a web login, each command for the agent has the user") {
    const CommandValues values{.nodes = {{"watch1", {.node = "w:1", .url = "https://w:1"}}},
                               .web_user = "alice"};
    CHECK(filled_commands("druidwatch status --url=http://watch1:19105", values) ==
          "druidwatch status --user=alice --url=https://w:1");
    CHECK(filled_commands("curl -s http://watch1:19105/metrics", values) ==
          "curl -s -u alice https://w:1/metrics");
}

TEST_CASE("SQL statements get Druid's user") {
    CHECK(filled_statements("grant usage on schema public to druid;",
                            {.database_user = "prod-druid"}) ==
          R"(grant usage on schema public to "prod-druid";)");
    CHECK(filled_statements("where user = 'druid'", {.database_user = "a'b"}) ==
          "where user = 'THE_USER'");
}

TEST_CASE("the first step is that of the case which the agent has found") {
    const auto step_of = [](std::string_view found) {
        Alert alert;
        alert.key = {"a", Tier::broker, "DataQueriesFail", ""};
        alert.runbook_case = found;
        return std::string(alerting::first_step(alert));
    };
    CHECK_THAT(step_of("historical"), Contains("stop the Historical"));
    CHECK_THAT(step_of("connection"), Contains("firewalls"));
    CHECK_THAT(step_of(""), Contains("Ask the data server"));
}

TEST_CASE("each command gets an address in its own form") {
    const CommandValues values{
        .nodes = {{"zk1", {.node = "a:1", .endpoint = {"a", 1}}},
                  {"zk2", {.node = "[::1]:2", .endpoint = {"::1", 2}}},
                  {"db1", {.endpoint = {"zk1", 3}, .login = {{"user", "me"}}}},
                  {"master1",
                   {.endpoint = {"o", 4}, .url = "https://o:4/x", .unit = "druid-overlord"}},
                  {"broker1",
                   {.node = "b-0:5",
                    .endpoint = {"10.0.0.1", 5},
                    .pod = "b-0",
                    .pod_namespace = "data"}}},
        .cluster = "east",
        .base_path = "/prod/druid",
        .druid_user = "reader",
        .supervisor = "a b"};
    const auto filled = [&](std::string_view text) { return filled_commands(text, values); };
    CHECK(filled(" for zk in zk1 zk2 zk3; do nc $zk 2181; done\n") == " nc a 1\n nc ::1 2\n");
    CHECK(filled("zkCli.sh -server zk2:2181 ls /druid/x") ==
          "zkCli.sh -server [::1]:2 ls /prod/druid/x");
    CHECK(filled("mysql -h db1 -u druidwatch -p") == "mysql -h zk1 -P 3 -u me -p");
    CHECK(filled("curl -u monitor http://master1:8081/supervisor/events/status") ==
          "curl -u reader https://o:4/x/supervisor/a%20b/status");
    CHECK(filled("ssh master1 start druid-coordinator") == "ssh o start druid-overlord");
    CHECK(filled("ssh master1 ss sport = :8081") == "ssh o ss sport = :4");
    CHECK(filled("kubectl delete pod broker1") == "kubectl delete pod b-0 -n data");
    CHECK(filled("kubectl delete pod master1") == "kubectl delete pod THE_POD");
    CHECK(filled("druidwatch ok-to-stop broker1:8082") ==
          "druidwatch ok-to-stop --cluster.name=east b-0:5");
}

TEST_CASE("a name from a server stays text") {
    const std::string name =
        GENERATE("-v", "a;b", "$(b)", "a b", "a'b", "a\"b", "a*", "[a]", "\n```\n<b>[x](y)\x1b[2J");
    const CommandValues values{
        .nodes = {{"broker1", {name, {name, 1}, name, name, name}}, {"zk1", {name, {name, 1}}}},
        .data_source = name};
    CHECK(filled_commands("ssh zk1 curl '\"events\"' http://broker1:8082/", values) ==
          "ssh THE_MEMBER curl '\"THE_DATA_SOURCE\"' THE_BROKER/");
    CHECK(filled_commands("kubectl logs broker1", values) ==
          "kubectl logs THE_POD -n THE_NAMESPACE");
    static Served served("two-leaders");
    served.change_alerts([&](Alert& alert) { alert.nodes = {alert.description = name}; });
    CHECK_THAT(served.get("role/MultipleLeaders?cluster=production").body,
               !Contains("<b>") && !Contains("href=\"y\"") && !Contains("\x1b"));
}

TEST_CASE("a notification has the runbook's first step, and a link that fills it in") {
    Alert alert{.key = {"a b", Tier::master, "NodeDown", "m1:8081"}, .nodes = {"m1:8081"}};
    const auto runbook = Served("healthy").text("master/NodeDown");
    const auto repair = runbook.substr(runbook.rfind(". **", runbook.find("systemctl start")));
    CHECK(repair.starts_with(fmt::format(". **{}**", first_step(alert))));
    alert.basis = alerting::Basis::remembered;
    CHECK_THAT(runbook, Contains(fmt::format("\n1. **{}**", first_step(alert))));
    CHECK(annotations_of(alert, {"w", "http://w", "http://w/runbooks"}).at("runbook_url") ==
          "http://w/runbooks/master/NodeDown?cluster=a%20b&tier=master&node=m1%3A8081");
}

TEST_CASE("a runbook is found by the name of its alert") {
    using Names = std::vector<std::string>;
    CHECK(alerting::runbooks_called("DruidHaQuorumLost") == Names{"zookeeper/QuorumLost"});
    CHECK(alerting::runbooks_called("overlord/DruidHaNoLeader") == Names{"overlord/NoLeader"});
    CHECK(alerting::runbooks_called("MultipleLeaders").size() == 2);
    CHECK(alerting::runbooks_called("broker/QuorumLost").empty());
}

}  // namespace test_filled_runbook
