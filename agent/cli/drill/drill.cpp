#include "cli/drill/drill.hpp"

#include <algorithm>
#include <utility>

namespace druidwatch::cli {
namespace {

/// Leaves out alerts about events, because the history tells the same events.
bool is_a_fault(const ApiAlert& alert) {
    return alert.severity == "critical" || alert.severity == "warning";
}

/// The sentence without how long it lasts: "production has two Overlords". So it does not count as
/// new only because it is older.
std::string without_age(const std::string& sentence) {
    return sentence.substr(0, sentence.rfind(", for "));
}

bool lasts(const ApiAlert& alert) { return alert.is_open() && !alert.over_since; }

bool is_leader_event(const ApiEvent& event) {
    return event.kind == "leader_change" || event.kind == "overlap";
}

std::string alert_id(const ApiEvent& event) {
    return alert_id(ApiAlert{
        .name = event.alert, .cluster = event.cluster, .tier = event.tier, .node = event.node});
}

}  // namespace

Drill::Drill(const AgentView& first) : last_change_(first.taken) {
    report_.began = report_.ended = first.taken;
    for (const auto& alert : first.alerts) {
        if (!lasts(alert) || alert.name == watchdog_alert) continue;
        before_.emplace(alert_id(alert), alert.since);
        if (is_a_fault(alert)) report_.before.push_back(alert_id(alert));
    }
    for (const auto& cluster : first.clusters) {
        const DrillVerdict verdict{first.taken, cluster.name, cluster.healthy,
                                   without_age(cluster.sentence)};
        verdict_before_.emplace(cluster.name, verdict);
        verdict_.emplace(cluster.name, verdict);
        report_.outages.push_back({.cluster = cluster.name});
        for (const auto& one : cluster.supervisors) {
            if (one.state == "reading" && one.proved_at)
                report_.streams.push_back({cluster.name, one.id, *one.proved_at});
        }
    }
}

DrillAlert* Drill::opening_of(const std::string& id) {
    const auto newest =
        std::ranges::find(report_.alerts.rbegin(), report_.alerts.rend(), id, &DrillAlert::id);
    return newest == report_.alerts.rend() || newest->over_at ? nullptr : &*newest;
}

void Drill::begin_at(WallTime at) {
    report_.first_sign = std::min(report_.first_sign.value_or(at), at);
}

void Drill::take_view(const AgentView& view) {
    const auto passed = view.taken - report_.ended;
    for (auto& outage : report_.outages) {
        const auto& healthy = verdict_.at(outage.cluster).healthy;
        if (!healthy) outage.unclear += passed;
        if (healthy == false) outage.down += passed;
    }
    report_.ended = view.taken;
    report_.agent_is_silent = false;
    open_or_close(view);
    for (const auto& cluster : view.clusters) {
        evaluate(cluster, view.taken);
        follow_streams(cluster, view.taken);
    }
}

void Drill::follow_streams(const ApiCluster& cluster, WallTime now) {
    for (auto& stream : report_.streams) {
        if (stream.cluster != cluster.name) continue;
        const auto one =
            std::ranges::find(cluster.supervisors, stream.supervisor, &ApiSupervisor::id);
        stream.is_watched = one != cluster.supervisors.end() && one->state != "suspended";
        if (!stream.is_watched) continue;
        const auto proved_at = one->proved_at.value_or(stream.proved_at);
        const bool has_ended = one->state == "stopped" || one->state == "lost";
        stream.unproved =
            std::max(stream.unproved, (has_ended ? now : proved_at) - stream.proved_at);
        stream.proved_at = proved_at;
        if (one->stalled_at)
            stream.stalled = std::max(stream.stalled, *one->stalled_at - proved_at);
    }
}

void Drill::open_or_close(const AgentView& view) {
    std::map<std::string, const ApiAlert*> reported;
    for (const auto& alert : view.alerts) {
        if (is_a_fault(alert) && alert.name != watchdog_alert)
            reported.emplace(alert_id(alert), &alert);
    }
    for (auto& known : report_.alerts) {
        if (known.over_at) continue;
        const auto found = reported.find(known.id);
        if (found != reported.end() && lasts(*found->second)) continue;
        known.over_at = view.taken;
        if (found != reported.end())
            known.over_at =
                found->second->over_since.value_or(found->second->resolved_at.value_or(view.taken));
        last_change_ = view.taken;
        news_.push_back("ends: " + known.id);
    }
    for (const auto& [id, alert] : reported) {
        const auto old = before_.find(id);
        if (!lasts(*alert) || (old != before_.end() && old->second == alert->since)) continue;
        auto* opening = opening_of(id);
        if (!opening) {
            opening = &report_.alerts.emplace_back(
                DrillAlert{.id = id, .severity = alert->severity, .since = alert->since});
            begin_at(alert->since);
            last_change_ = view.taken;
            news_.push_back("begins: " + id);
        }
        opening->description = alert->description;
        opening->cause = alert->cause;
        opening->related = alert->related();
        if (alert->is_firing() && !opening->fired_at) {
            opening->fired_at = view.taken;
            news_.push_back("fires: " + id);
        }
    }
}

void Drill::evaluate(const ApiCluster& cluster, WallTime now) {
    const auto known = verdict_.find(cluster.name);
    if (known == verdict_.end()) return;
    const auto sentence = without_age(cluster.sentence);
    if (known->second.healthy == cluster.healthy && known->second.sentence == sentence) return;
    known->second = {now, cluster.name, cluster.healthy, sentence};
    report_.verdicts.push_back(known->second);
    last_change_ = now;
    begin_at(now);
    news_.push_back(sentence);
}

void Drill::take_events(const std::vector<ApiEvent>& events) {
    for (const auto& event : events) {
        if (event.at < report_.began) continue;
        if (event.kind == "alert_fired") {
            // The history has the exact time. A view only shows that the alert fires by now.
            for (auto& alert : report_.alerts) {
                const bool same = alert.id == alert_id(event) && alert.fired_at &&
                                  event.at >= alert.since && event.at < *alert.fired_at;
                if (same) alert.fired_at = event.at;
            }
        }
        if (!is_leader_event(event)) continue;
        if (std::ranges::find(report_.leader_events, event) != report_.leader_events.end())
            continue;
        report_.leader_events.push_back(event);
        news_.push_back(event.cluster + " " + event.tier + ": " + event.text);
        begin_at(event.at);
        last_change_ = report_.ended;
    }
}

bool Drill::is_quiet() const {
    const bool closed = std::ranges::all_of(
        report_.alerts, [](const DrillAlert& alert) { return alert.over_at.has_value(); });
    // The headroom may have changed for good. Only whether the cluster works must be as before.
    const bool standing = std::ranges::all_of(verdict_, [&](const auto& named) {
        return named.second.healthy == true ||
               named.second.healthy == verdict_before_.at(named.first).healthy;
    });
    const bool do_rows_come = std::ranges::all_of(report_.streams, [&](const DrillStream& stream) {
        return !stream.is_watched ||
               std::ranges::none_of(report_.leader_events, [&](const ApiEvent& event) {
                   return event.cluster == stream.cluster && event.at > stream.proved_at;
               });
    });
    return closed && standing && do_rows_come;
}

bool Drill::over() const {
    return report_.first_sign && is_quiet() && report_.ended - last_change_ >= calm_for;
}

DrillReport Drill::report() const {
    auto report = report_;
    report.calm = is_quiet();
    std::ranges::sort(report.alerts, {}, &DrillAlert::since);
    std::ranges::sort(report.leader_events, {}, &ApiEvent::at);
    return report;
}

std::vector<std::string> Drill::take_news() { return std::exchange(news_, {}); }

}  // namespace druidwatch::cli
