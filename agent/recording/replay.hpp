#pragma once

#include <functional>
#include <list>
#include <map>
#include <optional>

#include "recording/frame_reader.hpp"
#include "watch/cluster_state.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::recording {

/// Lines of a recording are some seconds apart. A longer time without any was not recorded.
inline constexpr seconds longest_gap{30};

/// Evaluates a recording again, by the same code and at the same times as the agent did. So it
/// shows what was known at any moment, and what other limits and holds would have raised.
///
/// What happened before the first line is not known. Format 1 lacks the verdicts of other agents,
/// and which names are of one host.
class Replay {
  public:
    /// Called after each evaluation.
    using Watcher = std::function<void(const watch::Snapshot&)>;

    /// With `other`, its section `alerting` and its limits count instead of the recorded ones.
    explicit Replay(Watcher watcher, std::optional<config::Config> other = {});
    ~Replay();
    Replay(const Replay&) = delete;
    Replay& operator=(const Replay&) = delete;

    /// A new file begins. If it goes on where the last one ended, what is known stays. After a
    /// restart of the agent, its alerts stay. After a time that was not recorded, only what the new
    /// file tells counts.
    void begin(const Beginning& beginning);

    /// Saves time if only what is known at `moment` is shown. Before the moment, the replay
    /// evaluates when an answer means something new or when a hold ends. Otherwise it evaluates
    /// after a twentieth of the time that is left until the moment. So an alert that begins only
    /// because time passes may seem younger by a twentieth of its age. In a cluster of a thousand
    /// nodes, new answers wait for up to 0.3 s.
    void show_only(WallTime moment) { only_moment_ = moment; }

    /// Plays what was recorded until `until`.
    void play(const Frame& frame, WallTime until = WallTime::max());

    /// What is known now.
    watch::Snapshot snapshot();

  private:
    struct Cluster;

    void skip(Instant to);
    Cluster* find(std::string_view name) const;
    void advance(Instant to);
    void evaluate_until(Instant to);
    bool collects_answers(Cluster& cluster) const;
    bool is_quiet(Cluster& cluster) const;
    void evaluate(Cluster& cluster, Instant now);
    void take_clusters(const std::function<void(Cluster&, Cluster*)>& begin);

    Watcher watcher_;
    std::optional<config::Config> other_;
    std::optional<WallTime> only_moment_;
    Instant started_;  ///< when the agent started that recorded this
    std::string agent_;
    std::string version_;
    std::shared_ptr<const config::Config> config_;
    std::list<Cluster> clusters_;
    std::map<std::string_view, Cluster*> by_name_;
    /// No evaluation is due before it. Without this, each answer would go over all clusters.
    Monotonic idle_until_ = Monotonic::min();
    Instant now_;
};

}  // namespace druidwatch::recording
