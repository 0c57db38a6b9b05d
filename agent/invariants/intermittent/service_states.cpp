#include "invariants/intermittent/service_states.hpp"

#include "analysis/reported_processes.hpp"
#include "invariants/intermittent/transitions.hpp"

namespace druidwatch::invariants {

using cluster::Intermittence;
using cluster::Outage;

namespace {

bool is_read_by_states(const Invariant& row) {
    return row.providers || row.reports_failure_rate || row.pages_instead_of ||
           row.id == rows::replication_broken;
}

}  // namespace

void count_holds(cluster::RecentFailures& recent, const Evaluation& evaluated, Monotonic now) {
    auto before = std::exchange(recent.violations, {});
    for (const auto& [row, verdicts] : evaluated) {
        if (!is_read_by_states(*row)) continue;
        for (const auto& verdict : verdicts) {
            const bool holds = verdict.state == State::holds || verdict.ends_alert;
            if (holds && before.empty()) continue;
            const cluster::RecentFailures::ServiceKey key{row->id.tier, row->id.name, verdict.node};
            const bool is_violated = verdict.state == State::violated;
            const auto since = is_violated && verdict.since ? verdict.since->mono : now;
            const auto known = before.extract(key);
            auto violation = known ? known.mapped() : cluster::Violation{Hold(now - since)};
            if (holds && violation.proved_until <= now) continue;
            violation.hold.pause(now);
            const auto length = verdict.hold.value_or(row->hold);
            if (is_violated && (violation.hold.run(now, length, verdict.last_proof) >= length ||
                                violation.proved_until))
                violation.proved_until =
                    now + std::max(row->keep_firing, row->providers ? after_outage : 0s);
            recent.violations.emplace(key, violation);
        }
    }
    // After a restart, a node may not be discovered yet.
    std::erase_if(before, [&](const auto& one) { return one.second.proved_until <= now; });
    recent.violations.merge(before);
}

void restore_proof(cluster::RecentFailures& recent, const Invariant& row, const std::string& node,
                   Monotonic until) {
    if (is_read_by_states(row))
        recent.violations[{row.id.tier, row.id.name, node}].proved_until = until;
}

std::vector<InvariantId> ServiceStates::step(const Drafts& drafts) && {
    for (const auto& [row, verdicts] : drafts) {
        if (!row->providers) continue;
        for (const auto& verdict : verdicts) {
            add_outage(row->id, verdict);
            if (!recent_.empty()) step_service(*row, verdict);
        }
    }
    const auto just_down = tiers_just_down();
    for (const auto& [row, verdicts] : drafts) {
        if (!row->reports_failure_rate) continue;
        for (const auto& verdict : verdicts) step_node(*row, verdict.node, just_down);
    }
    recent_.forget_old(facts_.now);
    return std::move(in_doubt_);
}

void ServiceStates::add_outage(InvariantId id, const Verdict& verdict) {
    const bool is_violated = verdict.state == State::violated;
    const cluster::RecentFailures::ServiceKey key{id.tier, id.name, verdict.node};
    const auto known = recent_.services.find(key);
    if (!is_violated && (known == recent_.services.end() || !known->second.outages)) return;
    // An outage that is unknown for a moment is still one outage.
    if (verdict.state == State::unknown) return;
    const Failure failure{.reason = Reason::unavailable, .answer = verdict.text};
    recent_.services[key].outages.edit().add_state({facts_.now, wall_time(facts_.view, facts_.now)},
                                                   is_violated ? &failure : nullptr, verdict.since);
}

/// The only function that changes the state of a service.
void ServiceStates::step_service(const Invariant& row, const Verdict& verdict) {
    auto& service = recent_.services[{row.id.tier, row.id.name, verdict.node}];
    const auto groups = row.providers(facts_, row.id.tier, verdict.node);
    ServiceSigns signs{
        .is_violated = verdict.state == State::violated,
        .was_just_violated = service.was_down_within(next_failure_seen_within, facts_.now),
        .is_proved = is_proved(row.id, verdict.node),
        .is_proved_by_symptom = is_proved_by_symptom(row, groups),
        .does_a_role_page = does_a_role_page(row),
        .is_symptom = symptoms_.contains(row.id)};
    const auto before = std::exchange(service.outage, next(service.outage, signs));
    // An outage that was proved and repaired is no part of the next fault.
    if (before >= Outage::proved && service.outage == Outage::none) service.outages = {};
    signs.rate = rate_of_service(facts_, groups, service.outages.get());
    service.fault = next(service.fault, signs);

    if (service.fault == Intermittence::confirmed) {
        symptoms_.insert(row.symptoms.begin(), row.symptoms.end());
        for (const auto& group : groups) {
            for (const auto& name : group.nodes)
                paged_.emplace(cluster::tier_of_process(group.tier), name);
        }
    } else if (signs.rate.needs_more_requests &&
               (!signs.is_symptom || service.outage == Outage::proved)) {
        in_doubt_.push_back(row.id);
    }
}

void ServiceStates::step_node(const Invariant& row, const std::string& name,
                              const std::set<Tier>& just_down) {
    const auto tier = row.id.tier;
    const auto found = recent_.nodes.find({tier, name});
    if (found == recent_.nodes.end()) return;
    auto& node = found->second;
    // ReplicationBroken stays through short repairs, so FailsOften would only repeat it.
    const auto reported = is_proved(rows::replication_broken, name)
                              ? std::optional(cluster::Signal::replication)
                              : std::nullopt;
    const NodeSigns signs{.does_its_service_page = paged_.contains(found->first),
                          .is_proved = is_proved(row.id, name),
                          .rate = rate_of_node(facts_, tier, name, just_down, reported)};
    const auto before = std::exchange(node.fault, next(node.fault, signs));
    const bool has_ended = before == Intermittence::confirmed || signs.rate.is_explained;
    if (signs.does_its_service_page || (node.fault == Intermittence::none && has_ended))
        node.excused_until = facts_.now;

    // Before an entry point is blamed, the Brokers must get as many queries.
    const bool is_decided = signs.does_its_service_page ||
                            (before == Intermittence::confirmed && signs.rate.stays_high);
    if ((tier == Tier::router || tier == Tier::balancer) && !is_decided &&
        (node.fault == Intermittence::suspected || has_unexplained_errors(facts_, tier, name)))
        in_doubt_.push_back(rows::no_broker);
}

bool ServiceStates::is_proved_by_symptom(const Invariant& row, const ProviderGroups& groups) const {
    return !groups.empty() && std::ranges::any_of(row.symptoms, [&](InvariantId id) {
        return std::ranges::any_of(groups.front().nodes,
                                   [&](const std::string& node) { return is_proved(id, node); }) &&
               find(id)->pages_instead_of == row.id;
    });
}

bool ServiceStates::does_a_role_page(const Invariant& row) const {
    return cluster::tier_of_process(row.id.tier) == Tier::master &&
           std::ranges::any_of(recent_.services, [](const auto& one) {
               return cluster::tier_of_process(std::get<Tier>(one.first)) == Tier::master &&
                      one.second.fault == Intermittence::confirmed;
           });
}

std::set<Tier> ServiceStates::tiers_just_down() const {
    constexpr milliseconds others_recover_within = 15s;
    std::set<Tier> tiers;
    for (const auto& [key, service] : recent_.services) {
        if (service.was_down_within(others_recover_within, facts_.now))
            tiers.insert(std::get<Tier>(key));
    }
    return tiers;
}

}  // namespace druidwatch::invariants
