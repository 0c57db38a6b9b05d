#include "agent/net/on_loop.hpp"
#include "support/scene.hpp"
#include "watch/discovery/discovered_processes.hpp"

namespace test_discovered_processes {

using namespace druidwatch;
using cluster::Role;
using druidwatch::test::Scene;

namespace {

using Names = std::vector<std::string>;

/// "COORDINATOR m1:8081" of each that is told, and a last "..." if that may not be all.
Names reported(const Scene& scene, const config::Druid& druid) {
    net::Loop loop;
    const auto nodes =
        watch::discovered_processes(scene.view(), druid, loop.resolver(), scene.instant());
    Names names;
    if (!nodes) return names;
    for (const auto& one : nodes->answer->processes) {
        names.push_back(one.role + " " + one.host + ":" +
                        std::to_string(one.tls_port > 0 ? one.tls_port : one.plaintext_port));
    }
    if (!nodes->answer->whole) names.push_back("...");
    return names;
}

}  // namespace

TEST_CASE("announcements that were read through a member of another ensemble do not count") {
    Scene scene;
    scene.at(0s).all_is_well();
    CHECK(reported(scene, {}).size() == 5);
    scene.at(1s).says_state("zk1", test::state_of(cluster::ServerMode::standalone));
    CHECK(reported(scene, {}).empty());
}

TEST_CASE("the leading Coordinator lists the processes, and a standby names the leader") {
    const config::Druid druid{.discovery = config::Discovery::coordinator};
    Scene scene;
    scene.at(0s).all_is_well();
    CHECK(reported(scene, druid).front() == "COORDINATOR m1:8081");  // by whom its masters name
    scene.master("m1").cluster.record(scene.answer(cluster::Announcements{
        {{.role = "BROKER", .host = "b9", .plaintext_port = 8082}}, Scene::node("m1")}));
    CHECK(reported(scene, druid) == Names{"BROKER b9:8082"});

    test::remove_nodes(scene.view().druid->masters,
                       [](const auto& one) { return one.node == "m1:8081"; });
    CHECK(reported(scene, druid) == Names{"COORDINATOR m1:8081", "OVERLORD m1:8081", "..."});
}

TEST_CASE("the list of a leader counts that may only have another address") {
    const config::Druid druid{.discovery = config::Discovery::coordinator};
    Scene scene;
    scene.at(0s).all_is_well().leads_both("m2");
    scene.master("m1").cluster.record(scene.answer(cluster::Announcements{
        {{.role = "BROKER", .host = "b9", .plaintext_port = 8082}}, Scene::node("m1")}));
    CHECK(reported(scene, druid).back() == "...");
    scene.master("m2").may_be_another = true;
    CHECK(reported(scene, druid) == Names{"BROKER b9:8082"});
}

TEST_CASE(
    "a list through a Service counts until its names are compared, wherever the Service leads") {
    const config::Druid druid{.discovery = config::Discovery::coordinator};
    Scene scene;
    scene.at(0s).all_is_well();
    auto& service = scene.master("m2");  // says that it does not lead
    service.may_be_another = true;
    service.cluster.record(scene.answer(cluster::Announcements{
        {{.role = "BROKER", .host = "b9", .plaintext_port = 8082}}, Scene::node("m2")}));
    scene.view().druid->names_compared = false;
    CHECK(reported(scene, druid) == Names{"BROKER b9:8082"});
    scene.view().druid->names_compared = true;
    CHECK(reported(scene, druid).back() == "...");
}

TEST_CASE("until the leading Coordinator was asked for the processes, its list is awaited") {
    const config::Druid druid{.discovery = config::Discovery::coordinator};
    Scene scene;
    const auto is_awaited = [&] {
        return watch::is_first_list_awaited(scene.view(), druid, scene.now());
    };
    CHECK(is_awaited());
    scene.at(11s);
    CHECK(!is_awaited());  // nobody leads
    scene.all_is_well();
    CHECK(is_awaited());
    scene.master("m1").cluster.record(scene.answer(cluster::Announcements{}));
    CHECK(!is_awaited());
    scene.denies_both("m1").leads_both("m2");
    CHECK(!is_awaited());
}

TEST_CASE(
    "a Coordinator that is too busy for its first list is asked again before nodes are judged") {
    const config::Druid druid{.discovery = config::Discovery::coordinator};
    Scene scene;
    scene.at(11s).all_is_well();
    auto& list = scene.master("m1").cluster;
    list.record(scene.failure<cluster::Announcements>("m1", Reason::timed_out));
    CHECK(watch::is_first_list_awaited(scene.view(), druid, scene.now()));
    CHECK(!watch::knows_all_masters(scene.view(), druid));
    scene.at(21s).all_is_well();
    CHECK(!watch::is_first_list_awaited(scene.view(), druid, scene.now()));
    CHECK(!watch::knows_all_masters(scene.view(), druid));
    CHECK(watch::knows_all_masters(scene.view(), {}));
    list.record(scene.answer(cluster::Announcements{}));
    CHECK(watch::knows_all_masters(scene.view(), druid));
}

TEST_CASE("a listed address may lead to several masters until their leader was asked") {
    const config::Druid druid{.discovery = config::Discovery::fixed};
    Scene scene;
    scene.view().zookeeper.reset();
    scene.at(0s);
    const auto knows_all = [&] { return watch::knows_all_masters(scene.view(), druid); };
    CHECK(knows_all());  // nobody can be asked
    scene.leads_both("m1");
    CHECK(!knows_all());
    scene.at(11s).leads_both("m1");
    CHECK(knows_all());  // it does not answer this question
    scene.at(12s).denies_both("m1").leads_both("m2");
    CHECK(!knows_all());
    scene.master("m2").cluster.record(
        scene.failure<cluster::Announcements>("m2", Reason::not_allowed));
    CHECK(knows_all());
}

TEST_CASE("if the list can't be asked for, the agent does not wait for it for ever") {
    const config::Druid druid{.discovery = config::Discovery::coordinator};
    Scene scene;
    scene.at(11s).all_is_well();
    CHECK(watch::is_first_list_awaited(scene.view(), druid, scene.now()));
    scene.at(1h).again();
    CHECK(!watch::is_first_list_awaited(scene.view(), druid, scene.now()));
}

TEST_CASE("if the request for the list hangs, the agent does not wait for it for ever") {
    const config::Druid druid{.discovery = config::Discovery::coordinator};
    Scene scene;
    scene.at(11s).all_is_well();
    // The same request is reported again with its whole age.
    auto silence = scene.failure<cluster::Announcements>("m1", Reason::timed_out);
    scene.at(2min).again();
    silence.answered = scene.instant();
    scene.master("m1").cluster.record(silence);
    CHECK(!watch::is_first_list_awaited(scene.view(), druid, scene.now()));
}

TEST_CASE("before the announcements were read once, there may be more masters") {
    Scene scene;
    scene.at(0s).view().zookeeper->announcements.record(
        scene.failure<cluster::Announcements>("zk1", Reason::unreachable));
    scene.at(11s);
    CHECK(!watch::knows_all_masters(scene.view(), {}));
}

TEST_CASE("the announcements are awaited for a while if the first try to read them fails") {
    Scene scene;
    auto& announcements = scene.at(0s).view().zookeeper->announcements;
    const auto is_awaited = [&] {
        return watch::is_first_list_awaited(scene.view(), {}, scene.now());
    };
    const auto fail = [&](Reason reason) {
        announcements.record(scene.failure<cluster::Announcements>("zk1", reason));
    };
    announcements = {};
    CHECK(is_awaited());
    fail(Reason::unreachable);
    CHECK(is_awaited());
    scene.at(9s);
    fail(Reason::timed_out);
    CHECK(is_awaited());

    SECTION("but not for ever") { CHECK(!(scene.at(11s), is_awaited())); }
    SECTION("but for three tries if each of them lasts until a long timeout") {
        const auto is_awaited_at = [&](milliseconds at) {
            scene.at(at);
            return watch::is_first_list_awaited(scene.view(), {}, scene.now(), 10s);
        };
        CHECK(is_awaited_at(28s));
        CHECK(!is_awaited_at(30s));
    }
    SECTION("but not if we may not read them") {
        fail(Reason::not_allowed);
        CHECK(!is_awaited());
    }
    SECTION("until they were read once") {
        scene.view().zookeeper->record_announcements(scene.answer(cluster::Announcements{}));
        fail(Reason::timed_out);
        CHECK(!is_awaited());
    }
}

TEST_CASE("every address of a listed name is a node") {
    const config::Druid druid{.discovery = config::Discovery::dns,
                              .coordinators = {"http://127.0.0.7:8081"},
                              .brokers = {"https://127.0.0.8:8282"}};
    CHECK(reported(Scene{}, druid) ==
          Names{"COORDINATOR 127.0.0.7:8081", "OVERLORD 127.0.0.7:8081", "BROKER 127.0.0.8:8282"});
}

TEST_CASE("while a listed name has no address, there may be more processes") {
    const config::Druid druid{.discovery = config::Discovery::dns,
                              .coordinators = {"http://127.0.0.7:8081"},
                              .routers = {"http://router.invalid:8888"}};
    CHECK(reported(Scene{}, druid) ==
          Names{"COORDINATOR 127.0.0.7:8081", "OVERLORD 127.0.0.7:8081", "..."});
}

TEST_CASE("a master that others call the leader of a role has that role") {
    Scene scene;
    scene.at(0s).all_is_well();
    scene.master("m1").roles[static_cast<std::size_t>(Role::overlord)].reset();
    CHECK(reported(scene, {.discovery = config::Discovery::fixed}) ==
          Names{"COORDINATOR m1:8081", "OVERLORD m1:8081", "COORDINATOR m2:8081",
                "OVERLORD m2:8081", "..."});
}

TEST_CASE("the leading Coordinator shows which of the listed processes still run") {
    const config::Druid druid{.discovery = config::Discovery::fixed};
    Scene scene;
    scene.at(0s).all_is_well();
    const auto list = [&](const std::vector<std::pair<const char*, const char*>>& all) {
        cluster::Announcements heard;
        for (const auto& [role, name] : all) {
            heard.processes.push_back(
                {.role = role, .host = name, .plaintext_port = Scene::port_of(name)});
        }
        scene.master("m1").cluster.record(scene.answer(std::move(heard)));
        return reported(scene, druid);
    };
    const Names masters{"COORDINATOR m1:8081", "OVERLORD m1:8081", "COORDINATOR m2:8081",
                        "OVERLORD m2:8081"};
    const auto and_brokers = [&](const Names& brokers) {
        auto all = masters;
        all.insert(all.end(), brokers.begin(), brokers.end());
        return all;
    };
    CHECK(list({{"COORDINATOR", "m1"},
                {"COORDINATOR", "m2"},
                {"BROKER", "b1"},
                {"BROKER", "b2"},
                {"BROKER", "r1"}}) == and_brokers({"BROKER b1:8082", "BROKER b2:8082"}));
    CHECK(list({{"COORDINATOR", "m1"}, {"COORDINATOR", "m2"}, {"BROKER", "b1"}}) ==
          and_brokers({"BROKER b1:8082"}));
    CHECK(list({{"COORDINATOR", "m1"}, {"BROKER", "b1"}}).empty());  // m2 may have another name
    CHECK(list({{"BROKER", "r1"}}).empty());  // Druid has other names than the configuration
}

TEST_CASE("a process that calls its host localhost is asked from that host only") {
    Scene scene;
    scene.at(0s).all_is_well();
    cluster::Announcements announced{{{.role = "BROKER", .host = "localhost", .plaintext_port = 1}},
                                     Scene::node("zk1")};
    scene.view().zookeeper->record_announcements(scene.answer(announced));
    CHECK(reported(scene, {}).empty());
    scene.view().zookeeper->members.front().node = announced.read_through = "127.0.0.1:2181";
    scene.view().zookeeper->record_announcements(scene.answer(announced));
    CHECK(reported(scene, {}) == Names{"BROKER localhost:1"});

    // Only ZooKeeper runs on this host. The masters run on others, and call them localhost, too.
    scene.master("m1").properties.record(
        scene.answer(cluster::DruidProperties{.host = "localhost"}));
    CHECK(reported(scene, {}).empty());
}

TEST_CASE("a host that calls itself 127.0.1.1 is the one that others call by its outer address") {
    const auto addresses_of = [](const std::string& name) -> net::Addresses {
        if (name == "outer") return net::own_addresses();
        return {boost::asio::ip::make_address(name == "other" ? "192.0.2.1" : "127.0.1.1")};
    };
    net::Loop loop(system_now, {}, addresses_of);
    auto& resolver = loop.resolver();
    net::run(loop, [&]() -> net::Task<void> {
        for (const auto* name : {"here", "outer", "other"}) {
            co_await resolver.resolve(name, loop.in(5s));
        }
    });
    CHECK(watch::is_same_host(resolver, "here", "outer") == true);
    CHECK(watch::is_same_host(resolver, "outer", "here") == true);
    CHECK(watch::is_same_host(resolver, "here", "other") == false);
    CHECK(watch::is_same_host(resolver, "127.0.0.7", "localhost") == false);
}

TEST_CASE("without discovery there is no list") {
    Scene scene;
    scene.at(0s).all_is_well();
    CHECK(reported(scene, {.discovery = config::Discovery::fixed}).empty());
}

}  // namespace test_discovered_processes
