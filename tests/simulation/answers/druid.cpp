#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/text.hpp"
#include "base/url.hpp"
#include "simulation/answers/answers.hpp"

namespace druidwatch::simulation {
namespace {

using Master = Election::Master;

std::string json_list(const std::vector<std::string>& items) {
    return fmt::format("[{}]", fmt::join(items, ","));
}

/// Writes the name of each of these processes into `format`.
std::vector<std::string> each_of(const World& world, Kind kind, Indexes which,
                                 std::string_view format) {
    std::vector<std::string> items;
    for (const auto& one : world.druid.all(kind)) {
        if (which[one.server.index])
            items.push_back(fmt::format(fmt::runtime(format), one.server.own_name()));
    }
    return items;
}

std::string druid_node(const Server& server) {
    const auto service = about(server.kind).key;
    return fmt::format(
        R"({{"service":"druid/{}","host":"{}","plaintextPort":{},"advertisedPlaintextPort":{}}})",
        service.substr(0, service.size() - 1), server.own_host, server.port,
        server.advertised_port.value_or(server.port));
}

std::string properties_of(const World& world, const Server& server) {
    const auto& setup = world.setup;
    std::vector<std::string_view> members;
    for (const auto* member : world.all(Kind::member)) members.push_back(member->host);
    return fmt::format(
        R"({{{8}"druid.host":"{0}","druid.plaintextPort":"{1}","druid.discovery.type":"{2}",)"
        R"("druid.zk.service.sessionTimeoutMs":"{3}","druid.zk.paths.base":"{4}",)"
        R"("druid.advertisedPlaintextPort":"{11}",)"
        R"("druid.zk.service.host":"{9}","druid.segmentCache.virtualStorage":"{10}",)"
        R"("druid.coordinator.period":"PT{5}S","druid.coordinator.startDelay":"PT{5}S",)"
        R"("druid.indexer.queue.maxSize":"{12}","druid.server.http.numThreads":"{13}",)"
        R"("druid.metadata.storage.type":"{6}","druid.metadata.storage.connector.user":"druid",)"
        R"("druid.metadata.storage.connector.connectURI":"jdbc:{6}://db:5432/{7}"}})",
        server.own_host, server.port, setup.has_zookeeper() ? "curator" : "k8s",
        setup.session_timeout.count(), server.has(Defect::other_base_path) ? "/other" : "/druid",
        Druid::period.count(), setup.store == Store::mysql ? "mysql" : "postgresql",
        server.has(Defect::other_database) ? "other" : "druid",
        setup.has_cold_tier ? R"("druid.broker.segment.watchedTiers":"[\"hot\"]",)" : "",
        fmt::join(members, ","), setup.has_virtual_storage(server),
        server.advertised_port.value_or(-1), Worker::queue_size, server.has_one_thread ? 1 : 60);
}

std::string list_of_processes(const World& world) {
    std::map<std::string, std::vector<std::string>> by_role;
    for (const auto* server : world.servers) {
        for (const auto role : roles_of(world, *server))
            by_role[lower_case(role)].push_back(druid_node(*server));
    }
    std::vector<std::string> fields;
    fields.reserve(by_role.size());
    for (const auto& [role, nodes] : by_role)
        fields.push_back(fmt::format(R"("{}":{})", role, json_list(nodes)));
    return fmt::format("{{{}}}", fmt::join(fields, ","));
}

/// For `servers/h1:8083/segments`.
std::string segments_of_server(const World& world, std::string_view path) {
    std::vector<std::string> ids;
    for (const auto* server : world.all(Kind::historical)) {
        const auto& all = world.druid.segments.all();
        for (std::size_t segment = 0; segment < all.size(); ++segment) {
            if (path.contains(server->own_name()) && all[segment].holders[server->index])
                ids.push_back(fmt::format(
                    R"("events_2026-01-01T00:00:00.000Z_2026-01-02T00:00:00.000Z_v_{}")", segment));
        }
    }
    return json_list(ids);
}

/// Each segment has one byte.
std::string servers_of_coordinator(const World& world, Indexes listed) {
    const auto& segments = world.druid.segments;
    std::vector<std::string> rows;
    for (const auto* server : world.all(Kind::historical)) {
        if (!listed[server->index]) continue;
        rows.push_back(fmt::format(
            R"({{"host":"{}","type":"historical","tier":"{}","currSize":{},"maxSize":{}}})",
            server->own_name(), segments.hot()[server->index] ? "hot" : "cold",
            segments.count_on(server->index),
            server->defect == Defect::full_cache ? segments.count_on(server->index) : 1000));
    }
    if (segments.is_streaming)
        rows.emplace_back(R"({"host":"w1:8091","type":"indexer-executor","tier":"_default_tier"})");
    return json_list(rows);
}

std::string load_queues(const World& world, Indexes historicals) {
    std::vector<std::string> queues;
    for (const auto* server : world.all(Kind::historical)) {
        if (historicals[server->index])
            queues.push_back(fmt::format(R"("{}":{{"segmentsToLoad":{:d}}})", server->own_name(),
                                         world.druid.segments.queued().test(server->index)));
    }
    return fmt::format("{{{}}}", fmt::join(queues, ","));
}

std::string sizes_of_data_sources(const World& world, Indexes listed) {
    const auto& segments = world.druid.segments;
    const auto days = segments.has_drop_rule ? 6 : 20;
    return fmt::format(
        R"([{{"name":"events","properties":{{"segments":{{"size":{:.0f},)"
        R"("minTime":"2026-01-01T00:00:00.000Z","maxTime":"2026-01-{:02}T00:00:00.000Z"}}}}}}])",
        (segments.has_tombstones ? 6 : days) * 1e7 * segments.loaded_share(listed), days + 1);
}

/// The share of loaded segments is of this moment. The numbers are those of the last run.
std::string work_of_coordinator(const World& world, const Master& master, std::string_view path) {
    const auto& druid = world.druid;
    const auto& run = druid.last_run_of(master.server());
    const bool has_run = run.at > master.leads_since;
    const auto listed = master.process.historicals;
    const auto with_cold = [&](std::string text) { return world.setup.has_cold_tier ? text : ""; };
    const auto overshadowed = druid.segments.has_overshadowed ? 1U : 0U;
    if (path == "servers?simple") return servers_of_coordinator(world, listed);
    if (path == "loadqueue?simple" && has_run) return load_queues(world, run.historicals);
    if (path == "config" && druid.is_paused) return R"({"pauseCoordination":true})";
    if (path == "duties")
        return fmt::format(
            R"({{"dutyGroups":[{{"name":"HistoricalManagementDuties","period":"PT{}S","lastRunEnd":"{}"}}]}})",
            Druid::period.count(), has_run ? rfc3339(story_begins + run.at) : "");
    if (path == "rules" && !master.server().has(Defect::no_rules))
        return fmt::format(
            R"({{{}"_default":[{{"type":"loadForever","tieredReplicants":{{"hot":{}{}}}}}]}})",
            druid.segments.has_drop_rule
                ? R"("events":[{"type":"dropByInterval","interval":"2026-01-07/2027-01-01"}],)"
                : "",
            world.setup.copies, with_cold(R"(,"cold":1)"));
    if (path == "datasources?simple") return sizes_of_data_sources(world, listed);
    if (path == "datasources/events/intervals?simple")
        return fmt::format(
            R"({{"2026-01-07T00:00:00.000Z/2026-01-21T00:00:00.000Z":{{"size":{},"count":1}},)"
            R"("2026-01-01T00:00:00.000Z/2026-01-07T00:00:00.000Z":{{"size":6000000000,"count":1}}}})",
            druid.segments.has_tombstones ? 1 : 14'000'000'000);
    if (path.starts_with("loadstatus") && druid.segments.are_forgotten) return "{}";
    if (path == "loadstatus")
        return fmt::format(R"({{"events":{}}})",
                           druid.segments.loaded_share(listed) * (overshadowed == 0 ? 1 : 0.9));
    if (path == "loadstatus?simple" && has_run)
        return fmt::format(R"({{"events":{}}})",
                           run.counts.unavailable + druid.segments.newer_than_run() + overshadowed);
    if (path == "loadstatus?full" && has_run)
        return fmt::format(
            R"({{"hot":{{"events":{}}}{}}})", run.counts.missing_hot,
            with_cold(fmt::format(R"(,"cold":{{"events":{}}})", run.counts.missing_cold)));

    return path.ends_with("/segments") ? segments_of_server(world, path) : "{}";
}

std::string work_of_overlord(const World& world, std::string_view path) {
    if (path == "totalWorkerCapacity") return R"({"maximumCapacityWithAutoScale":-1})";
    const auto& worker = world.druid.worker;
    if (path == "worker")
        return worker.has_task_limit
                   ? R"({"selectStrategy":{"taskLimits":{"maxSlotCountByType":{"compact":1}}}})"
                   : "";
    if (path.ends_with("/pendingTasksQueue"))
        return worker.takes_tasks() ? "[]" : R"(["index_events_1"])";
    if (path == "pendingTasks") return worker.takes_tasks() ? "[]" : R"([{"id":"index_events_1"}])";
    if (path.ends_with("/workerSyncerDebugInfo")) {
        if (!worker.is_listed) return "{}";
        return fmt::format(
            R"({{"w1:8091":{{"millisSinceLastRequest":1,"millisSinceLastSuccess":{},)"
            R"("consecutiveFailedAttemptCount":{}}}}})",
            worker.cut_for().count() + 1, worker.cut_for() / 30s);
    }
    if (!worker.is_listed) return "[]";
    return fmt::format(
        R"([{{"worker":{{"scheme":"http","host":"w1:8091","version":"{}","capacity":2}},)"
        R"("currCapacityUsed":{},"currCapacityUsedByTaskType":{{"compact":1}},"availabilityGroups":[]}}])",
        worker.is_disabled ? "" : "0", worker.has_free_slot() ? 0 : 2);
}

const Election& election_for(const World& world, std::string_view path) {
    return world.druid.election(path.starts_with("/druid/indexer/") || path.contains("TaskRunner/")
                                    ? Role::overlord
                                    : Role::coordinator);
}

/// A master reads the leader's name in ZooKeeper for each request, and waits while it can't.
HttpAnswer redirect(const Election& election, const Master& master, std::string_view path) {
    if (!master.process.can_read()) return {};
    const auto* holder = master.server().has(Defect::other_base_path) ? &master : election.holder();
    if (master.server().has(Defect::knows_no_leader) && !master.claims) holder = nullptr;
    if (master.server().has(Defect::names_itself) && path.ends_with("/leader")) holder = &master;
    if (path.ends_with("/leader")) return http(200, holder ? holder->server().url() : "");
    if (!holder) return http(503);
    if (master.server().has(Defect::wrong_redirect)) holder = &master;
    return net::HttpResponse{.status = 307, .location = holder->server().url().append(path)};
}

/// For the history of a configuration.
HttpAnswer read_of_database(const World& world, const Server& master) {
    const auto& database = world.databases.used_by_druid().server;
    const auto cut = master.cuts.find(&database);
    if (database.is_silent() || (cut != master.cuts.end() && cut->second == Server::Cut::dropped))
        return {};
    if (database.works() && world.databases.admit(master)) return http(200, "[]");
    return http(500,
                fmt::format("<title>Error 500 org.postgresql.util.PSQLException: {}</title>",
                            database.has(Defect::changed_password)
                                ? "FATAL: password authentication failed for user &quot;druid&quot;"
                                : "Connection to db:5432 refused."));
}

bool is_allowed_by_master(const World& world, std::string_view what) {
    if (what.starts_with("supervisor") || what.starts_with("task")) return true;
    const bool is_of_config = what.contains("config") || what == "worker" ||
                              what == "totalWorkerCapacity" || what.contains("/history");
    return is_of_config ? world.agent.may_read_config : world.agent.may_read_state;
}

HttpAnswer answer_of_master(const World& world, const Server& server, std::string_view path) {
    if (!path.starts_with("/druid/coordinator/") && !path.starts_with("/druid/indexer/") &&
        !path.contains("TaskRunner/"))
        return http(404);
    const auto& election = election_for(world, path);
    const auto* master = election.find(server);
    if (!master) return http(404);
    const auto what = path.substr(path.find("/v1/") + 4);
    if (what == "isLeader")
        return master->claims ? http(200, R"({"leader":true})") : http(404, R"({"leader":false})");
    // A standby redirects before it looks at the permissions (RedirectFilter.java).
    if ((what == "leader" || master->claims) && !is_allowed_by_master(world, what))
        return http(403);
    if (what == "leader" || !master->claims) return redirect(election, *master, path);
    if (what == "duties" && world.setup.has_old_druid) return http(404);
    if (path.contains("TaskRunner/") && world.druid.worker.uses_zookeeper) return http(403);
    // This needs only the announcements, and no database (ClusterResource.java).
    if (what == "cluster") return http(200, list_of_processes(world));
    if (server.has(Defect::hanging_work)) return {};
    if (server.has(Defect::busy_coordinator) && election.role() == Role::coordinator) return {};
    if (world.hits(server, Defect::failing_work)) return http(500);
    if (what.starts_with("rules/events/history?") && world.druid.segments.has_drop_rule)
        return http(
            200, fmt::format(R"([{{"key":"events","auditInfo":{{"author":"admin"}},)"
                             R"("payload":"[{{\"type\":\"dropByInterval\"}}]","auditTime":"{}"}}])",
                             rfc3339(story_begins + scenario_begins)));
    if (what.contains("/history?")) return read_of_database(world, server);
    if (!master->does_its_work()) return http(500);
    if (what.starts_with("supervisor") || what.starts_with("task"))
        return answer_about_supervisors(world, server, what);
    return http(200, election.role() == Role::overlord ? work_of_overlord(world, what)
                                                       : work_of_coordinator(world, *master, what));
}

/// The processes that an agent finds through a Router without a management proxy.
std::string rows_of_processes(const World& world) {
    std::vector<std::string> rows;
    for (const auto* server : world.servers) {
        for (const auto role : roles_of(world, *server)) {
            if (server->kind == Kind::router) continue;
            rows.push_back(fmt::format(
                R"({{"host":"{}","plaintext_port":{},"tls_port":-1,"server_type":"{}"}})",
                server->own_host, server->port, lower_case(role)));
        }
    }
    return json_list(rows);
}

HttpAnswer answer_across_cut(const Server& from, const Server& to) {
    if (from.cuts.at(&to) == Server::Cut::dropped) return {};
    return http(500, R"({"errorMessage":"Connection refused"})");
}

/// The Broker asks one Historical that has the oldest segment.
HttpAnswer answer_to_data_query(const World& world, const Process& broker) {
    if (broker.server.has(Defect::failing_data_servers))
        return http(500,
                    R"({"error":"Unknown exception","errorMessage":"PKIX path building failed"})");
    const auto& segments = world.druid.segments;
    for (const auto& segment : segments.all()) {
        for (const auto* server : world.all(Kind::historical)) {
            if (!(segment.holders & broker.historicals & segments.hot())[server->index]) continue;
            forbid_download(world, *server);
            if (broker.server.cuts.contains(server))
                return answer_across_cut(broker.server, *server);
            if (server->works()) return http(200, R"([{"result":{}}])");
            if (!server->is_stopped()) return http(504, R"({"errorMessage":"Query timed out"})");
            return http(500, fmt::format(R"({{"errorMessage":"Connection refused","host":"{}"}})",
                                         server->own_name()));
        }
    }
    return http(200, "[]");
}

/// The named query needs the same Historical as the query of a data source, and a merge buffer of
/// each Historical.
HttpAnswer answer_to_named_query(const World& world, const Process& broker) {
    using enum Defect;
    const auto& its = broker.server;
    if (its.has(forbidden_data)) return http(403);
    const auto used = broker.historicals & world.druid.segments.hot();
    if (its.has(missing_tables) || its.has(ignored_data_source) || used.none())
        return http(400, R"({"errorMessage":"Object 'events' not found"})");
    if (its.has(missing_column))
        return http(400, R"({"errorMessage":"Column 'is_fresh' not found"})");
    for (const auto* server : world.all(Kind::historical)) {
        if (used[server->index] && world.hits(*server, no_merge_buffer))
            return http(
                504, fmt::format(
                         R"({{"errorMessage":"Cannot acquire enough merge buffers","host":"{}"}})",
                         server->own_name()));
    }
    auto answer = answer_to_data_query(world, broker);
    if (!answer || answer->status != 200) return answer;
    return http(200, world.druid.segments.are_spoiled ? "[[false]]" : "[[true]]");
}

HttpAnswer answer_of_broker(const World& world, const Process& broker, Request& request) {
    const auto& segments = world.druid.segments;
    const auto& query = request.body;
    const bool may_read = !broker.server.has(Defect::forbidden_data);
    if (!request.path.starts_with("/druid/v2")) return http(404);
    if (request.path == "/druid/v2/datasources" && broker.server.has(Defect::ignored_data_source))
        return http(200, R"(["other"])");
    if (request.path == "/druid/v2/datasources")
        return http(
            200, may_read && (broker.historicals & segments.hot()).any() ? R"(["events"])" : "[]");
    if (request.path.starts_with("/druid/v2/datasources/"))
        return answer_about_segments(world, broker, request.path);
    if (broker.server.has(Defect::hanging_queries)) return {};
    if (world.hits(broker.server, Defect::no_capacity)) return http(429);
    if (!broker.serves() || world.hits(broker.server, Defect::failing_queries)) return http(500);
    if (may_read && query.contains("timeseries"))
        return answer_to_sample_query(world, broker, request);
    if (request.path == "/druid/v2")
        return may_read ? answer_to_data_query(world, broker) : http(403);
    if (query.contains("is_fresh")) return answer_to_named_query(world, broker);
    if (query.contains("SELECT 1")) return http(200, R"([{"EXPR$0":1}])");
    if (query.contains("INFORMATION_SCHEMA") && broker.server.has(Defect::ignored_data_source))
        return http(200, R"([{"TABLE_NAME":"other"}])");
    if (query.contains("INFORMATION_SCHEMA"))
        return http(
            200, broker.server.has(Defect::missing_tables) ? "[]" : R"([{"TABLE_NAME":"events"}])");
    if (query.contains("LIMIT 0"))
        return broker.server.has(Defect::missing_tables)
                   ? http(400, R"({"errorMessage":"Object 'events' not found"})")
                   : http(200, "[]");
    if (!world.agent.may_read_state) return http(403);
    // For sys.servers, a Broker first asks who leads.
    if (!broker.can_read() || world.druid.election(Role::coordinator).leaders() == 0) return {};
    if (query.contains("plaintext_port")) return http(200, rows_of_processes(world));
    auto rows =
        each_of(world, Kind::broker, broker.brokers, R"({{"server":"{}","server_type":"broker"}})");
    for (const auto* server : world.all(Kind::historical)) {
        if (!broker.historicals[server->index]) continue;
        rows.push_back(fmt::format(
            R"({{"server":"{}","server_type":"historical","curr_size":{}}})", server->own_name(),
            segments.hot()[server->index] ? segments.count_on(server->index) : 0));
    }
    return http(200, json_list(rows));
}

/// The request stays with its backend until that answers or ends.
HttpAnswer pass_on(World& world, const Server& proxy, const Server& backend, Request& request) {
    if (!std::exchange(request.backend, &backend)) request.backend_stops = backend.stops;
    if (backend.is_stopped() || backend.stops != request.backend_stops) return http(502);
    if (proxy.cuts.contains(&backend)) return answer_across_cut(proxy, backend);
    Request passed{request.path, request.body};
    return backend.works() ? answer_of_druid(world, backend, passed) : std::nullopt;
}

HttpAnswer pass_to_next_broker(World& world, const Server& proxy, Request& request) {
    const auto choice = world.druid.brokers_behind(proxy);
    if (choice.none()) return http(503);
    auto& turn = world.server(proxy.name).last_broker;
    do turn = (turn + 1) % choice.size();
    while (!choice[turn]);
    return pass_on(world, proxy, world.druid.all(Kind::broker)[turn].server, request);
}

HttpAnswer answer_of_router(World& world, const Process& router, Request& request) {
    if (request.path.starts_with("/druid/router/") && !world.agent.may_read_state) return http(403);
    if (request.path == "/druid/router/v1/brokers")
        return http(
            200, fmt::format(R"({{"druid/broker":{}}})",
                             json_list(each_of(world, Kind::broker, router.brokers, R"("{}")"))));
    if (request.path.starts_with("/druid/v2")) {
        if (router.server.has(Defect::hanging_queries)) return {};
        return world.hits(router.server, Defect::failing_queries)
                   ? http(500)
                   : pass_to_next_broker(world, router.server, request);
    }
    if (!world.setup.has_management_proxy) return http(404);
    if (!router.can_read()) return {};
    const auto* holder = election_for(world, request.path).holder();
    return holder && !router.server.has(Defect::knows_no_leader)
               ? pass_on(world, router.server, holder->server(), request)
               : http(503, R"({"error":"Unable to determine destination"})");
}

/// nullopt if the model answers. The capture has one request for the work of each role. Its
/// silence, failure or redirect counts for all such requests, but its clusters had no data.
std::optional<HttpAnswer> captured_answer(const World& world, const Server& server,
                                          std::string_view path) {
    if (!world.capture) return {};
    const auto what = path.substr(path.rfind('/') + 1);
    const bool is_of_role =
        path.starts_with("/druid/coordinator/") || path.starts_with("/druid/indexer/");
    const bool is_work = is_of_role && what != "isLeader" && what != "leader";
    const auto role = election_for(world, path).role();
    const auto work = role == Role::coordinator ? "loadstatus" : "workers";
    const auto* said = world.capture->said(
        is_of_role ? fmt::format("{} {} {}", server.name, name_of(role), is_work ? work : what)
                   : fmt::format("{} {}", server.name, what),
        world.now);
    if (!said || (is_work && said->status == 200)) return {};
    if (said->status == 0) return std::make_optional<HttpAnswer>();
    if (said->status == 307)
        return net::HttpResponse{.status = 307,
                                 .location = std::string(without_path(said->text)).append(path)};
    return http(said->status, said->text);
}

}  // namespace

HttpAnswer answer_of_druid(World& world, const Server& server, Request& request) {
    if (request.backend) return pass_on(world, server, *request.backend, request);
    if (world.hits(server, Defect::failing_requests)) return http(500);
    if (const auto captured = captured_answer(world, server, request.path)) return *captured;
    if (server.kind == Kind::balancer) return pass_to_next_broker(world, server, request);
    const auto& process = world.druid.process_of(server);
    // A standby redirects each request for the leader, whatever its path is.
    const auto* master = election_for(world, request.path).find(server);
    const bool is_redirected = master && !master->claims && request.path.starts_with("/druid") &&
                               !request.path.ends_with("/isLeader") &&
                               !request.path.ends_with("/leader");
    if (server.answers_oddly && !is_redirected) {
        if (auto odd = odd_answer_to(world, request)) return odd;
    }
    if (request.path == "/status")
        return http(200, fmt::format(R"({{"version":"{}.0.{}"}})",
                                     world.setup.virtual_storage == VirtualStorage::impossible ||
                                             world.setup.has_old_brokers
                                         ? 33
                                         : 37,
                                     server.has_next_version ? 1 : 0));
    if (request.path == "/status/health") return http(200, "true");
    if (request.path == "/status/properties")
        return world.agent.may_read_config ? http(200, properties_of(world, server)) : http(403);
    if (request.path.ends_with("/readiness") && server.kind >= Kind::broker)
        return http(process.is_ready() ? 200 : 503);
    if (request.path == "/druid/broker/v1/loadstatus" && server.kind == Kind::broker)
        return http(200, fmt::format(R"({{"inventoryInitialized":{}}})", process.is_ready()));
    if (request.path == "/druid/historical/v1/loadstatus")
        return http(200, fmt::format(R"({{"cacheInitialized":{}}})", process.is_ready()));
    if (server.kind == Kind::broker) return answer_of_broker(world, process, request);
    if (server.kind == Kind::historical) return answer_of_historical(world, server, request);
    if (server.kind == Kind::router) return answer_of_router(world, process, request);
    return answer_of_master(world, server, request.path);
}

std::vector<std::string_view> roles_of(const World& world, const Server& server) {
    if (!server.is_of_druid() || !world.druid.process_of(server).is_announced) return {};
    switch (server.kind) {
        case Kind::overlord:
            return {"OVERLORD"};
        case Kind::broker:
            return {"BROKER"};
        case Kind::router:
            return {"ROUTER"};
        case Kind::historical:
            return {"HISTORICAL"};
        default:
            break;
    }
    if (world.setup.has_separate_overlords()) return {"COORDINATOR"};
    return {"COORDINATOR", "OVERLORD"};
}

std::string announcement_of(const Server& server) {
    return fmt::format(R"({{"druidNode":{},"startTime":"{}"}})", druid_node(server),
                       rfc3339(story_begins + server.started_at));
}

}  // namespace druidwatch::simulation
