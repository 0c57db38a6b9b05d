#include "probes/druid/answers.hpp"

#include <boost/json.hpp>

#include "base/endpoint.hpp"
#include "base/text.hpp"
#include "probes/answer_text.hpp"
#include "probes/druid/permission.hpp"
#include "probes/iso_duration.hpp"
#include "probes/json_fields.hpp"

namespace druidwatch::probes::druid {

namespace json = boost::json;

// isLeader

namespace {

/// Whether the body says {"leader":true}, or {"leader":false} if `leads` is false.
bool says_leader(std::string_view body, bool leads) {
    const auto document = parse_json(body);
    const auto* object = document.if_object();
    const auto* word = object ? object->if_contains("leader") : nullptr;
    return word && word->is_bool() && word->get_bool() == leads;
}

}  // namespace

Result<bool> parse_is_leader(int status, std::string_view body) {
    if (status == 200 && says_leader(body, true)) return true;
    if (status == 404 && says_leader(body, false)) return false;
    return std::unexpected(failure_of_answer(status, body, Permission::none));
}

Result<bool> parse_routed_leader(int status, std::string_view body) {
    if (status == 200 && says_leader(body, true)) return true;
    if (status == 404 && says_leader(body, false)) return false;
    // A Router that is overloaded also answers 503, but with another text.
    if ((status == 503 || status == 400) && body.contains("Unable to determine destination"))
        return false;
    auto failure = failure_of_answer(status, body, Permission::user);
    if (status == 404) {
        failure.reason = Reason::not_allowed;
        failure.answer = "not forwarded: set druid.router.managementProxy.enabled=true";
    }
    return std::unexpected(std::move(failure));
}

// /leader

Result<cluster::NamedLeader> parse_named_leader(int status, std::string_view body) {
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    const auto url = trimmed(body);
    if (url.empty()) return cluster::NamedLeader{};
    if (!endpoint_of_url(url)) return std::unexpected(unreadable(body));
    return cluster::NamedLeader{excerpt(url)};
}

// What only the leader answers

namespace {

using Fate = cluster::LeaderRequest::Fate;

constexpr std::size_t longest_location = 512;

// The body may have megabytes, and its content does not matter here. It must only not be a page of
// another program.
bool is_json(std::string_view body) {
    const auto text = trimmed(body);
    return text.starts_with('{') || text.starts_with('[');
}

/// Whether a leading Overlord says that it has no workers to list:
///
///     {"error":"Task Runner does not support worker listing"}
///
/// OverlordResource.getWorkers answers this if there are no MiddleManagers
/// (druid.indexer.runner.type is k8s or local). An Overlord without a task runner answers 503.
bool has_no_workers_to_list(int status, std::string_view body) {
    return status == 500 && body.contains("does not support worker listing");
}

bool is_location(std::string_view text) {
    return !text.empty() && text.size() <= longest_location &&
           std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

}  // namespace

Result<cluster::LeaderRequest> parse_leader_request(int status, std::string_view body,
                                                    std::string_view location) {
    if (has_no_workers_to_list(status, body)) return cluster::LeaderRequest{Fate::answered, {}};
    switch (status) {
        case 200:
            if (!is_json(body)) return std::unexpected(unreadable(body));
            return cluster::LeaderRequest{Fate::answered, {}};
        case 307:
            if (!is_location(location)) {
                return std::unexpected(unreadable("a redirect without a location"));
            }
            return cluster::LeaderRequest{Fate::redirected, std::string(location)};
        case 503:
            return cluster::LeaderRequest{Fate::nowhere, {}};
        default:
            return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    }
}

// The duties of the Coordinator

namespace {

// Druid writes PT5S, but its JSON mapper can be set to write milliseconds.
std::optional<milliseconds> period_of(const json::object& group) {
    const auto* value = group.if_contains("period");
    if (value && value->is_int64()) {
        const auto count = value->get_int64();
        if (count > longest_duration.count()) return {};
        return milliseconds{count};
    }
    return parse_iso_duration(text_of(group, "period"));
}

milliseconds average(const json::object& group, std::string_view name) {
    const auto* value = group.if_contains(name);
    const auto count = value && value->is_int64() ? value->get_int64() : 0;
    return milliseconds{std::clamp<std::int64_t>(count, 0, longest_duration.count())};
}

std::optional<cluster::DutyGroup> read_group(const json::value& value) {
    const auto* group = value.if_object();
    if (!group) return {};
    const auto period = period_of(*group);
    cluster::DutyGroup read{
        .name = text_of(*group, "name"),
        .period = period.value_or(0ms),
        .last_run_end = text_of(*group, "lastRunEnd"),
        .usual_distance = average(*group, "avgRunGapMillis") + average(*group, "avgRuntimeMillis")};
    if (read.name.empty() || read.period <= 0ms) return {};
    return read;
}

}  // namespace

Result<cluster::Duties> parse_duties(int status, std::string_view body) {
    if (status == 404) return cluster::Duties{.groups = {}, .are_listed = false};
    if (status != 200) {
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    }
    const auto document = parse_json(body);
    const auto* whole = document.if_object();
    const auto* listed = whole ? whole->if_contains("dutyGroups") : nullptr;
    const auto* groups = listed ? listed->if_array() : nullptr;
    if (!groups) return std::unexpected(unreadable(body));

    cluster::Duties duties;
    for (const auto& value : *groups) {
        auto group = read_group(value);
        if (!group) return std::unexpected(unreadable(body));
        duties.groups.push_back(std::move(*group));
    }
    return duties;
}

bool is_paused(int status, std::string_view body) {
    const auto document = parse_json(body);
    const auto* configuration = status == 200 ? document.if_object() : nullptr;
    const auto* paused = configuration ? configuration->if_contains("pauseCoordination") : nullptr;
    return paused && *paused == true;
}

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

std::optional<cluster::Announcement> read_process(const std::string& role,
                                                  const json::value& value) {
    const auto* process = value.if_object();
    if (!process || !process->contains("host")) return {};
    return cluster::Announcement{.role = role,
                                 .host = host_of_druid(*process),
                                 .plaintext_port = port_of(*process, "plaintextPort"),
                                 .tls_port = port_of(*process, "tlsPort"),
                                 .service = text_of(*process, "service")};
}

}  // namespace

Result<cluster::Announcements> parse_cluster_listing(int status, std::string_view body) {
    if (status != 200) {
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    }
    const auto document = parse_json(body);
    const auto* roles = document.if_object();
    if (!roles) return std::unexpected(unreadable(body));

    cluster::Announcements listing;
    for (const auto& [name, value] : *roles) {
        const auto* processes = value.if_array();
        if (!processes) return std::unexpected(unreadable(body));
        const auto role = announced_role(name);
        for (const auto& entry : *processes) {
            auto process = read_process(role, entry);
            if (!process) return std::unexpected(unreadable(body));
            listing.processes.push_back(std::move(*process));
        }
    }
    return listing;
}

Result<cluster::Announcements> parse_sys_processes(int status, std::string_view body) {
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::sys_servers));
    const auto document = parse_json(body);
    const auto* rows = document.if_array();
    if (!rows) return std::unexpected(unreadable(body));
    // The columns have no druid.service, so only the Coordinator's list is complete.
    cluster::Announcements listing{.whole = false};
    for (const auto& value : *rows) {
        const auto* row = value.if_object();
        if (!row || !row->contains("host")) return std::unexpected(unreadable(body));
        listing.processes.push_back({.role = announced_role(text_of(*row, "server_type")),
                                     .host = host_of_druid(*row),
                                     .plaintext_port = port_of(*row, "plaintext_port"),
                                     .tls_port = port_of(*row, "tls_port")});
    }
    return listing;
}

