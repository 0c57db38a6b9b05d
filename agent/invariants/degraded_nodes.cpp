#include "invariants/degraded_nodes.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/paths/to_data_servers.hpp"
#include "analysis/queries/slow_nodes.hpp"

namespace druidwatch::invariants {
namespace {

/// A name that the agent can't look up says nothing about the process.
bool is_connection_not_taken(const cluster::Observation<bool>& seen) {
    if (seen.answer) return false;
    const auto reason = seen.answer.error().reason;
    return reason == Reason::timed_out || reason == Reason::refused || is_disconnect(reason);
}

template <class Node>
bool refuses_new_connections(const Node& node, Monotonic now) {
    const auto tries = node.new_connection.observations();
    if (!node.new_connection.failure(now) ||
        tries.size() < cluster::checks::new_connection<Node>.answers_kept ||
        !std::ranges::all_of(tries, is_connection_not_taken))
        return false;
    const auto since = tries.back().asked.mono;
    const auto& kept_one = *liveness_checks(node).front();
    return kept_one.current(now) && !has_paused_since(since, kept_one) &&
           kept_one.timeline().since_restart().contains(since);
}

template <class Node>
Verdict no_new_connections(const Node& node) {
    const auto& kept_one = *liveness_checks(node).front();
    return violated(fmt::format("{} answers on an open connection, but accepts no new one. New "
                                "clients wait or get an error.",
                                node.node),
                    {said(node.node, *node.new_connection.newest(), {}),
                     said(node.node, *kept_one.newest(), "open connection: answered")})
        .proved_by(node.new_connection)
        .of(node.node);
}

}  // namespace

Verdicts slow_nodes(const Facts& facts, Tier tier) {
    Verdicts verdicts;
    for (const auto& [node, times, of_others, is_slow] : late_nodes(facts, tier)) {
        auto verdict = holds();
        if (is_slow)
            verdict = violated(fmt::format("{} is slow: a small query takes {}. It usually takes "
                                           "{} there, and {} at the other nodes of this kind.",
                                           node, describe_query_time(times.median()),
                                           describe_query_time(times.usual()),
                                           describe_query_time(of_others)),
                               {})
                          .proved_at(times.last_added_at());
        verdicts.push_back(std::move(verdict).of(node));
    }
    return verdicts;
}

Verdicts processes_without_new_connections(const Facts& facts, Tier tier) {
    Verdicts verdicts;
    cluster::for_each_process_kind(facts.druid(),
                                   [&]<class Node>(const cluster::NodesOfKind<Node>& nodes) {
                                       if (Node::kind.tier != tier) return;
                                       for (const auto& node : nodes) {
                                           if (refuses_new_connections(node, facts.now))
                                               verdicts.push_back(no_new_connections(node));
                                       }
                                   });
    return verdicts;
}

}  // namespace druidwatch::invariants
