#include "analysis/rates/rates.hpp"

#include <algorithm>

#include "analysis/rates/failure_causes.hpp"
#include "analysis/rates/thresholds.hpp"
#include "analysis/reported_processes.hpp"

namespace druidwatch::analysis {

namespace {

using cluster::Intermittence;
using cluster::OutcomeWindow;
using cluster::Signal;

/// `condition` gets the group and the name of a node.
bool is_any_node(const ProviderGroups& groups, auto condition) {
    return std::ranges::any_of(groups, [&](const Providers& group) {
        return std::ranges::any_of(group.nodes,
                                   [&](const std::string& name) { return condition(group, name); });
    });
}

/// Whether the last failures of a node were several HTTP errors, with answers between them.
bool answer_with_errors(const Facts& facts, const ProviderGroups& groups) {
    const auto has_errors = [&](const auto& one) {
        return one.second->last_failure().http_status != 0 &&
               facts.now - one.second->last_failed_at().mono < 1min &&
               one.second->rate(facts.now, OutcomeWindow::length).runs >= 3;
    };
    return is_any_node(groups, [&](const Providers& group, const std::string& name) {
        const auto* node = facts.view.recent_failures.of(group.tier, name);
        return node && std::ranges::any_of(node->windows, has_errors);
    });
}

/// One way to measure how often a service fails.
struct Measure {
    std::vector<const OutcomeWindow*> windows;
    bool is_refuted = false;
};

/// Each check of each group of nodes, and the verdicts of the service's rule.
std::vector<Measure> measures_of(const Facts& facts, const ProviderGroups& groups,
                                 const OutcomeWindow* outages) {
    const auto& recent = facts.view.recent_failures;
    std::vector<Measure> measures;
    for (const auto& [tier, nodes, is_refuted] : groups) {
        Measure of_liveness{.is_refuted = is_refuted};
        Measure of_work;
        for (const auto& node : nodes) {
            const auto* liveness = recent.window(tier, node, Signal::liveness);
            // Users have left such a node, if there is another one.
            if (nodes.size() > 1 && liveness && liveness->fails_steadily()) continue;
            of_liveness.windows.push_back(liveness);
            of_work.windows.push_back(recent.window(tier, node, Signal::work));
            of_liveness.is_refuted = of_liveness.is_refuted || is_lost_only_here(facts, tier, node);
        }
        of_work.is_refuted = of_liveness.is_refuted;
        measures.push_back(std::move(of_liveness));
        measures.push_back(std::move(of_work));
    }
    const bool are_all_refuted =
        !measures.empty() && std::ranges::all_of(measures, &Measure::is_refuted);
    // A rule is violated while any of its checks fails. So with errors at random, its share is too
    // high.
    const bool is_too_high = answer_with_errors(facts, groups);
    // One failover may violate a rule several times.
    const bool is_series = outages && outages->rate(facts.now, OutcomeWindow::length).runs >= 4;
    if (is_series && !is_too_high) measures.push_back({{outages}, are_all_refuted});
    return measures;
}

}  // namespace

ServiceRate rate_of_service(const Facts& facts, const ProviderGroups& groups,
                            const OutcomeWindow* outages) {
    const auto now = facts.now;
    ServiceRate rate;
    for (const auto& [windows, is_refuted] : measures_of(facts, groups, outages)) {
        if (std::ranges::count(windows, nullptr) == std::ssize(windows)) continue;
        rate.stays_high |= still_fails_mostly(windows, now);
        const auto found = fails_mostly(windows, now);
        if (is_refuted) {
            // A witness that is asked every 10 s may miss each pause.
            rate.needs_more_requests |= found != Intermittence::none;
        } else {
            rate.found = std::max(rate.found, found);
            rate.seems_high |= seems_to_fail_mostly(windows, now);
            rate.needs_more_requests |= needs_more_requests(windows, now);
        }
    }
    return rate;
}

Series series_of(const Facts& facts, const ProviderGroups& groups, const OutcomeWindow* outages,
                 bool fails_now) {
    const auto now = facts.now;
    Series series{.began = now, .last_failure = {}};
    for (const auto& [windows, is_refuted] : measures_of(facts, groups, outages)) {
        if (!still_fails_mostly(windows, now)) continue;
        series.began = std::min(series.began, beginning_of_series(windows, now));
        series.last_failure = std::max(series.last_failure, end_of_series(windows));
    }
    if (fails_now || series.last_failure == Monotonic()) series.last_failure = now;
    if (now - series.last_failure > failed_lately)
        series.recovering_since = wall_time(facts.view, series.last_failure);
    return series;
}

NodeRate rate_of_node(const Facts& facts, Tier tier, const std::string& name,
                      const std::set<Tier>& just_down, std::optional<Signal> reported) {
    const auto& node = *facts.view.recent_failures.of(tier, name);
    const auto since = node.excused_until;
    NodeRate rate{.stays_high =
                      still_fails_often(node.clearest_window(facts.now), since, facts.now)};
    for (const auto& [check, window] : node.windows) {
        const auto found = fails_often(*window, since, facts.now);
        if (found == Intermittence::none) continue;
        if (check.second == reported ||
            has_other_cause(facts, check.first, name, check.second, just_down)) {
            rate.is_explained = true;
        } else {
            rate.found = std::max(rate.found, found);
        }
    }
    return rate;
}

bool has_unexplained_errors(const Facts& facts, Tier tier, const std::string& entry_point) {
    const auto* window = facts.view.recent_failures.window(tier, entry_point, Signal::work);
    return window && window->last_failure().http_status != 0 &&
           window->rate(facts.now, recent_span).runs >= 3 &&
           !do_brokers_explain(facts, entry_point, *window);
}

bool may_be_chance(const Facts& facts, const ProviderGroups& groups) {
    const auto is_unreliable = [&](const Providers& group, const std::string& name) {
        return (group.is_refuted || facts.view.recent_failures.fails_often(group.tier, name)) &&
               facts.status_of(cluster::tier_of_process(group.tier), name).status != Status::down;
    };
    return is_any_node(groups, is_unreliable) && answer_with_errors(facts, groups);
}

bool may_pause_again(const Facts& facts, const ProviderGroups& groups) {
    return is_any_node(groups, [&](const Providers& group, const std::string& name) {
        const auto* window = facts.view.recent_failures.window(group.tier, name, Signal::liveness);
        if (!window || window->last_failure().reason != Reason::timed_out ||
            facts.now - window->last_failed_at().mono >= next_failure_seen_within)
            return false;
        const auto rate = window->rate(facts.now, recent_span);
        return rate.share * recent_span <= rate.runs * longest_pause &&
               facts.status_of(cluster::tier_of_process(group.tier), name).status ==
                   Status::answers;
    });
}

bool had_error_within(milliseconds time, const Facts& facts, const ProviderGroups& groups) {
    return is_any_node(groups, [&](const Providers& group, const std::string& name) {
        const auto* window = facts.view.recent_failures.window(group.tier, name, Signal::liveness);
        if (!window || facts.now - window->last_failed_at().mono >= time) return false;
        // A Broker answers 503 until its start has ended, so its first 200 proves the repair.
        const auto status = window->last_failure().http_status;
        return status != 0 && status != 503;
    });
}

}  // namespace druidwatch::analysis
