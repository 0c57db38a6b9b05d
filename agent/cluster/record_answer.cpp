#include "cluster/record_answer.hpp"

#include "cluster/all_checks.hpp"
#include "cluster/data/count_schedule.hpp"
#include "cluster/known_spares.hpp"
#include "cluster/metadata/druid_sessions.hpp"
#include "cluster/queries/record_tries.hpp"
#include "cluster/windows/record_outcome.hpp"

namespace druidwatch::cluster {

namespace {

WaitingTasks::Capacity capacity_for_tasks(const Master& master, Monotonic now) {
    const auto* role = master.role(Role::overlord);
    const auto* list = role ? role->request.current(now) : nullptr;
    const auto* properties = master.properties.last_answer();
    return {.may_lack_slots = list && list->workers && !list->is_room_free(),
            .has_full_worker = list && list->full_workers > 0,
            .queue_size = properties ? properties->answer->task_queue_size : std::nullopt};
}

/// A round has the times of its last query. A timeout at a Broker or a Router does not count,
/// because a data server or a connection is the usual cause.
template <class Node>
void add_query_time(Node& node, const Observation<SampleRound>& seen) {
    using enum SampleQuery::Outcome;
    if (!seen.answer || seen.answer->queries.empty()) return;
    const auto outcome = seen.answer->queries.back().outcome;
    if (outcome == answered || (outcome == times_out && std::same_as<Node, Historical>))
        node.query_times.edit().add(
            std::chrono::round<milliseconds>(seen.answered.mono - seen.asked.mono),
            seen.answered.mono);
}

/// Most answers are only stored. The overloads are for those from which the agent concludes more.
/// Each returns whether the answer means something new.
struct AnswerRecorder {
    ClusterView& view;
    Effects& effects;
    Tier tier;  ///< of the check

    template <class Node, class T>
    bool record(Node& node, const Check<Node, T>& check, const Observation<T>& seen) const {
        return check.of(node)->record(seen);
    }

    bool record(Master& master, const Check<Master, bool>& check,
                const Observation<bool>& seen) const {
        if (!check.is_liveness) return check.of(master)->record(seen);
        const auto role = role_of(check.tier);
        const bool changed = view.druid->record_claim(master, role, seen);
        // Two claims may be two leaders or a hand-over. The next answers decide.
        effects.leader_in_doubt = seen.answer == true &&
                                  view.druid->claimants(role, seen.answered.mono).size() > 1 &&
                                  !proven_overlap(view.druid->history_of(role).claims);
        return changed;
    }
    static bool record(Master& master, const Check<Master, Duties>&,
                       const Observation<Duties>& seen) {
        return master.record_duties(seen);
    }
    bool record(Master& master, const Check<Master, LoadQueues>&,
                const Observation<LoadQueues>& seen) const {
        if (seen.answer) effects.suspect.reset();  // queues come and go with each task
        return master.record_load_queues(seen);
    }

    bool record(Master& master, const Check<Master, StoreRead>&,
                const Observation<StoreRead>& seen) const {
        effects.suspect.reset();  // the probe repeats only this request
        return master.record_store_read(seen);
    }

    /// When a Historical comes or leaves, each Broker has a new list. That is no sign of trouble,
    /// and can wait for the next regular evaluation.
    static bool record(Broker& broker, const Check<Broker, ServersSeen>&,
                       const Observation<ServersSeen>& seen) {
        const bool is_next_list = seen.answer && broker.servers.current(seen.answered.mono);
        return broker.servers.record(seen) && !is_next_list;
    }

    /// These answers are about the data, so they are no reason to ask the nodes more often.
    bool record(Broker& broker, const Check<Broker, Tables>&,
                const Observation<Tables>& seen) const {
        effects.suspect.reset();
        return view.druid->record_tables(broker, seen);
    }
    template <class Node>
    bool record(Node& node, const Check<Node, DataQueries>& check,
                const Observation<DataQueries>& seen) const {
        effects.suspect.reset();
        record_data_sources(*view.druid, node.node, seen);
        return check.of(node)->record(seen);
    }

    template <class Node>
    bool record(Node& node, const Check<Node, OwnFailures>&,
                const Observation<OwnFailures>& seen) const {
        effects.suspect.reset();
        return node.own_failures.record(seen);
    }

    template <class Node>
    bool record(Node& node, const Check<Node, ClockOffset>&,
                const Observation<ClockOffset>& seen) const {
        effects.suspect.reset();
        return node.clock.record(seen);
    }

