#pragma once

#include <list>
#include <memory>

#include "alerting/agent_alerts.hpp"
#include "alerting/command_windows.hpp"
#include "alerting/delivery/alertmanager.hpp"
#include "alerting/delivery/heartbeat.hpp"
#include "alerting/delivery/sent_by_peers.hpp"
#include "alerting/webhooks/webhooks.hpp"
#include "history/history_writer.hpp"
#include "net/http/http.hpp"
#include "net/loop/loop.hpp"
#include "probes/probe.hpp"
#include "watch/cluster_monitor.hpp"
#include "watch/event_detector.hpp"
#include "watch/overload.hpp"
#include "watch/part_recorder.hpp"
#include "watch/peers/peers.hpp"
#include "watch/reload/reload_plan.hpp"
#include "watch/reload/settings.hpp"
#include "watch/remembered_past.hpp"

namespace druidwatch::watch {

/// What this agent tells others about itself.
struct AgentInfo {
    std::string agent;  ///< host:port of its external URL
    std::string version;
    std::string external_url{};  ///< the URL by which a person reaches it
    std::string config_file{};   ///< an absolute path; empty: started without a file, for localhost
};

/// Who gets alerts and events from the agent. Each may be nullptr.
struct Listeners {
    alerting::AlertmanagerClient* alertmanagers = nullptr;
    alerting::Heartbeat* heartbeat = nullptr;
    alerting::Webhooks* webhooks = nullptr;
    /// Gets the alerts of a cluster that the agent needs after a restart, whenever they have
    /// changed. Must not block.
    std::function<void(const std::string& cluster, const std::vector<alerting::RememberedAlert>&)>
        remember = nullptr;
    history::HistoryWriter* archive = nullptr;
    /// Gets each snapshot with the inputs that have led to it. Must not block.
    std::function<void(SnapshotPtr, InputEvents)> record = nullptr;
    /// Whether the recording can be written. Empty: nothing is recorded.
    std::function<bool()> is_recording_written = nullptr;
    /// Gets the maintenance windows that the agent needs after a restart. Must not block.
    std::function<void(history::Documents)> remember_windows = nullptr;
    /// The same for the past of the clusters.
    std::function<void(const std::vector<RememberedPast>&)> remember_past = nullptr;
};

/// Runs the whole watch: starts the probes of every cluster, evaluates a cluster when an answer
/// means something new or a deadline has come, publishes snapshots, and passes alerts on.
///
/// Use it in the loop's thread only.
class Agent {
  public:
    /// If no check was answered or failed for this time, the agent itself does not work. Then it
    /// sends no heartbeat, and its Watchdog ends.
    static constexpr milliseconds lifeless_after = 1min;

    /// `http` is for the servers other than Druid. Both it and `gates` must outlive the loop's
    /// tasks. The agent itself may be destroyed while the loop runs.
    Agent(probes::Gates& gates, net::HttpClient& http, SettingsPtr settings, AgentInfo info,
          SnapshotBoard& board, Listeners listeners = {});
    ~Agent();

    /// Takes over the alerts and incidents from before a restart. Call it before `start`, or when
    /// the disk answers at last. Then what the agent has learned meanwhile stays.
    void restore(std::vector<alerting::RememberedAlert> remembered);

    /// Takes over the maintenance windows among these documents, in the same way.
    void restore_windows(const history::Documents& remembered);

    /// Takes over the past of the clusters, in the same way.
    void restore_past(const std::vector<RememberedPast>& remembered);

    void start();
    /// Passes the past of the clusters on at once. Call it when the agent stops.
    void remember_past();

    /// See `CommandWindows::begin`, `end` and `accept_loss`.
    std::expected<void, std::string> begin_window(config::Maintenance window);
    alerting::Windows end_windows(std::string_view name, const std::string& by);
    void accept_loss(const config::Maintenance& acceptance);
    RollClaims& rolls() { return rolls_; }

