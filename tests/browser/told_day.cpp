#include "browser/told_day.hpp"

#include <algorithm>

#include "alerting/changes_before.hpp"
#include "support/story.hpp"

namespace druidwatch::test {
namespace {

using cluster::Change;
using history::Event;

Event lead(WallTime at, const std::string& cluster, const std::string& tier,
           const std::string& from, const std::string& to, milliseconds gap) {
    return {.at = at,
            .cluster = cluster,
            .tier = tier,
            .what = history::LeaderChange{.from = from,
                                          .to = to,
                                          .last_proof_of_old = at - gap,
                                          .first_proof_of_new = at,
                                          .gap = gap}};
}

void alert(std::vector<Event>& events, const std::string& cluster, const std::string& tier,
           const std::string& name, const std::string& severity, WallTime from, seconds lasts) {
    history::AlertChange change{.name = name,
                                .node = "",
                                .severity = severity,
                                .since = from,
                                .description = "It was so.",
                                .cause = "",
                                .evidence = {}};
    events.push_back({.at = from + 1s, .cluster = cluster, .tier = tier, .what = change});
    change.resolved = true;
    events.push_back({.at = from + lasts, .cluster = cluster, .tier = tier, .what = change});
}

/// The states of the parts, which fit the other events of the day.
void add_parts(std::vector<Event>& events, const std::string& cluster, WallTime now) {
    using enum history::PartState;
    history::PartsChange well;
    well.states.fill(proved);
    const auto add = [&](WallTime at, const history::PartsChange& parts) {
        events.push_back({.at = at, .cluster = cluster, .what = parts});
    };
    const auto span = [&](std::string_view name, history::PartState state, WallTime from,
                          seconds lasts, std::optional<history::Fault> fault = {}) {
        const auto part = static_cast<std::size_t>(std::ranges::find(history::part_names, name) -
                                                   history::part_names.begin());
        auto parts = well;
        parts.states.at(part) = state;
        if (fault) {
            fault->parts.set(part);
            fault->fires = true;
            parts.faults = {*fault};
            parts.description = "A server said <b>this</b>.";
            parts.incident = from;
        }
        add(from, parts);
        add(from + lasts, {.states = well.states, .incident = parts.incident});
        if (fault) add(from + lasts + 15s, well);
    };
    add(now - 23h, well);
    span("coordinator", broken, now - 20h - 6700ms, 7s, {{Tier::coordinator, "NoLeader"}});
    add(now - 13h - 30min, well);
    span("zookeeper", broken, now - 9h, 42s,
         {{.tier = Tier::zookeeper, .name = "QuorumLost", .nodes = {"zk2:2181", "<b>zk3</b>"}}});
    span("queries", unknown, now - 6h, 20min);
    span("queries", maintenance, now - 4h, 30min);
    span("overlord", broken, now - 2h, 14s, {{Tier::overlord, "MultipleLeaders"}});
    span("coordinator", broken, now - 33min, 3min, {{Tier::coordinator, "NoLeader"}});
}

/// 30 s without ZooKeeper, and then 7 min with two leading Coordinators.
void add_two_faults(std::vector<Event>& events, const std::string& cluster, WallTime from) {
    const auto add = [&](WallTime at, std::optional<history::Fault> fault, bool is_open = true) {
        history::PartsChange parts;
        parts.states.fill(history::PartState::proved);
        if (is_open) parts.incident = from;
        if (fault) {
            const std::size_t part = fault->tier == Tier::zookeeper ? 0 : 2;
            parts.states.at(part) = history::PartState::broken;
            fault->parts.set(part);
            fault->fires = true;
            parts.faults = {*fault};
        }
        events.push_back({.at = at, .cluster = cluster, .what = parts});
    };
    add(from, {{.tier = Tier::zookeeper, .name = "QuorumLost", .nodes = {"<b>zk3</b>"}}});
    add(from + 30s, {{.tier = Tier::coordinator, .name = "MultipleLeaders", .nodes = {"m2:8081"}}});
    add(from + 450s, {});
    add(from + 465s, {}, false);
    alert(events, cluster, "zookeeper", "QuorumLost", "critical", from, 30s);
    alert(events, cluster, "coordinator", "MultipleLeaders", "critical", from + 30s, 7min);
}

/// A report reads events in this order. At the same time, the agent's start comes before the parts.
std::vector<Event> as_recorded(std::vector<Event> events) {
    std::ranges::sort(events, {},
                      [](const Event& one) { return std::pair(one.at, one.what.index()); });
    return events;
}

}  // namespace

std::vector<Event> reported_day(const std::string& cluster, WallTime now) {
    const history::AgentChange agent{.agent = "watch1:19105", .version = "0.1.0"};
    auto stopped = agent;
    stopped.stopped = true;
    std::vector<Event> events{{.at = now - 23h, .what = agent},
                              lead(now - 20h, cluster, "coordinator", "m1:8081", "m2:8081", 6700ms),
                              lead(now - 20h, cluster, "overlord", "m1:8081", "m2:8081", 6700ms)};
    alert(events, cluster, "coordinator", "NoLeader", "critical", now - 20h - 6700ms, 7s);
    events.push_back({.at = now - 14h, .what = stopped});
    events.push_back({.at = now - 13h - 30min, .what = agent});
    alert(events, cluster, "zookeeper", "QuorumLost", "critical", now - 9h, 42s);
    events.push_back(lead(now - 9h + 42s, cluster, "zookeeper", "zk3:2181", "zk1:2181", 42s));
    alert(events, cluster, "broker", "NodeDown", "warning", now - 4h, 1800s);
    events.push_back({.at = now - 2h + 14s,
                      .cluster = cluster,
                      .tier = "overlord",
                      .what = history::Overlap{.one = "m1:8081",
                                               .other = "m2:8081",
                                               .from = now - 2h,
                                               .until = now - 2h + 14s,
                                               .alerted = true}});
    events.push_back(lead(now - 2h + 14s, cluster, "overlord", "m2:8081", "m1:8081", 0ms));
    events.push_back(lead(now - 30min, cluster, "coordinator", "m2:8081", "m1:8081", 3min));
    add_parts(events, cluster, now);
    return as_recorded(std::move(events));
}

std::vector<Event> day_with_changes(const std::string& cluster, WallTime now) {
    auto events = reported_day(cluster, now);
    const auto add = [&](const Change& change) {
        events.push_back({.at = change.at,
                          .cluster = cluster,
                          .tier = std::string(name_of(change.tier)),
                          .what = change});
    };
    for (int number = 0; number < 12; ++number) {
        Change change{.at = now - 18h + number * 10min,
                      .action = Change::Action::stopped,
                      .tier = Tier::broker,
                      .subject = fmt::format("b{}:8082", number + 1)};
        add(change);
        change.at += 1min;
        change.action = Change::Action::started;
        change.differences = {"version 32.0.0 → 33.0.0"};
        add(change);
    }
    add({.at = now - 11h - 5min,
         .kind = Change::Kind::rules,
         .subject = "views",
         .data_source = "views",
         .author = "alice",
         .comment = "<b>fewer</b> copies"});
    add({.at = now - 11h - 50s,
         .kind = Change::Kind::supervisor,
         .subject = "views",
         .differences = {"ioConfig.taskCount 4 → 1"}});
    add_two_faults(events, cluster, now - 11h);
    add({.at = now - 10min, .kind = Change::Kind::lookup, .subject = "countries"});
    return as_recorded(std::move(events));
}

void add_processes(watch::Snapshot& snapshot) {
    const auto began = snapshot.started.wall;
    change_first_cluster(snapshot, [&](watch::ClusterSnapshot& first) {
        auto& processes = first.view.last_seen.edit().processes;
        for (const std::string node : {"zk1:2181", "zk2:2181", "zk3:2181"})
            processes[node] = {.tier = Tier::zookeeper,
                               .properties = cluster::ordered(
                                   {{"<b>tickTime</b>", node[2] == '2' ? "20" : "2000"}})};
        for (const auto* node : {"m1:8081", "m2:8081"})
            processes[node] = {.tier = Tier::master,
                               .started = began - 1min,
                               .version = cluster::ordered({{"version", "33.0.0"}})};
        first.view.changes.edit().add({.at = began + 10s,
                                       .tier = Tier::zookeeper,
                                       .subject = "zk2:2181",
                                       .differences = {"<b>tickTime</b> 2000 → 20"}});
        first.view.changes.edit().add({.at = began + 20s, .kind = Change::Kind::overlord_config});
        alerting::add_changes_before(first.alerts, first.view);
    });
}

}  // namespace druidwatch::test
