#include "stopping/details_reader.hpp"

#include <algorithm>
#include <mutex>

#include "base/json_fields.hpp"
#include "cluster/data/count_schedule.hpp"
#include "invariants/masters/role.hpp"
#include "invariants/masters/role_evidence.hpp"
#include "invariants/zookeeper/ensemble.hpp"
#include "probes/druid/sql.hpp"
#include "probes/kubernetes/api_access.hpp"
#include "probes/kubernetes/objects.hpp"
#include "watch/reload/credentials.hpp"

namespace druidwatch::stopping {

using cluster::count_timeout;
using cluster::Role;

DetailsReader::DetailsReader(net::Loop& loop, const cluster::ClusterView& view, Monotonic now,
                             const config::Cluster& config, const watch::Settings& settings,
                             Details& details)
    : loop_(loop),
      view_(view),
      now_(now),
      config_(config),
      timeout_(settings.config.global.poll_timeout),
      credentials_(config.druid ? watch::credentials_of(config.druid->client, settings.secrets)
                                : nullptr),
      details_(details) {}

net::HttpRequest DetailsReader::get(std::string url, milliseconds deadline) const {
    return {.url = std::move(url),
            .deadline = deadline,
            .max_body = cluster::data_answer_limit,
            .credentials = credentials_};
}

template <class T>
net::Task<Result<T>> DetailsReader::ask(net::HttpRequest request,
                                        Result<T> (*parse)(int, std::string_view)) {
    const auto target = address_of_url(request.url);
    auto seen = probes::observe(co_await probes::exchange(loop_, http_, std::move(request)), parse);
    if (!seen.answer) seen.answer.error().target = target;
    co_return std::move(seen.answer);
}

template <class T>
net::Task<bool> DetailsReader::ask_leader(Role role, std::string_view path,
                                          Result<T> (*parse)(int, std::string_view), T& into,
                                          std::string& error) {
    const auto* leader = view_.druid->sole_leader(role, now_);
    // Without a quorum, the request would block a thread of Druid.
    if (!leader || (view_.zookeeper && !invariants::assess(*view_.zookeeper, now_).proven)) {
        error = "that needs one leading " + invariants::role::display_name(role);
        co_return false;
    }
    auto answer = co_await ask(get(fmt::format("{}/druid/{}/v1/{}", leader->url,
                                               by_role(role, "coordinator", "indexer"), path),
                                   count_timeout),
                               parse);
    if (answer) {
        into = std::move(*answer);
    } else {
        error = to_string(answer.error());
    }
    co_return answer.has_value();
}

net::Task<void> DetailsReader::find_nodes(const Question& question) {
    if (view_.druid && view_.druid->looks_for_masters) {
        co_await ask_leader(Role::coordinator, "servers?simple", parse_segment_servers,
                            details_.servers, details_.list_error);
        // An Overlord may run its tasks itself, or as pods.
        const auto* leader = view_.druid->sole_leader(Role::overlord, now_);
        const auto* work = leader ? leader->role(Role::overlord)->request.current(now_) : nullptr;
        if (!work || work->workers || work->fate != cluster::LeaderRequest::Status::answered)
            co_await ask_leader(Role::overlord, "workers", parse_workers, details_.workers,
                                details_.list_error);
    }
    std::set hosts(question.hosts.begin(), question.hosts.end());
    for (const auto& node : nodes_of(view_, config_, details_, now_)) {
        if (!view_.pod_of(node.name) && !node.host.empty()) hosts.insert(node.host);
    }
    for (const auto& host : hosts) loop_.resolver().known(host);  // begins all look-ups at once
    const auto deadline = loop_.in(timeout_);
    for (const auto& host : hosts) {
        const auto addresses = co_await loop_.resolver().resolve(host, deadline);
        if (addresses)
            details_.addresses[host] = net::of_one_family(*addresses).front().to_string();
    }
    if (view_.kubernetes && (question.plan || !question.zones.empty())) co_await read_zones();
}

net::Task<void> DetailsReader::read_zones() {
    const auto access =
        probes::kubernetes::read_api_access(config_.kubernetes.value_or(config::Kubernetes{}));
    for (const auto& pod : view_.kubernetes->pods) {
        if (!access || pod.worker.empty() || details_.zones.contains(pod.worker)) continue;
        auto request = get(access->url + "/api/v1/nodes/" + pod.worker, timeout_);
        request.credentials = std::make_shared<net::HttpCredentials>(access->credentials);
        const auto response = co_await http_.send(std::move(request));
        if (!response || response->status == 403) co_return;
        details_.zones[pod.worker] = probes::kubernetes::text_at(
            parse_json(response->body), "/metadata/labels/topology.kubernetes.io~1zone");
    }
}

net::Task<void> DetailsReader::read_about(const Nodes& nodes) {
    if (has_kind(nodes, Kind::historical)) co_await read_segments();
    if (has_kind(nodes, Kind::broker) || has_kind(nodes, Kind::router))
        co_await read_balancers(nodes);
    if (!has_kind(nodes, Kind::worker)) co_return;
    // Tasks may have started while the lists were read.
    if (details_.segments)
        co_await ask_leader(Role::overlord, "workers", parse_workers, details_.workers,
                            details_.list_error);
    for (auto& worker : details_.workers) {
        const auto health = co_await ask(
            get(worker.url + std::string(cluster::health_path), timeout_), cluster::parse_health);
        worker.answers = health.has_value();
    }
}

net::Task<void> DetailsReader::read_balancers(const Nodes& nodes) {
    constexpr std::size_t tries = 16;  // a balancer may choose at random
    for (const auto& balancer : view_.druid->balancers) {
        auto request = get(balancer.url + std::string(cluster::properties_path), timeout_);
        request.new_connection = true;
        auto& backends = details_.behind_balancers[balancer.node];
        while (backends.size() < tries) {
            const auto by = co_await ask(request, cluster::parse_answered_by);
            if (!by) break;
            backends.push_back(by->broker);
            if (std::ranges::none_of(nodes,
                                     [&](const Node& one) { return one.is_called(by->broker); }))
                break;
        }
    }
}

/// Reads the lists, then the Brokers, then the sizes. A list counts only if the size of its server
/// has not changed meanwhile.
net::Task<void> DetailsReader::read_segments() {
    constexpr int tries = 3;
    // Each question has a thread of its own. Several at once would load the Coordinator.
    static std::timed_mutex one_at_a_time;
    const std::unique_lock turn(one_at_a_time, 5s);
    auto& error = details_.segments_error;
    if (!turn) {
        error = "the agent reads them for another question";
        co_return;
    }
    Segments segments;
    Drops drops;
    if (!co_await renew_servers()) co_return;
    if (!co_await ask_leader(Role::coordinator, "rules", cluster::parse_rules, segments.rules,
                             error))
        co_return;
    if (!co_await ask_leader(Role::coordinator, "config", cluster::parse_dynamic_config,
                             segments.config, error))
        co_return;
    // The leader may be new, and an early `loadstatus` could deadlock it.
    if (invariants::role::is_work_unknown(view_, Role::coordinator, now_))
        co_await loop_.wheel().sleep_until(loop_.in(cluster::loadstatus_delay));
    if (!co_await ask_leader(Role::coordinator, "loadstatus?full", cluster::parse_missing_copies,
                             segments.missing, error))
        co_return;
    const auto is_unread = [](const SegmentServer& server) { return !server.copies; };
    for (int round = 0; round < tries && std::ranges::any_of(details_.servers, is_unread);
         ++round) {
        for (auto& server : details_.servers | std::views::filter(is_unread)) {
            if (!co_await read_list(server, segments)) co_return;
        }
        if (!co_await ask_leader(Role::coordinator, "loadqueue", parse_drops, drops, error))
            co_return;
        if (!co_await read_brokers(segments)) co_return;
        if (!co_await renew_servers()) co_return;
    }
    for (auto& server : details_.servers) {
        const auto& check = cluster::checks::historical_readiness;
        const auto ready = co_await ask(
            get(url_of(server) + std::string(check.request.path), timeout_), check.parse);
        if (ready || ready.error().reason == Reason::refused)
            server.is_ready = ready.value_or(false);
    }
    segments.index(details_.servers, drops);
    details_.segments = std::move(segments);
}

net::Task<bool> DetailsReader::renew_servers() {
    auto before = std::exchange(details_.servers, {});
    if (!co_await ask_leader(Role::coordinator, "servers?simple", parse_segment_servers,
                             details_.servers, details_.segments_error))
        co_return false;
    for (auto& server : details_.servers) {
        const auto old = std::ranges::find(before, server.name, &SegmentServer::name);
        if (old != before.end() && old->bytes == server.bytes)
            server.copies = std::move(old->copies);
    }
    co_return true;
}

net::Task<bool> DetailsReader::read_list(SegmentServer& server, Segments& segments) {
    SegmentListParser parser(segments.sources);
    auto request =
        get(fmt::format("{}/druid/coordinator/v1/servers/{}/segments",
                        view_.druid->sole_leader(Role::coordinator, now_)->url, server.name),
            count_timeout);
    request.new_connection = true;
    request.take_body = std::bind_front(&SegmentListParser::take, &parser);
    const auto response = co_await http_.send(std::move(request));
    if (response) server.copies = std::move(parser).finish();
    if (server.copies || (response && response->status == 404)) co_return true;  // it has just left
    details_.segments_error =
        response ? fmt::format("HTTP {} without the list of {}", response->status, server.name)
                 : to_string(response.error());
    co_return false;
}

net::Task<bool> DetailsReader::read_brokers(Segments& segments) {
    for (const auto& broker : view_.druid->brokers) {
        const auto* ready = broker.ready.current(now_);
        if (ready ? !*ready
                  : invariants::liveness_of(view_, broker, now_) == invariants::Liveness::down)
            continue;
        const probes::HttpTarget target{http_, broker.url, credentials_};
        probes::BlockingRequestLimiter limiter(loop_, http_, timeout_, [] { return true; }, [] {});
        limiter.node_answered();
        probes::druid::SqlEngine engine;
        auto went = co_await engine.ask_system_table(limiter, target,
                                                     cluster::checks::broker_servers.request,
                                                     ready ? count_timeout : timeout_);
        const auto seen =
            went ? probes::observe(*std::move(went), cluster::parse_sys_servers).answer
                 : std::unexpected(Failure{.reason = Reason::timed_out, .answer = "no answer"});
        if (!seen) {
            details_.segments_error =
                fmt::format("Broker {}: {}", broker.node, seen.error().answer);
            co_return false;
        }
        segments.of_brokers[broker.node] = *seen;
    }
    if (segments.of_brokers.empty()) details_.segments_error = "no Broker says which it knows";
    co_return !segments.of_brokers.empty();
}

std::string DetailsReader::url_of(const SegmentServer& server) const {
    for (const auto& node : view_.druid->historicals) {
        if (node.is_called(server.name)) return node.url;
    }
    const auto& of_master = view_.druid->masters.front().url;
    return of_master.substr(0, of_master.find(':')) + "://" + server.name;
}

}  // namespace druidwatch::stopping
