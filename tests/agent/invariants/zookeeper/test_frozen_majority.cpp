#include <fstream>
#include <regex>

#include "agent/invariants/judged.hpp"

namespace test_frozen_majority {

using namespace druidwatch;
using namespace druidwatch::test;
using cluster::ServerState;
using invariants::State;

namespace {

milliseconds milliseconds_in(const std::string& text) {
    return std::chrono::round<milliseconds>(std::chrono::duration<double>(std::stod(text)));
}

/// A new session that failed after `took`.
void tries_session(Scene& scene, const std::string& member, Reason reason, milliseconds took) {
    for (auto& asked : scene.view().zookeeper->members) {
        if (asked.node != Scene::node(member)) continue;
        asked.new_session.record({.asked = scene.instant() + -took,
                                  .answered = scene.instant(),
                                  .answer = std::unexpected(Failure{reason, {}, {}, {}})});
    }
}

}  // namespace

TEST_CASE("a new session shows a frozen majority ten seconds before mntr does") {
    // Since both followers were frozen, the capture has one line a second: the result of a new
    // session at the leader, and what `mntr` said. The frozen members grant no session either.
    std::ifstream file(DRUIDWATCH_FIXTURES "/zookeeper/session-handshake-as-quorum-probe.txt");
    const std::string text(std::istreambuf_iterator<char>(file), {});
    const std::regex line(
        R"(t=\+ *(\S+)s session: (\w+).* \((\S+)s\) \| mntr state=(\w+) synced=(\w+))");
    Scene scene;
    const auto frozen_at = scene.at(0s).all_is_well().now();
    int rounds_with_a_leader = 0;
    std::optional<Monotonic> fires;
    for (std::sregex_iterator found(text.begin(), text.end(), line), end; found != end; ++found) {
        const auto& part = *found;
        CAPTURE(part.str());
        const auto reason = part[2] == "TimeoutError" ? Reason::timed_out : Reason::closed;
        const bool leads = part[4] == "leader";
        scene.at(milliseconds_in(part[1]));
        tries_session(scene, "zk1", reason, milliseconds_in(part[3]));
        scene.says_imok("zk1").says_state("zk1",
                                          leads ? leader_state(std::stoi(part[5])) : ServerState{});
        for (const auto* frozen : {"zk2", "zk3"}) {
            tries_session(scene, frozen, Reason::timed_out, 1s);
            scene.fails_ruok(frozen, Reason::timed_out).fails_state(frozen, Reason::timed_out);
        }
        const auto verdict = judged(scene, Tier::zookeeper, "QuorumLost");
        REQUIRE(verdict.state == State::violated);
        if (!fires) fires = verdict.since.value().mono + verdict.hold.value();
        if (leads && std::stoi(part[5]) == 2) ++rounds_with_a_leader;
    }
    REQUIRE(fires);
    CHECK(*fires <= frozen_at + 3s);
    CHECK(rounds_with_a_leader == 9);  // for that long, mntr shows a healthy leader

    scene.at(40s).grants_session("zk1");
    CHECK(state(scene, Tier::zookeeper, "QuorumLost") == State::holds);
}

}  // namespace test_frozen_majority
