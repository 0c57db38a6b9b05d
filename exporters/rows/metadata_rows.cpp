#include <algorithm>

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/metadata/databases.hpp"
#include "analysis/metadata/failover_manager.hpp"
#include "base/human_bytes.hpp"
#include "exporters/rows/tier_rows.hpp"

namespace druidwatch::exporters {
namespace {

using cluster::DatabaseNode;
using cluster::DatabaseState;

bool streams(const DatabaseState& state) {
    // Without the grant, a standby that streams shows no stream. That does not mean that it has
    // none.
    return !state.hidden.empty() || is_streaming(state) || analysis::needs_no_receiver(state);
}

void describe_standby(NodeRow& row, const DatabaseNode& node, const cluster::MetadataView& view) {
    const auto& state = *node.state.newest()->answer;
    row.lag = node.lag;
    row.note = "standby";
    if (const auto bytes = static_cast<double>(node.divergence.bytes()); bytes > 0) {
        row.note += fmt::format(" · {} that the primary lacks", human_bytes(bytes));
    } else if (node.lag.time) {
        row.note += fmt::format(" · lag {}", *node.lag.time == 0ms ? "0 s" : human(*node.lag.time));
    }
    row.said = analysis::description(state);
    const bool paused = std::ranges::any_of(state.channels, &cluster::Channel::paused);
    const bool stopped = !std::ranges::all_of(state.channels, &cluster::Channel::applies);
    if (!streams(state)) row.note += " · does not stream";
    if (paused) row.note += " · replay paused";
    if (stopped) row.note += " · does not apply";
    // A standby that is delayed on purpose is healthy, but can't take over.
    if (state.delay) row.note += fmt::format(" · delayed by {}", human(*state.delay));
    if (!streams(state) || paused || stopped || view.lags(node, 1)) {
        row.state = NodeState::degraded;
    }
}

void describe_manager(NodeRow& row, const DatabaseNode& node, const analysis::Facts& facts) {
    for (const auto& line : analysis::evidence_from_manager(facts.store(), node))
        row.said += "; " + line.said;
    if (!node.state.current(facts.now)->standby) return;
    const auto objections = analysis::objections_of_manager(facts, node);
    if (!objections) {
        row.note += " · promotion unknown";
    } else if (!objections->empty()) {
        row.note += " · would not be promoted";
        row.said += "; it " + analysis::enumerate(*objections);
    }
}

NodeRow row_of(const DatabaseNode& node, const analysis::Facts& facts) {
    const auto& view = facts.store();
    const auto now = facts.now;
    const auto summary = NodeStatusSummary(now).add(node.state);
    auto row = summary.row(node.node);
    if (!summary.answers()) return row;

    if (const auto& first = view.first_address_of(node, now); &first != &node) {
        row.note = "the same server as " + first.node;
        return row;
    }
    const auto& state = *node.state.current(now);
    row.claims = state.writable;
    if (state.writable) {
        row.state = NodeState::leading;
        row.note = "primary";
        row.said = analysis::description(state);
        row.leads = {name_of(Tier::metadata)};
    } else if (state.standby && &node != analysis::read_only_primary(view, now)) {
        describe_standby(row, node, view);
    } else {
        row.state = NodeState::degraded;
        row.note = "read-only";
        row.said = "neither a standby nor writable";
    }
    describe_manager(row, node, facts);
    return row;
}

NodeRow endpoint_row(const DatabaseNode& endpoint, Monotonic now) {
    const auto summary = NodeStatusSummary(now).add(endpoint.state);
    auto row = summary.row(endpoint.node);
    row.of_tier = false;
    if (!summary.answers()) {
        row.note = fmt::format("endpoint · {}", row.note);
        return row;
    }
    const bool writable = endpoint.state.current(now)->writable;
    row.note = writable ? "endpoint · primary" : "endpoint · not the primary";
    row.said = writable ? "writable" : "not writable";
    if (!writable) row.state = NodeState::degraded;
    return row;
}

}  // namespace

std::vector<NodeRow> metadata_rows(const analysis::Facts& facts) {
    const auto& view = facts.store();
    std::vector<NodeRow> rows;
    for (const auto& node : view.nodes) rows.push_back(row_of(node, facts));
    if (!view.endpoint) return rows;
    for (const auto& host : view.endpoint->hosts) {
        if (std::ranges::find(rows, host.node, &NodeRow::node) == rows.end()) {
            rows.push_back(endpoint_row(host, facts.now));
        }
    }
    return rows;
}

}  // namespace druidwatch::exporters
