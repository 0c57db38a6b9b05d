#pragma once

// What the leaders answer about the settings that people change while Druid runs.

#include "base/result.hpp"
#include "cluster/changes/change.hpp"
#include "cluster/changes/settings.hpp"

namespace druidwatch::cluster {

/// The settings of one answer, by `Change::subject`.
using SettingsBySubject = std::map<std::string, SettingList>;

/// Reads the body of one of these answers; nullopt if it is not understood.
///
///     rules               {"events":[{"type":"loadForever","tieredReplicants":{"hot":2}}]}
///     coordinator_config  {"maxSegmentsToMove":100}
///     overlord_config     {"selectStrategy":{"type":"fillCapacity"}}, or nothing
///     compaction {"compactionConfigs":[{"dataSource":"events"}],"maxCompactionTaskSlots":4} lookup
///     {"__default":{"countries":{"version":"v1","lookupExtractorFactory":{}}}} supervisor
///     {"type":"kafka","spec":{"ioConfig":{"taskCount":4}},"context":null}
std::optional<SettingsBySubject> read_settings(Change::Kind kind, std::string_view body);

/// The changes that one answer has shown. The settings themselves stay with the probes, because no
/// rule needs them, and hundreds of specs would fill the recording.
struct SeenChanges {
    std::vector<Change> changes;

    bool operator==(const SeenChanges&) const = default;
};
BOOST_DESCRIBE_STRUCT(SeenChanges, (), (changes))
std::string describe(const SeenChanges& seen);

/// Where Druid has the audit log of such a change in this time; empty if it has none. The history
/// of a supervisor has no author, and Druid always sends all of it.
std::string path_of_audit_log(const Change& change, WallTime from, WallTime to);

}  // namespace druidwatch::cluster
