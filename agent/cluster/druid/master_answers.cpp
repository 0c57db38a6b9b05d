#include "cluster/druid/master_answers.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/endpoint.hpp"
#include "base/iso_duration.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"
#include "cluster/druid/permission.hpp"

namespace druidwatch::cluster {

namespace json = boost::json;

std::string describe(const NamedLeader& leader) {
    return leader.url.empty() ? "nobody" : leader.url;
}

std::string describe(const LeaderRequest& request) {
    using enum LeaderRequest::Status;
    switch (request.fate) {
        case answered:
            return "answered";
        case redirected:
            return fmt::format("redirected to {}", request.location);
        case nowhere:
            return "it knows no leader, or it leads and does not work yet";
    }
    std::unreachable();
}

bool same_meaning(const LeaderRequest& a, const LeaderRequest& b) {
    return a.fate == b.fate && a.location == b.location && a.workers == b.workers &&
           a.usable_workers == b.usable_workers;
}

std::string describe(const Duties& duties) {
    if (!duties.are_listed) return "this version of Druid does not list its duties";
    return fmt::format("groups of duties: {}", duties.groups.size());
}

bool same_meaning(const Duties& a, const Duties& b) {
    return std::ranges::equal(a.groups, b.groups, [](const DutyGroup& x, const DutyGroup& y) {
        return x.name == y.name && x.period == y.period && x.paused == y.paused;
    });
}

std::string describe(const LoadQueues& queues) {
    return fmt::format("load queues: {}", queues.servers.size());
}

// isLeader

namespace {

/// Whether the body says {"leader":true}, or {"leader":false} if `leads` is false.
bool says_leader(std::string_view body, bool leads) {
    // Druid writes exactly this, and the agent reads it for each master every second.
    if (body == (leads ? R"({"leader":true})" : R"({"leader":false})")) return true;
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

Result<NamedLeader> parse_named_leader(int status, std::string_view body) {
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    const auto url = trimmed(body);
    if (url.empty()) return NamedLeader{};
    if (!endpoint_of_url(url)) return std::unexpected(unreadable(body));
    return NamedLeader{excerpt(url)};
}

// What only the leader answers

namespace {

using Status = LeaderRequest::Status;

constexpr std::size_t longest_location = 512;

// The body must not be a page of another program.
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

/// 0 if the number is missing.
std::int64_t count_at(const json::value& value, std::string_view pointer) {
    boost::system::error_code missing;
    const auto* count = value.find_pointer(pointer, missing);
    return count && count->is_int64() ? count->get_int64() : 0;
}

ListedWorker::State state_of_worker(const json::value& worker) {
    using enum ListedWorker::State;
    boost::system::error_code missing;
    const auto* version = worker.find_pointer("/worker/version", missing);
    if (version && *version == "") return disabled;
    const auto* until = worker.find_pointer("/blacklistedUntil", missing);
    return until && !until->is_null() ? blacklisted : enabled;
}

ListedWorker read_worker(const json::value& worker) {
    const auto slots_at = [&](std::string_view pointer) {
        return static_cast<std::size_t>(
            std::clamp<std::int64_t>(count_at(worker, pointer), 0, 1'000'000));
    };
    const auto* fields = object_at(worker, "worker");
    return {.node = fields ? text_of(*fields, "host") : "",
            .state = state_of_worker(worker),
            .slots = slots_at("/worker/capacity"),
            .used_slots = slots_at("/currCapacityUsed")};
}

/// [{"worker":{"host":"w1:8091","capacity":16,"version":"0"},"currCapacityUsed":7,
///   "currParallelIndexCapacityUsed":0}]
LeaderRequest with_workers(const json::array& workers) {
    LeaderRequest request{.workers = workers.size(), .usable_workers = 0};
    for (const auto& worker : workers) {
        const auto listed = read_worker(worker);
        if (!listed.node.empty()) request.listed_workers.push_back(listed);
        if (listed.state != ListedWorker::State::enabled) continue;
        ++*request.usable_workers;
        if (listed.used_slots >= listed.slots) ++request.full_workers;
        if (count_at(worker, "/currParallelIndexCapacityUsed") > 0) request.may_limit_slots = true;
    }
    std::ranges::sort(request.listed_workers, {}, &ListedWorker::node);
    return request;
}

/// {"h1:8083":{"segmentsToLoad":8,"segmentsToDrop":0}}
LeaderRequest with_queues(const json::object& queues) {
    std::vector<std::string> loading;
    for (const auto& [server, queue] : queues) {
        if (count_at(queue, "/segmentsToLoad") > 0) loading.push_back(excerpt(server));
    }
    std::ranges::sort(loading);
    return {.loading = std::move(loading)};
}

/// The Overlord answers with a list, the Coordinator with an object.
LeaderRequest with_work(std::string_view body) {
    const auto document = parse_json(body);
    if (document.is_array()) return with_workers(document.get_array());
    return document.is_object() ? with_queues(document.get_object()) : LeaderRequest();
}

bool is_location(std::string_view text) {
    return !text.empty() && text.size() <= longest_location &&
           std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

}  // namespace

std::optional<Failure> failure_of_leader_request(int status, std::string_view body,
                                                 std::string_view location) {
    if (status == 503 || has_no_workers_to_list(status, body)) return {};
    if (status == 200) return is_json(body) ? std::nullopt : std::optional(unreadable(body));
    if (status != 307) return failure_of_answer(status, body, Permission::state_read);
    if (!is_location(location)) return unreadable("a redirect without a location");
    return {};
}

Result<LeaderRequest> parse_leader_request(int status, std::string_view body,
                                           std::string_view location) {
    if (auto failure = failure_of_leader_request(status, body, location))
        return std::unexpected(*std::move(failure));
    if (status == 200) return with_work(body);
    if (status == 307) return LeaderRequest{Status::redirected, std::string(location)};
    return LeaderRequest{status == 503 ? Status::nowhere : Status::answered, {}};
}

Result<bool> parse_plain_leader_request(int status, std::string_view body) {
    if (status == 307 || status == 503) return false;
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    if (!is_json(body)) return std::unexpected(unreadable(body));
    return true;
}

bool takes_tasks(const json::value& worker) {
    return state_of_worker(worker) == ListedWorker::State::enabled;
}

Result<bool> parse_autoscaling(int status, std::string_view body) {
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::config_read));
    const auto document = parse_json(body);
    const auto* most = document.is_object()
                           ? document.get_object().if_contains("maximumCapacityWithAutoScale")
                           : nullptr;
    if (!most || !most->is_int64()) return std::unexpected(unreadable(body));
    return most->get_int64() > 0;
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

std::optional<DutyGroup> read_group(const json::value& value) {
    const auto* group = value.if_object();
    if (!group) return {};
    const auto period = period_of(*group);
    DutyGroup read{
        .name = text_of(*group, "name"),
        .period = period.value_or(0ms),
        .last_run_end = text_of(*group, "lastRunEnd"),
        .usual_distance = average(*group, "avgRunGapMillis") + average(*group, "avgRuntimeMillis")};
    read.has_begun = !text_of(*group, "lastRunStart").empty();
    if (read.name.empty() || read.period <= 0ms) return {};
    return read;
}

}  // namespace

Result<Duties> parse_duties(int status, std::string_view body) {
    if (status == 404) return Duties{.groups = {}, .are_listed = false};
    if (status != 200) {
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    }
    const auto document = parse_json(body);
    const auto* whole = document.if_object();
    const auto* listed = whole ? whole->if_contains("dutyGroups") : nullptr;
    const auto* groups = listed ? listed->if_array() : nullptr;
    if (!groups) return std::unexpected(unreadable(body));

    Duties duties;
    for (const auto& value : *groups) {
        if (auto group = read_group(value)) duties.groups.push_back(std::move(*group));
    }
    if (duties.groups.empty() && !groups->empty()) return std::unexpected(unreadable(body));
    return duties;
}

Result<LoadQueues> parse_load_queues(int status, std::string_view body) {
    if (status != 200)
        return std::unexpected(failure_of_answer(status, body, Permission::state_read));
    const auto document = parse_json(body);
    if (!document.is_object()) return std::unexpected(unreadable(body));
    std::vector<std::string> servers;
    for (const auto& [server, queue] : document.get_object()) {
        if (queue.is_object()) servers.push_back(excerpt(server));
    }
    if (servers.empty() && !document.get_object().empty()) return std::unexpected(unreadable(body));
    std::ranges::sort(servers);
    return LoadQueues{std::move(servers)};
}

}  // namespace druidwatch::cluster
