#include "invariants/node_gaps.hpp"

#include "analysis/evidence_lines.hpp"
#include "analysis/ingestion/supervisors.hpp"
#include "analysis/metadata/failover_manager.hpp"
#include "analysis/queries/brokers.hpp"
#include "analysis/reported_processes.hpp"
#include "analysis/standbys.hpp"
#include "cluster/all_checks.hpp"
#include "invariants/masters/master.hpp"
#include "invariants/metadata/metadata.hpp"
#include "invariants/pods.hpp"

namespace druidwatch::invariants {
namespace {

using NodeGaps = std::vector<NodeGap>;

void add_gap(NodeGaps& gaps, std::optional<cluster::Evidence> evidence, std::string_view what,
             Remedy remedy = Remedy::in_evidence) {
    if (evidence) gaps.push_back({*std::move(evidence), what, remedy});
}

void add_gaps_of_zookeeper(NodeGaps& gaps, const Ensemble& ensemble, Monotonic now) {
    add_gap(gaps, unwatched_voters(ensemble), "some members of ZooKeeper");
    const auto& announcements = ensemble.view->announcements;
    if (const auto* all = announcements.current(now); all && !all->unreadable.empty())
        add_gap(gaps, said(cluster::whole_ensemble, *announcements.newest(), all->unreadable),
                "a process of Druid", Remedy::list_processes);
    for (const auto& member : ensemble.view->members) {
        const auto* session = member.new_session.current(now);
        if (session && session->wants_authentication) {
            gaps.push_back(
                {said(member.node, *member.new_session.newest(),
                      "it answers only in sessions that log in: set `digest` in the zookeeper "
                      "section, "
                      "and include digest in enforce.auth.schemes of this member. If it accepts "
                      "only "
                      "SASL (sessionRequireClientSASLAuth), druidwatch can't log in, and finds no "
                      "master and no Broker there: list them under `druid`"),
                 "Druid's znodes"});
        }
        if (member.refuses_mntr) {
            gaps.push_back(
                {said(member.node, *member.state.last_answer(),
                      "it answers srvr, but not mntr, so its synced followers and its latency are "
                      "not "
                      "checked: set 4lw.commands.whitelist=srvr,mntr,conf,ruok, or `admin` in the "
                      "zookeeper section"),
                 "some checks of ZooKeeper", Remedy::allow_commands, !member.has_allowed_mntr});
        }
    }
}

void add_gaps_of_store(NodeGaps& gaps, const Facts& facts) {
    const auto& store = facts.store();
    const auto now = facts.now;
    add_gap(gaps, unwatched_standbys(store, now), "the standbys of the metadata store",
            Remedy::list_standbys);
    for (const auto& node : store.nodes) {
        add_gap(gaps, metadata::unknown_druid_user(store, node, now), "Druid's database sessions");
        const auto* state = node.state.current(now);
        if (!state) continue;
        if (state->standby && store.primary(now)) {
            const auto* refusal = node.manager.repmgr.failure(now);
            const bool lacks_grant = refusal && cluster::probe_status_of(refusal->reason) ==
                                                    cluster::ProbeStatus::not_allowed;
            if (const auto objections = objections_of_manager(facts, node); !objections)
                add_gap(gaps, said(node.node, *node.state.newest(), objections.error()),
                        "the failover manager",
                        lacks_grant ? Remedy::grant_repmgr : Remedy::in_evidence);
        }
        if (!state->hidden.empty())
            add_gap(gaps,
                    said(node.node, *node.state.newest(),
                         "replication can't be seen: " + state->hidden),
                    "the replication of the metadata store",
                    state->product == cluster::Product::postgresql ? Remedy::grant_statistics
                                                                   : Remedy::in_evidence);
    }
}

void add_gaps_of_druid(NodeGaps& gaps, const cluster::ClusterView& view, Monotonic now) {
    if (now - view.started.mono >= znodes_found_within)
        add_gap(gaps, master::wrong_base_path(view, now), "Druid's znodes");
    for (const auto& name : view.druid->unresolved) {
        const auto is_its = [&](const NodeGap& gap) { return gap.evidence.who == name.node; };
        if (!name.error.empty() && std::ranges::none_of(gaps, is_its))
            add_gap(gaps, evidence_of(name, wall_time(view, now)), "some processes of Druid");
    }
    add_gap(gaps, unreported_supervisors(view, now), "some supervisors", Remedy::none);
    if (!view.druid->names_compared) return;  // discovery may be about to add the others
    // With a single watched master or Broker, the agent can't tell whether another one could take
    // over.
    if (view.druid->brokers.size() == 1)
        add_gap(gaps, unwatched_brokers(view, now), "the other Brokers");
    for (const auto role : cluster::both_roles) {
        const auto masters = std::ranges::count_if(
            view.druid->masters, [&](const auto& master) { return master.role(role) != nullptr; });
        if (masters == 1) add_gap(gaps, unwatched_masters(view, role, now), "the other masters");
    }
}

}  // namespace

std::vector<NodeGap> gaps_of_nodes(const Facts& facts) {
    NodeGaps gaps;
    if (facts.ensemble) add_gaps_of_zookeeper(gaps, *facts.ensemble, facts.now);
    if (facts.view.metadata) add_gaps_of_store(gaps, facts);
    if (facts.view.kubernetes) {
        for (auto& line : gaps_of_kubernetes(facts.view, facts.now))
            add_gap(gaps, std::move(line), "some pods or locks");
    }
    if (facts.view.druid) add_gaps_of_druid(gaps, facts.view, facts.now);
    return gaps;
}

}  // namespace druidwatch::invariants
