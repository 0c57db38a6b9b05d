#include "analysis/lost_hosts.hpp"
#include "analysis/standbys.hpp"
#include "cluster/kubernetes/pod_nodes.hpp"
#include "invariants/headroom.hpp"
#include "invariants/pods.hpp"
#include "judged.hpp"

namespace test_pods {

using namespace druidwatch;
using namespace test;
using cluster::PodState;
using cluster::Role;
using invariants::State;

namespace {

/// Call it in the order of the names.
void add_pod(Scene& scene, const std::string& name, Tier tier, PodState state) {
    auto& kubernetes = scene.view().kubernetes.edit();
    kubernetes.was_listed = true;
    kubernetes.pods.push_back({.name = name,
                               .tier = tier,
                               .port = static_cast<std::uint16_t>(Scene::port_of(name)),
                               .worker = "n2",
                               .state = state,
                               .status = "is not ready"});
    scene.view().lost_hosts = analysis::lost_hosts(scene.facts());
}

}  // namespace

TEST_CASE("a tier without pods is an outage only after the pods were listed") {
    Scene scene;
    auto& view = scene.view();
    set_servers(view, {}, {});
    for (const bool was_listed : {false, true}) {
        view.kubernetes.edit().was_listed = was_listed;
        set_nodes(*view.druid, cluster::with_pods({}, *view.kubernetes, nullptr, false), {});
        const auto expected = was_listed ? State::violated : State::unknown;
        CHECK(state(scene, Tier::zookeeper, "QuorumLost") == expected);
        CHECK(state(scene, Tier::metadata, "NoPrimary") == expected);
        CHECK(state(scene, Tier::master, "NoneServing") == expected);
        CHECK(state(scene, Tier::broker, "NoneServing") == expected);
    }
}

TEST_CASE("a database whose pods were never seen may be in another namespace") {
    const auto without_pods = [](Scene scene) {
        scene.view().metadata->endpoint.reset();
        set_servers(scene.view(), {}, {});
        scene.view().kubernetes.edit().was_listed = true;
        return state(scene, Tier::metadata, "NoPrimary");
    };
    CHECK(without_pods(Scene()) == State::unknown);
    CHECK(without_pods(healthy().at(1s).fails_database("pg1", Reason::refused)) == State::violated);
}

TEST_CASE("a refusal at a guessed port proves nothing") {
    Scene scene;
    for (const auto* name : {"m1", "m2"})
        add_pod(scene.fails_master(name, Reason::refused), name, Tier::master, PodState::ready);
    for (const auto* name : {"zk1", "zk2", "zk3"})
        add_pod(scene.fails_session(name, Reason::refused), name, Tier::zookeeper, PodState::ready);
    for (const auto* name : {"zk1", "zk2", "zk3"})
        scene.at(1s).fails_session(name, Reason::refused).fails_ruok(name, Reason::refused);
    for (const bool is_guessed : {false, true}) {
        for (auto& pod : scene.view().kubernetes.edit().pods) pod.is_port_guessed = is_guessed;
        const auto expected = is_guessed ? State::unknown : State::violated;
        CHECK(state(scene, Tier::master, "NoneServing") == expected);
        CHECK(state(scene, Tier::zookeeper, "QuorumLost") == expected);
    }
}

TEST_CASE("pods with hostNetwork differ only in their ports") {
    const std::string host = GENERATE("10.1.1.1", "n1.example.com");
    const cluster::KubernetesView kubernetes{
        {{"c-0", Tier::master, {Role::coordinator}, "10.1.1.1", 8081, false, "n1"},
         {"o-0", Tier::master, {Role::overlord}, "10.1.1.1", 8090, false, "n1"}}};
    const cluster::Announcements announced{
        .processes = {{"COORDINATOR", host, 8081, -1, ""}, {"OVERLORD", host, 8090, -1, ""}}};
    const auto node = cluster::with_pods({}, kubernetes, &announced, false).processes.at(0);
    CHECK(node.url == "http://10.1.1.1:8081");
    CHECK(node.is_called(host + ":8081"));
    CHECK(node.roles == std::vector{Role::coordinator});
}

TEST_CASE("the alerts about the API server say what is wrong") {
    Scene scene;
    scene.view().kubernetes.edit().error = "403 for pods";
    CHECK(judged(scene, Tier::cluster, "Unreachable").text.contains("403 for pods"));
    scene.view().kubernetes.edit() = {.was_listed = true, .pods_without_role = {{"data-0"}}};
    CHECK(invariants::gaps_of_kubernetes(scene.view(), scene.now()).at(0).said.contains("data-0"));
}

TEST_CASE("the lock names the false leader") {
    auto scene = healthy();
    scene.view().zookeeper.reset();
    scene.view().kubernetes.edit().locks = {{Role::coordinator, Scene::url("m2")}};
    CHECK(state(scene, Tier::coordinator, "LatchMismatch") == State::violated);
    scene.at(1s).leads("m2").at(2s).leads("m1");
    CHECK(judged(scene, Tier::coordinator, "MultipleLeaders")
              .text.ends_with("m1:8081 is the false leader: the lock names m2:8081."));
}

TEST_CASE("a pod keeps its label and its roles at a new address") {
    cluster::KubernetesView kubernetes{
        {{"m-0", Tier::master, {Role::coordinator}, "10.1.1.1", 8081}}};
    const cluster::Announcements announced{
        .processes = {{"COORDINATOR", "m-0.masters.druid.svc", 8081, -1, ""}}};
    auto list = cluster::with_pods({}, kubernetes, &announced, false);
    CHECK(list.processes.at(0).is_at("http://m-0.masters.druid.svc:8081"));
    kubernetes.pods[0].address = "10.1.1.2";
    const auto node = with_pods(list, kubernetes, nullptr, false).processes.at(0);
    CHECK(node.node == "m-0:8081");
    CHECK(node.url == "http://10.1.1.2:8081");
    CHECK(!node.is_at("http://10.1.1.1:8081"));
    CHECK(node.roles == std::vector{Role::coordinator});
}

TEST_CASE("two Services of one primary are no failover, and hide its standby") {
    Scene scene;
    auto primary = primary_state("pg1", 0x3000000, 1);
    primary.clients = {{.state = "streaming", .replay = 1},
                       {.state = "streaming", .replay = 1, .is_logical = true}};
    for (const auto time : {1s, 2s})
        scene.at(time).says_database("pg2", primary).says_database("pg1", primary);
    CHECK(state(scene, Tier::metadata, "FailedOver") == State::holds);
    CHECK(state(scene, Tier::metadata, "NoFailoverCandidate") == State::unknown);
    CHECK(judged(scene, Tier::agent, "TargetUnknown", "pg1").text.contains("0 of its 1 standbys"));
}

TEST_CASE("an address that a headless name drops stays until another replaces it") {
    const cluster::ServerAddress name{"db:5432", "db", 5432};
    auto nodes = servers_of_name(name, {"10.0.0.1", "10.0.0.2"}, {name}, {});
    for (const auto time : {1h, 2h})
        nodes = servers_of_name(name, {"10.0.0.1"}, nodes, Monotonic(time));
    REQUIRE(nodes.size() == 2);
    CHECK(nodes[1].unlisted_since == Monotonic(1h));
    CHECK(servers_of_name(name, {"10.0.0.1", "10.0.0.3"}, nodes, {}).at(1).node == "10.0.0.3:5432");
}

TEST_CASE("a Service is no single point of failure") {
    auto scene = healthy();
    scene.view().druid->balancers.front().url = "http://brokers.druid.svc:8082";
    scene.view().druid->balancers.front().addresses = 1;
    CHECK(state(scene, Tier::balancer, "SinglePoint") == State::holds);
    CHECK(lowest(invariants::headroom(scene.facts())) == 1);
}

TEST_CASE("a standby in a pod that ends is no spare, although it still answers") {
    auto scene = healthy();
    CHECK(analysis::standbys(scene.facts()) == 1);
    add_pod(scene, "pg2", Tier::metadata, PodState::ending);
    CHECK(analysis::standbys(scene.facts()) == 0);
}

TEST_CASE("ready pods that have never answered the agent may be behind a service mesh") {
    const auto reason = GENERATE(Reason::closed, Reason::unavailable, Reason::timed_out);
    const auto masters_after = [&](Scene scene, PodState pods) {
        add_pod(scene, "m1", Tier::master, pods);
        add_pod(scene, "m2", Tier::master, pods);
        scene.view().druid->routers.clear();
        for (const auto at : {1s, 60s})
            scene.at(at).fails_master("m1", reason).fails_master("m2", reason);
        return state(scene, Tier::master, "NoneServing");
    };
    CHECK(masters_after(Scene(), PodState::ready) == State::unknown);
    CHECK(masters_after(Scene(), PodState::failing) == State::violated);
    CHECK(masters_after(healthy(), PodState::ready) == State::violated);
}

TEST_CASE("the 503 of a service mesh does not say that a Broker is not ready") {
    Scene scene;
    for (const auto* name : {"b1", "b2"}) {
        add_pod(scene, name, Tier::broker, PodState::ready);
        scene.broker_not_ready(name);
    }
    CHECK(state(scene, Tier::broker, "NoneServing") == State::violated);
    for (const auto* name : {"b1", "b2"})
        scene.broker(name).settings.record(
            scene.failure<cluster::BrokerSettings>(name, Reason::unavailable));
    CHECK(state(scene, Tier::broker, "NoneServing") == State::unknown);
}

}  // namespace test_pods
