#include "agent/cli/audit/judged.hpp"
#include "support/catch.hpp"

namespace test_requirements {

using namespace druidwatch;
using namespace druidwatch::cli::auditing;
using test::Scene;
using Ids = std::vector<std::string>;

namespace {

Scene well() {
    Scene scene;
    scene.all_is_well();
    return scene;
}

ProcessAnswers& process_in(AuditAnswers& answers, const std::string& name) {
    return *std::ranges::find_if(
        answers.processes, [&](const auto& one) { return one.process.node == Scene::node(name); });
}

}  // namespace

TEST_CASE("settings that differ between peers are listed, and fail no requirement") {
    const auto scene = well();
    auto answers = test::answers_of(scene);
    for (const auto& [name, threads] : {std::pair("b1", "60"), {"b2", "2"}, {"m1", "9"}})
        process_in(answers, name).settings = {cluster::setting_of("druid.threads", threads)};
    const auto audit = test::audit(scene, answers);
    CHECK(audit.differences.size() == 2);
    CHECK(audit.differences.at(Scene::node("b2")) == Ids{"druid.threads 2 (peers: 60)"});
    CHECK(test::all(audit, Compliance::broken) == Ids{});
}

TEST_CASE("a healthy cluster keeps every requirement, with evidence and without a remedy") {
    const auto scene = well();
    const auto audit = test::audit(scene, test::answers_of(scene));
    CHECK(test::all(audit, Compliance::broken) == Ids{});
    CHECK(test::all(audit, Compliance::unknown) == Ids{});
    CHECK(audit.findings.size() == 23);
    for (const auto& finding : audit.findings) {
        INFO(finding.id);
        CHECK(!finding.outcome.evidence.empty());
        CHECK(!finding.outcome.text.empty());
        CHECK(finding.remedy.empty());
    }
}

TEST_CASE("an ensemble with two voters is too small") {
    auto scene = well();
    for (const auto* member : {"zk1", "zk2", "zk3"}) {
        scene.says_membership(member, test::membership_of(member[2] - '0', 2));
    }
    const auto audit = test::audit(scene, test::answers_of(scene));
    const auto& size = test::find(audit, "zookeeper.size");
    CHECK(size.outcome.compliance == Compliance::broken);
    CHECK(size.outcome.text == "ZooKeeper has only 2 voters: if one fails, there is no quorum.");
    CHECK(!size.remedy.empty());
}

TEST_CASE("the number of configured members does not prove how many vote") {
    auto scene = well();
    for (auto& member : scene.view().zookeeper->members) {
        member.membership = {};
        member.state = {};
    }
    scene.view().zookeeper->config_node = {};
    const auto audit = test::audit(scene, test::answers_of(scene));
    CHECK(test::find(audit, "zookeeper.size").outcome.compliance == Compliance::unknown);
}

TEST_CASE("a metadata store without a standby breaks replication and failover") {
    auto scene = well();
    scene.view().metadata->nodes.pop_back();
    const auto audit = test::audit(scene, test::answers_of(scene));
    CHECK(test::all(audit, Compliance::broken) == Ids{"metadata.replication", "metadata.failover"});
}

TEST_CASE("if a standby is silent, it is unknown whether it replicates") {
    auto scene = well();
    scene.fails_database("pg2", Reason::timed_out);
    const auto audit = test::audit(scene, test::answers_of(scene));
    CHECK(test::find(audit, "metadata.replication").outcome.compliance == Compliance::unknown);
}

TEST_CASE("without a configured metadata store the result is unknown, unless masters use Derby") {
    auto scene = well();
    scene.view().metadata.reset();
    auto answers = test::answers_of(scene);
    CHECK(test::find(test::audit(scene, answers), "metadata.failover").outcome.compliance ==
          Compliance::unknown);
    process_in(answers, "m1").properties.answer->storage_type = "derby";
    CHECK(test::find(test::audit(scene, answers), "metadata.failover")
              .remedy.contains("to PostgreSQL or MySQL"));
    CHECK(test::find(test::audit(scene, answers), "metadata.failover").outcome.compliance ==
          Compliance::broken);
}

TEST_CASE("a master with another metadata store breaks only that requirement") {
    const auto scene = well();
    auto answers = test::answers_of(scene);
    process_in(answers, "m2").properties.answer->connect_uri =
        "jdbc:postgresql://pg-vip:5432/elsewhere";
    const auto audit = test::audit(scene, answers);
    CHECK(test::all(audit, Compliance::broken) == Ids{"masters.metadata"});
    const auto& finding = test::find(audit, "masters.metadata");
    REQUIRE(finding.outcome.evidence.size() == 2);
    CHECK(finding.outcome.evidence.back().said == "postgresql pg-vip:5432/elsewhere, tables druid");
}

TEST_CASE("masters may use different addresses of one database") {
    const auto scene = well();
    auto answers = test::answers_of(scene);
    process_in(answers, "m2").properties.answer->connect_uri += "?ssl=true";
    CHECK(test::all(test::audit(scene, answers), Compliance::broken) == Ids{});
}

TEST_CASE("a single Broker breaks the requirement, even if it works") {
    auto scene = well();
    scene.view().druid->brokers.pop_back();
    auto answers = test::answers_of(scene);
    answers.balancers.front().answers.pop_back();
    const auto audit = test::audit(scene, answers);
    CHECK(test::all(audit, Compliance::broken) == Ids{"broker.several"});
    CHECK(test::find(audit, "broker.queryable").outcome.compliance == Compliance::kept);
}

TEST_CASE("a Broker that fails queries is not queryable") {
    auto scene = well();
    scene.fails_query("b2", Reason::unavailable);
    const auto audit = test::audit(scene, test::answers_of(scene));
    CHECK(test::find(audit, "broker.queryable").outcome.compliance == Compliance::broken);
}

TEST_CASE("if a load balancer always leads to one Broker, nothing is known about the others") {
    const auto scene = well();
    auto answers = test::answers_of(scene);
    answers.balancers.front().answers.pop_back();
    const auto audit = test::audit(scene, answers);
    CHECK(test::all(audit, Compliance::unknown) == Ids{"balancer.reaches"});
    CHECK(test::find(audit, "balancer.reaches").outcome.text ==
          "1 requests through lb:8082 got an answer, but none from b2:8082.");
}

TEST_CASE("a load balancer need not reach Brokers of another service") {
    auto scene = well();
    auto& brokers = scene.view().druid->brokers;
    for (const auto* name : {"b3:8082", "b4:8082"}) {
        brokers.push_back(scene.broker("b1"));
        brokers.back().node = name;
    }
    for (auto& broker : brokers) {
        broker.service = broker.node < "b3" ? "druid/broker" : "druid/cold";
    }
    auto answers = test::answers_of(scene);
    const auto reaches_all = [&] {
        return test::find(test::audit(scene, answers), "balancer.reaches").outcome;
    };
    CHECK(reaches_all().compliance == Compliance::unknown);
    CHECK(reaches_all().text ==
          "No load balancer in the configuration leads to b3:8082 and b4:8082.");

    answers.balancers.push_back({.node = "cold:8082"});
    auto& cold = answers.balancers.back().answers;
    for (const auto* name : {"b3:8082", "b4:8082"}) {
        cold.push_back(scene.answer(cluster::AnsweredBy{name}));
    }
    CHECK(reaches_all().compliance == Compliance::kept);
    cold.back().answer->broker = "b1:8082";  // so it leads to both services
    CHECK(reaches_all().compliance == Compliance::broken);
}

TEST_CASE("a Broker that no answer names may be the one that answered without a name") {
    auto scene = well();
    auto answers = test::answers_of(scene);
    auto third = scene.broker("b1");
    third.node = "b3:8082";
    scene.view().druid->brokers.push_back(std::move(third));
    const auto reaches_all = [&] {
        return test::find(test::audit(scene, answers), "balancer.reaches").outcome.compliance;
    };
    CHECK(reaches_all() == Compliance::broken);
    answers.balancers.front().answers.back().answer->broker = "10.0.0.3:8082";
    CHECK(reaches_all() == Compliance::unknown);
}

TEST_CASE("without a configured load balancer, the result is unknown") {
    auto scene = well();
    scene.view().druid->balancers.clear();
    auto answers = test::answers_of(scene);
    answers.balancers.clear();
    CHECK(test::all(test::audit(scene, answers), Compliance::unknown) ==
          Ids{"balancer.front", "balancer.reaches"});
}

TEST_CASE("a single master breaks the requirement for both roles, and no other master redirects") {
    auto scene = well();
    scene.view().druid->masters.pop_back();
    const auto audit = test::audit(scene, test::answers_of(scene));
    CHECK(test::all(audit, Compliance::broken) == Ids{"coordinator.several", "overlord.several"});
    CHECK(test::all(audit, Compliance::unknown) ==
          Ids{"coordinator.redirects", "overlord.redirects"});
}

TEST_CASE("two leading Overlords break the requirement of one active Overlord") {
    auto scene = well();
    scene.at(1s).leads("m2", cluster::Role::overlord);
    scene.at(2s).leads("m1", cluster::Role::overlord);
    scene.at(3s).leads("m2", cluster::Role::overlord);
    const auto audit = test::audit(scene, test::answers_of(scene));
    CHECK(test::find(audit, "overlord.active").outcome.compliance == Compliance::broken);
    CHECK(test::find(audit, "coordinator.active").outcome.compliance == Compliance::kept);
}

TEST_CASE("processes with different time zones, or with another one than UTC, are named") {
    const auto scene = well();
    auto answers = test::answers_of(scene);
    process_in(answers, "b1").properties.answer->time_zone = "Europe/Berlin";
    const auto audit = test::audit(scene, answers);
    CHECK(test::all(audit, Compliance::broken) == Ids{"all.time_zone", "all.utc"});
    CHECK(test::find(audit, "all.utc").outcome.text == "b1:8082 runs in another time zone.");
}

TEST_CASE("a process of another version is named") {
    const auto scene = well();
    auto answers = test::answers_of(scene);
    process_in(answers, "r1").version.answer = std::string("34.0.0");
    const auto audit = test::audit(scene, answers);
    CHECK(test::all(audit, Compliance::broken) == Ids{"all.version"});
    CHECK(test::find(audit, "all.version").outcome.text.find("34.0.0 of r1:8888") !=
          std::string::npos);
}

TEST_CASE("if a process does not show its properties, the comparison is unknown") {
    const auto scene = well();
    auto answers = test::answers_of(scene);
    process_in(answers, "m1").properties =
        scene.failure<cluster::DruidProperties>("m1", Reason::not_allowed);
    const auto audit = test::audit(scene, answers);
    // It is announced, so it uses the ZooKeeper that is watched, whatever it does not tell.
    CHECK(test::all(audit, Compliance::unknown) ==
          Ids{"masters.metadata", "all.time_zone", "all.utc"});
    CHECK(!test::find(audit, "all.utc").remedy.empty());
}

TEST_CASE("two names of one ZooKeeper are not a difference") {
    const auto scene = well();
    auto answers = test::answers_of(scene);
    process_in(answers, "m2").properties.answer->zookeeper = "10.0.0.1:2181";
    CHECK(test::all(test::audit(scene, answers), Compliance::broken) == Ids{});
}

TEST_CASE("a process that is not announced is judged by its druid.zk.service.host") {
    const auto scene = well();
    auto answers = test::answers_of(scene);
    auto& apart = process_in(answers, "m2");
    apart.process.announced = false;
    CHECK(test::all(test::audit(scene, answers), Compliance::broken) == Ids{});
    apart.properties.answer->base_path = "/apart";
    CHECK(test::all(test::audit(scene, answers), Compliance::broken) ==
          Ids{"masters.zookeeper", "all.zookeeper"});
}

TEST_CASE("a Router without the management proxy is broken, a silent one is unknown") {
    auto scene = well();
    scene.fails_route("r1", cluster::Role::overlord, Reason::not_allowed);
    CHECK(test::all(test::audit(scene, test::answers_of(scene)), Compliance::broken) ==
          Ids{"router.proxy"});
    scene.fails_route("r1", cluster::Role::overlord, Reason::timed_out);
    CHECK(test::find(test::audit(scene, test::answers_of(scene)), "router.proxy")
              .outcome.compliance == Compliance::unknown);
}

TEST_CASE("a cluster without Historicals breaks the requirement") {
    const auto scene = well();
    auto answers = test::answers_of(scene);
    std::erase_if(answers.processes, [](const auto& one) {
        return one.process.kinds == std::vector<std::string>{"HISTORICAL"};
    });
    CHECK(test::all(test::audit(scene, answers), Compliance::broken) == Ids{"historical.some"});
}

TEST_CASE("Druid that elects by Kubernetes is not asked for a ZooKeeper") {
    auto scene = well();
    scene.view().zookeeper.reset();
    auto answers = test::answers_of(scene);
    for (auto& one : answers.processes) one.properties.answer->discovery = "k8s";
    for (const auto& finding : test::audit(scene, answers).findings) {
        CHECK(!finding.id.starts_with("zookeeper."));
    }
}

TEST_CASE("the exit status follows the worst result: broken, then unknown") {
    const auto of = [](std::vector<Compliance> results) {
        ClusterAudit audit{.cluster = "production"};
        for (const auto result : results) audit.findings.push_back({.outcome = {result, ""}});
        return exit_status({audit});
    };
    CHECK(of({Compliance::kept}) == 0);
    CHECK(of({Compliance::kept, Compliance::unknown}) == 3);
    CHECK(of({Compliance::unknown, Compliance::broken}) == 1);
}

}  // namespace test_requirements
