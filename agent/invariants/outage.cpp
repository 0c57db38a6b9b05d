#include "invariants/outage.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"

namespace druidwatch::invariants {
namespace {

// A Router takes its Brokers in turn. So one agent may get only errors and its peer only answers,
// until the session of a dead Broker ends. The alert still fires after this hold, because the peer
// may use another Router.
constexpr DisputedHold for_errors{.hold = 1min};
// If a Broker hangs, the peer's queries soon wait there, too. Neither agent learns more until the
// gate lets new queries pass, which takes three minutes (`QueryLimiter::max_wait`).
constexpr DisputedHold for_timeouts{.hold = 3min, .stays = true};

/// " m1:8081 has an expired certificate." Empty if no candidate with this status has a witness.
std::string witness_of(const Service& service, Status status) {
    for (const auto& one : service.candidates) {
        if (one.status == status && status != Status::answers && !one.witness.empty())
            return fmt::format(" {} {}.", one.node, one.witness);
    }
    return {};
}

cluster::EvidenceList evidence_of_service(const Service& service) {
    auto lines = service.evidence;
    for (const auto& one : service.candidates) {
        for (auto& line : one.evidence()) {
            if (std::ranges::count(service.evidence, line) == 0) lines.push_back(std::move(line));
        }
    }
    if (service.best_status() != Status::down) append(lines, service.users_fail);
    return lines;
}

/// A node that is only silent may be healthy.
std::vector<std::string> broken_candidates(const Service& service) {
    std::vector<std::string> nodes;
    for (const auto& one : service.candidates) {
        if (one.status >= Status::failing) nodes.emplace_back(one.node);
    }
    return nodes;
}

}  // namespace

Verdict outage(Service service, Monotonic now) {
    if (service.proof_of_work) return *std::move(service.proof_of_work);

    const auto best = service.best_status();
    Monotonic since{};
    for (const auto& one : service.candidates) since = std::max(since, one.since);
    const auto& says = service.says;
    auto evidence = evidence_of_service(service);
    const auto unclear = [&] {
        return unknown(says.unclear + witness_of(service, best), std::move(evidence))
            .ending_alert(service.ends_alert_if_unclear);
    };
    const auto pages_after = [&](milliseconds patience, std::string text) {
        if (now - since < patience) return unknown(std::move(text), std::move(evidence));
        return violated(std::move(text), std::move(evidence))
            .after(service.hold_without_proof)
            .blaming(broken_candidates(service));
    };

    if (service.is_explained_elsewhere) return unclear();
    if (best == Status::down)
        return {.state = State::violated,
                .text = says.down,
                .evidence = std::move(evidence),
                .hold = service.hold,
                .culprits = broken_candidates(service)};
    if (best == Status::failing)
        return pages_after(service.patience_if_failing, says.failing + witness_of(service, best));
    if (best <= Status::reached_by_peer) return unclear();
    if (!service.users_fail.empty()) {
        auto errors = pages_after(service.patience_if_failing, says.users_fail);
        errors.if_disputed = service.do_users_wait ? for_timeouts : for_errors;
        return errors;
    }
    if (best == Status::not_checked) return unclear();

    // Nothing shows that the service works, so this pages.
    auto silence = pages_after(
        service.patience_if_silent,
        fmt::format(
            "{} for {}. No witness shows why, so this agent's own network may be the cause.",
            says.silent, human(std::max(1s, std::chrono::floor<seconds>(now - since)))));
    silence.lacks_witness = true;
    return silence;
}

Status Service::best_status() const {
    auto best = may_have_unknown_nodes ? Status::not_checked : Status::down;
    for (const auto& one : candidates) best = std::min(best, one.status);
    return best;
}

}  // namespace druidwatch::invariants
