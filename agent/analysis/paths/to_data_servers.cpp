#include "analysis/paths/to_data_servers.hpp"

#include "analysis/evidence_lines.hpp"
#include "analysis/historicals.hpp"
#include "analysis/masters/leader_routes.hpp"

namespace druidwatch::analysis {

using cluster::Epoch;
using cluster::FailedTries;
using cluster::Historical;
using cluster::QueryLog;
using cluster::TriesOf;
using cluster::Try;

namespace {

/// Whether the Historical's direct queries have changed from an error to success after `time`. A
/// timeout is no error here.
bool was_repaired_after(Monotonic time, std::span<const Try> direct) {
    return std::ranges::adjacent_find(direct, [&](const Try& one, const Try& next) {
               return one.outcome == Try::Outcome::fails && next.outcome <= Try::Outcome::wrong &&
                      next.asked.mono > time;
           }) != direct.end();
}

/// Segments move, and even a busy Historical says at once that it lacks a segment. So only a query
/// that has found its segment counts.
bool has_read_segment_since(Monotonic time, const Historical& node, std::span<const Try> direct) {
    const auto* last = node.sample_queries.last_answer();
    if (direct.empty())
        return last->asked.mono >= time &&
               std::ranges::count(last->answer->queries, cluster::SampleQuery::Outcome::answered,
                                  &cluster::SampleQuery::outcome) > 0;
    return std::ranges::any_of(
        direct, [&](const Try& one) { return !one.has_failed() && one.asked.mono >= time; });
}

/// Whether the agent's direct requests fail now, for more than a peak of load.
bool fails_directly(const Facts& facts, const Historical& node) {
    const auto* is_ready = node.ready.current(facts.now);
    const auto* failed = failed_direct_query(node, facts.now);
    return facts.status_of(node).status >= Status::silent || (is_ready && !*is_ready) ||
           (failed && failed->outcome == cluster::SampleQuery::Outcome::fails);
}

bool was_busy_lately(const Historical& node, Monotonic now) {
    return node.was_busy_at > now - 1min;
}

cluster::EvidenceList evidence_of_server(const Facts& facts, const Historical& node) {
    return node.ready.current(facts.now) ? evidence_of_direct_query(node)
                                         : facts.status_of(node).evidence();
}

/// Whether masters or Routers answer, but show no leader of any role. Then ZooKeeper may have no
/// quorum, and without a quorum it ends no session.
bool do_elections_fail(const Facts& facts) {
    bool lacks_leader = std::ranges::any_of(facts.druid().masters, [&](const auto& master) {
        return facts.status_of(master).status == Status::answers;
    });
    for (const auto role : cluster::both_roles) {
        if (facts.druid().is_led(role, facts.now) ||
            reached_leader_since(facts.view, role, Epoch(), facts.now))
            return false;
        // A Router also fails if the watched masters are lost.
        lacks_leader |=
            !facts.druid().has(role) && !none_reaches_leader(facts.view, role, facts.now).empty();
    }
    return lacks_leader;
}

/// When the announcement of this Historical has ended; nullopt if Brokers may still use it.
std::optional<Monotonic> end_of_announcement(const Facts& facts, const Historical& node) {
    const auto& druid = facts.druid();
    // DNS drops the pod of a lost worker, but Druid goes on using that pod.
    const bool is_only_in_dns = !facts.view.zookeeper && node.service.empty();
    // With a static file, the time is not known.
    if (facts.has_left(node) && !is_only_in_dns)
        return node.unannounced_since.value_or(facts.now - 15s);
    const bool has_list =
        facts.view.zookeeper || druid.is_led(cluster::Role::coordinator, facts.now);
    const auto silent_since = node.ready.failing_since();
    if (has_list || !silent_since || node.ready.timeline().was_accepted_while_silent() ||
        druid.discovery_type() == "k8s" || do_elections_fail(facts))
        return {};
    const auto session_ends = *silent_since + session_timeout(facts.view);
    return session_ends <= facts.now ? std::optional(session_ends) : std::nullopt;
}

/// Whether a query has gone on hanging while this Historical restarted on a host that answers. The
/// end of a process closes its connections, so the query waits for something else, such as a cut.
bool outlasts_restart(const FailedTries& failed, const Historical& node, Monotonic now) {
    constexpr milliseconds restarts_within = 30s;
    const auto& timeline = node.ready.timeline();
    const bool still_hangs = failed.last->has_timed_out() && now - failed.last->answered.mono < 15s;
    return still_hangs && timeline.since_silence().contains(failed.since.mono) &&
           !timeline.since_restart().contains(failed.last->asked.mono) &&
           now - timeline.failing_since().value_or(now) < restarts_within;
}

/// Since this data server has last left the cluster or come back.
Epoch since_change(const Facts& facts, const std::string& name) {
    const auto& servers = facts.druid().data->servers;
    const auto server = servers.find(name);
    const auto listed =
        server == servers.end() ? Epoch() : Epoch(server->second.listing_changed_at);
    const auto* node = historical_called(facts.druid(), name);
    if (!node) return listed;
    // A Broker that still uses the node fails new queries.
    return listed & Epoch(end_of_announcement(facts, *node)) &
           node->ready.timeline().of_last_process();
}

/// Whether a query has gone on hanging although this Historical is back. A Broker gets its
/// connection as soon as the Historical is reachable, so the query waits for something else.
bool outlasts_return(const Try& query, const Historical& node, Epoch since_return,
                     const Facts& facts) {
    constexpr milliseconds reconnects_within = 30s;  // Java remembers an address for so long
    const auto* server = facts.druid().server_of(node);
    const bool is_back = facts.status_of(node).status == Status::answers &&
                         !end_of_announcement(facts, node) && (!server || server->second.is_listed);
    return is_back && !since_return.contains(query.asked.mono) &&
           since_return.contains(query.answered.mono - reconnects_within);
}

/// What the agent's direct requests show of a server that a failed query may have needed.
Target::State state_of_server(const Facts& facts, const std::string& server,
                              const FailedTries& failed) {
    using enum Target::State;
    const auto* node = historical_called(facts.druid(), server);
    // The agent asks no task directly. But a Broker that overruns the timeout has no connection to
    // the task, and queries of any priority wait for that.
    const bool has_overrun =
        failed.last->answered.mono - failed.last->asked.mono > cluster::data_query_timeout + 4s;
    if (has_overrun && is_task(facts.druid(), server)) return unknown;
    // Only a prompt answer shows that a timeout is more than a peak of load.
    const auto without_answer = failed.last->has_timed_out() ? busy : unknown;
    if (!node || !watches_historicals(facts.druid())) return without_answer;
    if (fails_directly(facts, *node)) return fails;
    // It has left or come back since, so its load does not hold the query.
    if (has_overrun && !since_change(facts, server).contains(failed.last->asked.mono)) return works;
    // The Broker's last failure is older than the Historical's repair, so the Historical is still
    // its cause. Only a newer failure would show a fault of the connection.
    const auto direct = QueryLog::tries(facts.druid(), {TriesOf::Kind::historical, node->node});
    if (was_repaired_after(failed.last->answered.mono, direct)) return fails;
    // `check` sends the direct query once, at about the same time.
    const auto since = failed.since.mono - (failed.last->has_timed_out() ? 0s : 2s);
    if (failed_direct_query(*node, facts.now) || !node->sample_queries.current(facts.now) ||
        !has_read_segment_since(since, *node, direct))
        return without_answer;
    if (!failed.last->has_timed_out()) return works;
    if (was_busy_lately(*node, facts.now)) return busy;
    // A prompt answer may have come between two pauses, or after the end of a long one.
    return has_paused_since(failed.last->asked.mono, node->ready) ? pauses : works;
}

}  // namespace

Target as_target(const Facts& facts, const std::string& server, const FailedTries& failed) {
    Target target{server, state_of_server(facts, server, failed)};
    if (const auto* node = historical_called(facts.druid(), server))
        target.evidence = evidence_of_server(facts, *node);
    return target;
}

std::vector<Target> historicals_in_trouble(const Facts& facts, const Try& failure) {
    using enum Target::State;
    std::vector<Target> targets;
    if (!watches_historicals(facts.druid())) return targets;
    for (const auto& node : facts.druid().historicals) {
        const bool is_late =
            failure.has_timed_out() &&
            (was_busy_lately(node, facts.now) || has_paused_since(failure.asked.mono, node.ready));
        const bool does_fail = fails_directly(facts, node);
        if (!does_fail && !is_late) continue;
        const auto* server = facts.druid().server_of(node);
        if (end_of_announcement(facts, node) || (server && !server->second.is_listed)) continue;
        targets.push_back({server ? server->first : node.node, does_fail ? fails : busy,
                           evidence_of_server(facts, node)});
    }
    return targets;
}

Epoch since_suspects_changed(const Facts& facts, const FailedTries& failed) {
    Epoch epoch;
    for (const auto& name : failed.suspects) {
        const auto* node = historical_called(facts.druid(), name);
        const auto since = since_change(facts, name);
        // No newer query may come, because two that hang take all places in the gate.
        if (node && (outlasts_restart(failed, *node, facts.now) ||
                     outlasts_return(*failed.last, *node, since, facts)))
            continue;
        epoch = epoch & since;
    }
    return epoch;
}

const cluster::SampleQuery* failed_direct_query(const Historical& node, Monotonic now) {
    const auto* round = node.sample_queries.current(now, node.ready.timeline().since_restart());
    const auto* is_ready = node.ready.current(now);
    return round && is_ready && *is_ready ? round->failed() : nullptr;
}

const Historical* historical_called(const cluster::DruidView& druid, const std::string& server) {
    const auto found = std::ranges::find_if(druid.historicals, [&](const Historical& one) {
        return one.node == server || std::ranges::count(one.also, server) > 0;
    });
    return found == druid.historicals.end() ? nullptr : &*found;
}

bool is_task(const cluster::DruidView& druid, const std::string& server) {
    return druid.data->listed_at && !druid.data->servers.contains(server) &&
           !historical_called(druid, server);
}

std::string label_of_server(const cluster::DruidView& druid, const std::string& server) {
    const auto* node = historical_called(druid, server);
    return node ? node->node : server;
}

cluster::EvidenceList evidence_of_direct_query(const Historical& node) {
    cluster::EvidenceList list;
    add_evidence(list, node.node, node.sample_queries,
                 [](const auto& round) { return "direct query of " + describe(round); });
    return list;
}

bool has_paused_since(Monotonic time, const cluster::ObservationHistory<bool>& liveness) {
    const auto& timeline = liveness.timeline();
    const auto* last = liveness.newest();
    return !(timeline.since_silence() & timeline.since_freeze()).contains(time) ||
           (last && last->answered.mono - last->asked.mono >= cluster::Timeline::freeze_after);
}

}  // namespace druidwatch::analysis