    template <class Node>
    bool record(Node& node, const Check<Node, ProcessSettings>& check,
                const Observation<ProcessSettings>& seen) const {
        effects.suspect.reset();
        return check.of(node)->record(seen);
    }

    /// Each file of a recording begins with the last answer again.
    bool record(Master& master, const Check<Master, SeenChanges>& check,
                const Observation<SeenChanges>& seen) const {
        effects.suspect.reset();
        const auto* last = check.of(master)->last_answer();
        if (seen.answer && (!last || *last->answer != *seen.answer)) {
            for (const auto& change : seen.answer->changes) view.changes.edit().add(change);
        }
        return check.of(master)->record(seen);
    }

    bool record(NamedQuery& query, const Check<NamedQuery, QueryRound>&,
                const Observation<QueryRound>& seen) const {
        effects.suspect.reset();
        record_round(*view.druid, query, seen);
        return true;
    }

    bool record(Broker& broker, const Check<Broker, SampleCoverage>&,
                const Observation<SampleCoverage>& seen) const {
        effects.suspect.reset();
        return broker.sample_search.record(seen);
    }

    bool record(Broker& broker, const Check<Broker, SampleRound>& check,
                const Observation<SampleRound>& seen) const {
        effects.suspect.reset();
        auto& druid = *view.druid;
        bool has_failures = false;
        if (&check == &checks::large_samples) record_large_samples(druid, broker, seen);
        if (&check == &checks::segment_queries) record_segments(druid, broker, seen);
        if (&check == &checks::broker_samples) {
            has_failures = record_samples(druid, broker, seen);
            add_query_time(broker, seen);
        }
        return check.of(broker)->record(seen) || has_failures;
    }

    bool record(Router& router, const Check<Router, SampleRound>&,
                const Observation<SampleRound>& seen) const {
        effects.suspect.reset();
        add_query_time(router, seen);
        return router.sample_queries.record(seen);
    }

    bool record(Historical& node, const Check<Historical, Lookups>&,
                const Observation<Lookups>& seen) const {
        effects.suspect.reset();
        return node.lookups.record(seen);
    }

    bool record(Historical& node, const Check<Historical, SampleRound>&,
                const Observation<SampleRound>& seen) const {
        effects.suspect.reset();
        if (seen.answer && seen.answered.mono - seen.asked.mono > 1s)
            node.was_busy_at = seen.answered.mono;
        record_samples(*view.druid, node, seen);
        add_query_time(node, seen);
        return node.sample_queries.record(seen);
    }

    bool record(Broker& broker, const Check<Broker, QueryResult>&,
                const Observation<QueryResult>& seen) const {
        if (!seen.answer) record_failure_of_select_one(*view.druid, broker, seen);
        return broker.query.record(seen);
    }

    static bool record(Balancer& balancer, const Check<Balancer, bool>& check,
                       const Observation<bool>& seen) {
        return check.is_liveness ? balancer.record_request(seen) : check.of(balancer)->record(seen);
    }
    bool record(Balancer& balancer, const Check<Balancer, AnsweredBy>&,
                const Observation<AnsweredBy>& seen) const {
        effects.suspect.reset();  // it is normal that another Broker answers each time
        return balancer.record_backend(seen);
    }

    bool record(ZooKeeperMember& member, const Check<ZooKeeperMember, ServerState>&,
                const Observation<ServerState>& seen) const {
        return view.zookeeper->record_state(index_in(view.zookeeper->members, member), seen);
    }
    bool record(ZooKeeperMember& member, const Check<ZooKeeperMember, std::uint64_t>&,
                const Observation<std::uint64_t>& seen) const {
        return view.zookeeper->record_zxid(index_in(view.zookeeper->members, member), seen);
    }
    bool record(ZooKeeperView& ensemble, const Check<ZooKeeperView, Latch>& check,
                const Observation<Latch>& seen) const {
        const auto role =
            &check == &checks::latch<Role::overlord> ? Role::overlord : Role::coordinator;
        effects.suspect = tier_of(role);
        effects.leader_in_doubt = ensemble.latch_of(role).record(seen);
        return effects.leader_in_doubt;
    }
    bool record(ZooKeeperView& ensemble, const Check<ZooKeeperView, Announcements>&,
                const Observation<Announcements>& seen) const {
        // Without any name, the ensemble would look like one that has never had Druid.
        if (seen.answer && !seen.answer->processes.empty()) forget_unwatched_names(view);
        return ensemble.record_announcements(seen);
    }