// Historicals and Brokers

namespace {

void sort_without_doubles(std::vector<std::string>& names) {
    std::ranges::sort(names);
    const auto repeated = std::ranges::unique(names);
    names.erase(repeated.begin(), repeated.end());
}

/// The names of what an answer tells about a server.
struct ServerColumns {
    std::string_view name;
    std::string_view type;
    std::string_view size;
};

Result<cluster::ServersSeen> read(int status, std::string_view body, Permission needed,
                                  const ServerColumns& columns) {
    if (status != 200) return std::unexpected(failure_of_answer(status, body, needed));
    const auto document = parse_json(body);
    const auto* rows = document.if_array();
    if (!rows) return std::unexpected(unreadable(body));

    cluster::ServersSeen seen;
    for (const auto& value : *rows) {
        const auto* row = value.if_object();
        auto server = row ? text_of(*row, columns.name) : std::string{};
        if (server.empty()) return std::unexpected(unreadable(body));
        const auto type = text_of(*row, columns.type);
        if (type == "broker") seen.brokers.push_back(server);
        if (type != "historical") continue;
        const auto* bytes = row->if_contains(columns.size);
        if (bytes && *bytes == 0) seen.empty.push_back(server);
        seen.historicals.push_back(std::move(server));
    }
    sort_without_doubles(seen.historicals);
    sort_without_doubles(seen.empty);
    sort_without_doubles(seen.brokers);
    return seen;
}

}  // namespace

