#include "watch/gaps/gap_list.hpp"

#include <set>

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "invariants/node_gaps.hpp"
#include "watch/gaps/remedies.hpp"

namespace druidwatch::watch {
namespace {

using analysis::Remedy;

std::string capitalised(std::string text) {
    if (!text.empty())
        text.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(text.front())));
    return text;
}

void add_new(std::vector<std::string>& all, const std::vector<std::string>& more) {
    for (const auto& one : more) {
        if (std::ranges::count(all, one) == 0) all.push_back(one);
    }
}

std::string nodes_of_tier(Tier tier) {
    if (tier == Tier::zookeeper) return "ZooKeeper";
    if (tier == Tier::metadata) return "the metadata store";
    if (tier == Tier::broker) return "Brokers";
    if (tier == Tier::router) return "Routers";
    if (tier == Tier::historical) return "Historicals";
    return tier == Tier::balancer ? "load balancers" : "masters";
}

/// For a node that answers other checks.
std::string what_fails(const FailedCheck& failed) {
    if (failed.asked.node == cluster::whole_ensemble) return "Druid's znodes";
    if (failed.asked.check.is_about_changes) return "changes of versions and settings";
    if (failed.failure.lack == Lack::read_state)
        return "the state of leaders, segments and workers";
    if (failed.failure.lack == Lack::read_config) return "Druid's settings";
    if (failed.failure.http_status == 401) return "all checks that need a Druid login";
    if (failed.failure.http_status == 404) return "whether the Routers reach the leaders";
    return "some checks of " + nodes_of_tier(failed.asked.check.tier);
}

/// The text of an HTTP error would repeat the remedy.
std::string why_of(const Failure& failure) {
    if (failure.reason == Reason::timed_out) return "no answer";
    return failure.http_status == 0 ? failure.answer : fmt::format("HTTP {}", failure.http_status);
}

/// What the checks of all nodes have got.
struct CheckResults {
    CheckResults(const cluster::ClusterView& view, Monotonic now) {
        cluster::for_each_history(view, [&](const cluster::CheckId& asked, const auto& history) {
            add(asked, history.failure(now), history.last_answer() != nullptr);
        });
    }

    void add(const cluster::CheckId& asked, const Failure* failure, bool has_answered) {
        if (has_answered) have_answered.insert(asked.node);
        if (!failure) return;
        // If no member grants a session, the members themselves tell why.
        const bool is_told_by_members =
            asked.node == cluster::whole_ensemble &&
            cluster::probe_status_of(failure->reason) == cluster::ProbeStatus::no_response;
        if (!is_told_by_members) failed.push_back({asked, *failure});
    }

    std::vector<FailedCheck> failed;
    std::set<std::string_view> have_answered;  ///< the nodes, at any time
};

void add_failed_checks(GapList& list, const CheckResults& results, const config::Cluster& file) {
    const bool lacks_state = std::ranges::any_of(results.failed, [](const FailedCheck& one) {
        return one.failure.lack == Lack::read_state;
    });
    for (const auto& one : results.failed) {
        const auto& [asked, failure] = one;
        if (lacks_state && failure.lack == Lack::read_sys_servers)
            continue;  // it needs both rights
        const bool has_answered =
            asked.node == cluster::whole_ensemble || results.have_answered.contains(asked.node);
        // A node that falls silent has a fault, and no gap.
        const bool is_silent =
            cluster::probe_status_of(failure.reason) == cluster::ProbeStatus::no_response;
        if (is_silent ? has_answered : !is_matter_of_settings(failure.reason)) continue;
        add_to(list, has_answered ? ListedGap{{what_fails(one)},
                                              remedy_text(asked, failure, file),
                                              why_of(failure),
                                              {asked.node}}
                                  : gap_of_node(asked.check.tier, asked.node, failure, file));
    }
}

