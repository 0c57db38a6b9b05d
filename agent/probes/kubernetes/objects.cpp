#include "probes/kubernetes/objects.hpp"

#include <fmt/ranges.h>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "config/values.hpp"

namespace druidwatch::probes::kubernetes {

namespace {

using cluster::PodState;

/// A new worker may have to come first, and the image must be pulled.
constexpr auto longest_start = 10min;
/// It reads all segments on its disk.
constexpr auto longest_start_of_historical = 1h;
/// Without a probe, Kubernetes calls a pod ready long before Java listens.
constexpr auto start_without_probe = 2min;
/// `deletionTimestamp` is the end of the grace period. Only a pod without a kubelet stays longer.
constexpr auto removal_after_grace = 30s;

WallTime time_at(const Json& object, std::string_view pointer) {
    return config::parse_wall_time(text_at(object, pointer)).value_or(WallTime{});
}

Json condition_of(const Json& pod, std::string_view type) {
    for (const auto& condition : items_at(pod, "/status/conditions")) {
        if (text_at(condition, "/type") == type) return condition;
    }
    return nullptr;
}

void add_troubles(std::vector<std::string>& troubles, const Json& container) {
    for (const auto* state :
         {"/state/waiting/reason", "/state/terminated/reason", "/lastState/terminated/reason"}) {
        const auto reason = text_at(container, state);
        if (!is_one_of(reason, {"", "ContainerCreating", "PodInitializing"}))
            troubles.push_back(excerpt(reason));
    }
    if (const auto restarts = number_at(container, "/restartCount"); restarts > 0)
        troubles.push_back(fmt::format("{} restart{}", restarts, restarts == 1 ? "" : "s"));
}

/// What the pod shows of crashes and failed starts: "CrashLoopBackOff", "3 restarts".
std::vector<std::string> troubles_of(const Json& pod) {
    std::vector<std::string> troubles;
    if (const auto scheduled = condition_of(pod, "PodScheduled");
        text_at(scheduled, "/reason") == "Unschedulable")
        troubles.push_back("Unschedulable: " + excerpt(text_at(scheduled, "/message")));
    for (const auto& container : items_at(pod, "/status/initContainerStatuses")) {
        if (value_at(container, "/ready") != true &&
            text_at(container, "/state/terminated/reason") != "Completed")
            add_troubles(troubles, container);
    }
    for (const auto& container : items_at(pod, "/status/containerStatuses"))
        add_troubles(troubles, container);
    return troubles;
}

bool has_finished(const Json& pod) {
    return is_one_of(text_at(pod, "/status/phase"), {"Succeeded", "Failed"});
}

/// Reads what every pod has, whatever runs in it.
cluster::Pod place_of(const Json& object) {
    const auto address = text_at(object, "/status/podIP");
    return {.name = excerpt(text_at(object, "/metadata/name"), 253),
            .address = std::string(is_numeric(address) ? address : ""),
            .worker = std::string(text_at(object, "/spec/nodeName"))};
}

void read_state(const Json& object, PodObject& read) {
    const auto ready = condition_of(object, "Ready");
    const auto troubles = troubles_of(object);
    const auto started = time_at(object, "/status/containerStatuses/0/state/running/startedAt");
    const bool runs = started != WallTime{};
    const auto& container = main_container(object);
    read.is_ready = text_at(ready, "/status") == "True";
    read.pod.state = read.is_ready ? PodState::ready : PodState::failing;
    read.pod.status = read.is_ready ? "is ready" : "is not ready";
    if (!troubles.empty()) read.pod.status += fmt::format(" ({})", fmt::join(troubles, ", "));

    if (const auto deleted = time_at(object, "/metadata/deletionTimestamp");
        deleted != WallTime{}) {
        // Kubernetes deletes the pods of a lost worker after five minutes. That is no normal end.
        if (!read.is_ready && text_at(condition_of(object, "DisruptionTarget"), "/reason") ==
                                  "DeletionByTaintManager")
            return;
        read.pod.state = PodState::ending;
        read.limit = deleted + removal_after_grace;
    } else if (!troubles.empty()) {
        return;
    } else if (!read.is_ready && (!runs || time_at(ready, "/lastTransitionTime") <= started + 1s)) {
        read.pod.state = PodState::starting;
        read.limit = time_at(object, "/metadata/creationTimestamp") +
                     (runs && read.pod.tier == Tier::historical ? longest_start_of_historical
                                                                : longest_start);
    } else if (read.is_ready && value_at(container, "/readinessProbe").is_null() &&
               value_at(container, "/startupProbe").is_null()) {
        read.pod.state = PodState::starting;
        read.limit = started + start_without_probe;
    }
}

}  // namespace

cluster::Pod PodObject::at(WallTime now) const {
    auto current = pod;
    if (now > limit) current.state = is_ready ? PodState::ready : PodState::failing;
    if (current.state == PodState::starting) current.status = "is starting";
    if (current.state == PodState::ending) current.status = "was deleted";
    return current;
}

std::optional<PodObject> parse_pod(const Json& object, const WantedPods& wanted) {
    PodObject read{place_of(object)};
    read.kind = read_kind(object, wanted, read.pod);
    if (has_finished(object) || read.kind == PodKind::unwanted) return {};
    read.installation = label(object, {"druid_cr", "cnpg.io/cluster", "cluster-name",
                                       "app.kubernetes.io/instance", "release"});
    read.druid_cluster = label(object, {"druidDiscoveryAnnouncement-cluster-identifier"});
    read_state(object, read);
    return read;
}

std::optional<ListedPod> parse_any_pod(const Json& object) {
    if (has_finished(object)) return {};
    ListedPod read{place_of(object)};
    read.pod_namespace = text_at(object, "/metadata/namespace");
    read.has_own_address = value_at(object, "/spec/hostNetwork") != true;
    read.task_group = task_group_of(object);
    for (const auto system : {WantedPods::System::zookeeper, WantedPods::System::database}) {
        if (read_kind(object, {system}, read) == PodKind::wanted) read.system = system;
    }
    if (text_at(condition_of(object, "Ready"), "/status") != "True") read.state = PodState::failing;
    if (!text_at(object, "/metadata/deletionTimestamp").empty()) read.state = PodState::ending;
    return read;
}

std::string eviction_of(const Json& object) {
    if (text_at(object, "/status/reason") != "Evicted") return {};
    return fmt::format("was evicted ({})", excerpt(text_at(object, "/status/message")));
}

std::string parse_lock_holder(const Json& object) {
    const auto lock = parse_json(
        text_at(object, "/metadata/annotations/control-plane.alpha.kubernetes.io~1leader"));
    const auto holder = text_at(lock, "/holderIdentity");
    return endpoint_of_url(holder) ? std::string(holder) : "";
}

}  // namespace druidwatch::probes::kubernetes
