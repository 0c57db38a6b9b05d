#pragma once

#include <string>
#include <vector>

#include "base/tier.hpp"
#include "base/time.hpp"

namespace druidwatch::cluster {

/// One thing that somebody has changed in a cluster. It raises no alert: it only stands beside the
/// alerts and incidents that follow it.
struct Change {
    /// The names are public: they are the values of the label `kind`.
    enum class Kind : std::uint8_t {
        process,
        rules,
        coordinator_config,
        overlord_config,
        compaction,
        lookup,
        supervisor,
        data_source,
    };
    enum class Action : std::uint8_t {
        changed,
        came,
        went,
        stopped,   ///< a process; or a supervisor was suspended
        started,   ///< the same, or it was resumed
        too_many,  ///< the history stores no further changes of this subject or kind for a while
    };
    static constexpr std::size_t most_differences = 10;

    WallTime at{};  ///< by Druid's audit log, or else when the agent saw it
    /// When the agent last saw the old state; nullopt if `at` is exact.
    std::optional<WallTime> not_before{};
    Kind kind = Kind::process;
    Action action = Action::changed;
    Tier tier = Tier::cluster;  ///< of the process, or of the leader that has the setting
    /// A node, a data source, a supervisor or a lookup. Empty if the setting is for all of them.
    std::string subject{};
    std::string data_source{};               ///< empty if the change is about none, or about all
    std::vector<std::string> differences{};  ///< the first ones: "ioConfig.taskCount 4 → 1"
    std::size_t further_differences = 0;
    std::string author{};
    std::string comment{};

    /// Keeps the first `most_differences`, and counts the others.
    void set_differences(std::vector<std::string> all);
    bool operator==(const Change&) const = default;
};
BOOST_DESCRIBE_ENUM(Change::Kind, process, rules, coordinator_config, overlord_config, compaction,
                    lookup, supervisor, data_source)
BOOST_DESCRIBE_ENUM(Change::Action, changed, came, went, stopped, started, too_many)
BOOST_DESCRIBE_STRUCT(Change, (),
                      (at, not_before, kind, action, tier, subject, data_source, differences,
                       further_differences, author, comment))

inline std::string_view name_of(Change::Kind kind) {
    return boost::describe::enum_to_string(kind, "");
}

/// "The spec of views changed: ioConfig.taskCount 4 → 1."
std::string describe(const Change& change);

/// "a 1 → 2, b, c 3 → 4 and 5 more". `further` differences are not in the list.
std::string list_some(const std::vector<std::string>& all, std::size_t further = 0);

/// One change, or several changes of processes that belong together.
struct ChangeLine {
    WallTime at;
    WallTime until;
    Change::Kind kind;
    std::string text;
};

/// Joins the changes of processes that follow each other closely, so that a rolling restart is one
/// line. Each other change has a line of its own. The lines are ordered by time.
std::vector<ChangeLine> lines_of(std::vector<const Change*> changes);

}  // namespace druidwatch::cluster