    bool record(DatabaseNode& node, const Check<DatabaseNode, DatabaseState>& check,
                const Observation<DatabaseState>& seen) const {
        const bool shuts_down = !seen.answer && may_be_shutdown(seen.answer.error());
        if (&check == &checks::database_login) {
            effects.suspect.reset();
            effects.node_shuts_down = shuts_down;
        }
        if (&check == &checks::database_endpoint)
            effects.endpoint_shuts_down = shuts_down && !node.state.failing_since();
        if (&check != &checks::database_node) return check.of(node)->record(seen);
        auto& store = *view.metadata;
        const auto now = seen.answered.mono;
        const bool was_missing = node.state.newest() && !store.primary(now);
        const auto manager = store.manager;
        const auto* before = node.state.current(now);
        const bool is_back = !before && seen.answer;
        effects.replica_connected =
            before && seen.answer && seen.answer->binlog_readers > before->binlog_readers;
        const bool changed = store.record(index_in(store.nodes, node), seen);
        note_druid_sessions(store, node, now);
        effects.server_seen_twice = &store.first_address_of(node, now) != &node;
        const bool is_new =
            !store.failovers.empty() && store.failovers.front().first_proof_of_new.mono == now;
        effects.primary_found = is_new || (was_missing && store.primary(now));
        effects.manager_wanted = is_back || store.manager != manager ||
                                 (store.interruption && store.interruption->since == now);
        return changed;
    }

    template <class T>
        requires requires(NodeManager& manager, const Observation<T>& seen) {
            manager.record(seen);
        }
    bool record(DatabaseNode& node, const Check<DatabaseNode, T>&,
                const Observation<T>& seen) const {
        effects.suspect.reset();  // the database itself has not changed
        return node.manager.record(seen);
    }

    /// Passes the answers of the leading Coordinator about the data on to `DataState`.
    template <class T>
        requires requires(DataState& data, const T& answer) { data.take(answer, Instant{}); }
    void conclude(const Master& master, const Observation<T>& seen) const {
        const auto leaders = view.druid->claimants(Role::coordinator, seen.answered.mono);
        const auto is_another = [&](const Master* leader) { return leader != &master; };
        if (!seen.answer || std::ranges::any_of(leaders, is_another)) return;
        auto& data = view.druid->data.edit();
        data.follow_leader(master.node, seen.asked.mono);
        if (const auto* properties = master.properties.last_answer())
            data.follow_default_rule(properties->answer->default_rule);
        data.is_last_run_current = is_last_run_current(master, seen.answered);
        data.has_run_lately = has_run_lately(master, seen.answered);
        data.take(*seen.answer, seen.asked);
        if constexpr (std::same_as<T, LoadedShares> || std::same_as<T, LoadedSizes>) {
            // A replay may begin with the sizes.
            if (data.counted_at) data.compare_sizes(view.druid->data_sources, seen.asked.wall);
        }
        if (!std::same_as<T, Duties>) effects.suspect.reset();  // the master itself is well
    }

    void conclude(const Master& master, const Observation<LeaderRequest>& seen) const {
        auto& druid = *view.druid;
        if (!seen.answer || seen.answer->fate != LeaderRequest::Status::answered) return;
        if (seen.answer->workers > 0U) druid.had_workers = true;
        if (seen.answer->workers &&
            druid.sole_leader(Role::overlord, seen.answered.mono) == &master)
            druid.lost_workers.edit().take(seen.answer->listed_workers, seen.answered.mono);
        if (tier != Tier::coordinator || master.node != druid.data->leader) return;
        const bool had_queues = std::ranges::any_of(druid.data->servers, [](const auto& server) {
            return server.second.queued_since.has_value();
        });
        if (had_queues || !seen.answer->loading.empty())
            druid.data.edit().follow_queues(seen.answer->loading, seen.asked.mono);
    }

    void conclude(const Master&, const Observation<FailedWorkers>&) const {
        effects.suspect.reset();  // the master itself is well
    }

    void conclude(const Master& master, const Observation<TaskList>& seen) const {
        effects.suspect.reset();
        if (!seen.answer) return;
        const auto has_segments = [&](const std::string& name) {
            return view.druid->data->sources.contains(name);
        };
        view.druid->batch_tasks.edit().take(*seen.answer, has_segments, seen.answered.mono);
        view.druid->waiting_tasks.edit().take(
            *seen.answer, capacity_for_tasks(master, seen.answered.mono), seen.asked.mono);
        effects.changed |= std::ranges::any_of(seen.answer->tasks, &ListedTask::waits);
    }

