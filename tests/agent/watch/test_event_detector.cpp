#include "cluster/discovery/node_list.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"
#include "watch/event_detector.hpp"

namespace test_event_detector {

using namespace druidwatch;
using namespace druidwatch::watch;
using alerting::Alert;
using alerting::AlertState;
using cluster::Role;
using druidwatch::test::Scene;
using history::AlertChange;
using history::Event;
using history::LeaderChange;
using history::Overlap;

namespace {

Snapshot seen(const Scene& scene, std::vector<Alert> alerts = {}) {
    return {.taken = scene.instant(),
            .clusters = {{.view = scene.view(), .alerts = std::move(alerts)}}};
}

Scene healthy() {
    Scene scene;
    scene.at(1s).all_is_well();
    return scene;
}

/// A detector that has seen the scene as it is.
EventDetector begun(const Scene& scene) {
    EventDetector detector;
    CHECK(detector.new_events(seen(scene)).empty());
    return detector;
}

Alert node_down(AlertState state, WallTime since = WallTime{} + 100s) {
    Alert alert{.key = {"production", Tier::master, "NodeDown", "m1:8081"}, .state = state};
    alert.violated_since = since;
    alert.firing_since = since + 10s;
    alert.resolved_at = since + 30s;
    alert.description = "m1:8081 is down.";
    return alert;
}

std::vector<Event> overlaps(EventDetector& detector, const Snapshot& snapshot) {
    auto events = detector.new_events(snapshot);
    std::erase_if(events,
                  [](const Event& event) { return kind_of(event) != history::Kind::overlap; });
    return events;
}

}  // namespace

TEST_CASE("a healthy cluster has no events") {
    auto scene = healthy();
    auto detector = begun(scene);
    scene.at(2s).again();
    CHECK(detector.new_events(seen(scene)).empty());
}

TEST_CASE("a failover of a role is one event, with its proofs and its gap") {
    auto scene = healthy();
    auto detector = begun(scene);
    const auto last = scene.instant();
    scene.at(2s).fails_master("m1", Reason::refused).denies_both("m2");
    CHECK(detector.new_events(seen(scene)).empty());
    scene.at(9s).leads_both("m2");
    const auto events = detector.new_events(seen(scene));
    REQUIRE(events.size() == 2);
    CHECK(events[0].tier == "coordinator");
    CHECK(events[1].tier == "overlord");
    CHECK(events[0].cluster == scene.view().name);
    CHECK(events[0].at == scene.instant().wall);
    const auto& change = std::get<LeaderChange>(events[0].what);
    CHECK(change.from == "m1:8081");
    CHECK(change.to == "m2:8081");
    CHECK(change.last_proof_of_old == last.wall);
    CHECK(change.first_proof_of_new == scene.instant().wall);
    CHECK(change.gap > 5s);
    scene.at(10s).leads_both("m2");
    CHECK(detector.new_events(seen(scene)).empty());
}

TEST_CASE("several failovers between two snapshots are events in the right order") {
    auto scene = healthy();
    auto detector = begun(scene);
    scene.at(2s).denies_both("m1").leads_both("m2");
    scene.at(3s).denies_both("m2").leads_both("m1");
    std::vector<std::string> to;
    for (const auto& event : detector.new_events(seen(scene))) {
        if (event.tier == "overlord") to.push_back(std::get<LeaderChange>(event.what).to);
    }
    CHECK(to == std::vector<std::string>{"m2:8081", "m1:8081"});
}

TEST_CASE("a failover of the metadata store says how much data was lost, if that is known") {
    auto scene = healthy();
    auto detector = begun(scene);
    scene.at(2s).fails_database("pg1", Reason::refused);
    scene.at(4s).is_primary("pg2", 0x3000000, 2);
    const auto events = detector.new_events(seen(scene));
    REQUIRE(events.size() == 1);
    CHECK(events[0].tier == "metadata");
    const auto& change = std::get<LeaderChange>(events[0].what);
    CHECK(change.to == Scene::node("pg2"));
    CHECK(change.gap == 3s);
    CHECK(change.lost_bytes == scene.view().metadata->failovers.front().lost_bytes);
}

TEST_CASE(
    "a new leader of the ensemble is an event as soon as the old leader's answer is too old") {
    auto scene = healthy();
    auto detector = begun(scene);
    scene.at(2s).says_state("zk2", test::leader_state(1));
    CHECK(detector.new_events(seen(scene)).empty());
    scene.at(3s).fails_state("zk1", Reason::refused);
    const auto events = detector.new_events(seen(scene));
    REQUIRE(events.size() == 1);
    CHECK(events[0].tier == "zookeeper");
    CHECK(std::get<LeaderChange>(events[0].what).from == Scene::node("zk1"));
    CHECK(std::get<LeaderChange>(events[0].what).to == Scene::node("zk2"));
    scene.at(4s).says_state("zk2", test::leader_state(1));
    CHECK(detector.new_events(seen(scene)).empty());
}

TEST_CASE("two leaders between two snapshots are an event, although no alert saw them") {
    auto scene = healthy();
    auto detector = begun(scene);
    scene.at(2s).leads("m2");
    const auto from = scene.instant().wall;
    scene.at(2s + 100ms).leads("m1");
    scene.at(2s + 200ms).leads("m2");
    scene.at(2s + 300ms).leads("m1");
    scene.at(2s + 400ms).denies("m1");
    const auto events = overlaps(detector, seen(scene));
    REQUIRE(events.size() == 1);
    CHECK(events[0].at == from);
    CHECK(events[0].tier == "coordinator");
    CHECK(std::get<Overlap>(events[0].what) ==
          Overlap{"m1:8081", "m2:8081", from, from + 200ms, false});
    CHECK(overlaps(detector, seen(scene)).empty());
}

TEST_CASE("a normal change of leader is not an overlap") {
    auto scene = healthy();
    auto detector = begun(scene);
    scene.at(2s).leads("m2");
    scene.at(2s + 100ms).denies("m1");
    scene.at(2s + 200ms).leads("m2");
    CHECK(overlaps(detector, seen(scene)).empty());
}

TEST_CASE("the leader and another address of it are not two leaders") {
    auto scene = healthy();
    auto detector = begun(scene);
    auto& druid = *scene.view().druid;
    druid.names_compared = false;
    for (auto at = 2s; at < 5s; at += 1s) {
        scene.at(at).leads("m2");
        scene.at(at + 500ms).leads("m1");
        CHECK(detector.new_events(seen(scene)).empty());
    }
    const config::Global defaults;
    set_nodes(druid,
              cluster::NodeChanges{.forgotten = {Scene::node("m2")}}.applied_to(node_list(druid)),
              defaults);
    druid.names_compared = true;
    scene.at(5s).leads("m1");
    CHECK(detector.new_events(seen(scene)).empty());
}

TEST_CASE("a failover is an event only when its leaders are known to be two processes") {
    auto scene = healthy();
    auto detector = begun(scene);
    scene.view().druid->names_compared = false;
    scene.at(2s).denies_both("m1").leads_both("m2");
    CHECK(detector.new_events(seen(scene)).empty());
    scene.view().druid->names_compared = true;
    CHECK(detector.new_events(seen(scene)).size() == 2);
}

TEST_CASE("an overlap becomes an event when it is over, and says whether its alert fired") {
    auto scene = healthy();
    auto detector = begun(scene);
    Alert alert{.key = {scene.view().name, Tier::coordinator, "MultipleLeaders", ""}};
    scene.at(2s).leads("m2");
    const auto from = scene.instant().wall;
    for (auto at = 2s + 250ms; at < 6s; at += 500ms) {
        scene.at(at).leads("m1");
        scene.at(at + 250ms).leads("m2");
        if (at > 4s) alert.state = AlertState::firing;
        CHECK(overlaps(detector, seen(scene, {alert})).empty());
    }
    scene.at(7s).denies("m1");
    const auto events = overlaps(detector, seen(scene));
    REQUIRE(events.size() == 1);
    const auto& overlap = std::get<Overlap>(events[0].what);
    CHECK(overlap.from == from);
    CHECK(overlap.until - overlap.from > 3s);
    CHECK(overlap.alerted);
}

TEST_CASE("an overlap ends when one of the two leaders is silent") {
    auto scene = healthy();
    auto detector = begun(scene);
    scene.at(2s).leads("m2");
    scene.at(2s + 100ms).leads("m1");
    CHECK(overlaps(detector, seen(scene)).empty());
    scene.at(3s).fails_master("m1", Reason::timed_out);
    CHECK(overlaps(detector, seen(scene)).size() == 1);
}

TEST_CASE("an alert is one event when it fires and one when it resolves") {
    const auto scene = healthy();
    auto detector = begun(scene);
    CHECK(detector.new_events(seen(scene, {node_down(AlertState::pending)})).empty());
    auto events = detector.new_events(seen(scene, {node_down(AlertState::firing)}));
    REQUIRE(events.size() == 1);
    CHECK(events[0].at == WallTime{} + 110s);
    CHECK(events[0].cluster == "production");
    CHECK_FALSE(std::get<AlertChange>(events[0].what).resolved);
    CHECK(std::get<AlertChange>(events[0].what).since == WallTime{} + 100s);
    CHECK(detector.new_events(seen(scene, {node_down(AlertState::firing)})).empty());
    events = detector.new_events(seen(scene, {node_down(AlertState::resolved)}));
    REQUIRE(events.size() == 1);
    CHECK(events[0].at == WallTime{} + 130s);
    CHECK(std::get<AlertChange>(events[0].what).resolved);
    CHECK(detector.new_events(seen(scene, {node_down(AlertState::resolved)})).empty());
    CHECK(detector.new_events(seen(scene, {node_down(AlertState::pending)})).empty());
    CHECK(detector.new_events(seen(scene, {node_down(AlertState::firing)})).size() == 1);
}

TEST_CASE("the Watchdog is not an event") {
    const auto scene = healthy();
    auto detector = begun(scene);
    auto watchdog = node_down(AlertState::firing);
    watchdog.severity = invariants::Severity::none;
    CHECK(detector.new_events(seen(scene, {watchdog})).empty());
    EventDetector restarted({watchdog});
    watchdog.state = AlertState::resolved;
    CHECK(restarted.new_events(seen(scene, {watchdog})).empty());
}

TEST_CASE("the end of an alert is an event even if its severity is `none` now") {
    const auto scene = healthy();
    auto detector = begun(scene);
    CHECK(detector.new_events(seen(scene, {node_down(AlertState::firing)})).size() == 1);
    auto alert = node_down(AlertState::firing);
    alert.severity = invariants::Severity::none;
    CHECK(detector.new_events(seen(scene, {alert})).empty());
    alert.state = AlertState::resolved;
    CHECK(detector.new_events(seen(scene, {alert})).size() == 1);
}

TEST_CASE("an alert from before a restart is no new event, but its end is") {
    const auto scene = healthy();
    EventDetector detector({node_down(AlertState::firing)});
    CHECK(detector.new_events(seen(scene, {node_down(AlertState::firing)})).empty());
    CHECK(detector.new_events(seen(scene, {node_down(AlertState::resolved)})).size() == 1);
}

}  // namespace test_event_detector
