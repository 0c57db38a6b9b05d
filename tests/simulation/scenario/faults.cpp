#include "simulation/scenario/faults.hpp"

#include <fmt/format.h>

namespace druidwatch::simulation {
namespace {

using End = Fault::End;
using State = Server::State;
using Action = std::function<void(World&, Server&)>;

bool is_named(const Server& server, std::string_view word, const World& world) {
    const auto is_led_by_it = [&](const Election& election) {
        return election.leader() && &election.leader()->server() == &server;
    };
    if (word == "druid") return server.is_of_druid();
    if (word == "masters") return server.kind == Kind::master || server.kind == Kind::overlord;
    if (word == "leaders") return any_of(world.druid.elections(), is_led_by_it);
    if (word == "primary") return &server == &world.databases.primary().server;
    if (word == "standby")
        return &server == &world.databases.standby().server && !is_named(server, "primary", world);
    return word == "all" || word == server.name || word == server.machine ||
           word == about(server.kind).plural;
}

auto to_each(const Action& begin, const Action& end = {}) {
    return [=](World& world, const Servers& servers) -> End {
        for (auto* server : servers) begin(world, *server);
        if (!end) return {};
        return [=, &world] {
            for (auto* server : servers) end(world, *server);
        };
    };
}

template <class T>
auto with_value(T Server::* field, T value) {
    return to_each([=](World&, Server& its) { its.*field = value; },
                   [=](World&, Server& its) { its.*field = T{}; });
}

auto with(Defect defect) { return with_value(&Server::defect, defect); }

/// For a fault of the whole cluster. `turn` begins it, and ends it.
auto turned_by(void (*turn)(World&)) {
    return [=](World& world, const Servers&) -> End {
        turn(world);
        return [=, &world] { turn(world); };
    };
}

auto once(void (*happen)(World&)) {
    return [=](World& world, const Servers&) -> End {
        happen(world);
        return {};
    };
}

/// Cuts the connections from the first server to the others.
auto cut(Server::Cut how) {
    return [=](World&, const Servers& servers) -> End {
        auto& from = *servers.front();
        for (const auto* to : without(servers, from)) from.cuts[to] = how;
        return [&from] { from.cuts.clear(); };
    };
}

void kill(World&, Server& server) { World::kill(server); }
void stop(World&, Server& server) { World::terminate(server); }
void start(World& world, Server& server) { world.start(server); }

void restart(World& world, Server& server) {
    World::terminate(server);
    world.start(server);
}

/// A defect that comes and goes with a restart.
auto started_with(Defect defect) {
    const auto restart_with = [](Defect which) {
        return [which](World& world, Server& its) {
            restart(world, its);
            its.defect = which;
        };
    };
    return to_each(restart_with(defect), restart_with(Defect::none));
}

/// A setting that comes and goes with a restart.
auto restarted_with(bool Server::* setting) {
    const auto turn = [setting](World& world, Server& its) {
        restart(world, its);
        its.*setting ^= true;
    };
    return to_each(turn, turn);
}

void lose_host(World&, Server& server) { server.is_host_gone = true; }

void boot_host(World& world, Server& server) {
    server.is_host_gone = false;
    World::kill(server);
    world.start(server);
}

void turn_one_way(World&, Server& server) {
    server.is_isolated = server.is_cut_one_way = !server.is_cut_one_way;
}

void turn_in_file(World& world, Server& server) {
    server.defect = server.defect == Defect::none ? Defect::not_in_file : Defect::none;
    ++world.edition_of_file;
}

void promote(World& world, Server& server) {
    world.databases.promote(world.databases.node_of(server));
}
void demote(World& world, Server& server) {
    world.databases.demote(world.databases.node_of(server));
}
void switch_over(World& world, Server& to) {
    world.databases.fail_over(world.databases.node_of(to));
}

void move_segments(World& world, Server& from) { world.druid.segments.rebalance(from.index); }
void drop_moved_segments(World& world, Server& at) { world.druid.segments.drop_moved(at.index); }

void take_old_curator(World&, Server& master) { master.defect = Defect::old_curator; }

/// Two leaders last until the operator restarts the false one.
void restart_if_no_candidate(World& world, Server& server) {
    server.defect = Defect::none;
    if (any_of(world.druid.elections(), [&](const Election& election) {
            return election.find(server) && !election.is_candidate(*election.find(server));
        }))
        restart(world, server);
}

void turn_agent(World& world) {
    world.agent.runs = !world.agent.runs;
    if (world.agent.runs) ++world.agent.restarts;
}

}  // namespace

const std::vector<Fault>& faults() {
    using enum Defect;
    static const std::vector<Fault> all{
        // clang-format off
        {"kill", "all", "SIGKILL. The process starts again at the end", to_each(kill, start)},
        {"stop", "all", "SIGTERM. The process starts again at the end", to_each(stop, start)},
        {"start", "all", "starts a process before the end of its fault", to_each(start)},
        {"restart", "all", "SIGTERM, and a start at once", to_each(restart)},
        {"upgrade", "druid", "no fault: restarts with the next version", restarted_with(&Server::has_next_version)},
        {"reconfigure", "druid", "no fault: restarts with another setting", restarted_with(&Server::has_one_thread)},
        {"mix-versions", "druid", "has run in the next version for days. Needs judge=no, and an agent that starts later", with_value(&Server::has_next_version, true)},
        {"freeze", "all", "SIGSTOP: the host accepts connections, the process does nothing", with_value(&Server::state, State::frozen)},
        {"lose-host", "all", "the host answers nothing, as without power", to_each(lose_host, boot_host)},
        {"hang", "druid", "answers no request, but stays announced", with_value(&Server::state, State::hangs)},
        {"isolate", "all", "reaches no member of ZooKeeper, or no API server", with_value(&Server::is_isolated, true)},
        {"isolate-one-way", "druid", "gets no packets from ZooKeeper, but its own arrive", to_each(turn_one_way, turn_one_way)},

        {"slow", "druid", "answers the agents' HTTP requests after 1.5 s", with(slow_answers)},
        {"set-clock-back", "druid", "its clock is an hour behind", with(late_clock)},
        {"refuse-between", "all", "the first process gets a refusal from the others that are named", cut(Server::Cut::refused)},
        {"drop-between", "all", "the first process gets no packets from the others that are named", cut(Server::Cut::dropped)},
        {"hide", "all", "a firewall drops the packets of the first agent", with_value(&Server::is_cut_off_from_agent, true)},
        {"refuse-agent", "all", "a firewall refuses the first agent. Needs judge=no", with(refuses_agent)},
        {"ignore-agent", "all", "a proxy accepts the first agent, and answers nothing. Needs judge=no", with(ignores_agent)},
        {"hide-endpoint", "", "the first agent has no route to Druid's address of the database", turned_by([](World& world) { world.agent.has_no_route_to_endpoint ^= true; })},
        {"stop-agent", "", "the first agent does not run", turned_by(turn_agent)},
        {"restart-agent", "", "the first agent restarts", once([](World& world) { ++world.agent.restarts; })},
        {"restart-agent-anew", "", "the same, and from now on without a memory of its nodes", once([](World& world) { ++world.agent.restarts; world.agent.forgets_nodes = true; })},
        {"clock-forward", "", "the first agent's clock jumps by an hour. Needs judge=no", once([](World& world) { world.agent.clock_error += 1h; })},
        {"clock-back", "", "the same, into the past", once([](World& world) { world.agent.clock_error -= 1h; })},
        {"reload", "", "the agents reload a file that replaces all probes", once([](World& world) { ++world.edition_of_file; })},
        {"remove-from-file", "druid", "the agents reload a file without the process", to_each(turn_in_file, turn_in_file)},
        {"starve-agent", "", "the first agent gets no CPU time", turned_by([](World& world) { world.agent.is_starved ^= true; })},
        {"lose-name-server", "", "no name server answers", turned_by([](World& world) { world.agent.has_no_name_server ^= true; })},

        {"stall-disk", "all", "a member acknowledges no transaction, or a database ends no commit", with(stalled_disk)},
        {"stop-listener", "all", "a member, a database or a process of Druid answers only on open connections", with(stuck_listener)},
        {"slow-disk", "members", "ends one update in 2 s", with(slow_disk)},
        {"stop-requests", "members", "as the leader, it takes no request from its queue", with(stuck_requests)},
        {"lose-znodes", "members", "has other data than its leader, with the same zxid", with(lost_znodes)},
        {"queue-requests", "members", "has 500 outstanding requests", with(backlog)},
        {"use-up-connections", "members", "closes each new connection", with(no_free_connection)},
        {"fall-behind", "members", "a follower gets no transactions of its leader", with(behind_leader)},
        {"start-standalone", "members", "starts without its list of servers", started_with(standalone)},
        {"start-own-ensemble", "members", "starts as an ensemble of its own", started_with(own_ensemble)},

        {"switch-over-to", "databases", "becomes the primary, and gets Druid's address", to_each(switch_over)},
        {"promote", "databases", "takes writes beside the primary", to_each(promote, demote)},
        {"keep-druid", "databases", "keeps Druid's sessions, also as a standby", with(keeps_druid)},
        {"stop-replay", "databases", "a standby receives the log, but does not apply it", with(slow_replay)},
        {"replace-data", "databases", "a standby has the data of another database", with(other_data)},
        {"write-to-replica", "databases", "a MySQL replica has a transaction of its own", with(own_transaction)},
        {"stall-commits", "databases", "commits of PostgreSQL wait for a missing standby", with(waiting_commits)},
        {"lock-tables", "databases", "another session holds a lock for which Druid's writes wait", with(locked_tables)},
        {"revoke-rights", "databases", "Druid's user may not insert into its tables in PostgreSQL", with(revoked_rights)},
        {"change-password", "databases", "refuses the login of each master", with(changed_password)},
        {"limit-connections", "databases", "Druid's user may have no more sessions than it has", with(connection_limit)},
        {"overload", "databases", "each read of a leader takes 5 to 30 s. Needs judge=no", with(full_load)},
        {"lose-slot", "databases", "a replication slot of PostgreSQL is lost", with(lost_slot)},
        {"pause-patroni", "databases", "its Patroni is paused", with(paused_patroni)},
        {"lose-patroni-store", "", "no Patroni reaches etcd", turned_by([](World& world) { world.databases.is_store_lost ^= true; })},
        {"cut-replication", "", "the databases do not reach each other", turned_by([](World& world) { world.databases.is_cut ^= true; })},
        {"misdirect-druid", "", "Druid's address leads to the standby", turned_by([](World& world) { world.databases.is_endpoint_wrong ^= true; })},

        {"use-old-curator", "masters", "may lead falsely after a long loss of the quorum, as Druid 33", to_each(take_old_curator, restart_if_no_candidate)},
        {"leave-latch", "masters", "does not stand for election in ZooKeeper", with(no_candidate)},
        {"delete-latch-entry", "masters", "somebody deletes its entry, and it does not notice", with(deleted_entry)},
        {"start-other-base-path", "masters", "starts with another druid.zk.paths.base", started_with(other_base_path)},
        {"start-other-database", "masters", "starts with another metadata store. Needs judge=no", started_with(other_database)},
        {"lose-database", "masters", "gets a refusal from the metadata store", with(no_database)},
        {"hang-work", "masters", "as the leader, it answers no request for its work", with(hanging_work)},
        {"queue-coordinator", "coordinators", "only the Coordinator's requests wait, as in a busy Druid 39. Needs judge=no", with(busy_coordinator)},
        {"name-itself", "masters", "as a standby, it names itself as the leader. Needs judge=no", with(names_itself)},
        {"forget-leader", "druid", "a standby or a Router answers 503 instead of passing on. Needs judge=no", with(knows_no_leader)},
        {"fail-work", "masters", "as the leader, it answers 500 to requests for its work", with(failing_work)},
        {"redirect-to-self", "masters", "as a standby, it redirects to itself", with(wrong_redirect)},
        {"hang-duties", "coordinators", "does not run its duties", with(hanging_duties)},
        {"pause-coordination", "", "the dynamic configuration has pauseCoordination", turned_by([](World& world) { world.druid.is_paused ^= true; })},
        {"fill-cache", "historicals", "reports a maxSize that its segments fill", with(full_cache)},
        {"fail-loads", "historicals", "has a full disk, so each load fails at once", with(failing_loads)},
        {"hang-loads", "historicals", "gets nothing from its load queue, as after a cut from the Coordinator", with(hanging_loads)},
        {"age-certificate", "druid", "with tls=yes, its certificate for a year ends in a week", with(old_certificate)},
        {"lose-rules", "coordinators", "has not read the load rules", with(no_rules)},
        {"lose-workers", "", "the Overlord has no workers", turned_by([](World& world) { world.druid.worker.is_listed ^= true; })},
        {"disable-workers", "", "no worker takes a new task", turned_by([](World& world) { world.druid.worker.is_disabled ^= true; })},
        {"fill-workers", "", "no fault: tasks wait, because all slots are used", turned_by([](World& world) { world.druid.worker.is_full ^= true; })},
        {"run-nightly-job", "", "no fault: a job runs, and leaves the list of tasks when it succeeds", turned_by([](World& world) { world.druid.worker.runs_nightly_job ^= true; })},
        {"limit-tasks", "", "no fault: the tasks that wait may be above a limit for their type. Needs judge=no", turned_by([](World& world) { world.druid.worker.has_task_limit ^= true; })},
        {"cut-worker", "", "the Overlord can't reach the worker", turned_by([](World& world) { world.druid.worker.is_cut ^= true; })},
        {"use-remote-runner", "", "no fault: the Overlord has the task runner `remote`", turned_by([](World& world) { world.druid.worker.uses_zookeeper ^= true; })},
        {"ignore-tasks", "", "the worker has room, and starts no task", turned_by([](World& world) { world.druid.worker.ignores_tasks ^= true; })},
        {"fail-tasks", "", "the batch tasks of two data sources fail, one every 20 s", turned_by([](World& world) { world.druid.worker.fails_tasks ^= true; })},
        {"fail-compactions", "", "no fault: the same with compactions", turned_by([](World& world) { world.druid.worker.fails_compactions ^= true; })},
        {"hang-tasks", "", "two batch tasks take all slots, and stop reading", turned_by([](World& world) { world.druid.worker.turn(Worker::Jobs::hang_in_slots); })},
        {"hang-with-lock", "", "a batch task stops reading, and the next one waits for its lock", turned_by([](World& world) { world.druid.worker.turn(Worker::Jobs::hang_with_lock); })},
        {"starve-subtasks", "", "two SQL jobs take all slots, so their subtasks get none", turned_by([](World& world) { world.druid.worker.turn(Worker::Jobs::wait_for_subtasks); })},
        {"fill-queue", "", "the Overlord's queue is full of tasks that wait behind a busy one", turned_by([](World& world) { world.druid.worker.turn(Worker::Jobs::fill_queue); })},
        {"run-backfills", "", "no fault: a task waits behind two long jobs", turned_by([](World& world) { world.druid.worker.turn(Worker::Jobs::backfill); })},
        {"merge-rows", "", "no fault: a task waits behind two large jobs that merge their rows", turned_by([](World& world) { world.druid.worker.turn(Worker::Jobs::merge); })},
        {"fail-publishing", "", "each task of the stream fails at its end", turned_by([](World& world) { world.druid.supervisor.does_publishing_fail ^= true; })},
        {"crash-tasks", "", "each task of the stream fails at once", turned_by([](World& world) { world.druid.supervisor.do_tasks_crash ^= true; })},
        {"freeze-kafka", "", "the stream answers nobody", turned_by([](World& world) { world.druid.supervisor.is_kafka_frozen ^= true; })},
        {"pause-task", "", "the task of the stream is paused", turned_by([](World& world) { world.druid.supervisor.is_task_paused ^= true; })},
        {"hide-kafka", "", "the stream answers the task, but no Overlord", turned_by([](World& world) { world.druid.supervisor.is_kafka_hidden ^= true; })},
        {"read-slowly", "", "the task reads a quarter of the rows that come, so the lag grows by 45 s in a minute", turned_by([](World& world) { world.druid.supervisor.is_task_slow ^= true; })},
        {"limit-reading", "", "no fault: the task makes up only 15 s of its lag in a minute", turned_by([](World& world) { world.druid.supervisor.is_task_at_limit ^= true; })},
        {"spoil-rows", "", "each row of the stream is unparseable", turned_by([](World& world) { world.druid.supervisor.are_rows_unparseable ^= true; })},
        {"spoil-some-rows", "", "no fault: a third of the rows is unparseable", turned_by([](World& world) { world.druid.supervisor.are_some_rows_unparseable ^= true; })},
        {"send-old-rows", "", "the task throws each row away for its timestamp", turned_by([](World& world) { world.druid.supervisor.are_rows_too_old ^= true; })},
        {"filter-rows", "", "no fault if it is there from the start: a filter keeps one row in four minutes", turned_by([](World& world) { world.druid.supervisor.has_strict_filter ^= true; })},
        {"idle-producer", "", "no fault: the stream gets no rows", turned_by([](World& world) { world.druid.supervisor.is_producer_idle ^= true; })},
        {"post-spec", "", "no fault: the supervisor gets another spec", turned_by([](World& world) { world.druid.supervisor.has_new_spec ^= true; })},
        {"autoscale", "", "no fault: the autoscaler writes another number of tasks into the spec", turned_by([](World& world) { world.druid.supervisor.is_scaled ^= true; })},
        {"suspend", "", "no fault: the supervisor is suspended", turned_by([](World& world) { world.druid.supervisor.is_suspended ^= true; })},
        {"terminate", "", "no fault: the supervisor is terminated", turned_by([](World& world) { world.druid.supervisor.is_terminated ^= true; })},
        {"fail-supervisor-status", "masters", "answers 500 for the status of the supervisor", with(failing_supervisor_status)},
        {"start-without-extension", "masters", "starts, and can't run the supervisor", started_with(lacks_extension)},
        {"add-unloadable-segments", "", "two new segments can't be loaded", turned_by([](World& world) { world.druid.segments.turn_corrupt(); })},
        {"empty-database", "", "the Coordinator finds no used segment, and the Historicals keep theirs", turned_by([](World& world) { world.druid.segments.are_forgotten ^= true; })},
        {"add-drop-rule", "", "a new rule leaves 6 of the 20 days of the data source", turned_by([](World& world) { world.druid.segments.has_drop_rule ^= true; })},
        {"leave-tombstones", "", "a wrong REPLACE leaves rows for 6 of the 20 days of the data source", turned_by([](World& world) { world.druid.segments.has_tombstones ^= true; })},
        {"stream", "", "no fault: a stream hands a segment over in each run of the duties", turned_by([](World& world) { world.druid.segments.is_streaming ^= true; })},
        {"run-batch-jobs", "", "no fault: three new segments wait at any time", turned_by([](World& world) { world.druid.segments.has_batch_jobs ^= true; })},
        {"backfill", "", "no fault: segments come faster than they are loaded", turned_by([](World& world) { world.druid.segments.has_backfill ^= true; })},
        {"overshadow", "", "no fault: the Coordinator keeps an overshadowed segment as a used one", turned_by([](World& world) { world.druid.segments.has_overshadowed ^= true; })},
        {"compact", "", "no fault: a new version replaces each segment", once([](World& world) { ++world.druid.segments.version; })},
        {"rebalance", "historicals", "no fault: gives its segments to the next Historical, and gets a new segment; drops the moved segments when the step ends", to_each(move_segments, drop_moved_segments)},
        {"publish-batch", "", "no fault: a new segment waits for the next run of the duties", once([](World& world) { world.druid.segments.publish(false); })},

        {"fail-requests", "all", "a process of Druid or a load balancer answers 500 to each request", with(failing_requests)},
        {"answer-oddly", "druid", "gives odd_answer to the request of the check odd_request. Needs judge=no", with_value(&Server::answers_oddly, true)},
        {"fail-queries", "druid", "a Broker or a Router is ready, and answers 500 to queries", with(failing_queries)},
        {"hang-queries", "druid", "a Broker or a Router is ready, and answers no query", with(hanging_queries)},
        {"start-never-ready", "brokers", "starts, and does not get ready", started_with(never_ready)},
        {"miss-historical", "brokers", "does not see h1", with(missing_historical)},
        {"lose-tables", "brokers", "its SQL knows no table", with(missing_tables)},
        {"miss-column", "brokers", "its SQL lacks the column of the named query", with(missing_column)},
        {"spoil-data", "", "the answer to the named query is false", turned_by([](World& world) { world.druid.segments.are_spoiled ^= true; })},
        {"use-up-buffers", "historicals", "the named query times out there", with(no_merge_buffer)},
        {"ignore-data-source", "brokers", "watches only another data source", with(ignored_data_source)},
        {"fail-data-servers", "brokers", "answers SELECT 1, but can't send a query to any data server", with(failing_data_servers)},
        {"use-up-capacity", "brokers", "answers 429 to each query. Needs judge=no", with(no_capacity)},
        {"refuse-task", "brokers", "gets a refusal from the task of the stream", with(refused_by_task)},
        {"drop-task", "brokers", "gets no packets from the task of the stream", with(dropped_by_task)},
        {"truncate-files", "historicals", "is ready, but can't read its segments", with(unreadable_files)},
        {"use-up-threads", "historicals", "is ready, but each query times out", with(busy_threads)},
        {"keep-busy", "historicals", "no fault: only queries with a low priority time out", with(busy_with_users)},
        {"lose-large-answers", "historicals", "an answer of more than one packet reaches no Broker", with(lost_large_answers)},
        {"damage-segment", "historicals", "can't read its replica of an old segment, which is no sample", with(damaged_old_segment)},
        {"damage-sample", "historicals", "can't read its replica of the first new segment", with(damaged_sample)},
        {"lose-lookup", "historicals", "lacks the lookup `countries`", with(missing_lookup)},
        {"load-lookup", "historicals", "is still loading that lookup", with(loading_lookup)},
        {"forbid-config", "", "no fault: the agent's user has no READ on CONFIG. Needs judge=no", turned_by([](World& world) { world.agent.may_read_config ^= true; })},
        {"forbid-data", "brokers", "no fault: the agent's user has no READ on the data source", with(forbidden_data)},
        {"skip-balancer-checks", "brokers", "the load balancers use it, whatever its state", with(unchecked_by_balancer)},
        {"leave-out-of-balancer", "brokers", "the load balancers do not use it", with(not_in_balancer)},
        // clang-format on
    };
    return all;
}

const Fault& fault_of(const Step& step, const World& world) {
    const auto fault = std::ranges::find(faults(), step.verb, &Fault::verb);
    if (fault == faults().end())
        throw std::runtime_error(
            fmt::format("`{}` is unknown; --faults lists the faults", step.verb));
    if (fault->of.empty() != step.words.empty())
        throw std::runtime_error(
            fmt::format("`{}` takes {}", step.verb, fault->of.empty() ? "no server" : "servers"));
    constexpr std::string_view of_single_requests[] = {
        "fail-requests", "fail-queries",   "fail-work",       "slow",
        "ignore-agent",  "truncate-files", "use-up-capacity", "use-up-buffers"};
    if (step.percent < 100 && std::ranges::count(of_single_requests, step.verb) == 0)
        throw std::runtime_error(fmt::format("`{}` takes no share of the requests", step.verb));
    for (const auto* server : servers_named(step.words, world)) {
        if (!is_named(*server, fault->of, world))
            throw std::runtime_error(
                fmt::format("`{}` takes {}, not {}", step.verb, fault->of, server->name));
    }
    return *fault;
}

Servers servers_named(const Words& words, const World& world) {
    Servers named;
    for (const auto& word : words) {
        const auto before = named.size();
        std::ranges::copy_if(world.servers, std::back_inserter(named),
                             [&](const Server* its) { return is_named(*its, word, world); });
        if (named.size() == before && word != "leaders")
            throw std::runtime_error(fmt::format("the cluster has no `{}`", word));
    }
    return named;
}

}  // namespace druidwatch::simulation
