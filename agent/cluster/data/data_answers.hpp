#pragma once

#include <map>
#include <vector>

#include "base/result.hpp"
#include "base/time.hpp"

namespace druidwatch::cluster {

// What the leading Coordinator answers about segments. All paths are below /druid/coordinator/v1/.
//
// If the entry of one data source is not understood, the other entries still count. `unreadable`
// then has the name of this data source.

template <class T>
using ByDataSource = std::map<std::string, T>;
template <class T>
using ByDruidTier = std::map<std::string, T>;

/// The most bytes of each answer. A data source has about 100.
inline constexpr std::size_t data_answer_limit = 8 << 20;

/// Which share of the used segments some server has now. It ignores the rules: a segment that stays
/// in deep storage on purpose counts as missing.
struct LoadedShares {
    ByDataSource<double> percent;
    std::vector<std::string> unreadable{};

    bool operator==(const LoadedShares&) const = default;
};
BOOST_DESCRIBE_STRUCT(LoadedShares, (), (percent, unreadable))
std::string describe(const LoadedShares& shares);

/// Reads `loadstatus`: {"events":66.66666666666667,"users":100.0,"new_stream":"NaN"}
Result<LoadedShares> parse_loaded_shares(int status, std::string_view body);

/// How many segments should have a replica and had none, in the last run of the Coordinator's
/// duties. Segments that are newer than that run count, too.
struct UnavailableSegments {
    ByDataSource<std::int64_t> segments;

    bool operator==(const UnavailableSegments&) const = default;
};
BOOST_DESCRIBE_STRUCT(UnavailableSegments, (), (segments))
std::string describe(const UnavailableSegments& unavailable);

/// Reads `loadstatus?simple`: {"events":10,"users":0}
Result<UnavailableSegments> parse_unavailable_segments(int status, std::string_view body);

/// How many replicas were missing in that run, with those of unavailable segments.
struct MissingReplicaCounts {
    ByDruidTier<ByDataSource<std::int64_t>> copies;
    std::vector<std::string> unreadable{};

    bool operator==(const MissingReplicaCounts&) const = default;
};
BOOST_DESCRIBE_STRUCT(MissingReplicaCounts, (), (copies, unreadable))
std::string describe(const MissingReplicaCounts& missing);

/// Reads `loadstatus?full`: {"_default_tier":{"events":10,"users":20}}
Result<MissingReplicaCounts> parse_missing_replicas(int status, std::string_view body);

/// One retention rule.
struct Rule {
    enum class Action { load, broadcast, drop };

    Action action = Action::load;
    bool is_forever = false;    ///< it matches every segment, so later rules are not used
    ByDruidTier<int> copies{};  ///< without tiers that get none
    std::string condition{};    ///< its period or interval, as Druid writes it
    /// The age from which on it no longer loads a segment, or from which on it drops one.
    std::optional<milliseconds> period{};

    bool operator==(const Rule&) const = default;
};
BOOST_DESCRIBE_ENUM(Rule::Action, load, broadcast, drop)
BOOST_DESCRIBE_STRUCT(Rule, (), (action, is_forever, copies, condition, period))

/// The real tiers for which each alias stands (`historicalTierAliases`, since Druid 38).
using TierAliases = std::map<std::string, std::vector<std::string>>;

/// The default of druid.manager.rules.defaultRule.
inline constexpr std::string_view usual_default_rule = "_default";

struct Rules {
    ByDataSource<std::vector<Rule>> chains;
    std::vector<std::string> unreadable{};

    /// Whether the Coordinator has not read its rules. Druid always has a default rule.
    bool is_empty() const { return chains.empty() && unreadable.empty(); }
    /// The rules that may match a segment: those of its data source, and then the default ones.
    /// Empty if they are not known. Each tier of an alias gets all replicas of that alias.
    std::vector<Rule> of(const std::string& data_source, const std::string& default_rule,
                         const TierAliases& aliases) const;
    bool operator==(const Rules&) const = default;
};
BOOST_DESCRIBE_STRUCT(Rules, (), (chains, unreadable))
std::string describe(const Rules& rules);

/// Reads `rules`:
///
///     {"_default":[{"type":"loadForever","tieredReplicants":{"_default_tier":2}}]}
Result<Rules> parse_rules(int status, std::string_view body);

/// The Coordinator's dynamic configuration. Servers are host:port.
struct DynamicConfig {
    bool is_paused = false;
    std::vector<std::string> decommissioning{};
    std::vector<std::string> clones{};  ///< Brokers may skip them
    TierAliases aliases{};
    /// For this time after its election, the Coordinator keeps overshadowed segments as used ones.
    milliseconds keeps_overshadowed_for = 15min;

    bool operator==(const DynamicConfig&) const = default;
};
BOOST_DESCRIBE_STRUCT(DynamicConfig, (),
                      (is_paused, decommissioning, clones, aliases, keeps_overshadowed_for))
std::string describe(const DynamicConfig& config);

/// Reads `config`. The keys of `cloneServers` are the clones:
///
///     {"pauseCoordination":true,"decommissioningNodes":["h1:8083"],"millisToWaitBeforeDeleting":900000,
///      "cloneServers":{"h3:8083":"h2:8083"},"historicalTierAliases":{"hot":["hot_a","hot_b"]}}
Result<DynamicConfig> parse_dynamic_config(int status, std::string_view body);

}  // namespace druidwatch::cluster
