#include "watch/agent.hpp"

// How an agent keeps its maintenance windows: those of its file, of commands, and of its peers.

namespace druidwatch::watch {

void Agent::restore_windows(const history::Documents& remembered) {
    command_windows_.restore(remembered);
    if (listeners_.remember_windows) listeners_.remember_windows(command_windows_.documents());
}

std::expected<void, std::string> Agent::begin_window(config::Maintenance window) {
    auto begun = command_windows_.begin(std::move(window));
    if (begun) take_changed_windows();
    return begun;
}

alerting::Windows Agent::end_windows(std::string_view name) {
    auto ended = command_windows_.end(name, loop_.now().wall);
    if (!ended.empty()) take_changed_windows();
    return ended;
}

/// Publishes at once, so that the caller of a command sees its window in the next answer.
void Agent::take_changed_windows() {
    if (listeners_.remember_windows) listeners_.remember_windows(command_windows_.documents());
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
