#include "exporters/prometheus/service_discovery.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "base/text.hpp"
#include "cluster/discovery/announced_names.hpp"
#include "cluster/discovery/node_list.hpp"

namespace druidwatch::exporters {
namespace {

namespace json = boost::json;

using LabelSet = std::map<std::string, std::string>;
using Groups = std::map<LabelSet, std::set<std::string>>;

/// The announced processes, as ZooKeeper or the Coordinator tells them.
const cluster::Announcements* announcements(const cluster::ClusterView& view) {
    if (view.zookeeper) {
        const auto* seen = view.zookeeper->announcements.last_answer();
        if (seen) return &*seen->answer;
    }
    // Only the leader is asked, so an earlier leader has an old answer.
    const cluster::Observation<cluster::Announcements>* newest = nullptr;
    for (const auto& master : view.druid->masters) {
        const auto* reported = master.cluster.last_answer();
        if (reported && (!newest || reported->answered.mono > newest->answered.mono))
            newest = reported;
    }
    return newest ? &*newest->answer : nullptr;
}

bool announces(const cluster::Announcement& announced, const cluster::Process& process) {
    return std::ranges::any_of(names_of(announced),
                               [&](const auto& name) { return process.is_called(name); });
}

/// Collects the processes of one cluster, each once.
class Collector {
  public:
    Collector(const cluster::ClusterView& view, Groups& groups)
        : view_(view), groups_(groups), announced_(announcements(view)) {}

    void collect() {
        const auto nodes = node_list(*view_.druid);
        for (const auto& node : nodes.processes) {
            if (node.tier == Tier::balancer) continue;
            add(node, name_of(node.roles.size() == 1 ? tier_of(node.roles.front()) : node.tier));
        }
        if (!announced_) return;
        for (const auto& process : announced_->processes) add_announced(process);
    }

  private:
    void add(const cluster::Process& process, std::string_view tier) {
        // Historicals are listed as they announce themselves, with the plaintext port if there is
        // one.
        if (announced_ && tier == name_of(Tier::historical) && !process.configured) return;
        seen_.push_back(&process);
        const auto endpoint = endpoint_of_url(process.url);
        if (!endpoint || endpoint->host.ends_with(pod_without_address)) return;
        std::string_view announced;
        if (announced_) {
            const bool there = std::ranges::any_of(
                announced_->processes, [&](const auto& one) { return announces(one, process); });
            announced = there ? "true" : "false";
        }
        put(to_string(*endpoint), tier, announced, process.url.starts_with("https://"));
    }

    /// Adds a process that `add` has not got, such as a MiddleManager.
    void add_announced(const cluster::Announcement& process) {
        const bool is_seen =
            std::ranges::any_of(seen_, [&](const auto* one) { return announces(process, *one); });
        const auto names = names_of(process);  // the plaintext port is last
        if (is_seen || names.empty()) return;
        put(names.back(), lower_case(process.role), "true", process.plaintext_port <= 0);
    }

    void put(const std::string& target, std::string_view tier, std::string_view announced,
             bool tls) {
        LabelSet labels{{"__meta_druidwatch_cluster", view_.name},
                        {"__meta_druidwatch_tier", std::string(tier)},
                        {"druid_cluster", view_.name}};
        if (!announced.empty()) labels["__meta_druidwatch_announced"] = announced;
        if (tls) labels["__scheme__"] = "https";
        groups_[labels].insert(target);
    }

    const cluster::ClusterView& view_;
    Groups& groups_;
    const cluster::Announcements* announced_;
    std::vector<const cluster::Process*> seen_;
};

/// Whether the processes of a cluster were discovered at least once since the agent started.
bool is_discovered(const cluster::ClusterView& view, config::Discovery discovery) {
    if (discovery == config::Discovery::kubernetes) return view.kubernetes->was_listed;
    const bool reads_tree = view.zookeeper && !view.zookeeper->base_path.empty();
    if (reads_tree || discovery == config::Discovery::coordinator) {
        return announcements(view) != nullptr;
    }
    const auto& druid = *view.druid;
    return discovery != config::Discovery::dns || !druid.masters.empty() ||
           !druid.brokers.empty() || !druid.routers.empty();
}

}  // namespace

std::optional<std::string> cluster_to_discover(const watch::Snapshot& snapshot) {
    // If the ZooKeeper of one cluster stays away, the other clusters must still get their targets.
    constexpr milliseconds waits{10min};
    if (snapshot.taken.mono - snapshot.started.mono > waits) return {};
    for (const auto& cluster : snapshot.clusters) {
        if (!cluster.view.druid) continue;
        auto discovery = config::Discovery::fixed;
        if (snapshot.config) {
            const auto reported = std::ranges::find(snapshot.config->clusters, cluster.view.name,
                                                    &config::Cluster::name);
            const bool is_there = reported != snapshot.config->clusters.end() && reported->druid;
            if (is_there) discovery = reported->druid->discovery;
        }
        if (!is_discovered(cluster.view, discovery)) return cluster.view.name;
    }
    return {};
}

std::string discovered_targets(const watch::Snapshot& snapshot) {
    Groups groups;
    for (const auto& cluster : snapshot.clusters) {
        if (cluster.view.druid) Collector(cluster.view, groups).collect();
    }
    json::array document;
    for (const auto& [labels, targets] : groups) {
        json::array addresses;
        for (const auto& target : targets) addresses.emplace_back(target);
        json::object names;
        for (const auto& [name, value] : labels) names[name] = value;
        document.push_back(json::object{{"targets", addresses}, {"labels", names}});
    }
    return json::serialize(document) + "\n";
}

}  // namespace druidwatch::exporters
