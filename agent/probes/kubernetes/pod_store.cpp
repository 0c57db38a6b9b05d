#include "probes/kubernetes/pod_store.hpp"

#include <set>

#include <fmt/ranges.h>

namespace druidwatch::probes::kubernetes {

bool PodStore::take(const std::string& name, const boost::json::value* object, Monotonic now) {
    if (auto read = object ? parse_pod(*object, wanted_) : std::nullopt) {
        auto& entry = pods_[name];
        if (read->is_ready) entry.eviction.clear();
        entry.object = *std::move(read);
        entry.gone_at.reset();
        return true;
    }
    if (const auto known = pods_.find(name); known != pods_.end()) {
        auto& [last, gone_at, eviction] = known->second;
        if (object) eviction = eviction_of(*object);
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
        if (wanted_.selector.empty() && entry.object.kind == PodKind::wanted &&
            !entry.object.installation.empty())
            installations.insert(entry.object.installation);
    }
    if (installation_.empty() && installations.size() > 1) {
        view.error = fmt::format("the pods belong to several installations ({}): set `selector`",
                                 fmt::join(installations, ", "));
        return;
    }
    if (installation_.empty() && !installations.empty()) installation_ = *installations.begin();
    for (const auto& [name, entry] : pods_) {
        const auto& its = entry.object.installation;
        if (!its.empty() && !installation_.empty() && its != installation_) continue;
        auto pod = entry.object.at(now.wall);
        if (!entry.eviction.empty() && pod.starts_or_ends()) {
            pod.state = cluster::PodState::failing;
            pod.status = entry.eviction;
        }
        if (entry.object.kind == PodKind::wanted) {
            view.pods.push_back(std::move(pod));
        } else if (!entry.gone_at) {
            view.pods_without_role.push_back(std::move(pod));
        }
        if (!entry.object.druid_cluster.empty()) druid_cluster_ = entry.object.druid_cluster;
    }
}

}  // namespace druidwatch::probes::kubernetes
