#include "agent/invariants/judged.hpp"
#include "cluster/peer_reach.hpp"

namespace test_peers {

using namespace druidwatch;
using namespace druidwatch::test;
using invariants::State;

namespace {

/// A second later a peer says that all of these have just answered it.
Scene& peer_reaches(Scene& scene, const std::vector<std::string>& names) {
    cluster::PeerReach reach;
    for (const auto& name : names) reach[Scene::node(name)] = 10ms;
    record_peer_report(scene.view(), "watch2:19105", reach, scene.instant());
    return scene;
}

void check_path(const Scene& scene, Tier tier, std::string_view name, const std::string& node) {
    CAPTURE(tier, node);
    const auto verdict = judged(scene, tier, name, node);
    CHECK(verdict.state == State::holds);
    CHECK(verdict.text.contains("watch2:19105 can"));
    REQUIRE(!verdict.evidence.empty());
    CHECK(verdict.evidence.back().who == "watch2:19105");
    const auto path = judged(scene, Tier::agent, "TargetUnknown", node);
    CHECK(path.state == State::violated);
    CHECK(path.text.contains("The network is broken"));
}

}  // namespace

TEST_CASE("a silent member that its leader does not count is not down if a peer reaches it") {
    auto scene = healthy();
    scene.at(1s).fails_session("zk2", Reason::timed_out).fails_ruok("zk2", Reason::timed_out);
    scene.says_state("zk1", leader_state(1));
    CHECK(state(scene, Tier::zookeeper, "MemberDown", "zk2") == State::violated);
    peer_reaches(scene.at(2s), {"zk2"});
    check_path(scene, Tier::zookeeper, "MemberDown", "zk2");
}

TEST_CASE("a cluster that only a peer reaches is not out of reach, and one warning tells it") {
    Scene scene;
    scene.view().metadata.reset();
    scene.view().druid.reset();
    for (const char* name : {"zk1", "zk2", "zk3"}) {
        scene.fails_session(name, Reason::timed_out).fails_ruok(name, Reason::timed_out);
        scene.fails_state(name, Reason::timed_out);
    }
    CHECK(!judged(scene, Tier::cluster, "Unreachable").text.contains("watch2"));
    peer_reaches(scene.at(1s), {"zk3"});
    const auto verdict = judged(scene, Tier::cluster, "Unreachable");
    CHECK(verdict.state == State::unknown);
    CHECK(verdict.text.contains("watch2:19105 reaches it"));
    const auto paths = verdicts_of(*invariants::find({Tier::agent, "TargetUnknown"}), scene);
    CHECK(std::ranges::count(paths, State::violated, &invariants::Verdict::state) == 1);
    CHECK(paths.front().text == verdict.text);
    // The peer's word counts for 15 s.
    scene.at(17s).fails_session("zk1", Reason::timed_out);
    CHECK(state(scene, Tier::cluster, "Unreachable") == State::violated);
}

}  // namespace test_peers
