#include "recording/replay.hpp"

#include <algorithm>
#include <unordered_map>

#include "alerting/alert_inputs.hpp"
#include "alerting/maintenance.hpp"
#include "cluster/all_checks.hpp"
#include "cluster/peer_reach.hpp"
#include "recording/answer_log.hpp"
#include "recording/json_codec.hpp"

namespace druidwatch::recording {
namespace {

/// The recorded cluster with the limits of `other`.
config::Cluster with_limits(config::Cluster recorded, const config::Config& other) {
    const auto its = std::ranges::find(other.clusters, recorded.name, &config::Cluster::name);
    if (its == other.clusters.end()) return recorded;
    if (recorded.zookeeper && its->zookeeper) {
        recorded.zookeeper->max_outstanding_requests = its->zookeeper->max_outstanding_requests;
        recorded.zookeeper->max_latency = its->zookeeper->max_latency;
        recorded.zookeeper->oracle = its->zookeeper->oracle;
    }
    if (recorded.metadata_store && its->metadata_store) {
        recorded.metadata_store->max_lag_time = its->metadata_store->max_lag_time;
        recorded.metadata_store->max_lag_bytes = its->metadata_store->max_lag_bytes;
        recorded.metadata_store->max_retained_bytes = its->metadata_store->max_retained_bytes;
    }
    if (recorded.druid && its->druid) recorded.druid->limits = its->druid->limits;
    return recorded;
}

/// How long the invariant of this alert must be violated until the alert fires.
milliseconds hold_of(const alerting::AlertKey& key, const config::Alerting& alerting) {
    const auto row = std::ranges::find_if(invariants::catalog(), [&](const auto& one) {
        return one.id.tier == key.tier && one.id.name == key.name;
    });
    if (row == invariants::catalog().end()) return 0ms;
    std::vector<alerting::AlertInput> evaluated{
        {.key = key, .severity = row->severity, .hold = row->hold}};
    alerting::apply_overrides(evaluated, alerting.overrides);
    return evaluated.front().hold;
}

/// Changes an alert that was open when the recording began: with the hold of `other` instead of
/// `recorded`, it fires at another time.
void use_other_hold(alerting::Alert& alert, const config::Alerting& recorded,
                    const config::Alerting& other, WallTime now) {
    const auto before = hold_of(alert.key, recorded);
    const auto after = hold_of(alert.key, other);
    if (alert.state == alerting::AlertState::resolved || before == after) return;
    const bool has_fired = alert.state == alerting::AlertState::firing;
    const auto fires_at =
        has_fired ? alert.firing_since + (after - before) : alert.violated_since + after;
    alert.state = fires_at <= now ? alerting::AlertState::firing : alerting::AlertState::pending;
    alert.firing_since = fires_at;
}

/// The alerts of a cluster that were open when the file began.
std::vector<alerting::RememberedAlert> alerts_of(
    const std::string& cluster, const std::vector<alerting::RememberedAlert>& all) {
    std::vector<alerting::RememberedAlert> its;
    std::ranges::copy_if(all, std::back_inserter(its),
                         [&](const auto& one) { return one.alert.key.cluster == cluster; });
    return its;
}

/// One time that an event happened. It is small, because a line may have very many.
struct Occurrence {
    Monotonic at;
    bool is_answer;  ///< a node must be known before its answers
    const RecordedEvent* event;

    auto operator<=>(const Occurrence&) const = default;
};

std::vector<Occurrence> in_order_of_time(const Frame& frame) {
    std::vector<Occurrence> all;
    for (const auto& event : frame.recorded) {
        // The recording has the times of the first and the last answer only.
        const auto apart = event.lasts / std::max(event.times - 1, 1U);
        for (std::uint32_t i = 0; i < event.times; ++i)
            all.push_back({event.at.mono + (i + 1 == event.times ? event.lasts : apart * i),
                           std::holds_alternative<RecordedAnswer>(event.what), &event});
    }
    std::ranges::sort(all);
    return all;
}

}  // namespace

struct Replay::Cluster {
    Cluster(const config::Cluster& description, const config::Config& config, Instant now)
        : described(description),
          known(description, config.global, config.alerting, now),
          evaluate_again_at(now.mono) {}

