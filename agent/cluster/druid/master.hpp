#pragma once

#include "cluster/changes/config_answers.hpp"
#include "cluster/changes/process_settings.hpp"
#include "cluster/data/size_answers.hpp"
#include "cluster/druid/answers.hpp"
#include "cluster/druid/master_answers.hpp"
#include "cluster/druid/new_connection.hpp"
#include "cluster/druid/properties.hpp"
#include "cluster/druid/store_read.hpp"
#include "cluster/ingestion/job_answers.hpp"
#include "cluster/ingestion/row_stats.hpp"
#include "cluster/ingestion/supervisor_answers.hpp"
#include "cluster/ingestion/task_answers.hpp"
#include "cluster/ingestion/task_list.hpp"
#include "cluster/ingestion/task_report.hpp"

namespace druidwatch::cluster {

/// When answers prove that a master did not lead: it denied, or it was down.
struct TimeWithoutLead {
    struct Period {
        Monotonic from;
        Monotonic to;
    };

    Period last;
    Period before_silence{};  ///< it may have led while it was silent between the two
};

/// What a master answers about one of its roles.
struct RoleAnswers {
    ObservationHistory<bool> leads;          ///< isLeader
    ObservationHistory<NamedLeader> leader;  ///< /leader
    ObservationHistory<LeaderRequest> request;
    std::optional<Instant> leads_since{};  ///< when the first claim after its last denial was asked
    std::optional<TimeWithoutLead> did_not_lead{};  ///< since its last claim

    /// Since this master leads; all time if it does not.
    Epoch term() const { return leads_since ? Epoch(leads_since->mono) : Epoch(); }
};

/// When a group of duties last ended a run, by the agent's clock.
struct DutyProgress {
    DutyGroup group;
    Instant moved;  ///< the first answer with this `last_run_end`
};

/// A Historical without a load queue, or a load queue without its server. Each run of the duties
/// first mends both, and a Coordinator that stops its duties drops all queues
/// (DruidCoordinator.java of Druid 25, LoadQueueTaskMaster.java of 28). So no run has begun while a
/// mismatch lasts.
struct QueueMismatch {
    std::string server;
    bool has_queue = false;
    Monotonic::duration lasted{};  ///< without the time in which the agent had no answers
};

struct Master : Process {
    static constexpr NodeKind kind{.tier = Tier::master,
                                   .announced_as = {"COORDINATOR", "OVERLORD"}};

    std::array<Boxed<RoleAnswers>, 2> roles{};  ///< by Role; a combined master has both
    ObservationHistory<DruidProperties> properties{};
    ObservationHistory<StoreRead> store_read{};  ///< of a leader in either role
    ObservationHistory<Duties> duties{};         ///< of the leading Coordinator
    ObservationHistory<ServersSeen> servers{};   ///< of the leading Coordinator
    /// All processes that the leading Coordinator knows; asked only if nodes are discovered that
    /// way.
    ObservationHistory<Announcements> cluster{};
    // About the data, of the leading Coordinator. `DataState` has what follows from them.
    ObservationHistory<DynamicConfig> dynamic_config{};
    ObservationHistory<Rules> rules{};
    ObservationHistory<LoadedShares> loaded{};
    ObservationHistory<UnavailableSegments> unavailable{};
    ObservationHistory<MissingReplicaCounts> missing_replicas{};
    ObservationHistory<LoadedSizes> sizes{};
    ObservationHistory<TimeChunks> time_chunks{};
    ObservationHistory<RuleChange> rule_change{};
    ObservationHistory<bool> autoscales{};  ///< of the leading Overlord, while its workers are gone
    // Of the leading Overlord. `Arrivals` has what follows from them.
    ObservationHistory<JobStatus> job_status{};
    ObservationHistory<JobHistory> job_history{};
    // Of the leading Overlord. `IngestionState` has what follows from them.
    ObservationHistory<SupervisorList> supervisors{};
    ObservationHistory<SupervisorReport> supervisor_status{};
    ObservationHistory<RowStats> supervisor_stats{};
    ObservationHistory<PendingTasks> pending_tasks{};
    ObservationHistory<FailedWorkers> failed_workers{};
    // `BatchTasks` and `WaitingTasks` have what follows from these.
    ObservationHistory<TaskList> tasks{};
    ObservationHistory<TaskReport> task_report{};
    // The `ChangeLog` has what these have shown.
    ObservationHistory<SeenChanges> overlord_config{};
    ObservationHistory<SeenChanges> compaction_config{};
    ObservationHistory<SeenChanges> lookup_config{};
    ObservationHistory<SeenChanges> supervisor_spec{};
    ObservationHistory<SeenChanges> other_changes{};
    std::vector<DutyProgress> duty_progress{};
    std::vector<SlowRead> slow_reads{};            ///< of `store_read`; the newest answer is last
    ObservationHistory<LoadQueues> load_queues{};  ///< of a leader that does not list its duties
    std::vector<QueueMismatch> queue_mismatches{};
    ObservationHistory<bool> new_connection{};
    ObservationHistory<ProcessSettings> own_version{};
    ObservationHistory<ProcessSettings> own_properties{};
    ObservationHistory<OwnFailures> own_failures{};
    ObservationHistory<ClockOffset> clock{};
    Boxed<PeerObservation> peer_observation{};

