#include "watch/agent.hpp"

#include "alerting/agent_alerts.hpp"
#include "cluster/peer_reach.hpp"
#include "watch/stored_report.hpp"

namespace druidwatch::watch {
namespace {

// After a change, the next snapshot may be this much later. A snapshot has all clusters,
// and after a start or in a large outage thousands of answers are new within a second.
constexpr milliseconds published_within{50};

// The last snapshot keeps the old copy of each cluster that has a new one. With a thousand
// clusters, a whole second of these would need much memory, and freeing them at once would delay an
// alert.
constexpr std::uint64_t published_after_evaluations = 40;

// Thousands of first checks at the same moment would wait for each other, and each needs memory
// meanwhile. So a thousand clusters start within 20 s.
constexpr std::size_t started_together = 10;
constexpr milliseconds starts_apart{200};

/// Over how much time the first checks are spread. If thousands of nodes were asked everything
/// in the first second, many answers would come too late.
milliseconds first_rounds_within(const Settings& settings) {
    constexpr milliseconds of_a_cluster{10};
    if (settings.is_awaited()) return 0ms;
    return std::max<milliseconds>(1s, of_a_cluster * settings.config.clusters.size());
}

/// Of the alerts from before the start, keeps those that fired, and that have not fired in this
/// run.
void keep_only_news(
    std::vector<alerting::RememberedAlert>& before,
    const std::map<std::string, std::vector<alerting::RememberedAlert>>& of_this_run) {
    std::set<alerting::AlertKey> fired;
    for (const auto& [cluster, alerts] : of_this_run) {
        for (const auto& one : alerts) {
            if (one.alert.state != alerting::AlertState::pending) fired.insert(one.alert.key);
        }
    }
    std::erase_if(before, [&](const auto& one) {
        return one.alert.state != alerting::AlertState::firing || fired.contains(one.alert.key);
    });
}

}  // namespace

Agent::Agent(probes::Gates& gates, net::HttpClient& http, SettingsPtr settings, AgentInfo info,
             SnapshotBoard& board, Listeners listeners)
    : loop_(gates.loop()),
      http_(http),
      gates_(gates),
      settings_(std::move(settings)),
      info_(std::move(info)),
      board_(board),
      listeners_(listeners),
      started_(loop_.now()),
      peers_(loop_, peers_http_, [this](const auto& peer, const auto& report, Instant asked) {
          take_peer_report(peer, report, asked);
      }) {
    auto starts = loop_.now();
    for (const auto& cluster : settings_->config.clusters) {
        add(cluster, starts);
        const bool is_group_full = clusters_.size() % started_together == 0;
        if (is_group_full && !settings_->is_awaited()) starts = starts + starts_apart;
    }
}

Agent::~Agent() = default;

void Agent::add(const config::Cluster& cluster, Instant starts) {
    clusters_.emplace_back(cluster,
                           ClusterMonitor::Dependencies{
                               loop_, http_, gates_, settings_, first_rounds_within(*settings_),
                               [this](const auto& report) { count(report); },
                               std::bind_front(&Agent::take_evaluation, this),
                               listeners_.record ? &unrecorded_ : nullptr},
                           starts);
}

void Agent::start() {
    for (auto& cluster : clusters_) cluster.start();
    set_peers();
    pass_windows_to_clusters();
    note_maintenance(loop_.now().wall);
    publish(true);
    next_second_.plan(loop_.in(ClusterMonitor::renewal), net::Job::urgent);
}

void Agent::take_evaluation(const ClusterMonitor& cluster, ChangeKind news) {
    ++counters_.evaluations;
    follow_clock();
    if (news == ChangeKind::alerts || loop_.jobs().is_behind()) distribute_alerts(cluster);
    if (news != ChangeKind::nothing) {
        publish_soon();
    } else if (counters_.evaluations - evaluations_published_ >= published_after_evaluations &&
               !loop_.is_overloaded()) {
        publish(false);
    }
}

/// Publishing concerns all clusters, so it costs more than an evaluation. If the agent has no time
/// for it, `work_every_second` publishes.
void Agent::publish_soon() {
    if (next_publication_.is_planned()) return;
    // Whoever asks for a single round waits for its last answer.
    if (settings_->is_awaited()) return next_publication_.plan(loop_.now().mono, 0ms);
    // Not at once, because the senders of alerts go first.
    next_publication_.plan(std::max(loop_.in(1ms), published_at_ + published_within), 1min);
}

void Agent::count(const probes::ProbeReport& report) {
    ++counters_.probes;
    if (report.failure == Reason::local) {
        local_failure_ = {fmt::format("{} on {}: {}", report.check, report.target, report.error),
                          loop_.now()};
    } else {
        last_answer_ = loop_.now().mono;
    }
    if (report.failure) ++counters_.failures[std::string(name_of(*report.failure))];
}

std::vector<alerting::Alert> Agent::other_alerts() const {
    auto alerts = own_alerts_.alerts();
    std::ranges::copy(alerts_of_removed_clusters_, std::back_inserter(alerts));
    const auto all_windows = windows();
    for (auto& alert : alerts) alerting::apply_windows(all_windows, alert, loop_.now().wall);
    return alerts;
}

void Agent::publish(bool changed) {
    changed = follow_clock() || changed || next_publication_.is_planned();
    next_publication_.cancel();
    published_at_ = loop_.now().mono;
    evaluations_published_ = counters_.evaluations;
    auto snapshot =
        std::make_shared<Snapshot>(Snapshot{.taken = loop_.now(),
                                            .started = started_,
                                            .agent = info_.agent,
                                            .version = info_.version,
                                            .external_url = info_.external_url,
                                            .config_file = info_.config_file,
                                            .other_alerts = other_alerts(),
                                            .maintenance = open_windows_,
                                            .counters = counters_,
                                            .config_status = config_status_,
                                            .peers = peers_.status(),
                                            .config = {settings_, &settings_->config},
                                            .other_certificates = loop_.certificates().of_others(),
                                            .is_overloaded = overload_.has_lasted(),
                                            .command_windows = command_windows_.all(),
                                            .rolls = rolls_.own(published_at_),
                                            .told = told_});
    snapshot->clusters.reserve(clusters_.size());
    for (auto& cluster : clusters_) {
        // A pause must be recorded before the time that follows it, or a replay lets the holds run.
        cluster.note_pause(snapshot->taken);
        snapshot->clusters.push_back(cluster.snapshot());
        snapshot->counters.missed_rounds += cluster.snapshot()->counters.missed_rounds;
    }
    if (listeners_.alertmanagers) snapshot->alertmanagers = listeners_.alertmanagers->status();
    if (listeners_.webhooks) snapshot->webhooks = listeners_.webhooks->status();
    if (listeners_.archive) {
        auto events = event_detector_.new_events(*snapshot);
        std::ranges::move(part_recorder_.new_events(*snapshot), std::back_inserter(events));
        listeners_.archive->record(std::move(events));
        snapshot->history = listeners_.archive->status();
    }
    if (listeners_.is_recording_written) {
        snapshot->is_recording_written = listeners_.is_recording_written();
    }
    if (listeners_.record) listeners_.record(snapshot, std::exchange(unrecorded_, {}));
    board_.publish(std::move(snapshot), changed);
}

bool Agent::is_working() const {
    return last_answer_ && loop_.now().mono - *last_answer_ < lifeless_after;
}

/// Passes on a change at once. Its cost depends on this cluster alone.
void Agent::distribute_alerts(const ClusterMonitor& cluster) {
    if (auto* alertmanagers = listeners_.alertmanagers) {
        alertmanagers->update(cluster.name(), cluster.snapshot()->alerts, sent_by_peers_);
        if (alertmanagers->waits_for_peers()) peers_.set_hurried(true);
    }
    remember(cluster.name(), cluster.known().lifecycle());
}

/// Passes on what can wait for a second, such as new evidence.
void Agent::distribute_alerts() {
    auto* alertmanagers = listeners_.alertmanagers;
    if (alertmanagers) alertmanagers->update({}, other_alerts(), sent_by_peers_);
    remember({}, own_alerts_);
    const auto waits = [](const alerting::Alert& alert) {
        return (alert.state == alerting::AlertState::pending || fires_without_proof(alert)) &&
               alert.key.tier != Tier::agent;
    };
    // While checks wait for CPU time, few clusters change in a second. `take_evaluation` then
    // passes on their alerts.
    const bool is_behind = loop_.jobs().is_behind();
    bool an_alert_waits = false;
    for (const auto& cluster : clusters_) {
        if (!is_behind) distribute_alerts(cluster);
        an_alert_waits = an_alert_waits || std::ranges::any_of(cluster.snapshot()->alerts, waits);
    }
    peers_.set_hurried(an_alert_waits || (alertmanagers && alertmanagers->waits_for_peers()) ||
                       (told_ && listeners_.webhooks->waits_for_peers()));
}

/// Call it after `publish`, so that the incidents are as new as the alerts.
void Agent::update_webhooks() {
    if (!listeners_.webhooks) return;
    listeners_.webhooks->update({}, other_alerts(), nullptr);
    for (const auto& cluster : clusters_)
        listeners_.webhooks->update(cluster.name(), cluster.snapshot()->alerts,
                                    part_recorder_.incident_of(cluster.name()));
}

/// Takes the report of a peer. All agents may share one configuration file, so an agent may find
/// itself among its peers; that report is ignored.
void Agent::take_peer_report(const std::string& peer, const PeerReport& report, Instant asked) {
    if (report.agent == info_.agent) return;
    follow_clock();
    take_windows_of_peer(peer, report.maintenance);
    alerts_of_peers_.hear(peer, report.sends, asked.mono);
    rolls_.hear(peer, report.rolls, asked.mono);
    if (listeners_.webhooks) {
        const auto names = report.clusters | std::views::keys;
        listeners_.webhooks->hear(peer, {.sends_first = report.agent < info_.agent,
                                         .clusters = {names.begin(), names.end()},
                                         .told = report.told,
                                         .asked = asked.mono});
    }
    const bool have_windows_changed = note_maintenance(loop_.now().wall);
    if (note_sent_by_peers() || have_windows_changed) distribute_alerts();
    if (have_windows_changed) publish(true);
    for (auto& cluster : clusters_) {
        const auto now = loop_.now();
        PeerUpdate update{peer, now.mono - asked.mono};
        if (report.clusters.contains(cluster.name()))
            update.reach = report.clusters.at(cluster.name());
        if (report.proved.contains(cluster.name()))
            update.proved = report.proved.at(cluster.name());
        if (cluster.known().apply(std::move(update), now).changed) cluster.evaluate_soon();
    }
}

void Agent::restore(std::vector<alerting::RememberedAlert> remembered) {
    const auto now = loop_.now();
    if (has_started()) keep_only_news(remembered, remembered_);
    const auto of = [&](std::string_view cluster) {
        std::vector<alerting::RememberedAlert> chosen;
        std::ranges::copy_if(remembered, std::back_inserter(chosen),
                             [&](const auto& one) { return one.alert.key.cluster == cluster; });
        return chosen;
    };
    std::vector<alerting::Alert> reported;
    for (const auto& one : remembered) reported.push_back(one.alert);
    event_detector_.take_as_reported(reported);
    // Without remembered alerts, there was no earlier run. The loop must not wait for the disk.
    if (listeners_.archive && !remembered.empty() && !has_started())
        part_recorder_.resume(
            read_report(*listeners_.archive, {now.wall - 1h, WallTime::max()}, now.wall));
    own_alerts_.restore(of({}), now);
    for (auto& cluster : clusters_) {
        cluster.known().restore(of(cluster.name()), now);
        cluster.renew_snapshot();
        remember(cluster.name(), cluster.known().lifecycle());
    }
    remember({}, own_alerts_);
}

void Agent::remember(const std::string& cluster, const alerting::Lifecycle& lifecycle) {
    if (!listeners_.remember) return;
    auto alerts = lifecycle.remember(loop_.now());
    auto& before = remembered_[cluster];
    if (!alerting::worth_remembering(alerts, before)) return;
    listeners_.remember(cluster, alerts);
    before = std::move(alerts);
}

/// Updates what is known of the alerts that other agents send. True if it has changed.
bool Agent::note_sent_by_peers() {
    auto sent = alerts_of_peers_.alerts(loop_.now().mono);
    if (sent == sent_by_peers_) return false;
    sent_by_peers_ = std::move(sent);
    return true;
}

std::vector<alerting::AlertInput> Agent::own_alert_inputs() const {
    std::vector<alerting::AlertInput> own;
    if (is_working()) own.push_back(alerting::watchdog(info_.agent));
    own.push_back(alerting::resources_exhausted(info_.agent, local_failure_, loop_.now().mono));
    own.push_back(alerting::configuration_stale(info_.agent, config_status_.errors,
                                                config_status_.failed_at));
    if (listeners_.alertmanagers) {
        auto receivers = listeners_.alertmanagers->status();
        if (listeners_.webhooks)
            std::ranges::move(listeners_.webhooks->status(), std::back_inserter(receivers));
        own.push_back(alerting::notifications_failing(info_.agent, receivers));
    }
    for (const auto& peer : peers_.status()) {
        if (!peer.answers.has_value()) continue;  // not asked yet
        own.push_back(alerting::peer_silent(peer.peer, peer.error, peer.failed_at));
    }
    own.push_back(alerting::certificate_expiring(info_.agent, loop_.certificates().of_others(),
                                                 loop_.now().wall));
    alerting::apply_overrides(own, settings_->config.alerting.overrides);
    return own;
}

void Agent::note_overload(Instant now) {
    constexpr auto advice =
        "checks wait for CPU time: raise the agent's CPU limit, set longer intervals in "
        "global.poll, or move clusters to another agent";
    const auto lately = now.mono - 2s;
    const bool was_overloaded = overload_.has_lasted();
    overload_.note(loop_.jobs().last_backlog() > lately ||
                       loop_.wheel().delays().could_not_listen(lately, now.mono),
                   now.mono);
    const bool is_overloaded = overload_.has_lasted();
    if (is_overloaded) local_failure_ = {advice, now};
    if (is_overloaded && !was_overloaded) loop_.log().warn(advice);
    if (was_overloaded && !is_overloaded) loop_.log().info("the agent has enough CPU time again");
}

void Agent::work_every_second() {
    end_windows_of_returned_nodes();
    const auto now = loop_.now();
    note_overload(now);
    if (!loop_.start_waiting_work()) local_failure_ = {"it can't start a thread", now};
    loop_.certificates().forget_old(now.mono);
    const auto forgotten =
        std::erase_if(alerts_of_removed_clusters_, [now](const alerting::Alert& alert) {
            return now.wall - alert.resolved_at > alerting::Lifecycle::resolved_stays;
        });
    const bool has_clock_stepped = follow_clock();
    if (command_windows_.forget_old(now.wall)) take_changed_windows();
    const bool have_windows_changed = note_maintenance(now.wall) || has_clock_stepped;
    if (have_windows_changed) remember_windows();  // with a time at which a window is over
    const bool news =
        own_alerts_.step(own_alert_inputs(), now) || have_windows_changed || forgotten > 0;
    note_sent_by_peers();
    const bool shares_webhooks = listeners_.webhooks && !settings_->config.alerting.peers.empty();
    told_ = shares_webhooks
                ? std::make_shared<alerting::ToldByReceiver>(listeners_.webhooks->told())
                : nullptr;
    distribute_alerts();
    publish(news);
    update_webhooks();
    remember_past_when_due();
    if (listeners_.heartbeat && is_working()) listeners_.heartbeat->report_working();
    next_second_.plan(loop_.in(ClusterMonitor::renewal), net::Job::urgent);
}

}  // namespace druidwatch::watch
