#include "watch/event_detector.hpp"

#include <algorithm>
#include <ranges>
#include <set>

#include "config/maintenance.hpp"

namespace druidwatch::watch {
namespace {

using alerting::Alert;
using alerting::AlertState;
using cluster::Claims;
using cluster::ClusterView;
using cluster::Role;
using history::Event;
using history::Overlap;

std::chrono::microseconds microseconds_of(Monotonic::duration duration) {
    return std::chrono::duration_cast<std::chrono::microseconds>(duration);
}

/// The failovers later than `until`, oldest first. `failovers` is ordered newest first.
template <class Failovers>
auto later_than(Monotonic until, const Failovers& failovers) {
    return failovers | std::views::reverse | std::views::drop_while([until](const auto& failover) {
               return failover.first_proof_of_new.mono <= until;
           });
}

/// Whether the leaders of the roles can be told apart. Until then, one process may seem to be two
/// leaders. What happens meanwhile is reported later.
bool are_leaders_distinct(const ClusterView& view) {
    return view.druid && view.druid->names_compared;
}

bool multiple_leaders_fires(const ClusterSnapshot& cluster, Tier tier) {
    return std::ranges::any_of(cluster.alerts, [&](const Alert& alert) {
        return alert.key.tier == tier && alert.key.name == "MultipleLeaders" &&
               alert.state == AlertState::firing;
    });
}

/// Whether both still claim to lead: none of them denies it or is silent.
bool both_still_lead(const Overlap& overlap, const ClusterView& view, Role role, Monotonic now) {
    const auto claimants = view.druid->claimants(role, now);
    const auto leads = [&](const std::string& node) {
        return std::ranges::any_of(claimants, [&](const auto* one) { return one->node == node; });
    };
    return leads(overlap.one) && leads(overlap.other);
}

Event event_of(const Alert& alert, bool resolved, WallTime at) {
    return {.at = at,
            .cluster = alert.key.cluster,
            .tier = std::string(name_of(alert.key.tier)),
            .what = history::AlertChange{.resolved = resolved,
                                         .name = alert.key.name,
                                         .node = alert.key.node,
                                         .severity = std::string(name_of(alert.severity)),
                                         .since = alert.violated_since,
                                         .description = alert.description,
                                         .cause = alert.probable_cause,
                                         .evidence = alert.evidence}};
}

}  // namespace

void EventDetector::take_as_reported(const std::vector<Alert>& reported) {
    for (const auto& alert : reported) {
        const bool is_news = alert.severity != invariants::Severity::none;
        if (is_news && alert.state == AlertState::firing)
            firing_[alert.key.cluster].insert(alert.key);
    }
}

std::vector<Event> EventDetector::new_events(const Snapshot& snapshot) {
    Events events;
    note_windows(snapshot, events);
    const auto before = std::exchange(clusters_before_, snapshot.clusters);
    for (std::size_t i = 0; i < snapshot.clusters.size(); ++i) {
        const auto& cluster = snapshot.clusters[i];
        const bool is_the_same = i < before.size() && &before[i] == &cluster;
        if (is_the_same) continue;  // most clusters do not change between two snapshots
        const auto& view = cluster.view;
        auto& seen = clusters_[view.name];
        note_changes(view, snapshot.taken.wall, seen, events);
        note_failovers(view, seen, events);
        note_ensemble(view, snapshot.taken.mono, seen, events);
        note_alerts(cluster.alerts, events);
        forget_missing(cluster);
        if (!are_leaders_distinct(view)) continue;
        for (const auto role : cluster::both_roles) {
            note_overlaps(cluster, snapshot.taken.mono, role,
                          seen.roles[static_cast<std::size_t>(role)], events);
        }
    }
    note_alerts(snapshot.other_alerts, events);
    return events;
}

void EventDetector::note_changes(const ClusterView& view, WallTime now, ClusterSeen& seen,
                                 Events& events) {
    if (std::exchange(seen.watch_began, view.started) != view.started) seen.changes = 0;
    if (!view.changes) return;
    for (const auto& one :
         view.changes->since(std::exchange(seen.changes, view.changes->total()))) {
        if (auto change = seen.quota.admit(one, now))
            events.push_back({.at = change->at,
                              .cluster = view.name,
                              .tier = std::string(name_of(change->tier)),
                              .what = *std::move(change)});
    }
}

void EventDetector::note_failovers(const ClusterView& view, ClusterSeen& seen, Events& events) {
    const auto add = [&](Tier tier, const auto& failover) {
        events.push_back(
            {.at = failover.first_proof_of_new.wall,
             .cluster = view.name,
             .tier = std::string(name_of(tier)),
             .what = history::LeaderChange{.from = failover.from,
                                           .to = failover.to,
                                           .last_proof_of_old = failover.last_proof_of_old.wall,
                                           .first_proof_of_new = failover.first_proof_of_new.wall,
                                           .gap = microseconds_of(failover.gap())}});
    };
    if (are_leaders_distinct(view)) {
        for (const auto role : cluster::both_roles) {
            auto& until = seen.roles[static_cast<std::size_t>(role)].failovers_until;
            for (const auto& one : later_than(until, view.druid->history_of(role).failovers)) {
                until = one.first_proof_of_new.mono;
                add(tier_of(role), one);
            }
        }
    }
    if (!view.metadata) return;
    auto& until = seen.database_failovers_until;
    for (const auto& one : later_than(until, view.metadata->failovers)) {
        until = one.first_proof_of_new.mono;
        add(Tier::metadata, one);
        auto& change = std::get<history::LeaderChange>(events.back().what);
        change.lost_bytes = one.lost_bytes;
        change.lost_transactions = one.lost_transactions;
    }
}

/// Reports a new leader of ZooKeeper. Members are asked for their mode in intervals, so the gap is
/// the time between two answers, not the time without a leader.
void EventDetector::note_ensemble(const ClusterView& view, Monotonic now, ClusterSeen& seen,
                                  Events& events) {
    if (!view.zookeeper) return;
    std::vector<EnsembleLeader> leaders;
    for (const auto& member : view.zookeeper->members) {
        const auto* state = member.state.current(now);
        if (!state || state->mode != cluster::ServerMode::leader) continue;
        leaders.push_back({member.node, member.state.newest()->answered});
    }
    if (leaders.size() != 1) return;  // an old leader's answer beside the new one's
    const auto& leader = leaders.front();
    if (seen.leader && seen.leader->node != leader.node) {
        events.push_back(
            {.at = leader.proved.wall,
             .cluster = view.name,
             .tier = std::string(name_of(Tier::zookeeper)),
             .what = history::LeaderChange{
                 .from = seen.leader->node,
                 .to = leader.node,
                 .last_proof_of_old = seen.leader->proved.wall,
                 .first_proof_of_new = leader.proved.wall,
                 .gap = microseconds_of(leader.proved.mono - seen.leader->proved.mono)}});
    }
    seen.leader = leader;
}

/// Looks at each claim, because an overlap may begin and end between two evaluations.
void EventDetector::note_overlaps(const ClusterSnapshot& known, Monotonic now, Role role,
                                  RoleSeen& seen, Events& events) {
    const auto& view = known.view;
    const auto& claims = view.druid->history_of(role).claims;
    const auto end_it = [&](Monotonic at) {
        seen.overlap_until = at;
        events.push_back({.at = seen.overlap->from,
                          .cluster = view.name,
                          .tier = std::string(cluster::name_of(role)),
                          .what = *std::exchange(seen.overlap, {})});
    };
    if (seen.overlap || has_several_claimants(claims)) {
        Claims so_far;
        for (const auto& claim : claims) {
            so_far.push_back(claim);
            if (claim.answered.mono <= seen.claims_until) continue;
            const auto proven = proven_overlap(so_far);
            if (proven) {
                const auto at = proven->other.answered.wall;
                // A silent master denies nothing, so its old claims would prove the same
                // overlap again.
                if (!seen.overlap && proven->other.answered.mono <= seen.overlap_until) continue;
                if (!seen.overlap) {
                    seen.overlap = Overlap{proven->first.node, proven->other.node, at, at};
                }
                seen.overlap->until = std::max(seen.overlap->until, at);
            } else if (seen.overlap) {
                end_it(claim.answered.mono);
            }
        }
    }
    if (!claims.empty()) seen.claims_until = claims.back().answered.mono;
    if (!seen.overlap) return;
    const auto tier = tier_of(role);
    seen.overlap->alerted = seen.overlap->alerted || multiple_leaders_fires(known, tier);
    if (!both_still_lead(*seen.overlap, view, role, now)) {
        end_it(seen.claims_until);
    }
}

void EventDetector::note_alerts(const std::vector<Alert>& alerts, Events& events) {
    for (const auto& alert : alerts) {
        auto& firing = firing_[alert.key.cluster];
        // The Watchdog always fires, so it is no news. If an alert gets the severity `none` while
        // it fires, its end is still reported. Otherwise the history would show it for ever.
        const bool is_news = alert.severity != invariants::Severity::none;
        if (alert.state == AlertState::firing && is_news && firing.insert(alert.key).second) {
            events.push_back(event_of(alert, false, alert.firing_since));
        } else if (alert.state == AlertState::resolved && firing.erase(alert.key) > 0) {
            events.push_back(event_of(alert, true, alert.resolved_at));
        }
    }
}

void EventDetector::note_windows(const Snapshot& snapshot, Events& events) {
    if (open_windows_ == snapshot.maintenance) return;
    const auto now = snapshot.taken.wall;
    const auto add_those_missing = [&](const auto& windows, const auto& others, bool ended) {
        for (const auto& window : windows) {
            if (std::ranges::count(others, window) > 0) continue;
            history::WindowChange change{ended, window};
            if (ended) change.window.to = std::min(window.to, now);
            const auto& own = snapshot.command_windows;
            if (const auto same = std::ranges::find(own, id_of(window), config::id_of);
                same != own.end())
                change.window.ended_by = same->ended_by;
            events.push_back({.at = ended ? change.window.to : now,
                              .cluster = config::cluster_of(window),
                              .what = std::move(change)});
        }
    };
    add_those_missing(open_windows_, snapshot.maintenance, true);
    add_those_missing(snapshot.maintenance, open_windows_, false);
    open_windows_ = snapshot.maintenance;
}

/// In a replay, an alert may have ended while nothing was recorded.
void EventDetector::forget_missing(const ClusterSnapshot& cluster) {
    auto& firing = firing_[cluster.view.name];
    auto before = std::exchange(firing, {});
    for (const auto& alert : cluster.alerts) firing.insert(before.extract(alert.key));
}

}  // namespace druidwatch::watch
