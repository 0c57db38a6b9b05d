#include "invariants/whole_cluster.hpp"

#include <map>
#include <set>

#include <fmt/format.h>

#include "cluster/all_checks.hpp"
#include "cluster/peer_reach.hpp"
#include "invariants/data/data_nodes.hpp"
#include "invariants/evaluation_context.hpp"
#include "invariants/evidence_lines.hpp"
#include "invariants/masters/master.hpp"
#include "invariants/metadata/database_nodes.hpp"
#include "invariants/metadata/failover_manager.hpp"
#include "invariants/metadata/metadata.hpp"
#include "invariants/pods.hpp"
#include "invariants/queries/broker.hpp"
#include "invariants/queries/router.hpp"
#include "invariants/reported_processes.hpp"
#include "invariants/standbys.hpp"
#include "invariants/zookeeper/ensemble.hpp"
#include "invariants/zookeeper/zookeeper.hpp"

namespace druidwatch::invariants::whole_cluster {

using cluster::ClusterView;
using cluster::EvidenceList;
using cluster::ProbeStatus;

namespace {

constexpr std::size_t usual_number_of_nodes = 16;

}  // namespace

NewestResults newest_results(const ClusterView& view, Monotonic now) {
    NewestResults results;
    results.reserve(usual_number_of_nodes);
    for_each_history(view, [&](const cluster::CheckId& asked, const auto& history) {
        const auto* newest = history.newest();
        // The ensemble is no node: latches are read through members, which are asked themselves.
        if (!newest || asked.node == cluster::whole_ensemble) return;
        // Silence counts from when we asked. So an answer that came while we waited is newer.
        const bool was_silent =
            !newest->answer &&
            cluster::probe_status_of(newest->answer.error().reason) == ProbeStatus::no_response;
        auto at = was_silent ? newest->asked.mono : newest->answered.mono;
        auto reached = probe_status(history, now);
        if (was_not_asked(*newest)) {
            at = {};
            if (reached != ProbeStatus::no_response) reached = ProbeStatus::unknown;
        }
        auto& result = results[asked.node];
        if (at < result.at) return;
        result = {.reach = reached,
                  .at = at,
                  .failure = newest->answer ? nullptr : &newest->answer.error(),
                  .reported = newest->answered.wall,
                  .is_evidence = history.evidence(now) != nullptr};
    });
    if (view.zookeeper) {
        for (const auto& member : view.zookeeper->members) {
            // Without a quorum, a leader grants no new session, but still answers pings.
            const auto* log = member.current_log(now);
            if (!log) continue;
            auto& result = results[member.node];
            // If its connections are exhausted, it rejects new ones and still serves this session.
            if (log->reported.mono < result.at && result.reach != ProbeStatus::rejected) continue;
            result = {.reach = ProbeStatus::answers,
                      .at = std::max(log->reported.mono, result.at),
                      .reported = log->reported.wall};
        }
    }
    // An answer to a rarer question may still count as evidence, but is even older.
    const auto too_old =
        std::ranges::remove_if(results, [](const auto& one) { return !one.second.is_evidence; });
    results.erase(too_old.begin(), too_old.end());
    return results;
}

namespace {

bool quorum_is_lost(const EvaluationContext& context) {
    return context.ensemble && !context.ensemble->proven &&
           zookeeper::quorum_lost(*context.ensemble, context.now).state == State::violated;
}

bool primary_is_lost(const cluster::MetadataView& view, Monotonic now) {
    return !view.primary(now) && metadata::no_primary(view, now).state == State::violated;
}

bool do_all_members_grant_sessions(const Ensemble& ensemble, Monotonic now) {
    return std::ranges::all_of(ensemble.members, [&](const Ensemble::Member& member) {
        const auto* session = member.asked->new_session.current(now);
        return member.ours && member.liveness == Liveness::up && session && !session->read_only;
    });
}

/// The verdicts of NodeDown for nodes that give no usable answer, but are not proven to be down.
/// NodeDown is unknown for them, so no other alert would report them. Also the verdicts of
/// MemberNotServing for ZooKeeper members that run and may not serve. While the quorum or the
/// primary is lost, the nodes that depend on it are left out, because there is an alert for that.
std::map<std::string, Verdict, std::less<>> unclear_nodes(const EvaluationContext& context,
                                                          bool quorum_lost) {
    const auto& [view, now, ensemble, results] = context;
    std::map<std::string, Verdict, std::less<>> unclear;
    const auto add = [&](Verdicts verdicts, auto is_unclear) {
        for (auto& verdict : verdicts) {
            if (verdict.state != State::unknown) continue;
            const auto result = results.find(verdict.node);
            if (result == results.end() || !is_unclear(result->second.reach)) continue;
            unclear.emplace(verdict.node, std::move(verdict));
        }
    };
    const auto no_usable_answer = [](ProbeStatus reached) {
        return reached != ProbeStatus::answers;
    };

    if (ensemble && !quorum_lost && !do_all_members_grant_sessions(*ensemble, now)) {
        const auto down = zookeeper::member_down(*ensemble, now);
        add(down, no_usable_answer);
        auto not_serving = zookeeper::member_not_serving(*ensemble, now);
        std::erase_if(not_serving, [&](const Verdict& one) {
            return std::ranges::find(down, one.node, &Verdict::node)->state != State::holds;
        });
        add(std::move(not_serving), [](ProbeStatus reached) {
            return reached == ProbeStatus::answers || reached == ProbeStatus::rejected;
        });
    }
    const bool all_answer = std::ranges::none_of(
        results, [&](const auto& one) { return no_usable_answer(one.second.reach); });
    if (all_answer) return unclear;
    if (view.metadata && !primary_is_lost(*view.metadata, now)) {
        add(metadata::node_down(*view.metadata, now), no_usable_answer);
    }
    if (view.druid && !quorum_lost) {
        add(master::node_down(view, now), no_usable_answer);
        add(data::node_down(view, now), no_usable_answer);
        add(broker::node_down(view, now), no_usable_answer);
        add(router::node_down(view, now), no_usable_answer);
    }
    return unclear;
}

/// What each node does not tell, although a person could change that. Nodes that tell everything
/// are left out.
using Gaps = std::map<std::string, EvidenceList, std::less<>>;

/// All nodes that are asked or have a gap, sorted. The result refers to `view` and `gaps`.
std::vector<std::string_view> nodes_to_evaluate(const ClusterView& view, const Gaps& gaps) {
    std::vector<std::string_view> nodes;
    nodes.reserve(usual_number_of_nodes);
    for_each_node(view, [&](const auto& node) { nodes.push_back(node.node); });
    if (view.zookeeper) nodes.push_back(cluster::whole_ensemble);
    if (view.kubernetes) nodes.push_back(cluster::KubernetesView::node);
    if (view.metadata && view.metadata->endpoint) {
        for (const auto& host : view.metadata->endpoint->hosts) nodes.push_back(host.node);
    }
    for (const auto& [node, list] : gaps) nodes.push_back(node);
    std::ranges::sort(nodes);
    nodes.erase(std::ranges::unique(nodes).begin(), nodes.end());
    return nodes;
}

/// For this time, the agent may find no latches and announcements without an alert.
constexpr milliseconds znodes_found_within = 30s;

Gaps refused_checks(const ClusterView& view, bool quorum_lost, Monotonic now) {
    Gaps gaps;
    const bool watches_historicals = view.druid && data::watches_historicals(*view.druid);
    for_each_history(view, [&](const cluster::CheckId& asked, const auto& history) {
        if (!history.failing_since()) return;
        if (asked.check.tier == Tier::historical && !watches_historicals) return;
        if (asked.check.tier == Tier::router && router::is_switched_off(history.failure(now)))
            return;
        // They matter only to ViewDiverges, which says then that they are not known.
        if (&asked.check == &cluster::checks::broker_properties) return;
        const auto reached = probe_status(history, now);
        // With a quorum, latches and announcements can be read through any member. After its start,
        // and after a lost session, the agent needs some seconds for that.
        const bool is_unread = asked.node == cluster::whole_ensemble && !quorum_lost &&
                               now - *history.failing_since() >= znodes_found_within;
        if (reached == ProbeStatus::not_allowed || is_unread) {
            gaps[asked.node].push_back(said(asked.node, *history.newest(), {}));
        }
    });
    return gaps;
}

void add_gaps(const Ensemble& ensemble, Monotonic now, Gaps& gaps) {
    const auto voters = unwatched_voters(ensemble);
    if (voters) gaps[cluster::whole_ensemble].push_back(*voters);
    const auto& announcements = ensemble.view->announcements;
    if (const auto* all = announcements.current(now); all && !all->unreadable.empty()) {
        gaps[cluster::whole_ensemble].push_back(
            said(cluster::whole_ensemble, *announcements.newest(), all->unreadable));
    }
    for (const auto& member : ensemble.view->members) {
        const auto* session = member.new_session.current(now);
        if (session && session->wants_authentication) {
            gaps[member.node].push_back(
                {member.node,
                 "it answers only in sessions that log in: set `digest` in the zookeeper section, "
                 "and include digest in enforce.auth.schemes of this member. If it accepts only "
                 "SASL (sessionRequireClientSASLAuth), druidwatch can't log in, and finds no "
                 "master and no Broker there: list them under `druid`",
                 member.new_session.newest()->answered.wall});
        }
        if (member.refuses_mntr) {
            gaps[member.node].push_back(
                {member.node,
                 "it answers srvr, but not mntr, so its synced followers and its latency are not "
                 "checked: set 4lw.commands.whitelist=srvr,mntr,conf,ruok, or `admin` in the "
                 "zookeeper section",
                 member.state.last_answer()->answered.wall});
        }
    }
}

void add_gaps(const cluster::MetadataView& metadata, Monotonic now, Gaps& gaps) {
    if (const auto others = unwatched_standbys(metadata, now)) gaps[others->who].push_back(*others);
    for (const auto& node : metadata.nodes) {
        if (auto doubt = metadata::unknown_druid_user(metadata, node, now))
            gaps[node.node].push_back(*std::move(doubt));
        const auto* state = node.state.current(now);
        if (state && state->standby && metadata.primary(now)) {
            const auto objections = metadata::objections_of_manager(metadata, node, now);
            if (!objections)
                gaps[node.node].push_back(
                    {node.node, objections.error(), node.state.newest()->answered.wall});
        }
        if (!state || state->hidden.empty()) continue;
        gaps[node.node].push_back({node.node, "replication can't be seen: " + state->hidden,
                                   node.state.newest()->answered.wall});
    }
}

void add_gaps(const ClusterView& view, Monotonic now, Gaps& gaps) {
    if (!view.druid) return;
    const auto add = [&](std::optional<cluster::Evidence> others) {
        if (others) gaps[others->who].push_back(*std::move(others));
    };
    if (now - view.started.mono >= znodes_found_within) add(master::wrong_base_path(view, now));
    for (const auto& name : view.druid->unresolved) {
        if (!name.error.empty() && !gaps.contains(name.node))
            add(evidence_of(name, wall_time(view, now)));
    }
    if (!view.druid->names_compared) return;  // discovery may be about to add the others
    // With a single watched master or Broker, the agent can't tell whether another one could take
    // over.
    if (view.druid->brokers.size() == 1) add(broker::unwatched_brokers(view, now));
    for (const auto role : cluster::both_roles) {
        const auto masters = std::ranges::count_if(
            view.druid->masters, [&](const auto& master) { return master.role(role) != nullptr; });
        if (masters == 1) add(unwatched_masters(view, role, now));
    }
}

/// Violated if the agent has looked for masters in vain, and no other alert tells of that.
std::optional<Verdict> no_master_is_watched(const ClusterView& view, bool quorum_lost,
                                            Monotonic now) {
    const auto& druid = view.druid;
    if (!druid || !druid->looks_for_masters || !druid->masters.empty() ||
        now - view.started.mono < znodes_found_within)
        return {};
    const bool has_other_alert =
        quorum_lost || !druid->unresolved.empty() || reported_processes(view, now);
    if (has_other_alert) return {};
    return violated(why_none_is_watched(view, Tier::coordinator, "master", now), {}).of("cluster");
}

/// One verdict for all nodes, if only a peer reaches the cluster. `unreachable` says so. What else
/// the nodes do not tell is not known then.
Verdicts one_for_all(Verdict all, const std::vector<std::string_view>& nodes) {
    Verdicts verdicts{violated(std::move(all.text), std::move(all.evidence)).of("cluster")};
    for (const auto node : nodes) {
        verdicts.push_back(unknown("No node of this cluster answers.").of(std::string(node)));
    }
    return verdicts;
}

}  // namespace

Verdict unreachable(const EvaluationContext& context) {
    const auto& [view, now, ensemble, results] = context;
    EvidenceList evidence;
    bool was_any_accepted = false;
    for (const auto& [node, result] : results) {
        if (result.reach == ProbeStatus::unknown) continue;
        if (result.reach != ProbeStatus::no_response) return holds();
        evidence.push_back({std::string(node), describe(*result.failure), result.reported});
        was_any_accepted = was_any_accepted || result.failure->was_accepted;
    }
    if (results.empty() && view.druid) {
        for (const auto& name : view.druid->unresolved) {
            if (name.is_certain) return holds();  // the name server has answered
            if (!name.error.empty()) evidence.push_back(evidence_of(name, wall_time(view, now)));
        }
    }
    if (results.empty() && evidence.empty()) return unknown("Nothing was asked yet.");
    if (evidence.empty()) return unknown("Every login waits for its next try.");
    auto text = fmt::format(
        "No node of {} answers or refuses a connection. The network between this agent and the "
        "cluster may be broken.",
        view.name);
    if (was_any_accepted) text += " But connections are accepted, so the processes may hang.";
    std::set<std::string> peers;
    for_each_node(view, [&](const auto& node) {
        const auto* by_peer = node.reached_by(now);
        if (!by_peer) return;
        peers.insert(by_peer->peer);
        evidence.push_back(said_by(*by_peer, node.node));
    });
    if (peers.empty()) return violated(std::move(text), std::move(evidence));
    // As for a single node: the network is broken, not the cluster.
    for (const auto& peer : peers) text += fmt::format(" {} reaches it.", peer);
    auto verdict = unknown(std::move(text), std::move(evidence));
    verdict.by_peer = true;
    return verdict;
}

std::optional<Monotonic> last_heard(const EvaluationContext& context) {
    std::optional<Monotonic> last;
    for (const auto& [node, result] : context.newest_results) {
        if (result.reach == ProbeStatus::no_response || result.reach == ProbeStatus::unknown)
            continue;
        if (!last || result.at > *last) last = result.at;
    }
    return last;
}

Verdicts target_unknown(const EvaluationContext& context) {
    const auto& [view, now, ensemble, results] = context;
    const bool quorum_lost = quorum_is_lost(context);
    auto gaps = refused_checks(view, quorum_lost, now);
    if (ensemble) add_gaps(*ensemble, now, gaps);
    if (view.metadata) add_gaps(*view.metadata, now, gaps);
    if (view.kubernetes) {
        for (auto& gap : gaps_of_kubernetes(view, now)) gaps[gap.who].push_back(gap);
    }
    add_gaps(view, now, gaps);
    const auto nodes = nodes_to_evaluate(view, gaps);
    Verdicts verdicts;
    verdicts.reserve(nodes.size());
    std::set<std::string_view> reached_only_by_peers;
    for_each_node(view, [&](const auto& node) {
        const auto* by_peer = node.reached_by(now);
        if (!by_peer || !reached_only_by_peers.insert(node.node).second) return;
        verdicts.push_back(violated(fmt::format("{} can be reached by {}, but not by this agent. "
                                                "The network is broken, not the node.",
                                                node.node, by_peer->peer),
                                    {said_by(*by_peer, node.node)})
                               .of(node.node));
    });
    if (!reached_only_by_peers.empty()) {
        auto all = unreachable(context);
        if (all.by_peer) return one_for_all(std::move(all), nodes);
    }
    const auto unclear = unclear_nodes(context, quorum_lost);
    for (const auto node : nodes) {
        if (reached_only_by_peers.contains(node)) continue;
        auto& verdict = verdicts.emplace_back(holds());
        if (const auto gap = gaps.find(node); gap != gaps.end()) {
            auto& list = gap->second;
            auto text = fmt::format("{} can be watched only in part: {}.", node, list.front().said);
            verdict = violated(std::move(text), std::move(list));
        } else if (const auto reported = unclear.find(node); reported != unclear.end()) {
            verdict = violated(reported->second.text, reported->second.evidence);
        }
        verdict.node = node;
    }
    if (auto masters = no_master_is_watched(view, quorum_lost, now))
        verdicts.push_back(*std::move(masters));
    return verdicts;
}

}  // namespace druidwatch::invariants::whole_cluster
