#pragma once

#include <array>
#include <bitset>
#include <optional>
#include <string>
#include <vector>

#include "base/tier.hpp"
#include "base/time.hpp"

namespace druidwatch::history {

/// The parts of a cluster. The history stores a part by its place here, so add new ones at the end.
inline constexpr std::array<std::string_view, 7> part_names{
    "zookeeper", "metadata", "coordinator", "overlord", "queries", "data", "ingestion"};

inline constexpr std::size_t metadata_part = 1;
inline constexpr std::size_t queries_part = 4;
inline constexpr std::size_t data_part = 5;
inline constexpr std::size_t ingestion_part = 6;

template <class T>
using ByPart = std::array<T, part_names.size()>;
using PartSet = std::bitset<part_names.size()>;

/// What is known of one part. The health of a cluster uses neither the first nor the last state.
enum class PartState {
    unrecorded,   ///< no agent ran
    proved,       ///< fresh answers show that it works
    broken,       ///< it has stopped, or it has a critical fault
    unknown,      ///< the agent has asked in vain
    not_watched,  ///< the file does not name it
    maintenance,  ///< it is not proved, and a maintenance window covers it
};
BOOST_DESCRIBE_ENUM(PartState, unrecorded, proved, broken, unknown, not_watched, maintenance)

inline constexpr std::array all_part_states{PartState::proved,      PartState::broken,
                                            PartState::unknown,     PartState::unrecorded,
                                            PartState::maintenance, PartState::not_watched};

inline std::string_view name_of(PartState state) {
    return boost::describe::enum_to_string(state, "");
}

/// A violated invariant that breaks parts. One fault stands for the alerts of all nodes.
struct Fault {
    Tier tier{};
    std::string name;  ///< as in the catalog
    PartSet parts{};
    bool is_critical = true;
    bool fires = false;           ///< its hold is over
    bool is_consequence = false;  ///< of another fault
    bool is_intermittent = false;
    std::vector<std::string> nodes{};  ///< the nodes to repair

    bool operator==(const Fault&) const = default;
};

/// The state of all parts of a cluster from now on, until the next such event or the agent's stop.
struct PartsChange {
    /// An unchanged state is stored again after this time. So a reader finds the state of any
    /// moment without reading all events before.
    static constexpr std::chrono::hours repeated_after{6};
    static constexpr std::chrono::minutes latest_finding{10};  ///< the limit of `found_late`

    ByPart<PartState> states{};
    std::vector<Fault> faults{};             ///< the most probable cause comes first
    std::string description{};               ///< of the first fault
    std::optional<WallTime> incident{};      ///< when the open incident began
    std::chrono::microseconds clock_jump{};  ///< of the wall clock, since the event before
    /// For this time before the event, the part had its new state already. The proof takes minutes
    /// that a stream has stopped, and that a series of failures has begun or ended.
    ByPart<std::chrono::microseconds> found_late{};
    /// The store is not watched, but a leader's read of it works. That read can break the part, so
    /// it also ends the incident. It proves no write, so the time does not count as available.
    bool leaders_read_store = false;

    bool operator==(const PartsChange&) const = default;
};

}  // namespace druidwatch::history