    void take(const RecordedEvent& recorded, Instant at, Instant now) {
        if (const auto* stored = std::get_if<RecordedAnswer>(&recorded.what)) {
            auto answer =
                (*stored->make)(at + -stored->took, at,
                                at == recorded.at ? stored->trigger : cluster::Trigger::poll);
            if (is_new(answer)) due |= known.apply(std::move(answer), now).changed;
        } else {
            due |= known.apply(std::get<watch::Input>(recorded.what), now).changed;
        }
    }

    /// Each file begins with the last answers, which may be known. Times are rounded to
    /// microseconds.
    bool is_new(const cluster::Answer& answer) const {
        bool is_known = false;
        visit_answer(known.view(), answer,
                     [&](const auto& node, const auto& check, const auto& seen) {
                         const auto* newest = check.of(node)->newest();
                         is_known = newest && seen.answered.mono <= newest->answered.mono + 1us;
                     });
        return !is_known;
    }

    /// Nothing is evaluated from `now` to `until`, and no hold runs.
    void pause(Instant now, Monotonic until) {
        const auto from = std::max(now.mono, paused_until);
        if (until <= from) return;
        known.apply(watch::Pause{until - from}, now);
        paused_until = evaluate_again_at = until;
    }

    const config::Cluster described;
    watch::ClusterState known;
    Monotonic paused_until;
    Instant evaluated_at;
    Monotonic evaluate_again_at;
    /// A copy of what was known when it was evaluated last. Large, so it is made only if asked for.
    std::shared_ptr<const watch::ClusterSnapshot> evaluated;
    bool due = false;
};

Replay::Replay(Watcher watcher, std::optional<config::Config> other)
    : watcher_(std::move(watcher)), other_(std::move(other)) {}

Replay::~Replay() = default;

void Replay::begin(const Beginning& beginning) {
    const bool is_same_agent = agent_ == beginning.agent;
    const bool is_same_run = is_same_agent && started_ == beginning.started;
    // What lies between two files may not be recorded. Then it can't be evaluated.
    const bool goes_on = is_same_run && beginning.at.mono <= now_.mono + longest_gap;
    const bool is_restart = is_same_agent && !is_same_run;
    started_ = beginning.started;
    agent_ = beginning.agent;
    version_ = beginning.version;
    const auto ended = now_;
    if (!goes_on) now_ = beginning.at;
    auto config = beginning.config;
    auto alerts = beginning.alerts;
    if (other_) {
        for (auto& one : alerts) {
            use_other_hold(one.alert, config.alerting, other_->alerting, beginning.at.wall);
        }
        config.alerting = other_->alerting;
        config.global.failover_budget = other_->global.failover_budget;
        for (auto& cluster : config.clusters) cluster = with_limits(std::move(cluster), *other_);
    }
    if (goes_on && config_ && config == *config_) return;
    config_ = std::make_shared<const config::Config>(std::move(config));
    take_clusters([&](Cluster& cluster, Cluster* old) {
        if (old && goes_on) {
            cluster.known = std::move(old->known);
            cluster.known.reconfigure(old->described, cluster.described, *config_);
        } else if (old && is_restart) {
            // The agent remembers its alerts, too. The first line of a file does not have their
            // holds.
            cluster.known.restore(old->known.lifecycle().remember(ended), now_);
        } else {
            cluster.known.restore(alerts_of(cluster.described.name, alerts), now_);
        }
    });
}

/// Makes the clusters of the configuration. `begin` gets each one, and the one of the same name
/// from before; nullptr if there was none.
void Replay::take_clusters(const std::function<void(Cluster&, Cluster*)>& begin) {
    std::list<Cluster> clusters;
    for (const auto& described : config_->clusters) {
        auto& cluster = clusters.emplace_back(described, *config_, now_);
        begin(cluster, find(described.name));
    }
    clusters_ = std::move(clusters);
    by_name_.clear();
    for (auto& cluster : clusters_) by_name_.emplace(cluster.described.name, &cluster);
    idle_until_ = Monotonic::min();
}

Replay::Cluster* Replay::find(std::string_view name) const {
    const auto found = by_name_.find(name);
    return found == by_name_.end() ? nullptr : found->second;
}

void Replay::play(const Frame& frame, WallTime until) {
    for (const auto& occurrence : in_order_of_time(frame)) {
        const auto& recorded = *occurrence.event;
        const auto at = recorded.at + (occurrence.at - recorded.at.mono);
        if (at.wall > until) break;
        advance(at);
        const auto* pause = std::get_if<watch::Pause>(std::get_if<watch::Input>(&recorded.what));
        if (pause && recorded.cluster.empty()) skip(recorded.at + pause->length);
        auto* its = find(recorded.cluster);
        if (!its) continue;
        if (pause) {
            its->pause(now_, recorded.at.mono + pause->length);
        } else {
            its->take(recorded, at, now_);
        }
        if (pause || its->due) idle_until_ = Monotonic::min();
    }
    advance(frame.at.wall > until ? frame.at + (until - frame.at.wall) : frame.at);
}

/// Goes on at `to`. Nothing was evaluated meanwhile. As in the agent, everything is evaluated
/// before the next answer. So it is known that the old answers were no evidence any more.
void Replay::skip(Instant to) {
    for (auto& cluster : clusters_) cluster.pause(now_, to.mono);
    for (auto& cluster : clusters_) evaluate(cluster, to);
    idle_until_ = Monotonic::min();
    now_ = to;
}

/// Evaluates all that is due until `to`. What came at the same moment is evaluated together.
void Replay::advance(Instant to) {
    if (to.mono <= now_.mono) return;
    if (to.mono > now_.mono + longest_gap) return skip(to);
    if (to.mono > idle_until_) evaluate_until(to);
    now_ = to;
}

void Replay::evaluate_until(Instant to) {
    for (auto& cluster : clusters_) {
        if (cluster.due && now_.mono >= cluster.paused_until && !collects_answers(cluster))
            evaluate(cluster, now_);
    }
    while (!clusters_.empty()) {
        const auto next = std::ranges::min_element(clusters_, {}, &Cluster::evaluate_again_at);
        idle_until_ = next->evaluate_again_at;
        if (idle_until_ >= to.mono) break;
        if (!next->due && is_quiet(*next)) continue;
        evaluate(*next, to + (std::max(next->evaluate_again_at, now_.mono) - to.mono));
    }
}

/// Whether the new answers of a large cluster wait for those that follow, as they do in the agent.
/// A file begins with thousands of answers, and each evaluation goes over all nodes.
bool Replay::collects_answers(Cluster& cluster) const {
    constexpr milliseconds for_hundred_nodes{30};
    const auto& druid = cluster.known.view().druid;
    if (!druid) return false;
    const auto hundreds = (std::ssize(druid->brokers) + std::ssize(druid->historicals)) / 100;
    const auto until = cluster.evaluated_at.mono + hundreds * for_hundred_nodes;
    if (until <= now_.mono) return false;
    cluster.evaluate_again_at = std::min(cluster.evaluate_again_at, until);
    return true;
}

/// If only one moment counts: whether nothing has happened to the cluster that must be evaluated
/// now. Then it is evaluated later.
bool Replay::is_quiet(Cluster& cluster) const {
    if (!only_moment_) return false;
    const auto evaluated = cluster.evaluated_at.mono;
    const auto max_wait =
        std::max<Monotonic::duration>(2s, (*only_moment_ - cluster.evaluated_at.wall) / 20);
    const auto hold_ends = cluster.known.lifecycle().next_deadline().value_or(Monotonic::max());
    const auto later = std::min(hold_ends, evaluated + max_wait);
    if (later <= cluster.evaluate_again_at) return false;
    cluster.evaluate_again_at = later;
    return true;
}

void Replay::evaluate(Cluster& cluster, Instant now) {
    now_ = now;
    cluster.due = false;
    cluster.known.evaluate(now);
    cluster.evaluated_at = now;
    cluster.evaluate_again_at = std::max(cluster.known.evaluate_again_at(now.mono), now.mono + 1ms);
    cluster.evaluated.reset();
    if (watcher_) watcher_(snapshot());
}

watch::Snapshot Replay::snapshot() {
    for (auto& cluster : clusters_) {
        if (cluster.evaluated) continue;
        if (cluster.evaluated_at != now_) cluster.known.evaluate(now_);
        cluster.evaluated =
            std::make_shared<const watch::ClusterSnapshot>(cluster.known.snapshot(now_));
    }
    watch::Snapshot snapshot{.taken = now_,
                             .started = started_,
                             .agent = agent_,
                             .version = version_,
                             .config = config_};
    for (const auto& cluster : clusters_) {
        snapshot.clusters.push_back(cluster.evaluated);
        for (auto& window : alerting::open_windows(cluster.known.windows(), now_.wall)) {
            if (std::ranges::count(snapshot.maintenance, window) == 0)
                snapshot.maintenance.push_back(std::move(window));
        }
    }
    return snapshot;
}

}  // namespace druidwatch::recording
