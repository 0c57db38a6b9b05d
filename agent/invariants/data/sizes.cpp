#include "invariants/data/sizes.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "base/human_bytes.hpp"
#include "invariants/queries/data_sources.hpp"

namespace druidwatch::invariants::data {
namespace {

using cluster::ClusterView;
using Shrinks = std::vector<std::pair<std::string, cluster::Shrink>>;

/// "events (from 12 GB to 2 GB)", or "events (all of 12 GB)"
std::string describe_shrink(const std::string& name, const cluster::Shrink& shrink) {
    const auto text_of = [](std::int64_t bytes) { return human_bytes(static_cast<double>(bytes)); };
    const auto& before = shrink.before.bytes;
    if (!shrink.left)
        return fmt::format("{} (all {})", name, before ? "of " + text_of(*before) : "segments");
    if (!before || !shrink.left->bytes) return name;
    return fmt::format("{} (from {} to {})", name, text_of(*before), text_of(*shrink.left->bytes));
}

/// Druid's record of the change, as a sentence after a space.
std::string why_shrunk(const cluster::DataState& data, const Shrinks& shrinks) {
    const auto& change = data.sizes->last_change;
    const bool is_cause = std::ranges::any_of(shrinks, [&](const auto& one) {
        return (change.name == one.first || change.name == data.default_rule) &&
               change.at > one.second.since - 1h;
    });
    if (is_cause) return fmt::format(" Druid's audit log says: {}.", describe(change));
    return " The agent has found no change of the rules. Segments may have been marked as unused, "
           "or the metadata store may be empty or another one.";
}

/// The wall time of the last comparison, and the time since.
WallTime wall_time(const ClusterView& view, Monotonic now) {
    const auto last = view.druid->data->counted_at.value_or(view.started);
    return (last + (now - last.mono)).wall;
}

Verdict lost_data(std::string_view who, const ClusterView& view, Monotonic now) {
    const auto& data = *view.druid->data;
    const auto shrinks = data.sizes->to_tell(wall_time(view, now));
    std::vector<std::string> lost;
    lost.reserve(shrinks.size());
    for (const auto& [name, shrink] : shrinks) lost.push_back(describe_shrink(name, shrink));
    cluster::EvidenceList evidence;
    if (const auto* leader = view.druid->sole_leader(cluster::Role::coordinator, now)) {
        const auto as_text = [](const auto& answer) { return cluster::describe(answer); };
        add_evidence(evidence, leader->node, leader->loaded, as_text);
        add_evidence(evidence, leader->node, leader->sizes, as_text);
    }
    return violated(fmt::format("{} {}. Queries return less data, without an error.{}", who,
                                enumerate_some(std::move(lost)), why_shrunk(data, shrinks)),
                    std::move(evidence));
}

/// A shrink is a fact, also while no Coordinator answers. SegmentsUnavailable tells of that doubt.
Verdicts without_loss(const ClusterView& view) {
    const auto& sizes = *view.druid->data->sizes;
    if (sizes.earlier.sources.empty()) return {};
    return {holds()};
}

}  // namespace

Verdicts data_vanished(const ClusterView& view, Monotonic now) {
    const auto& data = *view.druid->data;
    if (!data.sizes->is_total_loss_confirmed(wall_time(view, now))) return without_loss(view);
    const bool knows_none = data.counted_at && data.sources.empty();
    return {lost_data(knows_none ? "The Coordinator knows no data source any more, and has lost"
                                 : "Nearly all data sources have lost most of their data:",
                      view, now)};
}

Verdicts data_source_shrank(const ClusterView& view, Monotonic now) {
    const auto shrinks = view.druid->data->sizes->to_tell(wall_time(view, now));
    if (shrinks.empty()) return without_loss(view);
    auto verdict = lost_data(shrinks.size() == 1 ? "A data source has lost most of its data:"
                                                 : "Data sources have lost most of their data:",
                             view, now);
    const auto is_named_and_gone = [&](const auto& one) {
        return !one.second.left && std::ranges::count(view.druid->data_sources, one.first) > 0;
    };
    // DataSourceDown pages within its longest hold, and is then the only message.
    if (std::ranges::all_of(shrinks, is_named_and_gone)) verdict.hold = data_sources::timeout_hold;
    return {std::move(verdict)};
}

}  // namespace druidwatch::invariants::data
