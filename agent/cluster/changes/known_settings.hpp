#pragma once

#include "cluster/changes/config_answers.hpp"
#include "cluster/ingestion/ingestion_state.hpp"

namespace druidwatch::cluster {

/// Remembers the last rules, configurations and specs of a cluster, and finds what differs in the
/// next ones. Comparing needs no audit log, and Druid has none for specs and lookups that the agent
/// could read.
class KnownSettings {
  public:
    /// The Overlord needs 1.7 ms for a spec, and all these reads may take 0.05 % of a core.
    static constexpr std::size_t specs_in_a_round = 2;

    /// One answer of a leader.
    struct Reading {
        Change::Kind kind;
        std::string_view body;
        /// Another version of Druid writes other keys and defaults. So answers are compared only
        /// if this text is the same, or is not known.
        std::string writer;
        Instant asked;
        std::string supervisor{};  ///< the id, for a spec
    };

    /// The first answer of each kind has no changes. nullopt if the body is not understood.
    std::optional<std::vector<Change>> take(const Reading& reading);

    /// The supervisors whose specs to read now. First come those whose status has changed or shows
    /// a fault, because an alert may follow. `named`: the data sources of the file.
    std::vector<std::string> next_specs(const IngestionState& ingestion,
                                        const std::vector<std::string>& named, Monotonic now);

  private:
    struct Document {
        SettingsBySubject settings;
        std::uint32_t fingerprint = 0;  ///< of the body
        std::string writer;
        WallTime asked;
    };
    struct SpecTurn {
        Monotonic asked;
        std::string state;  ///< of the supervisor then
        bool had_fault = false;
    };

    std::map<std::pair<Change::Kind, std::string>, Document> documents_;
    std::map<std::string, SpecTurn> turns_;
};

}  // namespace druidwatch::cluster
