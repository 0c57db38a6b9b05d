#include "stopping/adviser.hpp"

#include <fmt/ranges.h>

#include "base/text.hpp"
#include "net/loop/off_loop.hpp"
#include "stopping/details_reader.hpp"
#include "stopping/stop.hpp"

namespace druidwatch::stopping {

namespace {

/// The agent publishes a snapshot each second.
constexpr seconds oldest_snapshot{3};
constexpr auto removed_by_reload = "the cluster is not watched any more";

Advice without_fresh_view() {
    return {{.objections = {{Outcome::unknown, "The agent has no fresh answers."}}}};
}

bool needs_all_nodes_for(const Request& request, const std::vector<Subject>& subjects) {
    return request.plan || !request.hosts.empty() || !request.zones.empty() ||
           !unmatched_names(request, subjects).empty();
}

/// Adds the workers and Historicals that the leaders have lately listed to the agent. One that is
/// away counts only if the request names it: it may have been removed.
void add_remembered_nodes(const Request& request, const Subject& subject) {
    const auto& [view, config, details, now] = subject;
    const NodeNames known(subject.all());
    const auto is_missing = [&](const std::string& name, bool is_away) {
        return !known.contains(name) && (!is_away || std::ranges::count(request.nodes, name) > 0);
    };
    for (const auto& [name, worker] : view.last_seen->workers) {
        if (is_missing(name, worker.away_since.has_value())) details.workers.push_back({name});
    }
    if (!view.druid) return;
    for (const auto& [name, server] : view.druid->data->servers) {
        if (is_missing(name, !server.is_listed)) details.servers.push_back({name});
    }
}

/// Asks for a stop when the coroutine that owns it ends, as it does when its caller has gone.
struct StopAtEnd : std::stop_source {
    StopAtEnd() = default;
    StopAtEnd(const StopAtEnd&) = delete;
    StopAtEnd& operator=(const StopAtEnd&) = delete;
    ~StopAtEnd() { request_stop(); }
};

}  // namespace

Adviser::Readings::Readings(Adviser& adviser, const std::string& cluster)
    : nodes(adviser.gates_.loop(), std::bind_front(&Adviser::read_nodes, &adviser, cluster)),
      pods(adviser.gates_.loop(), std::bind_front(&Adviser::read_pods, &adviser, cluster)),
      segments(adviser.gates_.loop(),
               std::bind_front(&Adviser::read_segments, &adviser, cluster, std::ref(budget))) {}

net::Task<Advice> Adviser::advise(Request request) {
    if (!is_view_fresh()) co_return without_fresh_view();
    const auto deadline = gates_.loop().in(longest_reading);
    const auto snapshot = board_.latest();
    DetailsByCluster details;
    const auto subjects = subjects_of(request, *snapshot, details);
    const bool needs_all_nodes = needs_all_nodes_for(request, subjects);
    for (const auto& subject : subjects)
        co_await add_cheap_details(request, subject, needs_all_nodes, deadline);

    const auto has_historicals = [&](const Subject& one) {
        return has_kind(one.named_by(request), Kind::historical);
    };
    if (!request.plan && std::ranges::any_of(subjects, has_historicals)) {
        auto cheap = co_await judge_now(request, details, judge_without_segments);
        if (!cheap.answer.objections.empty()) co_return cheap;
    }
    for (const auto& subject : subjects) co_await add_segments(request, subject, deadline);
    co_return co_await judge_now(request, details, judge);
}

net::Task<std::expected<FoundNodes, std::string>> Adviser::find_nodes(Request request) {
    // A window is often set during a fault. Then the nodes of the view must do.
    const auto deadline = gates_.loop().in(5s);
    const auto snapshot = board_.latest();
    if (!snapshot) co_return std::unexpected("The agent has not begun to watch.");
    DetailsByCluster details;
    const auto subjects = subjects_of(request, *snapshot, details);
    for (const auto& subject : subjects) add_remembered_nodes(request, subject);
    if (needs_all_nodes_for(request, subjects)) {
        for (const auto& subject : subjects) {
            co_await add_places(request, subject, true, deadline);
            add_remembered_nodes(request, subject);
        }
    }
    if (const auto mistakes = unmatched_names(request, subjects); !mistakes.empty())
        co_return std::unexpected(
            fmt::format("{} `druidwatch status` has the names.", fmt::join(mistakes, " ")));
    FoundNodes found{.nodes = {}, .cluster = request.cluster};
    for (const auto& subject : subjects) {
        const auto nodes = subject.named_by(request);
        if (!nodes.empty()) found.cluster = found.nodes.empty() ? subject.view.name : "";
        for (const auto& node : nodes) {
            found.nodes.push_back(node.name);
            if (is_restarted(node.kind)) found.restarted.push_back(node.name);
        }
    }
    sort_without_doubles(found.nodes);
    co_return found;
}

net::Task<std::vector<Part>> Adviser::advise_on_losses() {
    const Request everything{.plan = true};
    const auto snapshot = board_.latest();
    DetailsByCluster details;
    std::vector<Part> losses;
    for (const auto& subject : subjects_of(everything, *snapshot, details)) {
        const auto deadline = gates_.loop().in(longest_reading);
        co_await add_cheap_details(everything, subject, true, deadline);
        co_await add_segments(everything, subject, deadline);
        std::ranges::move(stopping::advise_on_losses(subject), std::back_inserter(losses));
        subject.details = {};
    }
    co_return losses;
}

net::Task<void> Adviser::add_places(const Request& request, const Subject& subject,
                                    bool needs_all_nodes, Monotonic deadline) {
    const auto& [view, config, details, now] = subject;
    if (needs_all_nodes && view.druid && view.druid->looks_for_masters) {
        auto listed = co_await readings_of(view.name).nodes.next(deadline);
        details = std::move(listed).value_or(Details{.list_error = "the answers took too long"});
    }
    // The pod of a node that the file names may be ending.
    const auto is_named_in_file = [&](const Node& one) { return !subject.view.pod_of(one.name); };
    const bool needs_pods =
        view.kubernetes &&
        (needs_all_nodes || std::ranges::any_of(subject.named_by(request), is_named_in_file));
    if (needs_pods) {
        const auto read = co_await readings_of(view.name).pods.next(deadline);
        details.listed = read ? read->listed : CopyOnWrite(PodList{.error = "it took too long"});
    }
    if (!is_watched(view)) co_return;
    DetailsReader reader(gates_, board_, settings_(), view.name, details);
    if (needs_all_nodes || needs_pods) co_await reader.read_places(request);
}

net::Task<void> Adviser::add_cheap_details(const Request& request, const Subject& subject,
                                           bool needs_all_nodes, Monotonic deadline) {
    co_await add_places(request, subject, needs_all_nodes, deadline);
    if (!is_watched(subject.view)) co_return;
    DetailsReader reader(gates_, board_, settings_(), subject.view.name, subject.details);
    const auto nodes = subject.named_by(request);
    if (has_kind(nodes, Kind::broker) || has_kind(nodes, Kind::router))
        co_await reader.read_balancers(nodes);
    if (!has_kind(nodes, Kind::worker) && !has_kind(nodes, Kind::task)) co_return;
    co_await reader.ask_workers(deadline);
    co_await reader.read_tasks(nodes, request);
}

net::Task<void> Adviser::add_segments(const Request& request, const Subject& subject,
                                      Monotonic deadline) {
    const auto& [view, config, details, now] = subject;
    const auto nodes = subject.named_by(request);
    if (!has_kind(nodes, Kind::historical)) co_return;
    const auto read = co_await readings_of(view.name).segments.next(deadline);
    details.segments_error = read ? read->segments_error : "they were not read in time";
    if (!details.segments_error.empty()) co_return;
    details.servers = read->servers;
    details.segments = read->segments;
    if (!has_kind(nodes, Kind::worker) || !is_watched(view)) co_return;
    // Tasks may have started while the lists were read.
    DetailsReader reader(gates_, board_, settings_(), view.name, details);
    co_await reader.read_workers();
    co_await reader.ask_workers(deadline);
    co_await reader.read_tasks(nodes, request);
}

net::Task<Details> Adviser::read_nodes(std::string cluster) {
    Details details;
    if (!has_druid(cluster)) co_return Details{.list_error = removed_by_reload};
    DetailsReader reader(gates_, board_, settings_(), cluster, details);
    co_await reader.read_nodes();
    co_return details;
}

net::Task<Details> Adviser::read_pods(std::string cluster) {
    Details details;
    const auto* view = view_called(*board_.latest(), cluster);
    if (!view || !view->kubernetes)
        co_return Details{.listed = CopyOnWrite(PodList{.error = removed_by_reload})};
    DetailsReader reader(gates_, board_, settings_(), cluster, details);
    co_await reader.read_pods();
    co_return details;
}

net::Task<Details> Adviser::read_segments(std::string cluster, ListBudget& budget) {
    Details details;
    if (!has_druid(cluster)) co_return Details{.segments_error = removed_by_reload};
    DetailsReader reader(gates_, board_, settings_(), cluster, details);
    co_await reader.read_segments(budget);
    co_return details;
}

/// Judges by the newest view, on another thread: a plan goes over all segments for each step.
net::Task<Advice> Adviser::judge_now(Request request, DetailsByCluster details, Judge judge_nodes) {
    if (!is_view_fresh()) co_return without_fresh_view();
    const StopAtEnd caller;
    request.abandoned = caller.get_token();
    auto work = [request, details, judge_nodes, snapshot = board_.latest()]() mutable {
        return stopping::advise(request, subjects_of(request, *snapshot, details), judge_nodes);
    };
    co_return *co_await net::run_off_loop(gates_.loop(), Monotonic::max(), std::move(work));
}

Adviser::Readings& Adviser::readings_of(const std::string& cluster) {
    return readings_.try_emplace(cluster, *this, cluster).first->second;
}

/// A reload may remove a cluster, or its Druid, while a request waits.
bool Adviser::is_watched(const cluster::ClusterView& then) const {
    const auto* now = view_called(*board_.latest(), then.name);
    return now && (now->druid || !then.druid);
}

bool Adviser::has_druid(const std::string& cluster) const {
    const auto* view = view_called(*board_.latest(), cluster);
    return view && view->druid;
}

bool Adviser::is_view_fresh() const {
    const auto snapshot = board_.latest();
    return snapshot && gates_.loop().now().mono - snapshot->taken.mono <= oldest_snapshot;
}

}  // namespace druidwatch::stopping
