#include "analysis/returns.hpp"
#include "config/maintenance.hpp"
#include "watch/agent.hpp"

// How an agent keeps its maintenance windows: those of its file, of commands, and of its peers.

namespace druidwatch::watch {

void Agent::restore_windows(const history::Documents& remembered) {
    follow_clock();
    command_windows_.restore(remembered, loop_.now().wall);
    has_started() ? take_changed_windows() : remember_windows();
}

void Agent::remember_windows() const {
    if (listeners_.remember_windows)
        listeners_.remember_windows(command_windows_.documents(loop_.now().wall));
}

std::expected<void, std::string> Agent::begin_window(config::Maintenance window) {
    follow_clock();
    auto begun = command_windows_.begin(std::move(window));
    if (begun) take_changed_windows();
    return begun;
}

alerting::Windows Agent::end_windows(std::string_view name, const std::string& by) {
    follow_clock();
    auto ended = command_windows_.end(name, loop_.now().wall, by);
    if (!ended.empty()) take_changed_windows();
    return ended;
}

/// An alert may outlast the return of its node by some answers. It must not be sent for that.
void Agent::end_windows_of_returned_nodes() {
    constexpr milliseconds alerts_end_within = 1min;
    follow_clock();
    const auto now = loop_.now();
    auto back_before = std::exchange(nodes_back_since_, {});
    for (const auto& window : command_windows_.all()) {
        if (window.awaited.empty() || !window.is_open(now.wall)) continue;
        const auto cluster =
            std::ranges::find(clusters_, config::cluster_of(window), &ClusterMonitor::name);
        if (cluster == clusters_.end()) continue;
        const auto seen = cluster->snapshot();
        const analysis::Facts facts(seen->view, now.mono);
        if (!still_awaited(facts, window.awaited, now + (window.from - now.wall)).empty()) continue;
        const auto id = config::id_of(window);
        const auto since = nodes_back_since_[id] =
            back_before.try_emplace(id, now.mono).first->second;
        const auto needs_window = [&](const alerting::Alert& alert) {
            return is_present(alert) && !alert.happened_at && !alert.restart_awaited_until &&
                   alerting::in_maintenance({window}, alert, now.wall);
        };
        const bool has_settled =
            seen->in_maintenance.none() && std::ranges::none_of(seen->alerts, needs_window);
        if (!has_settled && now.mono - since < alerts_end_within) continue;
        command_windows_.end_by_return(id, now.wall);
        take_changed_windows();
    }
}

void Agent::accept_loss(const config::Maintenance& acceptance) {
    follow_clock();
    command_windows_.accept_loss(acceptance);
    record_acceptance(acceptance);
    take_changed_windows();
}

void Agent::record_acceptance(const config::Maintenance& acceptance) const {
    if (!listeners_.archive) return;
    listeners_.archive->record({{.at = acceptance.from,
                                 .cluster = config::cluster_of(acceptance),
                                 .what = history::WindowChange{.window = acceptance}}});
}

void Agent::take_windows_of_peer(const std::string& peer, const alerting::Windows& windows) {
    const auto before = std::exchange(windows_of_peers_[peer], windows);
    if (before == windows) return;
    for (const auto& one : windows) {
        // An earlier run may have recorded an older one.
        if (one.accepts_loss && one.from >= started_.wall && std::ranges::count(before, one) == 0)
            record_acceptance(one);
    }
    pass_windows_to_clusters();
}

/// Call it before anything depends on whether a window is open. True if windows have moved.
bool Agent::follow_clock() {
    if (!command_windows_.follow_clock(loop_.now())) return false;
    remember_windows();
    pass_windows_to_clusters();
    note_maintenance(loop_.now().wall);
    return true;
}

/// Publishes at once, so that the caller of a command sees its window in the next answer.
void Agent::take_changed_windows() {
    remember_windows();
    pass_windows_to_clusters();
    note_maintenance(loop_.now().wall);
    distribute_alerts();
    publish(true);
}

/// Those of commands and of peers. If only one agent kept an alert back, the others would still
/// send it.
alerting::Windows Agent::other_windows() const {
    auto all = command_windows_.all();
    for (const auto& [peer, its] : windows_of_peers_) all.insert(all.end(), its.begin(), its.end());
    return all;
}

alerting::Windows Agent::windows() const {
    auto all = settings_->config.alerting.maintenance;
    std::ranges::move(other_windows(), std::back_inserter(all));
    return all;
}

void Agent::pass_windows_to_clusters() {
    const auto all = other_windows();
    for (auto& cluster : clusters_) {
        OtherWindows its;
        std::ranges::copy_if(all, std::back_inserter(its.windows), [&](const auto& window) {
            return window.may_concern(cluster.name());
        });
        if (its.windows.empty() && !cluster.known().has_other_windows()) continue;
        if (std::ranges::any_of(its.windows, &config::Maintenance::accepts_loss))
            cluster.evaluate_soon();
        cluster.known().apply(std::move(its), loop_.now());
        cluster.renew_snapshot();
    }
}

/// Updates the list of open maintenance windows. True if it has changed.
bool Agent::note_maintenance(WallTime now) {
    auto open = alerting::open_windows(windows(), now);
    if (open == open_windows_) return false;
    open_windows_ = std::move(open);
    for (auto& cluster : clusters_) cluster.renew_snapshot();
    return true;
}

}  // namespace druidwatch::watch
