#include "judged.hpp"

namespace test_observers {

using namespace druidwatch;
using namespace druidwatch::test;
using cluster::ServerMode;
using invariants::State;

namespace {

constexpr auto observer = "zk4";

/// As `srvr` tells it, the only word that ZooKeeper's default whitelist allows.
cluster::ServerState reported_by_srvr(ServerMode mode) {
    auto state = state_of(mode);
    state.told_by = "srvr";
    return state;
}

/// Three voters, of which zk1 leads, and an observer that stands first in `ensemble` and has not
/// answered yet.
Scene silent_observer_first() {
    Scene scene;
    auto& members = scene.view().zookeeper->members;
    members.insert(members.begin(), {.node = Scene::node(observer)});
    scene.at(0s).says_state("zk1", reported_by_srvr(ServerMode::leader));
    for (const auto* voter : {"zk2", "zk3"}) {
        scene.says_state(voter, reported_by_srvr(ServerMode::follower));
    }
    for (const auto* voter : {"zk1", "zk2", "zk3"}) scene.grants_session(voter);
    return scene;
}

Scene observer_first() {
    auto scene = silent_observer_first();
    scene.says_state(observer, reported_by_srvr(ServerMode::observer)).grants_session(observer);
    return scene;
}

/// The list in zoo.cfg is static, so /zookeeper/config has no client addresses: it does not tell
/// which member is which.
Scene observer_first_with_a_list() {
    auto scene = observer_first();
    auto list = membership_of(cluster::Membership::nobody, 4);
    list.servers.back().participant = false;
    scene.says_config(list);
    return scene;
}

State at_risk_without(Scene scene, const std::string& member) {
    scene.at(1s)
        .fails_session(member, Reason::refused)
        .fails_ruok(member, Reason::refused)
        .fails_state(member, Reason::refused);
    return state(scene, Tier::zookeeper, "QuorumAtRisk");
}

}  // namespace

TEST_CASE("the death of an observer puts no quorum at risk, and that of a voter does") {
    const auto scene = observer_first_with_a_list();
    CHECK(state(scene, Tier::zookeeper, "QuorumAtRisk") == State::holds);
    CHECK(at_risk_without(scene, observer) == State::holds);
    CHECK(at_risk_without(scene, "zk3") == State::violated);
}

TEST_CASE("where no list can be read, an observer is not counted as a voter") {
    const auto scene = observer_first();
    CHECK(state(scene, Tier::zookeeper, "EnsembleSizeUnsafe") == State::holds);
    CHECK(at_risk_without(scene, observer) == State::holds);
    CHECK(at_risk_without(scene, "zk3") == State::violated);
}

TEST_CASE("an observer that was down when the agent started is no voter") {
    auto scene = silent_observer_first();
    auto list = membership_of(cluster::Membership::nobody, 4);
    for (auto& server : list.servers) {
        server.address = "zk" + std::to_string(server.id) + ":2888:3888";
    }
    list.servers.back().participant = false;
    scene.says_config(list);
    CHECK(at_risk_without(scene, observer) == State::holds);
}

}  // namespace test_observers
