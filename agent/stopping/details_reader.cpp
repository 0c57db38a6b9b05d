#include "stopping/details_reader.hpp"

#include <algorithm>

#include "analysis/facts.hpp"
#include "base/url.hpp"
#include "invariants/masters/role.hpp"
#include "invariants/masters/role_evidence.hpp"
#include "net/loop/off_loop.hpp"
#include "probes/kubernetes/api_probe.hpp"
#include "probes/kubernetes/api_reader.hpp"
#include "stopping/places.hpp"
#include "watch/druid_caller.hpp"

namespace druidwatch::stopping {

namespace checks = cluster::checks;
using cluster::count_timeout;
using cluster::Role;

namespace {

constexpr cluster::CheckRequest drops_request{.path = "/druid/coordinator/v1/loadqueue",
                                              .max_body = cluster::data_answer_limit};

/// Takes a time from the budget, also if the request is cancelled: the Coordinator does the work
/// all the same.
class Spending {
  public:
    Spending(ListBudget& budget, const net::Loop& loop) : budget_(budget), loop_(loop) {}
    ~Spending() { budget_.spend(loop_.now().mono - began_, loop_.now().mono); }
    Spending(const Spending&) = delete;
    Spending& operator=(const Spending&) = delete;

  private:
    ListBudget& budget_;
    const net::Loop& loop_;
    Monotonic began_ = loop_.now().mono;
};

}  // namespace

const cluster::ClusterView* view_called(const watch::Snapshot& snapshot,
                                        const std::string& cluster) {
    for (const auto& one : snapshot.clusters) {
        if (one.view.name == cluster) return &one.view;
    }
    return nullptr;
}

DetailsReader::DetailsReader(probes::Gates& gates, const watch::SnapshotBoard& board,
                             watch::SettingsPtr settings, const std::string& cluster,
                             Details& details)
    : gates_(gates),
      loop_(gates.loop()),
      settings_(std::move(settings)),
      snapshot_(board.latest()),
      view_(*view_called(*snapshot_, cluster)),
      now_(snapshot_->taken.mono),
      config_(*std::ranges::find(settings_->config.clusters, cluster, &config::Cluster::name)),
      timeout_(settings_->config.global.poll_timeout),
      details_(details) {
    if (!config_.druid) return;
    // The quorum may end while the lists are read.
    caller_ = druid_caller(config_, *settings_, probes::Sender::on_demand, [&board, cluster] {
        const auto latest = board.latest();
        const auto* view = view_called(*latest, cluster);
        return view && watch::may_send_blocking_requests(*view, latest->taken.mono);
    });
}

template <class T>
net::Task<Result<T>> DetailsReader::ask(std::string url, cluster::CheckRequest what,
                                        Result<T> (*parse)(int, std::string_view),
                                        milliseconds timeout) {
    const auto gate = gates_.of(url);
    auto seen = co_await gate->ask(caller_, what, parse, timeout);
    co_return std::move(seen.answer);
}

template <class T>
net::Task<bool> DetailsReader::ask_leader(Role role, cluster::CheckRequest what,
                                          Result<T> (*parse)(int, std::string_view), T& into,
                                          std::string& error) {
    const auto* leader = view_.druid->sole_leader(role, now_);
    if (!leader) {
        error = "that needs one leading " + display_name(role);
        co_return false;
    }
    auto answer = co_await ask(leader->url, what, parse, count_timeout);
    if (answer) {
        into = std::move(*answer);
    } else {
        error = to_string(answer.error());
    }
    co_return answer.has_value();
}

net::Task<void> DetailsReader::read_nodes() {
    co_await ask_leader(Role::coordinator, checks::coordinator_servers.request,
                        parse_segment_servers, details_.servers, details_.list_error);
    // An Overlord may run its tasks itself, or as pods.
    const auto* leader = view_.druid->sole_leader(Role::overlord, now_);
    const auto* work = leader ? leader->role(Role::overlord)->request.current(now_) : nullptr;
    if (!work || work->workers || work->fate != cluster::LeaderRequest::Status::answered)
        co_await read_workers();
}

net::Task<void> DetailsReader::read_workers() {
    co_await ask_leader(Role::overlord, checks::leaders_work<Role::overlord>.request, parse_workers,
                        details_.workers, details_.list_error);
}

/// Looks up these names, and those of all nodes that are no watched pods.
net::Task<void> DetailsReader::look_up(std::set<std::string> hosts) {
    for (const auto& node : nodes_of(view_, config_, details_, now_)) {
        const auto endpoint = parse_endpoint(node.name);
        if (!endpoint || view_.pod_of(node.name)) continue;
        const auto& host = *hosts.insert(endpoint->host).first;
        // Only the name server can tell zk-0.zk.data, a pod, from db.example.com.
        if (const auto dots = std::ranges::count(host, '.');
            view_.kubernetes && (dots == 1 || dots == 2))
            hosts.insert(host + ".svc");
    }
    for (const auto& host : hosts) loop_.resolver().known(host);  // begins all look-ups at once
    const auto deadline = loop_.in(timeout_);
    for (const auto& host : hosts) {
        const auto addresses = co_await loop_.resolver().resolve(host, deadline);
        if (addresses)
            details_.addresses[host] = net::of_one_family(*addresses).front().to_string();
    }
}

net::Task<void> DetailsReader::read_pods() {
    auto& list = details_.listed.edit();
    const auto& kubernetes = *view_.kubernetes;
    // While the watch fails, more requests would only repeat a refused login.
    if (!kubernetes.is_current()) {
        list.error =
            kubernetes.error.empty() ? "the API server has not answered yet" : kubernetes.error;
        co_return;
    }
    std::set<std::string> watched;
    for (const auto& [tier, pods] : probes::kubernetes::wanted_pods(config_))
        watched.insert(kubernetes.namespace_of(tier));
    co_await look_up({});
    auto all = watched;
    for (const auto& node : nodes_of(view_, config_, details_, now_)) {
        if (node.place == Place::unknown_pod && !node.may_be_proxy())
            all.insert(namespace_in(node.host, details_));
    }
    all.erase("");
    probes::kubernetes::ApiReader api(loop_, config_.kubernetes.value_or(config::Kubernetes{}),
                                      count_timeout);
    for (const auto& name : all) {
        auto pods = co_await api.pods_in(name);
        if (pods) std::ranges::move(*pods, std::back_inserter(list.pods));
        if (!pods && watched.contains(name)) list.error = pods.error();
    }
}

net::Task<void> DetailsReader::read_places(const Request& request) {
    std::set workers(request.hosts.begin(), request.hosts.end());
    co_await look_up(workers);
    if (!view_.kubernetes || !view_.kubernetes->is_current()) co_return;
    std::erase_if(workers, [&](const auto& name) { return is_worker(name, details_); });
    for (const auto& node : nodes_of(view_, config_, details_, now_)) {
        if ((request.plan || !request.zones.empty()) && is_worker(node.host, details_))
            workers.insert(node.host);
    }
    probes::kubernetes::ApiReader api(loop_, config_.kubernetes.value_or(config::Kubernetes{}),
                                      timeout_);
    details_.zones = co_await api.zones_of(std::move(workers));
}

net::Task<void> DetailsReader::ask_workers(Monotonic deadline) {
    for (auto& worker : details_.workers) {
        if (loop_.now().mono >= deadline) {
            details_.list_error = "the workers took too long to answer";
            break;
        }
        const auto health =
            co_await ask(worker.url, cluster::liveness_request(cluster::health_path),
                         cluster::parse_health, timeout_);
        worker.answers = health.has_value();
    }
}

/// Those with a task on these nodes that has a replica.
std::set<std::string> DetailsReader::supervisors_with_replicas(const Nodes& nodes) const {
    const NodeNames stopping(nodes);
    std::map<std::string_view, int> replicas;
    std::set<std::string_view> ending;
    const auto add = [&](const std::string& node, const std::string& group) {
        ++replicas[group];
        if (stopping.contains(node)) ending.insert(group);
    };
    for (const auto& worker : details_.workers) {
        for (const auto& group : worker.task_groups) add(worker.node, group);
    }
    for (const auto& pod : details_.listed->pods) add(pod.name, pod.task_group);
    // A group has the name of the supervisor, or that of its data source.
    std::set<std::string> ids;
    for (const auto group : ending) {
        const auto name = cluster::supervisor_of_group(group);
        for (const auto& [id, supervisor] : view_.druid->ingestion->supervisors) {
            if (replicas[group] > 1 && !name.empty() &&
                (id == name || supervisor.data_source == name))
                ids.insert(id);
        }
    }
    return ids;
}

net::Task<void> DetailsReader::read_tasks(const Nodes& nodes, const Request& request) {
    // While the metadata store fails, Druid repeats these reads for minutes.
    if (view_.has_lost_primary(now_)) {
        details_.jobs_error = "the metadata store has no primary";
        co_return;
    }
    if (has_kind(nodes, Kind::worker)) {
        cluster::TaskList list;
        co_await ask_leader(Role::overlord, checks::task_list.request, checks::task_list.parse,
                            list, details_.jobs_error);
        details_.shuffling_jobs = shuffling_jobs(list);
        details_.hidden_jobs = hidden_jobs(details_.workers, list);
    }
    if (request.plan) co_return;
    details_.tasks_in_step.emplace();
    for (const auto& id : supervisors_with_replicas(nodes)) {
        const auto path = fmt::format("{}/{}/status", cluster::supervisors_path, url_encoded(id));
        auto what = checks::supervisor_status.request;
        what.path = path;
        TasksInStep tasks;
        std::string error;  // then no replica counts
        co_await ask_leader(Role::overlord, what, parse_tasks_in_step, tasks, error);
        details_.tasks_in_step->merge(tasks);
    }
}

net::Task<void> DetailsReader::read_balancers(const Nodes& nodes) {
    constexpr std::size_t tries = 16;  // a balancer may choose at random
    for (const auto& balancer : view_.druid->balancers) {
        auto& backends = details_.behind_balancers[balancer.node];
        while (backends.size() < tries) {
            const auto by = co_await ask(balancer.url, checks::answered_by.request,
                                         checks::answered_by.parse, timeout_);
            if (!by) break;
            backends.push_back(by->broker);
            if (!is_among(nodes, by->broker)) break;
        }
    }
}

/// Why no list may be read now; else empty.
std::string DetailsReader::obstacle_to_lists(const ListBudget& budget) const {
    // Until a new leader has answered the agent's count, another count would wait, too.
    if (invariants::role::is_work_unknown(view_, Role::coordinator, now_))
        return "the leading Coordinator has not shown yet that it does its work";
    const bool is_any_away = std::ranges::any_of(view_.druid->historicals, [&](const auto& one) {
        const auto* ready = one.ready.current(now_);
        return one.ready.last_answer() && (!ready || !*ready);
    });
    const auto pause = budget.pause(loop_.now().mono, is_any_away);
    if (pause == 0s) return {};
    return fmt::format(
        "they cost the Coordinator much time, so the next reading is at {}",
        rfc3339(std::chrono::ceil<std::chrono::minutes>((loop_.now() + pause).wall)));
}

/// Reads the lists, then the Brokers, then the sizes. A list counts only if the size of its server
/// has not changed meanwhile.
net::Task<void> DetailsReader::read_segments(ListBudget& budget) {
    constexpr int tries = 3;
    auto& error = details_.segments_error;
    if (error = obstacle_to_lists(budget); !error.empty()) co_return;
    Segments segments;
    Drops drops;
    if (!co_await renew_servers()) co_return;
    if (!co_await ask_leader(Role::coordinator, checks::rules.request, checks::rules.parse,
                             segments.rules, error))
        co_return;
    if (!co_await ask_leader(Role::coordinator, checks::dynamic_config.request,
                             checks::dynamic_config.parse, segments.config, error))
        co_return;
    if (const Spending spending(budget, loop_);
        !co_await ask_leader(Role::coordinator, checks::missing_replicas.request,
                             checks::missing_replicas.parse, segments.missing, error))
        co_return;
    const auto is_unread = [](const SegmentServer& server) { return !server.replicas; };
    for (int round = 0; round < tries && std::ranges::any_of(details_.servers, is_unread);
         ++round) {
        for (auto& server : details_.servers | std::views::filter(is_unread)) {
            const Spending spending(budget, loop_);
            if (!co_await read_list(server, segments)) co_return;
        }
        if (!co_await ask_leader(Role::coordinator, drops_request, parse_drops, drops, error))
            co_return;
        if (!co_await read_brokers(segments)) co_return;
        if (!co_await renew_servers()) co_return;
    }
    for (auto& server : details_.servers) {
        const auto& check = checks::historical_readiness;
        const auto ready = co_await ask(url_of(server), check.request, check.parse, timeout_);
        if (ready || ready.error().reason == Reason::refused)
            server.is_ready = ready.value_or(false);
    }
    // Sorting a million replicas would delay the polls.
    auto index = [segments = std::move(segments), servers = details_.servers,
                  drops = std::move(drops)]() mutable {
        segments.index(servers, drops);
        return CopyOnWrite(std::move(segments));
    };
    details_.segments = *co_await net::run_off_loop(loop_, Monotonic::max(), std::move(index));
}

net::Task<bool> DetailsReader::renew_servers() {
    auto before = std::exchange(details_.servers, {});
    if (!co_await ask_leader(Role::coordinator, checks::coordinator_servers.request,
                             parse_segment_servers, details_.servers, details_.segments_error))
        co_return false;
    for (auto& server : details_.servers) {
        const auto old = std::ranges::find(before, server.name, &SegmentServer::name);
        if (old != before.end() && old->bytes == server.bytes)
            server.replicas = std::move(old->replicas);
    }
    co_return true;
}

net::Task<bool> DetailsReader::read_list(SegmentServer& server, Segments& segments) {
    const auto parser = std::make_shared<SegmentListParser>(segments.sources);
    const auto path = fmt::format("/druid/coordinator/v1/servers/{}/segments", server.name);
    const auto gate = gates_.of(view_.druid->sole_leader(Role::coordinator, now_)->url);
    probes::SendOptions options{.timeout = count_timeout,
                                .take_body = std::bind_front(&SegmentListParser::take, parser)};
    const auto went = co_await gate->send(
        caller_, {.path = path, .cost = cluster::Cost::grows_with_data}, std::move(options));
    auto& error = details_.segments_error;
    if (!went) {
        error = describe(went.error());
    } else if (!went->response) {
        error = to_string(went->response.error());
    } else if (auto replicas = std::move(*parser).finish(segments.sources)) {
        server.replicas = CopyOnWrite(*std::move(replicas));
    } else if (went->response->status != 404) {  // else it has just left
        error = fmt::format("HTTP {} without the list of {}", went->response->status, server.name);
    }
    co_return error.empty();
}

net::Task<bool> DetailsReader::read_brokers(Segments& segments) {
    const analysis::Facts facts(view_, now_);
    for (const auto& broker : view_.druid->brokers) {
        const auto* ready = broker.ready.current(now_);
        if (ready ? !*ready : facts.is_down(broker)) continue;
        const auto seen =
            co_await ask(broker.url, checks::broker_servers.request, checks::broker_servers.parse,
                         ready ? count_timeout : timeout_);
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
    if (const auto* node = view_.druid->historicals.find(server.name)) return node->url;
    for (const auto& node : view_.druid->historicals) {
        if (node.is_called(server.name)) return node.url;
    }
    const auto& of_master = view_.druid->masters.front().url;
    return of_master.substr(0, of_master.find(':')) + "://" + server.name;
}

}  // namespace druidwatch::stopping
