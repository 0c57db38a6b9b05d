#include "incidents/report.hpp"

#include <ranges>

#include <fmt/ranges.h>

#include "base/stable_sort.hpp"
#include "config/maintenance.hpp"
#include "incidents/tracker.hpp"

namespace druidwatch::incidents {
namespace {

using history::ingestion_part;
using history::PartsChange;
using std::chrono::days;
using Content = ReportQuery::Content;

void add_to_lane(PartReport& part, PartReport::Span span) {
    for (auto day = floor<days>(span.from); day < span.to; day += days(1))
        part.days[day][span.state] +=
            std::min<WallTime>(span.to, day + days(1)) - std::max<WallTime>(span.from, day);
    auto& spans = part.spans;
    if (!spans.empty() && spans.back().state == span.state && spans.back().to == span.from) {
        spans.back().to = span.to;
        return;
    }
    if (spans.size() == PartReport::most_spans) spans.erase(spans.begin());
    spans.push_back(span);
}

/// Gives the last `time` of these spans another state.
void revise(std::vector<PartReport::Span>& spans, Duration time, PartState state) {
    if (spans.empty()) return;
    const auto end = spans.back().to;
    auto left = time;
    for (auto& span : spans | std::views::reverse) {
        const auto taken = std::clamp<Duration>(span.to - span.from, 0s, left);
        span.to -= taken;
        left -= taken;
    }
    spans.push_back({end - (time - left), end, state});
}

/// "Broken: coordinator, overlord. Unknown: data."; empty if no state has changed.
std::string describe_change(const PartsChange& before, const PartsChange& after) {
    using enum PartState;
    if (after.states == before.states) return {};
    if (after.states == PartsChange().states) return "The agent records nothing from here on.";
    std::vector<std::string> sentences;
    if (after.clock_jump != 0s)
        sentences.push_back(fmt::format("The agent's clock was set {} by {}.",
                                        after.clock_jump > 0s ? "forward" : "back",
                                        human(abs(after.clock_jump))));
    for (const auto& [state, title] : {std::pair(broken, "Broken"),
                                       {unknown, "Unknown"},
                                       {maintenance, "In maintenance"},
                                       {not_watched, "Not watched"},
                                       {proved, "Proved to work"}}) {
        std::vector<std::string_view> names;
        for (std::size_t part = 0; part < after.states.size(); ++part) {
            if (after.states[part] == state && before.states[part] != state)
                names.push_back(history::part_names[part]);
        }
        if (!names.empty())
            sentences.push_back(fmt::format("{}: {}.", title, fmt::join(names, ", ")));
    }
    return fmt::format("{}", fmt::join(sentences, " "));
}

/// "The failures end: queries. The agent was sure of that 1 min 48 s later."
std::string describe_late_finding(std::size_t part, PartState state, Duration later) {
    if (part == ingestion_part && state == PartState::broken)
        return fmt::format("Ingestion stops. The agent was sure of that {} later.", human(later));
    return fmt::format("{}: {}. The agent was sure of that {} later.",
                       state == PartState::broken ? "The failures begin" : "The failures end",
                       history::part_names[part], human(later));
}

std::string describe_event(const history::Event& event) {
    const auto* alert = std::get_if<history::AlertChange>(&event.what);
    if (!alert) return fmt::format("{}: {}", event.tier, sentence(event));
    const auto name = name_in_timeline(alert->name, event.tier, alert->node);
    return alert->resolved
               ? name + " resolves."
               : fmt::format("{} fires as {}: {}", name, alert->severity, alert->description);
}

void count_unrecorded(ClusterReport& cluster, const ReportQuery& query) {
    for (auto& part : cluster.parts) {
        part.times.fill_up(query.to - query.from);
        for (auto& [day, times] : part.days)
            times.fill_up(std::min<WallTime>(query.to, day + days(1)) -
                          std::max<WallTime>(query.from, day));
    }
}

template <class T>
void sort_by_time(std::deque<T>& all) {
    if (!std::ranges::is_sorted(all, {}, &T::at)) std::ranges::sort(all, {}, &T::at);
}

}  // namespace

void Report::include(const std::string& cluster) { count_unrecorded(clusters[cluster], query); }

/// An answer has an earlier time than the change that it causes. And after a quick failover, the
/// alert about the old leader fires when the part works again.
std::pair<WallTime, WallTime> reach_of(const Incident& incident) {
    if (!incident.ended) return {incident.began - 1s, WallTime::max()};
    const auto [first, last] = std::minmax(incident.began, *incident.ended);
    return {first - 1s, last + Tracker::calm - 1s};
}

std::string name_in_timeline(std::string_view name, std::string_view tier, std::string_view node) {
    return fmt::format("{} ({}{}{})", invariants::alert_name(name), tier, node.empty() ? "" : " ",
                       node);
}

void ReportBuilder::take(const history::Event& event) {
    const auto& query = report_.query;
    if (const auto* agent = std::get_if<history::AgentChange>(&event.what)) {
        // If a start follows no stop, nobody knows how long the last states were true.
        for (auto& [name, cluster] : clusters_)
            change_parts(name, cluster, agent->stopped ? event.at : cluster.since,
                         {.incident = cluster.parts.incident});
        return;
    }
    if (!event.cluster.empty() && query.cluster && event.cluster != *query.cluster) return;
    if (const auto* change = std::get_if<history::WindowChange>(&event.what))
        return take_window(event, change->window);
    if (event.cluster.empty()) return;
    auto& cluster = clusters_[event.cluster];
    if (const auto* parts = std::get_if<PartsChange>(&event.what))
        return change_parts(event.cluster, cluster, event.at, *parts);
    if (const auto* change = std::get_if<cluster::Change>(&event.what))
        return take_change(cluster, *change);
    if (std::holds_alternative<history::AlertChange>(event.what)) take_alert(cluster, event);
    if (!is_wanted(cluster, event.at)) return;
    if (const auto* change = std::get_if<history::LeaderChange>(&event.what))
        cluster.report.failovers.push_back(
            {event.at, event.tier, change->from, change->to, change->gap});
    if (query.content == Content::timeline)
        cluster.report.timeline.push_back({event.at, describe_event(event)});
}

/// After the period, only the rest of its last incident is wanted.
bool ReportBuilder::is_wanted(const Cluster& cluster, WallTime at) const {
    const auto& query = report_.query;
    return query.content >= Content::list &&
           (at - PartsChange::latest_finding <= query.to ||
            (cluster.open && cluster.open->incident().began <= query.to));
}

void ReportBuilder::take_change(Cluster& cluster, const cluster::Change& change) const {
    const auto& query = report_.query;
    auto& changes = cluster.report.changes;
    if (query.content != Content::timeline) {
        if (query.content >= Content::list && change.at >= query.from && change.at <= query.to)
            changes.push_back(change);
        return;
    }
    const bool is_process = change.kind == cluster::Change::Kind::process;
    const bool is_back = is_process && change.action == cluster::Change::Action::started &&
                         cluster.stopped.erase(change.subject) > 0;
    const auto& ended = cluster.report.incidents;
    // Without a disk, the changes come after all other events.
    const bool is_in_incident =
        !ended.empty() && change.at <= reach_of(ended.back().incident()).second;
    if (!is_back && !is_in_incident && !is_wanted(cluster, change.at)) return;
    changes.push_back(change);
    if (is_process && change.action == cluster::Change::Action::stopped)
        cluster.stopped.insert(change.subject);
}

void ReportBuilder::take_window(const history::Event& event, const config::Maintenance& window) {
    const auto& query = report_.query;
    if (query.content < Content::list) return;
    if (!window.accepts_loss && window.from <= query.to && window.to >= query.from) {
        report_.windows.insert_or_assign(id_of(window), window);
    } else {
        report_.windows.erase(id_of(window));  // it has ended before the period, or is no window
    }
    if (query.content != Content::timeline) return;
    for (auto& [name, cluster] : clusters_) {
        if ((event.cluster.empty() || event.cluster == name) && is_wanted(cluster, event.at))
            cluster.report.timeline.push_back({event.at, sentence(event)});
    }
}

void ReportBuilder::take_alert(Cluster& cluster, const history::Event& event) const {
    const auto& alert = std::get<history::AlertChange>(event.what);
    const auto tier = parse_tier(event.tier);
    const auto severity = invariants::parse_severity(alert.severity);
    if (!tier || !severity) return;
    std::tuple key(*tier, alert.name, alert.node);
    if (alert.resolved) {
        if (const auto fired = cluster.firing.extract(key)) fired.mapped()->resolved = event.at;
    } else if (is_wanted(cluster, event.at)) {
        cluster.firing[std::move(key)] = &cluster.report.alerts.emplace_back(
            event.at, std::nullopt, *tier, *severity, alert.name, alert.node);
    }
}

void ReportBuilder::change_parts(const std::string& name, Cluster& cluster, WallTime at,
                                 const PartsChange& parts) {
    count(cluster, at);
    const bool has_timeline = report_.query.content == Content::timeline && is_wanted(cluster, at);
    for (std::size_t part = 0; part < parts.states.size(); ++part) {
        const auto late = parts.found_late[part];
        if (late > 0s) revise(cluster.revisable[part], late, parts.states[part]);
        if (late >= 1s && has_timeline)
            cluster.report.timeline.push_back(
                {at - late, describe_late_finding(part, parts.states[part], late)});
    }
    auto& open = cluster.open;
    if (open && parts.incident && parts.found_late != PartsChange().found_late)
        open->date_back(*parts.incident);
    if (const auto* split = open ? open->split() : nullptr;
        split && parts.incident == split->rest.incident().began) {
        auto [small, rest] = *split;
        open = std::move(small);
        keep_incident(cluster);
        open = std::move(rest);
    }
    if (open && parts.incident != open->incident().began) {
        open->close();
        keep_incident(cluster);
    }
    if (!open && parts.incident && report_.query.content >= Content::list)
        open.emplace(name, *parts.incident, at);
    if (open) open->take(at, parts);
    if (has_timeline) {
        if (auto text = describe_change(cluster.parts, parts); !text.empty())
            cluster.report.timeline.push_back({at, std::move(text)});
    }
    cluster.parts = {.states = parts.states, .incident = parts.incident};
    cluster.since = at;
}

void ReportBuilder::count(Cluster& cluster, WallTime until) const {
    if (cluster.parts.states == PartsChange().states) return;
    if (until > cluster.since + longest_span) {
        until = cluster.since + longest_span;
        if (cluster.open) cluster.open->take(until, {});
    }
    for (std::size_t i = 0; i < history::part_names.size(); ++i) {
        auto& spans = cluster.revisable[i];
        spans.push_back({cluster.since, until, cluster.parts.states[i]});
        const auto recent = std::ranges::find_if(spans, [&](const auto& span) {
            return span.to >= until - PartsChange::latest_finding;
        });
        for (const auto& span : std::ranges::subrange(spans.begin(), recent))
            count(cluster.report.parts[i], span);
        spans.erase(spans.begin(), recent);
    }
}

void ReportBuilder::count(PartReport& part, PartReport::Span span) const {
    const auto& query = report_.query;
    span = {std::max(span.from, query.from), std::min(span.to, query.to), span.state};
    if (span.from >= span.to) return;
    part.times[span.state] += span.to - span.from;
    if (query.content == Content::lanes) add_to_lane(part, span);
}

void ReportBuilder::keep_incident(Cluster& cluster) const {
    const auto& incident = cluster.open->incident();
    const auto ended = incident.ended.value_or(WallTime::max());
    if (std::min(incident.began, ended) <= report_.query.to &&
        std::max(incident.began, ended) >= report_.query.from)
        cluster.report.incidents.push_back(*std::move(cluster.open));
    cluster.open.reset();
}

Report ReportBuilder::finish(WallTime now) && {
    for (auto& [name, cluster] : clusters_) {
        count(cluster, now);
        for (std::size_t part = 0; part < cluster.revisable.size(); ++part) {
            for (const auto& span : cluster.revisable[part])
                count(cluster.report.parts[part], span);
        }
        if (cluster.open) {
            cluster.open->advance(now);
            if (now > cluster.since + longest_span)
                cluster.open->close();  // nobody watches it any more
            keep_incident(cluster);
        }
        auto& report = report_.clusters[name] = std::move(cluster.report);
        count_unrecorded(report, report_.query);
        sort_by_time(report.alerts);
        sort_by_time(report.failovers);
        sort_by_time(report.timeline);
        stable_sort_by(report.changes, &cluster::Change::at);
    }
    return std::move(report_);
}

}  // namespace druidwatch::incidents
