#include "invariants/metadata/metadata.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/metadata/databases.hpp"
#include "analysis/metadata/failover_manager.hpp"
#include "analysis/standbys.hpp"
#include "base/endpoint.hpp"

// The rows about the metadata store as a whole. Those about one node are in node_rules.cpp.

namespace druidwatch::invariants::metadata {
namespace {

using cluster::Claims;
using cluster::DatabaseNode;
using cluster::DatabaseState;
using cluster::EvidenceList;
using cluster::MetadataView;

const DatabaseState* last_of(const MetadataView& view, const std::string& name) {
    const auto node = std::ranges::find(view.nodes, name, &DatabaseNode::node);
    const auto* answer = node == view.nodes.end() ? nullptr : node->state.last_answer();
    return answer ? &*answer->answer : nullptr;
}

/// Whether two writable nodes are two primaries of one database. They are not if they are one
/// server with two names, if they have different data, or if their group lets all members write.
bool are_two(const DatabaseState& a, const DatabaseState& b) {
    // MySQL has a lineage only in a group, but PostgreSQL always has one, and may not show it.
    const bool is_unreported =
        a.product == cluster::Product::postgresql && (a.lineage.empty() || b.lineage.empty());
    if (is_same_server(a, b) || (!is_unreported && a.lineage != b.lineage)) return false;
    return !a.group || !b.group || !a.group->multi_primary || a.group->view != b.group->view;
}

/// Why a writable node may be no primary of this store; empty if it is one. A server of MySQL or
/// MariaDB that hides its replication may be a replica, because replicas accept writes by default.
/// A server of PostgreSQL that hides the identity of its data may have another database.
std::string why_no_primary(const DatabaseState& state) {
    if (state.product != cluster::Product::postgresql) return state.hidden;
    if (!state.lineage.empty()) return {};
    return state.hidden.empty() ? "it does not tell its system identifier" : state.hidden;
}

/// The claims to be writable of `node`, and of the nodes that would be a second primary beside it.
Claims claims_beside(const MetadataView& view, const DatabaseNode& node,
                     const DatabaseState& state) {
    Claims claims;
    for (const auto& claim : view.writable) {
        const auto* other = last_of(view, claim.node);
        if (claim.node == node.node || (other && are_two(state, *other))) claims.push_back(claim);
    }
    return claims;
}

/// "pg2 is the primary now. Before, it was pg1."
std::string change_of_primary(const MetadataView& view, const cluster::DatabaseFailover& failover) {
    if (failover.from != failover.to) {
        return fmt::format("{} is the primary now. Before, it was {}.", failover.to, failover.from);
    }
    if (view.has_standby_at_provider())
        return fmt::format(
            "{} is writable again, probably after a failover or a restart by its provider.",
            failover.to);
    return fmt::format("A standby was promoted, and is now the primary at {}.", failover.to);
}

/// How long the outage was for Druid, as a sentence.
std::string outage_of_druid(const MetadataView& view, const cluster::DatabaseFailover& failover) {
    if (const auto& followed = failover.endpoint_followed) {
        return fmt::format("Druid's address led to the new primary after at most {}.",
                           human(followed->mono - failover.last_proof_of_old.mono));
    }
    return view.endpoint ? "Druid's address has not led the agent to the new primary yet, so the "
                           "outage may go on."
                         : "It is not known when Druid reached the new primary.";
}

std::optional<Verdict> commits_wait_at(const DatabaseNode& primary, const DatabaseState& state) {
    const auto& synchronous = *state.synchronous;
    const bool nobody = synchronous.acknowledging == 0;
    if (synchronous.waiting == 0 || (!nobody && !synchronous.wait_is_long())) return {};
    auto fact = fmt::format("{} commits wait", synchronous.waiting);
    if (const auto wait = synchronous.longest_wait) {
        fact += fmt::format(", the longest for {:.0f} s", *wait);
    }
    if (const auto standbys = synchronous.acknowledging) {
        fact += fmt::format("; {} standbys could acknowledge", *standbys);
    }
    return violated(
        fmt::format("{} commits wait at {} for a synchronous standby{}.", synchronous.waiting,
                    primary.node, nobody ? ", but there is none" : ""),
        evidence_from(primary, fact));
}

/// The standbys and members of a group that refuse connections.
std::vector<std::string> stopped_followers(const MetadataView& view, Monotonic now) {
    std::vector<std::string> names;
    for (const auto& node : view.nodes) {
        const auto* before = node.state.last_answer();
        if (probe_status(node.state, now) == cluster::ProbeStatus::down && before &&
            (before->answer->standby || before->answer->group))
            names.push_back(node.node);
    }
    return names;
}

/// Whether the node does not answer now, and was neither a standby nor a member of a group before.
bool was_no_standby(const DatabaseNode& node, Monotonic now) {
    const auto* before = node.state.last_answer();
    return node.state.failure(now) && before && !before->answer->standby && !before->answer->group;
}

/// Whether a node that the agent can't ask may have become a standby: it is not known to be down,
/// and the primary streams to a client that the agent does not know.
bool may_follow_unseen(const Facts& facts, const DatabaseNode& node) {
    const auto* primary = facts.store().primary(facts.now);
    return primary && !facts.is_down(node) &&
           !streams_only_to_known(facts.store(), *primary->state.current(facts.now), facts.now);
}

/// Whether a standby has stopped streaming only because the primary is gone. An agent that has
/// started after the primary's end knows no other reason, and assumes this one.
bool has_only_lost_its_primary(const Facts& facts, const DatabaseNode& node) {
    constexpr milliseconds answers_differ_by = 15s;
    const auto* state = node.state.current(facts.now);
    const auto& loss = facts.store().interruption;
    return state && state->standby && !state->channels.empty() && !is_streaming(*state) &&
           !needs_no_receiver(*state) &&
           std::ranges::none_of(state->channels, &cluster::Channel::is_stopped) &&
           (!loss || node.received_at >= loss->since - answers_differ_by) &&
           is_primary_missing(facts);
}

}  // namespace

Verdict split_brain(const Facts& facts) {
    const auto& view = facts.store();
    const auto now = facts.now;
    std::vector<const DatabaseNode*> writable;
    bool everyone_answered = true;
    for (const auto& node : view.nodes) {
        const auto* state = node.state.current(now);
        if (state && state->writable) writable.push_back(&node);
        if (!state && !facts.is_down(node)) everyone_answered = false;
    }
    const auto still = [&](const std::string& name) {
        return std::ranges::find(writable, name, &DatabaseNode::node) != writable.end();
    };
    bool in_doubt = false;
    for (const auto* node : writable) {
        const auto& state = *node->state.current(now);
        for (const auto* other : writable) {
            in_doubt |= other != node && are_two(state, *other->state.current(now));
        }
        const auto overlap =
            writable.size() > 1 ? proven_overlap(claims_beside(view, *node, state)) : std::nullopt;
        if (!overlap || !still(overlap->first.node) || !still(overlap->other.node)) continue;
        for (const auto* one : writable) {
            const auto& its = *one->state.current(now);
            const bool claims =
                one->node == overlap->first.node || one->node == overlap->other.node;
            if (claims && is_streaming(its) && !its.group) {
                return unknown(fmt::format("{} is writable and replicates from another server. It "
                                           "is not known which server Druid uses: {}",
                                           one->node, its.hidden_sessions),
                               evidence_from_all(view));
            }
            const auto why = why_no_primary(its);
            if (!claims || why.empty()) continue;
            return unknown(fmt::format("{} is writable, but it does not show whether it is a "
                                       "primary of this database: {}",
                                       one->node, why),
                           evidence_from_all(view));
        }
        EvidenceList evidence;
        for (const auto& claim : {overlap->first, overlap->other, overlap->again}) {
            evidence.push_back({claim.node, "writable", claim.answered.wall});
        }
        for (const auto* primary : writable) {
            if (primary->node != overlap->first.node && primary->node != overlap->other.node) {
                continue;
            }
            std::ranges::move(evidence_with_identity(*primary, now), std::back_inserter(evidence));
        }
        return violated(
                   fmt::format("{} and {} are writable primaries of the same database at once.",
                               overlap->first.node, overlap->other.node),
                   evidence)
            .after(state.group ? longest_disagreement : 0ms);
    }
    if (in_doubt) {
        return unknown(
            "Two nodes said that they are writable. The next answers will show whether both still "
            "are.",
            evidence_from_all(view));
    }
    const auto paused = std::ranges::find_if(view.nodes, [&](const DatabaseNode& node) {
        const auto* state = node.state.current(now);
        return state && may_be_promoted(*state);
    });
    if (!writable.empty() && paused != view.nodes.end()) {
        return unknown(fmt::format("{} accepts writes, and its replication is stopped. It is not "
                                   "known whether it was promoted.",
                                   paused->node),
                       evidence_from_all(view));
    }
    return everyone_answered ? holds()
                             : unknown("Not every node answered.", evidence_from_all(view));
}

Verdict no_failover_candidate(const Facts& facts) {
    const auto& view = facts.store();
    std::vector<std::string> reasons;
    std::vector<std::string> unclear;
    bool does_manager_object = false;
    std::string why_unclear;
    std::vector<std::string> lost;
    for (const auto& node : view.nodes) {
        const auto readiness = readiness_of(facts, node);
        if (readiness == Readiness::ready) return holds();
        if (readiness == Readiness::leads) continue;
        if (was_no_standby(node, facts.now) && !may_follow_unseen(facts, node)) {
            lost.push_back(node.node);
            continue;
        }
        if (node.state.current(facts.now)) {
            const auto objections = objections_of_manager(facts, node);
            does_manager_object |= objections && !objections->empty();
            if (!objections) why_unclear = ": " + objections.error();
        }
        if (readiness == Readiness::unclear) {
            unclear.push_back(node.node);
            continue;
        }
        const auto obstacles = obstacles_to_promotion(facts, node);
        if (obstacles->size() == 1 && has_only_lost_its_primary(facts, node)) {
            return unknown(fmt::format("The primary is missing, so it is not known which commits "
                                       "{} lacks. Nothing else speaks against its promotion.",
                                       node.node),
                           evidence_from_all(view));
        }
        reasons.push_back(fmt::format("{} {}", node.node, enumerate(*obstacles)));
    }
    if (!unclear.empty()) {
        return unknown(fmt::format("It is not known whether {} can be promoted{}.",
                                   enumerate(unclear), why_unclear),
                       evidence_from_all(view));
    }
    if (reasons.empty() && !lost.empty()) {
        return violated(fmt::format("{} {} not answer, and no other node is a standby.",
                                    enumerate(lost), lost.size() == 1 ? "does" : "do"),
                        evidence_from_all(view));
    }
    if (reasons.empty()) {
        if (auto others = unwatched_standbys(view, facts.now))
            return unknown("The primary has standbys that are not watched.", {*std::move(others)});
        std::string text = "No node is a standby, so the metadata store can't fail over.";
        if (view.nodes.size() == 1) {
            text +=
                " If your provider keeps a standby behind this address, write `failover_manager: "
                "provider`.";
        }
        return violated(std::move(text), evidence_from_all(view));
    }
    return violated(fmt::format("No standby {}: {}.",
                                does_manager_object ? "would be promoted now"
                                                    : "can be promoted now without data loss",
                                fmt::join(reasons, "; ")),
                    evidence_from_all(view));
}

Verdict commits_stalled(const MetadataView& view, Monotonic now) {
    bool a_group_decides = false;
    bool grouped = false;
    const DatabaseNode* unseen = nullptr;
    for (const auto& node : view.nodes) {
        const auto* state = node.state.current(now);
        if (!state) continue;
        grouped |= state->group.has_value();
        a_group_decides |= state->group && state->group->quorum;
        if (node.commits_are_stopped()) {
            const auto so_long = human(node.flow_stopped_for);
            return violated(
                fmt::format("Flow control has stopped all commits of the Galera cluster "
                            "for {}: a member does not apply them.",
                            so_long),
                evidence_from(node, "commits stopped for " + so_long));
        }
        if (!state->writable || !state->synchronous) continue;
        if (hides_commits(*state)) unseen = &node;
        if (auto waiting = commits_wait_at(node, *state))
            return std::move(*waiting).blaming(stopped_followers(view, now));
    }
    if (grouped && !a_group_decides) {
        return violated("The group of the metadata store has no quorum, so it can't commit.",
                        evidence_from_all(view))
            .blaming(stopped_followers(view, now));
    }
    if (!view.primary(now))
        return unknown("It is not known whether commits wait, because no primary answers.");
    if (unseen) {
        return unknown(fmt::format("It is not known whether commits wait at {}: {}.", unseen->node,
                                   unseen->state.current(now)->hidden),
                       evidence_from(*unseen));
    }
    return holds();
}

Verdict failed_over(const MetadataView& view, Monotonic now) {
    if (view.failovers.empty() && view.writable.empty())
        return unknown("No database node has answered yet.").ending_alert();
    if (view.failovers.empty()) return holds();
    const auto& last = view.failovers.front();
    if (now - last.first_proof_of_new.mono > event_lasts) return holds();
    return violated(fmt::format("{} No primary was seen for {}; {}. {}",
                                change_of_primary(view, last), human(last.gap()),
                                cluster::describe_loss(last.lost_bytes, last.lost_transactions),
                                outage_of_druid(view, last)),
                    {{last.from, "writable, for the last time", last.last_proof_of_old.wall},
                     {last.to, "writable, for the first time", last.first_proof_of_new.wall}})
        .from(last.first_proof_of_new);
}

}  // namespace druidwatch::invariants::metadata
