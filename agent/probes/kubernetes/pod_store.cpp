#include "probes/kubernetes/pod_store.hpp"

#include <set>

#include <fmt/ranges.h>

namespace druidwatch::probes::kubernetes {

bool PodStore::take(const std::string& name, const boost::json::value* object, Monotonic now) {
    if (auto read = object ? parse_pod(*object, wanted_) : std::nullopt) {
        pods_.insert_or_assign(name, Entry{*std::move(read)});
        return true;
    }
    if (const auto known = pods_.find(name); known != pods_.end()) {
        auto& [last, gone_at] = known->second;
        gone_at = gone_at.value_or(now);
        last.pod.address.clear();  // another pod may get it
        last.pod.state = cluster::PodState::ending;
        last.limit = WallTime::max();
    }
    return false;
}

void PodStore::add_to(cluster::KubernetesView& view, Instant now) {
    std::erase_if(pods_, [&](const auto& one) {
        return now.mono - one.second.gone_at.value_or(now.mono) >= gone_pod_stays;
    });
    std::set<std::string> installations;
    for (const auto& [name, entry] : pods_) {
        if (selector().empty() && !entry.object.installation.empty())
            installations.insert(entry.object.installation);
    }
    if (installation_.empty() && installations.size() > 1) {
        view.error = fmt::format("the pods belong to several installations ({}): set `selector`",
                                 fmt::join(installations, ", "));
        return;
    }
    if (installation_.empty() && !installations.empty()) installation_ = *installations.begin();
    installations.erase(installation_);
    for (const auto& [name, entry] : pods_) {
        if (installations.contains(entry.object.installation)) continue;
        view.pods.push_back(entry.object.at(now.wall));
        if (!entry.object.druid_cluster.empty()) druid_cluster_ = entry.object.druid_cluster;
    }
}

}  // namespace druidwatch::probes::kubernetes
