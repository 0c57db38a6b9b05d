// Turns the states of services and nodes into verdicts.

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/rates/failure_causes.hpp"
#include "analysis/rates/rates.hpp"
#include "base/human_time.hpp"
#include "cluster/all_checks.hpp"
#include "invariants/intermittent/service_states.hpp"

namespace druidwatch::invariants {

namespace {

using cluster::Intermittence;
using cluster::NodeFailures;
using cluster::OutcomeWindow;

/// "30 % of the time in the last 2 min". That time begins with the first failure of the last
/// `span`.
std::string how_often(const OutcomeWindow& window, Monotonic now, milliseconds span) {
    const auto of_fault = std::chrono::round<seconds>(now - window.rate(now, span).first_failure);
    return fmt::format("{} % of the time in the last {}",
                       std::lround(100 * window.rate(now, of_fault).share), human(of_fault));
}

/// "zk1:2181 has failed 30 % of the time in the last 2 min. Last error, 3 s ago: mntr: refused."
Verdict violation_of_node(const std::string& name, const NodeFailures& node, Monotonic now,
                          milliseconds span) {
    const auto& window = node.clearest_window(now);
    const auto restarts = window.rate(now, span).restarts;
    const auto share = how_often(window, now, span);
    const auto error = describe(window.last_failure());
    const bool is_late = restarts == 0 && window.last_failure().reason == Reason::timed_out;
    const std::string_view what = is_late ? "answered late or not at all" : "failed";
    return violated(
        fmt::format(
            "{} has {} {}{}. Last error, {} ago: {}.", name, what, share,
            restarts > 1 ? fmt::format(", and was down {} times", restarts) : "",
            human(std::max(1s, std::chrono::floor<seconds>(now - window.last_failed_at().mono))),
            error),
        {{name, fmt::format("{} ({} {})", error, what, share), window.last_failed_at().wall}});
}

Verdict violation_of_service(const ProviderGroups& groups, const OutcomeWindow* outages,
                             bool fails_now, const Facts& facts) {
    std::vector<std::string> names;
    Verdict verdict{.state = State::violated,
                    .series = series_of(facts, groups, outages, fails_now)};
    for (const auto& group : groups) {
        for (const auto& name : group.nodes) {
            const auto* node = facts.view.recent_failures.of(group.tier, name);
            if (!node || node->clearest_window(facts.now).rate(facts.now, recent_span).runs == 0)
                continue;
            const auto of_node = violation_of_node(name, *node, facts.now, recent_span);
            if (names.empty()) verdict.text = of_node.text;
            append(verdict.evidence, of_node.evidence);
            names.push_back(name);
        }
    }
    if (!names.empty()) {
        verdict.text = fmt::format("Many requests to {} have failed or stalled. {}",
                                   enumerate_some(names), verdict.text);
    } else if (outages) {
        verdict.text = fmt::format("This outage comes and goes, for {}. {}",
                                   how_often(*outages, facts.now, recent_span),
                                   outages->last_failure().answer);
    }
    if (const auto since = verdict.series->recovering_since)
        verdict.text = fmt::format("Recovering: requests have worked since {}. Before that: {}",
                                   human(*since), verdict.text);
    return std::move(verdict).blaming(std::move(names));
}

bool has_steady_fault(const Facts& facts, Tier tier, const std::string& name) {
    const auto* node = facts.view.recent_failures.of(tier, name);
    return node && std::ranges::any_of(
                       node->windows, [](const auto& one) { return one.second->fails_steadily(); });
}

bool was_down_lately(const Facts& facts, Tier tier, const std::string& name) {
    const auto* node = facts.view.recent_failures.of(tier, name);
    return node && std::ranges::any_of(node->windows, [&](const auto& one) {
               return one.second->rate(facts.now, recent_span).restarts > 0;
           });
}

/// Whether this verdict may show more than the intermittent fault of `node`, which is empty for a
/// whole tier.
bool stands_alone(const Verdict& verdict, const Invariant& row, const Invariant& cause,
                  const std::string& node, Intermittence fault, const Facts& facts) {
    const auto tier = cluster::tier_of_process(row.id.tier);
    const bool is_same_tier = tier == cluster::tier_of_process(cause.id.tier);
    if (is_same_tier && row.of_a_node && cause.of_a_node && verdict.node != node) return true;
    if (fault == Intermittence::suspected && !row.reports_failure_rate &&
        was_down_lately(facts, tier, verdict.node))
        return true;
    if (facts.status_of(tier, verdict.node).status == Status::down &&
        (!is_same_tier || has_steady_fault(facts, tier, verdict.node)))
        return true;
    return !cause.providers && (has_steady_fault(facts, tier, verdict.node) ||
                                has_steady_fault(facts, cause.id.tier, node));
}

/// An unknown verdict raises no new alert, and ends no alert that fires.
void make_symptoms_unknown(Drafts& drafts, const Invariant& cause, const std::string& node,
                           Intermittence fault, const Facts& facts) {
    for (auto& [row, verdicts] : drafts) {
        if (std::ranges::count(cause.symptoms, row->id) == 0) continue;
        // If the fault becomes total before it is confirmed, its page must not come late.
        if (fault == Intermittence::suspected && row->pages_instead_of == cause.id) continue;
        for (auto& verdict : verdicts) {
            if (stands_alone(verdict, *row, cause, node, fault, facts)) continue;
            verdict = unknown(fmt::format("This can't be checked while requests{} fail again and "
                                          "again.",
                                          node.empty() ? "" : " to " + node))
                          .of(std::move(verdict.node));
            verdict.explained_by = &cause;
        }
    }
}

/// Whether the violation of this service is too short to tell it from errors at random.
bool needs_longer_proof(const Invariant& outage, const std::string& node, const Facts& facts) {
    const auto& services = facts.view.recent_failures.services;
    const auto found = services.find({outage.id.tier, outage.id.name, node});
    return (found == services.end() || found->second.fault == Intermittence::none) &&
           may_be_chance(facts, outage.providers(facts, outage.id.tier, node));
}

/// Why the first good answers after an outage do not prove its end; nullopt if they do.
std::optional<std::string> why_no_repair(const Facts& facts, const ProviderGroups& groups) {
    if (may_pause_again(facts, groups))
        return "The nodes answer again after a pause, but the next pause may follow.";
    if (had_error_within(after_outage, facts, groups))
        return "A request has worked after errors, but that may be chance.";
    return {};
}

void report_service(Drafts& drafts, Verdict& verdict, const Invariant& row, const Facts& facts) {
    if (needs_longer_proof(row, verdict.node, facts))
        verdict.hold = std::max(verdict.hold.value_or(row.hold), hang_hold);
    const auto& services = facts.view.recent_failures.services;
    const auto found = services.find({row.id.tier, row.id.name, verdict.node});
    if (found == services.end()) return;
    const auto& [outages, outage, fault] = found->second;
    const auto groups = row.providers(facts, row.id.tier, verdict.node);
    if (outage >= cluster::Outage::proved && verdict.state == State::holds) {
        if (const auto doubt = why_no_repair(facts, groups))
            verdict = unknown(*doubt).of(verdict.node);
    }
    const bool is_total = verdict.state == State::violated && outages && outages->fails_steadily();
    if (fault == Intermittence::confirmed && !is_total)
        verdict =
            violation_of_service(groups, outages.get(), verdict.state == State::violated, facts)
                .after(row.shortest_hold.value_or(row.hold))
                .of(verdict.node);
    if (fault != Intermittence::none)
        make_symptoms_unknown(drafts, row, verdict.node, fault, facts);
}

/// A short session timeout gives such a row less than its usual hold.
void report_row_that_pages_instead(Verdict& verdict, const Invariant& row, const Facts& facts) {
    if (verdict.hold && verdict.hold < row.hold &&
        needs_longer_proof(*find(*row.pages_instead_of), {}, facts))
        verdict.hold = row.hold;
}

void report_node(Drafts& drafts, Verdict& verdict, const Invariant& row, const Facts& facts) {
    const auto* node = facts.view.recent_failures.of(row.id.tier, verdict.node);
    if (!node || node->fault == Intermittence::none) return;
    if (node->fault == Intermittence::confirmed || verdict.state == State::violated)
        verdict = violation_of_node(verdict.node, *node, facts.now, OutcomeWindow::length)
                      .of(verdict.node);
    // A restart raises its usual alerts, also if it is one of many.
    if (!was_down_lately(facts, row.id.tier, verdict.node))
        make_symptoms_unknown(drafts, row, verdict.node, node->fault, facts);
}

}  // namespace

void report_service_states(Drafts& drafts, const Facts& facts) {
    if (facts.view.recent_failures.empty()) return;
    for (auto& [row, verdicts] : drafts) {
        for (auto& verdict : verdicts) {
            if (row->pages_instead_of) report_row_that_pages_instead(verdict, *row, facts);
            if (row->providers) report_service(drafts, verdict, *row, facts);
            if (row->reports_failure_rate) report_node(drafts, verdict, *row, facts);
        }
    }
}

Verdicts nodes_with_failures(const Facts& facts, Tier tier) {
    const auto& recent = facts.view.recent_failures;
    Verdicts all;
    for (const auto& [key, violation] : recent.violations) {
        const auto& [its_tier, row, node] = key;
        if (its_tier == tier && row == "FailsOften" && !recent.of(tier, node))
            all.push_back(holds().of(node));
    }
    if (recent.empty()) return all;
    for_each_node(facts.view, [&](const auto& node) {
        if (recent.of(tier, node.node)) all.push_back(holds().of(node.node));
    });
    return all;
}

}  // namespace druidwatch::invariants
