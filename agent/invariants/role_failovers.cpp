#include <fmt/format.h>

#include "invariants/role.hpp"
#include "invariants/role_words.hpp"

// The rows about how a role went from one node to another.

namespace druidwatch::invariants::role {

using cluster::ClusterView;

namespace {

constexpr std::ptrdiff_t changes_tolerated = 3;

/// How much of a failover may pass between two answers. Masters are asked every second, and an
/// answer may take two.
constexpr milliseconds between_answers = 5s;

cluster::EvidenceList evidence_of(const cluster::Failover& failover) {
    return {{failover.from, "isLeader: yes, for the last time", failover.last_proof_of_old.wall},
            {failover.to, "isLeader: yes, for the first time", failover.first_proof_of_new.wall}};
}

/// The last failover, if it is recent enough to be reported; else nullptr.
const cluster::Failover* last_failover(const ClusterView& view, Role role, Monotonic now) {
    const auto& failovers = view.druid->history_of(role).failovers;
    if (failovers.empty() || now - failovers.front().first_proof_of_new.mono > event_lasts) {
        return nullptr;
    }
    return &failovers.front();
}

}  // namespace

Verdict failed_over(const ClusterView& view, Role role, Monotonic now) {
    const auto* last = last_failover(view, role, now);
    if (!last) return holds();
    return violated(fmt::format(
                        "{} is the leading {} now. Before, it was {}. No leader was seen for {}.",
                        last->to, display_name(role), last->from, human(last->gap())),
                    evidence_of(*last))
        .from(last->first_proof_of_new);
}

/// Counts from the last proof of the old leader to the first proof of the new one. NoLeader counts
/// its budget in the same way. If the agent got no answer from one of the two masters for longer,
/// it does not know how long the failover took. Then only the time with answers counts.
Verdict failover_slow(const ClusterView& view, Role role, Monotonic now) {
    const auto* last = last_failover(view, role, now);
    if (!last) return holds();
    const auto between_proofs = last->first_proof_of_new.mono - last->last_proof_of_old.mono;
    const bool was_seen = between_proofs - last->proved_gap <= between_answers;
    const auto took = was_seen ? between_proofs : last->proved_gap;
    const auto budget = failover_budget(view);
    if (took <= budget) return holds();
    // `human` leaves out parts of a second, so both times may read the same.
    const auto how_long = human(took) == human(budget) ? "a little" : human(took) + ",";
    return violated(fmt::format("The failover of the {} from {} to {} took {}{} longer than {}.",
                                display_name(role), last->from, last->to,
                                was_seen ? "" : "at least ", how_long, human(budget)),
                    evidence_of(*last))
        .from(last->ended);
}

Verdict leader_flapping(const ClusterView& view, Role role, Monotonic now) {
    const auto lately = [&](const Instant& moment) { return now - moment.mono <= flapping_within; };
    const auto& failovers = view.druid->history_of(role).failovers;
    const auto leaders = std::ranges::count_if(
        failovers, [&](const auto& failover) { return lately(failover.first_proof_of_new); });
    const auto turns =
        view.zookeeper ? std::ranges::count_if(view.zookeeper->latch_of(role).turns, lately) : 0;
    if (std::max(leaders, turns) <= changes_tolerated) return holds();
    auto evidence = evidence_of_all(view, role);
    add_latch(evidence, view, role);
    auto last = leaders > 0 ? failovers.front().first_proof_of_new : Instant{};
    if (turns > 0) {
        const auto& last_turn = view.zookeeper->latch_of(role).turns.front();
        if (last_turn.mono > last.mono) last = last_turn;
    }
    return violated(fmt::format("Within {}, the leading {} changed {} times, and the first entry "
                                "in the latch changed {} times.",
                                human(flapping_within), display_name(role), leaders, turns),
                    evidence)
        .from(last);
}

}  // namespace druidwatch::invariants::role
