#include "../judged.hpp"

namespace test_latch {

using namespace druidwatch;
using namespace druidwatch::test;
using cluster::LeaderRequest;
using cluster::Role;
using invariants::State;

namespace {

State coordinator(const Scene& scene, std::string_view name, const std::string& node = {}) {
    return state(scene, Tier::coordinator, name, node);
}

void redirect_m2(Scene& scene, std::string location) {
    scene.answers_as_leader("m2", Role::coordinator,
                            {LeaderRequest::Status::redirected, std::move(location)});
}

}  // namespace

TEST_CASE("after the agent's start, the masters may name their leader before it says so") {
    Scene scene;
    scene.names_leader("m1", "m1").names_leader("m2", "m1");
    scene.at(1s).leads("m1").denies("m2");
    CHECK(coordinator(scene, "LeadersDisagree") == State::holds);
}

TEST_CASE("masters that name different leaders in three rounds disagree") {
    auto scene = healthy();
    for (int round = 1; round <= 3; ++round) {
        CHECK(coordinator(scene, "LeadersDisagree") !=
              State::violated);  // a hand-over explains fewer rounds
        scene.at(round * 10s).grants_session("zk1").leads("m1").denies("m2");
        scene.names_leader("m1", "m1").names_leader("m2", "m2");
    }
    const auto verdict = judged(scene, Tier::coordinator, "LeadersDisagree");
    CHECK(verdict.state == State::violated);
    CHECK(verdict.hold == 30s);
    CHECK(verdict.text.contains("m1:8081 and m2:8081"));

    for (const auto* zk : {"zk1", "zk2", "zk3"}) scene.fails_session(zk, Reason::timed_out);
    CHECK(coordinator(scene, "LeadersDisagree") == State::unknown);  // one may have an old name
}

TEST_CASE("masters disagree only if they name different leaders at the same time") {
    auto scene = healthy();
    for (const auto when : {1s, 2s, 3s}) scene.at(when).names_leader("m2", "m2");
    scene.at(4s).names_leader("m1", "m2");
    for (const auto when : {5s, 6s, 7s}) scene.at(when).names_leader("m1", "m1");
    scene.grants_session("zk1").leads("m1").denies("m2");
    CHECK(coordinator(scene, "LeadersDisagree") == State::unknown);
    scene.names_leader("m2", "m2");
    CHECK(coordinator(scene, "LeadersDisagree") == State::violated);
}

TEST_CASE("one leader that is named by its plaintext and by its TLS port is one") {
    auto scene = healthy();
    scene.master("m1").also = {"m1:8281"};
    for (int round = 1; round <= 3; ++round) {
        scene.at(round * 10s).leads("m1").denies("m2");
        scene.names_leader("m1", "m1").names_leader_at("m2", "https://m1:8281");
    }
    CHECK(coordinator(scene, "LeadersDisagree") == State::holds);
}

TEST_CASE("what a master named before it fell silent disagrees with nobody") {
    auto scene = healthy();
    for (int round = 1; round <= 3; ++round) {
        scene.at(round * 1s).names_leader("m1", "m1").names_leader("m2", "m2");
    }
    scene.fails_master("m1", Reason::timed_out);
    CHECK(coordinator(scene, "LeadersDisagree") == State::holds);
}

TEST_CASE("whom an ex-leader named before another led disagrees with nobody") {
    auto scene = healthy();
    for (int round = 1; round <= 3; ++round) {
        scene.at(round * 1s).names_leader("m1", "m1").names_leader("m2", "m1");
    }
    scene.at(4s).denies("m1").leads("m2");
    for (int round = 1; round <= 3; ++round) {
        scene.at(4s + round * 250ms).names_leader("m2", "m2");
        CHECK(coordinator(scene, "LeadersDisagree") == State::holds);
    }
    scene.at(6s).denies("m2");
    CHECK(coordinator(scene, "LeadersDisagree") == State::holds);
}

TEST_CASE("a master that names nobody disagrees with nobody") {
    auto scene = healthy();
    auto& word = scene.master("m2").role(Role::coordinator)->leader;
    for (int round = 1; round <= 3; ++round) {
        scene.at(round * 10s).leads("m1").denies("m2").names_leader("m1", "m1");
        word.record(scene.answer(cluster::NamedLeader{}));
    }
    CHECK(coordinator(scene, "LeadersDisagree") == State::holds);
}

TEST_CASE("a latch that was read before the leader restarted proves no mismatch") {
    auto scene = healthy();
    scene.at(1s).shows_latch(Role::coordinator, {});
    scene.at(2s).fails_master("m1", Reason::refused);
    scene.at(3s).leads("m1");
    CHECK(coordinator(scene, "LatchMismatch") == State::unknown);
    scene.at(4s).shows_latch(Role::coordinator, {});
    CHECK(coordinator(scene, "LatchMismatch") == State::violated);
}

TEST_CASE("whoever stands in the latch by a name that nobody is known by may be any master") {
    auto scene = healthy();
    cluster::Latch latch{.read_through = Scene::node("zk1")};
    latch.contenders = {{.znode = "a", .sequence = 0, .url = "https://m1:8281", .owner = 1}};
    scene.view().zookeeper->latch_of(Role::coordinator).record(scene.answer(std::move(latch)));
    CHECK(coordinator(scene, "LatchMismatch") == State::unknown);
    CHECK(coordinator(scene, "StandbyNotCandidate", "m2") == State::unknown);
    scene.master("m1").also = {"m1:8281"};
    CHECK(coordinator(scene, "LatchMismatch") == State::holds);
}

TEST_CASE("a standby redirects to the leader, and neither elsewhere, nor to itself, nor nowhere") {
    auto scene = healthy();
    CHECK(coordinator(scene, "RedirectBroken", "m2") == State::holds);
    CHECK(coordinator(scene, "RedirectBroken", "m1") == State::holds);
    const auto fault = [&] {
        return judged(scene, Tier::coordinator, "RedirectBroken", "m2").text;
    };
    scene.at(1s);
    redirect_m2(scene, "http://m2:8081/druid/coordinator/v1/loadstatus");
    CHECK(fault() == "Coordinator m2:8081 redirects to itself.");
    redirect_m2(scene, "http://m9:8081/druid/coordinator/v1/loadstatus");
    CHECK(fault().contains("redirects to http://m9:8081/druid/coordinator/v1/loadstatus instead"));
    redirect_m2(scene, "http://m1:8091/druid/coordinator/v1/loadstatus");
    CHECK(fault().contains("instead of m1:8081"));
    redirect_m2(scene, "https://m1:8081/druid/coordinator/v1/loadstatus");
    CHECK(fault().contains("but the address of m1:8081 is http://m1:8081"));
    scene.answers_as_leader("m2", Role::coordinator, {LeaderRequest::Status::nowhere, {}});
    CHECK(fault() == "Coordinator m2:8081 answers 503 instead of redirecting to m1:8081.");
    redirect_m2(scene, "/");
    CHECK(fault().contains("redirects to / instead"));
}

TEST_CASE("a standby may redirect to another name of the leader, where that is not known") {
    auto scene = healthy();
    scene.at(1s).hides_latches();
    redirect_m2(scene, "http://172.18.0.3:8081/path");
    CHECK(coordinator(scene, "RedirectBroken", "m2") == State::unknown);
    scene.master("m1").own_name = "172.18.0.3:8081";
    CHECK(coordinator(scene, "RedirectBroken", "m2") == State::holds);
    scene.master("m1").own_name = "172.18.0.4:8081";
    CHECK(coordinator(scene, "RedirectBroken", "m2") == State::violated);
}

TEST_CASE("a standby may redirect to the name of a leader that was found by its address") {
    auto scene = healthy();
    scene.at(1s).hides_latches();
    redirect_m2(scene, "http://master1.example:8081/path");
    auto& leader = scene.master("m1");
    leader.configured = false;
    CHECK(coordinator(scene, "RedirectBroken", "m2") == State::violated);
    leader.url = "http://10.0.0.1:8081";
    CHECK(coordinator(scene, "RedirectBroken", "m2") == State::unknown);
}

TEST_CASE("where a standby redirected before the leader led is not its fault now") {
    auto scene = healthy();
    scene.at(10s).denies_both("m1").leads_both("m2").answers_as_leader(
        "m1", Role::coordinator, {LeaderRequest::Status::nowhere, {}});
    scene.answers_as_leader("m2", Role::coordinator, {LeaderRequest::Status::nowhere, {}});
    scene.at(11s).denies("m2").leads("m1");
    CHECK(coordinator(scene, "RedirectBroken", "m2") == State::unknown);
    scene.at(12s).redirects("m2", "m1");
    CHECK(coordinator(scene, "RedirectBroken", "m2") == State::holds);
}

TEST_CASE("where Druid is below another path of ZooKeeper, no master is blamed") {
    auto scene = healthy();
    scene.at(30s).all_is_well();
    scene.view().zookeeper->announced_once.edit().clear();
    scene.announces({});
    for (const auto role : cluster::both_roles) scene.shows_latch(role, {});
    for (const auto& verdict : {judged(scene, Tier::master, "NoneFound"),
                                judged(scene, Tier::coordinator, "LatchMismatch"),
                                judged(scene, Tier::coordinator, "StandbyNotCandidate", "m2")}) {
        CHECK(verdict.state == State::unknown);
        CHECK(verdict.text.contains("a chroot"));
    }
    std::vector<std::string> violated;
    for (const auto& row : invariants::catalog()) {
        for (const auto& verdict : verdicts_of(row, scene)) {
            if (verdict.state != State::violated) continue;
            violated.push_back(to_string(row.id) + " " + verdict.node);
            CHECK(verdict.text.contains("a chroot"));
        }
    }
    CHECK(violated == std::vector<std::string>{"agent TargetUnknown ensemble"});
}

TEST_CASE("where no master tells its properties, an empty latch may be elsewhere") {
    auto scene = healthy();
    auto properties = Scene::properties();
    properties.coordinator_path.reset();
    for (const auto* master : {"m1", "m2"}) scene.tells(master, properties);
    CHECK(coordinator(scene, "StandbyNotCandidate", "m2") == State::holds);
    scene.at(1s).shows_latch(Role::coordinator, {});
    CHECK(judged(scene, Tier::coordinator, "LatchMismatch").text.contains("coordinatorPath"));
    CHECK(coordinator(scene, "StandbyNotCandidate", "m2") == State::unknown);
    scene.tells("m2", Scene::properties());
    CHECK(coordinator(scene, "LatchMismatch") == State::violated);
}

TEST_CASE("a latch that was read at the usual path proves nothing if Druid has it elsewhere") {
    auto scene = healthy();
    scene.at(1s).shows_latch(Role::coordinator, {});
    CHECK(coordinator(scene, "LatchMismatch") == State::violated);
    auto properties = Scene::properties();
    properties.coordinator_path = "/druid/elections";
    scene.tells("m1", properties);
    CHECK(coordinator(scene, "LatchMismatch") == State::unknown);
    CHECK(coordinator(scene, "StandbyNotCandidate", "m2") == State::unknown);
    cluster::Latch latch{.read_through = Scene::node("zk1"),
                         .path = "/druid/elections/_COORDINATOR"};
    scene.view().zookeeper->latch_of(Role::coordinator).record(scene.answer(latch));
    CHECK(coordinator(scene, "LatchMismatch") == State::violated);
}

}  // namespace test_latch