    void conclude(const Master&, const Observation<TaskReport>& seen) const {
        effects.suspect.reset();
        if (seen.answer) view.druid->waiting_tasks.edit().take(*seen.answer, seen.asked.mono);
        effects.changed = true;  // the same counters at a later time may be a proof
    }

    void conclude(const Master& master, const Observation<PendingTasks>& seen) const {
        effects.suspect.reset();
        const auto* role = master.role(Role::overlord);
        const auto* workers = role ? role->request.current(seen.answered.mono) : nullptr;
        if (seen.answer && workers)
            view.druid->waiting_tasks.edit().take(*seen.answer, workers->is_room_free(),
                                                  seen.asked.mono);
    }

    /// Passes the answers of the leading Overlord about supervisors on to `IngestionState`.
    template <class T>
        requires std::same_as<T, SupervisorList> || std::same_as<T, SupervisorReport>
    void conclude(const Master& master, const Observation<T>& seen) const {
        effects.suspect.reset();  // the master itself is well
        auto& druid = *view.druid;
        const auto now = seen.answered.mono;
        if (!seen.answer || druid.sole_leader(Role::overlord, now) != &master) return;
        const auto& role = *master.role(Role::overlord);
        const IngestionState::Leader leader{master.node,
                                            role.term() & role.leads.timeline().since_restart(),
                                            master.may_have_authorizer()};
        if constexpr (std::same_as<T, SupervisorList>) {
            druid.ingestion.edit().take(*seen.answer, leader, seen.asked);
        } else if (!view.has_lost_primary(now)) {
            druid.ingestion.edit().take(*seen.answer, leader, druid.data_sources, seen.answered,
                                        druid.limits);
            druid.resolve_names();
        }
        effects.changed = effects.changed || !druid.ingestion->supervisors.empty();
    }

    void conclude(const Master&, const Observation<RowStats>& seen) const {
        effects.suspect.reset();  // a task may be slow
        if (!seen.answer) return;
        view.druid->ingestion.edit().take(*seen.answer, seen.answered);
        effects.changed = true;
    }

    static void conclude(const auto&, const auto&) {}

    template <class T>
        requires requires(Arrivals& arrivals, const T& answer) { arrivals.take(answer, {}); }
    void follow_arrivals(const Master& master, const Observation<T>& seen) const {
        effects.suspect.reset();  // the master itself is well
        if (!seen.answer) return;
        auto& druid = *view.druid;
        auto& arrivals = druid.arrivals.edit();
        const auto* clock = master.clock.last_answer();
        arrivals.take(*seen.answer, {seen.asked.wall, clock ? clock->answer->ahead : 0s});
        const auto is_gone = [&](const std::string& name) {
            return druid.data->counted_at && !druid.data->sources.contains(name) &&
                   std::ranges::count(druid.data_sources, name) == 0;
        };
        if constexpr (std::same_as<T, TaskList>) arrivals.forget(is_gone, seen.asked.wall);
    }
    static void follow_arrivals(const auto&, const auto&) {}

    template <class Node>
    static std::size_t index_in(const std::vector<Node>& nodes, const Node& node) {
        return static_cast<std::size_t>(&node - nodes.data());
    }
};

}  // namespace

Effects record_answer(ClusterView& view, const Answer& answer, const config::Global& global) {
    Effects effects;
    visit_answer(view, answer, [&](auto& node, const auto& check, const auto& seen) {
        const bool is_first = !check.of(node)->newest();
        effects.suspect = check.tier;
        const AnswerRecorder recorder{view, effects, check.tier};
        effects.changed = recorder.record(node, check, seen);
        recorder.conclude(node, seen);
        recorder.follow_arrivals(node, seen);
        if (check.signal != Signal::none) record_outcome(view, node, check, seen);
        effects.is_first_answer = is_first && seen.answer && !check.is_needed_for_first_view();
        if (is_first || !effects.changed) effects.suspect.reset();
    });
    if (answer.to(checks::master_properties) || answer.to(checks::conf))
        follow_session_timeout(view);
    if (answer.to(checks::master_properties)) {
        effects.properties_reported = true;
        follow_database_user(view);
        effects.endpoint_changed = follow_connect_uri(view, global);
    }
    return effects;
}

}  // namespace druidwatch::cluster
