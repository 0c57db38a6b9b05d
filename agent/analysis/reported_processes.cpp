#include "analysis/reported_processes.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "cluster/discovery/announced_names.hpp"

namespace druidwatch::analysis {
namespace {

using cluster::Announcements;
using cluster::ClusterView;

/// The list of processes that was answered last; nullptr if there is none.
const cluster::ObservationHistory<Announcements>* list_of_processes(const ClusterView& view) {
    if (view.zookeeper) return &view.zookeeper->announcements;
    const cluster::ObservationHistory<Announcements>* newest = nullptr;
    for (const auto& master : view.druid->masters) {
        const auto* reported = master.cluster.last_answer();
        if (!reported) continue;
        const bool is_newer =
            !newest || reported->answered.mono > newest->last_answer()->answered.mono;
        if (is_newer) newest = &master.cluster;
    }
    return newest;
}

}  // namespace

const cluster::Observation<Announcements>* last_reported_processes(const ClusterView& view) {
    const auto* list = list_of_processes(view);
    return list ? list->last_answer() : nullptr;
}

const Announcements* reported_processes(const ClusterView& view, Monotonic now) {
    const auto* list = list_of_processes(view);
    const auto* reported = list ? list->current(now) : nullptr;
    const bool is_of_another_ensemble =
        reported && view.zookeeper && !view.zookeeper->belongs(reported->read_through, now);
    return is_of_another_ensemble ? nullptr : reported;
}

std::vector<std::string> names_of_kind(const Announcements& reported, std::string_view kind) {
    std::vector<std::string> names;
    for (const auto& process : reported.processes) {
        if (process.role != kind) continue;
        auto all = cluster::names_of(process);
        if (all.empty() || std::ranges::count(names, all.front()) > 0) continue;
        names.push_back(std::move(all.front()));
    }
    return names;
}

WallTime wall_time(const ClusterView& view, Monotonic now) {
    return (view.started + (now - view.started.mono)).wall;
}

cluster::Evidence evidence_of(const cluster::UnresolvedName& name, WallTime at) {
    if (name.node == cluster::KubernetesView::node)
        return {name.node, name.error.empty() ? "the pods were not listed yet" : name.error, at};
    const auto* what = name.is_certain ? "the name has no address" : "no name server answers";
    return {name.node, name.error.empty() ? what : fmt::format("{}: {}", what, name.error), at};
}

cluster::EvidenceList names_without_address(const ClusterView& view, Tier tier, Monotonic now) {
    cluster::EvidenceList proof;
    for (const auto& name : view.druid->unresolved) {
        if (name.tier != tier) continue;
        if (!name.is_certain) return {};
        proof.push_back(evidence_of(name, wall_time(view, now)));
    }
    return proof;
}

cluster::EvidenceList proof_of_no_master(const ClusterView& view, cluster::Role role,
                                         Monotonic now) {
    const auto* listed = reported_processes(view, now);
    const auto kind = cluster::announced_name(role);
    if (auto names = names_without_address(view, tier_of(role), now); !names.empty()) {
        // The file may have a wrong name for the Overlords, while the Coordinators have both roles.
        const auto is_watched = [&](const cluster::Master& master) {
            return std::ranges::any_of(names_of_kind(*listed, kind),
                                       [&](const auto& name) { return master.is_called(name); });
        };
        if (listed && std::ranges::any_of(view.druid->masters, is_watched)) return {};
        return names;
    }
    const auto lacks_role = [&](const Announcements* all) {
        return all && all->unreadable.empty() && (all->has_folders || !all->processes.empty()) &&
               names_of_kind(*all, kind).empty();
    };
    const auto line = fmt::format("no process has the role {}", name_of(role));
    if (lacks_role(listed)) return {said("announcements", *last_reported_processes(view), line)};
    for (const auto& router : view.druid->routers) {
        if (lacks_role(router.cluster.current(now)))
            return {said(router.node, *router.cluster.newest(), line)};
    }
    return {};
}

std::string why_none_is_watched(const ClusterView& view, Tier tier, std::string_view kind,
                                Monotonic now) {
    const auto& names = view.druid->unresolved;
    if (const auto name = std::ranges::find(names, tier, &cluster::UnresolvedName::tier);
        name != names.end()) {
        return fmt::format("No {} is watched. {}: {}.", kind, name->node,
                           evidence_of(*name, {}).said);
    }
    if (view.zookeeper && view.zookeeper->announcements.failure(now)) {
        return fmt::format(
            "No {} is watched, because the agent can't read ZooKeeper. If ZooKeeper demands a "
            "login, set `digest`, or write `discovery: coordinator` and list `coordinators`.",
            kind);
    }
    auto text = fmt::format("No {} is watched, because none was found. You can list them in `{}s`.",
                            kind, tier);
    for (const auto& router : view.druid->routers)
        text += last_error(router.node, router.cluster, now);
    return text;
}

}  // namespace druidwatch::analysis
