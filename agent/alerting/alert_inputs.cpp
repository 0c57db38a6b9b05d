#include "alerting/alert_inputs.hpp"

#include <algorithm>

#include "alerting/maintenance.hpp"
#include "analysis/evidence_lines.hpp"

namespace druidwatch::alerting {
namespace {

using invariants::EvaluatedInvariant;
using invariants::Invariant;
using invariants::InvariantId;
using invariants::State;
using invariants::Verdict;

/// Whether a violation of `cause` may explain the alert of `row` with this key.
bool explains(const EvaluatedInvariant& cause, const Invariant& row, const AlertKey& key) {
    const bool needs_node = !key.node.empty() && on_the_same_node(row, *cause.invariant);
    const bool needs_data_source = of_the_same_data_source(row, *cause.invariant);
    return std::ranges::any_of(cause.verdicts, [&](const Verdict& verdict) {
        return verdict.state == State::violated && (!needs_node || verdict.node == key.node) &&
               (!needs_data_source || verdict.own_data_source == key.data_source);
    });
}

/// Finds the first of the row's causes that is violated now, and those that hold.
void find_causes(AlertInput& input, const Invariant& invariant,
                 const std::vector<EvaluatedInvariant>& evaluated) {
    for (const auto& id : invariant.because_of) {
        const auto row = std::ranges::find_if(
            evaluated, [&](const auto& other) { return other.invariant->id == id; });
        if (row == evaluated.end()) continue;
        if (input.cause.empty() && explains(*row, invariant, input.key))
            input.cause = to_string(id);
        // The stop of a stream is proved only after minutes. A short limit is exceeded before.
        if (invariant.has_cause_on_same_node && row->invariant->found_after > 0ms) continue;
        const auto is_holding = [](const Verdict& one) { return one.state == State::holds; };
        if (std::ranges::all_of(row->verdicts, is_holding)) input.absent_causes.push_back(id);
    }
}

/// `shipped`: the severity in the catalog.
bool matches(const config::Override& over, const AlertKey& key, invariants::Severity shipped) {
    if (over.alert != invariants::alert_name(key.name)) return false;
    return has_labels(labels_of({.key = key, .severity = shipped}), over.match);
}

void apply_overrides(AlertInput& input, const std::vector<config::Override>& overrides) {
    const auto shipped = input.severity;
    for (const auto& over : overrides) {
        if (!matches(over, input.key, shipped)) continue;
        if (over.hold) input.hold = input.if_disputed.hold = *over.hold;
        if (over.severity) {
            input.severity = invariants::parse_severity(*over.severity).value_or(input.severity);
        }
    }
}

}  // namespace

std::vector<AlertInput> make_alert_inputs(const std::string& cluster,
                                          const std::vector<EvaluatedInvariant>& evaluated,
                                          const std::vector<config::Override>& overrides,
                                          const Lifecycle* alerts) {
    const auto open = alerts ? alerts->open_rows() : std::vector<InvariantId>{};
    std::vector<AlertInput> all;
    all.reserve(evaluated.size() / 2);  // an estimate: most rows hold, and are left out
    for (const auto& [invariant, verdicts] : evaluated) {
        const bool may_end_an_alert = !alerts || std::ranges::count(open, invariant->id) > 0;
        for (const auto& verdict : verdicts) {
            if (verdict.state == State::holds && !may_end_an_alert) continue;
            const bool is_wrong = verdict.state == State::violated;
            auto& input = all.emplace_back();
            input.key.cluster = cluster;
            input.key.tier = invariant->id.tier;
            input.key.name = invariant->id.name;
            input.key.node = verdict.node;
            input.key.data_source = verdict.own_data_source;
            input.severity = invariant->severity;
            input.hold = verdict.hold.value_or(invariant->hold);
            input.keep_firing = invariant->keep_firing;
            input.looks_back = invariant->looks_back;
            input.is_event = invariant->is_event;
            input.state = alerts && verdict.ends_alert ? State::holds : verdict.state;
            input.is_outage = invariant->providers != nullptr;
            input.series = verdict.series;
            input.summary =
                verdict.series ? invariant->if_intermittent.summary : invariant->summary;
            input.possible_causes = invariant->because_of;
            input.since = verdict.since;
            input.is_explained = verdict.explained_by != nullptr;
            input.is_accepted = verdict.is_accepted;
            input.if_disputed = verdict.if_disputed;
            input.last_proof = verdict.last_proof;
            if (verdict.is_all_clear) input.all_clear = verdict.text;
            if (is_wrong) find_causes(input, *invariant, evaluated);
            if (is_wrong || !alerts) {
                input.text = verdict.text;
                input.evidence = verdict.evidence;
                input.runbook_case = verdict.runbook_case;
                input.data_sources = verdict.data_sources;
                input.nodes = verdict.culprits;
                if (input.nodes.empty() && !verdict.node.empty() && !verdict.may_pass_on)
                    input.nodes = {verdict.node};
            }
            apply_overrides(input, overrides);
        }
    }
    return all;
}

void add_absent_nodes(std::vector<AlertInput>& inputs, invariants::AbsentNodes absent,
                      milliseconds restart_grace) {
    for (auto& input : inputs) {
        if (input.state != State::violated) continue;
        const auto& row = *invariants::find({input.key.tier, input.key.name});
        auto& [nodes, restart_awaited_until] = input.absence;
        nodes = absent.behind(row, input.key.node, input.nodes);
        if (const auto ended = absent.restarting_since(row, input.key.node, nodes))
            restart_awaited_until = *ended + restart_grace;
        // A discovered process of Druid that has ended normally has no alert of its own.
        const bool is_of_druid = row.id.tier != Tier::zookeeper && row.id.tier != Tier::metadata;
        if (row.counts_spares && is_of_druid && input.cause.empty() && !nodes.empty())
            input.text += fmt::format(" Out of service: {}.", analysis::enumerate_some(nodes));
    }
}

void add_peer_verdicts(std::vector<AlertInput>& inputs, const PeerVerdicts& peers, Monotonic now) {
    for (auto& input : inputs) input.peers = peers.of(input.key, now);
}

void apply_overrides(std::vector<AlertInput>& inputs,
                     const std::vector<config::Override>& overrides) {
    for (auto& input : inputs) apply_overrides(input, overrides);
}

bool is_turned_off(const std::string& cluster, const Invariant& row, const std::string& node,
                   const std::vector<config::Override>& overrides) {
    AlertInput input;
    input.key = {cluster, row.id.tier, std::string(row.id.name), node};
    input.severity = row.severity;
    apply_overrides(input, overrides);
    return input.severity == invariants::Severity::none;
}

}  // namespace druidwatch::alerting
