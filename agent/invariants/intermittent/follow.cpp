// Decides which services and nodes have an intermittent fault. report.cpp makes the verdicts.

#include <algorithm>
#include <set>

#include "analysis/paths/failure_causes.hpp"
#include "analysis/reported_processes.hpp"
#include "invariants/intermittent/faults.hpp"
#include "invariants/intermittent/thresholds.hpp"

namespace druidwatch::invariants {

namespace {

using cluster::Intermittence;
using cluster::OutcomeWindow;
using cluster::RecentFailures;
using cluster::Signal;

/// One way to measure how often a service fails.
struct Measure {
    std::vector<const OutcomeWindow*> windows;
    bool is_refuted = false;
};

/// Each check of each group of nodes, and the verdicts of the service's rule.
std::vector<Measure> measures_of(const ProviderGroups& groups, const OutcomeWindow* outages,
                                 const Facts& facts) {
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
    const bool is_too_high = answer_with_errors(groups, facts);
    // One failover may violate a rule several times.
    const bool is_series = outages && outages->rate(facts.now, OutcomeWindow::length).runs >= 4;
    if (is_series && !is_too_high) measures.push_back({{outages}, are_all_refuted});
    return measures;
}

Intermittence fault_of_service(Intermittence before, const std::vector<Measure>& measures,
                               bool has_paged, Monotonic now) {
    auto found = Intermittence::none;
    for (const auto& [windows, is_refuted] : measures) {
        if (before == Intermittence::confirmed && still_fails_mostly(windows, now)) return before;
        if (is_refuted) continue;
        // To keep a page, or to add to it, needs less proof than to send it.
        if (has_paged && seems_to_fail_mostly(windows, now)) return Intermittence::confirmed;
        found = std::max(found, fails_mostly(windows, now));
    }
    return found;
}

void add_outage(RecentFailures& recent, InvariantId id, const Verdict& verdict,
                const Facts& facts) {
    const bool is_violated = verdict.state == State::violated;
    const RecentFailures::ServiceKey key{id.tier, id.name, verdict.node};
    const auto known = recent.services.find(key);
    if (!is_violated && (known == recent.services.end() || !known->second.outages)) return;
    // An outage that is unknown for a moment is still one outage.
    if (verdict.state == State::unknown) return;
    const Failure failure{.reason = Reason::unavailable, .answer = verdict.text};
    recent.services[key].outages.edit().add_state({facts.now, wall_time(facts.view, facts.now)},
                                                  is_violated ? &failure : nullptr, verdict.since);
}

/// Takes the services of a cluster one after the other, and then its nodes.
class FaultFollower {
  public:
    FaultFollower(RecentFailures& recent, const Facts& facts, const IsFiring& is_firing)
        : recent_(recent), facts_(facts), is_firing_(is_firing) {}

    /// The services that may be broken, without a proof.
    const std::vector<InvariantId>& in_doubt() const { return in_doubt_; }

    void follow_service(const Invariant& row, const Verdict& verdict) {
        const auto& node = verdict.node;
        auto& service = recent_.services[{row.id.tier, row.id.name, node}];
        const auto groups = row.providers(facts_, row.id.tier, node);
        const bool is_firing = is_firing_(row.id, node) || does_a_symptom_page(row, groups);
        // An outage that was reported and repaired is no part of the next fault. A break of some
        // seconds may resolve the alert, but is no repair.
        const bool may_go_on = service.was_firing && service.outages &&
                               facts_.now - service.outages->last_failed_at().mono < 10s;
        if (std::exchange(service.was_firing, is_firing || may_go_on) && !service.was_firing)
            service.outages = {};
        const auto measures = measures_of(groups, service.outages.get(), facts_);
        // While the rule is violated, it keeps its page by itself.
        const bool has_paged = is_firing_(row.id, node) ? verdict.state != State::violated
                                                        : is_firing || does_a_role_page(row);
        service.fault = fault_of_service(service.fault, measures, has_paged, facts_.now);
        if (symptoms_.contains(row.id) && !is_firing) {
            service.fault = Intermittence::none;
            return;
        }
        if (service.fault != Intermittence::confirmed) {
            const auto seems_broken = [&](const Measure& measure) {
                // A witness that is asked every 10 s may miss each pause.
                return measure.is_refuted
                           ? fails_mostly(measure.windows, facts_.now) != Intermittence::none
                           : needs_more_requests(measure.windows, facts_.now);
            };
            if (std::ranges::any_of(measures, seems_broken)) in_doubt_.push_back(row.id);
            return;
        }
        symptoms_.insert(row.symptoms.begin(), row.symptoms.end());
        for (const auto& group : groups) {
            for (const auto& name : group.nodes)
                paged_.emplace(cluster::tier_of_process(group.tier), name);
        }
    }

