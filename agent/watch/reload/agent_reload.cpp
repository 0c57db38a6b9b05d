#include <algorithm>

#include "watch/agent.hpp"
#include "watch/reload/credentials.hpp"

// How an agent takes new settings while it runs.

namespace druidwatch::watch {

void Agent::use_settings(SettingsPtr next, alerting::Heartbeat* heartbeat) {
    const auto plan = plan_reload(*settings_, *next);
    settings_ = std::move(next);
    listeners_.heartbeat = heartbeat;
    own_alerts_.set_flap_damping(settings_->config.alerting.flap_damping);
    set_peers();
    replace_clusters(plan);
    pass_windows_to_clusters();
    note_maintenance(loop_.now().wall);
    own_alerts_.step(own_alert_inputs(), loop_.now());
    for (auto& cluster : clusters_) cluster.evaluate();
    distribute_alerts();
    publish(true);
}

void Agent::retry_logins() {
    for (auto& cluster : clusters_) cluster.retry_logins();
}

void Agent::reload_succeeded() { set_config_status({.reloaded = loop_.now().wall}); }

void Agent::reload_failed(std::vector<std::string> why) {
    set_config_status({.reloaded = config_status_.reloaded,
                       .errors = std::move(why),
                       .failed_at = loop_.now().wall});
}

void Agent::set_config_status(ConfigStatus status) {
    config_status_ = std::move(status);
    own_alerts_.step(own_alert_inputs(), loop_.now());
    distribute_alerts();
    publish(true);
}

void Agent::set_peers() {
    const auto& alerting = settings_->config.alerting;
    const auto others = urls_of_others(alerting.peers, info_.agent);
    peers_.set_peers(others, credentials_of(alerting.peers_client, settings_->secrets),
                     settings_->logins);
    std::erase_if(windows_of_peers_, [&](const auto& of_peer) {
        return std::ranges::find(others, of_peer.first, name_of_peer) == others.end();
    });
}

void Agent::replace_clusters(const ReloadPlan& plan) {
    std::list<ClusterMonitor> before;
    before.swap(clusters_);
    std::vector<ClusterMonitor*> with_new_probes;
    for (const auto& cluster : settings_->config.clusters) {
        const auto old = std::ranges::find(before, cluster.name, &ClusterMonitor::name);
        if (old == before.end()) {
            std::erase_if(alerts_of_removed_clusters_, [&](const alerting::Alert& alert) {
                return alert.key.cluster == cluster.name;
            });
            add(cluster, loop_.now());
            with_new_probes.push_back(&clusters_.back());
            continue;
        }
        // Moved by splice, so that its address stays the same: its probes refer to it.
        clusters_.splice(clusters_.end(), before, old);
        if (std::ranges::count(plan.kept, cluster.name) > 0) {
            old->known().use_settings(settings_->config.alerting);
        } else {
            old->use_settings(cluster, settings_);
            with_new_probes.push_back(&*old);
        }
    }
    // A server has only one probe that watches its connection. So all old probes must end before
    // the first new one starts, also if a node has moved to another cluster.
    retire(std::move(before));
    for (auto* cluster : with_new_probes) cluster->start();
}

/// The probes of these clusters end when the call returns.
void Agent::retire(std::list<ClusterMonitor> clusters) {
    for (auto& cluster : clusters) {
        // The counter of all clusters never goes down.
        counters_.missed_rounds += cluster.snapshot()->counters.missed_rounds;
        remember(cluster.name(), alerting::Lifecycle());
        resolve_removed_alerts(cluster.known().alerts());
    }
}

/// Resolves the alerts of a cluster that was removed, so that the page and the history tell their
/// end.
void Agent::resolve_removed_alerts(const std::vector<alerting::Alert>& alerts) {
    for (auto alert : alerts) {
        if (alert.state == alerting::AlertState::pending) continue;
        if (alert.state == alerting::AlertState::firing) alert.resolved_at = loop_.now().wall;
        alert.state = alerting::AlertState::resolved;
        if (alert.is_violated()) alert.basis = alerting::Basis::none;
        alert.ends_elsewhere = true;  // the cluster may have moved to other agents
        alerts_of_removed_clusters_.push_back(std::move(alert));
    }
}

}  // namespace druidwatch::watch
