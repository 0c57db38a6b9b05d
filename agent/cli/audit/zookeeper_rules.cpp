#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/zookeeper/ensemble.hpp"
#include "cli/audit/rules.hpp"
#include "cluster/zookeeper/memberships.hpp"
#include "invariants/zookeeper/zookeeper_evidence.hpp"

namespace druidwatch::cli::auditing {
namespace {

namespace zookeeper = invariants::zookeeper;

constexpr std::string_view none_watched =
    "No ZooKeeper ensemble is configured, so druidwatch can't ask it.";

/// Whether ZooKeeper itself tells how many members vote. The number of configured members does not
/// prove it.
bool size_is_reported(const cluster::ZooKeeperView& view, Monotonic now) {
    if (compare_memberships(view, now).of_the_ensemble) return true;
    return std::ranges::any_of(view.members, [now](const auto& member) {
        const auto* state = member.state.current(now);
        return state && (state->quorum_size || state->mode == cluster::ServerMode::standalone);
    });
}

}  // namespace

bool druid_uses_zookeeper(const AuditInput& input) {
    if (input.view().zookeeper) return true;
    return std::ranges::none_of(input.answers.processes, [](const auto& one) {
        const auto& reported = one.properties.answer;
        return reported && !reported->discovery.empty() && reported->discovery != "curator";
    });
}

Outcome ensemble_of_three_or_five(const AuditInput& input) {
    const auto& view = input.view().zookeeper;
    if (!view) return unknown(std::string(none_watched));
    cluster::EvidenceList evidence;
    for (const auto& member : view->members) zookeeper::add_membership(evidence, member);
    if (!size_is_reported(*view, input.now)) {
        return unknown("No member reports the number of voters.", std::move(evidence));
    }
    const auto ensemble = analysis::assess(*view, input.now);
    return by_catalog(
        input, {{Tier::zookeeper, "EnsembleSizeUnsafe"}},
        kept(fmt::format("The ensemble has {} voters.", ensemble.quorum.voters().size()),
             std::move(evidence)));
}

Outcome every_member_serves(const AuditInput& input) {
    const auto& view = input.view().zookeeper;
    if (!view) return unknown(std::string(none_watched));
    cluster::EvidenceList evidence;
    for (const auto& member : view->members) {
        zookeeper::add_session(evidence, member);
        zookeeper::add_state(evidence, member);
    }
    return by_catalog(input,
                      {{Tier::zookeeper, "QuorumLost"},
                       {Tier::zookeeper, "QuorumAtRisk"},
                       {Tier::zookeeper, "MemberDown"},
                       {Tier::zookeeper, "MemberNotServing"},
                       {Tier::zookeeper, "MemberForeign"},
                       {Tier::zookeeper, "MemberRemoved"},
                       {Tier::zookeeper, "SessionUnusable"}},
                      kept("All members serve.", std::move(evidence)));
}

}  // namespace druidwatch::cli::auditing