    void follow_node(const Invariant& row, const std::string& name) {
        const auto found = recent_.nodes.find({row.id.tier, name});
        if (found == recent_.nodes.end()) return;
        auto& node = found->second;
        if (paged_.contains(found->first)) {
            node.fault = std::max(node.fault, Intermittence::suspected);
            node.excused_until = facts_.now;
            return;
        }
        if (node.fault == Intermittence::confirmed &&
            still_fails_often(node.clearest_window(facts_.now), node.excused_until, facts_.now))
            return;

        auto fault = Intermittence::none;
        bool is_excused = false;
        for (const auto& [check, window] : node.windows) {
            const auto of_check = fails_often(*window, node.excused_until, facts_.now);
            if (of_check == Intermittence::none) continue;
            // ReplicationBroken stays through short repairs, so FailsOften would only repeat it.
            const bool is_told = check.second == Signal::replication && has_alert(row, name);
            if (is_told || has_other_cause(facts_, check.first, name, check.second)) {
                is_excused = true;
            } else {
                fault = std::max(fault, of_check);
            }
        }
        // RoutesToDead has a rule of its own, and an alert may be from before a restart.
        if (fault != Intermittence::none && is_firing_(row.id, name))
            fault = Intermittence::confirmed;
        if (fault == Intermittence::none && (is_excused || node.fault == Intermittence::confirmed))
            node.excused_until = facts_.now;
        node.fault = fault;
        // Before an entry point is blamed, the Brokers must get as many queries.
        const bool is_entry_point = row.id.tier == Tier::router || row.id.tier == Tier::balancer;
        if (is_entry_point &&
            (fault == Intermittence::suspected || has_unexplained_errors(row.id.tier, name)))
            in_doubt_.push_back(rows::no_broker);
    }

  private:
    /// Whether several queries through this entry point have failed, and the Brokers seem to work.
    bool has_unexplained_errors(Tier tier, const std::string& name) const {
        const auto* window = recent_.window(tier, name, Signal::work);
        return window && window->last_failure().http_status != 0 &&
               window->rate(facts_.now, recent_span).runs >= 3 &&
               !do_brokers_explain(facts_, name, *window);
    }

    /// Whether one of the symptoms of `row` fires for this node.
    bool has_alert(const Invariant& row, const std::string& name) const {
        return std::ranges::any_of(row.symptoms,
                                   [&](InvariantId id) { return is_firing_(id, name); });
    }

    /// Whether `row` is about the masters, and the leader of a role is known to fail most of the
    /// time. Alertmanager joins these alerts into one notification only if they fire together.
    bool does_a_role_page(const Invariant& row) const {
        return cluster::tier_of_process(row.id.tier) == Tier::master &&
               std::ranges::any_of(recent_.services, [](const auto& one) {
                   return cluster::tier_of_process(std::get<Tier>(one.first)) == Tier::master &&
                          one.second.fault == Intermittence::confirmed;
               });
    }

    bool does_a_symptom_page(const Invariant& row, const ProviderGroups& groups) const {
        if (groups.empty()) return false;
        return std::ranges::any_of(row.symptoms, [&](InvariantId id) {
            return std::ranges::any_of(
                       groups.front().nodes,
                       [&](const std::string& node) { return is_firing_(id, node); }) &&
                   may_page_instead(*find(id), row);
        });
    }

    RecentFailures& recent_;
    const Facts& facts_;
    const IsFiring& is_firing_;
    std::set<RecentFailures::NodeKey> paged_;  ///< the nodes of broken services
    std::set<InvariantId> symptoms_;           ///< of broken services
    std::vector<InvariantId> in_doubt_;
};

}  // namespace

std::vector<InvariantId> follow_intermittent_faults(RecentFailures& recent, const Drafts& drafts,
                                                    const Facts& facts, const IsFiring& is_firing) {
    FaultFollower follower(recent, facts, is_firing);
    for (const auto& [row, verdicts] : drafts) {
        if (!row->providers) continue;
        for (const auto& verdict : verdicts) {
            add_outage(recent, row->id, verdict, facts);
            if (!recent.empty()) follower.follow_service(*row, verdict);
        }
    }
    for (const auto& [row, verdicts] : drafts) {
        if (!row->reports_failure_rate) continue;
        for (const auto& verdict : verdicts) follower.follow_node(*row, verdict.node);
    }
    recent.forget_old(facts.now);
    return follower.in_doubt();
}

}  // namespace druidwatch::invariants
