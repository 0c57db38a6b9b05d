#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "cli/audit/rules.hpp"
#include "invariants/data/segments.hpp"
#include "invariants/masters/role_evidence.hpp"

namespace druidwatch::cli::auditing {

bool has_routers(const AuditInput& input) {
    return input.druid() && !input.druid()->routers.empty();
}

Outcome routers_forward(const AuditInput& input) {
    cluster::EvidenceList evidence;
    std::vector<std::string> closed;
    std::vector<std::string> unreported;
    for (const auto& router : input.druid()->routers) {
        bool tells = true;
        bool refuses = false;
        for (const auto role : cluster::both_roles) {
            const auto& history = router.routed_leader[static_cast<std::size_t>(role)];
            const auto* failure = history.failure(input.now);
            refuses = refuses || (failure && failure->reason == Reason::not_allowed);
            tells = tells && history.current(input.now);
            analysis::add_evidence(evidence, router.node, history, [role](bool leads) {
                return fmt::format("{} a leading {}", leads ? "forwards to" : "finds no",
                                   display_name(role));
            });
        }
        if (refuses) {
            closed.push_back(router.node);
        } else if (!tells) {
            unreported.push_back(router.node);
        }
    }
    if (!closed.empty()) {
        return broken(
            fmt::format("{} forwards no requests to masters.", analysis::enumerate(closed)),
            std::move(evidence));
    }
    auto outcome = unreported.empty()
                       ? kept("Every Router forwards requests to both.", std::move(evidence))
                       : unknown(fmt::format("It is not known whether {} forwards requests.",
                                             analysis::enumerate(unreported)),
                                 std::move(evidence));
    return by_catalog(input, {{Tier::router, "NodeDown"}, {Tier::router, "NoLeaderRoute"}},
                      std::move(outcome));
}

Outcome has_historicals(const AuditInput& input) {
    cluster::EvidenceList evidence;
    std::vector<std::string> found;
    for (const auto& one : input.answers.processes) {
        const auto& kinds = one.process.kinds;
        if (std::ranges::find(kinds, "HISTORICAL") == kinds.end()) continue;
        found.push_back(one.process.node);
        evidence.push_back(
            analysis::said(one.process.node, one.version,
                           one.version.answer ? "version " + *one.version.answer : std::string{}));
    }
    if (!found.empty()) {
        return kept(fmt::format("Announced: {}.", analysis::enumerate_some(found)),
                    std::move(evidence));
    }
    const auto& zookeeper = input.view().zookeeper;
    const auto* announced = zookeeper ? zookeeper->announcements.evidence(input.now) : nullptr;
    if (!announced || !announced->answer)
        return unknown("It is not known which Historicals there are.");
    return broken("No Historical is announced.",
                  {analysis::said(announced->answer->read_through, *announced,
                                  fmt::format("{} announcements, but no Historical",
                                              announced->answer->processes.size()))});
}

bool may_have_data(const AuditInput& input) {
    const auto* druid = input.druid();
    return druid && druid->has(cluster::Role::coordinator) &&
           (!druid->data->counted_at || invariants::data::has_data(*druid));
}

Outcome segments_are_available(const AuditInput& input) {
    return by_catalog(
        input,
        {{Tier::historical, "SegmentsUnavailable"}, {Tier::coordinator, "SegmentsUnavailable"}},
        kept("The Coordinator counts no unavailable segment.", {}));
}

Outcome segments_have_replicas(const AuditInput& input) {
    std::vector<std::string> tiers;
    for (const auto& tier : invariants::data::data_tiers({input.view(), input.now})) {
        if (tier.headroom >= 0)
            tiers.push_back(fmt::format("{} of {} in {}", *tier.headroom, tier.serving, tier.name));
    }
    return by_catalog(input, {{Tier::historical, "SegmentsUnderReplicated"}},
                      kept(tiers.empty() ? "No available segment lacks a replica."
                                         : fmt::format("Historicals that may fail: {}.",
                                                       analysis::enumerate(tiers)),
                           {}));
}

}  // namespace druidwatch::cli::auditing
