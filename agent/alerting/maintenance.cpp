#include "alerting/maintenance.hpp"

#include <algorithm>

namespace druidwatch::alerting {
namespace {

bool is_open(const config::Maintenance& window, WallTime at) {
    return window.from <= at && at < window.to;
}

}  // namespace

bool has_labels(const LabelSet& labels, const LabelSet& wanted) {
    return std::ranges::all_of(wanted, [&](const auto& label) {
        const auto found = labels.find(label.first);
        return found != labels.end() && found->second == label.second;
    });
}

std::vector<config::Maintenance> open_windows(const std::vector<config::Maintenance>& windows,
                                              WallTime now) {
    std::vector<config::Maintenance> open;
    std::ranges::copy_if(windows, std::back_inserter(open),
                         [&](const auto& window) { return is_open(window, now); });
    return open;
}

bool in_maintenance(const std::vector<config::Maintenance>& windows, const Alert& alert,
                    WallTime now) {
    if (is_watchdog(alert)) return false;
    const auto at = alert.happened_at.value_or(now);
    return std::ranges::any_of(windows, [&](const auto& window) {
        return is_open(window, at) && has_labels(labels_of(alert), window.match);
    });
}

}  // namespace druidwatch::alerting
