#include "invariants/absent_nodes.hpp"

#include "analysis/queries/brokers.hpp"
#include "analysis/restarts.hpp"
#include "analysis/standbys.hpp"
#include "base/text.hpp"
#include "cluster/all_checks.hpp"

namespace druidwatch::invariants {
namespace {

using Names = AbsentNodes::Names;

Names joined(Names some, const Names& others) {
    some.insert(some.end(), others.begin(), others.end());
    sort_without_doubles(some);
    return some;
}

bool is_unready(const cluster::ObservationHistory<bool>& readiness, Monotonic now) {
    const auto* is_ready = readiness.current(now);
    return is_ready && !*is_ready;
}

/// Calls `visit(node, is_unfit)` for each node of the tier. A node is unfit if its answers show
/// that it does not serve. The tier `cluster` has all nodes.
void visit_tier(const Facts& facts, Tier tier, const auto& visit) {
    const auto is_wanted = [&](Tier one) { return tier == one || tier == Tier::cluster; };
    if (facts.ensemble && is_wanted(Tier::zookeeper)) {
        for (const auto& member : facts.ensemble->members)
            visit(*member.asked, !member.serves || member.is_log_stalled);
    }
    if (facts.view.metadata && is_wanted(Tier::metadata)) {
        for (const auto& node : facts.store().nodes)
            visit(node, facts.store().primary(facts.now) &&
                            readiness_of(facts, node) == Readiness::unfit);
    }
    if (!facts.view.druid) return;
    const auto& druid = facts.druid();
    for (const auto& master : druid.masters) {
        auto roles = master.role_list();
        std::erase_if(roles, [&](cluster::Role role) {
            return !is_wanted(Tier::master) && tier != tier_of(role);
        });
        const auto is_unfit = [&](cluster::Role role) {
            return readiness_of(facts, role, master) == Readiness::unfit;
        };
        if (!roles.empty()) visit(master, std::ranges::any_of(roles, is_unfit));
    }
    const auto visit_kind = [&]<class Node>(const cluster::NodesOfKind<Node>& nodes,
                                            const auto& is_unfit) {
        if (!is_wanted(Node::kind.tier)) return;
        for (const auto& node : nodes) visit(node, is_unfit(node));
    };
    visit_kind(druid.brokers, [&](const auto& broker) { return serves(facts, broker) == false; });
    visit_kind(druid.historicals, [&](const auto& node) {
        const auto* server = druid.server_of(node);
        return is_unready(node.ready, facts.now) || (server && !server->second.is_listed);
    });
    visit_kind(druid.routers, [](const auto&) { return false; });
    visit_kind(druid.balancers, [](const auto&) { return false; });
}

/// The members that are down, if the others are no quorum.
Names members_behind_lost_quorum(const Ensemble& ensemble) {
    Names down;
    auto others = ensemble.quorum.voters();
    for (const auto& member : ensemble.members) {
        if (member.status < Status::silent) continue;
        down.push_back(member.asked->node);
        others.erase(member.id);
    }
    return ensemble.quorum.has_quorum(others) ? Names() : joined(std::move(down), {});
}

}  // namespace

const AbsentNodes::TierNodes& AbsentNodes::nodes_of(Tier tier) {
    const auto [found, is_new] = tiers_.try_emplace(tier);
    auto& nodes = found->second;
    if (!is_new) return nodes;
    visit_tier(facts_, tier, [&](const auto& node, bool is_unfit) {
        nodes.all.push_back(node.node);
        if (is_unfit || facts_.status_of(node).status >= Status::silent)
            nodes.out_of_service.push_back(node.node);
    });
    sort_without_doubles(nodes.all);
    sort_without_doubles(nodes.out_of_service);
    return nodes;
}

Names AbsentNodes::behind(const Invariant& row, const std::string& node, const Names& culprits) {
    const bool is_critical = row.severity == Severity::critical;
    const auto tier = row.counts_spares ? row.id.tier : row.follows_stop_of;
    // A critical fault at a node, such as foreign data, does not follow from its stop.
    const bool is_of_its_node = !node.empty() && (!is_critical || tier);
    if (is_of_its_node && std::ranges::binary_search(nodes_of(row.id.tier).out_of_service, node))
        return {node};
    if (auto names = behind_cause(row, node, culprits); !names.empty()) return names;
    if (tier && !is_critical && !nodes_of(*tier).out_of_service.empty())
        return nodes_of(*tier).out_of_service;
    if (is_of_its_node) return {node};
    return tier && is_critical ? behind_outage(*tier, culprits) : Names();
}

/// What explains an outage also explains the alerts that the outage inhibits.
Names AbsentNodes::behind_cause(const Invariant& row, const std::string& node,
                                const Names& culprits) {
    for (const auto& [cause, verdicts] : evaluated_) {
        if (cause->severity != Severity::critical ||
            std::ranges::count(row.because_of, cause->id) == 0)
            continue;
        const auto found = std::ranges::find_if(verdicts, [&](const Verdict& one) {
            return one.state == State::violated &&
                   (!on_the_same_node(row, *cause) || one.node == node);
        });
        auto names =
            found == verdicts.end() ? Names() : behind(*cause, found->node, found->culprits);
        if (names.empty()) continue;
        // Lost segments do not explain the queries that fail at another server.
        return cause->id.tier == Tier::historical ? joined(std::move(names), culprits) : names;
    }
    return {};
}

/// The nodes count only if the outage would also be there with all other nodes in order.
Names AbsentNodes::behind_outage(Tier tier, const Names& culprits) {
    if (tier == Tier::zookeeper)
        return facts_.ensemble ? members_behind_lost_quorum(*facts_.ensemble) : Names();
    const auto& [all, out_of_service] = nodes_of(tier);
    // One lost primary or one lost replica can be enough. The rule names that node.
    if (tier == Tier::metadata || tier == Tier::historical)
        return culprits.empty() ? Names() : joined(out_of_service, culprits);
    return out_of_service.empty() ? Names() : all;
}

std::optional<Monotonic> AbsentNodes::restarting_since(const Invariant& row,
                                                       const std::string& node,
                                                       const Names& absent) {
    if (facts_.view.restarts.empty() || absent.empty() || row.severity != Severity::warning ||
        (!row.counts_spares && absent != Names{node}))
        return {};
    if (const auto& [all, out_of_service] = nodes_of(row.id.tier); all == out_of_service) return {};
    std::optional<Monotonic> first = Monotonic::max();
    for (const auto& one : absent)
        first = std::min(first, analysis::restarting_since(facts_.view, one));  // nullopt is least
    return first;
}

}  // namespace druidwatch::invariants
