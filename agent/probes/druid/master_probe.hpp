#pragma once

#include "cluster/druid/master.hpp"
#include "cluster/ingestion/stats_schedule.hpp"
#include "probes/druid/http_probe.hpp"

namespace druidwatch::probes::druid {

/// Says when to run a check earlier than its long interval: after a restart of the process,
/// because the answer may have changed, and some time after the check failed.
class EarlyRepeat {
  public:
    static constexpr milliseconds retry{10s};

    /// The process refused a connection, so it has ended. What comes back is a new process.
    void refused() { next_ = Monotonic::min(); }

    /// `settled`: there was an answer, or a failure that does not change if we ask again.
    void asked(bool settled, Monotonic now) { next_ = settled ? Monotonic::max() : now + retry; }

    /// Call it when the process answers any check. Returns true once for each reason to ask.
    bool take_due(Monotonic now) {
        if (now < next_) return false;
        next_ = Monotonic::max();
        return true;
    }

  private:
    Monotonic next_ = Monotonic::max();
};

/// Asks one master about each role that it has. Also asks the leading Coordinator about the
/// cluster, and the leading Overlord about ingestion.
class MasterProbe final : public HttpProbe {
  public:
    MasterProbe(ProbeContext context, std::shared_ptr<Dependencies> dependencies,
                const cluster::Master& node);

  private:
    template <class T>
    using Check = cluster::Check<cluster::Master, T>;

    /// What the probe keeps for each role that the master has.
    struct RoleState {
        cluster::Role role;
        const Check<bool>& leads;
        const Check<cluster::NamedLeader>& leader;
        const Check<cluster::LeaderRequest>& work;
        std::optional<bool> is_leader{};  ///< the newest `isLeader`; empty if it failed
        bool has_answered = false;        ///< it has answered `isLeader` before
        Monotonic answered_at{};          ///< its last answer to isLeader
        bool has_worked = false;          ///< it has done a leader's work since it leads
        bool answers_work = false;        ///< the same, but perhaps before its first `isLeader`
        unsigned term = 0;                ///< changes whenever the master does not lead

        /// nullopt if the master does not lead.
        std::optional<unsigned> own_term() const {
            return is_leader == true ? std::optional(term) : std::nullopt;
        }
    };

    template <cluster::Role R>
    void add_role(const cluster::Master& master);
    net::Task<void> ask_leads(RoleState& state, Round& round);
    void record_is_leader(RoleState& state, const Result<bool>& answer);
    void notice_restart(const Result<bool>& answer);
    void reconnect_if_leader_is_missing(cluster::Role role);
    net::Task<void> ask_properties(Round& round);
    /// Runs one check after the other, because only one blocking request may run at a time.
    net::Task<void> run_blocking_round(Round& round);
    net::Task<void> ask_work(RoleState& state, Round& round);
    /// Sends `what`, or a plain request if only `what` fails.
    net::Task<Passage> send_for_work(const RoleState& state, cluster::CheckRequest what,
                                     milliseconds within);
    net::Task<Passage> send_plainly_for_work(cluster::Role role, bool is_count,
                                             milliseconds within);
    /// `term`: `own_term` when the request was sent. Returns true if no listed worker takes tasks.
    bool report_work(RoleState& state, std::optional<unsigned> term, HttpExchange went,
                     Round& round);
    /// The gate has no proof that a count is harmless. Lets `poller` try again.
    void wait_for_proof(Refusal refusal, Poller& poller, Round& round);

    void add_checks_of_leader();
    template <class T>
    Poller& poll_while_leading(const Check<T>& check);
    template <class T>
    net::Task<std::optional<cluster::Observation<T>>> ask_if_leading(const Check<T>& check,
                                                                     milliseconds at_least = {});
    net::Task<void> ask_duties(Round& round);
    void report_duties(Round& round, cluster::Observation<cluster::Duties> seen);
    /// Runs the checks about the data that are due, one after the other.
    net::Task<void> ask_about_data(Round& round);
    template <class T>
    net::Task<void> run_if_due(const Check<T>& check, Round& round, milliseconds at_least = {});
    net::Task<void> ask_about_sizes(Round& round);
    net::Task<void> ask_time_chunks(Round& round);
    net::Task<void> ask_rule_change(Round& round);
    /// For `Dependencies::counts_once`.
    net::Task<void> count_once(Round& round);
    net::Task<void> report_shares(cluster::Observation<cluster::LoadedShares> seen, Round& round);
    bool is_leading_coordinator() const;

