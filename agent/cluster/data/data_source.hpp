#pragma once

#include "cluster/data/backlog.hpp"
#include "cluster/data/data_answers.hpp"
#include "cluster/data/loss.hpp"
#include "cluster/data/size_history.hpp"

namespace druidwatch::cluster {

/// What the Coordinator has counted of one data source, and what the agent concludes from that.
struct DataSource {
    std::vector<Rule> rules;  ///< with real tiers in place of aliases; empty if they are not known

    // The last counts. Only the next count changes a number.
    double percent = 100;  ///< of its segments are loaded
    // From a run of the duties after the last change; else nullopt.
    std::optional<std::int64_t> unavailable;
    std::optional<ByDruidTier<std::int64_t>> missing_by_tier;  ///< replicas, as Druid reports them
    std::optional<std::int64_t>
        missing_replicas;  ///< of available segments, in tiers that ever had enough servers

    Amount measured;  ///< by the last sizes, with the share that was loaded then

    // What the next counts are compared with.
    double baseline = 100;           ///< the last percent that no departure can have changed
    double enough = 100;             ///< the percent at which nothing was unavailable by the rules
    bool is_share_outdated = false;  ///< `percent` is from a loss that has ended since
    /// How many segments without wanted replicas an old release reports as unavailable.
    std::optional<std::int64_t> cold_segments;
    /// When its available segments last had all replicas; nullopt if replicas have stayed missing
    /// since then although no server was absent.
    std::optional<Monotonic> replicated_at;
    std::int64_t reported_replicas = 0;  ///< missing ones, with those of unavailable segments
    std::int64_t reported_when_replicated = 0;  ///< `reported_replicas` at `replicated_at`

    /// Segments were missing at the agent's first count, and nothing has shown yet that they are
    /// new ones. By this time, the backlogs can tell.
    std::optional<Monotonic> unexplained_until;

    Loss loss;
    Backlog unloaded_share;
    Backlog unloaded_segments;
    Backlog unloaded_replicas;

    /// Whether a rule may keep segments only in deep storage. Then `percent` is below 100 on
    /// purpose.
    bool may_have_cold_segments() const;
    bool has_only_cold_segments() const;
    /// Whether the oldest missing segments are not loaded.
    bool is_stalled() const;
    /// The sum of `missing_by_tier`.
    std::optional<std::int64_t> all_missing_replicas() const;
    /// The most replicas that any of its rules wants in this tier.
    int most_replicas_in(const std::string& tier) const;
    /// The fewest replicas that any of its rules wants in all tiers together; at least 1.
    int fewest_replicas() const;
};

}  // namespace druidwatch::cluster
