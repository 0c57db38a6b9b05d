#include "../judged.hpp"

namespace test_zookeeper_members {

using namespace druidwatch;
using namespace druidwatch::test;
using cluster::ServerMode;
using cluster::ServerState;
using invariants::State;

namespace {

invariants::Verdict zk(const Scene& scene, std::string_view name, const std::string& node) {
    return judged(scene, Tier::zookeeper, name, node);
}

ServerState busy(double outstanding, std::optional<double> sum = {}, std::optional<double> n = {}) {
    auto state = state_of(ServerMode::follower);
    state.outstanding_requests = outstanding;
    state.latency_sum = sum;
    state.latency_count = n;
    return state;
}

/// A leader that writes all the time; zk3's log stands still from the beginning.
Scene zk3_stands_still_for(seconds how_long) {
    auto scene = healthy();
    for (auto when = 1s; when <= how_long; ++when) {
        const auto zxid = 0x100000001 + static_cast<std::uint64_t>(when.count());
        scene.at(when).again();
        scene.says_zxid("zk1", zxid).says_zxid("zk2", zxid - 1).says_zxid("zk3", 0x100000001);
    }
    return scene;
}

}  // namespace

TEST_CASE("a member that was removed is named, with the memberships as evidence") {
    auto scene = healthy();
    for (const auto* member : {"zk1", "zk2", "zk3"}) {
        auto membership = membership_of(member[2] - '0', 3);
        membership.servers.erase(membership.servers.begin());
        scene.says_membership(member, membership);
    }
    const auto verdict = zk(scene, "MemberRemoved", "zk1");
    CHECK(verdict.state == State::violated);
    CHECK(std::ranges::any_of(verdict.evidence, [](const auto& witness) {
        return witness.said == "conf: server 1 of 2 and 3";
    }));
    CHECK(zk(scene, "MemberRemoved", "zk2").state == State::holds);
    CHECK(zk(scene, "MemberForeign", "zk1").state == State::holds);
    // Its leader does not accept it any more.
    for (const auto when : {1s, 2s}) {
        scene.at(when).again().says_imok("zk1").fails_session("zk1", Reason::closed);
        scene.says_state("zk1", state_of(ServerMode::not_serving));
        scene.says_state("zk2", leader_state(1));
    }
    CHECK(zk(scene, "MemberNotServing", "zk1").state == State::holds);
    CHECK(zk(scene, "MemberRemoved", "zk1").state == State::violated);
}

TEST_CASE("the old address of a replaced member was removed, and no voter is missing") {
    Scene scene;
    for (const auto when : {0s, 1s}) {
        scene.at(when).fails_session("zk3", Reason::refused).fails_ruok("zk3", Reason::refused);
        scene.fails_state("zk3", Reason::refused);
        for (const auto* member : {"zk1", "zk2"}) {
            auto membership = membership_of(member[2] - '0', 3);
            membership.version = 0;
            for (auto& server : membership.servers) {
                server.address = "zk" + std::to_string(server.id == 3 ? 4 : server.id) + ":1:2";
            }
            scene.grants_session(member).says_imok(member).says_membership(member, membership);
            scene.says_state(member, state_of(ServerMode::follower));
        }
        scene.says_state("zk1", leader_state(2));
    }
    CHECK(zk(scene, "QuorumAtRisk", "").state == State::holds);
    CHECK(zk(scene, "MemberDown", "zk3").state == State::holds);
    const auto removed = zk(scene, "MemberRemoved", "zk3");
    CHECK(removed.state == State::violated);
    CHECK(removed.text.contains("remove it from `ensemble`"));
}

TEST_CASE("a replaced member that answered only srvr was removed, and no voter is missing") {
    Scene scene;
    const auto look = [&](milliseconds when, const std::string& third) {
        scene.at(when);
        for (const auto* member : {"zk1", "zk2", "zk3"}) {
            auto state = state_of(member[2] == '1' ? ServerMode::leader : ServerMode::follower);
            state.told_by = "srvr";
            scene.grants_session(member).says_imok(member).says_state(member, state);
        }
        auto list = membership_of(cluster::Membership::nobody, 3);
        list.version = 0;
        for (auto& server : list.servers) {
            server.address = (server.id == 3 ? third : "zk" + std::to_string(server.id)) + ":1:2";
        }
        scene.says_config(list);
    };
    look(0s, "zk3");
    CHECK(zk(scene, "QuorumAtRisk", "").state == State::holds);
    look(20s, "new");
    for (const auto when : {20s, 21s}) {
        scene.at(when).fails_session("zk3", Reason::refused).fails_ruok("zk3", Reason::refused);
        scene.fails_state("zk3", Reason::refused);
    }
    CHECK(zk(scene, "QuorumAtRisk", "").state == State::holds);
    CHECK(zk(scene, "MemberDown", "zk3").state == State::holds);
    CHECK(zk(scene, "MemberRemoved", "zk3").state == State::violated);
}

TEST_CASE("a member that the list names by another host is down, not removed, when it dies") {
    Scene scene;
    const auto all_answer = [&](seconds when, const std::string& third) {
        auto list = membership_of(cluster::Membership::nobody, 3);
        list.version = 0;
        for (auto& server : list.servers) {
            server.address = (server.id == 3 ? third : "zk" + std::to_string(server.id)) + ":1:2";
        }
        scene.at(when).says_config(list);
        for (const auto* member : {"zk1", "zk2", "zk3"}) {
            auto state = state_of(member[2] == '1' ? ServerMode::leader : ServerMode::follower);
            state.told_by = "srvr";
            scene.grants_session(member).says_imok(member).says_state(member, state);
        }
    };
    const auto zk3_refuses = [&](seconds when) {
        scene.at(when).grants_session("zk1").grants_session("zk2");
        scene.fails_session("zk3", Reason::refused).fails_ruok("zk3", Reason::refused);
        scene.fails_state("zk3", Reason::refused);
    };
    all_answer(0s, "rack7-b");
    for (const auto when : {5s, 6s}) zk3_refuses(when);
    CHECK(zk(scene, "MemberRemoved", "zk3").state != State::violated);
    CHECK(zk(scene, "MemberDown", "zk3").state == State::violated);
    CHECK(zk(scene, "QuorumAtRisk", "").state == State::violated);
    // Another host has its place now.
    all_answer(10s, "rack7-b");
    auto list = membership_of(cluster::Membership::nobody, 3);
    list.version = 0;
    for (auto& server : list.servers) {
        server.address = (server.id == 3 ? "rack9-a" : "zk" + std::to_string(server.id)) + ":1:2";
    }
    for (const auto when : {15s, 16s}) zk3_refuses(when);
    scene.says_config(list);
    CHECK(zk(scene, "MemberRemoved", "zk3").state == State::violated);
    CHECK(zk(scene, "MemberDown", "zk3").state == State::holds);
}

TEST_CASE("a lost observer is down, although the leader counts its followers") {
    auto scene = healthy();
    const auto look = [&](milliseconds at) {
        scene.at(at).again();
        for (const auto* member : {"zk1", "zk2", "zk3"}) {
            auto membership = membership_of(member[2] - '0', 3);
            membership.servers.back().participant = false;
            scene.says_membership(member, membership);
        }
        scene.says_state("zk1", leader_state(1));
        scene.fails_session("zk3", Reason::timed_out).fails_ruok("zk3", Reason::timed_out);
        scene.fails_state("zk3", Reason::timed_out);
        return zk(scene, "MemberDown", "zk3").state;
    };
    scene.says_state("zk3", state_of(ServerMode::observer));
    CHECK(look(10s) == State::unknown);
    CHECK(look(75s) == State::violated);
}

TEST_CASE("a follower may be less than two ticks behind") {
    CHECK(zk(zk3_stands_still_for(4s), "LearnersOutOfSync", "zk3").state == State::holds);
}

TEST_CASE("a new leader's zxid counts only once it has written in its epoch") {
    auto scene = healthy();
    for (auto when = 1s; when <= 60s; ++when) {
        scene.at(when).again().says_zxid("zk1", 0x200000000);
    }
    CHECK(zk(scene, "LearnersOutOfSync", "zk3").state == State::holds);
}

TEST_CASE("what a member does not tell stays reported while the member is silent") {
    auto scene = healthy();
    auto follows = state_of(ServerMode::follower);
    follows.told_by = "srvr";
    scene.at(1s).says_state("zk3", follows);
    for (auto when = 10s; when <= 600s; when += 10s) {
        scene.at(when).again().fails_session("zk3", Reason::timed_out);
        scene.fails_ruok("zk3", Reason::timed_out).fails_state("zk3", Reason::timed_out);
        const auto verdict = judged(scene, Tier::agent, "TargetUnknown", "zk3");
        REQUIRE(verdict.state == State::violated);
        REQUIRE(verdict.text.contains("4lw.commands.whitelist"));
    }
}

TEST_CASE("a silent member that leads the others is never down") {
    auto scene = healthy();
    for (const auto when : {10s, 75s, 200s}) {
        scene.at(when).again().says_state("zk2", state_of(cluster::ServerMode::follower));
        scene.says_state("zk3", state_of(cluster::ServerMode::follower));
        scene.fails_session("zk1", Reason::timed_out).fails_ruok("zk1", Reason::timed_out);
        scene.fails_state("zk1", Reason::timed_out);
    }
    CHECK(zk(scene, "MemberDown", "zk1").state == State::unknown);
    CHECK(zk(scene, "QuorumAtRisk", "").state == State::unknown);
}

TEST_CASE("without a held session, it is unknown how far a member is behind") {
    auto scene = healthy();
    scene.at(11s).grants_session("zk1").grants_session("zk3");
    scene.says_state("zk1", leader_state(2)).says_zxid("zk1", 0x100000002);
    CHECK(zk(scene, "LearnersOutOfSync", "zk3").state == State::unknown);
}

TEST_CASE("a longer syncLimit makes the hold of LearnersOutOfSync longer") {
    auto scene = zk3_stands_still_for(20s);
    auto membership = membership_of(1, 3);
    membership.sync_limit = 10;
    scene.says_membership("zk1", membership);
    CHECK(zk(scene, "LearnersOutOfSync", "zk3").hold == 60s);
}

TEST_CASE("the latency is the mean since the last poll, not since the member's start") {
    auto scene = healthy();
    scene.at(1s).says_state("zk2", busy(0, 1'000'000, 1'000));
    CHECK(zk(scene, "RequestsBacklogged", "zk2").state == State::holds);
    scene.at(2s).says_state("zk2", busy(0, 1'000'050, 1'050));
    CHECK(zk(scene, "RequestsBacklogged", "zk2").state == State::holds);
    scene.at(3s).says_state("zk2", busy(0, 1'000'100, 1'100));
    CHECK(zk(scene, "RequestsBacklogged", "zk2").state == State::holds);
}

TEST_CASE("one slow update is no backlog, but two slow intervals in a row are") {
    auto scene = healthy();
    const auto state_after = [&](seconds at, double latency_sum, double updates) {
        scene.at(at).says_state("zk2", busy(0, latency_sum, updates));
        return zk(scene, "RequestsBacklogged", "zk2").state;
    };
    CHECK(state_after(1s, 1'000, 1'000) == State::holds);
    CHECK(state_after(2s, 1'127, 1'001) == State::holds);
    CHECK(state_after(3s, 1'130, 1'002) == State::holds);
    CHECK(state_after(4s, 2'530, 1'012) == State::holds);
    CHECK(state_after(5s, 3'930, 1'022) == State::violated);
    CHECK(state_after(6s, 3'940, 1'032) == State::holds);
}

TEST_CASE("there is no latency if the counters started again") {
    auto scene = healthy();
    scene.at(500ms).says_state("zk2", busy(0, 1'000, 90));
    scene.at(1s).says_state("zk2", busy(0, 5'000, 100));
    scene.at(2s).says_state("zk2", busy(0, 400, 90));
    CHECK(zk(scene, "RequestsBacklogged", "zk2").state == State::holds);
}

TEST_CASE("SessionUnusable is unknown if the member never said that it serves") {
    Scene scene;
    scene.at(0s).grants_session("zk1").says_state("zk1", leader_state(2));
    for (const auto when : {1s, 2s}) scene.at(when).fails_session("zk2", Reason::tls);
    CHECK(zk(scene, "SessionUnusable", "zk2").state == State::unknown);
}

TEST_CASE("a leader with leaderServes=no does not count as a missing voter") {
    auto scene = healthy();
    for (const auto when : {1s, 2s}) {
        scene.at(when).again();
        scene.says_imok("zk1").fails_session("zk1", Reason::closed);
        scene.says_state("zk1", state_of(ServerMode::not_serving));
    }
    CHECK(zk(scene, "QuorumAtRisk", "").state == State::unknown);

    auto state = leader_state(2);
    state.told_by = "AdminServer";
    scene.says_state("zk1", state);
    CHECK(zk(scene, "QuorumAtRisk", "").state == State::holds);
    CHECK(zk(scene, "SessionUnusable", "zk1").state == State::holds);
    // Where words are turned away, too, it is no setting.
    scene.fails_ruok("zk1", Reason::closed);
    scene.says_state("zk1", state);
    CHECK(zk(scene, "SessionUnusable", "zk1").state == State::violated);
}

TEST_CASE("with a leader that may have leaderServes=no, one dead voter puts the quorum at risk") {
    auto scene = healthy();
    for (const auto when : {1s, 2s}) {
        scene.at(when).again();
        scene.says_imok("zk1").fails_session("zk1", Reason::closed);
        scene.says_state("zk1", state_of(ServerMode::not_serving));
    }
    CHECK(zk(scene, "MemberNotServing", "zk1").state == State::unknown);
    const auto reported = judged(scene, Tier::agent, "TargetUnknown", "zk1");
    CHECK(reported.state == State::violated);
    CHECK(reported.text.contains("leaderServes=no"));
    scene.fails_session("zk3", Reason::refused).fails_ruok("zk3", Reason::refused);
    scene.fails_state("zk3", Reason::refused);
    const auto at_risk = zk(scene, "QuorumAtRisk", "");
    CHECK(at_risk.state == State::violated);
    CHECK(at_risk.text.starts_with("Without zk3:2181, "));
}

TEST_CASE("a member is unusable if it answers words but no request for a session") {
    auto scene = healthy();
    const auto look = [&](seconds when) {
        scene.at(when).again().fails_session("zk3", Reason::timed_out);
        return zk(scene, "SessionUnusable", "zk3").state;
    };
    for (auto when = 1s; when < 15s; ++when) CHECK(look(when) == State::holds);
    CHECK(look(15s) == State::violated);
    CHECK(zk(scene, "MemberDown", "zk3").state == State::holds);
    CHECK(zk(scene, "QuorumAtRisk", "").state == State::unknown);  // the leader counts it
    // If others are silent now and then, the whole ensemble may write slowly.
    scene.at(16s).fails_session("zk1", Reason::timed_out).fails_session("zk2", Reason::timed_out);
    scene.at(17s).grants_session("zk1").grants_session("zk2");
    CHECK(zk(scene, "SessionUnusable", "zk3").state == State::unknown);
}

TEST_CASE("the time in which no member granted sessions does not count for SessionUnusable") {
    auto scene = healthy();
    for (auto when = 1s; when <= 10s; ++when) {
        scene.at(when).again();
        for (const auto* member : {"zk1", "zk2", "zk3"})
            scene.fails_session(member, Reason::timed_out);
    }
    const auto look = [&](seconds when) {
        scene.at(when).again().grants_session("zk1").grants_session("zk2");
        return zk(scene.fails_session("zk3", Reason::timed_out), "SessionUnusable", "zk3").state;
    };
    for (auto when = 11s; when < 24s; ++when) CHECK(look(when) != State::violated);
    CHECK(look(25s) == State::violated);
    CHECK(zk(scene, "SessionUnusable", "zk3").since.value().mono >= scene.now() - 15s);
}

TEST_CASE("the time in which a member was frozen or down does not count for SessionUnusable") {
    const auto reason = GENERATE(Reason::timed_out, Reason::refused);
    auto scene = healthy();
    for (auto when = 1s; when <= 30s; ++when) {
        scene.at(when).again().fails_session("zk3", reason).fails_ruok("zk3", reason);
    }
    const auto look = [&](seconds when) {
        scene.at(when).again().says_imok("zk3").fails_session("zk3", Reason::timed_out);
        return zk(scene, "SessionUnusable", "zk3").state;
    };
    for (auto when = 31s; when < 44s; ++when) CHECK(look(when) == State::holds);
    CHECK(look(45s) == State::violated);
}

TEST_CASE("a read-only member that rejects sessions has no quorum, or does not serve beside one") {
    auto scene = healthy();
    const auto reads_only = [&](const char* member, seconds when) {
        scene.at(when).says_imok(member).fails_session(member, Reason::closed);
        scene.says_state(member, state_of(ServerMode::read_only));
    };
    for (const auto when : {1s, 2s}) {
        scene.at(when).again();
        reads_only("zk3", when);
    }
    CHECK(zk(scene, "MemberNotServing", "zk3").state == State::violated);
    CHECK(zk(scene, "SessionUnusable", "zk3").state == State::holds);
    for (const auto when : {3s, 4s}) {
        for (const auto* dead : {"zk1", "zk2"}) {
            scene.at(when).fails_session(dead, Reason::refused).fails_ruok(dead, Reason::refused);
        }
        reads_only("zk3", when);
    }
    CHECK(zk(scene, "QuorumLost", "").state == State::violated);
}

TEST_CASE("what a member said before it closed every connection does not count") {
    auto scene = healthy();
    for (const auto when : {20s, 21s}) {
        scene.at(when).grants_session("zk1").grants_session("zk2");
        scene.says_state("zk1", leader_state(1));
        scene.fails_session("zk3", Reason::closed).fails_ruok("zk3", Reason::closed);
        scene.fails_state("zk3", Reason::closed);
    }
    CHECK(zk(scene, "SessionUnusable", "zk3").state == State::unknown);
    // The held session answers pings, so the member serves and has too many connections.
    scene.says_zxid("zk3", 0x100000001);
    CHECK(zk(scene, "SessionUnusable", "zk3").state == State::violated);
}

TEST_CASE("a member that grants only read-only sessions does not serve") {
    auto scene = healthy();
    for (const auto when : {1s, 2s}) {
        scene.at(when).again().says_state("zk1", leader_state(1));
        scene.says_imok("zk3").says_state("zk3", state_of(ServerMode::read_only));
        scene.view().zookeeper->members[2].new_session.record(
            scene.answer(cluster::NewSession{.read_only = true}));
    }
    CHECK(zk(scene, "MemberNotServing", "zk3").state == State::violated);
}

TEST_CASE("the time in which a member had no address does not count for SessionUnusable") {
    auto scene = healthy();
    for (auto when = 1s; when <= 20s; ++when) {
        scene.at(when).again().fails_session("zk3", Reason::unreachable);
        scene.fails_ruok("zk3", Reason::unreachable);
    }
    for (auto when = 21s; when <= 23s; ++when) {
        scene.at(when).again().says_imok("zk3").fails_session("zk3", Reason::timed_out);
    }
    CHECK(zk(scene, "SessionUnusable", "zk3").state == State::holds);
}

}  // namespace test_zookeeper_members
