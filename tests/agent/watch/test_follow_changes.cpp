#include "cluster/discovery/node_list.hpp"
#include "support/catch.hpp"
#include "support/scene.hpp"
#include "watch/follow_changes.hpp"

namespace test_follow_changes {

using namespace druidwatch;
using test::Scene;
using Texts = std::vector<std::string>;

namespace {

/// A cluster whose Brokers are pods.
struct Pods {
    Scene scene;

    Pods() {
        scene.all_is_well().announces({"b1", "b2"});
        for (const auto* name : {"b1", "b2"}) tell_threads(name, "60");
        look();
    }

    void tell_threads(const std::string& broker, std::string_view threads) {
        scene.broker(broker).was_announced = true;
        scene.broker(broker).own_properties.record(scene.answer(
            cluster::ProcessSettings{{cluster::setting_of("druid.threads", threads)}}));
    }

    void add(const std::string& broker, std::string_view threads) {
        auto list = node_list(*scene.view().druid);
        list.processes.push_back(
            {{.node = Scene::node(broker), .url = Scene::url(broker), .configured = false},
             Tier::broker});
        set_nodes(*scene.view().druid, list, {});
        look();
        scene.broker_serves(broker);
        tell_threads(broker, threads);
    }

    void forget(const std::string& broker) {
        auto list = node_list(*scene.view().druid);
        std::erase_if(list.processes,
                      [&](const auto& one) { return one.node == Scene::node(broker); });
        set_nodes(*scene.view().druid, list, {});
    }

    /// All changes so far.
    Texts look() {
        watch::follow_changes(scene.view(), scene.facts(), scene.instant());
        Texts texts;
        if (!scene.view().changes) return texts;
        for (const auto& change : scene.view().changes->recent()) texts.push_back(describe(change));
        return texts;
    }
};

}  // namespace

TEST_CASE("a pod that replaces another one is told with its differences from its peers") {
    Pods pods;
    pods.scene.at(5min).again();
    pods.add("b3", "2");
    pods.scene.fails_broker("b1", Reason::timed_out);
    pods.look();
    pods.forget("b1");
    CHECK(pods.look() == Texts{"b3:8082 joined the cluster.",
                               "b3:8082 changed: druid.threads 60 → 2.",
                               "b1:8082 left the cluster."});
}

TEST_CASE("what discovery finds after the start, and what a reload removes, has not changed") {
    Pods pods;
    pods.scene.at(5s).again();
    pods.add("b3", "2");
    pods.forget("b1");
    CHECK(pods.look().empty());
}

}  // namespace test_follow_changes
