#pragma once

#include <functional>
#include <initializer_list>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <boost/container/static_vector.hpp>
#include <boost/iterator/indirect_iterator.hpp>

#include "alerting/delivery/receiver_status.hpp"
#include "alerting/webhooks/told_by_peers.hpp"
#include "history/status.hpp"
#include "incidents/state_times.hpp"
#include "invariants/evaluation.hpp"
#include "invariants/headroom.hpp"
#include "watch/health.hpp"
#include "watch/roll_claims.hpp"

namespace druidwatch::watch {

/// A histogram in the cumulative form of Prometheus: counts[i] is the number of observations up to
/// bounds[i].
struct Histogram {
    std::span<const double> bounds;  ///< a constant: seconds, ascending, without +Inf
    boost::container::static_vector<std::uint64_t, 13> counts;  ///< each snapshot copies them
    std::uint64_t total = 0;
    double sum = 0;  ///< seconds

    void observe(double value);
};

/// How long the answers to one check took.
struct AnswerTimes {
    Tier tier;
    std::string_view check;  ///< a string literal
    Histogram duration;
};

/// What the agent has counted about one cluster since it began to watch it.
struct ClusterCounters {
    std::vector<AnswerTimes> answer_times;
    std::map<Tier, std::uint64_t> leader_changes;
    std::map<Tier, Histogram> failover_duration;
    std::uint64_t missed_rounds = 0;
    history::ByPart<incidents::StateTimes> part_times{};
};

/// One cluster as it was known and evaluated at one moment.
struct ClusterSnapshot {
    cluster::ClusterView view;
    invariants::Evaluation evaluated;
    std::vector<invariants::Headroom> headroom;
    Health health;
    /// Every check has run at least once, except those that are optional or may block.
    bool complete = false;
    ClusterCounters counters{};
    std::vector<alerting::Alert> alerts{};  ///< pending, firing and lately resolved, worst first
    history::PartSet in_maintenance{};      ///< see `parts_in_maintenance`

    /// The states of the parts for the history and the counters, in which maintenance counts apart.
    history::ByPart<PartState> recorded_states() const;
};

/// The clusters of a snapshot. Copies share them, because most clusters do not change between two
/// snapshots, and there may be a thousand.
class ClusterSnapshots {
  public:
    ClusterSnapshots() = default;
    ClusterSnapshots(std::initializer_list<ClusterSnapshot> clusters) {
        for (const auto& cluster : clusters) push_back(cluster);
    }

    void push_back(ClusterSnapshot cluster) {
        shared_.push_back(std::make_shared<const ClusterSnapshot>(std::move(cluster)));
    }
    void push_back(std::shared_ptr<const ClusterSnapshot> cluster) {
        shared_.push_back(std::move(cluster));
    }
    void reserve(std::size_t count) { shared_.reserve(count); }

    std::size_t size() const { return shared_.size(); }
    bool empty() const { return shared_.empty(); }
    const ClusterSnapshot& operator[](std::size_t index) const { return *shared_[index]; }
    const ClusterSnapshot& front() const { return *shared_.front(); }
    auto begin() const { return boost::make_indirect_iterator(shared_.begin()); }
    auto end() const { return boost::make_indirect_iterator(shared_.end()); }

  private:
    std::vector<std::shared_ptr<const ClusterSnapshot>> shared_;
};

/// What the agent has counted about its own work since it started.
struct Counters {
    std::uint64_t probes = 0;
    std::map<std::string, std::uint64_t> failures;  ///< by the name of the reason
    std::uint64_t missed_rounds = 0;
    std::uint64_t evaluations = 0;
};

/// Whether another agent of the same clusters answers.
struct PeerStatus {
    std::string peer;               ///< host:port
    std::string url;                ///< as configured
    std::optional<bool> answers{};  ///< nullopt: it was not asked yet
    std::string error{};            ///< of the last check; empty while it answers
    /// When the first check was sent that it did not answer.
    std::optional<Instant> silent_since{};
    WallTime failed_at{};  ///< when the last one failed
};

/// When the settings in use were taken, and whether a later reload failed.
struct ConfigStatus {
    /// When the last reload succeeded; nullopt: the settings are those of the start.
    std::optional<WallTime> reloaded{};
    std::vector<std::string> errors{};  ///< why the last reload failed; empty if it did not fail
    WallTime failed_at{};               ///< when it failed
};

/// Everything that an exporter may show, at one moment. It is never changed after it was published.
struct Snapshot {
    Instant taken;
    Instant started;
    std::string agent;  ///< host:port of its external URL
    std::string version;
    std::string external_url;   ///< the URL by which a person reaches the agent
    std::string config_file{};  ///< an absolute path; empty: started without a file, for localhost
    ClusterSnapshots clusters;
    /// The alerts that are in none of `clusters`: about agents, and of clusters that were removed.
    std::vector<alerting::Alert> other_alerts;
    std::vector<config::Maintenance> maintenance;  ///< the windows that are open
    Counters counters;
    std::vector<alerting::ReceiverStatus> alertmanagers;
    std::vector<alerting::ReceiverStatus> webhooks{};
    std::optional<history::HistoryStatus> history{};  ///< nullopt if no storage is configured
    std::optional<bool> is_recording_written{};       ///< nullopt if nothing is recorded
    ConfigStatus config_status{};
    std::vector<PeerStatus> peers{};
    std::shared_ptr<const config::Config> config{};  ///< the configuration in use
    Certificates other_certificates{};               ///< of servers outside of the clusters
    bool is_overloaded = false;  ///< checks have waited for CPU time for a while
    /// Those that commands have set at this agent, also if they have ended lately.
    std::vector<config::Maintenance> command_windows{};
    std::vector<RollClaim> rolls{};
    /// What its webhooks were told; nullptr without peers.
    std::shared_ptr<const alerting::ToldByReceiver> told{};

    /// All alerts, worst first. Too slow for the loop during a large outage.
    std::vector<std::reference_wrapper<const alerting::Alert>> alerts() const;
};

using SnapshotPtr = std::shared_ptr<const Snapshot>;

/// Holds the newest snapshot. The agent publishes it, and exporters read it from any thread.
class SnapshotBoard {
  public:
    using Listener = std::function<void()>;

    /// Replaces the newest snapshot. `changed`: something that a reader sees has changed, not only
    /// times.
    void publish(SnapshotPtr snapshot, bool changed = true);
    SnapshotPtr latest() const;  ///< nullptr before the first
    /// Adds a listener for changed snapshots. It is called in the publisher's thread, so it must
    /// only post work elsewhere. Call this before the first snapshot is published.
    void on_change(Listener listener);

  private:
    // Not std::atomic: libstdc++ 12 unlocks its load without release, a race with the next store.
    mutable std::mutex guard_;
    SnapshotPtr latest_;
    std::vector<Listener> listeners_;
};

}  // namespace druidwatch::watch
