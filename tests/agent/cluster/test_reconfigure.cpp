#include "cluster/cluster_view.hpp"
#include "cluster/discovery/node_list.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"

namespace test_reconfigure {

using namespace druidwatch;
using namespace druidwatch::cluster;
using test::Scene;

namespace {

struct Reloaded {
    explicit Reloaded(config::Cluster described, config::Global global = {})
        : is(std::move(described)), view(empty_view(is, global, scene.at(1h).instant())) {
        scene.at(0s).all_is_well();
        for (auto& member : scene.view().zookeeper->members) {
            member.base_node.record(scene.answer(NodeCreation{.czxid = 5}));
            member.listed_as = ListedServer{.id = 1};
        }
        before = scene.view();
        view = before;
        reconfigure(view, was, is, global);
    }

    const Master* master(const std::string& name) const {
        const auto found = std::ranges::find(view.druid->masters, Scene::node(name), &Master::node);
        return found == view.druid->masters.end() ? nullptr : &*found;
    }

    Scene scene;
    config::Cluster was = test::small_cluster();
    config::Cluster is;
    ClusterView view;
    ClusterView before;
};

Process found(const std::string& node) {
    return {.node = node, .url = "http://" + node, .configured = false};
}

}  // namespace

TEST_CASE("of nodes that stay everything is known, in every tier") {
    const Reloaded reloaded(test::small_cluster());
    const auto now = reloaded.scene.now();
    for (const auto& member : reloaded.view.zookeeper->members) {
        CHECK(member.new_session.current(now));
        CHECK(member.state.current(now));
        CHECK(member.log);
        CHECK(member.base_node.last_answer());
        CHECK(member.listed_as);
    }
    CHECK(reloaded.view.zookeeper->latch_of(Role::overlord).history.current(now));
    CHECK(reloaded.view.metadata->primary(now)->node == "pg1:5432");
    CHECK(reloaded.view.metadata->endpoint->hosts.front().state.current(now));
    CHECK(reloaded.view.druid->claimants(Role::coordinator, now).size() == 1);
    CHECK(reloaded.view.druid->history_of(Role::coordinator).leader == "m1:8081");
    CHECK(reloaded.view.druid->brokers.front().ready.current(now));
    CHECK(!reloaded.view.druid->balancers.front().recent_requests.empty());
    CHECK(reloaded.view.druid->routers.front().healthy.current(now));
    CHECK(reloaded.view.started == reloaded.before.started);
}

TEST_CASE("what is known of the past of a database node is kept") {
    Scene scene;
    scene.at(0s).all_is_well();
    auto& node = scene.view().metadata->nodes[1];
    node.led_before = node.had_druid_beside_primary = node.is_rebuilt = true;
    const auto cluster = test::small_cluster();
    auto view = scene.view();
    reconfigure(view, cluster, cluster, {});
    const auto& kept = view.metadata->nodes[1];
    CHECK(kept.led_before);
    CHECK(kept.had_druid_beside_primary);
    CHECK(kept.is_rebuilt);
}

TEST_CASE("a node that was added has not been asked, and one that was removed is gone") {
    auto described = test::small_cluster();
    described.zookeeper->ensemble = {{"zk1", 2181}, {"zk4", 2181}};
    described.druid->coordinators = {Scene::url("m2"), "http://m3:8081"};
    const Reloaded reloaded(described);
    const auto& members = reloaded.view.zookeeper->members;
    REQUIRE(members.size() == 2);
    CHECK(members[0].ruok.newest());
    CHECK(!members[1].ruok.newest());
    CHECK(!reloaded.master("m1"));
    CHECK(reloaded.master("m2")->role(Role::overlord)->leads.newest());
    CHECK(reloaded.view.druid->masters.size() == 2);
    for (const auto& claim : reloaded.view.druid->history_of(Role::coordinator).claims) {
        CHECK(claim.node == "m2:8081");
    }
}

TEST_CASE("how long an answer is evidence goes by the new pace") {
    config::Global global;
    global.poll.master = {1min, 1min};
    const Reloaded reloaded(test::small_cluster(), global);
    CHECK(
        reloaded.master("m1")->role(Role::coordinator)->leads.current(reloaded.scene.now() + 2min));
}

TEST_CASE("a process that was found stays while it is found by the same means") {
    for (const bool same : {true, false}) {
        auto described = test::small_cluster();
        described.druid->discovery = same ? config::Discovery::zookeeper : config::Discovery::fixed;
        described.name = "production";
        Scene scene;
        scene.all_is_well();
        auto before = scene.view();
        const config::Global global;
        auto nodes = node_list(*before.druid);
        nodes.processes.push_back({found("b9:8082"), Tier::broker});
        nodes.processes.push_back({found("m9:8081"), Tier::master, {Role::overlord}});
        set_nodes(*before.druid, nodes, global);
        before.druid->brokers.back().ready.record(scene.answer(true));
        auto view = before;
        reconfigure(view, test::small_cluster(), described, {});
        const auto broker =
            std::ranges::find(view.druid->brokers, std::string("b9:8082"), &Broker::node);
        CHECK((broker != view.druid->brokers.end()) == same);
        if (same) CHECK(broker->ready.newest());
        CHECK(view.druid->masters.size() == (same ? 3 : 2));
    }
}

TEST_CASE(
    "latches of another tree are not carried over, nor the state of another kind of database") {
    auto described = test::small_cluster();
    described.zookeeper->base_path = "/other";
    described.metadata_store->kind = config::DatabaseKind::mysql;
    const Reloaded reloaded(described);
    CHECK(!reloaded.view.zookeeper->latch_of(Role::coordinator).history.newest());
    CHECK(reloaded.view.zookeeper->announced_once->empty());
    CHECK(reloaded.view.zookeeper->members[0].ruok.newest());
    CHECK(!reloaded.view.metadata->nodes[0].state.newest());
}

TEST_CASE("after a reload, a member still has the local sessions that it told of") {
    Reloaded reloaded(test::small_cluster());
    CHECK(!reloaded.view.zookeeper->has_local_sessions());
    reloaded.before.zookeeper->members[0].has_local_sessions = true;
    reloaded.view = reloaded.before;
    reconfigure(reloaded.view, reloaded.was, reloaded.is, {});
    CHECK(reloaded.view.zookeeper->has_local_sessions());
}

TEST_CASE("limits are those of the new description") {
    auto described = test::small_cluster();
    described.metadata_store->max_lag_time = 5s;
    const Reloaded reloaded(described);
    CHECK(reloaded.view.metadata->max_lag_time == 5s);
    CHECK(reloaded.view.metadata->nodes[1].state.newest());
}

TEST_CASE("a leader that the new configuration names differently has not failed over") {
    auto described = test::small_cluster();
    described.druid->coordinators = {"http://m1.example.com:8081", Scene::url("m2")};
    Reloaded reloaded(described);
    auto& druid = *reloaded.view.druid;
    auto& renamed = *std::ranges::find(druid.masters, "m1.example.com:8081", &Master::node);
    const auto now = reloaded.scene.instant();
    druid.record_claim(renamed, Role::coordinator, {.asked = now, .answered = now, .answer = true});
    CHECK(druid.history_of(Role::coordinator).failovers.empty());
}

}  // namespace test_reconfigure
