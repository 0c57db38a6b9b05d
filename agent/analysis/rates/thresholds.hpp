#pragma once

#include <span>

#include "cluster/windows/recent_failures.hpp"

// When the failures in windows are a fault, and when that fault is over. docs/health.md has the
// promises. A fault begins at a higher share than it ends, so that its alert fires only once.
namespace druidwatch::analysis {

/// The same check of each node of a service. nullptr stands for a node without failures.
using Windows = std::span<const cluster::OutcomeWindow* const>;

/// After this time without a failure, a fault without an alert is over, and a service with an alert
/// is recovering.
inline constexpr milliseconds failed_lately = 20s;

/// Whether a service fails about half of the time or more.
cluster::Intermittence fails_mostly(Windows windows, Monotonic now);

/// Whether that seems so, however few requests show it.
bool seems_to_fail_mostly(Windows windows, Monotonic now);

/// Whether that has seemed so for long enough to be worth fast polling.
bool needs_more_requests(Windows windows, Monotonic now);

bool still_fails_mostly(Windows windows, Monotonic now);

/// Since when most nodes of a service fail more often than by chance.
Monotonic beginning_of_series(Windows windows, Monotonic now);

/// The last moment until which most nodes of a service have failed.
Monotonic end_of_series(Windows windows);

/// Whether a node fails about a tenth of the time or more, or restarts again and again. Only the
/// failures after `since` count.
cluster::Intermittence fails_often(const cluster::OutcomeWindow& window, Monotonic since,
                                   Monotonic now);

bool still_fails_often(const cluster::OutcomeWindow& window, Monotonic since, Monotonic now);

}  // namespace druidwatch::analysis
