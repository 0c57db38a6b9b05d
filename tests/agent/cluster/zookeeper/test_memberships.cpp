#include <fmt/format.h>

#include "cluster/zookeeper/memberships.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"

namespace test_memberships {

using namespace druidwatch;
using namespace druidwatch::test;
using namespace druidwatch::cluster;

namespace {

/// As `conf` of one member lists them: itself perhaps by another name.
Membership reported(int server_id, std::vector<std::string> addresses,
                    std::optional<std::uint64_t> version = {}) {
    Membership membership{.server_id = server_id, .version = version};
    int id = 0;
    for (auto& address : addresses) {
        ++id;
        if (!address.empty()) membership.servers.push_back({.id = id, .address = address});
    }
    return membership;
}

std::vector<MembershipStatus> belonging(const Scene& scene) {
    return compare_memberships(*scene.view().zookeeper, scene.now()).of;
}

Scene three_members() {
    Scene scene;
    scene.at(0s).all_is_well();
    return scene;
}

}  // namespace

TEST_CASE("a member that knows itself by a wildcard is of the same ensemble") {
    CHECK(same_ensemble(reported(1, {"0.0.0.0:2888:3888", "zk2:2888:3888"}),
                        reported(2, {"zk1:2888:3888", "0.0.0.0:2888:3888"})));
    CHECK(same_ensemble(reported(1, {"[0:0:0:0:0:0:0:0]:2888:3888", "10.0.0.2:2888:3888"}),
                        reported(2, {"10.0.0.1:2888:3888", "[0:0:0:0:0:0:0:0]:2888:3888"})));
}

TEST_CASE("the same ids on other ports or hosts are another ensemble") {
    const auto one = reported(1, {"zk1:2888:3888", "zk2:2888:3888", "zk3:2888:3888"});
    CHECK(!same_ensemble(one, reported(2, {"zk1:2889:3889", "zk2:2889:3889", "zk3:2889:3889"})));
    CHECK(!same_ensemble(one, reported(2, {"a1:2888:3888", "a2:2888:3888", "a3:2888:3888"})));
}

TEST_CASE("a list that is changed by restarting one member after the other is one ensemble") {
    const auto three = reported(1, {"zk1:1:2", "zk2:1:2", "zk3:1:2"});
    CHECK(
        same_ensemble(three, reported(2, {"zk1:1:2", "zk2:1:2", "zk3:1:2", "zk4:1:2", "zk5:1:2"})));
    CHECK(same_ensemble(three, reported(2, {"zk1:1:2", "zk2:1:2", "replaced:1:2"})));
}

TEST_CASE("members may name each other by short name, full name and address") {
    const auto short_names = reported(1, {"zk1:1:2", "zk2:1:2", "zk3:1:2"});
    CHECK(same_ensemble(short_names, reported(2, {"zk1.example.com:1:2", "zk2.example.com:1:2",
                                                  "zk3.example.com:1:2"})));
    CHECK(
        same_ensemble(short_names, reported(2, {"10.0.0.1:1:2", "10.0.0.2:1:2", "10.0.0.3:1:2"})));
    CHECK(same_ensemble(reported(1, {"[fd00:0:0:0:0:0:0:1]:1:2", "[fd00:0:0:0:0:0:0:2]:1:2"}),
                        reported(2, {"[fd00::1]:1:2", "[fd00::2]:1:2"})));
    CHECK(same_ensemble(reported(1, {"zk-0.zk:1:2", "zk-1.zk:1:2"}),
                        reported(2, {"zk-0.zk.prod.svc:1:2", "zk-1.zk.prod.svc:1:2"})));
    CHECK(!same_ensemble(reported(1, {"zk1.a.com:1:2", "zk2.a.com:1:2"}),
                         reported(2, {"zk1.b.com:1:2", "zk2.b.com:1:2"})));
}

TEST_CASE("with one version, a list with one more server is another ensemble") {
    const auto three = reported(1, {"a:1:2", "b:1:2", "c:1:2"}, 0x100);
    CHECK(!same_ensemble(three, reported(2, {"a:1:2", "b:1:2", "c:1:2", "d:1:2"}, 0x100)));
    CHECK(same_ensemble(three, reported(2, {"a:1:2", "b:1:2", "c:1:2", "d:1:2"}, 0x200)));
}

TEST_CASE("one more observer makes no other ensemble") {
    auto with_observer = reported(1, {"a:1:2", "b:1:2", "c:1:2"});
    with_observer.servers.back().participant = false;
    CHECK(same_ensemble(with_observer, reported(2, {"a:1:2", "b:1:2"})));
}

TEST_CASE("members that tell the same ensemble are its members") {
    CHECK(belonging(three_members()) == std::vector(3, MembershipStatus::member));
}

TEST_CASE("a member that the newest membership does not list was removed") {
    auto scene = three_members();
    for (const auto* member : {"zk1", "zk2", "zk3"}) {
        scene.says_membership(member, reported(member[2] - '0', {"", "b:1:2", "c:1:2"}, 0x103));
    }
    CHECK(belonging(scene)[0] == MembershipStatus::removed);
    CHECK(belonging(scene)[1] == MembershipStatus::member);
}

TEST_CASE("/zookeeper/config shows a reconfiguration before the members are asked for conf again") {
    auto scene = three_members();
    for (const auto* member : {"zk1", "zk2", "zk3"}) {
        scene.says_membership(member,
                              reported(member[2] - '0', {"a:1:2", "b:1:2", "c:1:2"}, 0x100));
    }
    CHECK(belonging(scene) == std::vector(3, MembershipStatus::member));
    scene.says_config(reported(Membership::nobody, {"a:1:2", "b:1:2"}, 0x104));
    CHECK(belonging(scene)[2] == MembershipStatus::removed);
}

TEST_CASE("a member that still has the old list was removed, whatever the version") {
    for (const auto& [newest, old] : {std::pair{0, 0}, std::pair{0x200, 0x100}}) {
        auto scene = three_members();
        scene.says_membership("zk1", reported(1, {"a:1:2", "b:1:2"}, newest));
        scene.says_membership("zk2", reported(2, {"a:1:2", "b:1:2"}, newest));
        scene.says_membership("zk3", reported(3, {"a:1:2", "b:1:2", "c:1:2"}, old));
        CHECK(belonging(scene) == std::vector{MembershipStatus::member, MembershipStatus::member,
                                              MembershipStatus::removed});
    }
}

TEST_CASE("an observer is not removed if an AdminServer tells the list, which has only voters") {
    auto scene = three_members();
    scene.says_state("zk3", state_of(ServerMode::observer));
    auto with_observer = reported(3, {"a:1:2", "b:1:2", "c:1:2"}, 0);
    with_observer.servers.back().participant = false;
    const auto belongs_by = [&](std::optional<std::uint64_t> version) {
        for (const auto* member : {"zk1", "zk2"}) {
            scene.says_membership(member, reported(member[2] - '0', {"a:1:2", "b:1:2"}, version));
        }
        scene.says_membership("zk3", with_observer);
        return belonging(scene)[2];
    };
    CHECK(belongs_by({}) == MembershipStatus::member);
    CHECK(belongs_by(0) == MembershipStatus::removed);  // `conf` lists observers, too
}

namespace {

/// zk1 and zk2 tell this list. zk3 fails, and perhaps never answered before.
Memberships without_zk3(const std::vector<std::string>& servers, bool is_known) {
    Scene scene;
    scene.at(0s);
    if (is_known) scene.grants_session("zk3").says_membership("zk3", reported(3, servers, 0));
    scene.at(1s).fails_session("zk3", Reason::refused).fails_state("zk3", Reason::refused);
    for (const auto* member : {"zk1", "zk2"}) {
        scene.grants_session(member).says_membership(member, reported(member[2] - '0', servers, 0));
    }
    return compare_memberships(*scene.view().zookeeper, scene.now());
}

}  // namespace

TEST_CASE("the old address of a replaced member does not get the new member's id") {
    const auto replaced = without_zk3({"zk1:1:2", "zk2:1:2", "new:1:2"}, false);
    CHECK(replaced.of[2] == MembershipStatus::removed);
    CHECK(replaced.ids == std::vector{1, 2, Membership::nobody});
    // The list has the new member's address, or other names than the agent's file.
    const auto by_address = without_zk3({"10.0.0.1:1:2", "10.0.0.2:1:2", "10.0.0.4:1:2"}, false);
    CHECK(by_address.ids == std::vector{1, 2, 3});
    CHECK(without_zk3({"a:1:2", "b:1:2", "c:1:2"}, false).ids == std::vector{1, 2, 3});
}

TEST_CASE("a replaced member is known if the list has full names and the file has short ones") {
    const std::vector<std::string> full{"zk1.prod:1:2", "zk2.prod:1:2", "new.prod:1:2"};
    CHECK(without_zk3(full, false).of[2] == MembershipStatus::removed);
    CHECK(without_zk3({full[0], full[1], "zk3.prod:1:2"}, false).ids == std::vector{1, 2, 3});
}

TEST_CASE("a member may call itself by a name that the others do not use") {
    auto scene = three_members();
    for (const auto* member : {"zk1", "zk2"}) {
        scene.says_membership(member,
                              reported(member[2] - '0', {"zk1:1:2", "zk2:1:2", "zk3:1:2"}, 0));
    }
    scene.says_membership("zk3", reported(3, {"zk1:1:2", "zk2:1:2", "inner:1:2"}, 0));
    CHECK(belonging(scene) == std::vector(3, MembershipStatus::member));
    scene.at(1s).says_state("zk3", state_of(ServerMode::follower));
    scene.at(2s).fails_session("zk3", Reason::refused).fails_state("zk3", Reason::refused);
    CHECK(belonging(scene) == std::vector(3, MembershipStatus::member));
}

TEST_CASE("a replaced member was removed, even if it never told its list") {
    Scene scene;
    scene.at(0s);
    for (const auto* member : {"zk1", "zk2", "zk3"}) {
        scene.grants_session(member).says_state(member, state_of(ServerMode::follower));
    }
    scene.says_config(reported(Membership::nobody, {"zk1:1:2", "zk2:1:2", "zk3:1:2"}, 0));
    CHECK(belonging(scene) == std::vector(3, MembershipStatus::unreported));
    scene.at(1s).fails_session("zk3", Reason::refused).fails_state("zk3", Reason::refused);
    scene.says_config(reported(Membership::nobody, {"zk1:1:2", "zk2:1:2", "new:1:2"}, 0));
    CHECK(belonging(scene)[2] == MembershipStatus::removed);
}

TEST_CASE("a voter never gets the id of an observer") {
    Scene scene;
    scene.at(0s).says_state("zk1", state_of(ServerMode::leader));
    scene.says_state("zk2", state_of(ServerMode::follower));
    scene.says_state("zk3", state_of(ServerMode::observer));
    auto list = reported(Membership::nobody, {"a:1:2", "b:1:2", "c:1:2"}, 0);
    list.servers[1].participant = false;
    scene.says_config(list);
    const auto ids = [&] { return compare_memberships(*scene.view().zookeeper, scene.now()).ids; };
    CHECK(ids() == std::vector{1, 3, 2});
    // A member that does not serve does not tell what it is. It gets the id that is left.
    scene.says_state("zk1", state_of(ServerMode::not_serving));
    CHECK(ids() == std::vector{3, 1, 2});
}

TEST_CASE("a member is found by its client address, in whatever form IPv6 is written") {
    Scene scene;
    auto& members = scene.view().zookeeper->members;
    members[0].node = "[fd00::3]:2181";
    members[1].node = "[fd00::1]:2181";
    members[2].node = "[fd00::2]:2181";
    auto list = reported(Membership::nobody, {"a:1:2", "b:1:2", "c:1:2"}, 0);
    for (auto& server : list.servers) {
        server.client = fmt::format("[fd00:0:0:0:0:0:0:{}]:2181", server.id);
    }
    scene.at(0s).says_config(list);
    CHECK(compare_memberships(*scene.view().zookeeper, scene.now()).ids == std::vector{3, 1, 2});
}

TEST_CASE("a member that is gone keeps its id as long as the list has its server") {
    const auto gone = without_zk3({"zk1:1:2", "zk2:1:2", "c:1:2"}, true);
    CHECK(gone.of[2] == MembershipStatus::member);
    CHECK(gone.ids == std::vector{1, 2, 3});
}

TEST_CASE("a member that is gone was removed if another server has its id") {
    auto scene = three_members();
    for (const auto* member : {"zk1", "zk2", "zk3"}) {
        scene.says_membership(member, reported(member[2] - '0', {"a:1:2", "b:1:2", "c:1:2"}, 0));
    }
    scene.at(1s).fails_session("zk3", Reason::refused).fails_state("zk3", Reason::refused);
    for (const auto* member : {"zk1", "zk2"}) {
        scene.says_membership(member, reported(member[2] - '0', {"a:1:2", "b:1:2", "new:1:2"}, 0));
    }
    scene.says_config(reported(Membership::nobody, {"a:1:2", "b:1:2", "c:1:2"}, 0));  // read before
    CHECK(belonging(scene)[2] == MembershipStatus::removed);
}

TEST_CASE("a standalone server is foreign if others are configured") {
    auto scene = three_members();
    scene.says_state("zk2", state_of(ServerMode::standalone));
    CHECK(belonging(scene)[1] == MembershipStatus::standalone);
}

TEST_CASE("a standalone server is right if it is the only one that is configured") {
    auto scene = three_members();
    scene.view().zookeeper->members.resize(1);
    scene.says_state("zk1", state_of(ServerMode::standalone));
    CHECK(belonging(scene)[0] != MembershipStatus::standalone);
}

TEST_CASE("two members with one id are duplicates only if both answer") {
    auto scene = three_members();
    scene.says_membership("zk2", membership_of(1, 3));
    CHECK(belonging(scene) == std::vector{MembershipStatus::duplicate, MembershipStatus::duplicate,
                                          MembershipStatus::member});
    scene.fails_session("zk1", Reason::refused).fails_state("zk1", Reason::refused);
    CHECK(belonging(scene)[1] == MembershipStatus::member);
}

TEST_CASE("the ensemble with fewer of the configured members is foreign") {
    auto scene = three_members();
    scene.says_membership("zk3", reported(3, {"x:1:2", "y:1:2", "z:1:2"}));
    CHECK(belonging(scene) == std::vector{MembershipStatus::member, MembershipStatus::member,
                                          MembershipStatus::elsewhere});
}

namespace {

/// zk3 names the same three servers by other addresses than zk1 and zk2, as with a second network.
Scene two_networks(const std::vector<NodeCreation>& base_nodes) {
    auto scene = three_members();
    for (std::size_t i = 0; i < base_nodes.size(); ++i) {
        const auto id = static_cast<int>(i) + 1;
        auto& member = scene.view().zookeeper->members[i];
        auto list = reported(id, {"10.1.0.1:1:2", "10.1.0.2:1:2", "198.51.100.3:1:2"}, 0);
        if (id == 3) list = reported(id, {"203.0.113.1:1:2", "203.0.113.2:1:2", "10.2.0.3:1:2"}, 0);
        member.membership.record(scene.answer(list));
        member.base_node.record(scene.answer(base_nodes[i]));
    }
    return scene;
}

}  // namespace

TEST_CASE(
    "members that share a tree are one ensemble, although their lists have no address in "
    "common") {
    constexpr NodeCreation druid{.czxid = 0x100000005, .ctime = 1'700'000'000'000};
    constexpr NodeCreation other{.czxid = 0x100000005, .ctime = 1'700'000'000'001};
    const auto one = two_networks({druid, druid, druid});
    const auto memberships = compare_memberships(*one.view().zookeeper, one.now());
    CHECK(memberships.of == std::vector(3, MembershipStatus::member));
    CHECK(memberships.ids == std::vector{1, 2, 3});
    CHECK(belonging(two_networks({druid, druid, other}))[2] == MembershipStatus::elsewhere);
    // The node does not exist, or it is the root, which every ensemble has.
    CHECK(belonging(two_networks({{}, {}, {}}))[2] == MembershipStatus::elsewhere);
}

TEST_CASE("the list that a member had in another ensemble does not remove the other members") {
    constexpr NodeCreation druid{.czxid = 0x100000005, .ctime = 1'700'000'000'000};
    auto scene = three_members();
    scene.says_membership("zk1", reported(1, {"x:1:2"}, 0x900000000));
    scene.at(1s).fails_ruok("zk1", Reason::refused).at(2s).says_imok("zk1");
    for (auto& member : scene.view().zookeeper->members)
        member.base_node.record(scene.answer(druid));
    CHECK(belonging(scene) == std::vector(3, MembershipStatus::member));
}

TEST_CASE("an ensemble with a copy of the data is another one, because its log differs") {
    constexpr NodeCreation druid{.czxid = 0x100000005, .ctime = 1'700'000'000'000};
    const auto third_with_log_at = [&](std::uint64_t zxid) {
        auto scene = two_networks({druid, druid, druid});
        scene.says_zxid("zk1", 0x500030000).says_zxid("zk2", 0x500030000).says_zxid("zk3", zxid);
        return belonging(scene)[2];
    };
    CHECK(third_with_log_at(0x500030010) == MembershipStatus::member);
    CHECK(third_with_log_at(0x500010000) == MembershipStatus::elsewhere);
    CHECK(third_with_log_at(0x600010000) == MembershipStatus::elsewhere);
    // A new leader has just been elected. The others follow it with the next transaction.
    CHECK(third_with_log_at(0x600000001) == MembershipStatus::member);
}

TEST_CASE("of two ensembles with equally many members, the one with our names is meant") {
    auto scene = three_members();
    scene.view().zookeeper->members.pop_back();
    scene.says_membership("zk1", reported(1, {"zk1:1:2", "zk2:1:2", "zk3:1:2"}));
    scene.says_membership("zk2", reported(3, {"x:1:2", "y:1:2", "zk2:1:2"}));
    CHECK(belonging(scene) == std::vector{MembershipStatus::member, MembershipStatus::elsewhere});
}

TEST_CASE("two ensembles with equally many of the configured members are both foreign") {
    auto scene = three_members();
    scene.view().zookeeper->members.pop_back();
    scene.says_membership("zk2", reported(3, {"x:1:2", "y:1:2", "zk2:1:2"}));
    const auto memberships = compare_memberships(*scene.view().zookeeper, scene.now());
    CHECK(memberships.of == std::vector(2, MembershipStatus::elsewhere));
    CHECK(!memberships.of_the_ensemble);
}

TEST_CASE("members that tell no list are untold") {
    Scene scene;
    scene.at(0s).grants_session("zk1");
    CHECK(belonging(scene) == std::vector(3, MembershipStatus::unreported));
}

TEST_CASE("/zookeeper/config has the weights that an AdminServer leaves out") {
    auto scene = three_members();
    auto weighted = membership_of(Membership::nobody, 3);
    weighted.servers.back().weight = 3;
    scene.says_config(weighted);
    const auto memberships = compare_memberships(*scene.view().zookeeper, scene.now());
    CHECK(memberships.of_the_ensemble->servers.back().weight == 3);
    CHECK(memberships.of == std::vector(3, MembershipStatus::member));
}

TEST_CASE("a standalone server that is the only member is the ensemble") {
    Scene scene;
    scene.view().zookeeper->members.resize(1);
    scene.at(0s).says_state("zk1", state_of(ServerMode::standalone));
    CHECK(belonging(scene) == std::vector{MembershipStatus::member});
}

}  // namespace test_memberships
