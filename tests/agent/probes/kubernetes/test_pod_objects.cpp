#include <fstream>

#include <boost/json/parse.hpp>
#include <fmt/format.h>

#include "probes/kubernetes/api_access.hpp"
#include "probes/kubernetes/pod_store.hpp"
#include "support/catch.hpp"
#include "support/temporary_folder.hpp"

namespace test_pod_objects {

using namespace druidwatch;
using namespace probes::kubernetes;
using cluster::PodState;
using System = WantedPods::System;

namespace {

const WallTime created(24h);

boost::json::value pod_with(std::string_view labels) {
    auto pod =
        boost::json::parse(R"({"metadata":{"name":"p","creationTimestamp":"1970-01-02T00:00:00Z"},
        "spec":{"containers":[{"readinessProbe":{"httpGet":{"port":8088}}}]},
        "status":{"podIP":"10.1.1.1",
          "conditions":[{"type":"Ready","status":"False","lastTransitionTime":"1970-01-02T00:00:00Z"}],
          "containerStatuses":[{"state":{"running":{"startedAt":"1970-01-02T00:00:05Z"}}}]}})");
    pod.at("metadata").as_object()["labels"] = boost::json::parse(labels);
    return pod;
}

}  // namespace

TEST_CASE("pods are known by the labels of the usual charts and operators") {
    const auto tier_of = [](System system, std::string_view labels) {
        const auto read = parse_pod(pod_with(labels), {system});
        return std::string(read ? name_of(read->pod.tier) : "");
    };
    CHECK(tier_of(System::druid, R"({"app":"druid","component":"coordinator"})") == "master");
    CHECK(tier_of(System::druid,
                  R"({"app.kubernetes.io/name":"druid","app.kubernetes.io/component":"router"})") ==
          "router");
    CHECK(tier_of(System::druid, R"({"app":"kafka","component":"broker"})").empty());
    CHECK(tier_of(System::zookeeper, R"({"app":"zk","kind":"ZookeeperMember"})") == "zookeeper");
    CHECK(tier_of(System::database, R"({"cnpg.io/podRole":"instance"})") == "metadata");
    CHECK(tier_of(System::database, R"({"application":"spilo"})") == "metadata");
    CHECK(tier_of(System::database, R"({"app.kubernetes.io/name":"postgresql"})") == "metadata");
    CHECK(tier_of(System::database, R"({"app":"postgresql-ha","component":"pgpool"})").empty());
}

TEST_CASE("a start and a normal end differ from a crash, but only for some time") {
    auto pod = pod_with(R"({"app":"druid","component":"broker"})");
    const auto after = [&](seconds time) {
        return parse_pod(pod, {System::druid}).value().at(created + time);
    };
    CHECK(after(0s).node() == "p:8088");
    CHECK(after(9min).state == PodState::starting);
    CHECK(after(11min).state == PodState::failing);
    SECTION("it was ready before") {
        pod.at_pointer("/status/conditions/0/lastTransitionTime") = rfc3339(created + 1min);
        CHECK(after(2min).state == PodState::failing);
    }
    SECTION("it crashes at its start") {
        pod.at_pointer("/status/containerStatuses/0") = boost::json::parse(
            R"({"restartCount":3,"state":{"waiting":{"reason":"CrashLoopBackOff"}}})");
        CHECK(after(1min).status == "is not ready (CrashLoopBackOff, 3 restarts)");
    }
    SECTION("no worker can take it") {
        pod.at("status") = boost::json::parse(
            R"({"conditions":[{"type":"PodScheduled","reason":"Unschedulable","message":"0/3 nodes"}]})");
        CHECK(after(1s).status == "is not ready (Unschedulable: 0/3 nodes)");
    }
    SECTION("an init container counts only while it fails") {
        auto& containers = pod.at("status").as_object()["initContainerStatuses"];
        containers = boost::json::parse(R"([{"state":{"waiting":{"reason":"CrashLoopBackOff"}}}])");
        CHECK(after(1min).state == PodState::failing);
        containers = boost::json::parse(
            R"([{"restartCount":1,"state":{"terminated":{"reason":"Completed"}}}])");
        CHECK(after(1min).state == PodState::starting);
    }
    SECTION("it was deleted") {
        pod.at("metadata").as_object()["deletionTimestamp"] = rfc3339(created + 1h);
        CHECK(after(1h).state == PodState::ending);
        CHECK(after(61min).state == PodState::failing);
    }
}

