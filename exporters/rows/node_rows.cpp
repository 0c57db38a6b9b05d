#include "exporters/rows/node_rows.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "exporters/rows/tier_rows.hpp"
#include "invariants/data/segments.hpp"

namespace druidwatch::exporters {

namespace {

/// The row has the node's own answers. Its status decides whether it is down.
void add_status(NodeRow& row, Tier tier, const analysis::Facts& facts) {
    if (!row.of_tier) return;
    if (const auto* process = facts.view.last_seen->find(row.node)) {
        row.version = process->version_name();
        row.started = process->started;
    }
    const bool is_role = tier == Tier::coordinator || tier == Tier::overlord;
    const auto status = facts.status_of(is_role ? Tier::master : tier, row.node);
    if (status.status == analysis::Status::down) {
        row.state = NodeState::down;
    } else if (row.state == NodeState::down) {
        row.state = NodeState::silent;
    }
    if ((status.peer || row.state == NodeState::down) && !status.witness.empty())
        row.note += fmt::format(" · {}", status.witness);
}

}  // namespace

std::string_view name_of(NodeState state) {
    switch (state) {
        case NodeState::up:
            return "up";
        case NodeState::leading:
            return "leading";
        case NodeState::degraded:
            return "degraded";
        case NodeState::down:
            return "down";
        case NodeState::rejected:
            return "rejected";
        case NodeState::silent:
            return "silent";
        case NodeState::not_allowed:
            return "not_allowed";
        case NodeState::unknown:
            return "unknown";
    }
    std::unreachable();
}

std::vector<TierRows> node_rows(const analysis::Facts& facts) {
    const auto& view = facts.view;
    const auto now = facts.now;
    std::vector<TierRows> tiers;
    const auto add = [&](Tier tier, std::vector<NodeRow> rows) {
        for (auto& row : rows) add_status(row, tier, facts);
        if (view.druid) add_unresolved_names(*view.druid, tier, rows);
        rows.shrink_to_fit();  // a scrape keeps the rows of all clusters
        if (!rows.empty() || (tier == Tier::historical && invariants::data::has_data(*view.druid)))
            tiers.push_back({tier, std::move(rows)});
    };
    if (view.zookeeper) add(Tier::zookeeper, zookeeper_rows(*view.zookeeper, now));
    if (view.metadata) add(Tier::metadata, metadata_rows(facts));
    if (view.druid) {
        for (const auto role : cluster::both_roles) {
            add(tier_of(role), master_rows(facts, role));
        }
        add(Tier::historical, historical_rows(facts));
        add(Tier::broker, broker_rows(facts));
        add(Tier::balancer, balancer_rows(*view.druid, now));
        add(Tier::router, router_rows(facts));
    }
    return tiers;
}

std::optional<int> leaders(const TierRows& tier) {
    int count = 0;
    bool all_known = true;
    for (const auto& row : tier.nodes) {
        if (!row.of_tier) continue;
        count += row.claims.value_or(false) ? 1 : 0;
        all_known = all_known && (row.claims || row.state == NodeState::down);
    }
    if (!all_known && count < 2) return {};
    return count;
}

std::optional<bool> answers_query(const cluster::Broker& broker, Monotonic now) {
    if (const auto* answer = broker.query.current(now)) {
        return *answer == cluster::QueryResult::answered ? std::optional(true) : std::nullopt;
    }
    const auto* failure = broker.query.failure(now);
    if (!failure || cluster::probe_status_of(failure->reason) == cluster::ProbeStatus::not_allowed)
        return {};
    return false;
}

}  // namespace druidwatch::exporters
