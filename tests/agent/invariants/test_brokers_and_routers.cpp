#include "analysis/node_status.hpp"
#include "cluster/record_answer.hpp"
#include "invariants/queries/broker.hpp"
#include "judged.hpp"

namespace test_brokers_and_routers {

using namespace druidwatch;
using namespace druidwatch::test;
using cluster::Role;
using cluster::ServersSeen;
using invariants::State;

TEST_CASE("a Broker that knows no segments of a Historical that has some diverges") {
    auto scene = healthy();
    const std::vector<std::string> both{"h1:8083", "h2:8083"};
    scene.at(1s).broker("b2").servers.record(scene.answer(ServersSeen{both, {"h2:8083"}}));
    const auto verdict = judged(scene, Tier::broker, "ViewDiverges", "b2");
    CHECK(verdict.state == State::violated);
    CHECK(verdict.hold == 5min);
    auto& settings = scene.broker("b2").settings;
    settings.record(scene.answer(cluster::BrokerSettings{.watches_all = false}));
    CHECK(state(scene, Tier::broker, "ViewDiverges", "b2") == State::holds);
    settings.record(scene.failure<cluster::BrokerSettings>("b2", Reason::not_allowed));
    CHECK(state(scene, Tier::broker, "ViewDiverges", "b2") == State::unknown);
    settings.record(scene.answer(cluster::BrokerSettings{}));
    CHECK(state(scene, Tier::broker, "ViewDiverges", "b2") == State::violated);
    scene.master("m1").servers.record(scene.answer(ServersSeen{both, {"h2:8083"}}));
    CHECK(state(scene, Tier::broker, "ViewDiverges", "b2") == State::holds);
}

TEST_CASE("a verdict that is unknown after a timeout names the slow node") {
    auto scene = healthy();
    scene.at(1s).broker("b2").servers.record(scene.failure<ServersSeen>("b2", Reason::timed_out));
    const auto verdict = judged(scene, Tier::broker, "ViewDiverges", "b2");
    CHECK(verdict.state == State::unknown);
    CHECK(verdict.text.ends_with(" " + verdict.node + " did not answer in time."));
}

TEST_CASE("Brokers that are ready and silent to queries may only be busy for some seconds") {
    auto scene = healthy();
    const auto none_serves = [&] { return judged(scene, Tier::broker, "NoneServing"); };
    scene.at(5s);
    for (const auto* name : {"b1", "b2"}) {
        scene.broker(name).query.record(
            scene.failure<cluster::QueryResult>(name, Reason::timed_out));
    }
    scene.at(6s);
    for (const auto* name : {"b1", "b2"}) scene.broker(name).ready.record(scene.answer(true));
    CHECK(none_serves().state == State::violated);
    CHECK(none_serves().hold == invariants::hang_hold);
    for (const auto* name : {"b1", "b2"}) {
        scene.broker(name).query.record(
            scene.failure<cluster::QueryResult>(name, Reason::unavailable));
    }
    CHECK(none_serves().state == State::violated);
    CHECK(!none_serves().hold);
}

TEST_CASE("each service of Brokers is judged by itself") {
    auto scene = healthy();
    scene.broker("b1").service = "druid/broker-hot";
    CHECK(state(scene, Tier::broker, "NoRedundancy") ==
          State::unknown);  // b2 may be of another one
    CHECK(state(scene, Tier::broker, "NoneServing") == State::holds);
    scene.broker("b2").service = "druid/broker-cold";
    CHECK(judged(scene, Tier::broker, "NoRedundancy").text ==
          "Only one Broker of druid/broker-hot serves. If it fails, Druid answers no queries.");
    scene.at(1s).fails_broker("b2", Reason::refused);
    const auto verdict = judged(scene, Tier::broker, "NoneServing");
    CHECK(verdict.state == State::violated);
    CHECK(verdict.text.contains("druid/broker-cold"));
}

TEST_CASE("a dead Broker that never reported its service may be the last one of it") {
    auto scene = healthy();
    auto& third = scene.view().druid->brokers.emplace_back(scene.broker("b1"));
    third.node = "b3:8082";
    third.ready.record(scene.at(1s).failure<bool>("b1", Reason::refused));
    scene.broker("b1").service = "druid/hot";
    scene.view().druid->routers.clear();
    const auto none_serves = [&] { return judged(scene, Tier::broker, "NoneServing"); };

    scene.broker("b2").service = "druid/hot";
    CHECK(none_serves().state == State::unknown);
    CHECK(none_serves().text == "b3:8082 does not tell its druid.service.");
    CHECK(state(scene, Tier::broker, "NoRedundancy") == State::unknown);
    scene.broker("b2").service = "druid/cold";
    CHECK(none_serves().state == State::unknown);
    CHECK(state(scene, Tier::broker, "NoRedundancy") == State::violated);

    // With Druid's own configuration files, all Brokers have one service.
    for (const auto* name : {"b1", "b2"}) scene.broker(name).service = "druid/broker";
    CHECK(none_serves().state == State::holds);
    CHECK(state(scene, Tier::broker, "NoRedundancy") == State::holds);
}

TEST_CASE("a Router proves that a dead Broker was the last one of its service") {
    auto scene = healthy();
    scene.broker("b1").service = "druid/hot";
    scene.at(1s).fails_broker("b2", Reason::refused);
    const auto none_serves = [&] { return judged(scene, Tier::broker, "NoneServing"); };
    CHECK(none_serves().state == State::holds);  // the Router has other Brokers
    scene.router_knows("r1", {{"druid/hot", {"b1:8082"}}, {"druid/cold", {}}});
    CHECK(none_serves().state == State::violated);
    CHECK(none_serves().hold == invariants::hang_hold);
    scene.fails_router("r1", Reason::timed_out);
    CHECK(none_serves().state == State::unknown);
    scene.checks_router("r1").router("r1").brokers.record(
        scene.failure<cluster::RouterBrokers>("r1", Reason::not_allowed));
    CHECK(none_serves().state == State::unknown);
}

TEST_CASE("a Router tells of a service whose Brokers all died before the agent started") {
    auto scene = healthy();
    for (const auto* name : {"b1", "b2"}) scene.broker(name).service = "druid/hot";
    CHECK(state(scene, Tier::broker, "NoneServing") == State::holds);
    scene.router_knows("r1", {{"druid/hot", {"b1:8082"}}, {"druid/cold", {}}});
    const auto verdict = judged(scene, Tier::broker, "NoneServing");
    CHECK(verdict.state == State::violated);
    CHECK(verdict.hold == invariants::hang_hold);
    CHECK(verdict.text ==
          "Router r1:8888 has no Broker for druid/cold, so Druid does not answer the queries for "
          "it.");
    CHECK(invariants::broker::fewest_serving(scene.facts()) == 0);
}

TEST_CASE("without ZooKeeper, a process that replaces another is known up to 30 s later") {
    auto scene = healthy();
    scene.view().zookeeper.reset();
    scene.broker("b2").configured = scene.master("m2").configured = false;
    const auto look_at = [&](milliseconds at) {
        scene.at(at).leads_both("m1").broker_serves("b1");
        scene.fails_master("m2", Reason::refused).fails_broker("b2", Reason::refused);
        const auto redundancy = state(scene, Tier::broker, "NoRedundancy");
        CHECK(state(scene, Tier::coordinator, "NoStandby") == redundancy);
        return redundancy;
    };
    CHECK(look_at(1s) == State::unknown);
    CHECK(look_at(30s) == State::unknown);
    CHECK(look_at(31s) == State::violated);
    CHECK(state(scene, Tier::broker, "NodeDown", "b2") == State::violated);
}

TEST_CASE("all Brokers may have died before the agent started") {
    auto scene = healthy();
    scene.view().druid->brokers.clear();
    scene.view().druid->balancers.clear();
    scene.view().druid->routers.clear();
    const auto& row = *invariants::find({Tier::broker, "NoneServing"});
    const auto hear = [&](const std::vector<std::string>& kinds) {
        cluster::Announcements all{.read_through = Scene::node("zk1")};
        for (const auto& kind : kinds) {
            all.processes.push_back({.role = kind, .host = "h1", .plaintext_port = 8083});
        }
        if (scene.view().zookeeper) {
            scene.view().zookeeper->record_announcements(scene.answer(all));
        } else {
            scene.master("m1").cluster.record(scene.answer(all));
        }
        return verdicts_of(row, scene);
    };
    if (GENERATE(false, true)) scene.view().zookeeper.reset();
    CHECK(hear({"COORDINATOR"}).at(0).state == State::unknown);  // there is nothing to query
    CHECK(hear({"COORDINATOR", "HISTORICAL", "BROKER"}).at(0).state == State::unknown);
    const auto verdicts = hear({"COORDINATOR", "HISTORICAL"});
    REQUIRE(verdicts.size() == 1);
    CHECK(verdicts.front().state == State::violated);
    CHECK(verdicts.front().text == "Druid runs without a Broker, so it answers no queries.");
    scene.at(1h);
    CHECK(verdicts_of(row, scene).front().state == State::unknown);
}

TEST_CASE("a Broker of unknown service may serve for each of the others") {
    auto scene = healthy();
    scene.broker("b1").service = "druid/hot";
    scene.at(1s).fails_broker("b1", Reason::refused).broker_serves("b2");
    CHECK(state(scene, Tier::broker, "NoneServing") == State::unknown);
    scene.fails_broker("b2", Reason::refused);
    CHECK(state(scene, Tier::broker, "NoneServing") == State::violated);
}

TEST_CASE("an address that leads to several Brokers does not count as the only Broker") {
    auto scene = healthy();
    scene.view().druid->brokers.pop_back();
    const auto see_brokers = [&](std::vector<std::string> all) {
        scene.broker("b1").servers.record(scene.answer(ServersSeen{{}, {}, std::move(all)}));
    };
    scene.at(1s).broker_serves("b1");
    see_brokers({"b1:8082"});
    CHECK(state(scene, Tier::broker, "NoRedundancy") == State::violated);
    see_brokers({"10.0.0.1:8082", "10.0.0.2:8082"});
    CHECK(state(scene, Tier::broker, "NoRedundancy") == State::unknown);
    CHECK(!invariants::broker::fewest_serving(scene.facts()));
    CHECK(judged(scene, Tier::agent, "TargetUnknown", "b1").text ==
          "b1:8082 can be watched only in part: Druid has the Brokers 10.0.0.1:8082 and "
          "10.0.0.2:8082. Write the address of each in `brokers`, or set `discovery`.");
}

TEST_CASE("a balancer leaves no Broker out that is of another service") {
    auto scene = healthy();
    scene.broker("b1").service = "druid/broker-hot";
    scene.broker("b2").service = "druid/broker-cold";
    for (int i = 1; i <= 20; ++i) scene.at(i * 15s).answers_through_balancer("b1");
    scene.broker_serves("b1").broker_serves("b2");
    CHECK(state(scene, Tier::balancer, "Skewed", "b2") == State::holds);
}

TEST_CASE("one request that failed before a balancer froze does not blame it for a dead Broker") {
    auto scene = healthy();
    scene.at(1s).fails_balancer(Reason::unavailable);
    scene.at(2s).passes_balancer();
    for (int i = 3; i <= 6; ++i) scene.at(i * 1s).fails_balancer(Reason::timed_out);
    CHECK(state(scene, Tier::balancer, "RoutesToDead", "lb") == State::holds);
}

TEST_CASE("a balancer that loses every second request routes to a dead Broker") {
    auto scene = healthy();
    for (int i = 1; i <= 2; ++i) {
        scene.at(i * 2s).fails_balancer(Reason::unavailable);
        scene.at(i * 2s + 1s).passes_balancer();
    }
    const auto verdict = judged(scene, Tier::balancer, "RoutesToDead", "lb");
    CHECK(verdict.state == State::violated);
    CHECK(verdict.text.contains("2 of the last 5 requests through it failed"));
    CHECK(state(scene.at(10s).passes_balancer(), Tier::balancer, "RoutesToDead", "lb") ==
          State::violated);
    CHECK(state(scene.at(11s).passes_balancer(), Tier::balancer, "RoutesToDead", "lb") ==
          State::holds);
}

TEST_CASE("a balancer that passed one request long ago does not route to the dead") {
    auto scene = healthy();
    for (int i = 1; i <= 2; ++i) scene.at(i * 1s).fails_balancer(Reason::unavailable);
    scene.at(3s).passes_balancer();
    for (int i = 4; i <= 10; ++i) scene.at(i * 1s).fails_balancer(Reason::timed_out);
    CHECK(state(scene, Tier::balancer, "RoutesToDead", "lb") == State::holds);
}

TEST_CASE("a balancer that passes nothing is down, and does not merely route to the dead") {
    auto scene = healthy();
    for (int i = 1; i <= 20; ++i) scene.at(i * 1s).fails_balancer(Reason::refused);
    const auto verdict = judged(scene, Tier::balancer, "RoutesToDead", "lb");
    CHECK(verdict.state == State::unknown);
    CHECK(verdict.ends_alert);
}

TEST_CASE("Brokers that answer by names that nobody knows tell nothing about the shares") {
    auto scene = healthy();
    auto& balancer = scene.view().druid->balancers.front();
    const auto is_judged = [&] {
        const auto* row = invariants::find({Tier::balancer, "Skewed"});
        return !verdicts_of(*row, scene).empty();
    };
    CHECK(is_judged());
    auto nameless = scene.failure<cluster::AnsweredBy>("lb", Reason::protocol);
    nameless.answer.error().http_status = 200;
    balancer.record_backend(nameless);
    CHECK(!is_judged());  // they do not tell their druid.host
    for (int i = 0; i < 20; ++i) {
        balancer.record_backend(scene.answer(cluster::AnsweredBy{"10.0.0.1:8082"}));
    }
    CHECK(!is_judged());
}

TEST_CASE("one balancer at one address is a single point, unless another is listed") {
    auto scene = healthy();
    auto& balancers = scene.view().druid->balancers;
    balancers.front().addresses = 1;
    CHECK(state(scene, Tier::balancer, "SinglePoint") == State::violated);
    balancers.front().addresses.reset();
    CHECK(state(scene, Tier::balancer, "SinglePoint") == State::unknown);
    balancers.push_back(balancers.front());
    CHECK(state(scene, Tier::balancer, "SinglePoint") == State::holds);
}

TEST_CASE("of a Router that forwards nothing no route is judged, nor is it missed") {
    auto scene = healthy();
    for (const auto role : cluster::both_roles) {
        scene.fails_route("r1", role, Reason::not_allowed);
    }
    CHECK(verdicts_of(*invariants::find({Tier::router, "NoLeaderRoute"}), scene).empty());
    CHECK(state(scene, Tier::agent, "TargetUnknown", "r1") == State::holds);
}

TEST_CASE("a balancer is not down because the Brokers behind it are") {
    auto scene = healthy();
    scene.broker("b1").service = "hot";
    scene.broker("b2").service = "cold";
    scene.view().druid->balancers.front().recent_backends.clear();
    scene.answers_through_balancer("b2");
    scene.at(1s).fails_broker("b2", Reason::refused).fails_balancer(Reason::unavailable);
    CHECK(state(scene, Tier::balancer, "Down", "lb") == State::unknown);
}

TEST_CASE("a balancer that keeps the agent on a Broker that hangs is not down for a minute") {
    auto scene = healthy();
    auto& balancer = scene.view().druid->balancers.front();
    const auto lose_b1_at = [&](seconds when) {
        scene.at(when).fails_broker("b1", Reason::timed_out).broker_serves("b2");
        scene.fails_balancer(Reason::timed_out);
        return state(scene, Tier::balancer, "Down", "lb");
    };
    balancer.recent_backends.clear();
    scene.answers_through_balancer("b1").answers_through_balancer("b1");
    CHECK(lose_b1_at(30s) == State::unknown);
    CHECK(lose_b1_at(59s) == State::unknown);
    CHECK(lose_b1_at(60s) == State::violated);
    scene.answers_through_balancer("b1");
    CHECK(lose_b1_at(70s) == State::unknown);
    scene.broker_serves("b1");  // so the Broker is not the reason
    CHECK(state(scene, Tier::balancer, "Down", "lb") == State::violated);
    scene.answers_through_balancer("b2");  // it does not keep the agent on one Broker
    CHECK(lose_b1_at(71s) == State::violated);
}

TEST_CASE("a balancer gets time to find Brokers that have returned") {
    auto scene = healthy();
    const auto how = GENERATE(Reason::timed_out, Reason::refused);
    scene.at(45s).fails_broker("b1", how).fails_broker("b2", how);
    const auto hold_at = [&](seconds when) {
        scene.at(when).broker_serves("b1").broker_serves("b2").fails_balancer(Reason::unavailable);
        const auto verdict = judged(scene, Tier::balancer, "Down", "lb");
        REQUIRE(verdict.state == State::violated);
        return verdict.hold;
    };
    CHECK(hold_at(46s) == 20s);
    CHECK(hold_at(52s) == (how == Reason::timed_out ? std::optional(20s) : std::nullopt));
    CHECK(hold_at(58s) == std::nullopt);
}

TEST_CASE("a lost Broker does not excuse a balancer that has passed a request without it") {
    auto scene = healthy();
    auto& balancer = scene.view().druid->balancers.front();
    balancer.recent_backends = {"b1:8082"};
    const auto passed_at = GENERATE(1100ms, 2500ms);
    scene.at(1s).fails_broker("b1", Reason::timed_out);
    balancer.record_request(scene.at(passed_at).answer(true));
    scene.at(3s).broker_serves("b2").fails_balancer(Reason::timed_out);
    CHECK(state(scene, Tier::balancer, "Down", "lb") ==
          (passed_at > 2s ? State::violated : State::unknown));
}

TEST_CASE("of ten Brokers, one may be missed for longer") {
    auto scene = healthy();
    auto& brokers = scene.view().druid->brokers;
    for (int i = 3; i <= 10; ++i) {
        brokers.push_back(scene.broker("b2"));
        brokers.back().node = "b" + std::to_string(i) + ":8082";
    }
    for (int i = 1; i <= 20; ++i) scene.at(i * 16s).answers_through_balancer("b2");
    scene.broker_serves("b1").broker_serves("b2");
    CHECK(judged(scene, Tier::balancer, "Skewed", "b1").hold == 2240s);
}

TEST_CASE("Historicals that restart one after the other let no view diverge") {
    auto scene = healthy();
    scene.sees_servers({"h1:8083", "h2:8083", "h3:8083"});
    scene.at(15s).leads("m1").master("m1").servers.record(
        scene.answer(ServersSeen{{"h2:8083", "h3:8083"}}));
    CHECK(state(scene, Tier::broker, "ViewDiverges", "b1") == State::holds);
    scene.at(30s).leads("m1").broker("b1").servers.record(
        scene.answer(ServersSeen{{"h1:8083", "h3:8083"}}));
    CHECK(state(scene, Tier::broker, "ViewDiverges", "b1") == State::holds);
}

TEST_CASE("a Broker that knows only some segments diverges, if neither size moves") {
    auto scene = healthy();
    const auto sizes = [&](seconds at, std::int64_t of_coordinator, std::int64_t of_broker) {
        scene.at(at).again();
        const auto list = [&](std::int64_t bytes) {
            return scene.answer(ServersSeen{.historicals = {"h1:8083"}, .bytes = {bytes}});
        };
        record_answer(
            scene.view(),
            {cluster::checks::coordinator_servers, Scene::node("m1"), list(of_coordinator)}, {});
        scene.broker("b2").servers.record(list(of_broker));
        return state(scene, Tier::broker, "ViewDiverges", "b2");
    };
    CHECK(sizes(30s, 100, 90) == State::holds);
    CHECK(sizes(60s, 110, 100) == State::holds);
    CHECK(sizes(90s, 110, 100) == State::violated);
    CHECK(sizes(120s, 110, 110) == State::holds);

    // Segments are dropped, and the Broker answers twice before the Coordinator is asked again.
    for (const auto at : {121s, 122s}) {
        scene.at(at).leads("m1").broker("b2").servers.record(
            scene.answer(ServersSeen{.historicals = {"h1:8083"}, .bytes = {80}}));
    }
    CHECK(state(scene, Tier::broker, "ViewDiverges", "b2") == State::holds);
}

TEST_CASE("the hold of ViewDiverges counts from the first answer that differs") {
    auto scene = healthy();
    const ServersSeen fewer{{"h1:8083"}};
    const auto first = scene.at(30s).answer(fewer);
    scene.broker("b2").servers.record(first);
    scene.at(60s).again();
    CHECK(judged(scene, Tier::broker, "ViewDiverges", "b2").since == first.asked);
}

TEST_CASE("only a Broker behind a load balancer or Router excuses its failed query") {
    auto scene = healthy();
    const bool is_behind = GENERATE(true, false);
    scene.broker("b1").service = "druid/broker";
    scene.broker("b2").service = is_behind ? "druid/broker" : "druid/cold";
    scene.view().druid->balancers.front().recent_backends = {Scene::node("b1")};
    scene.at(1s)
        .router_knows("r1", {{"druid/broker", {Scene::node("b1")}}})
        .fails_query("b2", Reason::unavailable);
    scene.fails_query_through("lb", Reason::unavailable)
        .fails_query_through("r1", Reason::unavailable);
    const auto expected = is_behind ? State::unknown : State::violated;
    CHECK(state(scene, Tier::balancer, "Down") == expected);
    CHECK(state(scene, Tier::router, "NoBrokerRoute") == expected);
}

TEST_CASE("the errors of a load balancer are blamed on a Broker only if that Broker fails") {
    auto scene = healthy();
    for (const auto at : {1s, 2s})
        scene.at(at).fails_balancer(Reason::unavailable).passes_balancer();
    CHECK(judged(scene, Tier::balancer, "RoutesToDead")
              .text.contains("each watched Broker behind it answers"));
    CHECK(judged(scene.fails_broker("b2", Reason::refused), Tier::balancer, "RoutesToDead")
              .text.contains(Scene::node("b2")));
}

}  // namespace test_brokers_and_routers
