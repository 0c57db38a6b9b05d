#include <fmt/format.h>

#include "net/zookeeper/jute.hpp"
#include "simulation/answers/answers.hpp"

namespace druidwatch::simulation {
namespace {

using Member = Ensemble::Member;
using net::jute::put;

std::string list_of_servers(const World& world) {
    std::string text;
    for (const auto* server : world.all(Kind::member))
        text +=
            fmt::format("server.{}={}:2888:3888:participant\n", server->index + 1, server->host);
    return text + "version=0";
}

std::string answer_to_word(const World& world, const Member& member, std::string_view word) {
    const auto& server = member.server;
    if (world.setup.allows_only_srvr && word != "srvr")
        return fmt::format("{} is not executed because it is not in the whitelist.\n", word);
    if (word == "ruok") return "imok";
    if (!member.serves() && !member.is_foreign())
        return "This ZooKeeper instance is not currently serving requests\n";
    if (word == "conf") {
        if (world.ensemble.is_standalone(member)) return "serverId=0\n";
        if (world.setup.has_old_zookeeper)
            return fmt::format("serverId={}\ntickTime=2000\nsyncLimit=5\n", server.index + 1);
        if (server.has(Defect::own_ensemble))
            return fmt::format("serverId=9\nserver.9={}:2888:3888:participant\nversion=0",
                               server.host);
        return fmt::format("serverId={}\ntickTime=2000\nsyncLimit=5\n{}", server.index + 1,
                           list_of_servers(world));
    }
    const bool leads = member.mode == Ensemble::Mode::leading || server.has(Defect::own_ensemble);
    const auto* mode = world.ensemble.is_standalone(member) ? "standalone"
                       : leads                              ? "leader"
                                                            : "follower";
    const int waiting = server.has(Defect::backlog) ? 500 : 0;
    const auto* version = world.setup.has_old_zookeeper ? "3.4.12" : "3.8.0";
    if (word == "srvr")
        return fmt::format("Zookeeper version: {}\nOutstanding: {}\nZxid: {:#x}\nMode: {}\n",
                           version, waiting, member.zxid, mode);
    auto text = fmt::format("zk_version\t{}\nzk_server_state\t{}\nzk_outstanding_requests\t{}\n",
                            version, mode, waiting);
    if (!world.setup.has_old_zookeeper)
        text += fmt::format(
            "zk_prep_processor_request_queued\t{0}\nzk_cnt_prep_processor_queue_time_ms\t{1}\n"
            "zk_sync_processor_request_queued\t{1}\nzk_cnt_sync_processor_queue_time_ms\t{2}\n"
            "zk_digest_mismatches_count\t{3}\nzk_cnt_updatelatency\t{4}\nzk_sum_updatelatency\t{5}"
            "\n",
            member.requests, member.prepared, member.logged, member.digest_mismatches,
            member.updates, member.latency.count());
    if (leads && !world.ensemble.is_standalone(member))
        text += fmt::format("zk_synced_followers\t{}\n",
                            member.is_foreign() ? 0 : world.ensemble.followers());
    return text;
}

std::string grant_of_session(std::string_view request) {
    std::string frame;
    put(frame, std::int32_t{0});                                            // protocol version
    put(frame, std::max(4000, net::jute::get<std::int32_t>(request, 16)));  // timeout
    put(frame, std::int64_t{1});                                            // session id
    net::jute::put_buffer(frame, std::string(16, '\0'));                    // password
    return frame + '\0';                                                    // not read-only
}

}  // namespace

bool answer_of_member(const World& world, const Server& server, std::string_view request,
                      MemberConnection& connection) {
    const auto& member = world.ensemble.members()[server.index];
    const bool commits =
        member.is_foreign() || (world.ensemble.writes() && member.votes() && !member.is_behind());
    if (!connection.elections) {
        if (server.has(Defect::stuck_listener)) return false;
        const bool is_full = server.has(Defect::no_free_connection);
        if (request.size() == 4 && !is_full)
            connection.output = answer_to_word(world, member, request);
        connection.is_closed =
            is_full || request.front() != '\0' || (!member.serves() && !member.is_foreign());
        if (connection.is_closed || !commits) return connection.is_closed;
        connection.elections = member.elections;
        net::jute::put_buffer(connection.output, grant_of_session(request));
        return true;
    }
    enum : std::int32_t { exists = 3, close_session = -11, no_node = -101 };  // ZooDefs.java
    const auto operation = net::jute::get<std::int32_t>(request, 8);
    if (operation == close_session && !commits) return false;
    std::string frame(request.substr(4, 4));  // the id of the request
    put(frame, member.zxid);
    put(frame, std::int32_t{operation == exists && member.is_foreign() ? no_node : 0});
    if (operation == exists && !member.is_foreign()) frame.append(68, '\1');  // the node's Stat
    net::jute::put_buffer(connection.output, frame);
    connection.is_closed = operation == close_session;
    return true;
}

Znodes znodes_below(const World& world, std::string_view path) {
    if (path == "/") return {{"druid", {}}};
    if (path == "/druid/internal-discovery")
        return {{"BROKER", {}},
                {"COORDINATOR", {}},
                {"HISTORICAL", {}},
                {"OVERLORD", {}},
                {"ROUTER", {}}};
    if (path == "/zookeeper" && !world.setup.has_old_zookeeper)
        return {{"config", {world.setup.count(Kind::member) > 1 ? list_of_servers(world) : ""}}};
    Znodes nodes;
    const auto name = path.substr(path.rfind('/') + 1);
    if (name.starts_with('_')) {
        const auto& election =
            world.druid.election(name == "_OVERLORD" ? Role::overlord : Role::coordinator);
        for (const auto& [master, session, sequence] : election.latch())
            nodes[fmt::format("_c_x-latch-{:010}", sequence)] = {
                master->server().url(), static_cast<std::int64_t>(session)};
    }
    for (const auto* server : world.servers) {
        if (std::ranges::count(roles_of(world, *server), name) > 0)
            nodes[server->own_name()] = {announcement_of(*server)};
    }
    return nodes;
}

}  // namespace druidwatch::simulation
