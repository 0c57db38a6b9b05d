#pragma once

#include "incidents/report.hpp"

namespace druidwatch::incidents {

/// What happened before an incident, during it, and until its nodes were back and its alerts had
/// resolved. Ordered by time.
std::vector<TimelineEntry> timeline_of(const Incident& incident, const ClusterReport& cluster);

}  // namespace druidwatch::incidents
