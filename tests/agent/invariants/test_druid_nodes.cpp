#include "judged.hpp"

namespace test_druid_nodes {

using namespace druidwatch;
using namespace druidwatch::test;
using invariants::State;

TEST_CASE("while the announcements can't be read, it is not known whether there is a master") {
    auto scene = healthy();
    scene.view().druid->masters.clear();
    CHECK(state(scene, Tier::master, "NoneFound") == State::violated);
    auto& announcements = scene.at(10min).view().zookeeper->announcements;
    announcements.record(scene.failure<cluster::Announcements>("zk1", Reason::timed_out));
    CHECK(state(scene, Tier::master, "NoneFound") == State::unknown);
}

TEST_CASE("without ZooKeeper, silent nodes are down once the Coordinator does not list them") {
    auto scene = healthy();
    scene.view().zookeeper.reset();
    scene.at(1s).fails_master("m2", Reason::timed_out);
    for (const auto* name : {"b1", "b2"}) {
        scene.fails_broker(name, Reason::timed_out).broker(name).was_announced = true;
    }
    CHECK(state(scene, Tier::broker, "NodeDown", "b1") == State::unknown);
    CHECK(state(scene, Tier::broker, "NoneServing") == State::unknown);
    for (const auto* name : {"b1", "b2"}) scene.broker(name).unannounced_since = scene.now();
    scene.master("m2").unannounced_since = scene.now();
    CHECK(state(scene, Tier::broker, "NodeDown", "b1") == State::violated);
    CHECK(state(scene, Tier::broker, "NoneServing") == State::violated);
    CHECK(state(scene, Tier::master, "NodeDown", "m2") == State::unknown);  // no list ever named it
    scene.master("m2").configured = false;
    CHECK(state(scene, Tier::master, "NodeDown", "m2") == State::violated);
}

TEST_CASE("a process that ended normally is not down, one that crashed is") {
    auto scene = healthy();
    scene.broker("b2").service = "druid/broker";
    scene.broker("b2").configured = false;
    scene.at(59s).broker_serves("b2").at(60s).fails_broker("b2", Reason::refused);
    const auto unannounced_at = [&](milliseconds when) {
        scene.broker("b2").unannounced_since = scene.at(when).now();
        scene.fails_broker("b2", Reason::refused).broker_serves("b1");
        return state(scene, Tier::broker, "NodeDown", "b2");
    };
    CHECK(unannounced_at(59s) == State::holds);     // it removed its announcement first
    CHECK(unannounced_at(65s) == State::holds);     // the Coordinator's list came 5 s later
    CHECK(unannounced_at(80s) == State::violated);  // its session with ZooKeeper timed out
    CHECK(unannounced_at(59s) == State::holds);
    CHECK(state(scene, Tier::broker, "NoRedundancy") == State::violated);

    SECTION("an agent that had no CPU time sees both ends at once") {
        scene.at(90s).broker_serves("b2");
        CHECK(unannounced_at(130s) == State::violated);
    }
    SECTION("the next process crashes before it is announced") {
        scene.at(85s).fails_broker("b2", Reason::refused).at(90s).broker_serves("b2");
        scene.at(91s).fails_broker("b2", Reason::refused);
        CHECK(state(scene, Tier::broker, "NodeDown", "b2") == State::violated);
    }
    SECTION("a Broker that is in the configuration is missed") {
        scene.broker("b2").configured = true;
        CHECK(state(scene, Tier::broker, "NodeDown", "b2") == State::violated);
    }
    SECTION("DNS also drops the address of a pod that crashed") {
        scene.broker("b2").service.clear();
        CHECK(state(scene, Tier::broker, "NodeDown", "b2") == State::violated);
    }
    SECTION("a process that lost its session long before did not end normally") {
        scene.broker("b2").unannounced_since = scene.now() - 10min;
        CHECK(state(scene, Tier::broker, "NodeDown", "b2") == State::violated);
    }
}

TEST_CASE("a node that never was announced by the configured name is not gone") {
    Scene scene;
    scene.at(1s).announces({"m1"}).fails_broker("b1", Reason::timed_out);
    CHECK(state(scene, Tier::broker, "NodeDown", "b1") == State::unknown);
}

TEST_CASE("a rejected connection is not down") {
    auto scene = healthy();
    scene.at(1s).fails_master("m1", Reason::reset).announces({});
    CHECK(state(scene, Tier::master, "NodeDown", "m1") == State::unknown);
}

TEST_CASE("one Broker may be several until the agent was told which Brokers there are") {
    auto scene = healthy();
    scene.at(1s).fails_broker("b1", Reason::refused);
    scene.view().druid->knows_all_masters = false;
    CHECK(state(scene, Tier::broker, "NoRedundancy") == State::unknown);
    scene.broker_not_ready("b2");
    CHECK(state(scene, Tier::broker, "NoneServing") == State::violated);
}

TEST_CASE("a Broker that may have fallen silent for the agent only may serve") {
    auto scene = healthy();
    scene.at(1s).fails_query("b1", Reason::timed_out);
    CHECK(state(scene, Tier::broker, "NoRedundancy") == State::unknown);
    scene.at(2s).broker("b1").ready.record(scene.answer(true));
    CHECK(state(scene, Tier::broker, "NoRedundancy") == State::violated);
}

TEST_CASE("Brokers that are too busy for one more query serve") {
    auto scene = healthy();
    scene.at(1s).fails_query("b1", Reason::exhausted).fails_query("b2", Reason::exhausted);
    CHECK(state(scene, Tier::broker, "QueryFails", "b1") == State::violated);
    CHECK(state(scene, Tier::broker, "NoneServing") == State::holds);
    CHECK(state(scene, Tier::broker, "NoRedundancy") == State::holds);
}

TEST_CASE("a query that needs a password leaves the Broker unknown") {
    auto scene = healthy();
    scene.at(1s)
        .fails_query("b1", Reason::authentication)
        .fails_query("b2", Reason::authentication);
    CHECK(state(scene, Tier::broker, "NoneServing") == State::unknown);
    CHECK(state(scene, Tier::broker, "QueryFails", "b1") == State::unknown);
    CHECK(state(scene, Tier::agent, "TargetUnknown", "b1") == State::violated);
}

TEST_CASE("a node that answers one question while another hangs is no silent one") {
    Scene scene;
    scene.at(1s).says_imok("zk1");
    auto hung = cluster::Observation<cluster::NewSession>{.asked = scene.instant() + -500ms,
                                                          .answered = scene.instant() + 1500ms};
    hung.answer = std::unexpected(Failure{Reason::timed_out, "new session", "zk1:2181", ""});
    scene.view().zookeeper->members[0].new_session.record(hung);
    scene.at(3s);
    CHECK(state(scene, Tier::cluster, "Unreachable") == State::holds);
}

}  // namespace test_druid_nodes
