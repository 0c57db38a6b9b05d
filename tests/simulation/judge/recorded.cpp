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

/// The alerts that fired in `some` and not in `others`, and when they fired. The replay judges a
/// little earlier or later. So an alert does not count if it fired only for a moment, or if its
/// hold in `others` ran almost until then.
std::vector<std::string> only_in(const Recorded::Alerts& some, const Recorded::Alerts& others) {
    std::vector<std::string> names;
    for (const auto& [name, course] : some) {
        const auto& period = course.firing.longest;
        if (!period || period->to - period->from <= 1s) continue;
        if (const auto other = others.find(name); other != others.end()) {
            const auto is_close = [&](WallTime end) {
                return std::chrono::abs(end - period->from) <= 3s;
            };
            const auto& [firing, pending_ends, is_pending] = other->second;
            if (firing.longest || std::ranges::any_of(pending_ends, is_close)) continue;
        }
        names.push_back(fmt::format("{}, from {} to {}", name, rfc3339(period->from).substr(14, 9),
                                    rfc3339(period->to).substr(14, 9)));
    }
    return names;
}

}  // namespace

void Recorded::take(watch::SnapshotPtr snapshot, watch::InputEvents inputs) {
    writer_.add(std::move(inputs));
    if (last_) text_ += writer_.take_frame(snapshot->taken);
    if (!last_ || last_->config != snapshot->config) text_ += writer_.begin_file(*snapshot);
    add_alerts(snapshot->clusters.front().alerts, snapshot->taken.wall, alerts_);
    last_ = std::move(snapshot);
}

std::vector<std::string> Recorded::differences() const {
    Alerts again;
    recording::Replay replay([&](const watch::Snapshot& snapshot) {
        add_alerts(snapshot.clusters.front().alerts, snapshot.taken.wall, again);
    });
    if (const auto played = play(recording::lines_of(text_), WallTime::max(), replay); !played) {
        return {"the recording can't be played: " + played.error()};
    }
    std::vector<std::string> found;
    for (const auto& name : only_in(alerts_, again)) {
        found.push_back("the replay does not raise " + name);
    }
    for (const auto& name : only_in(again, alerts_)) {
        found.push_back("only the replay raises " + name);
    }
    return found;
}

}  // namespace druidwatch::simulation
