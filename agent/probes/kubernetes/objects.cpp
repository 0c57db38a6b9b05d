#include "probes/kubernetes/objects.hpp"

#include <algorithm>

#include <fmt/ranges.h>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"
#include "cluster/discovery/announced_names.hpp"
#include "config/values.hpp"

namespace druidwatch::probes::kubernetes {

namespace {

using Json = boost::json::value;
using cluster::PodState;
using Words = std::initializer_list<std::string_view>;

/// A new worker may have to come first, and the image must be pulled.
constexpr auto longest_start = 10min;
/// It reads all segments on its disk.
constexpr auto longest_start_of_historical = 1h;
/// Without a probe, Kubernetes calls a pod ready long before Java listens.
constexpr auto start_without_probe = 2min;
/// `deletionTimestamp` is the end of the grace period. Only a pod without a kubelet stays longer.
constexpr auto removal_after_grace = 30s;

struct Component {
    std::string_view name;  ///< as in Druid's annotation. In labels, capitals and dashes vary
    std::string_view announced_as;
    Tier tier;
    std::uint16_t port;
};
constexpr Component components[] = {{"coordinator", "COORDINATOR", Tier::master, 8081},
                                    {"overlord", "OVERLORD", Tier::master, 8090},
                                    {"broker", "BROKER", Tier::broker, 8082},
                                    {"router", "ROUTER", Tier::router, 8888},
                                    {"historical", "HISTORICAL", Tier::historical, 8083},
                                    {"middleManager", "MIDDLE_MANAGER", Tier::overlord, 8091},
                                    {"indexer", "INDEXER", Tier::overlord, 8091}};
/// Druid's default port for TLS is so much higher.
constexpr int tls_port_offset = 200;

const Json& value_at(const Json& object, std::string_view pointer) {
    static const Json null;
    boost::system::error_code error;
    const auto* found = object.find_pointer(pointer, error);
    return found ? *found : null;
}

std::int64_t number_at(const Json& object, std::string_view pointer) {
    const auto* number = value_at(object, pointer).if_int64();
    return number ? *number : 0;
}

WallTime time_at(const Json& object, std::string_view pointer) {
    return config::parse_wall_time(text_at(object, pointer)).value_or(WallTime{});
}

bool is_one_of(std::string_view word, Words words) { return std::ranges::count(words, word) > 0; }

/// The first of these labels that the pod has.
std::string label(const Json& pod, Words keys) {
    const auto* labels = value_at(pod, "/metadata/labels").if_object();
    for (const auto key : keys) {
        if (labels && labels->contains(key)) return text_of(*labels, key);
    }
    return {};
}

bool is_app(const Json& pod, Words names) {
    return std::ranges::any_of(Words{"app.kubernetes.io/name", "app", "application", "kind"},
                               [&](auto key) { return is_one_of(label(pod, {key}), names); });
}

std::string component_of(const Json& pod) {
    auto name = lower_case(label(pod, {"component", "app.kubernetes.io/component"}));
    std::erase(name, '-');
    return name;
}

/// Jobs and connection pools have the labels of the servers that they belong to.
bool is_helper(const Json& pod) {
    return text_at(pod, "/metadata/ownerReferences/0/kind") == "Job" ||
           !label(pod, {"cnpg.io/poolerName", "connection-pooler"}).empty() ||
           is_one_of(component_of(pod), {"pgpool", "metrics"});
}

/// The container port with one of these names; 0 if there is none.
std::uint16_t named_port(const Json& container, Words names) {
    for (const auto& port : items_at(container, "/ports")) {
        if (is_one_of(text_at(port, "/name"), names))
            return static_cast<std::uint16_t>(number_at(port, "/containerPort"));
    }
    return 0;
}

/// The server's own container. A service mesh may put its proxy first.
const Json& main_container(const Json& pod) {
    const bool has_proxy_first = text_at(pod, "/spec/containers/0/name").ends_with("-proxy");
    return value_at(pod, has_proxy_first ? "/spec/containers/1" : "/spec/containers/0");
}

/// druid-operator declares no port by default, but always a probe. Istio moves probes to a port and
/// a path of its own.
std::uint16_t port_of_druid(const Json& container, std::uint16_t usual) {
    const auto& probe = value_at(container, "/readinessProbe/httpGet");
    for (const auto port : std::initializer_list<std::int64_t>{
             text_at(probe, "/path").starts_with("/app-health") ? 0 : number_at(probe, "/port"),
             named_port(container, {"http", "https"}),
             text_at(container, "/ports/0/name").contains("metrics")
                 ? 0
                 : number_at(container, "/ports/0/containerPort")}) {
        if (port > 0) return static_cast<std::uint16_t>(port);
    }
    return usual;
}

/// Returns false if the pod is no process of Druid. An announcement is an annotation:
///
///     druidNodeInfo-broker: {"druidNode":{"host":"10.244.1.7","plaintextPort":8082}}
bool read_druid(const Json& object, bool is_selected, cluster::Pod& pod) {
    const auto labelled =
        is_selected || is_app(object, {"druid"}) || !label(object, {"druid_cr"}).empty()
            ? component_of(object)
            : "";
    const Component* kind = nullptr;
    for (const auto& component : components) {
        const auto info = parse_json(
            text_at(object, fmt::format("/metadata/annotations/druidNodeInfo-{}", component.name)));
        const auto* node = value_at(info, "/druidNode").if_object();
        if (node)
            pod.announced.push_back({std::string(component.announced_as), host_of_druid(*node),
                                     port_of(*node, "plaintextPort"), port_of(*node, "tlsPort"),
                                     text_of(*node, "service")});
        if (!kind && (node || labelled == lower_case(component.name))) kind = &component;
    }
    if (!kind) return false;
    const auto& container = main_container(object);
    pod.tier = kind->tier;
    if (const auto role = cluster::master_role({.role = std::string(kind->announced_as)}))
        pod.roles = {*role};
    pod.port = port_of_druid(container, kind->port);
    pod.uses_tls = pod.port == named_port(container, {"https"}) ||
                   pod.port == kind->port + tls_port_offset ||
                   text_at(container, "/readinessProbe/httpGet/scheme") == "HTTPS";
    return true;
}

/// Sets tier and port. Returns false if the pod is not wanted.
bool read_kind(const Json& object, const WantedPods& wanted, cluster::Pod& pod) {
    const bool is_selected = !wanted.selector.empty();
    switch (wanted.system) {
        case WantedPods::System::zookeeper:
            pod.tier = Tier::zookeeper;
            pod.port =
                named_port(main_container(object), {"client", "tcp-client", "client-tls", "zk"});
            if (pod.port == 0) pod.port = 2181;
            return is_selected || is_app(object, {"zookeeper", "ZookeeperMember"});
        case WantedPods::System::database:
            pod.tier = Tier::metadata;
            pod.port = wanted.port;
            return is_selected || label(object, {"cnpg.io/podRole"}) == "instance" ||
                   is_app(object, {"spilo", "postgresql", "postgresql-ha", "mysql", "mariadb",
                                   "mariadb-galera"});
        case WantedPods::System::druid:
            return read_druid(object, is_selected, pod);
    }
    std::unreachable();
}

Json condition_of(const Json& pod, std::string_view type) {
    for (const auto& condition : items_at(pod, "/status/conditions")) {
        if (text_at(condition, "/type") == type) return condition;
    }
    return nullptr;
}

/// What the containers show of crashes and failed starts: "CrashLoopBackOff", "3 restarts".
std::vector<std::string> troubles_of(const Json& pod) {
    std::vector<std::string> troubles;
    for (const auto& container : items_at(pod, "/status/containerStatuses")) {
        for (const auto* state : {"/state/waiting/reason", "/state/terminated/reason",
                                  "/lastState/terminated/reason"}) {
            const auto reason = text_at(container, state);
            if (!is_one_of(reason, {"", "ContainerCreating", "PodInitializing"}))
                troubles.push_back(excerpt(reason));
        }
        if (const auto restarts = number_at(container, "/restartCount"); restarts > 0)
            troubles.push_back(fmt::format("{} restart{}", restarts, restarts == 1 ? "" : "s"));
    }
    return troubles;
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

std::string_view text_at(const Json& object, std::string_view pointer) {
    const auto* text = value_at(object, pointer).if_string();
    return text ? std::string_view(*text) : "";
}

std::span<const Json> items_at(const Json& object, std::string_view pointer) {
    const auto* items = value_at(object, pointer).if_array();
    return items ? std::span(items->data(), items->size()) : std::span<const Json>();
}

cluster::Pod PodObject::at(WallTime now) const {
    auto current = pod;
    if (now > limit) current.state = is_ready ? PodState::ready : PodState::failing;
    if (current.state == PodState::starting) current.status = "is starting";
    if (current.state == PodState::ending) current.status = "was deleted";
    return current;
}

std::optional<PodObject> parse_pod(const Json& object, const WantedPods& wanted) {
    PodObject read{{.name = excerpt(text_at(object, "/metadata/name"), 253)}};
    const bool has_finished = is_one_of(text_at(object, "/status/phase"), {"Succeeded", "Failed"});
    if (has_finished || is_helper(object) || !read_kind(object, wanted, read.pod)) return {};
    if (const auto address = text_at(object, "/status/podIP"); is_numeric(address))
        read.pod.address = address;
    read.pod.worker = text_at(object, "/spec/nodeName");
    read.installation = label(object, {"druid_cr", "cnpg.io/cluster", "cluster-name",
                                       "app.kubernetes.io/instance", "release"});
    read.druid_cluster = label(object, {"druidDiscoveryAnnouncement-cluster-identifier"});
    read_state(object, read);
    return read;
}

std::string parse_lock_holder(const Json& object) {
    const auto lock = parse_json(
        text_at(object, "/metadata/annotations/control-plane.alpha.kubernetes.io~1leader"));
    const auto holder = text_at(lock, "/holderIdentity");
    return endpoint_of_url(holder) ? std::string(holder) : "";
}

}  // namespace druidwatch::probes::kubernetes
