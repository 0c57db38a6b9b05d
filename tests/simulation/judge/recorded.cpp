#include "simulation/judge/recorded.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "recording/past.hpp"

namespace druidwatch::simulation {
namespace {

void add_alerts(const std::vector<alerting::Alert>& alerts, WallTime now, Recorded::Alerts& all) {
    std::set<std::string> firing;
    std::set<std::string> pending;
    for (const auto& alert : alerts) {
        auto name = fmt::format("{} {} {}", alert.key.tier, alert.key.name, alert.key.node);
        auto& course = all[name];
        if (alert.state == alerting::AlertState::pending) {
            if (!course.is_pending) course.pending_ends.emplace_back();
            course.pending_ends.back() = now;
            pending.insert(std::move(name));
        } else if (alert.state == alerting::AlertState::firing) {
            auto& [since, longest] = course.firing;
            if (!since) since = now;
            if (!longest || now - *since > longest->to - longest->from) longest = {*since, now};
            firing.insert(std::move(name));
        }
    }
    for (auto& [name, course] : all) {
        course.is_pending = pending.contains(name);
        if (!firing.contains(name)) course.firing.since.reset();
    }
}

/// Reports each alert that fired in `some` and not in `others`. `Allowance::replay_timing` accepts
/// one that fired only for a moment, or whose hold in `others` ran almost until then.
void compare(const Recorded::Alerts& some, const Recorded::Alerts& others,
             std::string_view complaint, Time now, Report& report) {
    for (const auto& [name, course] : some) {
        const auto& period = course.firing.longest;
        const auto other = others.contains(name) ? others.at(name) : Recorded::Course{};
        if (!period || other.firing.longest) continue;
        const auto is_close = [&](WallTime end) {
            return std::chrono::abs(end - period->from) <= 3s;
        };
        if (period->to - period->from <= 1s || std::ranges::any_of(other.pending_ends, is_close)) {
            report.excuse(now, name, Allowance::replay_timing);
        } else {
            report.complain(now, fmt::format("{} {}, from {} to {}", complaint, name,
                                             rfc3339(period->from).substr(14, 9),
                                             rfc3339(period->to).substr(14, 9)));
        }
    }
}

}  // namespace

void Recorded::take(watch::SnapshotPtr snapshot, watch::InputEvents inputs) {
    writer_.add(std::move(inputs));
    if (last_) text_ += writer_.take_frame(snapshot->taken);
    if (!last_ || last_->config != snapshot->config) text_ += writer_.begin_file(*snapshot);
    add_alerts(snapshot->clusters.front().alerts, snapshot->taken.wall, alerts_);
    last_ = std::move(snapshot);
}

void Recorded::check_replay(Time now, Report& report) const {
    Alerts again;
    recording::Replay replay([&](const watch::Snapshot& snapshot) {
        add_alerts(snapshot.clusters.front().alerts, snapshot.taken.wall, again);
    });
    if (const auto played = play(recording::lines_of(text_), WallTime::max(), replay); !played) {
        return report.complain(now, "the recording can't be played: " + played.error());
    }
    compare(alerts_, again, "the replay does not raise", now, report);
    compare(again, alerts_, "only the replay raises", now, report);
}

}  // namespace druidwatch::simulation
