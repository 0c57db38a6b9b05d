#include "cluster/known_spares.hpp"

#include <set>

#include "base/endpoint.hpp"

namespace druidwatch::cluster {

namespace {

/// As `ZooKeeperView::announced_once` writes them.
std::vector<std::string> names_in_zookeeper(const Process& node) {
    std::vector<std::string> names{one_name_of_address(node.node)};
    for (const auto& name : node.also) names.push_back(one_name_of_address(name));
    return names;
}

bool lists_any_worker(const Master& master, Monotonic now) {
    const auto* role = master.role(Role::overlord);
    const auto* list = role ? role->request.current(now) : nullptr;
    return list && list->workers > 0U;
}

}  // namespace

KnownSpares known_spares(const ClusterView& view) {
    if (!view.druid) return {};
    KnownSpares known{.data = view.druid->data->memory(),
                      .restarts = view.restarts,
                      .had_workers = view.druid->had_workers};
    if (!view.zookeeper) return known;
    for_each_process_kind(*view.druid, [&](const auto& nodes) {
        for (const auto& node : nodes) {
            for (auto& name : names_in_zookeeper(node)) {
                if (view.zookeeper->announced_once->contains(name))
                    known.announced.push_back(std::move(name));
            }
        }
    });
    return known;
}

void restore(ClusterView& view, const KnownSpares& known) {
    if (!view.druid) return;
    view.druid->data.edit().restore(known.data);
    view.druid->had_workers |= known.had_workers;
    view.restarts.insert(known.restarts.begin(), known.restarts.end());
    if (!view.zookeeper) return;
    for (const auto& name : known.announced)
        view.zookeeper->announced_once.edit().try_emplace(name, false);
}

void forget_unwatched_names(ClusterView& view) {
    std::set<std::string> gone;
    for (const auto& [name, is_announced] : *view.zookeeper->announced_once) {
        if (!is_announced) gone.insert(name);
    }
    if (gone.empty()) return;
    for (const auto& [worker, seen] : view.last_seen->workers)
        gone.erase(one_name_of_address(worker));
    if (view.druid) {
        for_each_process_kind(*view.druid, [&](const auto& nodes) {
            for (const auto& node : nodes) {
                for (const auto& name : names_in_zookeeper(node)) gone.erase(name);
            }
        });
    }
    for (const auto& name : gone) view.zookeeper->announced_once.edit().erase(name);
}

void accept_missing_spares(ClusterView& view, Monotonic now) {
    if (!view.druid) return;
    auto& druid = *view.druid;
    druid.had_workers = std::ranges::any_of(
        druid.masters, [&](const Master& master) { return lists_any_worker(master, now); });
    druid.lost_workers.edit().accept_losses();
    std::erase_if(druid.unresolved, [](const UnresolvedName& name) {
        return name.tier == Tier::router && name.node == KubernetesView::node;
    });
    // Its druid.host may have changed, while the configuration still leads to it.
    for_each_process_kind(druid, [&](auto& nodes) {
        for (auto& node : nodes) {
            if (!node.configured || failing_since(node)) continue;
            if (view.zookeeper) {
                for (const auto& name : names_in_zookeeper(node)) {
                    if (view.zookeeper->announced(name, now) == false)
                        view.zookeeper->announced_once.edit().erase(name);
                }
            }
            if (!node.unannounced_since) continue;
            node.was_announced = false;
            node.also.clear();
        }
    });
}

}  // namespace druidwatch::cluster
