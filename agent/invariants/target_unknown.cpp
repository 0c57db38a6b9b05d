#include "invariants/target_unknown.hpp"

#include <map>
#include <set>

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/historicals.hpp"
#include "analysis/masters/leader_routes.hpp"
#include "analysis/queries/own_failures.hpp"
#include "analysis/reported_processes.hpp"
#include "analysis/zookeeper/ensemble.hpp"
#include "cluster/all_checks.hpp"
#include "cluster/peer_reach.hpp"
#include "invariants/masters/master.hpp"
#include "invariants/metadata/metadata.hpp"
#include "invariants/node_down.hpp"
#include "invariants/node_gaps.hpp"
#include "invariants/queries/broker.hpp"
#include "invariants/queries/router.hpp"
#include "invariants/unreachable.hpp"
#include "invariants/zookeeper/zookeeper.hpp"

namespace druidwatch::invariants {

using cluster::ClusterView;
using cluster::EvidenceList;
using cluster::ProbeStatus;

namespace {

constexpr std::size_t usual_number_of_nodes = 16;

bool quorum_is_lost(const Facts& facts) {
    return facts.ensemble && !facts.ensemble->proven &&
           zookeeper::quorum_lost(*facts.ensemble, facts.now).state == State::violated;
}

bool tells_of_silence(const Verdict& outage) {
    return outage.state == State::violated || outage.lacks_witness;
}

bool do_all_members_grant_sessions(const Ensemble& ensemble, Monotonic now) {
    return std::ranges::all_of(ensemble.members, [&](const Ensemble::Member& member) {
        const auto* session = member.asked->new_session.current(now);
        return member.ours && member.status == Status::answers && session && !session->read_only;
    });
}

/// The verdicts of NodeDown for nodes that give no usable answer, but are not proven to be down.
/// NodeDown is unknown for them, so no other alert would report them. Also the verdicts of
/// MemberNotServing for ZooKeeper members that run and may not serve. The nodes of a tier that has
/// an outage are left out, because there is an alert for that.
std::map<std::string, Verdict, std::less<>> unclear_nodes(const Facts& facts, bool lacks_quorum) {
    const auto& view = facts.view;
    const auto now = facts.now;
    std::map<std::string, Verdict, std::less<>> unclear;
    const auto add = [&](Verdicts verdicts, auto counts) {
        for (auto& verdict : verdicts) {
            if (verdict.state != State::unknown) continue;
            const auto result = facts.newest_results().find(verdict.node);
            if (result == facts.newest_results().end() || !counts(result->second.reach)) continue;
            unclear.emplace(verdict.node, std::move(verdict));
        }
    };
    const auto no_usable_answer = [](ProbeStatus reached) {
        return reached != ProbeStatus::answers;
    };

    if (facts.ensemble && !lacks_quorum && !do_all_members_grant_sessions(*facts.ensemble, now)) {
        const auto down = zookeeper::member_down(facts);
        add(down, no_usable_answer);
        auto not_serving = zookeeper::member_not_serving(*facts.ensemble, now);
        std::erase_if(not_serving, [&](const Verdict& one) {
            return std::ranges::find(down, one.node, &Verdict::node)->state != State::holds;
        });
        add(std::move(not_serving), [](ProbeStatus reached) {
            return reached == ProbeStatus::answers || reached == ProbeStatus::rejected;
        });
    }
    const bool all_answer = std::ranges::none_of(facts.newest_results(), [&](const auto& one) {
        return no_usable_answer(one.second.reach);
    });
    if (all_answer) return unclear;
    if (view.metadata && !tells_of_silence(metadata::no_primary(facts)))
        add(metadata::node_down(facts), no_usable_answer);
    if (!view.druid || lacks_quorum) return unclear;
    const auto add_tier = [&](Tier tier, Verdict (*outage)(const Facts&)) {
        auto verdicts = processes_down(facts, tier);
        if (std::ranges::count(verdicts, State::unknown, &Verdict::state) == 0) return;
        if (!outage || !tells_of_silence(outage(facts))) add(std::move(verdicts), no_usable_answer);
    };
    add_tier(Tier::master, master::none_serving);
    add_tier(Tier::historical, nullptr);
    add_tier(Tier::broker, broker::none_serving);
    add_tier(Tier::router, view.druid->balancers.empty() ? router::none_serving : nullptr);
    return unclear;
}

/// What each node does not tell, although a person could change that. Nodes that tell everything
/// are left out.
using GapsByNode = std::map<std::string, EvidenceList, std::less<>>;

/// All nodes that are asked or have a gap, sorted. The result refers to `view` and `gaps`.
std::vector<std::string_view> nodes_to_evaluate(const ClusterView& view, const GapsByNode& gaps) {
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

/// ZooKeeper allows only `srvr` by default, and common charts add little. The quorum can be proved
/// without `conf` and `ruok`, so these stand only in the list of what is not watched.
bool is_optional_command(const cluster::CheckInfo& check) {
    return &check == &cluster::checks::conf || &check == &cluster::checks::ruok;
}

GapsByNode refused_checks(const ClusterView& view, bool lacks_quorum, Monotonic now) {
    GapsByNode gaps;
    const bool has_historicals = view.druid && watches_historicals(*view.druid);
    for_each_history(view, [&](const cluster::CheckId& asked, const auto& history) {
        if (!history.failing_since() || asked.check.is_about_changes) return;
        if (asked.check.tier == Tier::historical && !has_historicals) return;
        if (asked.check.tier == Tier::router && is_switched_off(history.failure(now))) return;
        // They matter only to ViewDiverges, which says then that they are not known.
        if (&asked.check == &cluster::checks::broker_properties) return;
        // Lookups with many rows make this answer too large, and nobody can change that.
        if (&asked.check == &cluster::checks::historical_lookups) return;
        if (is_optional_command(asked.check) && !history.last_answer()) return;
        const auto reached = probe_status(history, now);
        // With a quorum, latches and announcements can be read through any member. After its start,
        // and after a lost session, the agent needs some seconds for that.
        const bool is_unread = asked.node == cluster::whole_ensemble && !lacks_quorum &&
                               now - *history.failing_since() >= znodes_found_within;
        if (reached == ProbeStatus::not_allowed || is_unread) {
            gaps[asked.node].push_back(said(asked.node, *history.newest(), {}));
        }
    });
    return gaps;
}

/// Violated if the agent has looked for masters in vain, and no other alert tells of that.
std::optional<Verdict> no_master_is_watched(const ClusterView& view, bool lacks_quorum,
                                            Monotonic now) {
    const auto& druid = view.druid;
    if (!druid || !druid->looks_for_masters || !druid->masters.empty() ||
        now - view.started.mono < znodes_found_within)
        return {};
    const bool has_other_alert =
        lacks_quorum || !druid->unresolved.empty() || reported_processes(view, now);
    if (has_other_alert) return {};
    return violated(why_none_is_watched(view, Tier::coordinator, "master", now), {}).of("cluster");
}

/// One verdict for all nodes, because a setting or an upgrade usually concerns them all.
std::optional<Verdict> only_special_requests_fail(const ClusterView& view, Monotonic now) {
    auto evidence = view.druid ? evidence_of_own_failures(*view.druid, now) : EvidenceList();
    if (evidence.empty()) return {};
    auto text = fmt::format(
        "{} answers the requests that users send, but fails a request of the agent ({}). The agent "
        "goes on with a plain request, which shows less.",
        evidence.front().who, evidence.front().said);
    return violated(std::move(text), std::move(evidence)).of("druid");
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

Verdicts target_unknown(const Facts& facts) {
    const auto& view = facts.view;
    const auto now = facts.now;
    const bool lacks_quorum = quorum_is_lost(facts);
    auto gaps = refused_checks(view, lacks_quorum, now);
    for (const auto& gap : gaps_of_nodes(facts)) {
        if (!gap.is_limit_of_setup) gaps[gap.evidence.who].push_back(gap.evidence);
    }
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
        auto all = unreachable(facts);
        if (all.by_peer) return one_for_all(std::move(all), nodes);
    }
    const auto unclear = unclear_nodes(facts, lacks_quorum);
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
    if (auto masters = no_master_is_watched(view, lacks_quorum, now))
        verdicts.push_back(*std::move(masters));
    if (auto requests = only_special_requests_fail(view, now))
        verdicts.push_back(*std::move(requests));
    return verdicts;
}

}  // namespace druidwatch::invariants
