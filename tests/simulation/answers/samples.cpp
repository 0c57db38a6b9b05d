// What Brokers and Historicals answer about single segments. All segments are partitions of one
// time chunk, so the number of a partition is its index in the model.

#include <boost/json.hpp>
#include <fmt/ranges.h>

#include "simulation/answers/answers.hpp"

namespace druidwatch::simulation {
namespace {

constexpr std::string_view worker_of_stream = "w1:8091";
constexpr std::size_t partition_of_task = 10'000;

/// The Historicals among which this Broker chooses.
Servers replicas_of(const World& world, const Process& broker, std::size_t partition) {
    const auto& segments = world.druid.segments;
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
    if (!server.works() || server.has(Defect::busy_threads))
        return std::make_optional(timeout_at(host, world, request));
    if (world.hits(server, Defect::unreadable_files) ||
        world.hits(server, Defect::failing_requests))
        return error_at(host, 500, "Next token wasn't a START_ARRAY");
    return {};
}

}  // namespace

void forbid_download(const World& world, const Server& historical) {
    if (world.setup.has_virtual_storage(historical))
        world.harm = "a query has reached virtual storage at " + historical.name;
}

HttpAnswer answer_about_segments(const World& world, const Process& broker, std::string_view path) {
    if (!path.contains("/candidates"))
        return http(200, R"({"2026-12-17T23:00:00.000Z/2026-12-18T00:00:00.000Z":{}})");
    std::vector<std::string> found;
    const auto add = [&](std::size_t partition, const auto& names) {
        found.push_back(fmt::format(
            R"({{"interval":"2026-12-17T23:59:59.968Z/2026-12-18T00:00:00.000Z","version":"{}",)"
            R"("partitionNumber":{},"locations":[{{"name":"{}"}}]}})",
            version_of_segments(world), partition, fmt::join(names, R"("},{"name":")")));
    };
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
            asked.set(replicas[found++ % replicas.size()]->index);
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
    forbid_download(world, server);
    const auto& segments = world.druid.segments.all();
    const auto is_its = [&](std::size_t partition) {
        return partition < segments.size() &&
               (segments[partition].holders | segments[partition].former_holders)[server.index];
    };
    if (none_of(partitions_in(world, request.body), is_its)) return results(0);
    if (server.has(Defect::busy_threads)) return timeout_at(server.own_host, world, request);
    return world.hits(server, Defect::unreadable_files) ? http(200) : results(1);
}

}  // namespace druidwatch::simulation
