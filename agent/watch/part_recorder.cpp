#include "watch/part_recorder.hpp"

namespace druidwatch::watch {
namespace {

using history::Fault;

/// Adds an alert to the fault of its row.
void add_to(Fault& fault, const alerting::Alert& alert) {
    constexpr std::size_t most_nodes = 20;
    fault.is_critical |= alert.severity == invariants::Severity::critical;
    fault.fires |= alert.state == alerting::AlertState::firing;
    fault.is_consequence &= !alert.probable_cause.empty();
    fault.is_intermittent |= alert.is_intermittent;
    for (const auto& node : alert.nodes) {
        if (fault.nodes.size() < most_nodes) fault.nodes.push_back(node);
    }
}

bool do_leaders_read_store(const ClusterSnapshot& cluster) {
    return std::ranges::any_of(cluster.evaluated, [](const auto& row) {
        return row.invariant->id == invariants::rows::leader_without_database &&
               std::ranges::count(row.verdicts, invariants::State::holds,
                                  &invariants::Verdict::state) > 0;
    });
}

history::PartsChange current_parts(const ClusterSnapshot& cluster) {
    history::PartsChange parts{.states = cluster.recorded_states()};
    parts.leaders_read_store = parts.states[history::metadata_part] == PartState::not_watched &&
                               do_leaders_read_store(cluster);
    history::PartSet broken;
    for (std::size_t i = 0; i < broken.size(); ++i)
        broken[i] = parts.states[i] == PartState::broken;

    // In the order of the catalog, which begins with the tiers that the others need.
    std::map<const invariants::Invariant*, std::pair<Fault, std::string_view>> by_row;
    for (const auto& alert : cluster.alerts) {
        if (!is_present(alert) || alert.in_maintenance) continue;
        const invariants::InvariantId id{alert.key.tier, alert.key.name};
        const auto its_parts = parts_broken_by(alert) & broken;
        if (its_parts.none() && id != invariants::rows::out_of_reach) continue;
        const Fault empty{.tier = id.tier,
                          .name = alert.key.name,
                          .parts = its_parts,
                          .is_critical = false,
                          .is_consequence = true};
        add_to(
            by_row.try_emplace(invariants::find(id), empty, alert.description).first->second.first,
            alert);
    }
    for (auto& [row, described] : by_row) {
        auto& [fault, description] = described;
        const auto place = std::ranges::upper_bound(parts.faults, incidents::rank_as_cause(fault),
                                                    {}, incidents::rank_as_cause);
        if (place == parts.faults.begin()) parts.description = description;
        parts.faults.insert(place, std::move(fault));
    }
    return parts;
}

history::ByPart<std::optional<incidents::FaultTimes>> times_of_faults(
    const ClusterSnapshot& cluster, Instant now) {
    history::ByPart<std::optional<incidents::FaultTimes>> all{};
    for (const auto& alert : cluster.alerts) {
        if (!is_present(alert) || !alert.is_violated() || alert.in_maintenance) continue;
        const auto parts = parts_broken_by(alert);
        incidents::FaultTimes its{now.mono, now.mono};
        if (alert.series) its = {alert.series->began, alert.series->last_failure};
        if (parts[history::ingestion_part])
            its.began = (now + (alert.violated_since - now.wall)).mono;
        for (std::size_t part = 0; part < all.size(); ++part) {
            if (!parts[part]) continue;
            const auto known = all[part].value_or(its);
            all[part] = {std::min(known.began, its.began),
                         std::max(known.last_failure, its.last_failure)};
        }
    }
    return all;
}

bool may_break_again(const alerting::Alert& alert) {
    return alert.state == alerting::AlertState::firing && alert.over && alert.over->may_return &&
           parts_broken_by(alert).any();
}

}  // namespace

void PartRecorder::resume(const incidents::Report& report) {
    for (const auto& [name, cluster] : report.clusters) {
        if (!cluster.incidents.empty()) trackers_.try_emplace(name, name, cluster.incidents.back());
    }
}

std::vector<history::Event> PartRecorder::new_events(const Snapshot& snapshot) {
    std::vector<history::Event> events;
    if (note_gap(snapshot, events)) clusters_before_ = {};
    const auto before = std::exchange(clusters_before_, snapshot.clusters);
    for (std::size_t i = 0; i < snapshot.clusters.size(); ++i) {
        const auto& cluster = snapshot.clusters[i];
        if (i < before.size() && &before[i] == &cluster) continue;
        auto& tracker = trackers_.try_emplace(cluster.view.name, cluster.view.name).first->second;
        const bool may_return = std::ranges::any_of(cluster.alerts, may_break_again);
        if (auto event =
                tracker.observe(current_parts(cluster), times_of_faults(cluster, snapshot.taken),
                                may_return, snapshot.taken))
            events.push_back(*std::move(event));
    }
    if (trackers_.size() > snapshot.clusters.size()) forget_removed(snapshot, events);
    return events;
}

/// Notes a pause of the agent, a jump of its clock, or a restart in a replay.
bool PartRecorder::note_gap(const Snapshot& snapshot, std::vector<history::Event>& events) {
    constexpr milliseconds smallest_jump = 2s;
    const auto now = snapshot.taken;
    const auto before = std::exchange(taken_before_, now);
    const bool is_same_run = std::exchange(started_, snapshot.started) == snapshot.started;
    if (!before) return false;
    const auto passed = now.mono - before->mono;
    auto jump = now.wall - before->wall - passed;
    if (!is_same_run || abs(jump) < smallest_jump) jump = {};
    if (is_same_run && passed <= longest_gap && jump == 0s) return false;
    for (auto& [name, tracker] : trackers_) events.push_back(tracker.interrupt(before->wall, jump));
    return true;
}

void PartRecorder::forget_removed(const Snapshot& snapshot, std::vector<history::Event>& events) {
    auto removed = std::exchange(trackers_, {});
    for (const auto& cluster : snapshot.clusters)
        trackers_.insert(removed.extract(cluster.view.name));
    for (auto& [name, tracker] : removed) {
        events.push_back(tracker.interrupt(snapshot.taken.wall));
        events.push_back({.at = snapshot.taken.wall,
                          .cluster = name,
                          .what = history::PartsChange()});  // ends an incident
    }
}

const incidents::Incident* PartRecorder::incident_of(const std::string& cluster) const {
    const auto found = trackers_.find(cluster);
    return found == trackers_.end() ? nullptr : found->second.incident();
}

}  // namespace druidwatch::watch
