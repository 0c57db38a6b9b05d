#include "cluster/changes/last_seen.hpp"

namespace druidwatch::cluster {
namespace {

std::string peer_group_of(const SeenProcess& process) {
    return PeerGroups::group_of(name_of(process.tier), process.properties);
}

std::vector<std::string> one_after_the_other(std::vector<std::string> first,
                                             std::vector<std::string> second) {
    std::ranges::move(second, std::back_inserter(first));
    return first;
}

}  // namespace

PeerComparison::PeerComparison(const LastSeen& last_seen) {
    for (const auto& [node, process] : last_seen.processes) {
        const auto group = peer_group_of(process);
        versions_.add(group, process.version);
        properties_.add(group, process.properties);
    }
}

std::vector<std::string> PeerComparison::differences_of(const SeenProcess& process) const {
    const auto group = peer_group_of(process);
    return one_after_the_other(
        differences_from_peers(process.version, versions_.usual_beside(group, process.version)),
        differences_from_peers(process.properties,
                               properties_.usual_beside(group, process.properties)));
}

std::vector<std::string> PeerComparison::changes_by(const SeenProcess& process) const {
    const auto group = peer_group_of(process);
    return one_after_the_other(
        changes_between(versions_.usual_beside(group, process.version), process.version),
        changes_between(properties_.usual_beside(group, process.properties), process.properties));
}

}  // namespace druidwatch::cluster