    const RoleAnswers* role(Role which) const {
        return roles[static_cast<std::size_t>(which)].get();
    }
    RoleAnswers* role(Role which) { return roles[static_cast<std::size_t>(which)].get(); }

    std::vector<Role> role_list() const;

    /// Whether its newest answer is that it leads, and is not too old.
    bool claims(Role which, Monotonic now) const;

    /// What a peer says that reaches this master while we don't; nullptr if there is no such peer.
    const PeerObservation* reached_by(Monotonic now) const;

    /// Whether its address leads to several processes, as a Service of Kubernetes does: it says
    /// that it leads, but redirects a request for the leader. One process decides both by the same
    /// field (CoordinatorRedirectInfo.java, OverlordRedirectInfo.java).
    bool is_several_processes(Monotonic now) const;

    /// Records the answer, also in `duty_progress`. True if it means something else than the one
    /// before.
    bool record_duties(Observation<Duties> observation);
    /// Does the same with `queue_mismatches`.
    bool record_load_queues(Observation<LoadQueues> observation);
    /// Does the same with `slow_reads`. An answer after `StoreRead::patience` goes only there,
    /// because its read has already counted as one that hangs.
    bool record_store_read(Observation<StoreRead> observation);

    /// Since this process leads as Coordinator. Call it only for a master with that role.
    Epoch coordinator_term() const;
    /// Whether no run of the duties has begun in this term. Commands send no count until then.
    bool waits_for_first_run(Monotonic now) const;
    /// Whether the rights of the agent's user may decide what this master lists.
    bool may_have_authorizer() const {
        return !properties.last_answer() || properties.last_answer()->answer->has_authorizer;
    }
};

/// For `Check::history`: the answers are in this member of the master's role.
template <Role R, auto Member>
inline constexpr auto stored_in_role =
    [](Master& master) { return master.role(R) ? &(master.role(R)->*Member) : nullptr; };

/// A request of Druid's console. The leader answers it from memory, and a standby redirects it.
constexpr CheckRequest plain_leader_request(Role role) {
    return {.path = by_role(role, "/druid/coordinator/v1/tiers", supervisors_path),
            .max_body = leader_request_limit};
}

/// Another request of the console. Like a count, it needs the segments of the metadata store.
inline constexpr CheckRequest plain_count_request{
    .path = "/druid/coordinator/v1/metadata/datasources",
    .max_body = data_answer_limit,
    .cost = Cost::grows_with_data,
    .precondition = Precondition::polls_segments};

namespace checks {

/// With a slash at the end of the path, the leader would log an error.
template <Role R>
inline constexpr Check<Master, bool> is_leader{
    {.tier = tier_of(R),
     .id = by_role(R, "coordinator_is_leader", "overlord_is_leader"),
     .title = "isLeader",
     .interval = &config::Poll::master,
     .failure = judged_by_rules,
     .request = liveness_request(
         by_role(R, "/druid/coordinator/v1/isLeader", "/druid/indexer/v1/isLeader")),
     .kind = RequestKind::special,
     .is_liveness = true,
     .schedule = Schedule::by_probe},
    stored_in_role<R, &RoleAnswers::leads>,
    parse_is_leader,
    plain_leader_request(R),
    parse_plain_leader_request};
template <Role R>
inline constexpr Check<Master, NamedLeader> named_leader{
    {.tier = tier_of(R),
     .id = by_role(R, "coordinator_leader", "overlord_leader"),
     .title = "leader",
     .interval = &config::Poll::master_slow,
     .failure = hides_no_page,
     .request = {by_role(R, "/druid/coordinator/v1/leader", "/druid/indexer/v1/leader")},
     .schedule = Schedule::by_probe,
     .answers_kept = 3},
    stored_in_role<R, &RoleAnswers::leader>,
    parse_named_leader};
/// Only the leader answers it, and only if it does its work. A new Coordinator first gets a count
/// instead, because it needs the segments of the metadata store for that answer.
template <Role R>
inline constexpr Check<Master, LeaderRequest> leaders_work{
    {.tier = tier_of(R),
     .id = by_role(R, "coordinator_request", "overlord_request"),
     .title = "leader's work",
     .interval = &config::Poll::master_slow,
     .failure = judged_by_rules,
     .request = {.path = by_role(R, "/druid/coordinator/v1/loadqueue?simple",
                                 "/druid/indexer/v1/workers"),
                 .max_body = leader_request_limit},
     .kind = RequestKind::special,
     .schedule = Schedule::by_probe,
     .signal = Signal::work},
    stored_in_role<R, &RoleAnswers::request>};
inline constexpr Check<Master, DruidProperties> master_properties{
    {.tier = Tier::master,
     .id = "properties",
     .title = "properties",
     .interval = &config::Poll::properties,
     .failure = hides_no_page,
     .request = properties_request,
     .schedule = Schedule::by_probe},
    stored_in<&Master::properties>,
    parse_properties};
/// Both roles of a process share their connections to the store. So the probe asks once, with the
/// path of a role in which the master leads.
inline constexpr Check<Master, StoreRead> store_read{
    {.tier = Tier::master,
     .id = "store_read",
     .title = "metadata store",
     .interval = &config::Poll::master_slow,
     .failure = judged_by_rules,
     .request = {.path = store_read_path(Role::coordinator),
                 .max_body = 1 << 20,
                 .cost = Cost::tests_store},
     .kind = RequestKind::special,
     .schedule = Schedule::by_probe},
    stored_in<&Master::store_read>,
    parse_store_read};
inline constexpr Check<Master, Duties> duties{{.tier = Tier::coordinator,
                                               .id = "duties",
                                               .title = "duties",
                                               .interval = &config::Poll::duties,
                                               .failure = hides_no_page,
                                               .request = {"/druid/coordinator/v1/duties"},
                                               .schedule = Schedule::by_probe},
                                              stored_in<&Master::duties>,
                                              parse_duties};
inline constexpr Check<Master, LoadQueues> load_queues{
    {.tier = Tier::coordinator,
     .id = "loadqueue",
     .title = "load queues",
     .interval = &config::Poll::duties,
     .failure = hides_no_page,
     .request = {.path = "/druid/coordinator/v1/loadqueue?simple",
                 .max_body = leader_request_limit},
     .schedule = Schedule::by_probe,
     .answers_kept = 2},
    stored_in<&Master::load_queues>,
    parse_load_queues};
inline constexpr Check<Master, ServersSeen> coordinator_servers{
    {.tier = Tier::coordinator,
     .id = "servers",
     .title = "servers",
     .interval = &config::Poll::broker_view,
     .failure = hides_page("historical SegmentsUnavailable"),
     .request = {.path = "/druid/coordinator/v1/servers?simple", .max_body = servers_limit},
     .schedule = Schedule::while_leading,
     .answers_kept = 2},
    stored_in<&Master::servers>,
    parse_coordinator_servers};
inline constexpr Check<Master, Announcements> coordinator_processes{
    {.tier = Tier::coordinator,
     .id = "cluster",
     .title = "cluster",
     .interval = &config::Poll::processes,
     .failure = hides_page("broker NoneServing"),  // the agent finds the Brokers in it
     .request = {.path = cluster_path, .max_body = cluster_limit},
     .schedule = Schedule::by_probe},
    stored_in<&Master::cluster>,
    parse_cluster_listing};

inline constexpr Check<Master, DynamicConfig> dynamic_config{
    {.tier = Tier::coordinator,
     .id = "config",
     .title = "dynamic configuration",
     .interval = &config::Poll::duties,
     .failure = hides_no_page,
     .request = {"/druid/coordinator/v1/config"},
     .schedule = Schedule::by_probe},
    stored_in<&Master::dynamic_config>,
    parse_dynamic_config};

inline constexpr Check<Master, Rules> rules{
    {.tier = Tier::coordinator,
     .id = "rules",
     .title = "rules",
     .interval = &config::Poll::rules,
     .failure = hides_page("coordinator LeaderNotInitialized"),
     .request = {.path = "/druid/coordinator/v1/rules", .max_body = data_answer_limit},
     .schedule = Schedule::while_leading},
    stored_in<&Master::rules>,
    parse_rules};

/// The Coordinator goes over all segments for each of these answers.
constexpr CheckInfo count_of_segments(std::string_view id, std::string_view title,
                                      std::string_view path, FailureEffect failure) {
    return {.tier = Tier::coordinator,
            .id = id,
            .title = title,
            .interval = &config::Poll::segments,
            .failure = failure,
            .request = {.path = path,
                        .max_body = data_answer_limit,
                        .cost = Cost::grows_with_data,
                        .precondition = Precondition::polls_segments},
            .schedule = Schedule::by_probe,
            .answers_kept = 2};
}

inline constexpr Check<Master, LoadedShares> loaded_shares{
    count_of_segments("loadstatus", "loaded segments", "/druid/coordinator/v1/loadstatus",
                      hides_page("historical DataVanished")),
    stored_in<&Master::loaded>, parse_loaded_shares};

inline constexpr Check<Master, UnavailableSegments> unavailable_segments{
    count_of_segments("loadstatus_simple", "unavailable segments",
                      "/druid/coordinator/v1/loadstatus?simple", hides_no_page),
    stored_in<&Master::unavailable>, parse_unavailable_segments};

/// Never add `computeUsingClusterView`: then a tier without servers lacks no replicas.
inline constexpr Check<Master, MissingReplicaCounts> missing_replicas{
    count_of_segments("loadstatus_full", "missing copies", "/druid/coordinator/v1/loadstatus?full",
                      hides_no_page),
    stored_in<&Master::missing_replicas>, parse_missing_replicas};

/// It reads the Coordinator's view of the servers, and needs no poll of the metadata store.
inline constexpr Check<Master, LoadedSizes> loaded_sizes{
    {.tier = Tier::coordinator,
     .id = "datasources",
     .title = "sizes of the data sources",
     .interval = &config::Poll::segments,
     .failure = hides_page("historical DataVanished"),
     .request = {.path = "/druid/coordinator/v1/datasources?simple",
                 .max_body = data_answer_limit,
                 .cost = Cost::grows_with_data},
     .schedule = Schedule::by_probe,
     .answers_kept = 2},
    stored_in<&Master::sizes>,
    parse_loaded_sizes};

/// The probe adds the name of one data source to the path. The Coordinator goes over the replicas
/// of that data source in its view of the servers (DataSourcesResource.java).
inline constexpr Check<Master, TimeChunks> time_chunks{
    {.tier = Tier::coordinator,
     .id = "intervals",
     .title = "tombstones of a data source",
     .interval = &config::Poll::segments,
     .failure = hides_page("historical DataVanished"),
     .request = {.path = "/druid/coordinator/v1/datasources/",
                 .max_body = data_answer_limit,
                 .cost = Cost::grows_with_data},
     .schedule = Schedule::by_probe},
    stored_in<&Master::time_chunks>,
    parse_time_chunks};

/// The probe adds the name of the rules to the path.
inline constexpr Check<Master, RuleChange> rule_change{
    {.tier = Tier::coordinator,
     .id = "rule_history",
     .title = "last change of the rules",
     .interval = &config::Poll::segments,
     .failure = hides_no_page,
     .request = {.path = "/druid/coordinator/v1/rules/", .cost = Cost::reads_store},
     .schedule = Schedule::by_probe},
    stored_in<&Master::rule_change>,
    parse_rule_change};

inline constexpr Check<Master, bool> autoscaling{
    {.tier = Tier::overlord,
     .id = "worker_capacity",
     .title = "has an autoscaler",
     .interval = &config::Poll::rules,
     .failure = hides_no_page,
     .request = {"/druid/indexer/v1/totalWorkerCapacity"},
     .schedule = Schedule::by_probe},
    stored_in<&Master::autoscales>,
    parse_autoscaling};

/// Only a status and the list of tasks read the metadata store. The other answers come from memory,
/// but are asked in the same round, so they wait while a status hangs.
constexpr CheckInfo about_ingestion(
    std::string_view id, std::string_view title, FailureEffect failure,
    std::string_view path = supervisors_path,
    config::PollInterval config::Poll::* interval = &config::Poll::supervisors) {
    return {.tier = Tier::overlord,
            .id = id,
            .title = title,
            .interval = interval,
            .failure = failure,
            .request = {.path = path, .max_body = leader_request_limit, .cost = Cost::reads_store},
            .schedule = Schedule::by_probe};
}

inline constexpr Check<Master, SupervisorList> supervisor_list{
    about_ingestion("supervisors", "supervisors", hides_page("ingestion IngestionStopped")),
    stored_in<&Master::supervisors>, parse_supervisor_list};

/// The probe adds the id of one supervisor to the path.
inline constexpr Check<Master, SupervisorReport> supervisor_status{
    about_ingestion("supervisor_status", "status of a supervisor",
                    hides_page("ingestion IngestionStopped")),
    stored_in<&Master::supervisor_status>, parse_supervisor_report};

/// The probe adds the id of one supervisor to the path. It needs the same right as the status.
inline constexpr Check<Master, RowStats> supervisor_stats{
    {.tier = Tier::overlord,
     .id = "supervisor_stats",
     .title = "row counts of a supervisor",
     .interval = &config::Poll::supervisor_stats,
     .failure = hides_no_page,
     .request = {.path = supervisors_path,
                 .max_body = leader_request_limit,
                 .cost = Cost::asks_tasks},
     .schedule = Schedule::by_probe},
    stored_in<&Master::supervisor_stats>,
    parse_row_stats};

inline constexpr Check<Master, PendingTasks> pending_tasks{
    about_ingestion("pending_tasks", "pending tasks", hides_no_page,
                    "/druid-internal/v1/httpRemoteTaskRunner/pendingTasksQueue"),
    stored_in<&Master::pending_tasks>, parse_pending_tasks};

/// The probe adds the id of one task, and the rest of the path. The Overlord fetches the report
/// from the task, and waits for it (HttpRemoteTaskRunner.java). So a frozen task must not take the
/// places of the other requests that may block.
inline constexpr Check<Master, TaskReport> task_report{
    {.tier = Tier::overlord,
     .id = "task_report",
     .title = "report of a task",
     .interval = &config::Poll::supervisors,
     .failure = hides_no_page,
     .request = {.path = "/druid/indexer/v1/task/",
                 .max_body = leader_request_limit,
                 .cost = Cost::query_of_data},
     .schedule = Schedule::by_probe},
    stored_in<&Master::task_report>,
    parse_task_report};

inline constexpr Check<Master, FailedWorkers> failed_workers{
    about_ingestion("worker_sync", "contact with workers", hides_no_page,
                    "/druid-internal/v1/httpRemoteTaskRunner/workerSyncerDebugInfo"),
    stored_in<&Master::failed_workers>, parse_failed_workers};

/// The probe adds the id of a job to the path. Druid reads that row of its table of tasks twice.
inline constexpr Check<Master, JobStatus> job_status{
    about_ingestion("job_status", "status of a batch job", hides_no_page, "/druid/indexer/v1/task/",
                    &config::Poll::tasks),
    stored_in<&Master::job_status>, parse_job_status};

/// The probe adds a data source, a number of tasks and their greatest age. Druid puts all three
/// into its SQL. Druid 25 has no index of the data source, so its database may read all old tasks.
inline constexpr Check<Master, JobHistory> job_history{
    about_ingestion(
        "job_history", "last jobs of a data source", hides_no_page,
        "/druid/indexer/v1/tasks?state=complete&createdTimeInterval=", &config::Poll::tasks),
    stored_in<&Master::job_history>};

/// Druid reads the active tasks and the 50 newest others, both by an index of its table of tasks
/// (SQLMetadataStorageActionHandler.java). So old tasks cost nothing.
inline constexpr Check<Master, TaskList> task_list{
    about_ingestion("tasks", "batch tasks", hides_no_page, "/druid/indexer/v1/tasks?max=50",
                    &config::Poll::tasks),
    stored_in<&Master::tasks>, parse_task_list};

/// The leader has these settings in memory. But the first request for a configuration reads it
/// from the metadata store (ConfigManager.java).
constexpr CheckInfo about_settings(Tier tier, std::string_view id, std::string_view title,
                                   std::string_view path) {
    return {.tier = tier,
            .id = id,
            .title = title,
            .interval = &config::Poll::leader_settings,
            .failure = hides_no_page,
            .request = {.path = path, .max_body = 2 << 20, .cost = Cost::reads_store},
            .schedule = Schedule::by_probe,
            .is_about_changes = true};
}

inline constexpr Check<Master, SeenChanges> overlord_config{
    about_settings(Tier::overlord, "overlord_config", "dynamic configuration",
                   "/druid/indexer/v1/worker"),
    stored_in<&Master::overlord_config>};
inline constexpr Check<Master, SeenChanges> compaction_config{
    about_settings(Tier::coordinator, "compaction_config", "compaction configuration",
                   "/druid/coordinator/v1/config/compaction"),
    stored_in<&Master::compaction_config>};
inline constexpr Check<Master, SeenChanges> lookup_config{
    about_settings(Tier::coordinator, "lookup_config", "lookup configuration",
                   "/druid/coordinator/v1/lookups/config/all"),
    stored_in<&Master::lookup_config>};
/// The probe adds the id of one supervisor to the path.
inline constexpr Check<Master, SeenChanges> supervisor_spec{
    about_settings(Tier::overlord, "supervisor_spec", "spec of a supervisor", supervisors_path),
    stored_in<&Master::supervisor_spec>};
/// It sends no request: the probe reads the answers to `rules` and `dynamic_config`.
inline constexpr Check<Master, SeenChanges> changes_of_coordinator{
    {.tier = Tier::coordinator,
     .id = "changes",
     .title = "changes",
     .interval = &config::Poll::leader_settings,
     .failure = hides_no_page,
     .schedule = Schedule::by_probe,
     .is_optional = true,
     .is_listed = false,
     .is_about_changes = true},
    stored_in<&Master::other_changes>};

}  // namespace checks

template <>
inline constexpr auto checks_of<Master> = std::tie(
    checks::is_leader<Role::coordinator>, checks::named_leader<Role::coordinator>,
    checks::leaders_work<Role::coordinator>, checks::is_leader<Role::overlord>,
    checks::named_leader<Role::overlord>, checks::leaders_work<Role::overlord>,
    checks::master_properties, checks::duties, checks::coordinator_servers,
    checks::coordinator_processes, checks::dynamic_config, checks::rules, checks::loaded_shares,
    checks::unavailable_segments, checks::missing_replicas, checks::autoscaling,
    checks::load_queues, checks::supervisor_list, checks::supervisor_status, checks::store_read,
    checks::pending_tasks, checks::failed_workers, checks::own_failures<Master>,
    checks::loaded_sizes, checks::rule_change, checks::task_list, checks::clock<Master>,
    checks::time_chunks, checks::supervisor_stats, checks::task_report, checks::job_status,
    checks::job_history, checks::new_connection<Master>, checks::process_version<Master>,
    checks::process_properties<Master>, checks::overlord_config, checks::compaction_config,
    checks::lookup_config, checks::supervisor_spec, checks::changes_of_coordinator);

}  // namespace druidwatch::cluster
