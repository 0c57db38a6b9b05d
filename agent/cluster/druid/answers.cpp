#include "cluster/druid/answers.hpp"

#include <boost/json.hpp>
#include <fmt/ranges.h>

#include "base/answer_text.hpp"
#include "base/endpoint.hpp"
#include "base/iso_duration.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"
#include "cluster/druid/permission.hpp"

namespace druidwatch::cluster {

namespace json = boost::json;

// All processes

namespace {

/// Writes a role as Druid writes it in ZooKeeper: middleManager becomes MIDDLE_MANAGER.
std::string announced_role(std::string_view role) {
    std::string announced;
    for (const char c : excerpt(role)) {
        const bool small = c >= 'a' && c <= 'z';
        if (c >= 'A' && c <= 'Z' && !announced.empty()) announced += '_';
        announced += small ? static_cast<char>(c - 'a' + 'A') : c;
    }
    return announced;
}

std::optional<Announcement> read_process(const std::string& role, const json::value& value) {
    const auto* process = value.if_object();
    if (!process || !process->contains("host")) return {};
    return announcement_of(role, *process);
}

}  // namespace

Result<Announcements> parse_cluster_listing(int status, std::string_view body) {
    if (status != 200) {
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    }
    const auto document = parse_json(body);
    const auto* roles = document.if_object();
    if (!roles) return std::unexpected(unreadable(body));

    Announcements listing;
    for (const auto& [name, value] : *roles) {
        const auto* processes = value.if_array();
        if (!processes) {
            listing.whole = false;
            continue;
        }
        const auto role = announced_role(name);
        for (const auto& entry : *processes) {
            auto process = read_process(role, entry);
            if (process) listing.processes.push_back(std::move(*process));
            listing.whole &= process.has_value();
        }
    }
    if (!listing.whole && listing.processes.empty()) return std::unexpected(unreadable(body));
    return listing;
}

Result<Announcements> parse_sys_processes(int status, std::string_view body) {
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::sys_servers));
    const auto document = parse_json(body);
    const auto* rows = document.if_array();
    if (!rows) return std::unexpected(unreadable(body));
    // The columns have no druid.service, so only the Coordinator's list is complete.
    Announcements listing{.whole = false};
    for (const auto& value : *rows) {
        const auto* row = value.if_object();
        if (!row || !row->contains("host")) continue;
        listing.processes.push_back({.role = announced_role(text_of(*row, "server_type")),
                                     .host = host_of_druid(*row),
                                     .plaintext_port = port_of(*row, "plaintext_port"),
                                     .tls_port = port_of(*row, "tls_port")});
    }
    if (listing.processes.empty() && !rows->empty()) return std::unexpected(unreadable(body));
    return listing;
}

// Historicals and Brokers

namespace {

/// The names of what an answer tells about a server.
struct ServerColumns {
    std::string_view name;
    std::string_view type;
    std::string_view size;
    std::string_view tier{};
};

Result<ServersSeen> read(int status, std::string_view body, Permission needed,
                         const ServerColumns& columns) {
    if (status != 200) return std::unexpected(failure_of_answer(status, body, needed));
    json::monotonic_resource memory;
    const auto document = parse_json(body, &memory);
    const auto* rows = document.if_array();
    if (!rows) return std::unexpected(unreadable(body));

    using Row = std::pair<std::string, const json::object*>;
    std::vector<Row> historicals;
    std::vector<std::string> brokers;
    std::vector<std::string> others;
    const bool is_of_coordinator = !columns.tier.empty();
    bool is_understood = rows->empty();
    for (const auto& value : *rows) {
        const auto* row = value.if_object();
        auto server = row ? text_of(*row, columns.name) : std::string{};
        if (server.empty()) continue;
        is_understood = true;
        const auto is_a = [type = row->if_contains(columns.type)](std::string_view wanted) {
            return type && type->is_string() && type->get_string() == wanted;
        };
        if (is_a("historical")) {
            historicals.emplace_back(std::move(server), row);
            continue;
        }
        if (is_of_coordinator) others.push_back(server);
        if (is_a("broker")) brokers.push_back(std::move(server));
    }
    if (!is_understood) return std::unexpected(unreadable(body));
    std::ranges::sort(historicals, {}, &Row::first);
    historicals.erase(std::ranges::unique(historicals, {}, &Row::first).begin(), historicals.end());
    sort_without_doubles(brokers);
    sort_without_doubles(others);

    std::vector<std::string> names;
    std::vector<std::string> empty;
    std::vector<std::int64_t> bytes;
    std::vector<std::string> tiers;
    std::vector<int> priorities;
    std::vector<std::int64_t> max_bytes;
    const auto size_of = [](const json::value* size) {
        return size && size->is_int64() ? size->get_int64() : -1;
    };
    for (auto& [name, row] : historicals) {
        bytes.push_back(size_of(row->if_contains(columns.size)));
        if (bytes.back() == 0) empty.push_back(name);
        names.push_back(std::move(name));
        if (!is_of_coordinator) continue;
        tiers.push_back(text_of(*row, columns.tier));
        priorities.push_back(priority_of(*row));
        max_bytes.push_back(size_of(row->if_contains("maxSize")));
    }
    return ServersSeen{std::move(names),      std::move(empty),    std::move(brokers),
                       std::move(bytes),      std::move(tiers),    std::move(others),
                       std::move(priorities), std::move(max_bytes)};
}

}  // namespace

