#include <algorithm>

#include <fmt/format.h>

#include "analysis/metadata/databases.hpp"
#include "analysis/metadata/failover_manager.hpp"
#include "invariants/metadata/metadata.hpp"

namespace druidwatch::invariants::metadata {

// Whether Druid's address leads to the primary.

namespace {

using cluster::DatabaseNode;
using cluster::DatabaseState;
using cluster::EvidenceList;
using cluster::MetadataView;
using cluster::ProbeStatus;

/// Whether the server behind the endpoint takes Druid's writes. A member that has left Group
/// Replication may accept writes for itself alone. Only the node itself is asked for its group.
bool takes_writes(const MetadataView& view, const DatabaseState& led_to, Monotonic now) {
    return led_to.writable && std::ranges::none_of(view.nodes, [&](const DatabaseNode& node) {
               const auto* state = node.state.current(now);
               return state && state->group && !state->writable && is_same_server(led_to, *state);
           });
}

/// Whether the server behind the endpoint is in the primary's group, and all members may write.
bool is_one_of_several_primaries(const DatabaseState& led_to, const DatabaseState& primary) {
    return primary.group && primary.group->multi_primary && led_to.lineage == primary.lineage;
}

bool has_the_data_of(const DatabaseState& a, const DatabaseState& b) {
    return is_same_server(a, b) || (!a.lineage.empty() && a.lineage == b.lineage);
}

/// Whether the name from Druid's connectURI may lead Druid to another server than the agent. Name
/// servers may answer differently on the two hosts. So the agent trusts the name only if it is that
/// of a watched node, or if it led to one when it last led anywhere.
bool may_be_another_server_for_druid(const MetadataView& view, const DatabaseNode& endpoint) {
    const auto host = parse_endpoint(endpoint.node);
    if (!view.endpoint->reported_by_druid || !host || is_numeric(host->host)) return false;
    if (is_loopback(host->host)) return false;  // Druid runs on the agent's host, too
    const auto* last = endpoint.state.last_answer();
    return std::ranges::none_of(view.nodes, [&](const DatabaseNode& node) {
        const auto* reported = node.state.last_answer();
        return node.node == endpoint.node ||
               (last && reported && has_the_data_of(*last->answer, *reported->answer));
    });
}

/// Whether Druid may still write through sessions that it has, although its address accepts no new
/// ones from the agent. A full server keeps its sessions. PgBouncer refuses a user for a while
/// after its own login for this user has failed, and says nothing about Druid's user.
bool druid_may_keep_its_sessions(const MetadataView& view, const DatabaseNode& endpoint,
                                 Monotonic now) {
    const auto* refusal = endpoint.state.failure(now);
    if (!refusal) return false;
    const bool is_full = refusal->reason == Reason::exhausted;
    if (!is_full && refusal->reason != Reason::starting_up) return false;
    return std::ranges::any_of(view.nodes, [&](const DatabaseNode& node) {
        const auto* failure = node.state.failure(now);
        const bool runs =
            node.state.current(now) || (failure && failure->reason == Reason::exhausted);
        const auto* reported = node.state.last_answer();
        return runs && reported && reported->answer->writable &&
               reported->answer->druid_sessions != 0;
    });
}

/// Which server answers at each host of the endpoint, and at each node.
EvidenceList evidence_of_servers(const MetadataView& view, Monotonic now) {
    EvidenceList evidence;
    const auto add = [&](const DatabaseNode& node) {
        const auto* state = node.state.current(now);
        auto lines = state ? evidence_from(node, "server " + state->identity) : evidence_from(node);
        std::ranges::move(lines, std::back_inserter(evidence));
    };
    std::ranges::for_each(view.endpoint->hosts, add);
    std::ranges::for_each(view.nodes, add);
    return evidence;
}

Verdict evaluate_endpoint(const Facts& facts) {
    const auto& view = facts.store();
    const auto now = facts.now;
    const auto& endpoint = host_of_druid(facts);
    if (may_be_another_server_for_druid(view, endpoint)) {
        return unknown(
            fmt::format("On the agent's host, {} does not lead to a node of the metadata "
                        "store. Druid may reach another server by this name.",
                        endpoint.node),
            evidence_of_servers(view, now));
    }
    const auto* state = endpoint.state.current(now);
    const auto* primary = view.primary(now);
    const bool is_primary =
        state && primary && is_same_server(*state, *primary->state.current(now));
    if (state && !takes_writes(view, *state, now) && !is_primary) {
        return violated(fmt::format("Druid connects to {}, which is not writable.", endpoint.node),
                        evidence_of_servers(view, now));
    }
    const auto& first = view.endpoint->hosts.front();
    if (state && &endpoint != &first &&
        view.endpoint->choice == cluster::HostChoice::writes_only_on_first) {
        return violated(
            fmt::format("Druid's driver can't connect to {}. It uses {} instead, where it can only "
                        "read. Set failOverReadOnly=false in its connectURI.",
                        first.node, endpoint.node),
            evidence_of_servers(view, now));
    }
    if (state && primary && !is_primary &&
        !is_one_of_several_primaries(*state, *primary->state.current(now))) {
        return violated(
            fmt::format("Druid connects to {}, which is writable but is not the primary {}.",
                        endpoint.node, primary->node),
            evidence_of_servers(view, now));
    }
    if (state && (primary || view.nodes.empty())) return holds();
    if (state) {
        return unknown(
            "Druid's database address is writable, but it is not known which node is the primary.",
            evidence_of_servers(view, now));
    }
    if (druid_may_keep_its_sessions(view, endpoint, now)) {
        return unknown(
            fmt::format("{} accepts no new session of the agent, but Druid may still use "
                        "those that it has.",
                        endpoint.node),
            evidence_of_servers(view, now));
    }
    const auto reached = probe_status(endpoint.state, now);
    if (reached == ProbeStatus::down || reached == ProbeStatus::rejected) {
        return violated(
            fmt::format("Druid connects to {}, which accepts no connection.", endpoint.node),
            evidence_of_servers(view, now));
    }
    // If there is no primary, the endpoint cannot lead to one. This must be said although the
    // endpoint is silent: a proxy that looks for a dead server may not answer for a while (HAProxy
    // retries for 3 s).
    if (no_primary(facts).state == State::violated) {
        return violated(
            fmt::format("Druid connects to {}, but there is no primary that it could lead to.",
                        endpoint.node),
            evidence_of_servers(view, now));
    }
    return unknown(fmt::format("The agent gets no answer from {}, but Druid may.", endpoint.node),
                   evidence_of_servers(view, now));
}

}  // namespace

Verdict endpoint_not_primary(const Facts& facts) {
    auto verdict = evaluate_endpoint(facts);
    // Without a primary, nothing may be wrong with the address.
    if (verdict.state == State::violated && facts.store().primary(facts.now))
        verdict.culprits = {host_of_druid(facts).node};
    return unless_switching_over(std::move(verdict), facts.store(), facts.now);
}

void note_end_of_outage(MetadataView& view, const Facts& facts) {
    const auto now = facts.now;
    if (view.failovers.empty() || !view.endpoint) return;
    auto& failover = view.failovers.front();
    // For some seconds, a proxy may send connections to both the old and the new primary.
    if (failover.endpoint_followed && now - failover.endpoint_followed->mono > usual_switchover)
        return;
    const auto state = evaluate_endpoint(facts).state;
    if (state == State::violated && view.primary(now)) failover.endpoint_followed.reset();
    if (state != State::holds || failover.endpoint_followed) return;
    const auto& seen = *host_of_druid(facts).state.newest();
    if (seen.answer->writable)
        failover.endpoint_followed =
            std::ranges::max(seen.answered, failover.first_proof_of_new, {}, &Instant::mono);
}

}  // namespace druidwatch::invariants::metadata
