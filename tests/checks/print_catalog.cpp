#include <algorithm>
#include <chrono>
#include <cstdio>

#include <boost/json.hpp>
#include <fmt/format.h>

#include "alerting/flapping.hpp"
#include "analysis/rates/failure_causes.hpp"
#include "invariants/catalog.hpp"

using namespace druidwatch;
using invariants::AgentAlert;
using invariants::Invariant;

namespace {

std::int64_t seconds_of(milliseconds duration) { return duration / std::chrono::seconds{1}; }

boost::json::object reported(const Invariant& row) {
    boost::json::array lasts;
    for (const auto duration : {row.keep_firing, row.looks_back}) {
        if (duration > 0ms) lasts.emplace_back(seconds_of(duration));
    }
    if (row.providers && row.keep_firing == 0s)
        lasts.emplace_back(seconds_of(invariants::after_outage));
    if (row.providers || row.reports_failure_rate)
        lasts.emplace_back(seconds_of(analysis::recent_span));
    if (row.reports_failure_rate) lasts.emplace_back(seconds_of(cluster::OutcomeWindow::length));
    return {{"tier", name_of(row.id.tier)},
            {"name", row.id.name},
            {"of_a_node", row.of_a_node},
            {"runbook", invariants::runbook_of(row.id)},
            {"severity", name_of(row.severity)},
            {"hold", seconds_of(row.hold)},
            {"shortest_hold", seconds_of(row.shortest_hold.value_or(row.hold))},
            {"longest_hold", seconds_of(std::max(row.hold, row.longest_hold.value_or(row.hold)))},
            {"keep_firing", seconds_of(row.keep_firing)},
            {"lasts", std::move(lasts)},
            {"summary", row.summary}};
}

boost::json::object reported(const AgentAlert& alert) {
    return {{"tier", "agent"},
            {"runbook", invariants::runbook_of({Tier::agent, alert.name})},
            {"severity", name_of(alert.severity)},
            {"hold", seconds_of(alert.hold)},
            {"lasts", boost::json::array()},
            {"summary", alert.summary}};
}

}  // namespace

/// Prints every alert for the checks, a line for each. `lasts` has the seconds for which the alert
/// may fire after the end of the fault. Alerts about the agents themselves have no `name`:
///
///     {"tier":"metadata","name":"FailedOver",...,"hold":0,"lasts":[900],"summary":"..."}
int main() {
    for (const auto& row : invariants::catalog()) {
        fmt::print("{}\n", boost::json::serialize(reported(row)));
    }
    for (const auto& alert : invariants::agent_alerts()) {
        fmt::print("{}\n", boost::json::serialize(reported(alert)));
    }
}
