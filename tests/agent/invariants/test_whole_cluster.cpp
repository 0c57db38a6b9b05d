#include "agent/invariants/judged.hpp"
#include "cluster/all_checks.hpp"

namespace test_whole_cluster {

using namespace druidwatch;
using namespace druidwatch::test;
using cluster::NewSession;
using invariants::State;

namespace {

/// Every question of every ZooKeeper member ends in silence, and nothing else is watched.
Scene silent_ensemble() {
    Scene scene;
    scene.view().metadata.reset();
    scene.view().druid.reset();
    for (const char* name : {"zk1", "zk2", "zk3"}) {
        scene.fails_session(name, Reason::timed_out);
        scene.fails_ruok(name, Reason::timed_out);
        scene.fails_state(name, Reason::timed_out);
    }
    return scene;
}

}  // namespace

TEST_CASE("an ensemble of which one member goes on answering pings is not out of reach") {
    auto scene = silent_ensemble();
    CHECK(state(scene, Tier::cluster, "Unreachable") == State::violated);
    scene.says_zxid("zk1", 5);
    CHECK(state(scene, Tier::cluster, "Unreachable") == State::holds);
    scene.at(11s);
    for (const char* name : {"zk1", "zk2", "zk3"}) scene.fails_session(name, Reason::timed_out);
    CHECK(state(scene, Tier::cluster, "Unreachable") == State::violated);
}

TEST_CASE("a cluster whose logins all wait for their next try is not out of reach") {
    Scene scene;
    scene.at(1s).took(0ms);
    for (const char* name : {"pg1", "pg2"}) scene.fails_database(name, Reason::authentication);
    CHECK(state(scene, Tier::cluster, "Unreachable") == State::unknown);
    scene.at(3s).took(1ms).fails_database("pg1", Reason::authentication);
    CHECK(state(scene, Tier::cluster, "Unreachable") == State::holds);
}

TEST_CASE("a member that only rejects is told, because nothing else is known of it") {
    Scene scene;
    scene.all_is_well().at(20s).grants_session("zk1");
    scene.fails_session("zk2", Reason::closed).fails_ruok("zk2", Reason::closed);
    scene.fails_state("zk2", Reason::closed);
    const auto member = judged(scene, Tier::agent, "TargetUnknown", "zk2");
    CHECK(member.state == State::violated);
    CHECK(member.text.contains("accepts connections, but gives no usable answer"));
    CHECK(state(scene, Tier::agent, "TargetUnknown", "zk1") == State::holds);
    // SessionUnusable tells of a member that still serves the session that the agent has.
    scene.says_zxid("zk2", 0x100000001).at(21s).fails_ruok("zk2", Reason::closed);
    CHECK(state(scene, Tier::agent, "TargetUnknown", "zk2") == State::holds);
}

TEST_CASE(
    "a member that tells only srvr can't be watched whole, unless its AdminServer tells more") {
    Scene scene;
    scene.all_is_well();
    auto state = state_of(cluster::ServerMode::follower);
    state.told_by = "srvr";
    scene.says_state("zk2", state);
    const auto verdict = judged(scene, Tier::agent, "TargetUnknown", "zk2");
    CHECK(verdict.state == State::violated);
    CHECK(verdict.text.contains("4lw.commands.whitelist=srvr,mntr,conf,ruok"));
    // In an election it does not serve. Then it does not tell which words it allows.
    scene.at(1s).says_state("zk2", test::state_of(cluster::ServerMode::not_serving));
    CHECK(test::state(scene, Tier::agent, "TargetUnknown", "zk2") == State::violated);
    state.told_by = "AdminServer";
    scene.says_state("zk2", state);
    CHECK(test::state(scene, Tier::agent, "TargetUnknown", "zk2") == State::holds);
}

TEST_CASE("what can't be read from an ensemble that has a quorum is told") {
    Scene scene;
    const auto look = [&] {
        for (auto& verdict :
             verdicts_of(*invariants::find({Tier::agent, "TargetUnknown"}), scene)) {
            if (verdict.node == cluster::whole_ensemble) return verdict.state;
        }
        return State::unknown;
    };
    scene.all_is_well();
    CHECK(look() == State::holds);
    scene.at(1s).hides_latches(Reason::closed);
    CHECK(look() == State::holds);  // the agent may soon have another session
    scene.at(31s).again();
    CHECK(look() == State::violated);
    for (const auto when : {32s, 33s}) {
        scene.at(when);
        for (const char* name : {"zk1", "zk2", "zk3"}) scene.fails_session(name, Reason::timed_out);
    }
    CHECK(look() == State::holds);  // QuorumLost tells of it
}

TEST_CASE("a member that answers nobody who does not authenticate can't be watched whole") {
    Scene scene;
    scene.all_is_well();
    CHECK(state(scene, Tier::agent, "TargetUnknown", "zk2") == State::holds);
    auto& member = scene.view().zookeeper->members[1];
    auto session = *member.new_session.newest();
    session.answer = NewSession{.wants_authentication = true};
    member.new_session.record(session);
    const auto verdict = judged(scene, Tier::agent, "TargetUnknown", "zk2");
    CHECK(verdict.state == State::violated);
    CHECK(verdict.text.contains("set `digest`"));
    CHECK(state(scene, Tier::zookeeper, "QuorumLost") == State::holds);
}

}  // namespace test_whole_cluster
