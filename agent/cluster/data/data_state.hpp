#pragma once

#include <set>

#include "base/copy_on_write.hpp"
#include "cluster/data/data_memory.hpp"
#include "cluster/data/data_source.hpp"
#include "cluster/data/tier_progress.hpp"
#include "cluster/druid/answers.hpp"
#include "cluster/druid/releases.hpp"
#include "cluster/observation.hpp"

namespace druidwatch::cluster {

/// No server gets quite full, because a segment must fit as a whole.
inline constexpr double too_full_to_load = 0.95;
/// A Historical loads a large segment in much less time.
inline constexpr milliseconds queue_stuck_after = 3min;

/// A Historical that the Coordinator lists, or has listed.
struct DataServer {
    std::string tier;
    std::optional<int> priority{};  ///< older recordings lack it
    std::int64_t bytes = 0;
    std::int64_t max_bytes = -1;  ///< the Coordinator assigns no more; -1 if not known
    bool is_listed = true;
    Monotonic listing_changed_at{};  ///< when it came or left; the beginning of time if it was in
                                     ///< the first list
    Monotonic resized_at{};
    std::optional<Monotonic> queued_since{};  ///< its load queue has not been empty since then

    /// It has left with segments, or has lost them all. This ends when it has as many bytes again,
    /// or when other servers have all replicas.
    struct Absence {
        Monotonic last_seen;
        Monotonic since;
        std::int64_t bytes;
    };
    std::optional<Absence> absence{};

    bool is_queue_stuck(Monotonic now) const {
        return is_listed && queued_since &&
               now - std::max(*queued_since, resized_at) >= queue_stuck_after;
    }
};

/// The Historicals of one of Druid's tiers, without clones.
struct TierSize {
    int serving = 0;
    int absent = 0;  ///< their replicas are gone; one that is back with fewer segments also serves
};

/// How many replicas of a segment are left in the worst case, if it had all that the rule and the
/// sizes of the tiers allow.
int replicas_left(const Rule& rule, const ByDruidTier<TierSize>& tiers);
/// Whether the rule wants replicas, and `replicas_left` is 0.
bool has_no_replica_left(const Rule& rule, const ByDruidTier<TierSize>& tiers);

/// Concludes from the leading Coordinator's answers which segments are missing, and whether they
/// went with a Historical. It outlasts a change of leader, because a loss shows only in a
/// comparison with the time before.
struct DataState {
    std::string leader;  ///< the master whose answers these are
    std::map<std::string, DataServer> servers;
    ByDataSource<DataSource> sources;
    ByDruidTier<int> most_servers;          ///< that each tier has had at once
    ByDruidTier<std::set<int>> priorities;  ///< of the servers that are listed or absent
    Rules rules;
    std::string default_rule{usual_default_rule};  ///< the name of the default rules
    DynamicConfig config;

    // When the last answers were requested.
    std::optional<Monotonic> listed_at;
    std::optional<Instant> counted_at;
    std::optional<Instant> replicas_counted_at;
    /// When a Historical last came or left, or the leader, the rules or the pause changed.
    std::optional<Monotonic> changed_at;
    /// Since when any segment is loaded; the beginning of time if that was so at the first count.
    std::optional<Monotonic> loaded_since;
    std::set<std::string> uncounted;  ///< servers that have left since the last count

    /// While segments wait, and no Historical has loaded any segment for minutes.
    bool is_loading_stopped = false;

    CopyOnWrite<SizeHistory> sizes{SizeHistory()};
    /// Since the last sizes: by how many bytes the Historicals are below their peak, and how many
    /// bytes they have gained in all. A Historical that leaves changes neither number.
    double dropped_bytes = 0;
    double gained_bytes = 0;
    /// The lists of servers before and after the Historicals have dropped many bytes.
    struct Drop {
        Instant before;
        Instant after;
    };
    std::optional<Drop> large_drop;  ///< since the last sizes

    /// As `cluster::is_last_run_current` said for the last answer. Only `check` asks for the proof.
    bool is_last_run_current = false;
    bool has_run_lately = false;  ///< as `cluster::has_run_lately` said for the last answer

