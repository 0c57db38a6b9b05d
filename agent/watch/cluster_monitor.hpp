#pragma once

#include "cluster/discovery/discovery.hpp"
#include "config/config.hpp"
#include "probes/kubernetes/api_probe.hpp"
#include "watch/changes.hpp"
#include "watch/cluster_state.hpp"
#include "watch/discovery/known_nodes.hpp"
#include "watch/probe_setup.hpp"
#include "watch/reload/settings.hpp"

namespace druidwatch::watch {

/// What an evaluation has brought for people.
enum class ChangeKind {
    nothing,  ///< only time has passed
    answers,  ///< an answer means something else than the one before
    alerts,   ///< an alert fired or resolved
};

/// Runs the probes of one cluster and decides when the cluster is evaluated. Discovery adds and
/// removes probes.
///
/// Use it in the loop's thread only. It must not be moved.
class ClusterMonitor {
  public:
    /// How often the snapshot is renewed although nothing has changed, so that its times stay true.
    static constexpr milliseconds renewal = 1s;

    /// What all clusters share.
    struct Dependencies {
        net::Loop& loop;
        net::HttpClient& http;
        probes::Gates& gates;
        SettingsPtr settings;
        /// Over how much time the first checks after a start are spread.
        milliseconds first_rounds_within;
        std::function<void(const probes::ProbeReport&)> count;
        /// Called after each evaluation.
        std::function<void(const ClusterMonitor&, ChangeKind)> evaluated;
        InputEvents* recorded;  ///< gets every input; nullptr if nothing is recorded
    };

    /// `cluster` must belong to the settings. Its first checks come after `starts`.
    ClusterMonitor(const config::Cluster& cluster, Dependencies shared, Instant starts);
    ClusterMonitor(const ClusterMonitor&) = delete;
    ClusterMonitor& operator=(const ClusterMonitor&) = delete;

    const config::Cluster& config() const { return *setup_.cluster; }
    const std::string& name() const { return config().name; }
    ClusterState& known() { return *known_; }
    const ClusterState& known() const { return *known_; }

    /// The nodes and spares, for the agent's next start.
    ClusterMemory memory() const;
    /// Takes them over, unless the configuration finds its nodes in another way. Call it before
    /// `start`.
    void restore(const ClusterMemory& earlier);
    /// Whether nodes have come or gone since the last call.
    bool take_change_of_nodes() { return std::exchange(have_nodes_changed_, false); }

    /// Starts the probes that do not run yet.
    void start();

    /// Uses another description of the cluster, which must belong to `next`. The probes stay whose
    /// own settings are the same. The others end now, and `start` starts the new ones.
    void use_settings(const config::Cluster& cluster, SettingsPtr next);
    /// Ends the pauses after refused logins to ZooKeeper and the metadata store.
    void retry_logins();

    /// Evaluates what is known now.
    void evaluate();
    /// Call it after a new input. The inputs of one turn of the loop are evaluated together.
    void evaluate_soon();
    /// If the agent had no CPU time since the last call, leaves that time out of the holds.
    void note_pause(Instant now);

    /// As it was last evaluated. Its times are at most `renewal` old, unless the agent is
    /// overloaded.
    std::shared_ptr<const ClusterSnapshot> snapshot() const { return snapshot_; }
    void renew_snapshot();

  private:
    ProbeSetup setup(const config::Cluster& cluster);
    void make_probes();
    void compare_hosts();
    void look_for_nodes();
    void look_at_pods(const cluster::PlannedAbsences& planned);
    /// Returns whether they have changed.
    bool look_at_certificates();
    void look_for_servers(const cluster::PlannedAbsences& planned);
    void look_for_processes(const cluster::PlannedAbsences& planned);
    bool is_first_list_late() const;
    cluster::NodeList add_remembered(cluster::NodeList nodes, bool is_whole,
                                     const cluster::PlannedAbsences& planned);
    void stop_paused_probes();
    void stop_probes(const std::function<bool(const TierProbe&)>& is_old);
    void stop_probes_not_in(cluster::NodeList& nodes);
    void renew_server_probes();
    void start_probes();
    bool are_names_compared() const;
    void update_intervals();
    void limit_evaluations(Monotonic last_began);
    void wait_for_deadline();
    void on_deadline();
    std::uint64_t missed_rounds() const;
    void take_answer(cluster::Answer answer);
    void react_to(const cluster::Effects& effects);
    void learn_addresses();
    void set_nodes(cluster::NodeList nodes);
    void log(const std::vector<Change>& changes) const;
    void log_failure(const probes::ProbeReport& report) const;

    Dependencies shared_;
    std::shared_ptr<ClusterState> known_;
    ProbeSetup setup_;
    TierProbes probes_;
    std::shared_ptr<probes::kubernetes::ApiProbe> kubernetes_;  ///< nullptr without pods
    /// The time of the answer that last reported which nodes exist.
    std::optional<Monotonic> nodes_as_of_;
    /// All configured addresses have been compared with each other.
    bool doubles_found_ = false;
    /// The last list of processes, until all of its names have been compared with the nodes.
    std::optional<cluster::Observation<cluster::Announcements>> half_compared_;
    /// Of the last run. Each part is emptied when it has been compared with what discovery finds.
    KnownNodes remembered_;
    bool have_nodes_changed_ = false;
    Monotonic evaluated_at_;
    Monotonic next_evaluation_from_{};
    Monotonic pauses_noted_until_;
    Monotonic hosts_compared_at_{};
    std::optional<std::uint64_t>
        certificates_as_of_;        ///< a version; nullopt after a change of nodes
    bool has_new_answers_ = false;  ///< since then, an answer has come that means something new
    std::shared_ptr<const ClusterSnapshot> snapshot_;
    Monotonic renewed_at_{};
    net::Job evaluation_{shared_.loop.jobs(), [this] { evaluate(); }};
    net::Job next_deadline_{shared_.loop.jobs(), [this] { on_deadline(); }};
    std::uint64_t missed_before_ = 0;  ///< missed rounds of probes that were removed
};

}  // namespace druidwatch::watch
