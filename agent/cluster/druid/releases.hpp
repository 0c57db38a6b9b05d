#pragma once

#include "cluster/druid/master_answers.hpp"

namespace druidwatch::cluster {

/// What the same answer means in some releases of Druid. A parser deals with answers that only look
/// different.
struct Release {
    /// `duties` shows when a run ends, and so whether `loadstatus?simple` and `?full` are new.
    bool shows_runs;
    /// `loadstatus?simple` may count the segments for which the rules want no replica. Druid's pull
    /// request 16020 of March 2024 has ended that.
    bool may_count_cold_segments;
};

inline constexpr Release before_32{.shows_runs = false, .may_count_cold_segments = true};
inline constexpr Release since_32{.shows_runs = true, .may_count_cold_segments = false};

/// Goes by what the leader answers, because distributions of Druid have version numbers of their
/// own.
inline Release release_of(const Duties& duties) { return duties.are_listed ? since_32 : before_32; }

}  // namespace druidwatch::cluster
