#include "invariants/data/sizes.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "base/human_bytes.hpp"
#include "invariants/data/room.hpp"
#include "invariants/queries/data_sources.hpp"

namespace druidwatch::invariants::data {
namespace {

using cluster::ClusterView;
using Shrinks = decltype(cluster::SizeHistory().to_tell());

/// "events (from 12 GB to 2 GB)", or "events (all of 12 GB)"
std::string describe_shrink(const std::string& name, const cluster::Shrink& shrink) {
    const auto text_of = [](std::int64_t bytes) { return human_bytes(static_cast<double>(bytes)); };
    const auto& before = shrink.before.bytes;
    if (!shrink.left || shrink.left->bytes == 0)
        return fmt::format("{} (all {})", name, before ? "of " + text_of(*before) : "segments");
    if (!before || !shrink.left->bytes) return name;
    return fmt::format("{} (from {} to {})", name, text_of(*before), text_of(*shrink.left->bytes));
}

/// What Druid's facts say about the largest loss, as sentences after a space.
std::string why_shrunk(const cluster::DataState& data, const std::string& name,
                       const cluster::Shrink& shrink) {
    using enum cluster::Shrink::Cause;
    if (shrink.cause == tombstones)
        return fmt::format(
            " A task has replaced segments of {} by tombstones, as a REPLACE does where it writes "
            "no rows.",
            name);
    if (shrink.cause != new_rules)
        return " The agent has found no new rule that drops these segments. They may have been "
               "marked as unused, or the metadata store may be empty or another one.";
    const auto& change = data.sizes->last_change;
    const bool is_recorded = (change.name == name || change.name == data.default_rule) &&
                             change.at > shrink.since - cluster::SizeHistory::shrink_lasts;
    return missing_tier_of(data, name) +
           (is_recorded ? fmt::format(" Druid's audit log says: {}.", describe(change))
                        : fmt::format(" The rules of {} have changed.", name));
}

/// `who` and `what_to_do` are sentences without a space around them.
Verdict lost_data(const Shrinks& shrinks, std::string_view who, std::string_view what_to_do,
                  const ClusterView& view, Monotonic now) {
    const auto& data = *view.druid->data;
    std::vector<std::string> lost;
    std::vector<std::string> names;
    for (const auto& [name, shrink] : shrinks) {
        lost.push_back(describe_shrink(name, shrink));
        names.push_back(name);
    }
    cluster::EvidenceList evidence;
    if (const auto* leader = view.druid->sole_leader(cluster::Role::coordinator, now)) {
        const auto as_text = [](const auto& answer) { return cluster::describe(answer); };
        add_evidence(evidence, leader->node, leader->loaded, as_text);
        add_evidence(evidence, leader->node, leader->sizes, as_text);
    }
    const auto& [name, largest] = shrinks.front();
    return violated(fmt::format("{} {}. {}{}", who, enumerate_some(std::move(lost)), what_to_do,
                                why_shrunk(data, name, largest)),
                    std::move(evidence))
        .about(std::move(names));
}

/// A shrink is a fact, also while no Coordinator answers. SegmentsUnavailable tells of that doubt.
Verdicts without_loss(const cluster::SizeHistory& sizes, bool is_given_up) {
    if (sizes.earlier.sources.empty() && !is_given_up) return {};
    return {{.state = State::holds, .is_accepted = is_given_up}};
}

Verdict have_shrunk(const Shrinks& shrinks, const ClusterView& view, Monotonic now) {
    if (shrinks.empty())
        return {.state = State::holds, .is_accepted = view.druid->data->sizes->is_shrink_given_up};
    auto verdict = lost_data(shrinks,
                             shrinks.size() == 1 ? "A data source has lost most of its data:"
                                                 : "Data sources have lost most of their data:",
                             "Queries return less data, without an error.", view, now);
    const auto is_named_and_gone = [&](const auto& one) {
        return !one.second.left && std::ranges::count(view.druid->data_sources, one.first) > 0;
    };
    // DataSourceDown pages within its longest hold, and is then the only message.
    if (std::ranges::all_of(shrinks, is_named_and_gone)) verdict.hold = data_sources::timeout_hold;
    return verdict;
}

}  // namespace

Verdicts data_vanished(const ClusterView& view, Monotonic now) {
    const auto& data = *view.druid->data;
    if (data.sizes->total_loss == 0 || !data.sizes->has_loss_to_tell())
        return without_loss(*data.sizes, data.sizes->is_total_loss_given_up);
    const bool knows_none = data.counted_at && data.sources.empty();
    return {lost_data(data.sizes->to_tell(),
                      knows_none ? "The Coordinator knows no data source any more, and has lost"
                                 : "Queries reach less than a tenth of the data:",
                      fmt::format("If that is intended, end this alert with `druidwatch "
                                  "maintenance --accept-loss --cluster.name={}`.",
                                  view.name),
                      view, now)};
}

Verdicts data_source_shrank(const ClusterView& view, Monotonic now) {
    const auto& druid = *view.druid;
    const auto& sizes = *druid.data->sizes;
    const auto shrinks = sizes.to_tell();
    if (shrinks.empty() && without_loss(sizes, sizes.is_shrink_given_up).empty()) return {};
    // The data sources without alerts of their own have the empty name.
    std::map<std::string, Shrinks> by_alert{{"", {}}};
    if (!druid.limits.empty()) {
        for (const auto& [name, source] : druid.data->sources) {
            if (has_own_alerts(druid.limits, name)) by_alert.try_emplace(name);
        }
    }
    for (const auto& one : shrinks)
        by_alert[has_own_alerts(druid.limits, one.first) ? one.first : ""].push_back(one);
    Verdicts all;
    for (const auto& [name, its] : by_alert)
        all.push_back(have_shrunk(its, view, now).only_for(name));
    return all;
}

}  // namespace druidwatch::invariants::data