    using ChangeCheck = Check<cluster::SeenChanges>;
    net::Task<void> ask_coordinator_settings(Round& round);
    net::Task<void> ask_overlord_settings(Round& round);
    /// `supervisor`: its id, for a spec.
    net::Task<void> ask_settings(const ChangeCheck& check, cluster::Change::Kind kind, Round& round,
                                 std::string supervisor = {});
    /// For the answers that other checks have got.
    net::Task<void> tell_changes(cluster::Change::Kind kind, const HttpExchange& went);
    /// nullopt if the body is not understood.
    net::Task<std::optional<cluster::SeenChanges>> find_changes(
        cluster::KnownSettings::Reading reading);
    net::Task<void> add_author(cluster::Change& change);
    bool may_read_store() const { return !does_store_fail_ && !dependencies().has_lost_primary(); }

    /// Makes a leader of either role read the metadata store.
    net::Task<void> ask_store(Round& round);
    net::Task<Passage> read_store(cluster::Role role, cluster::CheckRequest what);
    void report_store(HttpExchange went, Round& round);
    /// Reports the read that hangs again if it still succeeds. Sends no request.
    net::Task<void> await_late_read(HttpExchange hanging, Round round);

    bool lists_workers() const;
    /// Call it with each list of workers of the leading Overlord.
    void follow_workers(std::string_view workers, bool is_first_of_term);
    /// nullopt if the request was not sent, or if the master does not lead any more.
    net::Task<std::optional<HttpExchange>> ask_leading_overlord(cluster::CheckRequest what);
    net::Task<void> ask_about_ingestion(Round& round);
    net::Task<void> ask_about_arrivals(Round& round);
    /// These two return false if the Overlord has given no usable answer.
    net::Task<bool> ask_job_status(const std::string& job, Round& round);
    net::Task<bool> ask_job_history(const cluster::ArrivalRequest& due, Round& round);
    /// As `ask_leading_overlord`. Also sets `next_arrival_request_` by what the answer has cost.
    net::Task<std::optional<HttpExchange>> ask_about_jobs(const cluster::CheckInfo& check,
                                                          std::string end_of_path);
    net::Task<void> ask_task_runner(Round& round);
    net::Task<void> ask_tasks(Round& round);
    /// Requests the reports of the tasks that are in the way of others.
    net::Task<void> ask_reports(Round& round);
    /// Returns false if the request was not sent.
    net::Task<bool> ask_report(std::string task, Round& round);
    /// Returns the body; empty if the request has failed. The request may read the table of tasks.
    net::Task<std::string> read_from_overlord(std::string path);
    /// Names that may be supervisors which the Overlord does not list.
    net::Task<std::vector<std::string>> guess_supervisors();
    net::Task<void> ask_supervisors(Round& round);
    /// Returns false if the round must end, because the Overlord has not answered.
    net::Task<bool> ask_supervisor(const cluster::IngestionState::Request& due, Round& round);
    net::Task<void> ask_row_stats(Round& round);

    std::vector<RoleState> roles_;  ///< the Coordinator's first
    Poller& properties_;
    Poller* blocking_round_ = nullptr;
    Poller* data_ = nullptr;                   ///< once it has led as Coordinator
    Poller* settings_ = nullptr;               ///< the same
    std::optional<Monotonic> unproved_since_;  ///< when the gate first refused a count in this term
    Poller* store_ = nullptr;                  ///< once it has led
    bool does_store_fail_ = false;
    bool is_store_held_back_ = false;  ///< by the gate
    Monotonic store_is_suspect_until_{};
    Monotonic last_awaited_read_{};  ///< when it was sent
    bool has_asked_duties_ = false;
    bool has_counted_once_ = false;
    EarlyRepeat properties_recheck_;
    std::size_t blocking_rounds_ = 0;  ///< how many have begun
    Poller* supervisors_ = nullptr;    ///< once it has led as Overlord
    std::string last_supervisor_;
    cluster::StatsSchedule stats_schedule_;
    std::vector<std::string> groups_on_workers_;  ///< see `running_groups`
    std::vector<std::string> types_on_workers_;
    cluster::WorkerNames worker_names_;
    Monotonic next_list_of_tasks_{};
    std::vector<std::string> groups_in_pods_;
    Monotonic next_arrival_request_ = Monotonic::min();
    std::map<std::string, Monotonic> failed_arrival_requests_;  ///< by job or data source: when
    Monotonic next_look_at_pods_{};
    std::map<const ChangeCheck*, Monotonic> next_settings_;  ///< when each may be asked again
    bool wants_guesses_ = true;  ///< once in each round, because the list may have megabytes
};

}  // namespace druidwatch::probes::druid
