#include "seen.hpp"
#include "stopping/list_budget.hpp"
#include "support/catch.hpp"

namespace test_stop {

TEST_CASE("after a yes, each part works, and the stop breaks nothing that worked") {
    const std::set<std::string> parts{"quorum", "writes", "leader", "queries"};
    std::map<Outcome, int> outcomes;
    for (unsigned seed = 0; seed < 600; ++seed) {
        std::mt19937 random(seed);
        const Seen seen(draw_model(random, false));
        const auto& pods = seen.model.pods;
        const auto host_of = [&](const std::string& name) {
            return pods.empty() ? name : pods.at(name).worker;
        };
        for (int round = 0; round < 10; ++round) {
            Names hosts;
            std::ranges::sample(seen.model.health | std::views::keys, std::back_inserter(hosts),
                                1 + round % 3, random);
            std::ranges::transform(hosts, hosts.begin(), host_of);
            const bool accepts_failover = round > 1;
            std::string query = accepts_failover ? "accept=failover" : "";
            for (const auto& host : hosts)
                query += (pods.empty() || round % 2 == 0 ? "&host=" : "&zone=zone-") + host;
            const auto outcome = seen.ask(query).outcome();
            ++outcomes[outcome];
            if (outcome != Outcome::yes) continue;
            auto after = seen.model;
            for (auto& [name, health] : after.health) {
                if (std::ranges::count(hosts, host_of(name)) > 0) health = Health::dead;
            }
            CAPTURE(seed, query, after.manager, after.what_works());
            REQUIRE(after.what_works() == seen.model.what_works());
            if (after.health == seen.model.health) continue;  // only dead nodes were stopped
            REQUIRE(std::ranges::includes(after.what_works(), parts));
            REQUIRE((accepts_failover || after.health["pg1"] == Health::well));
        }
    }
    for (const auto outcome : {Outcome::yes, Outcome::not_now, Outcome::no, Outcome::unknown})
        CHECK(outcomes[outcome] > 100);
}

TEST_CASE("in a whole and redundant cluster, the plan reaches its end") {
    for (unsigned seed = 0; seed < 60; ++seed) {
        std::mt19937 random(seed);
        const Seen seen(draw_model(random, true));
        const auto plan = seen.advice("plan=true").plan.value();
        std::size_t restarted = 0;
        for (const auto& step : plan) {
            const auto query = fmt::format("node={}{}", fmt::join(step.answer.nodes, ","),
                                           &step == &plan.back() ? "&accept=failover" : "");
            CAPTURE(seed, query);
            REQUIRE_THAT(text_of(seen.ask(query)), Catch::StartsWith("Yes"));
            restarted += step.answer.nodes.size();
        }
        REQUIRE(restarted == seen.model.health.size());
    }
}

TEST_CASE("in a whole and redundant cluster each node may stop, but not by old answers") {
    for (unsigned seed = 0; seed < 20; ++seed) {
        std::mt19937 random(seed);
        Seen seen(draw_model(random, true));
        for (const auto& [name, health] : seen.model.health) {
            const auto query = "accept=failover&node=" + label_of(name);
            CAPTURE(seed, name);
            seen.scene.at(2s);
            REQUIRE_THAT(text_of(seen.ask(query)), Catch::StartsWith("Yes: you may stop " + name));
            seen.scene.at(1min);
            REQUIRE(seen.ask(query).outcome() == Outcome::unknown);
        }
    }
}

TEST_CASE("the answer says whether waiting can help") {
    for (const std::string tier : {"zk", "m", "b", "r", "h"}) {
        for (const auto health : {Health::dead, Health::joining, Health::frozen}) {
            auto model = small_model();
            model.health[tier + "2"] = health;
            CAPTURE(tier, health);
            CHECK(Seen(model).ask("host=" + tier + "1").outcome() ==
                  (health == Health::frozen ? Outcome::unknown : Outcome::not_now));
        }
        CHECK(Seen(small_model()).ask(fmt::format("host={0}1,{0}2", tier)).outcome() ==
              Outcome::no);
        CHECK(Seen(small_model()).ask("remove=true&host=" + tier + "2").outcome() == Outcome::no);
    }
    Seen seen(small_model());
    CHECK(text_of(seen.ask("host=pg1")).contains("Switch over to a standby first."));
    CHECK(text_of(seen.ask("host=m1")).contains("Another Overlord takes over from m1:8081"));
    seen.config.zones = {{"east", {"zk1", "zk2:2181"}}};
    CHECK(text_of(seen.ask("zone=east")).contains("ZooKeeper would lose its quorum."));
    CHECK(seen.ask("host=w1").outcome() == Outcome::not_now);
}

TEST_CASE("in an outage, a dead process may stop") {
    for (const auto& dead :
         {Names{"pg1"}, Names{"zk2", "zk3"}, Names{"b1", "b2"}, Names{"m1", "m2"}}) {
        auto model = small_model();
        for (const auto& name : dead) model.health[name] = Health::dead;
        model.unable_to_write.insert("m1");
        model.health["pg2"] = model.health["r1"] = model.health["r2"] = Health::joining;
        Seen seen(model);
        const auto query = "node=" + label_of(dead.front());
        CAPTURE(query);
        CHECK_THAT(text_of(seen.ask(query)),
                   Catch::StartsWith("Yes") && Catch::Contains("down already"));
        CHECK(seen.ask(query + ",zk1:2181").outcome() != Outcome::yes);
        CHECK(seen.ask(query + "&remove=true").outcome() != Outcome::yes);
        seen.scene.at(13s);
        CHECK(seen.ask(query).outcome() != Outcome::yes);
    }
}

TEST_CASE("a process that refuses only the agent is not dead") {
    Seen seen(small_model());
    seen.scene.at(3s);
    SECTION("a standby streams from it") {
        seen.fail("pg1", Reason::refused);
        CHECK(seen.ask("node=pg1:5432").outcome() != Outcome::yes);
    }
    SECTION("it is announced") {
        seen.scene.view().druid->routers.clear();
        seen.scene.announces({"m1", "m2", "b1", "b2"});
        for (const auto* name : {"b1", "b2"}) seen.fail(name, Reason::refused);
        CHECK(seen.ask("node=b1:8082").outcome() == Outcome::not_now);
    }
}

TEST_CASE("a Broker that hangs may stop when it has lost its announcement") {
    Seen seen(small_model());
    seen.scene.view().druid->routers.clear();
    seen.scene.announces({"m1", "m2", "b1", "b2"}).at(3s).hangs("b1").hangs("b2");
    CHECK_THAT(text_of(seen.ask("node=b1:8082")), Catch::Contains("No other Broker serves."));
    seen.scene.at(4s).announces({"m1", "m2"});
    CHECK(seen.ask("node=b1:8082").outcome() == Outcome::yes);
}

TEST_CASE("a fault that does not end by itself gets its repair as advice") {
    const auto advises = [](const Seen& seen, const std::string& node, const std::string& repair) {
        CHECK_THAT(text_of(seen.ask("node=" + label_of(node))),
                   Catch::Contains(repair) && !Catch::Contains("Wait") && !Catch::Contains("wait"));
    };
    auto model = small_model();
    SECTION("a dead primary") {
        model.health["pg1"] = Health::dead;
        advises(Seen(model), "pg2", "Start or repair pg1:5432");
        advises(Seen(model), "b1", "Repair that part");
    }
    SECTION("a lost quorum") {
        model.health["zk2"] = model.health["zk3"] = Health::dead;
        advises(Seen(model), "zk1", "ZooKeeper has no quorum");
        advises(Seen(model), "m1", "Start or repair zk2:2181 and zk3:2181");
    }
    SECTION("two leaders") {
        Seen seen(model);
        seen.scene.at(2100ms).leads("m2").at(2200ms).leads("m1").at(2300ms).leads("m2");
        seen.scene.shows_latch(cluster::Role::coordinator, {"m1"});
        advises(seen, "m1", "Restart the false leader m2:8081");
        advises(seen, "zk2", "Restart the false leader m2:8081");
    }
}

TEST_CASE("what looks like a spare does not always count") {
    Seen seen(small_model());
    auto& segments = seen.details.segments.edit();
    SECTION("a replica that is to be dropped") {
        segments.lasting.clear();
        segments.index(seen.details.servers, {{"h2:1", {0}}});
        CHECK(seen.ask("host=h1&accept=single-copy").outcome() == Outcome::not_now);
    }
    SECTION("a proxy of the database on the same host") {
        seen.scene.view().metadata->endpoint = {.hosts = {{.node = "b1:6432"}}};
        CHECK(seen.ask("host=b1").outcome() == Outcome::no);
    }
    SECTION("a standby database during an election of Druid") {
        CHECK(seen.ask("host=pg1,m1&accept=failover").outcome() == Outcome::no);
        seen.scene.denies_both("m1");
        CHECK(seen.ask("host=pg1&accept=failover").outcome() == Outcome::not_now);
    }
    SECTION("a Coordinator without rules") {
        segments.rules = {};
        CHECK(seen.ask("host=h1&accept=single-copy").outcome() == Outcome::unknown);
    }
    SECTION("a rule that is not understood") {
        segments.rules.unreadable = {"events"};
        CHECK(seen.ask("host=h1&accept=single-copy").outcome() == Outcome::unknown);
    }
    SECTION("a clone") {
        segments.config.clones = {"h2:1"};
        CHECK(seen.ask("host=h1").outcome() == Outcome::no);
    }
    SECTION("the latch entry of a master's earlier process") {
        seen.scene.shows_latch(cluster::Role::overlord, {"m1", "m2", "m2"});
        CHECK(seen.ask("host=m1").outcome() == Outcome::not_now);
    }
    SECTION("a Broker that the load balancer does not use yet") {
        seen.details.behind_balancers["lb:80"] = {"b1:8082"};
        CHECK(seen.ask("host=b1").outcome() == Outcome::not_now);
    }
    SECTION("the only synchronous standby") {
        auto primary = test::primary_state("pg1", 0x3000000, 1);
        primary.synchronous = {.configured = true, .acknowledging = 1};
        seen.scene.says_database("pg1", primary);
        CHECK(text_of(seen.ask("host=pg2")).contains("Commits would wait"));
    }
}

TEST_CASE("a yes says if the standby's access to the database was not checked") {
    const auto* note = "It was not checked whether m2:8081 can reach the metadata store.";
    Seen seen(small_model());
    CHECK(!text_of(seen.ask("host=m1")).contains(note));
    seen.scene.view().metadata->activity.last_use = {{"proxy", seen.scene.now()}};
    CHECK_THAT(text_of(seen.ask("host=m1")), Catch::StartsWith("Yes") && Catch::Contains(note));
}

TEST_CASE("a part that the stop does not touch must be proved, too") {
    auto model = small_model();
    model.health["pg1"] = GENERATE(Health::dead, Health::frozen);
    const Seen seen(model);
    CHECK(seen.ask("host=b1").outcome() ==
          (model.health["pg1"] == Health::dead ? Outcome::not_now : Outcome::unknown));
    CHECK(text_of(seen.ask("host=b1")).contains("The part `metadata`"));
    CHECK(seen.ask("host=b1&accept=other-parts").outcome() == Outcome::yes);
}

TEST_CASE("everything on a host must be known") {
    Seen seen(small_model());
    const auto says = [&](const std::string& words) {
        CHECK_THAT(text_of(seen.ask("host=b1")), Catch::Contains(words));
    };
    says("Yes");
    SECTION("a Router that the file leaves out") {
        auto announced = test::announcements_of({"m1", "m2", "b1", "b2", "r1", "r2"}, "zk1");
        announced.processes.push_back({"ROUTER", "b1", 8888, -1, ""});
        seen.scene.view().zookeeper->announcements.record(seen.scene.answer(announced));
        says("b1:8888 belongs to Druid");
    }
    SECTION("a database that only Druid's properties name") {
        seen.scene.view().metadata.reset();
        seen.scene.tells("m1", {.connect_uri = "jdbc:postgresql://b1:5432/druid"});
        says("b1:5432 may be Druid's");
    }
    SECTION("names that say nothing about the host") {
        for (const auto& [name, health] : seen.model.health)
            seen.details.addresses[name] = "address of " + name;
        seen.details.workers.push_back({"localhost:8091"});
        says("The name has no address");
        seen.details.addresses["localhost"] = "127.0.0.1";
        says("in the place of localhost");
    }
}

TEST_CASE("a drain") {
    auto model = small_model();
    for (const auto& [name, health] : model.health) model.pods[name] = {"of-" + name};
    Seen seen(model);
    auto& pods = seen.details.listed.edit().pods;
    pods.push_back({{.name = "shop", .address = "10.9.9.9", .worker = "other"}});
    const auto says = [&](const std::string& words) {
        CHECK_THAT(text_of(seen.ask("host=other")), Catch::Contains(words));
    };
    says("Yes: you may stop other.");
    CHECK(seen.ask("host=typo").outcome() == Outcome::unknown);
    SECTION("ends a task that is a pod") {
        pods.back().task_group = "index_kafka_events_1";
        says("no replica on another worker: index_kafka_events_1");
        pods.push_back({{.name = "replica", .worker = "of-b1"}});
        pods.back().task_group = "index_kafka_events_1";
        says("Each task there has a replica");
        pods.back().state = cluster::PodState::ending;
        says("kubectl cordon");
    }
    SECTION("needs the list of all pods") {
        seen.details.listed.edit().error = "forbidden";
        says("The pods can't be listed: forbidden");
    }
    SECTION("does not touch a server outside of Kubernetes") {
        seen.scene.view().metadata->nodes.back().node = "db.example.com:5432";
        seen.details.addresses["db.example.com"] = "192.0.2.1";
        says("Yes");
        seen.details.addresses["db.example.com.svc"] = "192.0.2.1";  // so `com` is a namespace
        says("The host of db.example.com:5432 is not known");
    }
}

TEST_CASE("a plan has Druid's order, zone by zone, leaders last, and no two replicas in one step") {
    auto model = small_model();
    model.tiers.erase("h");
    model.add("h", 6);
    Seen seen(model);
    seen.config.zones = {{"east", {"zk1", "zk2:2181"}}};
    const auto plan = seen.advice("plan=true").plan.value();
    std::string order;
    for (const auto& step : plan) {
        for (const auto& node : step.answer.nodes) order += node.substr(0, node.find(':'));
        order += ' ';
    }
    CHECK(order == "h1 h2h3 h4h5 h6 w1 w2 b1 b2 r1 r2 m2 m1 zk3 zk2 zk1 pg2 pg1 ");
}

TEST_CASE("a plan can have a part of the cluster, and can go host by host") {
    const Seen seen(small_model());
    const auto order_of = [&](const std::string& query) {
        Names order;
        const auto plan = seen.advice("plan=true&" + query).plan.value();
        for (const auto& step : plan) order.push_back(step.restarts.at(0).name);
        return order;
    };
    CHECK(order_of("kind=master,broker") == Names{"b1:8082", "b2:8082", "m2:8081", "m1:8081"});
    CHECK(order_of("host=m1,zk2,h2&by-host=true") == Names{"h2:1", "zk2:2181", "m1:8081"});
}

TEST_CASE("a plan ends when its caller has gone") {
    const Seen seen(small_model());
    auto request = parse_request("plan=true").value();
    std::stop_source caller;
    request.abandoned = caller.get_token();
    caller.request_stop();
    auto details = seen.details;
    const auto advice =
        advise(request, {{seen.scene.view(), seen.config, details, seen.scene.now()}}, judge);
    CHECK(advice.plan.value().empty());
}

TEST_CASE("a list of segments counts only if it is whole") {
    const std::string_view list =
        R"(["A_Z_\"b_2024-01-01T18:00:00.000Z_2024-01-01T19:00:00.000Z_v_1", "c_2024-01-01T18:00:00.000Z_x"])";
    Names sources;
    for (std::size_t length = 0; length <= list.size(); ++length) {
        SegmentListParser parser(sources);
        for (const auto& byte : list.substr(0, length)) parser.take({&byte, 1});
        const auto copies = std::move(parser).finish(sources);
        REQUIRE(copies.has_value() == (length == list.size()));
    }
    CHECK(sources == Names{"A_Z_\"b", "c"});
}

TEST_CASE("a request with a mistake is refused") {
    for (const auto* query : {"", "node=", "node=a,,b", "node=a&hots=b", "node=a&accept=all",
                              "node=a&by-host=true", "plan=true&kind=balancer"})
        CHECK(!parse_request(query));
    CHECK(parse_request("node=a&node=b%2Cc")->nodes == Names{"a", "b", "c"});
}

TEST_CASE("long lists take 0.7 % of the Coordinator's time, after an advance of an hour") {
    const bool is_historical_away = GENERATE(false, true);
    ListBudget budget;
    std::vector<long> minutes;
    for (seconds at = 1h; at < 2h; at += 10s) {
        if (budget.pause(Monotonic(at), is_historical_away) > 0s) continue;
        budget.spend(4s, Monotonic(at + 4s));
        minutes.push_back((at - 1h) / 1min);
    }
    CHECK(minutes == (is_historical_away
                          ? std::vector<long>{0, 7, 17, 27, 37, 47, 57}
                          : std::vector<long>{0, 0, 0, 0, 0, 0, 1, 10, 20, 30, 40, 50}));
}

}  // namespace test_stop
