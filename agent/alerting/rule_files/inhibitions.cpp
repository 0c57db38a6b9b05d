#include "alerting/rule_files/inhibitions.hpp"

#include <algorithm>

#include "alerting/rule_files/rule_cases.hpp"

namespace druidwatch::alerting {
namespace {

using invariants::Invariant;
using invariants::InvariantId;

bool continues(const Inhibition& last, InvariantId cause, const Inhibition& next) {
    return last.source_tier == name_of(cause.tier) && last.source == cause.name &&
           last.target_tier == next.target_tier && last.equal == next.equal;
}

bool is_critical(const Invariant& row, const config::Config& config) {
    return std::ranges::any_of(cases_of(row, config), [](const RuleCase& part) {
        return part.severity == invariants::Severity::critical;
    });
}

void add_targets_of(const Invariant& cause, const config::Config& config,
                    std::vector<Inhibition>& all) {
    for (const auto& row : invariants::catalog()) {
        if (std::ranges::find(row.because_of, cause.id) == row.because_of.end()) continue;
        Inhibition next{.source_tier = std::string(name_of(cause.id.tier)),
                        .source = std::string(cause.id.name),
                        .is_source_critical = is_critical(cause, config),
                        .target_tier = std::string(name_of(row.id.tier)),
                        .targets = {std::string(row.id.name)},
                        .equal = {"druid_cluster"}};
        if (invariants::on_the_same_node(row, cause)) next.equal.emplace_back("node");
        if (of_the_same_data_source(row, cause)) next.equal.emplace_back("datasource");
        if (!all.empty() && continues(all.back(), cause.id, next)) {
            all.back().targets.push_back(std::move(next.targets.front()));
        } else {
            all.push_back(std::move(next));
        }
    }
}

milliseconds longest_hold(const Invariant& cause, const config::Config& config) {
    milliseconds longest{0};
    for (const auto& part : cases_of(cause, config)) {
        longest = std::max(longest, part.holds.longest);
    }
    return longest;
}

/// The shortest time that `part` waits while `cause` is violated, too. Within one tier that is its
/// longest hold: NoLeader has its short hold only if no master can take over, and then there is no
/// unhealthy leader that could be its cause.
/// The same if both share their longest hold: the same symptom, such as timeouts, gives it to both.
milliseconds earliest(const RuleCase& part, const Invariant& row, const Invariant& cause) {
    const bool wait_together = row.id.tier == cause.id.tier ||
                               (row.longest_hold && row.longest_hold == cause.longest_hold);
    return row.found_after + (wait_together ? part.holds.longest : part.holds.shortest);
}

}  // namespace

std::vector<Inhibition> inhibitions(const config::Config& config) {
    std::vector<Inhibition> all;
    for (const auto& cause : invariants::catalog()) add_targets_of(cause, config, all);
    for (const auto& alert : invariants::agent_alerts()) {
        if (alert.because_of.empty()) continue;
        all.push_back({.source_tier = "agent",
                       .source = std::string(alert.because_of),
                       .is_source_critical = invariants::agent_alert(alert.because_of).severity ==
                                             invariants::Severity::critical,
                       .target_tier = "agent",
                       .targets = {std::string(alert.name)},
                       .equal = {}});
    }
    return all;
}

milliseconds longest_cause_delay(const config::Config& config, bool of_critical) {
    constexpr milliseconds at_most = 1min;
    milliseconds longest{0};
    for (const auto& row : invariants::catalog()) {
        for (const auto& part : cases_of(row, config)) {
            if ((part.severity == invariants::Severity::critical) != of_critical) continue;
            for (const auto& id : row.because_of) {
                const auto* cause = invariants::find(id);
                if (of_critical && !is_critical(*cause, config)) continue;
                const auto delay = longest_hold(*cause, config) - earliest(part, row, *cause);
                longest = std::max(longest, delay);
            }
        }
    }
    return std::min(longest, at_most);
}

}  // namespace druidwatch::alerting
