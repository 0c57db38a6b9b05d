#include "probes/kubernetes/pod_kind.hpp"

#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/text.hpp"
#include "cluster/discovery/announced_names.hpp"

namespace druidwatch::probes::kubernetes {

namespace {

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

bool is_app(const Json& pod, Words names) {
    return std::ranges::any_of(Words{"app.kubernetes.io/name", "app", "application", "kind"},
                               [&](auto key) { return is_one_of(label(pod, {key}), names); });
}

bool has_label_of_druid(const Json& pod) {
    return is_app(pod, {"druid"}) || !label(pod, {"druid_cr"}).empty();
}

/// The first word of the label. wiremind's chart adds a tier or a category: "historical-hot".
std::string component_of(const Json& pod) {
    const auto name = lower_case(label(pod, {"component", "app.kubernetes.io/component"}));
    return name.starts_with("middle-manager") ? "middlemanager" : name.substr(0, name.find('-'));
}

/// Jobs, connection pools and repmgr's witness have the labels of the servers that they belong to.
/// The witness is a writable PostgreSQL without Druid's data.
bool is_helper(const Json& pod) {
    return text_at(pod, "/metadata/ownerReferences/0/kind") == "Job" ||
           !label(pod, {"cnpg.io/poolerName", "connection-pooler"}).empty() ||
           label(pod, {"role"}) == "witness" ||
           is_one_of(component_of(pod), {"pgpool", "metrics", "exporter"});
}

/// The container port with one of these names; 0 if there is none.
std::uint16_t named_port(const Json& container, Words names) {
    for (const auto& port : items_at(container, "/ports")) {
        if (is_one_of(text_at(port, "/name"), names))
            return static_cast<std::uint16_t>(number_at(port, "/containerPort"));
    }
    return 0;
}

/// Istio moves each probe to a path of its proxy, and keeps the original in a variable there:
///
///     {"/app-health/druid/readyz":{"httpGet":{"path":"/status/health","port":8088}}}
Json probe_before_istio(const Json& pod, std::string_view path) {
    for (const auto* containers : {"/spec/containers", "/spec/initContainers"}) {
        for (const auto& container : items_at(pod, containers)) {
            for (const auto& variable : items_at(container, "/env")) {
                if (text_at(variable, "/name") != "ISTIO_KUBE_APP_PROBERS") continue;
                auto probes = parse_json(text_at(variable, "/value"));
                if (probes.is_object()) return probes.get_object()[path];
            }
        }
    }
    return nullptr;
}

struct ProbedPort {
    std::uint16_t number = 0;  ///< 0 if no probe has a port
    bool uses_tls = false;
};

ProbedPort probed_port(const Json& pod) {
    const auto& container = main_container(pod);
    for (const auto* kind : {"/readinessProbe", "/startupProbe", "/livenessProbe"}) {
        const auto& written = value_at(container, kind);
        const auto path = text_at(written, "/httpGet/path");
        const auto probe =
            path.starts_with("/app-health") ? probe_before_istio(pod, path) : written;
        for (const auto* port : {"/httpGet/port", "/tcpSocket/port"}) {
            const auto name = text_at(probe, port);
            const auto number =
                name.empty() ? number_at(probe, port) : named_port(container, {name});
            if (number > 0)
                return {static_cast<std::uint16_t>(number),
                        text_at(probe, "/httpGet/scheme") == "HTTPS"};
        }
    }
    return {};
}

bool declares_port(const Json& container, std::uint16_t number) {
    return std::ranges::any_of(items_at(container, "/ports"), [&](const Json& port) {
        return number_at(port, "/containerPort") == number;
    });
}

/// druid-operator declares no port by default, but always a probe.
void read_port_of_druid(const Json& object, std::uint16_t usual, cluster::Pod& pod) {
    const auto& container = main_container(object);
    const auto probed = probed_port(object);
    pod.port = probed.number > 0 ? probed.number : named_port(container, {"http", "https"});
    if (pod.port == 0) {
        const auto first = number_at(container, "/ports/0/containerPort");
        const bool may_be_first =
            first > 0 && !text_at(container, "/ports/0/name").contains("metrics");
        pod.is_port_guessed = !declares_port(container, usual);
        pod.port = pod.is_port_guessed && may_be_first ? static_cast<std::uint16_t>(first) : usual;
    }
    pod.uses_tls = probed.uses_tls || pod.port == named_port(container, {"https"}) ||
                   pod.port == usual + tls_port_offset;
}

/// An announcement is an annotation:
///
///     druidNodeInfo-broker: {"druidNode":{"host":"10.244.1.7","plaintextPort":8082}}
PodKind read_druid(const Json& object, bool is_selected, cluster::Pod& pod) {
    const auto labelled = is_selected || has_label_of_druid(object) ? component_of(object) : "";
    const Component* kind = nullptr;
    for (const auto& component : components) {
        const auto info = parse_json(
            text_at(object, fmt::format("/metadata/annotations/druidNodeInfo-{}", component.name)));
        const auto* node = value_at(info, "/druidNode").if_object();
        if (node)
            pod.announced.push_back(
                cluster::announcement_of(std::string(component.announced_as), *node));
        if (!kind && (node || labelled == lower_case(component.name))) kind = &component;
    }
    if (!kind) return has_label_of_druid(object) ? PodKind::druid_without_role : PodKind::unwanted;
    pod.tier = kind->tier;
    if (const auto role = cluster::master_role({.role = std::string(kind->announced_as)}))
        pod.roles = {*role};
    read_port_of_druid(object, kind->port, pod);
    return PodKind::wanted;
}

void read_port_of_zookeeper(const Json& container, cluster::Pod& pod) {
    pod.port = named_port(container, {"client", "tcp-client", "client-tls", "zk"});
    if (pod.port > 0) return;
    pod.port = 2181;
    pod.is_port_guessed = !declares_port(container, pod.port);
}

}  // namespace

PodKind read_kind(const Json& object, const WantedPods& wanted, cluster::Pod& pod) {
    if (is_helper(object)) return PodKind::unwanted;
    const bool is_selected = !wanted.selector.empty();
    const auto wanted_if = [&](bool has_usual_labels) {
        return is_selected || has_usual_labels ? PodKind::wanted : PodKind::unwanted;
    };
    switch (wanted.system) {
        case WantedPods::System::zookeeper:
            pod.tier = Tier::zookeeper;
            read_port_of_zookeeper(main_container(object), pod);
            return wanted_if(is_app(object, {"zookeeper", "ZookeeperMember"}));
        case WantedPods::System::database:
            pod.tier = Tier::metadata;
            pod.port = wanted.port;
            return wanted_if(label(object, {"cnpg.io/podRole"}) == "instance" ||
                             is_app(object, {"spilo", "postgresql", "postgresql-ha", "mysql",
                                             "mariadb", "mariadb-galera"}));
        case WantedPods::System::druid:
            return read_druid(object, is_selected, pod);
    }
    std::unreachable();
}

/// A supervisor adds random letters to the name of the group (createIndexTasks in
/// KafkaSupervisor.java). The annotation `task.group.id` is the same for all its groups.
std::string task_group_of(const Json& object) {
    if (label(object, {"druid.k8s.peons"}).empty()) return {};
    auto id = text_at(object, "/metadata/annotations/task.id");
    if (is_one_of(text_at(object, "/metadata/annotations/task.type"),
                  {"index_kafka", "index_kinesis"}))
        id = id.substr(0, id.rfind('_'));
    return excerpt(id.empty() ? text_at(object, "/metadata/name") : id, 300);
}

}  // namespace druidwatch::probes::kubernetes
