#include <boost/json.hpp>

#include "base/answer_text.hpp"
#include "base/text.hpp"
#include "simulation/answers/answers.hpp"

namespace druidwatch::simulation {
namespace {

using boost::json::array;
using boost::json::object;

std::string time_of(Time at) { return rfc3339(story_begins + at).substr(0, 19) + 'Z'; }

object metadata_of(const World& world, const Pod& pod) {
    const auto& server = pod.server;
    const auto service = about(server.kind).key;
    object labels{{"app", server.is_of_druid()          ? "druid"
                          : server.kind == Kind::member ? "zookeeper"
                                                        : "postgresql"},
                  {"component", service.substr(0, service.size() - 1)}};
    object annotations;
    for (const auto role : roles_of(world, server)) {
        if (world.setup.has_zookeeper()) break;
        annotations["druidNodeInfo-" + lower_case(role)] = announcement_of(server);
        labels["druidDiscoveryAnnouncement-cluster-identifier"] = "druid";
    }
    return {{"name", server.name},
            {"creationTimestamp", time_of(pod.created)},
            {"labels", labels},
            {"annotations", annotations}};
}

object object_of(const World& world, const Pod& pod) {
    const auto& server = pod.server;
    const object port{{"containerPort", server.port}};
    const object container{{"readinessProbe", object()}, {"ports", array(1, port)}};
    const object ready{{"type", "Ready"},
                       {"status", pod.is_ready ? "True" : "False"},
                       {"lastTransitionTime", time_of(pod.created + (pod.is_new ? 0s : 5s))}};
    const object state{{"restartCount", server.has_crashed ? 1 : 0},
                       {"state", {{"running", {{"startedAt", time_of(pod.created)}}}}}};
    return {{"metadata", metadata_of(world, pod)},
            {"spec", {{"nodeName", server.machine}, {"containers", array(1, container)}}},
            {"status",
             {{"podIP", server.address},
              {"conditions", array(1, ready)},
              {"containerStatuses", array(1, state)}}}};
}

object lock_of(const Election& election) {
    const object holder{{"holderIdentity", election.holder()->server().url()}};
    return {{"metadata",
             {{"name", "lock"},
              {"annotations", {{"control-plane.alpha.kubernetes.io/leader", serialize(holder)}}}}}};
}

}  // namespace

std::vector<std::string> objects_of_kubernetes(const World& world, std::string_view path) {
    std::vector<std::string> texts;
    const auto add = [&](object one) {
        one["metadata"].as_object()["resourceVersion"] = std::to_string(world.version());
        texts.push_back(serialize(one));
    };
    if (path.contains("/configmaps?")) {
        add(lock_of(
            world.druid.election(path.ends_with("overlord") ? Role::overlord : Role::coordinator)));
    } else {
        for (const auto& pod : world.pods) add(object_of(world, pod));
    }
    return texts;
}

}  // namespace druidwatch::simulation
