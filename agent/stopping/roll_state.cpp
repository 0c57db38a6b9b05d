#include "stopping/roll_state.hpp"

#include <boost/url/parse_query.hpp>

#include "analysis/returns.hpp"
#include "base/human_time.hpp"
#include "base/utf8.hpp"
#include "config/maintenance.hpp"
#include "stopping/request.hpp"

namespace druidwatch::stopping {
namespace {

/// A firewall may have changed since.
constexpr milliseconds election_proves_for = 24h;

void add_leaders(RollState& state, const analysis::Facts& facts) {
    const auto& view = facts.view;
    for (const auto role : cluster::both_roles) {
        if (const auto* leader = view.druid ? view.druid->sole_leader(role, facts.now) : nullptr)
            state.leaders.push_back(leader->node);
    }
    if (const auto* primary = view.metadata ? view.metadata->primary(facts.now) : nullptr)
        state.leaders.push_back(primary->node);
    if (!facts.ensemble) return;
    for (const auto& member : facts.ensemble->members) {
        const auto& node = member.asked->node;
        const auto* told = member.asked->state.current(facts.now);
        if (told && told->mode == cluster::ServerMode::leader) {
            state.leaders.push_back(node);
        } else if (member.voter && !has_returned(facts, node, facts.now - election_proves_for)) {
            state.unproved_followers.push_back(node);
        }
    }
}

void add_window(RollState& state, const analysis::Facts& facts, const watch::Snapshot& snapshot) {
    const auto window = std::ranges::find(snapshot.command_windows, state.window, config::id_of);
    if (window == snapshot.command_windows.end()) return;
    const auto now = snapshot.taken;
    state.is_window_open = now.wall < window->to;
    state.awaited = still_awaited(facts, window->awaited, now + (window->from - now.wall));
    // A window may reach its end while it only waits for the alerts of its nodes to resolve.
    state.are_nodes_back = !state.is_window_open && state.awaited.empty();
    state.window_ended_by = window->ended_by;
}

}  // namespace

std::expected<RollRequest, std::string> parse_roll_request(std::string_view query) {
    constexpr std::size_t longest = 200;
    const auto parameters = boost::urls::parse_query(query);
    if (!parameters) return std::unexpected("the query can't be read");
    RollRequest request;
    std::string over;
    const std::map<std::string, std::string*> fields{{"run", &request.run},
                                                     {"cluster", &request.cluster},
                                                     {"window", &request.window},
                                                     {"by", &request.author},
                                                     {"over", &over}};
    for (const auto& parameter : *parameters) {
        const auto key = parameter.key.decode();
        if (!fields.contains(key))
            return std::unexpected(fmt::format("unknown parameter `{}`", key));
        *fields.at(key) = without_control_characters(parameter.value.decode().substr(0, longest));
    }
    if (request.run.empty()) return std::unexpected("give `run`, a text that no other run has");
    request.is_over = over == "true";
    return request;
}

std::expected<RollState, std::string> answer_roll(const RollRequest& request,
                                                  watch::RollClaims& claims,
                                                  const watch::Snapshot& snapshot, Instant now) {
    std::vector<std::string> names;
    for (const auto& cluster : snapshot.clusters) names.push_back(cluster.view.name);
    const auto name = choose_cluster(request.cluster, names);
    if (!name) return std::unexpected(name.error());
    RollState state{
        .cluster = *name, .has_peers = !snapshot.peers.empty(), .window = request.window};
    if (request.is_over) {
        claims.release(*name, request.run);
    } else if (const auto other =
                   claims.claim({*name, request.run, request.author, now.wall}, now.mono)) {
        state.refusal = fmt::format(
            "Another run of `druidwatch roll` has the cluster {}. It was begun by {} at {}.", *name,
            other->author, human(other->since));
    }
    const auto& cluster =
        snapshot
            .clusters[static_cast<std::size_t>(std::ranges::find(names, *name) - names.begin())];
    state.is_healthy = cluster.health.is_healthy == true;
    state.summary = cluster.health.sentence;
    const auto page = std::ranges::find_if(cluster.alerts, [](const alerting::Alert& alert) {
        return is_sent_as_firing(alert) && alert.is_violated() &&
               alert.severity == invariants::Severity::critical;
    });
    if (page != cluster.alerts.end()) state.page = page->description;
    const analysis::Facts facts(cluster.view, snapshot.taken.mono);
    add_leaders(state, facts);
    add_window(state, facts, snapshot);
    return state;
}

}  // namespace druidwatch::stopping
