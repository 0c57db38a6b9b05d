#include <functional>

#include "../judged.hpp"
#include "analysis/zookeeper/ensemble.hpp"
#include "cluster/all_checks.hpp"

namespace test_zookeeper {

using namespace druidwatch;
using namespace druidwatch::test;
using cluster::ServerMode;
using invariants::State;

namespace {

State zk(const Scene& scene, std::string_view name, const std::string& node = {}) {
    return state(scene, Tier::zookeeper, name, node);
}

/// Two members frozen: their kernel accepts, nobody answers; the survivor still calls itself
/// leader.
Scene two_frozen() {
    auto scene = healthy();
    for (const auto when : {1s, 2s}) {
        scene.at(when);
        for (const auto* member : {"zk1", "zk2", "zk3"})
            scene.fails_session(member, Reason::timed_out);
        for (const auto* member : {"zk2", "zk3"})
            scene.fails_ruok(member, Reason::timed_out).fails_state(member, Reason::timed_out);
        scene.says_imok("zk1").says_state("zk1", leader_state(2));
    }
    return scene;
}

cluster::Membership list_of(const char* member, int voters, std::uint64_t version) {
    auto list = membership_of(member[2] - '0', voters);
    list.version = version;
    for (auto& server : list.servers) {
        server.address = "zk" + std::to_string(server.id) + ":2888:3888";
    }
    return list;
}

/// What a member of another ensemble tells.
cluster::Membership list_of_others(const char* member) {
    auto list = list_of(member, 3, 0);
    for (auto& server : list.servers) server.address = "other:2888:3888";
    return list;
}

/// The verdict that is about no single member; nullopt if there is none.
std::optional<invariants::Verdict> of_the_ensemble(const Scene& scene, std::string_view name) {
    const auto verdicts = verdicts_of(*invariants::find({Tier::zookeeper, name}), scene);
    const auto found =
        std::ranges::find(verdicts, cluster::whole_ensemble, &invariants::Verdict::node);
    return found == verdicts.end() ? std::nullopt : std::optional(*found);
}

void answers_nothing(Scene& scene, const char* member, Reason reason) {
    scene.fails_session(member, reason).fails_ruok(member, reason).fails_state(member, reason);
}

}  // namespace

namespace {

/// For 20 s no member grants a session, all say that they lead or follow, and zk1 tells this zxid.
Scene slow_writes(const std::function<std::uint64_t(seconds)>& zxid_at) {
    auto scene = healthy();
    for (auto when = 1s; when <= 20s; ++when) {
        scene.at(when).says_state("zk1", leader_state(2)).says_zxid("zk1", zxid_at(when));
        for (const auto* member : {"zk1", "zk2", "zk3"})
            scene.fails_session(member, Reason::timed_out).says_imok(member);
        for (const auto* member : {"zk2", "zk3"})
            scene.says_state(member, state_of(ServerMode::follower));
    }
    return scene;
}

}  // namespace

TEST_CASE("an ensemble that writes slowly has a quorum as long as its leader's log grows") {
    constexpr std::uint64_t first = 0x100000001;
    const auto grows = [](seconds when) { return first + static_cast<std::uint64_t>(when / 1s); };
    auto slow = slow_writes(grows);
    CHECK(zk(slow, "QuorumLost") == State::holds);
    CHECK(zk(slow, "QuorumAtRisk") == State::holds);
    CHECK(zk(slow, "SessionUnusable", "zk2") != State::violated);
    CHECK(zk(slow_writes([](seconds) { return first; }), "QuorumLost") == State::violated);

    // The disks stop.
    slow.at(23s).says_state("zk1", leader_state(2)).says_zxid("zk1", grows(20s));
    for (const auto* member : {"zk1", "zk2", "zk3"})
        slow.fails_session(member, Reason::timed_out).says_imok(member);
    const auto stopped = judged(slow, Tier::zookeeper, "QuorumLost");
    CHECK(stopped.state == State::violated);
    CHECK(stopped.text.starts_with("ZooKeeper has written nothing for 3 s"));
    CHECK(stopped.since->mono == slow.now() - 3s);
}

TEST_CASE("after slow updates, a longer pause between two commits is no lost quorum") {
    const auto hold_after_update_of = [](double latency) {
        auto scene = slow_writes([](seconds) { return 0x100000001U; });
        auto state = leader_state(2);
        for (const int count : {1, 2}) {
            state.latency_count = count;
            state.latency_sum = count * latency;
            scene.says_state("zk1", state);
        }
        return judged(scene, Tier::zookeeper, "QuorumLost").hold;
    };
    CHECK(hold_after_update_of(2) == 3s);
    CHECK(hold_after_update_of(1800) == 9s);
}

TEST_CASE("what the leader wrote before all sessions failed proves no quorum") {
    auto scene = healthy();
    scene.at(1s).says_zxid("zk1", 0x100000002);
    for (const auto when : {1s, 2s}) {
        scene.at(when);
        for (const auto* member : {"zk1", "zk2", "zk3"})
            scene.fails_session(member, Reason::timed_out).says_imok(member);
    }
    CHECK(zk(scene, "QuorumLost") == State::violated);
}

TEST_CASE("one round of failed sessions may be an election") {
    auto scene = healthy();
    const auto nobody_serves = [&] {
        for (const auto* member : {"zk1", "zk2", "zk3"}) {
            scene.fails_session(member, Reason::closed).says_imok(member);
            scene.says_state(member, state_of(ServerMode::not_serving));
        }
    };
    scene.at(1s);
    nobody_serves();
    CHECK(zk(scene, "QuorumLost") == State::unknown);
    scene.at(2s);
    nobody_serves();
    const auto verdict = judged(scene, Tier::zookeeper, "QuorumLost");
    CHECK(verdict.state == State::violated);
    // A new leader of a large tree writes a snapshot before it serves.
    CHECK(
        verdict.text ==
        "No member grants a new session: there is no quorum, or its new leader is not ready yet.");
    CHECK(verdict.since->mono == scene.now() - 1001ms);
}

TEST_CASE("one granted session proves the quorum") {
    auto scene = two_frozen();
    scene.at(3s).grants_session("zk1");
    CHECK(zk(scene, "QuorumLost") == State::holds);
}

TEST_CASE("a read-only session proves no quorum") {
    auto scene = two_frozen();
    scene.view().zookeeper->members[0].new_session.record(
        {.asked = scene.instant(),
         .answered = scene.instant(),
         .answer = cluster::NewSession{.read_only = true}});
    CHECK(zk(scene, "QuorumLost") != State::holds);
}

TEST_CASE("a member that is silent only to us votes if the leader must have noticed its loss") {
    auto scene = healthy();
    const auto look = [&](seconds when) {
        scene.at(when - 1s).again().at(when).says_state("zk1", leader_state(2));
        answers_nothing(scene, "zk3", Reason::timed_out);
        return zk(scene, "QuorumAtRisk");
    };
    for (const auto when : {10s, 20s}) CHECK(look(when) == State::unknown);
    CHECK(look(30s) == State::holds);
    answers_nothing(scene.at(31s), "zk3", Reason::timed_out);
    const auto verdict = judged(scene, Tier::zookeeper, "MemberDown", "zk3");
    CHECK(verdict.state == State::unknown);
    CHECK(verdict.text ==
          "zk3:2181 does not answer this agent, but its leader counts it. A firewall, or another "
          "client port?");
    CHECK(judged(scene, Tier::agent, "TargetUnknown", "zk3").text == verdict.text);
}

TEST_CASE("a member that does not serve may be the leader if no other member leads") {
    auto scene = healthy();
    scene.at(1s)
        .says_imok("zk1")
        .says_state("zk1", state_of(ServerMode::not_serving))
        .fails_session("zk1", Reason::closed);
    CHECK(zk(scene, "MemberNotServing", "zk1") == State::unknown);
}

TEST_CASE("one silence that is longer than an election counts as two rounds") {
    auto scene = healthy();
    auto& members = scene.at(1s).view().zookeeper->members;
    const auto answered = scene.instant();
    for (auto& member : members) {
        member.new_session.record(
            {.asked = answered + -1250ms,
             .answered = answered,
             .answer = std::unexpected(Failure{Reason::timed_out, {}, {}, {}})});
    }
    scene.says_imok("zk1");
    const auto verdict = judged(scene, Tier::zookeeper, "QuorumLost");
    CHECK(verdict.state == State::violated);
    CHECK(verdict.since->mono == answered.mono - 1250ms);
}

TEST_CASE("sessions that fail by TLS, login or a closed connection do not prove a lost quorum") {
    for (const auto reason : {Reason::tls, Reason::authentication, Reason::closed}) {
        auto scene = healthy();
        for (const auto when : {40s, 41s, 42s}) {
            scene.at(when);
            for (const auto* member : {"zk1", "zk2", "zk3"}) {
                scene.fails_session(member, reason).fails_ruok(member, reason);
                scene.fails_state(member, reason);
            }
        }
        CAPTURE(name_of(reason));
        CHECK(zk(scene, "QuorumLost") == State::unknown);
        CHECK(zk(scene, "MemberDown", "zk1") == State::unknown);
    }
}

TEST_CASE("the other members can prove a lost quorum without an undecided one") {
    const auto look = [](Reason of_others) {
        auto scene = healthy();
        for (const auto when : {40s, 41s}) {
            scene.at(when).fails_session("zk1", Reason::tls).fails_ruok("zk1", Reason::tls);
            scene.fails_state("zk1", Reason::tls);
            for (const auto* member : {"zk2", "zk3"}) {
                scene.fails_session(member, of_others).fails_ruok(member, of_others);
                scene.fails_state(member, of_others);
                if (of_others != Reason::closed) continue;
                scene.says_imok(member).says_state(member, state_of(ServerMode::not_serving));
            }
        }
        return zk(scene, "QuorumLost");
    };
    CHECK(look(Reason::closed) == State::violated);
    CHECK(look(Reason::refused) == State::violated);
    // Perhaps only the agent does not hear them.
    CHECK(look(Reason::timed_out) == State::unknown);
}

TEST_CASE("members that are not configured here may have a quorum without the others") {
    const auto of = [](int voters) {
        auto scene = healthy();
        for (const auto when : {1s, 2s}) {
            scene.at(when);
            for (const auto* member : {"zk1", "zk2", "zk3"}) {
                scene.says_membership(member, membership_of(member[2] - '0', voters));
                scene.fails_session(member, Reason::closed).says_imok(member);
                scene.says_state(member, state_of(ServerMode::not_serving));
            }
        }
        return zk(scene, "QuorumLost");
    };
    CHECK(of(5) == State::violated);
    CHECK(of(7) == State::unknown);
}

TEST_CASE("members that serve read-only have lost their quorum") {
    auto scene = healthy();
    for (const auto when : {40s, 41s}) {
        scene.at(when);
        for (const auto* member : {"zk1", "zk3"}) {
            scene.fails_session(member, Reason::refused).fails_ruok(member, Reason::refused);
            scene.fails_state(member, Reason::refused);
        }
        scene.says_imok("zk2").says_state("zk2", state_of(ServerMode::read_only));
        scene.view().zookeeper->members[1].new_session.record(
            {.asked = scene.instant(),
             .answered = scene.instant(),
             .answer = cluster::NewSession{.read_only = true}});
    }
    CHECK(zk(scene, "QuorumLost") == State::violated);
}

TEST_CASE("a session on a standalone server does not prove the ensemble's quorum") {
    auto scene = two_frozen();
    scene.at(3s).grants_session("zk2").says_state("zk2", state_of(ServerMode::standalone));
    CHECK(zk(scene, "QuorumLost") == State::violated);
}

TEST_CASE("two members of one ensemble both lead only if each counts a majority") {
    auto scene = healthy();
    scene.at(1s).says_state("zk2", leader_state(0));
    CHECK(zk(scene, "MultipleLeaders") == State::holds);
    scene.at(2s).says_state("zk2", leader_state(1));
    const auto verdict = judged(scene, Tier::zookeeper, "MultipleLeaders");
    CHECK(verdict.state == State::violated);
    CHECK(verdict.hold == 14s);
}

TEST_CASE("with weights, a leader counts if it grants sessions") {
    auto scene = healthy();
    for (const auto* member : {"zk1", "zk2", "zk3"}) {
        auto membership = membership_of(member[2] - '0', 3);
        membership.servers.back().weight = 3;
        scene.says_membership(member, membership);
    }
    scene.says_config(cluster::Membership{});
    // zk3 is a quorum by itself, and zk1 has not noticed yet that it is none.
    const auto both_lead = [&](seconds when) {
        scene.at(when).says_state("zk1", leader_state(1)).says_state("zk3", leader_state(0));
    };
    scene.at(1s).fails_session("zk1", Reason::timed_out);
    both_lead(1s);
    CHECK(zk(scene, "MultipleLeaders") == State::holds);
    scene.grants_session("zk1").grants_session("zk3");
    both_lead(2s);
    CHECK(zk(scene, "MultipleLeaders") == State::violated);
}

TEST_CASE("if only srvr tells of two leaders, both must grant sessions") {
    auto scene = healthy();
    const auto both_lead = [&](seconds when) {
        auto leads = state_of(ServerMode::leader);
        leads.told_by = "srvr";
        scene.at(when).says_state("zk1", leads).says_state("zk2", leads);
    };
    both_lead(1s);
    CHECK(zk(scene, "MultipleLeaders") == State::violated);
    scene.at(2s).fails_session("zk1", Reason::timed_out);
    both_lead(2s);
    CHECK(zk(scene, "MultipleLeaders") == State::holds);
}

TEST_CASE("followers that do not vote are no majority") {
    auto scene = healthy();
    auto state = leader_state(1);
    state.synced_non_voting_followers = 1;
    scene.at(1s).says_state("zk2", state);
    CHECK(zk(scene, "MultipleLeaders") == State::holds);
}

TEST_CASE("MultipleLeaders is unknown while a member does not tell its mode") {
    auto scene = healthy();
    scene.at(1s).fails_state("zk3", Reason::timed_out).fails_session("zk3", Reason::timed_out);
    scene.fails_ruok("zk3", Reason::timed_out);
    CHECK(zk(scene, "MultipleLeaders") == State::unknown);
}

TEST_CASE("fewer than three voters are unsafe, and so is an even number") {
    const auto of = [](int voters) {
        auto scene = healthy();
        for (const auto* member : {"zk1", "zk2", "zk3"}) {
            scene.says_membership(member, membership_of(member[2] - '0', voters));
        }
        scene.says_config(membership_of(cluster::Membership::nobody, voters));
        return judged(scene, Tier::zookeeper, "EnsembleSizeUnsafe").state;
    };
    CHECK(of(2) == State::violated);
    CHECK(of(3) == State::holds);
    CHECK(of(4) == State::violated);
    CHECK(of(5) == State::holds);
}

TEST_CASE("two voters with an oracle are safe until one is down") {
    auto scene = healthy();
    auto& view = *scene.view().zookeeper;
    view.members.pop_back();
    const auto two = [&](seconds when) {
        scene.at(when);
        for (const auto* member : {"zk1", "zk2"}) {
            scene.grants_session(member).says_membership(member, membership_of(member[2] - '0', 2));
        }
        scene.says_config(membership_of(cluster::Membership::nobody, 2));
    };
    two(1s);
    CHECK(zk(scene, "EnsembleSizeUnsafe") == State::violated);
    CHECK(zk(scene, "QuorumAtRisk") == State::violated);
    view.has_oracle = true;
    CHECK(zk(scene, "EnsembleSizeUnsafe") == State::holds);
    CHECK(zk(scene, "QuorumAtRisk") == State::holds);
    scene.at(2s).says_state("zk1", leader_state(0));
    scene.fails_session("zk2", Reason::refused).fails_ruok("zk2", Reason::refused);
    CHECK(zk(scene, "QuorumAtRisk") == State::violated);
}

TEST_CASE("an observer does not count as a voter") {
    auto scene = healthy();
    for (const auto* member : {"zk1", "zk2", "zk3"}) {
        auto membership = membership_of(member[2] - '0', 3);
        membership.servers.back().participant = false;
        scene.says_membership(member, membership);
    }
    CHECK(zk(scene, "EnsembleSizeUnsafe") == State::violated);
    CHECK(zk(scene, "QuorumAtRisk") == State::violated);
}

TEST_CASE("the members' own number of voters counts, not that of the configuration") {
    Scene scene;
    scene.at(0s);
    for (const auto* member : {"zk1", "zk2", "zk3"}) scene.grants_session(member).says_imok(member);
    auto leader = leader_state(3);
    leader.quorum_size = 4;
    scene.says_state("zk1", leader).says_state("zk2", state_of(ServerMode::follower));
    scene.says_state("zk3", state_of(ServerMode::follower));
    CHECK(zk(scene, "EnsembleSizeUnsafe") == State::violated);
    CHECK(zk(scene, "QuorumAtRisk") == State::holds);
}

TEST_CASE("voters that are not configured here are alive if the leader counts them") {
    auto scene = healthy();
    for (const auto* member : {"zk1", "zk2", "zk3"}) {
        scene.says_membership(member, membership_of(member[2] - '0', 5));
    }
    scene.says_state("zk1", leader_state(4));
    CHECK(zk(scene, "QuorumAtRisk") == State::holds);
    scene.at(1s).says_state("zk1", leader_state(2));
    CHECK(zk(scene, "QuorumAtRisk") == State::violated);
}

TEST_CASE("TargetUnknown names voters that are not configured here, and the remedy") {
    auto scene = healthy();
    const auto reported = [&] {
        for (const auto& verdict :
             verdicts_of(*invariants::find({Tier::agent, "TargetUnknown"}), scene)) {
            if (verdict.node == "ensemble" && verdict.state == State::violated) return verdict.text;
        }
        return std::string{};
    };
    CHECK(reported().empty());
    for (const auto* member : {"zk1", "zk2", "zk3"}) {
        scene.says_membership(member, membership_of(member[2] - '0', 5));
    }
    CHECK(reported() ==
          "ensemble can be watched only in part: 2 of its 5 voters are not in `ensemble`: write "
          "every member there, even if one name leads to several members.");
}

TEST_CASE("a longer tickTime makes the hold longer") {
    auto scene = two_frozen();
    auto membership = membership_of(1, 3);
    membership.tick_time = 4s;
    scene.says_membership("zk1", membership);
    CHECK(judged(scene, Tier::zookeeper, "QuorumLost").hold == 6s);
}

TEST_CASE("an imok from before the silence does not make the hold shorter") {
    auto scene = healthy();
    scene.at(3s).took(1250ms);
    for (const auto* member : {"zk1", "zk2", "zk3"}) scene.fails_session(member, Reason::timed_out);
    const auto nobody = judged(scene, Tier::zookeeper, "QuorumLost");
    CHECK(nobody.hold == 15s);
    // The survivor of a frozen majority is asked again. Its alert must not start anew.
    scene.at(3500ms).took(1ms).says_imok("zk1");
    CHECK(judged(scene, Tier::zookeeper, "QuorumLost").hold == 15s);  // the network may be back
    scene.at(4250ms).took(1250ms).fails_session("zk1", Reason::timed_out);
    const auto one_answers = judged(scene, Tier::zookeeper, "QuorumLost");
    CHECK(one_answers.hold == 3s);
    REQUIRE(nobody.since);
    CHECK(nobody.since->mono == one_answers.since->mono);
}

TEST_CASE("the first imok after a silence does not make the hold shorter") {
    auto scene = healthy();
    for (auto when = 3s; when <= 9s; ++when) {
        scene.at(when);
        for (const auto* member : {"zk1", "zk2", "zk3"}) {
            answers_nothing(scene, member, Reason::timed_out);
        }
    }
    scene.at(9200ms).says_imok("zk1");
    CHECK(judged(scene, Tier::zookeeper, "QuorumLost").hold == 15s);
    // A session that was asked for since then, and is silent, too, is no broken path.
    scene.at(10500ms).fails_session("zk1", Reason::timed_out);
    CHECK(judged(scene, Tier::zookeeper, "QuorumLost").hold == 3s);
}

TEST_CASE("leaders that tell no server list may be of one ensemble") {
    auto scene = healthy();
    for (const auto* member : {"zk1", "zk2", "zk3"}) {
        scene.says_membership(member, cluster::Membership{.server_id = member[2] - '0'});
    }
    scene.at(1s).says_state("zk2", leader_state(0));
    CHECK(zk(scene, "MultipleLeaders") == State::holds);
}

TEST_CASE("the old list of a dead member does not make it foreign") {
    auto scene = healthy();
    for (const auto* member : {"zk1", "zk2", "zk3"}) {
        scene.says_membership(member, list_of(member, 5, 0x100));
    }
    scene.at(60s).again();
    answers_nothing(scene, "zk2", Reason::refused);
    for (const auto* member : {"zk1", "zk3"}) {
        auto list = list_of(member, 5, 0x300);
        list.servers[3].address = "other:2888:3888";
        scene.says_membership(member, list);
    }
    CHECK(zk(scene, "MemberForeign", "zk2") != State::violated);
    // Nor is the only one that still answers.
    scene.at(61s);
    answers_nothing(scene, "zk3", Reason::refused);
    scene.says_membership("zk3", list_of("zk3", 5, 0x100));
    CHECK(zk(scene, "MemberForeign", "zk1") == State::holds);
    CHECK(zk(scene, "QuorumLost") == State::holds);
}

TEST_CASE("MemberForeign is unknown while the member does not answer") {
    auto scene = healthy();
    for (const auto* member : {"zk1", "zk3"}) scene.says_membership(member, list_of(member, 3, 0));
    scene.says_membership("zk2", list_of_others("zk2"));
    CHECK(zk(scene, "MemberForeign", "zk2") == State::violated);
    scene.at(1s);
    answers_nothing(scene, "zk2", Reason::refused);
    CHECK(zk(scene, "MemberForeign", "zk2") == State::unknown);
}

TEST_CASE("a foreign member that answers does not prove the ensemble's quorum") {
    auto scene = healthy();
    for (const auto* member : {"zk1", "zk2"}) scene.says_membership(member, list_of(member, 3, 0));
    scene.says_membership("zk3", list_of_others("zk3"));
    for (const auto when : {1s, 2s}) {
        scene.at(when).grants_session("zk3");
        for (const auto* member : {"zk1", "zk2"}) answers_nothing(scene, member, Reason::refused);
    }
    CHECK(zk(scene, "QuorumLost") == State::violated);
}

TEST_CASE("the count of a foreign leader says nothing about this ensemble") {
    auto scene = healthy();
    for (const auto* member : {"zk1", "zk3"}) scene.says_membership(member, list_of(member, 3, 0));
    scene.says_membership("zk2", list_of_others("zk2"));
    for (const auto when : {10s, 20s, 30s}) {
        scene.at(when).again().says_state("zk1", leader_state(0));
        scene.says_state("zk2", leader_state(2));
        answers_nothing(scene, "zk3", Reason::refused);
    }
    CHECK(zk(scene, "MemberForeign", "zk2") == State::violated);
    CHECK(zk(scene, "MemberDown", "zk3") == State::violated);
}

TEST_CASE("the lists of members that answer count, not the list of a dead one") {
    auto scene = healthy();
    scene.says_membership("zk1", list_of("zk1", 3, 0));
    scene.at(60s).again();
    answers_nothing(scene, "zk1", Reason::refused);
    for (const auto* member : {"zk2", "zk3"}) scene.says_membership(member, list_of(member, 5, 0));
    CHECK(zk(scene, "QuorumAtRisk") == State::unknown);
}

TEST_CASE("a voter that its leader still counts is not missing") {
    auto scene = healthy();
    for (const auto when : {10s, 20s, 30s}) {
        scene.at(when).again();  // zk1 leads, with 2 synced followers
        answers_nothing(scene, "zk3", Reason::refused);
    }
    answers_nothing(scene.at(31s), "zk3", Reason::refused);
    CHECK(zk(scene, "QuorumAtRisk") == State::holds);
    CHECK(zk(scene, "MultipleLeaders") == State::holds);
    const auto verdict = judged(scene, Tier::zookeeper, "MemberDown", "zk3");
    CHECK(verdict.state == State::unknown);
    CHECK(verdict.text ==
          "zk3:2181 refuses this agent, but its leader counts it. A firewall, or another client "
          "port?");
    const auto reported = judged(scene, Tier::agent, "TargetUnknown", "zk3");
    CHECK(reported.state == State::violated);
    CHECK(reported.text == verdict.text);
}

TEST_CASE("if the leader counts one of two members that we can't reach, the other one is down") {
    const auto two_fail = [](Reason reason, int synced_followers) {
        auto scene = healthy();
        for (const auto when : {10s, 20s, 30s}) {
            scene.at(when).again().says_state("zk1", leader_state(synced_followers));
            answers_nothing(scene, "zk2", reason);
            answers_nothing(scene, "zk3", reason);
        }
        for (const auto* member : {"zk2", "zk3"}) answers_nothing(scene.at(31s), member, reason);
        return scene;
    };
    const auto reason = GENERATE(Reason::refused, Reason::timed_out);
    const std::string fails = reason == Reason::refused ? "refuses" : "does not answer";
    const auto one_lives = two_fail(reason, 1);
    for (const auto* member : {"zk2", "zk3"}) {
        const auto verdict = judged(one_lives, Tier::zookeeper, "MemberDown", member);
        CHECK(verdict.state == State::unknown);
        CHECK(verdict.text == Scene::node(member) + " " + fails +
                                  " this agent. The leader counts some of the members that this "
                                  "agent can't reach, but does not say which.");
        CHECK(judged(one_lives, Tier::agent, "TargetUnknown", member).text == verdict.text);
    }
    const auto some = of_the_ensemble(one_lives, "MemberDown");
    REQUIRE(some);
    CHECK(some->state == State::violated);
    CHECK(some->text ==
          "One of zk2:2181 and zk3:2181 is down: they do not answer this agent, and their leader "
          "counts only 1 of them.");
    CHECK(some->evidence.size() == 3);
    CHECK(zk(one_lives, "MultipleLeaders") == State::holds);
    const auto at_risk = judged(one_lives, Tier::zookeeper, "QuorumAtRisk");
    CHECK(at_risk.state == State::violated);
    CHECK(at_risk.text == "If one more voter fails, ZooKeeper can lose its quorum: 2 of 3 vote.");

    const auto nobody_lives = two_fail(reason, 0);
    CHECK(zk(nobody_lives, "MemberDown", "zk2") == State::violated);
    CHECK(zk(nobody_lives, "MemberDown", "zk3") == State::violated);
    CHECK(!of_the_ensemble(nobody_lives, "MemberDown"));

    const auto both_live = two_fail(reason, 2);
    CHECK(!of_the_ensemble(both_live, "MemberDown"));
    CHECK(zk(both_live, "QuorumAtRisk") == State::holds);
}

TEST_CASE("a dead member stays down when another one dies, before the leader is asked again") {
    auto scene = healthy();
    for (const auto when : {10s, 20s}) {
        answers_nothing(scene.at(when).again(), "zk3", Reason::refused);
        scene.says_state("zk1", leader_state(1));
    }
    answers_nothing(scene.at(21s), "zk2", Reason::refused);
    CHECK(zk(scene, "MemberDown", "zk2") == State::violated);
    CHECK(zk(scene, "MemberDown", "zk3") == State::violated);
}

TEST_CASE("if one member refuses and one is silent, the leader may count either of them") {
    auto scene = healthy();
    for (const auto when : {10s, 20s, 30s}) {
        scene.at(when).again().says_state("zk1", leader_state(1));
        answers_nothing(scene, "zk2", Reason::timed_out);
        answers_nothing(scene, "zk3", Reason::refused);
    }
    CHECK(zk(scene, "MemberDown", "zk2") == State::unknown);
    const auto refuses = judged(scene, Tier::zookeeper, "MemberDown", "zk3");
    CHECK(refuses.state == State::unknown);
    CHECK(refuses.text.contains("does not say which"));
    CHECK(of_the_ensemble(scene, "MemberDown"));
    CHECK(zk(scene, "QuorumAtRisk") == State::violated);
}

TEST_CASE("with weights, a leader must count all voters to prove that one votes") {
    const auto look = [](int synced_followers) {
        auto scene = healthy();
        for (const auto* member : {"zk1", "zk2", "zk3"}) {
            auto membership = membership_of(member[2] - '0', 5);
            membership.servers[2].weight = 3;
            scene.says_membership(member, membership);
        }
        for (const auto when : {10s, 20s, 30s}) {
            scene.at(when).again().says_state("zk1", leader_state(synced_followers));
            answers_nothing(scene, "zk2", Reason::refused);
            answers_nothing(scene, "zk3", Reason::refused);
        }
        const auto& view = *scene.view().zookeeper;
        return analysis::assess(view, scene.now()).alive();
    };
    CHECK(look(4) == analysis::ServerIds{1, 2, 3, 4, 5});
    CHECK(look(3) == analysis::ServerIds{1, 4, 5});
}

TEST_CASE("what the leader said before a member was killed does not count") {
    auto scene = healthy();
    scene.at(10s).again();
    for (const auto when : {10100ms, 10600ms, 11100ms, 15000ms}) {
        scene.at(when).grants_session("zk1").grants_session("zk2");
        answers_nothing(scene, "zk3", Reason::refused);
        CHECK(zk(scene, "QuorumAtRisk") == State::violated);
        CHECK(zk(scene, "MemberDown", "zk3") == State::violated);
    }
    scene.at(16s).says_state("zk1", leader_state(1));
    CHECK(zk(scene, "MemberDown", "zk3") == State::violated);
    CHECK(zk(scene, "QuorumAtRisk") == State::violated);
}

}  // namespace test_zookeeper