Result<cluster::ServersSeen> parse_sys_servers(int status, std::string_view body) {
    return read(status, body, Permission::sys_servers,
                {.name = "server", .type = "server_type", .size = "curr_size"});
}

Result<cluster::ServersSeen> parse_coordinator_servers(int status, std::string_view body) {
    return read(status, body, Permission::state_read,
                {.name = "host", .type = "type", .size = "currSize"});
}

// Readiness and health

Result<bool> parse_readiness(int status, std::string_view body) {
    if (status == 200 && !trimmed(body).empty()) return std::unexpected(unreadable(body));
    if (status == 200) return true;
    if (status == 503) return false;
    return std::unexpected(failure_of_answer(status, body, Permission::none));
}

Result<bool> parse_health(int status, std::string_view body) {
    if (status == 200 && trimmed(body) == "true") return true;
    return std::unexpected(failure_of_answer(status, body, Permission::none));
}

Result<cluster::RouterBrokers> parse_router_brokers(int status, std::string_view body) {
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    const auto document = parse_json(body);
    const auto* services = document.if_object();
    if (!services) return std::unexpected(unreadable(body));
    cluster::RouterBrokers known;
    for (const auto& [name, brokers] : *services) {
        if (!brokers.is_array()) return std::unexpected(unreadable(body));
        cluster::RouterBrokers::Service service{.name = excerpt(name)};
        for (const auto& broker : brokers.get_array()) {
            if (!broker.is_string()) return std::unexpected(unreadable(body));
            service.brokers.push_back(excerpt(broker.get_string()));
        }
        sort_without_doubles(service.brokers);
        known.services.push_back(std::move(service));
    }
    return known;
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

Result<cluster::QueryResult> parse_select_one(int status, std::string_view body) {
    if (status == 405) return cluster::QueryResult::sql_off;
    if (status == 404) return cluster::QueryResult::not_found;
    if (status != 200) return std::unexpected(failure_of_answer(status, body, Permission::user));
    if (!is_one(body)) return std::unexpected(unreadable(body));
    return cluster::QueryResult::answered;
}

// The version

Result<std::string> parse_version(int status, std::string_view body) {
    if (status != 200) {
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    }
    const auto document = parse_json(body);
    const auto* told = document.if_object();
    auto version = told ? text_of(*told, "version") : std::string{};
    if (version.empty()) return std::unexpected(unreadable(body));
    return version;
}

}  // namespace druidwatch::probes::druid
