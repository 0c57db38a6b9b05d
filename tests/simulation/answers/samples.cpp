// What Brokers and Historicals answer about single segments. The segments of the model are
// partitions of one time chunk, so the number of a partition is its index.

#include <boost/json.hpp>
#include <fmt/ranges.h>

#include "simulation/answers/answers.hpp"

namespace druidwatch::simulation {
namespace {

constexpr std::string_view worker_of_stream = "w1:8091";
constexpr std::size_t partition_of_task = 10'000;
/// In an older time chunk, which no search for samples needs. It is where the first segment is.
constexpr std::size_t old_partition = 20'000;

/// The Historicals among which this Broker chooses.
Servers replicas_of(const World& world, const Process& broker, std::size_t partition) {
    const auto& segments = world.druid.segments;
    if (partition == old_partition) partition = 0;
    if (partition >= segments.all().size()) return {};
    const auto usable = segments.all()[partition].holders & broker.historicals & segments.hot();
    auto replicas = world.all(Kind::historical);
    std::erase_if(replicas, [&](const Server* its) { return !usable[its->index]; });
    return replicas;
}

std::string version_of_segments(const World& world) {
    return fmt::format("v{}", world.druid.segments.version);
}

/// One entry for each interval of each segment that the query touches.
std::vector<std::size_t> partitions_in(const World& world, std::string_view query) {
    const auto intervals = boost::json::parse(query).at("intervals");
    std::vector<std::size_t> partitions;
    if (intervals.is_object()) {
        for (const auto& one : intervals.at("segments").as_array()) {
            if (one.at("ver").as_string() == version_of_segments(world))
                partitions.push_back(one.at("part").to_number<std::size_t>());
        }
        return partitions;
    }
    for (std::size_t i = 0; i < world.druid.segments.all().size(); ++i)
        partitions.insert(partitions.end(), intervals.as_array().size(), i);
    if (world.setup.has_supervisor) partitions.push_back(partition_of_task);
    return partitions;
}

net::HttpResponse results(std::size_t count) {
    return http(
        200, fmt::format("[{}]",
                         fmt::join(std::vector<std::string_view>(count, R"({"result":{}})"), ",")));
}

net::HttpResponse error_at(std::string_view host, int status, std::string_view message) {
    return http(status, fmt::format(R"({{"errorMessage":"{}","host":"{}"}})", message, host));
}

HttpAnswer timeout_at(std::string_view host, const World& world, Request& request) {
    if (!request.waits_since) request.waits_since = world.now;
    if (world.now - *request.waits_since < 5s) return {};
    return error_at(host, 504, "Query timed out");
}

/// Under the load of users, a Broker waits for a connection far beyond the timeout (Druid 33).
bool gets_no_connection(const Server& broker, const Server& server) {
    const auto cut = broker.cuts.find(&server);
    return server.is_host_gone || (cut != broker.cuts.end() && cut->second == Server::Cut::dropped);
}

bool is_damaged(const Server& historical, std::size_t partition) {
    return (partition == 0 && historical.has(Defect::damaged_sample)) ||
           (partition == old_partition && historical.has(Defect::damaged_old_segment));
}

bool waits_for_thread(const Server& historical, const Request& request) {
    return historical.has(Defect::busy_threads) ||
           (historical.has(Defect::busy_with_users) && request.body.contains(R"("priority":-1)"));
}

/// nullopt if the Historical gives its rows to the Broker.
std::optional<HttpAnswer> failure_at(const World& world, const Server& broker, const Server& server,
                                     Request& request) {
    const auto host = server.own_name();
    if (gets_no_connection(broker, server)) {
        request.waits_for = &server;
        return std::make_optional<HttpAnswer>();
    }
    if (broker.has(Defect::failing_data_servers))
        return error_at(host, 500, "PKIX path building failed");
    if (broker.cuts.contains(&server) || server.is_stopped())
        return error_at(host, 500, "Faulty channel in resource pool");
    if (!server.works() || waits_for_thread(server, request) ||
        (server.has(Defect::lost_large_answers) && wants_large_answer(request)))
        return std::make_optional(timeout_at(host, world, request));
    if (world.hits(server, Defect::unreadable_files) ||
        world.hits(server, Defect::failing_requests))
        return error_at(host, 500, "Next token wasn't a START_ARRAY");
    return {};
}

net::HttpResponse lookups_of(const World& world, const Server& server) {
    if (!world.agent.may_read_config) return http(403);
    const std::string_view lookup = R"("countries":{"version":"v1"})";
    const bool is_loading = server.has(Defect::loading_lookup);
    return http(200, fmt::format(R"({{"current":{{{}}},"toLoad":{{{}}},"toDrop":[]}})",
                                 is_loading || server.has(Defect::missing_lookup) ? "" : lookup,
                                 is_loading ? lookup : ""));
}

}  // namespace

bool wants_large_answer(const Request& request) {
    return request.body.contains("timeseries") &&
           boost::json::parse(request.body).at_pointer("/aggregations/0/name").as_string().size() >
               1500;
}

void forbid_download(const World& world, const Server& historical) {
    if (world.setup.has_virtual_storage(historical))
        world.harm = "a query has reached virtual storage at " + historical.name;
}

HttpAnswer answer_about_segments(const World& world, const Process& broker, std::string_view path) {
    constexpr std::string_view old_chunk = "2026-01-01T00:00:00.000Z/2026-01-02T00:00:00.000Z";
    const bool is_of_all_time = path.contains("=1900") && path.contains("/2190");
    if (!path.contains("/candidates"))
        return http(200,
                    fmt::format(R"({{{}"2026-12-17T23:00:00.000Z/2026-12-18T00:00:00.000Z":{{}}}})",
                                is_of_all_time ? fmt::format(R"("{}":{{}},)", old_chunk) : ""));
    std::vector<std::string> found;
    const auto add = [&](std::size_t partition, const auto& names) {
        found.push_back(fmt::format(
            R"({{"interval":"{}","version":"{}","partitionNumber":{},"locations":[{{"name":"{}"}}]}})",
            partition == old_partition ? old_chunk
                                       : "2026-12-17T23:59:59.968Z/2026-12-18T00:00:00.000Z",
            version_of_segments(world), partition, fmt::join(names, R"("},{"name":")")));
    };
    if (const auto replicas = replicas_of(world, broker, old_partition);
        !replicas.empty() && (is_of_all_time || path.contains("2026-01-01T")))
        add(old_partition, replicas | std::views::transform(&Server::own_name));
    for (std::size_t i = 0; i < world.druid.segments.all().size(); ++i) {
        const auto replicas = replicas_of(world, broker, i);
        if (!replicas.empty()) add(i, replicas | std::views::transform(&Server::own_name));
    }
    if (world.setup.has_supervisor) add(partition_of_task, std::array{worker_of_stream});
    return http(200, fmt::format("[{}]", fmt::join(found, ",")));
}

HttpAnswer answer_to_sample_query(const World& world, const Process& broker, Request& request) {
    if (request.waits_for) {
        if (gets_no_connection(broker.server, *request.waits_for)) return {};
        return error_at(broker.server.own_host, 504, "url[...] timed out");
    }
    const bool merges_in_parallel = !request.body.contains(R"("enableParallelMerge":false)");
    if (!merges_in_parallel && !world.setup.allows_merge_key) return http(403);
    std::size_t found = 0;
    Indexes asked;
    for (const auto partition : partitions_in(world, request.body)) {
        if (partition == partition_of_task) {
            if (broker.server.has(Defect::dropped_by_task)) return {};
            if (broker.server.has(Defect::refused_by_task) ||
                broker.server.has(Defect::failing_data_servers))
                return error_at(worker_of_stream, 500, "Faulty channel in resource pool");
            ++found;
        } else if (const auto replicas = replicas_of(world, broker, partition); !replicas.empty()) {
            const auto& server = *replicas[found++ % replicas.size()];
            if (is_damaged(server, partition))
                return error_at(server.own_name(), 500, "newPosition > limit");
            asked.set(server.index);
        }
    }
    for (const auto* server : world.all(Kind::historical)) {
        if (!asked[server->index]) continue;
        forbid_download(world, *server);
        if (auto failure = failure_at(world, broker.server, *server, request)) return *failure;
    }
    if (!request.body.contains("bySegment")) return results(1);
    if (merges_in_parallel && found > 1)
        return http(500, R"({"errorMessage":"BySegmentResultValueClass cannot be cast"})");
    return results(found);
}

HttpAnswer answer_of_historical(const World& world, const Server& server, Request& request) {
    if (request.path == "/druid/listen/v1/lookups") return lookups_of(world, server);
    if (request.path != "/druid/v2") return http(404);
    forbid_download(world, server);
    const auto& segments = world.druid.segments.all();
    const auto is_its = [&](std::size_t partition) {
        return partition < segments.size() &&
               (segments[partition].holders | segments[partition].former_holders)[server.index];
    };
    if (none_of(partitions_in(world, request.body), is_its)) return results(0);
    if (waits_for_thread(server, request)) return timeout_at(server.own_host, world, request);
    if (is_damaged(server, partitions_in(world, request.body).front())) return http(500);
    return world.hits(server, Defect::unreadable_files) ? http(200) : results(1);
}

}  // namespace druidwatch::simulation
