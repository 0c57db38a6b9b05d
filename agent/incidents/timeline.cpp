#include "incidents/timeline.hpp"

#include <set>

#include "base/stable_sort.hpp"

namespace druidwatch::incidents {
namespace {

using cluster::Change;

/// As far back as the lines "Changed before" of a message.
constexpr Duration changes_before_incident = 1h;
/// Alerts, failovers and windows.
constexpr Duration events_before_incident = 5min;
/// From this time before the incident on, the order of stops and starts matters.
constexpr Duration just_before = 2min;

void add_lines(std::vector<const Change*> changes, std::vector<TimelineEntry>& timeline) {
    for (auto& line : lines_of(std::move(changes)))
        timeline.push_back({line.at, std::move(line.text), true});
}

/// A few changes get a line each.
void add_exactly(std::vector<const Change*> changes, std::vector<TimelineEntry>& timeline) {
    constexpr std::size_t few = 20;
    if (changes.size() > few) return add_lines(std::move(changes), timeline);
    for (const auto* change : changes) timeline.push_back({change->at, describe(*change), true});
}

void add_changes(const Incident& incident, const std::deque<Change>& changes,
                 std::vector<TimelineEntry>& timeline) {
    const auto [from, to] = reach_of(incident);
    std::vector<const Change*> earlier;
    std::vector<const Change*> close;
    std::vector<const Change*> returns;
    std::set<std::string_view> stopped;
    for (const auto& change : changes) {
        if (change.at < from - changes_before_incident) continue;
        const bool is_process = change.kind == Change::Kind::process;
        const bool is_back = is_process && change.action == Change::Action::started &&
                             stopped.erase(change.subject) > 0;
        if (change.at > to) {
            if (is_back) returns.push_back(&change);
            continue;
        }
        (change.at < from - just_before ? earlier : close).push_back(&change);
        if (is_process && change.action == Change::Action::stopped) stopped.insert(change.subject);
    }
    add_lines(std::move(earlier), timeline);
    add_exactly(std::move(close), timeline);
    add_exactly(std::move(returns), timeline);
}

}  // namespace

std::vector<TimelineEntry> timeline_of(const Incident& incident, const ClusterReport& cluster) {
    const auto [from, to] = reach_of(incident);
    std::vector<TimelineEntry> timeline;
    add_changes(incident, cluster.changes, timeline);
    std::ranges::copy_if(cluster.timeline, std::back_inserter(timeline), [&](const auto& entry) {
        return entry.at >= from - events_before_incident && entry.at <= to;
    });
    for (const auto& alert : during(incident, cluster.alerts)) {
        if (alert.resolved > to)
            timeline.push_back(
                {*alert.resolved,
                 name_in_timeline(alert.name, name_of(alert.tier), alert.node) + " resolves."});
    }
    stable_sort_by(timeline, &TimelineEntry::at);
    return timeline;
}

}  // namespace druidwatch::incidents