TEST_CASE("the pods of each deployer have their role and their port") {
    std::ifstream file(DRUIDWATCH_FIXTURES "/kubernetes/pods.json");
    const auto pods = boost::json::parse(file).as_object();
    REQUIRE(!pods.empty());
    for (const auto& one : pods) {
        auto found = parse_any_pod(one.value())->task_group;
        for (const auto system : {System::zookeeper, System::database, System::druid}) {
            const auto read = parse_pod(one.value(), {system, "", 5432});
            if (!read) continue;
            const auto& pod = read->pod;
            found += read->kind == PodKind::druid_without_role
                         ? "no role"
                         : fmt::format("{} {}{}{}", pod.tier, pod.port, pod.uses_tls ? " tls" : "",
                                       pod.is_port_guessed ? " guessed" : "");
        }
        INFO(one.key());
        CHECK(found == std::string(text_at(one.value(), "/expected")));
    }
}

TEST_CASE("an evicted pod has crashed, until a new pod of its name is ready") {
    auto pod = pod_with(R"({"app":"druid","component":"broker"})");
    auto evicted = pod;
    evicted.at("status") = {{"phase", "Failed"}, {"reason", "Evicted"}, {"message", "low on disk"}};
    PodStore store({System::druid});
    const auto after = [&](const boost::json::value* event) {
        store.take("p", event, {});
        cluster::KubernetesView view;
        store.add_to(view, {{}, created});
        return view.pods.at(0);
    };
    CHECK(after(&pod).state == PodState::starting);
    CHECK(after(&evicted).status == "was evicted (low on disk)");
    CHECK(after(nullptr).state == PodState::failing);
    CHECK(after(&pod).state == PodState::failing);
    pod.at_pointer("/status/conditions/0/status") = "True";
    CHECK(after(&pod).state == PodState::ready);
    CHECK(after(nullptr).state == PodState::ending);
}

TEST_CASE("pods of two installations are never taken for one cluster") {
    const auto one = pod_with(R"({"app":"zookeeper","release":"one"})");
    const auto two = pod_with(R"({"app":"zookeeper","release":"two"})");
    PodStore store({System::zookeeper});
    const auto view_at = [&](seconds time) {
        cluster::KubernetesView view;
        store.add_to(view, Instant{} + time);
        return view;
    };
    store.take("a", &one, {});
    store.take("b", &two, {});
    CHECK(view_at(0s).error.contains("(one, two): set `selector`"));
    CHECK(view_at(0s).pods.empty());
    store.take("b", nullptr, {});
    CHECK(view_at(1min).pods.size() == 1);
    store.take("b", &two, {});
    CHECK(view_at(2min).pods.size() == 1);
}

TEST_CASE("a kubeconfig gives server, namespace and the newest token") {
    const test::TemporaryFolder folder;
    config::Kubernetes settings{.kubeconfig_file = folder.write("config", R"(
current-context: prod
contexts: [{name: prod, context: {cluster: c, user: u, namespace: druid}}, {name: eks, context: {cluster: c, user: e}}]
clusters: [{name: c, cluster: {server: "https://api:6443/", certificate-authority-data: Q0E=}}]
users: [{name: u, user: {tokenFile: token}}, {name: e, user: {exec: {command: aws}}}]
)")};
    for (const std::string token : {"old", "new"}) {
        folder.write("token", token + "\n");
        const auto access = read_api_access(settings).value();
        CHECK(access.credentials.authorization == "Bearer " + token);
        CHECK(access.credentials.tls.ca_text == "CA");
        CHECK(access.url == "https://api:6443");
        CHECK(access.pod_namespace == "druid");
    }
    settings.context = "eks";
    CHECK(read_api_access(settings).error().contains("runs no login plugin"));
}

}  // namespace test_pod_objects
