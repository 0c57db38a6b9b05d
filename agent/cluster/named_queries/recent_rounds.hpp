#pragma once

#include "cluster/queries/query_log.hpp"

namespace druidwatch::cluster {

/// The last rounds of one named query, from its first failure on. Without a failure, that is only
/// the last round. It refers to the log.
class RecentRounds {
  public:
    static constexpr std::size_t most = 15;
    /// After so many right rounds, the failures before them are over.
    static constexpr std::size_t calm_after = 6;

    struct Round {
        Instant at;
        std::vector<const Try*> failures{};
        bool has_right_answer = false;

        bool fails() const { return !failures.empty(); }
        bool fails_everywhere() const { return fails() && !has_right_answer; }
    };

    RecentRounds(const DruidView& druid, const NamedQuery& query);

    /// The newest first.
    const std::vector<Round>& all() const { return rounds_; }

    /// Whether only the file or the agent's rights can explain this round.
    bool is_mistake(const Round& round) const;
    /// Whether the last round still counts.
    bool is_current(Monotonic now) const;
    /// Whether any of the last `calm_after` rounds has failed.
    bool has_failed_lately() const;

  private:
    const NamedQuery& query_;
    std::vector<Round> rounds_;
};

}  // namespace druidwatch::cluster