/// Only the operator knows the values of these keys. The summary does not name them, because the
/// cluster can be proved healthy without them.
analysis::Gaps unset_keys(const cluster::DruidView& druid, const config::Cluster& file) {
    analysis::Gaps gaps;
    const bool has_data = !druid.data->sources.empty() || !druid.ingestion->supervisors.empty();
    if (has_data && druid.names_in_file.empty() && druid.brokers.size() + druid.routers.size() > 0)
        gaps.push_back({"queries of each data source", Remedy::name_data_sources});
    const bool may_have_balancer = druid.brokers.size() > 1 || druid.routers.size() > 1;
    if (may_have_balancer && druid.balancers.empty() &&
        !(file.druid && file.druid->has_no_load_balancer))
        gaps.push_back({"the load balancer", Remedy::list_balancers});
    return gaps;
}

bool lacks_audit_table(const cluster::Master& master) {
    const auto* properties = master.properties.last_answer();
    return properties && !properties->answer->has_audit_table;
}

/// MySQL and MariaDB need one more grant to show the sessions of other users.
void add_hidden_sessions(GapList& list, const cluster::MetadataView& store, Monotonic now) {
    for (const auto& node : store.nodes) {
        const auto* state = node.state.current(now);
        if (state && !state->hidden_sessions.empty())
            add_to(list, {{"Druid's database sessions"},
                          capitalised(state->hidden_sessions) + '.',
                          {},
                          {node.node}});
    }
}

}  // namespace

std::string ListedGap::title() const {
    auto detail = nodes.empty() ? "" : "at " + analysis::enumerate_some(nodes);
    if (!why.empty()) detail += (detail.empty() ? "" : ": ") + why;
    return capitalised(analysis::enumerate(unwatched)) +
           (detail.empty() ? "" : " (" + detail + ')');
}

void add_to(GapList& list, ListedGap gap) {
    if (gap.remedy.empty()) return;
    const auto same = std::ranges::find(list, gap.remedy, &ListedGap::remedy);
    if (same == list.end()) return list.push_back(std::move(gap));
    add_new(same->unwatched, gap.unwatched);
    add_new(same->nodes, gap.nodes);
}

ListedGap gap_of_node(Tier tier, const std::string& node, const Failure& failure,
                      const config::Cluster& file) {
    return {{nodes_of_tier(tier)},
            remedy_text({{.tier = tier, .failure = cluster::judged_by_rules}, node}, failure, file),
            why_of(failure),
            {node}};
}

GapList gaps_of(const Snapshot& snapshot, const ClusterSnapshot& cluster) {
    const auto& view = cluster.view;
    const auto& file = file_of(snapshot, cluster);
    const auto now = snapshot.taken.mono;
    GapList list;
    add_failed_checks(list, CheckResults(view, now), file);
    for (const auto& [evidence, what, remedy, is_limit_of_setup] :
         invariants::gaps_of_nodes({view, now})) {
        add_to(list, {.unwatched = {std::string(what)},
                      .remedy = remedy == Remedy::in_evidence ? capitalised(evidence.said) + '.'
                                                              : remedy_text(remedy, view, file),
                      .nodes = {evidence.who}});
    }
    if (view.metadata) add_hidden_sessions(list, *view.metadata, now);
    auto others = gaps_in_summary(view, now);
    if (view.druid) std::ranges::move(unset_keys(*view.druid, file), std::back_inserter(others));
    if (view.druid && std::ranges::any_of(view.druid->masters, lacks_audit_table))
        others.push_back({"the authors of changes", Remedy::audit_in_database});
    for (const auto& [what, remedy, why] : others)
        add_to(list, {{what}, remedy_text(remedy, view, file), why});
    return list;
}

std::vector<FailedCheck> refused_checks(const cluster::ClusterView& view, Monotonic now) {
    const CheckResults results(view, now);
    std::vector<FailedCheck> refused;
    for (const auto& one : results.failed) {
        if (is_matter_of_settings(one.failure.reason)) refused.push_back(one);
    }
    return refused;
}

const config::Cluster& file_of(const Snapshot& snapshot, const ClusterSnapshot& cluster) {
    static const config::Cluster none;
    if (!snapshot.config) return none;
    const auto& all = snapshot.config->clusters;
    const auto found = std::ranges::find(all, cluster.view.name, &config::Cluster::name);
    return found == all.end() ? none : *found;
}

}  // namespace druidwatch::watch
