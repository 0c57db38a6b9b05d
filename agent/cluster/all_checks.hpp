#pragma once

#include <span>

#include "cluster/cluster_view.hpp"

namespace druidwatch::cluster {

inline const std::string& whole_ensemble = ZooKeeperView::node;

/// Calls `visit(nodes, checks)` for each group of nodes that have the same table of checks.
template <class View, class Visit>
void for_each_table(View& view, Visit visit) {
    if (view.zookeeper) {
        visit(view.zookeeper->members, checks_of<ZooKeeperMember>);
        std::span ensemble(&*view.zookeeper, 1);
        visit(ensemble, checks_of<ZooKeeperView>);
    }
    if (view.metadata) {
        visit(view.metadata->nodes, checks_of<DatabaseNode>);
        if (auto& endpoint = view.metadata->endpoint)
            visit(endpoint->hosts, std::tie(checks::database_endpoint));
    }
    if (!view.druid) return;
    for_each_kind(*view.druid, [&]<class Nodes>(Nodes& nodes) {
        visit(nodes, checks_of<typename Nodes::value_type>);
    });
    visit(view.druid->named_queries, checks_of<NamedQuery>);
}

/// A view that has each table, and no node.
const ClusterView& view_of_all_tables();

/// Calls `visit(check)` for every check that there is.
template <class Visit>
void for_each_check(Visit visit) {
    for_each_table(view_of_all_tables(),
                   [&](const auto&, const auto& table) { for_each_check(table, visit); });
}

/// Calls `visit(node)` for every node that a peer may tell about, of whatever kind.
template <class View, class Visit>
void for_each_node(View& view, Visit visit) {
    const auto visit_all = [&](auto& nodes) { std::ranges::for_each(nodes, visit); };
    if (view.zookeeper) visit_all(view.zookeeper->members);
    if (view.metadata) visit_all(view.metadata->nodes);
    if (view.druid) for_each_kind(*view.druid, visit_all);
}

/// One check of one node.
struct CheckId {
    const CheckInfo& check;
    const std::string& node;
};

/// Calls `visit(asked, history)` for every listed check of every node.
template <class Visit>
void for_each_history(const ClusterView& view, Visit visit) {
    for_each_table(view, [&](const auto& nodes, const auto& table) {
        for (const auto& node : nodes) {
            for_each_check(table, [&](const auto& check) {
                const auto* history = check.of(node);
                if (history && check.is_listed) visit(CheckId{check, node.node}, *history);
            });
        }
    });
}

/// The node with this label among those of one table; else nullptr.
auto* find_node(auto& nodes, std::string_view label) {
    if constexpr (requires { nodes.find(label); }) {
        return nodes.find(label);
    } else {
        const auto found =
            std::ranges::find_if(nodes, [&](const auto& one) { return one.node == label; });
        return found == nodes.end() ? nullptr : &*found;
    }
}

/// Calls `visit(node, check, observation)` for the node that gave the answer, if the view has it.
template <class View, class Visit>
void visit_answer(View& view, const Answer& answer, Visit visit) {
    for_each_table(view, [&](auto& nodes, const auto& table) {
        for_each_check(table, [&](const auto& check) {
            const auto* observation = answer.to(check);
            if (!observation) return;
            auto* node = find_node(nodes, answer.node());
            if (node && check.of(*node)) visit(*node, check, *observation);
        });
    });
}

}  // namespace druidwatch::cluster