    /// Uses other settings from now on. What is known of a cluster stays, and so do its alerts, and
    /// the probes whose own settings are the same. If a
    /// cluster is gone, its alerts resolve here; in Alertmanager they expire. `heartbeat` replaces
    /// the old one. The caller must set the new Alertmanagers before.
    void use_settings(SettingsPtr next, alerting::Heartbeat* heartbeat);
    /// For a reload that changes no cluster: a person may have repaired a server.
    void retry_logins();

    /// Tells that the configuration file was read again, without errors. New settings alone don't
    /// prove that: after a change of a secret, they have the old configuration.
    void reload_succeeded();

    /// Tells that a reload failed, so the agent keeps its settings. `why` has at least one reason.
    void reload_failed(std::vector<std::string> why);

  private:
    void add(const config::Cluster& cluster, Instant starts);
    void set_config_status(ConfigStatus status);
    void set_peers();
    void replace_clusters(const ReloadPlan& plan);
    void retire(std::list<ClusterMonitor> clusters);
    void resolve_removed_alerts(const std::vector<alerting::Alert>& alerts);
    std::vector<alerting::AlertInput> own_alert_inputs() const;
    void take_peer_report(const std::string& peer, const PeerReport& report, Instant asked);
    void take_evaluation(const ClusterMonitor& cluster, ChangeKind news);
    void note_overload(Instant now);
    void count(const probes::ProbeReport& report);
    void publish(bool changed);
    void publish_soon();
    bool has_started() const { return next_second_.is_planned(); }
    bool is_working() const;
    std::vector<alerting::Alert> other_alerts() const;
    void distribute_alerts(const ClusterMonitor& cluster);
    void distribute_alerts();
    void update_webhooks();
    void remember(const std::string& cluster, const alerting::Lifecycle& lifecycle);
    void remember_past_when_due();
    void pass_windows_to_clusters();
    void take_changed_windows();
    void end_windows_of_returned_nodes();
    void remember_windows() const;
    void take_windows_of_peer(const std::string& peer, const alerting::Windows& windows);
    void record_acceptance(const config::Maintenance& acceptance) const;
    bool follow_clock();
    alerting::Windows other_windows() const;
    alerting::Windows windows() const;
    bool note_maintenance(WallTime now);
    bool note_sent_by_peers();
    void work_every_second();

    net::Loop& loop_;
    net::HttpClient& http_;
    probes::Gates& gates_;
    net::HttpClient peers_http_{loop_, {.kept_as = os::DescriptorUse::alert}};
    SettingsPtr settings_;
    AgentInfo info_;
    SnapshotBoard& board_;
    Listeners listeners_;
    Instant started_;
    Counters counters_;
    ConfigStatus config_status_;
    std::list<ClusterMonitor> clusters_;
    InputEvents unrecorded_;  ///< since the last snapshot
    /// Resolved alerts of clusters that were removed.
    std::vector<alerting::Alert> alerts_of_removed_clusters_;
    alerting::Lifecycle own_alerts_;
    alerting::CommandWindows command_windows_{started_};
    alerting::Windows open_windows_;
    std::map<std::string, alerting::Windows> windows_of_peers_;
    std::map<std::string, Monotonic> nodes_back_since_;  ///< by the id of their open window
    RollClaims rolls_;
    std::shared_ptr<const alerting::ToldByReceiver> told_;
    alerting::SentByPeers alerts_of_peers_;
    alerting::PeerAlerts sent_by_peers_;
    std::map<std::string, std::vector<alerting::RememberedAlert>> remembered_;  ///< by cluster
    Monotonic next_remembered_past_{};
    std::optional<alerting::LocalFailure> local_failure_;
    Overload overload_;
    EventDetector event_detector_;
    PartRecorder part_recorder_;
    std::optional<Monotonic> last_answer_;
    Monotonic published_at_{};
    std::uint64_t evaluations_published_ = 0;
    net::Job next_publication_{loop_.jobs(), [this] { publish(true); }};
    Peers peers_;
    net::Job next_second_{loop_.jobs(), [this] { work_every_second(); }};
};

}  // namespace druidwatch::watch
