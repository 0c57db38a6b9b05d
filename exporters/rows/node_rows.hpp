#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "analysis/facts.hpp"

namespace druidwatch::exporters {

/// The state of a node as a person sees it. The page shows it as a shape, a word and a colour.
enum class NodeState {
    up,
    leading,
    degraded,     ///< it answers, but does not serve as it should
    down,         ///< it refuses the connection, or it is silent and a witness has lost it
    rejected,     ///< it is alive, but gave no usable answer
    silent,       ///< no answer at all; it may be down or out of reach
    not_allowed,  ///< it would answer another user
    unknown,      ///< not asked yet, or too long ago
};

std::string_view name_of(NodeState state);

/// One node in one tier, at one moment.
struct NodeRow {
    std::string node;  ///< host:port
    /// False if this only leads to a node of the tier, as Druid's database address does.
    bool of_tier = true;
    NodeState state = NodeState::unknown;
    std::string note;  ///< "follower", "standby · lag 0 s", "false leader"
    /// Whether it says that it leads this tier; nullopt if it does not say.
    std::optional<bool> claims;
    std::vector<std::string_view> leads;     ///< all tiers that it says it leads
    cluster::Lag lag;                        ///< of a database standby
    std::optional<milliseconds> query_time;  ///< for a small sample query
    bool is_slow = false;                    ///< then the note has its time
    std::string_view version;                ///< refers to the view
    std::optional<WallTime> started;
    std::optional<WallTime> last_answer;  ///< to any check, whatever failed since
    std::string said;                     ///< its newest answer, or how the check failed
};

struct TierRows {
    Tier tier;
    std::vector<NodeRow> nodes;
};

/// The rows of all tiers that the view has. Tiers that others depend on come first: zookeeper,
/// metadata, coordinator, overlord, historical, broker, balancer, router.
std::vector<TierRows> node_rows(const analysis::Facts& facts);

/// How many nodes say that they lead the tier. nullopt while a node that may be alive does not say.
/// But if two others say that they lead, that is already too many, and the number is returned.
std::optional<int> leaders(const TierRows& tier);

/// Whether a Broker answers SELECT 1. nullopt if it was not asked, or if our user may not ask,
/// because that says nothing about the Broker.
std::optional<bool> answers_query(const cluster::Broker& broker, Monotonic now);

}  // namespace druidwatch::exporters
