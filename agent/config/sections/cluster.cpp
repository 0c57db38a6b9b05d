#include <fmt/format.h>

#include "config/sections/sections.hpp"
#include "config/yaml/codecs.hpp"
#include "config/yaml/section.hpp"

namespace druidwatch::config {
namespace {

/// The name becomes a label, a part of URLs and a part of file names.
Codec<std::string> cluster_name() {
    return scalar_codec<std::string>("a name, such as production", parse_cluster_name,
                                     [](const std::string& name) { return name; });
}

/// A key that has no effect is a mistake: its author believes that pods are watched.
void check_pods(const Cluster& cluster, const Value& map, Problems& problems) {
    const auto refuse = [&](const Value& section, const std::string& key) {
        if (const auto* value = section.find(key))
            problems.add(value->place, "`" + key + "` has no effect",
                         "add `discovery: kubernetes`, or remove it");
    };
    if (!cluster.asks_kubernetes()) refuse(map, "kubernetes");
    for (const auto* key : {"selector", "namespace"}) {
        if (cluster.zookeeper && !has_pods(cluster.zookeeper)) refuse(*map.find("zookeeper"), key);
        if (cluster.metadata_store && !has_pods(cluster.metadata_store))
            refuse(*map.find("metadata_store"), key);
        if (cluster.druid && !has_pods(cluster.druid)) refuse(*map.find("druid"), key);
    }
}

void check(Cluster& cluster, const Value& map, Problems& problems) {
    check_pods(cluster, map, problems);
    if (!cluster.zookeeper && !cluster.metadata_store && !cluster.druid) {
        problems.add(map.place, fmt::format("cluster `{}` has nothing to watch", cluster.name),
                     "add zookeeper, metadata_store or druid");
    }
    if (cluster.zookeeper || !cluster.druid || cluster.druid->discovery != Discovery::zookeeper) {
        return;
    }
    if (const auto* asked = map.find("druid")->find("discovery")) {
        problems.add(asked->place, "discovery by ZooKeeper needs a section `zookeeper`",
                     "add zookeeper, or write coordinator, dns or static");
    } else {
        auto& druid = *cluster.druid;
        const bool has_only_routers = !druid.routers.empty() && druid.coordinators.empty() &&
                                      druid.overlords.empty() && druid.brokers.empty();
        druid.discovery = has_only_routers ? Discovery::router : Discovery::fixed;
    }
}

}  // namespace

Codec<Cluster> cluster_section() {
    return map_of(Section<Cluster>{
        "a map with name, zookeeper, metadata_store and druid",
        {required(key(
             "name", &Cluster::name, cluster_name(),
             "The name of the cluster. Alerts and metrics have it in the label druid_cluster.")),
         key("labels", &Cluster::labels, labels(),
             "Labels for the alerts, metrics and rules of this cluster. They replace "
             "`external_labels` of the same name."),
         key("has_spares", &Cluster::has_spares, boolean(),
             "With `false`, the cluster lacks spare nodes on purpose, and no alert tells of that."),
         key("objective", &Cluster::objective,
             scalar_codec<double>("a percentage, such as 99.9", parse_objective,
                                  [](double percent) { return fmt::to_string(percent); }),
             "The availability that `report` and the status page compare with."),
         key("zones", &Cluster::zones,
             named("a map, such as {east: [host1, host2]}", one_line(),
                   list_of(one_line(), std::identity())),
             "The hosts or nodes in each zone, for `ok-to-stop` and `audit`. A pod has the zone of "
             "its Kubernetes node."),
         key("kubernetes", &Cluster::kubernetes, kubernetes_section(),
             "Where the pods are, for `discovery: kubernetes`."),
         key("zookeeper", &Cluster::zookeeper, zookeeper_section(),
             "The ZooKeeper ensemble. Not needed if Druid uses Kubernetes for discovery."),
         key("metadata_store", &Cluster::metadata_store, metadata_store_section(),
             "The database and its standbys."),
         key("druid", &Cluster::druid, druid_section(), "The processes of Druid.")},
        check});
}

}  // namespace druidwatch::config