int priority_of(const json::object& server) {
    const auto* priority = server.if_contains("priority");
    return priority && priority->is_int64() ? static_cast<int>(priority->get_int64()) : 0;
}

Result<ServersSeen> parse_sys_servers(int status, std::string_view body) {
    return read(status, body, Permission::sys_servers,
                {.name = "server", .type = "server_type", .size = "curr_size"});
}

Result<ServersSeen> parse_coordinator_servers(int status, std::string_view body) {
    return read(status, body, Permission::state_read,
                {.name = "host", .type = "type", .size = "currSize", .tier = "tier"});
}

std::string describe(const ServersSeen& servers) {
    if (servers.historicals.empty()) return "no Historical";
    if (servers.historicals.size() > 10)
        return fmt::format("{} Historicals", servers.historicals.size());
    return fmt::format("{}", fmt::join(servers.historicals, ", "));
}

// Readiness and health

Result<bool> parse_readiness(int status, std::string_view body) {
    if (status == 200 && !trimmed(body).empty()) return std::unexpected(unreadable(body));
    if (status == 200) return true;
    if (status == 503) return false;
    return std::unexpected(failure_of_answer(status, body, Permission::none));
}

Result<bool> parse_load_status(int status, std::string_view body) {
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    auto document = parse_json(body);
    for (const auto* key : {"inventoryInitialized", "cacheInitialized"}) {
        const auto* is_ready =
            document.is_object() ? document.get_object()[key].if_bool() : nullptr;
        if (is_ready) return *is_ready;
    }
    return std::unexpected(unreadable(body));
}

Result<bool> parse_health(int status, std::string_view body) {
    if (status == 200 && trimmed(body) == "true") return true;
    return std::unexpected(failure_of_answer(status, body, Permission::none));
}

// SELECT 1

namespace {

bool is_one(std::string_view body) {
    const auto document = parse_json(body);
    const auto* rows = document.if_array();
    const auto* row = rows && rows->size() == 1 ? rows->front().if_object() : nullptr;
    return row && row->size() == 1 && row->begin()->value() == 1;
}

}  // namespace

Result<QueryResult> parse_select_one(int status, std::string_view body) {
    if (status == 405) return QueryResult::sql_off;
    if (status == 404) return QueryResult::not_found;
    if (status != 200) return std::unexpected(failure_of_answer(status, body, Permission::user));
    if (!is_one(body)) return std::unexpected(unreadable(body));
    return QueryResult::answered;
}

std::string describe(QueryResult result) {
    return result == QueryResult::answered ? "answered" : "SQL is switched off";
}

// The version

Result<std::string> parse_version(int status, std::string_view body) {
    if (status != 200) {
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    }
    const auto document = parse_json(body);
    const auto* reported = document.if_object();
    auto version = reported ? text_of(*reported, "version") : std::string{};
    if (version.empty()) return std::unexpected(unreadable(body));
    return version;
}

}  // namespace druidwatch::cluster
