#include "analysis/returns.hpp"

#include <fmt/format.h>

#include "analysis/ingestion/workers.hpp"
#include "analysis/queries/brokers.hpp"
#include "analysis/restarts.hpp"
#include "cluster/all_checks.hpp"

namespace druidwatch::analysis {
namespace {

/// After this time, a node that has crashed is down, and no longer restarts.
constexpr milliseconds starts_again_within = 5min;
/// The same after a normal end, and after a start.
constexpr milliseconds joins_within = 15min;

const cluster::SeenWorker* seen_worker(const Facts& facts, const std::string& node) {
    const auto& workers = facts.view.last_seen->workers;
    const auto found = workers.find(node);
    return found == workers.end() ? nullptr : &found->second;
}

/// A Historical that only the Coordinator tells of; else nullptr.
const cluster::DataServer* unwatched_server(const Facts& facts, const std::string& node) {
    if (!facts.view.druid || facts.view.last_seen->find(node)) return nullptr;
    const auto& servers = facts.druid().data->servers;
    const auto found = servers.find(node);
    return found == servers.end() ? nullptr : &found->second;
}

std::optional<Monotonic> last_return(const Facts& facts, const std::string& node) {
    if (const auto* process = facts.view.last_seen->find(node)) return process->returned_at;
    if (const auto* worker = seen_worker(facts, node)) return worker->returned_at;
    const auto* server = unwatched_server(facts, node);
    if (!server || !server->is_listed || server->listing_changed_at <= facts.view.started.mono)
        return {};
    return server->listing_changed_at;
}

/// A Broker reads all segments of a new server at once. So it knows all, if it knows any.
bool are_segments_known(const Facts& facts, const std::string& name,
                        const cluster::DataServer& server, cluster::Epoch since_return) {
    const auto knows_them = [&](const cluster::Broker& broker) {
        const auto* seen = broker.servers.current(facts.now);
        const auto* settings = broker.settings.last_answer();
        if (!seen || serves(facts, broker) != true ||
            (settings && settings->answer->usable.is_limited()))
            return true;
        return since_return.contains(*broker.servers.newest()) &&
               std::ranges::binary_search(seen->historicals, name) &&
               std::ranges::count(seen->empty, name) == 0;
    };
    return server.is_listed && !server.absence &&
           (server.bytes == 0 || std::ranges::all_of(facts.druid().brokers, knows_them));
}

bool is_at_work(const Facts& facts, const cluster::ZooKeeperMember& member) {
    const auto& all = facts.ensemble->members;
    return facts.ensemble->proven &&
           std::ranges::find(all, &member, &Ensemble::Member::asked)->serves &&
           member.new_session.current(facts.now);
}

bool is_at_work(const Facts& facts, const cluster::DatabaseNode& node) {
    const auto* state = node.state.current(facts.now);
    return state && (state->writable || state->group || is_streaming(*state));
}

bool is_at_work(const Facts& facts, const cluster::Historical& node) {
    if (!serves_again(facts, node) || facts.has_left(node)) return false;
    const auto* server = facts.druid().server_of(node);
    if (!server) return !facts.druid().data->listed_at;
    return are_segments_known(facts, server->first, server->second,
                              cluster::Epoch(last_return(facts, node.node)));
}

bool is_at_work(const Facts&, const cluster::Balancer&) { return true; }

bool is_at_work(const Facts& facts, const auto& process) { return serves_again(facts, process); }

bool is_at_work(const Facts& facts, const std::string& node, const cluster::SeenWorker& worker) {
    constexpr auto overlord = cluster::Role::overlord;
    const auto* leader =
        facts.view.druid ? facts.druid().sole_leader(overlord, facts.now) : nullptr;
    if (worker.away_since || !leader) return false;
    const auto* list =
        leader->role(overlord)->request.current(facts.now, cluster::Epoch(worker.returned_at));
    return list &&
           std::ranges::count(list->listed_workers, node, &cluster::ListedWorker::node) > 0 &&
           std::ranges::count(unreachable_workers(*leader, facts.now), node) == 0;
}

bool is_known_node(const Facts& facts, const std::string& node) {
    return facts.view.last_seen->find(node) || seen_worker(facts, node) ||
           unwatched_server(facts, node);
}

/// The agent may have restarted, too. Then only the announcement shows the new process.
bool is_new_process(const Facts& facts, const std::string& node, Instant since) {
    if (has_returned(facts, node, since.mono)) return true;
    if (since.mono > facts.view.started.mono) return false;
    if (const auto* process = facts.view.last_seen->find(node))
        return process->started > since.wall;
    const auto* worker = seen_worker(facts, node);
    return worker && worker->announced_start > since.wall;
}

}  // namespace

bool does_its_work(const Facts& facts, const std::string& node) {
    if (const auto* worker = seen_worker(facts, node)) return is_at_work(facts, node, *worker);
    if (const auto* server = unwatched_server(facts, node))
        return are_segments_known(facts, node, *server, cluster::Epoch(last_return(facts, node)));
    bool does_work = false;
    cluster::for_each_node(facts.view, [&](const auto& one) {
        if (one.node == node)
            does_work = facts.status_of(one).status == Status::answers && is_at_work(facts, one);
    });
    return does_work && !facts.view.is_pod_unready(node);
}

bool is_restarting(const Facts& facts, const std::string& node) {
    const auto* process = facts.view.last_seen->find(node);
    const auto* worker = seen_worker(facts, node);
    const auto* pod = facts.view.pod_of(node);
    auto away_since = worker ? worker->away_since : std::nullopt;
    if (process && process->state > cluster::SeenProcess::State::runs &&
        facts.status_of(process->tier, node).status >= Status::silent)
        away_since = process->state_since.mono;
    const bool is_on_its_way = away_since > facts.now - starts_again_within ||
                               has_returned(facts, node, facts.now - joins_within) ||
                               restarting_since(facts.view, node) > facts.now - joins_within ||
                               (pod && pod->starts_or_ends());
    return is_on_its_way && !does_its_work(facts, node);
}

bool has_returned(const Facts& facts, const std::string& node, Monotonic since) {
    return last_return(facts, node) > since;
}

std::vector<std::string> still_awaited(const Facts& facts, std::span<const std::string> nodes,
                                       Instant since) {
    auto newcomers = std::ranges::count_if(facts.view.last_seen->processes, [&](const auto& one) {
        return one.second.is_newcomer && one.second.returned_at > since.mono &&
               std::ranges::count(nodes, one.first) == 0 && does_its_work(facts, one.first);
    });
    std::vector<std::string> sentences;
    for (const auto& node : nodes) {
        if (!is_known_node(facts, node)) {
            if (newcomers-- <= 0)
                sentences.push_back(node + " is gone, and no new node has its place.");
            continue;
        }
        const bool is_new = is_new_process(facts, node, since);
        const bool does_work = does_its_work(facts, node);
        if (is_new && does_work) continue;
        sentences.push_back(fmt::format("{} {}.", node,
                                        is_new      ? "has started, but does not do its work yet"
                                        : does_work ? "has not stopped yet"
                                                    : "is away"));
    }
    return sentences;
}

}  // namespace druidwatch::analysis
