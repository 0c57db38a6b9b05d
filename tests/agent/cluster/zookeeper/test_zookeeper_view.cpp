#include "support/catch.hpp"
#include "support/scene.hpp"

namespace test_zookeeper_view {

using namespace druidwatch;
using namespace druidwatch::cluster;
using druidwatch::test::Scene;

namespace {

constexpr std::size_t zk1 = 0;
constexpr std::size_t zk3 = 2;

/// Records a state and tells whether anything is to be judged anew.
bool state(Scene& scene, std::size_t member, double outstanding) {
    auto state = test::state_of(ServerMode::follower);
    state.outstanding_requests = outstanding;
    return scene.view().zookeeper->record_state(
        member, {.asked = scene.instant(), .answered = scene.instant(), .answer = state});
}

bool zxid(Scene& scene, std::size_t member, std::uint64_t zxid) {
    return scene.view().zookeeper->record_zxid(
        member, {.asked = scene.instant(), .answered = scene.instant(), .answer = zxid});
}

}  // namespace

TEST_CASE("counters that change mean something new only if they cross a limit") {
    Scene scene;
    scene.at(0s).all_is_well();
    CHECK(!state(scene.at(1s), zk3, 3));
    CHECK(state(scene.at(2s), zk3, 11));
    CHECK(!state(scene.at(3s), zk3, 12));
    CHECK(state(scene.at(4s), zk3, 0));
}

TEST_CASE("the view remembers that sessions are local while no member tells it") {
    Scene scene;
    const auto tell = [&](std::optional<int> local_sessions) {
        auto state = test::state_of(ServerMode::follower);
        state.local_sessions = local_sessions;
        scene.says_state("zk1", state);
        return scene.view().zookeeper->has_local_sessions();
    };
    scene.at(0s).all_is_well();
    CHECK(!tell(0));
    CHECK(tell(1));
    CHECK(tell({}));  // as `srvr`
    CHECK(!tell(0));
}

TEST_CASE("a zxid means something new if the member falls behind or catches up") {
    Scene scene;
    scene.at(0s).all_is_well();
    CHECK(!zxid(scene.at(1s), zk1, 0x100000002));
    CHECK(!zxid(scene.at(5s), zk3, 0x100000001));
    CHECK(zxid(scene.at(6s), zk3, 0x100000001));
    CHECK(!zxid(scene.at(7s), zk3, 0x100000001));
    CHECK(zxid(scene.at(8s), zk3, 0x100000002));
}

TEST_CASE("the longest tickTime and syncLimit of all members count") {
    Scene scene;
    CHECK(scene.view().zookeeper->tick_time() == 2s);
    CHECK(scene.view().zookeeper->sync_time() == 10s);
    auto membership = test::membership_of(1, 3);
    membership.tick_time = 3s;
    membership.sync_limit = 4;
    scene.at(0s)
        .says_membership("zk1", membership)
        .says_membership("zk2", test::membership_of(2, 3));
    CHECK(scene.view().zookeeper->tick_time() == 3s);
    CHECK(scene.view().zookeeper->sync_time() == 12s);
}

TEST_CASE("a removed member does not show the ensemble's tree") {
    Scene scene;
    scene.at(0s).all_is_well();
    for (const auto* member : {"zk1", "zk2", "zk3"}) {
        auto membership = test::membership_of(member[2] - '0', 3);
        membership.servers.erase(membership.servers.begin());
        scene.says_membership(member, membership);
    }
    CHECK(!scene.view().zookeeper->belongs(Scene::node("zk1"), scene.now()));
    CHECK(scene.view().zookeeper->belongs(Scene::node("zk2"), scene.now()));
}

TEST_CASE("a zxid means something new if it is the first one, or the first after a silence") {
    Scene scene;
    CHECK(zxid(scene.at(0s), zk3, 0x100000001));
    CHECK(!zxid(scene.at(1s), zk3, 0x100000001));
    CHECK(zxid(scene.at(20s), zk3, 0x100000001));
}

TEST_CASE("a process is announced even if the file writes its name in another way") {
    Scene scene;
    scene.at(0s).all_is_well();
    auto& view = *scene.view().zookeeper;
    const auto announce = [&](const std::string& host) {
        view.record_announcements(scene.answer(cluster::Announcements{
            {{.role = "BROKER", .host = host, .plaintext_port = 8082}}, Scene::node("zk1")}));
    };
    announce("broker1");
    CHECK(view.announced("Broker1.:8082", scene.now()) == true);
    CHECK(view.announced("broker1:8083", scene.now()) == std::nullopt);
    announce("broker2");
    CHECK(view.announced("Broker1.:8082", scene.now()) == false);
}

}  // namespace test_zookeeper_view
