#include "analysis/restarts.hpp"

#include "analysis/historicals.hpp"
#include "analysis/queries/brokers.hpp"
#include "analysis/standbys.hpp"
#include "cluster/discovery/discovery.hpp"

namespace druidwatch::analysis {
namespace {

/// Two restarts are in a row if the second end comes within this time.
constexpr milliseconds in_a_row_within = 15min;
/// An upgrade and its rollback.
constexpr int most_in_a_row = 2;
/// The most that `alerting.restart_grace` allows.
constexpr milliseconds longest_grace = 1h;

/// For a process that is down, and has answered until `ended`.
template <class Node>
bool is_normal_end(const Facts& facts, const Node& node, Monotonic ended) {
    if constexpr (std::same_as<Node, cluster::Historical>) {
        if (has_ended_normally(facts.view, node)) return true;
    }
    if (const auto by_list = cluster::ended_normally(facts.druid(), node)) return *by_list;
    // With `discovery: static`, no list of processes is followed. ZooKeeper shows the same.
    return facts.view.zookeeper && facts.has_left(node) &&
           facts.now - ended <= session_timeout(facts.view) / 3;
}

template <class Node>
void follow(cluster::Restarts& all, const Facts& facts, const Node& node) {
    const auto known = all.find(node.node);
    auto* last = known == all.end() ? nullptr : &known->second;
    const auto status = facts.status_of(node);
    if (last && status.status == Status::answers && serves_again(facts, node))
        last->is_awaited = false;
    // A process that has ended does not time out: its host refuses the connection.
    if (status.status != Status::down || status.check != cluster::ProbeStatus::down) return;

    const auto& check = *liveness_checks(node).front();
    const auto* last_answer = check.last_answer();
    // It has ended while the agent restarted.
    if (!last_answer && !last && node.had_ended_normally == true && node.unannounced_since)
        all[node.node] = {*node.unannounced_since};
    if (!last_answer || (last && last_answer->asked.mono <= last->ended)) return;
    const auto ended = check.answered_until().value_or(facts.now);
    if (last && last->is_awaited) {
        *last = {ended, last->in_a_row + 1, false};  // its start has failed
    } else if (is_normal_end(facts, node, ended)) {
        const bool is_in_a_row = last && ended - last->ended <= in_a_row_within;
        all[node.node] = {ended, is_in_a_row ? last->in_a_row + 1 : 1};
    }
}

}  // namespace

bool serves_again(const Facts& facts, const cluster::Master& master) {
    bool has_a_role = false;
    for (const auto role : master.role_list()) {
        const auto readiness = readiness_of(facts, role, master);
        if (readiness == Readiness::unfit) return false;
        has_a_role |= readiness != Readiness::unclear;
    }
    return has_a_role;
}

bool serves_again(const Facts& facts, const cluster::Broker& broker) {
    return serves(facts, broker) == true && !facts.has_left(broker);
}

bool serves_again(const Facts& facts, const cluster::Router& router) {
    return router.query.current(facts.now, router.healthy.timeline().since_restart());
}

bool serves_again(const Facts& facts, const cluster::Historical& historical) {
    const auto* is_ready = historical.ready.current(facts.now);
    return is_ready && *is_ready;
}

cluster::Restarts follow_restarts(const Facts& facts) {
    auto all = facts.view.restarts;
    if (!facts.view.druid || (all.empty() && !facts.is_any_down())) return {};
    for_each_process_kind(facts.druid(), [&](const auto& nodes) {
        for (const auto& node : nodes) follow(all, facts, node);
    });
    std::erase_if(all,
                  [&](const auto& one) { return facts.now - one.second.ended > longest_grace; });
    return all;
}

std::optional<Monotonic> restarting_since(const cluster::ClusterView& view, std::string_view node) {
    const auto found = view.restarts.find(node);
    if (found == view.restarts.end()) return {};
    const auto& [ended, in_a_row, is_awaited] = found->second;
    return is_awaited && in_a_row <= most_in_a_row ? std::optional(ended) : std::nullopt;
}

}  // namespace druidwatch::analysis
