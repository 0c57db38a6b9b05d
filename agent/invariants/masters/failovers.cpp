#include <fmt/format.h>
#include <fmt/ranges.h>

#include "invariants/masters/role.hpp"
#include "invariants/masters/role_evidence.hpp"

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

/// Whether the master says that it leads, while another master or the latch says something else.
bool is_disputed(const ClusterView& view, Role role, const cluster::Failover& failover,
                 Monotonic now) {
    const auto claimants = view.druid->claimants(role, now);
    const auto it = std::ranges::find(claimants, failover.to, &cluster::Master::node);
    if (it == claimants.end()) return false;
    const auto place = place_in_latch(view, role, **it, now);
    if (place == LatchPlace::first) return false;
    const bool is_against_latch =
        (place == LatchPlace::absent || place == LatchPlace::waits) &&
        latch_of(view, role)->current(now, cluster::Epoch(failover.first_proof_of_new.mono));
    return claimants.size() > 1 || is_against_latch;
}

/// A leader gives up its role when its ZooKeeper member ends (seen with Druid 33). So a rolling
/// restart may cause one election for each member. A member that ends again and again counts once.
std::ptrdiff_t members_that_ended(const ClusterView& view, Monotonic since) {
    if (!view.zookeeper) return 0;
    return std::ranges::count_if(view.zookeeper->members, [&](const auto& member) {
        return !member.new_session.timeline().since_restart().contains(since);
    });
}

}  // namespace

Verdict failed_over(const ClusterView& view, Role role, Monotonic now) {
    const auto* last = last_failover(view, role, now);
    if (!last) return holds_if_any_answered(view, role);
    const auto change =
        is_disputed(view, role, *last, now)
            ? fmt::format(
                  "{} says that it has taken over as {} from {}, but it may be a false leader.",
                  last->to, display_name(role), last->from)
            : fmt::format("{} is the leading {} now. Before, it was {}.", last->to,
                          display_name(role), last->from);
    return violated(fmt::format("{} No leader was seen for {}.", change, human(last->gap())),
                    evidence_of(*last))
        .from(last->first_proof_of_new);
}

/// Counts from the last proof of the old leader to the first proof of the new one. NoLeader counts
/// its budget in the same way. If the agent got no answer from one of the two masters for longer,
/// it does not know how long the failover took. Then only the time with answers counts.
Verdict failover_slow(const ClusterView& view, Role role, Monotonic now) {
    const auto* last = last_failover(view, role, now);
    if (!last) return holds_if_any_answered(view, role);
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
    const auto tolerated = changes_tolerated + members_that_ended(view, now - flapping_within);
    if (std::max(leaders, turns) <= tolerated) return holds_if_any_answered(view, role);
    auto evidence = evidence_of_all(view, role);
    add_latch(evidence, view, role);
    auto last = leaders > 0 ? failovers.front().first_proof_of_new : Instant{};
    if (turns > 0) {
        const auto& last_turn = view.zookeeper->latch_of(role).turns.front();
        if (last_turn.mono > last.mono) last = last_turn;
    }
    std::vector<std::string> changes;
    if (leaders > 0)
        changes.push_back(
            fmt::format("the leading {} changed {} times", display_name(role), leaders));
    if (view.zookeeper)
        changes.push_back(fmt::format("the first entry in the latch changed {} times", turns));
    return violated(fmt::format("Within {}, {}.{}", human(flapping_within),
                                fmt::join(changes, ", and "), failed_starts(view, role, now)),
                    evidence)
        .from(last);
}

std::string failed_starts(const ClusterView& view, Role role, Monotonic now) {
    // The first turn is a normal failover. The second one may be the end of an old session.
    constexpr std::ptrdiff_t turns_that_prove = 3;
    if (!view.zookeeper || view.druid->is_led(role, now)) return {};
    const auto& last_proof = view.druid->history_of(role).last_proof;
    const auto since =
        std::max(now - flapping_within, last_proof ? last_proof->answered.mono : Monotonic::min());
    const auto turns =
        std::ranges::count_if(view.zookeeper->latch_of(role).turns,
                              [&](const Instant& turn) { return turn.mono > since; });
    // A master that the agent does not reach may have led meanwhile.
    const bool was_any_silent = std::ranges::any_of(view.druid->masters, [&](const auto& master) {
        return master.role(role) &&
               !master.role(role)->leads.timeline().since_silence().contains(since);
    });
    if (turns < turns_that_prove || was_any_silent) return {};
    return fmt::format(
        " {}s win the election and fail to start, again and again. Look for `becomeLeader() "
        "failed` in their log.",
        display_name(role));
}

}  // namespace druidwatch::invariants::role
