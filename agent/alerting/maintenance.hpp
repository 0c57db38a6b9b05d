#pragma once

#include <vector>

#include "alerting/alert.hpp"
#include "config/config.hpp"

namespace druidwatch::alerting {

using Windows = std::vector<config::Maintenance>;

/// A window is still needed for this time after its end: an alert about something that is over
/// needs the window that was open when it happened.
inline constexpr milliseconds ended_window_needed = 1h;

/// Whether `labels` has every label of `wanted` with the same value. Always true if `wanted` is
/// empty.
bool has_labels(const LabelSet& labels, const LabelSet& wanted);

Windows open_windows(const Windows& windows, WallTime now);

/// Whether planned work keeps this alert from being sent at `now`: a normal restart, or the
/// windows. If the alert is about something that is over, the windows count that were open when it
/// happened. So the end of a window tells nobody what happened in it.
///
/// Several windows together can cover a warning, but not a critical alert. If each of two Brokers
/// has a window of its own, nobody has planned to stop both.
///
/// Maintenance stops the notification, not the verdict: the alert stays on the page and in the
/// metrics. If it was sent before the window began, Alertmanager is notified that it has resolved.
/// The Watchdog is always sent, because a person is woken when it is missing.
bool in_maintenance(const Windows& windows, const Alert& alert, WallTime now);

/// Sets `in_maintenance`. If the fault has outlasted its window, the description says so.
void apply_windows(const Windows& windows, Alert& alert, WallTime now);

}  // namespace druidwatch::alerting
