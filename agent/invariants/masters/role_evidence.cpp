#include "invariants/masters/role_evidence.hpp"

#include <utility>

#include <fmt/format.h>

namespace druidwatch::invariants::role {

using cluster::ClusterView;
using cluster::EvidenceList;
using cluster::Role;

EvidenceList evidence_of_all(const ClusterView& view, Role role) {
    EvidenceList list;
    for (const auto& master : view.druid->masters) {
        if (const auto* answers = master.role(role)) {
            add_evidence(list, master.node, answers->leads,
                         [](bool leads) { return leads ? "isLeader: yes" : "isLeader: no"; });
        }
    }
    return list;
}

void add_latch(EvidenceList& list, const ClusterView& view, Role role) {
    if (const auto* history = latch_of(view, role)) {
        add_evidence(list, "latch", *history, [](const cluster::Latch& latch) {
            std::vector<std::string> order;
            for (const auto& contender : latch.contenders) order.push_back(contender.url);
            return order.empty() ? std::string("empty")
                                 : fmt::format("{}", fmt::join(order, ", then "));
        });
    }
}

std::string_view place_of_election(const ClusterView& view) {
    const auto type = view.druid->discovery_type();
    if (type == "k8s") return "the API server of Kubernetes";
    if (type == "consul") return "Consul";
    return type == "curator" || view.zookeeper ? "ZooKeeper" : "ZooKeeper or Kubernetes";
}

Verdict holds_if_any_answered(const ClusterView& view, Role role) {
    if (!view.druid->history_of(role).claims.empty()) return holds();
    return unknown("No master has said yet whether it leads.", evidence_of_all(view, role))
        .ending_alert();
}

std::optional<Verdict> unknown_if_unseen(LatchPlace place) {
    switch (place) {
        case LatchPlace::first:
        case LatchPlace::waits:
        case LatchPlace::absent:
            return {};
        case LatchPlace::unread:
            return unknown("The latch can't be read.");
        case LatchPlace::unclear:
            return unknown(
                "The latch has a name that belongs to no known master. It may be this one. Set "
                "druid.host to a name by which this agent can reach the master.");
        case LatchPlace::another_tree:
            return unknown(
                "ZooKeeper has no Druid process below `base_path`. If druid.zk.service.host ends "
                "with a path (a chroot), `base_path` must begin with that path.");
        case LatchPlace::unreported:
            return unknown(
                "The latch below `base_path` is empty. Druid may use another path, but "
                "druid.zk.paths.coordinatorPath can't be read from /status/properties.");
        case LatchPlace::elsewhere:
            return unknown(
                "The latch can't be seen: Druid elects its leaders without ZooKeeper, or no "
                "`zookeeper` section is configured.");
    }
    std::unreachable();
}

}  // namespace druidwatch::invariants::role
