#pragma once

#include <set>

#include "cluster/data/data_answers.hpp"
#include "cluster/druid/answers.hpp"
#include "cluster/druid/master_answers.hpp"
#include "cluster/observation.hpp"

namespace druidwatch::cluster {

/// A Historical that the Coordinator lists, or has listed.
struct DataServer {
    std::string tier;
    std::int64_t bytes = 0;
    bool is_listed = true;
    Monotonic listing_changed_at{};  ///< when it came or left; the beginning of time if it was in
                                     ///< the first list
    Monotonic resized_at{};

    /// It has left with segments, or has lost them all. This ends when it has as many bytes again,
    /// or when other servers have all copies.
    struct Absence {
        Monotonic last_seen;
        Monotonic since;
        std::int64_t bytes;
    };
    std::optional<Absence> absence{};
};

/// Follows an amount of work that the Coordinator should bring down to zero. New segments are
/// always missing for a while, so only an amount that does not fall is a fault.
struct Backlog {
    double amount = 0;
    std::optional<Monotonic> suspect_since;  ///< the first count in a row that showed no fall; the
                                             ///< agent then counts more often
    bool is_stalled = false;                 ///< no fall for three more minutes

    /// `is_no_new_work`: the agent has no past, or knows another reason. Then it does not wait.
    void update(double missing, Monotonic now, bool is_no_new_work);
};

struct DataSource {
    /// Segments that became unavailable when Historicals left.
    struct Loss {
        std::set<std::string> servers;
        std::optional<double> percent_before;  ///< nullopt if a clone hides the loss
    };

    std::vector<Rule> rules;  ///< empty if they are not known
    double percent = 100;     ///< of its segments are loaded
    double baseline = 100;    ///< the last percent that no departure can have changed
    double enough = 100;      ///< the percent at which nothing was unavailable by the rules
    bool is_short_since_start = false;  ///< of the agent, which may have missed a loss
    std::optional<Loss> loss;
    /// Segments are missing since servers left. But the last count showed enough copies elsewhere,
    /// or no higher share. It is a loss only if nothing is loaded afterwards.
    std::optional<Loss> suspected_loss;

    // From a run of the duties after the last change; else nullopt.
    std::optional<std::int64_t> unavailable;
    std::optional<std::int64_t>
        missing_copies;  ///< of available segments, in tiers that ever had enough servers

    /// When its available segments last had all copies; nullopt if some were missing since then
    /// although no server was absent.
    std::optional<Monotonic> replicated_at;
    Backlog unloaded_share;
    Backlog unloaded_segments;
    Backlog unloaded_copies;

    /// Whether a rule may keep segments only in deep storage. Then `percent` is below 100 on
    /// purpose.
    bool may_have_cold_segments() const;
    bool has_only_cold_segments() const;
    /// Whether segments are missing and their number does not fall.
    bool is_stalled() const;
};

/// The Historicals of one of Druid's tiers, without clones.
struct TierSize {
    int serving = 0;
    int absent = 0;  ///< their copies are gone; one that is back with fewer segments also serves
};

/// How many copies of a segment are left in the worst case, if it had all that the rule and the
/// sizes of the tiers allow.
int copies_left(const Rule& rule, const ByDruidTier<TierSize>& tiers);
/// Whether a rule wants copies, and `copies_left` is 0 for it.
bool has_rule_without_copy(const DataSource& source, const ByDruidTier<TierSize>& tiers);

/// Concludes from the leading Coordinator's answers which segments are missing, and whether they
/// went with a Historical. It outlasts a change of leader, because a loss shows only in a
/// comparison with the time before.
struct DataState {
    std::string leader;  ///< the master whose answers these are
    std::map<std::string, DataServer> servers;
    ByDataSource<DataSource> sources;
    ByDruidTier<int> most_servers;  ///< that each tier has had at once
    Rules rules;
    DynamicConfig config;

    // When the last answers were requested.
    std::optional<Monotonic> listed_at;
    std::optional<Instant> counted_at;
    std::optional<Instant> copies_counted_at;
    /// When a Historical last came or left, or the leader, the rules or the pause changed.
    std::optional<Monotonic> changed_at;
    std::set<std::string> uncounted;  ///< servers that have left since the last count

    void follow_leader(const std::string& node, Monotonic now);
    void take(const ServersSeen& list, Instant asked);
    void take(const LoadedShares& shares, Instant asked);
    void take(const UnavailableSegments& unavailable, Instant asked);
    void take(const MissingCopies& missing, Instant asked);
    void take(const Rules& new_rules, Instant asked);
    void take(const DynamicConfig& new_config, Instant asked);
    void take(const Duties& duties, Instant asked);

    /// Whether a whole run of the duties came after the last change. Until then, and during a
    /// pause, `loadstatus?simple` and `?full` repeat old numbers (DruidCoordinator.java).
    bool has_run_since_change() const { return runs_ended_ >= 2 && !config.is_paused; }
    bool is_clone(const std::string& server) const {
        return std::ranges::count(config.clones, server) > 0;
    }
    bool has_loss() const;
    std::set<std::string> absent_since(Monotonic since) const;
    /// Servers that left before `since` do not count. Those in `failing` count as absent although
    /// they are listed.
    ByDruidTier<TierSize> tier_sizes(Monotonic since = {},
                                     const std::set<std::string>& failing = {}) const;
    /// Whether a segment may have had all its copies on servers that are absent or `failing`.
    bool is_exposed(const DataSource& source, const std::set<std::string>& failing = {}) const;

  private:
    void note_change(Monotonic now);
    void note_size(const std::string& tier, int serving);
    void note_departure(const std::string& name, DataServer& server, Monotonic now);

    void follow_loss(DataSource& source) const;
    void count_copies(const std::string& name, DataSource& source, const MissingCopies& missing,
                      Monotonic asked) const;

    std::optional<std::string> last_run_end_;
    int runs_ended_ = 0;  ///< since the last change; the first may have begun before it
};

}  // namespace druidwatch::cluster