    void follow_leader(const std::string& node, Monotonic now);
    void follow_default_rule(const std::string& name);
    /// `loading`: the Historicals with segments in their load queues.
    void follow_queues(const SharedList<std::string>& loading, Monotonic asked);
    void take(const ServersSeen& list, Instant asked);
    void take(const LoadedShares& shares, Instant asked);
    void take(const UnavailableSegments& unavailable, Instant asked);
    void take(const MissingReplicaCounts& missing, Instant asked);
    void take(const Rules& new_rules, Instant asked);
    void take(const DynamicConfig& new_config, Instant asked);
    void take(const Duties& duties, Instant asked);
    void take(const LoadedSizes& loaded, Instant asked);
    void take(const TimeChunks& chunks, Instant asked);
    void take(const RuleChange& change, Instant asked);
    /// Call it after each count of the shares, and after new sizes. `named`: the data sources of
    /// the file.
    void compare_sizes(const std::vector<std::string>& named, WallTime now);
    /// Whether a change by so many bytes may be that of a large data source.
    bool are_many(double bytes) const;
    /// The tiers with a Historical that is listed, or was lately.
    std::set<std::string> known_tiers() const;

    DataMemory memory() const;
    /// The first list and the first count are compared with it.
    void restore(DataMemory earlier);
    /// Forgets the servers that were away at that time, and that segments went with them.
    void accept_losses(Monotonic until);

    /// Whether a whole run of the duties came after the last change. Until then, and during a
    /// pause, `loadstatus?simple` and `?full` repeat old numbers (DruidCoordinator.java).
    bool has_run_since_change() const { return runs_ended_ >= 2 && !config.is_paused; }
    bool is_clone(const std::string& server) const {
        return std::ranges::count(config.clones, server) > 0;
    }
    /// Whether the Coordinator may assign new segments to this known server.
    bool takes_segments(const std::string& name) const;
    bool has_loss() const;
    bool shows_runs() const { return release_.shows_runs; }
    std::set<std::string> absent_since(Monotonic since) const;
    /// Servers that left before `since` do not count. Those in `failing` count as absent although
    /// they are listed.
    ByDruidTier<TierSize> tier_sizes(Monotonic since = {},
                                     const std::set<std::string>& failing = {}) const;
    /// Whether a segment may have had all its replicas on absent servers.
    bool is_exposed(const DataSource& source) const;
    /// Whether it lacks replicas, but only in tiers whose number of missing replicas falls.
    bool waits_in_filling_tiers(const DataSource& source) const;

  private:
    void note_change(Monotonic now);
    void note_size(const std::string& tier, int serving);
    void note_departure(const std::string& name, DataServer& server, Monotonic now);

    void restore_servers(const ServersSeen& list);
    void begin_source(const std::string& name, DataSource& source, double percent) const;

    void apply_rules();

    void follow_share(DataSource& source, double percent, Monotonic asked) const;
    void blame_departures(DataSource& source) const;
    void end_loss_if_back(DataSource& source) const;
    void follow_unavailable(DataSource& source, std::int64_t count, Monotonic asked) const;
    void follow_replicas(DataSource& source, Monotonic asked) const;
    void follow_bytes(double change, Instant asked);
    void excuse_servers_emptied_by_rules();
    void follow_stop_of_loading(Monotonic asked);
    void follow_progress_of_tiers(Monotonic asked);

    bool may_count_cold_segments(const DataSource& source) const;
    std::optional<std::int64_t> without_cold_segments(DataSource& source,
                                                      std::int64_t reported) const;
    bool can_hold_all_replicas(const std::string& tier, const DataSource& source) const;
    /// `missing_by_tier`, with only the tiers that lack replicas and can hold them.
    ByDruidTier<std::int64_t> loadable_replicas(const DataSource& source) const;
    /// How long an amount of new work may stay the same.
    milliseconds patience() const { return std::max<milliseconds>(3min, 3 * period_); }
    bool lacks_only_new_segments(const DataSource& source) const;

    /// `needed`: how many Historicals must load to end the work for one segment.
    Loading::Pace pace_in(const std::string& tier, int needed, Monotonic now) const;
    Loading::Pace pace_of_segments(const DataSource& source, Monotonic now) const;
    double new_segments_per_run(const DataSource& source, Monotonic now) const;
    Loading loading_of_replicas(const DataSource& source, Monotonic now) const;

    CopyOnWrite<DataMemory> remembered_;  ///< empty once a list and a count were compared with it
    std::optional<Monotonic> accepted_at_;
    ByDruidTier<TierProgress> progress_;

    Release release_ = since_32;
    milliseconds period_ = 1min;  ///< of the duties
    UnavailableSegments
        reported_unavailable_;  ///< by an old release, until the replicas are counted
    std::int64_t tasks_ = 0;    ///< that serve segments
    std::optional<std::string> last_run_end_;
    WallTime measured_at_{};  ///< when the last sizes were requested
    int runs_ended_ = 0;      ///< since the last change; the first may have begun before it
};

}  // namespace druidwatch::cluster
