#include <algorithm>

#include <fmt/format.h>

#include "analysis/historicals.hpp"
#include "analysis/masters/latch_place.hpp"
#include "analysis/queries/brokers.hpp"
#include "analysis/queries/entry_points.hpp"
#include "analysis/queries/query_faults.hpp"
#include "analysis/queries/slow_nodes.hpp"
#include "analysis/standbys.hpp"
#include "exporters/rows/tier_rows.hpp"

namespace druidwatch::exporters {
namespace {

using analysis::LatchPlace;
using analysis::place_in_latch;
using analysis::Readiness;
using cluster::Master;
using cluster::ObservationHistory;
using cluster::Role;

/// The master that holds the role's latch. nullptr if the latch can't be read, or if its holder is
/// not known here: it may be configured by another name than it announces.
const Master* latch_holder(const cluster::ClusterView& view, Role role, Monotonic now) {
    for (const auto& master : view.druid->masters) {
        if (place_in_latch(view, role, master, now) == LatchPlace::first) return &master;
    }
    return nullptr;
}

std::vector<std::string_view> roles_led(const Master& master, Monotonic now) {
    std::vector<std::string_view> led;
    for (const auto role : cluster::both_roles) {
        if (master.claims(role, now)) led.push_back(cluster::name_of(role));
    }
    return led;
}

/// `holder` is the master that holds the latch, or nullptr.
NodeRow row_of(const analysis::Facts& facts, const Master& master, Role role,
               const Master* holder) {
    const auto now = facts.now;
    const auto& history = master.role(role)->leads;
    const auto summary = NodeStatusSummary(now).add(history);
    auto row = summary.row(master.node);
    row.leads = roles_led(master, now);
    if (!summary.answers()) return row;

    row.claims = *history.current(now);
    row.said = *row.claims ? "isLeader: yes" : "isLeader: no";
    if (*row.claims) {
        row.state = NodeState::leading;
        row.note = holder && holder != &master ? "false leader" : "leader";
        return row;
    }
    const auto readiness = analysis::readiness_of(facts, role, master);
    row.note = readiness == Readiness::next    ? "holds the latch, but does not lead"
               : readiness == Readiness::unfit ? "standby · not in the latch"
                                               : "standby";
    if (analysis::fails_to_read_election(facts.view, role, master, now))
        row.note = "standby · /leader fails";
    if (row.note != "standby") row.state = NodeState::degraded;
    return row;
}

/// The row of a node that is only asked whether it is ready. The note tells how fast it answered.
NodeRow ready_row(const std::string& node, const ObservationHistory<bool>& history, Monotonic now) {
    const auto summary = NodeStatusSummary(now).add(history);
    auto row = summary.row(node);
    if (!summary.answers()) return row;
    const auto& newest = *history.newest();
    const auto took = newest.answered.mono - newest.asked.mono;
    row.note = *newest.answer ? human(took) : "not ready";
    row.said = fmt::format("{}ready, after {}", *newest.answer ? "" : "not ", human(took));
    if (!*newest.answer) row.state = NodeState::degraded;
    return row;
}

/// `rows` has one row for each node, in their order.
template <class Node>
void add_query_times(std::vector<NodeRow>& rows, const cluster::NodesOfKind<Node>& nodes,
                     const analysis::Facts& facts) {
    using analysis::describe_query_time;
    auto row = rows.begin();
    for (const auto& node : nodes) row++->query_time = analysis::query_time_of(node, facts.now);
    for (const auto& late : late_nodes(facts, Node::kind.tier)) {
        auto& its = *std::ranges::find(rows, late.node, &NodeRow::node);
        if (!late.is_slow || its.state != NodeState::up) continue;
        its.state = NodeState::degraded;
        its.is_slow = true;
        its.note = fmt::format("{}, others {}", describe_query_time(late.times.median()),
                               describe_query_time(late.of_others));
    }
}

}  // namespace

std::vector<NodeRow> master_rows(const analysis::Facts& facts, Role role) {
    const auto* holder = latch_holder(facts.view, role, facts.now);
    std::vector<NodeRow> rows;
    for (const auto& master : facts.druid().masters) {
        if (master.role(role)) rows.push_back(row_of(facts, master, role, holder));
    }
    return rows;
}

std::vector<NodeRow> historical_rows(const analysis::Facts& facts) {
    const auto& view = facts.view;
    const auto now = facts.now;
    const auto unusable = analysis::unusable_servers(facts);
    std::vector<NodeRow> rows;
    if (!analysis::watches_historicals(*view.druid)) return rows;
    for (const auto& node : view.druid->historicals) {
        auto& row = rows.emplace_back(ready_row(node.node, node.ready, now));
        if (analysis::has_ended_normally(view, node)) row.note = "stopped normally";
        const auto* server = view.druid->server_of(node);
        if (!server) continue;
        if (row.state == NodeState::up && !server->second.is_listed) {
            row.state = NodeState::degraded;
            row.note = "not listed by the Coordinator";
        } else if (row.state == NodeState::up && unusable.contains(server->first)) {
            row.state = NodeState::degraded;
            row.note =
                analysis::failed_direct_query(node, now) ? "queries fail" : "Brokers can't use it";
        }
        row.note = row.state == NodeState::up ? server->second.tier
                                              : server->second.tier + " · " + row.note;
        if (std::ranges::count(view.druid->data->config.decommissioning, server->first) > 0)
            row.note += " · decommissioning";
    }
    add_query_times(rows, view.druid->historicals, facts);
    return rows;
}

std::vector<NodeRow> broker_rows(const analysis::Facts& facts) {
    const auto now = facts.now;
    const auto unusable = analysis::unusable_brokers(facts);
    std::vector<NodeRow> rows;
    for (const auto& broker : facts.druid().brokers) {
        auto row = ready_row(broker.node, broker.ready, now);
        if (row.state == NodeState::up && answers_query(broker, now) == false) {
            row.state = NodeState::degraded;
            row.note = analysis::is_starting(broker, now) ? "starting" : "ready · SELECT 1 fails";
        } else if (row.state == NodeState::up && unusable.contains(broker.node)) {
            row.state = NodeState::degraded;
            row.note = analysis::query_faults(facts, broker).empty()
                           ? "ready · not announced"
                           : "ready · queries of data fail";
        }
        rows.push_back(std::move(row));
    }
    add_query_times(rows, facts.druid().brokers, facts);
    return rows;
}

std::vector<NodeRow> balancer_rows(const cluster::DruidView& view, Monotonic now) {
    std::vector<NodeRow> rows;
    for (const auto& balancer : view.balancers) {
        rows.push_back(ready_row(balancer.node, balancer.ready, now));
    }
    return rows;
}

std::vector<NodeRow> router_rows(const analysis::Facts& facts) {
    const auto now = facts.now;
    std::vector<NodeRow> rows;
    for (const auto& router : facts.druid().routers) {
        auto& row = rows.emplace_back(ready_row(router.node, router.healthy, now));
        const bool lacks_broker = !router.services_without_broker(now).empty();
        if (lacks_broker ||
            analysis::entry_point(facts, router).outcome == analysis::EntryPoint::Outcome::fails) {
            row.state = NodeState::degraded;
            row.note = lacks_broker ? "a service has no Broker" : "SELECT 1 fails";
        }
    }
    add_query_times(rows, facts.druid().routers, facts);
    return rows;
}

void add_unresolved_names(const cluster::DruidView& view, Tier tier, std::vector<NodeRow>& rows) {
    for (const auto& name : view.unresolved) {
        if (name.tier != tier || name.error.empty()) continue;
        auto& row = rows.emplace_back(NodeRow{
            .node = name.node, .state = name.is_certain ? NodeState::down : NodeState::unknown});
        row.note = "no address";
        row.said = name.error;
    }
}

}  // namespace druidwatch::exporters
