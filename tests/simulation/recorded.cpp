#include "simulation/recorded.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "recording/past.hpp"

namespace druidwatch::simulation {
namespace {

void add_firing(const std::vector<alerting::Alert>& alerts, WallTime now, Recorded::Fired& fired) {
    std::set<std::string> names;
    for (const auto& alert : alerts) {
        if (alert.state != alerting::AlertState::firing) continue;
        auto name = fmt::format("{} {} {}", alert.key.tier, alert.key.name, alert.key.node);
        auto& [since, longest] = fired[name];
        if (!since) since = now;
        if (now - *since > longest.to - longest.from) longest = {*since, now};
        names.insert(std::move(name));
    }
    for (auto& [name, firing] : fired) {
        if (!names.contains(name)) firing.since.reset();
    }
}

/// The alerts that `some` has and `others` has not, and when they fired. An alert that fired only
/// for a moment does not count: the replay judges some milliseconds earlier or later. Nor does one
/// that began just before the `end` of the story.
std::vector<std::string> only_in(const Recorded::Fired& some, const Recorded::Fired& others,
                                 WallTime end) {
    std::vector<std::string> names;
    for (const auto& [name, firing] : some) {
        const auto& period = firing.longest;
        if (period.to - period.from <= 1s || end - period.from <= 5s || others.contains(name))
            continue;
        names.push_back(fmt::format("{}, from {} to {}", name, rfc3339(period.from).substr(14, 9),
                                    rfc3339(period.to).substr(14, 9)));
    }
    return names;
}

}  // namespace

Recorded::Recorded(const config::Cluster& cluster, const config::Global& global, Instant begin)
    : snapshot_{.taken = begin,
                .started = begin,
                .agent = "simulated:19105",
                .config = std::make_shared<const config::Config>(
                    config::Config{.global = global, .clusters = {cluster}})},
      text_(writer_.begin_file(snapshot_)) {}

void Recorded::look(const watch::KnownCluster& known, Instant now) {
    snapshot_.taken = now;
    snapshot_.clusters = {known.snapshot(now)};
    writer_.add(snapshot_);
    if (++looks_ % 10s == 0s) text_ += writer_.take_frame();
    add_firing(known.alerts(), now.wall, fired_);
}

std::vector<std::string> Recorded::differences() {
    text_ += writer_.take_frame();
    Fired again;
    recording::Replay replay([&](const watch::Snapshot& snapshot) {
        add_firing(snapshot.alerts, snapshot.taken.wall, again);
    });
    if (const auto played = play(recording::lines_of(text_), WallTime::max(), replay); !played) {
        return {"the recording can't be played: " + played.error()};
    }
    std::vector<std::string> found;
    for (const auto& name : only_in(fired_, again, snapshot_.taken.wall)) {
        found.push_back("the replay does not raise " + name);
    }
    for (const auto& name : only_in(again, fired_, snapshot_.taken.wall)) {
        found.push_back("only the replay raises " + name);
    }
    return found;
}

}  // namespace druidwatch::simulation
