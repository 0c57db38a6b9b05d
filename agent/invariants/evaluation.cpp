#include "invariants/evaluation.hpp"

#include <array>
#include <set>

#include <boost/container/small_vector.hpp>

#include "invariants/addresses.hpp"
#include "invariants/intermittent/service_states.hpp"
#include "invariants/pods.hpp"
#include "invariants/unknown_verdicts.hpp"
#include "invariants/unreachable.hpp"

namespace druidwatch::invariants {
namespace {

void replace_if_tier_has_no_pod(Drafts& drafts, const Facts& facts) {
    if (!facts.view.kubernetes) return;
    for (auto& [row, verdicts] : drafts) {
        if (auto others = verdicts_without_pods(*row, facts.view, facts.now))
            verdicts = *std::move(others);
    }
}

void add_pods_to_violations(Drafts& drafts, const Facts& facts) {
    if (!facts.view.kubernetes) return;
    for (auto& [row, verdicts] : drafts) {
        for (auto& verdict : verdicts) add_pods(verdict, *row, facts.view, facts.now);
    }
}

/// Why the nodes of this tier may not be one process each; empty if they are.
std::string doubt_about_nodes(Tier tier, const Facts& facts) {
    if (!facts.druid().names_compared)
        return "It is not known yet which names belong to the same process.";
    if (tier != Tier::coordinator && tier != Tier::overlord) return {};
    const auto* mixed = master_with_mixed_answers(facts.view, cluster::role_of(tier), facts.now);
    return mixed ? "Several processes may answer at " + mixed->node + "." : "";
}

void wait_until_each_node_is_one_process(Drafts& drafts, const Facts& facts) {
    if (!facts.view.druid) return;
    for (auto& [row, verdicts] : drafts) {
        for (auto& verdict : verdicts) {
            if (!row->compares_nodes || verdict.state != State::violated) continue;
            if (auto doubt = doubt_about_nodes(row->id.tier, facts); !doubt.empty())
                verdict = unknown(std::move(doubt)).of(std::move(verdict.node));
        }
    }
}

/// While no node answers, only Unreachable is violated. If another agent reaches the cluster,
/// TargetUnknown is violated instead.
void forget_if_no_node_answers(Drafts& drafts, const Facts& facts) {
    if (drafts.empty() || drafts.front().row->id != rows::out_of_reach) return;
    const auto& of_cluster = drafts.front().verdicts.front();
    const bool is_out_of_reach = of_cluster.by_peer || of_cluster.state == State::violated;
    const auto heard = last_heard(facts);
    for (auto& [row, verdicts] : drafts | std::views::drop(1)) {
        if (of_cluster.by_peer && row->id == rows::unknown_target) continue;
        for (auto& verdict : verdicts) {
            // If a violation began after the last answer of any node, perhaps only the agent's
            // network is broken. Then Unreachable will fire, but it needs more time.
            if (is_out_of_reach || (verdict.since && (!heard || verdict.since->mono > *heard)))
                verdict = unknown("No node of this cluster answers.")
                              .of(verdict.node)
                              .only_for(verdict.own_data_source);
        }
    }
}

/// Whether a fault of the row `cause` is why `row` can't be checked at all.
bool hides(const Invariant& cause, const Invariant& row) {
    return (!cause.of_a_node && std::ranges::count(row.because_of, cause.id) > 0) ||
           std::ranges::count(cause.hides.tiers, row.id.tier) > 0 ||
           std::ranges::count(cause.hides.rows, row.id) > 0;
}

/// Sets `explained_by`, so that `check` and the page name a fault once.
void note_what_faults_explain(Drafts& drafts, const Facts&) {
    const auto is_unexplained = [](const Verdict& verdict) {
        return verdict.state == State::unknown && !verdict.explained_by;
    };
    for (const auto& [cause, findings] : drafts) {
        std::set<std::string_view> nodes;
        for (const auto& one : findings) {
            if (one.state == State::violated || one.lacks_witness) nodes.insert(one.node);
        }
        if (nodes.empty()) continue;
        for (auto& [row, verdicts] : drafts) {
            if (row == cause || std::ranges::none_of(verdicts, is_unexplained)) continue;
            const bool hides_row = hides(*cause, *row);
            for (auto& verdict : verdicts) {
                if (!is_unexplained(verdict)) continue;
                if (hides_row || (cause->hides.its_node && nodes.contains(verdict.node)))
                    verdict.explained_by = cause;
            }
        }
    }
}

/// The node of these rows is a supervisor, or for DataLate a data source.
void name_own_data_sources(Drafts& drafts, const Facts& facts) {
    if (!facts.view.druid || facts.druid().limits.empty()) return;
    const auto& supervisors = facts.druid().ingestion->supervisors;
    for (auto& [row, verdicts] : drafts) {
        if (!row->of_a_data_source || !row->of_a_node) continue;
        for (auto& verdict : verdicts) {
            const auto one = supervisors.find(verdict.node);
            const bool is_supervisor = row->id.name != rows::data_late.name &&
                                       one != supervisors.end() && !one->second.data_source.empty();
            const auto& name = is_supervisor ? one->second.data_source : verdict.node;
            if (has_own_alerts(facts.druid().limits, name)) verdict.own_data_source = name;
        }
    }
}

/// Every stage that may change a verdict after its rule, in their order.
constexpr std::array stages{
    report_service_states,     replace_if_tier_has_no_pod,
    add_pods_to_violations,    wait_until_each_node_is_one_process,
    forget_if_no_node_answers, note_what_faults_explain,
    note_what_gaps_explain,    name_own_data_sources,
};

/// Lets rows share their verdicts, if all of these hold and are about the same nodes.
class VerdictPool {
  public:
    SharedVerdicts share(Verdicts verdicts) {
        const auto is_holding = [](const Verdict& one) { return one.state == State::holds; };
        if (!std::ranges::all_of(verdicts, is_holding)) return verdicts;
        const auto same = std::ranges::find_if(holding_, [&](const SharedVerdicts& earlier) {
            return std::ranges::equal(earlier, verdicts);
        });
        if (same != holding_.end()) return *same;
        holding_.push_back(SharedVerdicts(std::move(verdicts)));
        return holding_.back();
    }

  private:
    boost::container::small_vector<SharedVerdicts, 16> holding_;
};

}  // namespace

bool has_outage(const Evaluation& evaluation) {
    return std::ranges::any_of(evaluation, [](const EvaluatedInvariant& one) {
        return one.invariant->severity == Severity::critical &&
               std::ranges::count(one.verdicts, State::violated, &Verdict::state) > 0;
    });
}

Drafts apply_rules(const Facts& facts, std::span<const Invariant> rows) {
    Drafts drafts;
    drafts.reserve(rows.size());
    for (const auto& row : rows) {
        if (!facts.view.has_spares && is_about_spares(row)) continue;
        if (!row.applies_to || row.applies_to(facts.view))
            drafts.push_back({&row, row.rule(facts)});
    }
    return drafts;
}

std::vector<EvaluatedInvariant> apply_stages(Drafts drafts, const Facts& facts) {
    for (const auto stage : stages) stage(drafts, facts);
    std::erase_if(drafts, [](const Draft& draft) { return draft.verdicts.empty(); });

    std::vector<EvaluatedInvariant> all;
    all.reserve(drafts.size());
    VerdictPool pool;
    for (auto& [row, verdicts] : drafts) all.push_back({row, pool.share(std::move(verdicts))});
    return all;
}

}  // namespace druidwatch::invariants
