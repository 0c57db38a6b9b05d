#include "stopping/situation.hpp"

#include "analysis/queries/query_faults.hpp"
#include "analysis/reported_processes.hpp"
#include "analysis/returns.hpp"
#include "cluster/all_checks.hpp"
#include "invariants/queries/broker.hpp"
#include "stopping/places.hpp"

namespace druidwatch::stopping {
namespace {

using cluster::ProbeStatus;
using Names = Situation::Names;

cluster::ClusterView view_without(cluster::ClusterView view, const Names& gone, Monotonic now) {
    // Later than every answer, so that no old answer through a Router shows that they work.
    const auto at = Instant{now, analysis::wall_time(view, now)} + 1ms;
    const auto refuse = [&](auto* history) {
        if (history)
            history->record({.asked = at,
                             .answered = at + 1ms,
                             .answer = std::unexpected(Failure{.reason = Reason::refused})});
    };
    cluster::for_each_node(view, [&]<class One>(One& node) {
        if (!gone.contains(node.node)) return;
        node.peer_observation.reset();
        cluster::for_each_check(cluster::checks_of<One>,
                                [&](const auto& check) { refuse(check.of(node)); });
        if constexpr (std::same_as<One, cluster::DatabaseNode>) refuse(&node.state);
    });
    if (view.druid) view.druid->assumed_stopped = std::vector(gone.begin(), gone.end());
    return view;
}

NodeNames names_of_historicals(const cluster::DruidView& druid, auto is_wanted) {
    NodeNames names;
    for (const auto& node : druid.historicals) {
        if (!is_wanted(node)) continue;
        for (const auto& name : {node.node, node.own_name}) names.add(name);
        for (const auto& name : node.also) names.add(name);
    }
    return names;
}

/// A Broker knows the segments of a server if it counts as many bytes there as the Coordinator. Its
/// own lists cost it seconds, and need a permission for each data source.
void compare_with_brokers(HistoricalsNow& known, const analysis::Facts& facts,
                          const Details& details) {
    for (const auto& broker : facts.druid().brokers) {
        const auto seen = details.segments->of_brokers.find(broker.node);
        if (seen == details.segments->of_brokers.end()) continue;
        const auto* settings = broker.settings.current(facts.now);
        for (std::size_t i = 0; i < details.servers.size(); ++i) {
            const auto& server = details.servers[i];
            const auto bytes = bytes_known(seen->second, server.name);
            known.servers[i].do_brokers_know_more |= bytes > server.bytes;
            if (settings && !settings->usable.watches_tier(server.tier)) continue;
            const bool ignores_some = settings && !settings->usable.watched_data_sources.empty();
            if (ignores_some ? bytes <= 0 : bytes != server.bytes)
                known.servers[i].doubting_brokers.push_back(&broker);
        }
    }
}

}  // namespace

bool has_fresh_result(const analysis::Facts& facts, const std::string& node) {
    const auto result = facts.newest_results().find(node);
    return result != facts.newest_results().end() &&
           facts.now - result->second.at <= oldest_answer &&
           result->second.reach != ProbeStatus::no_response;
}

bool is_in_unready_pod(const cluster::ClusterView& view, const Details& details,
                       const std::string& node) {
    const auto* pod = pod_of(view, details, node);
    return pod && pod->state != cluster::PodState::ready;
}

std::int64_t bytes_known(const cluster::ServersSeen& seen, const std::string& server) {
    const auto found = std::ranges::lower_bound(seen.historicals, server);
    return found == seen.historicals.end() || *found != server
               ? 0
               : seen.bytes_at(static_cast<std::size_t>(found - seen.historicals.begin()));
}

const Names& Situation::unreliable(const Details& details) {
    if (unreliable_) return *unreliable_;
    const auto& view = facts.view;
    auto& names = unreliable_.emplace();
    cluster::for_each_node(view, [&](const auto& node) {
        if (is_in_unready_pod(view, details, node.node) || !has_fresh_result(facts, node.node))
            names.insert(node.node);
    });
    for (const auto& [key, node] : view.recent_failures.nodes) {
        if (node.fault != cluster::Intermittence::none) names.insert(key.second);
    }
    if (!view.druid) return names;
    for_each_process_kind(*view.druid, [&](const auto& nodes) {
        for (const auto& node : nodes) {
            if ((node.was_listed() && node.unannounced_since) ||
                (view.zookeeper && view.zookeeper->announced(node.node, facts.now) == false))
                names.insert(node.node);
        }
    });
    for (const auto& verdict : invariants::broker::view_diverges(view, facts.now)) {
        if (verdict.state == invariants::State::violated) names.insert(verdict.node);
    }
    return names;
}

const Names& Situation::failing_queries() {
    if (failing_queries_) return *failing_queries_;
    auto& names = failing_queries_.emplace();
    if (!facts.view.druid) return names;
    for (const auto& server : analysis::unusable_servers(facts))
        names.insert({server, analysis::label_of_server(facts.druid(), server)});
    for (const auto& broker : analysis::unusable_brokers(facts)) names.insert(broker);
    return names;
}

const std::vector<std::string>& Situation::restarting(Kind kind) {
    static const std::map<Kind, Tier> tiers{
        {Kind::historical, Tier::historical}, {Kind::broker, Tier::broker},
        {Kind::router, Tier::router},         {Kind::overlord, Tier::master},
        {Kind::master, Tier::master},         {Kind::zookeeper, Tier::zookeeper},
        {Kind::metadata, Tier::metadata}};
    const auto [found, is_new] = restarting_.try_emplace(kind);
    auto& names = found->second;
    if (!is_new) return names;
    for (const auto& [name, process] : facts.view.last_seen->processes) {
        if (tiers.contains(kind) && process.tier == tiers.at(kind)) names.push_back(name);
    }
    for (const auto& [name, worker] : facts.view.last_seen->workers) {
        if (kind == Kind::worker) names.push_back(name);
    }
    std::erase_if(names, [&](const auto& name) { return !analysis::is_restarting(facts, name); });
    return names;
}

const HistoricalsNow& Situation::historicals(const Details& details) {
    if (historicals_) return *historicals_;
    auto& known = historicals_.emplace();
    // A pod that is gone has no address any more, but its node still has the old name.
    const auto leaving = names_of_historicals(
        facts.druid(), [&](const auto& node) { return facts.view.is_pod_unready(node.node); });
    NodeNames listed;
    for (const auto& server : details.servers) {
        listed.add(server.name);
        known.servers.push_back({server.is_ready.value_or(false) && server.replicas &&
                                 !failing_queries().contains(server.name) &&
                                 !leaving.contains(server.name) &&
                                 !is_in_unready_pod(facts.view, details, server.name)});
    }
    for (const auto& node : facts.druid().historicals) {
        if (!listed.has_name_of({Kind::historical, node.node, node.also}) &&
            !listed.contains(node.own_name))
            known.unlisted.push_back(&node);
    }
    compare_with_brokers(known, facts, details);
    return known;
}

Situation::Without::Without(const analysis::Facts& before, Names its_nodes)
    : nodes(std::move(its_nodes)),
      view(view_without(before.view, nodes, before.now)),
      facts(view, before.now) {}

const analysis::Facts& Situation::without(const Names& nodes) {
    if (!last_without_ || last_without_->nodes != nodes)
        last_without_ = std::make_unique<Without>(facts, nodes);
    return last_without_->facts;
}

const std::vector<watch::UnprovedPart>& Situation::unproved_without(const Names& nodes) {
    const auto [known, is_new] = unproved_.try_emplace(nodes);
    if (is_new) known->second = watch::unproved_parts(Without(facts, nodes).facts);
    return known->second;
}

}  // namespace druidwatch::stopping
