#include "exporters/prometheus/routes.hpp"

#include <fmt/format.h>

#include "base/utf8.hpp"
#include "cluster/all_checks.hpp"
#include "exporters/gzip.hpp"
#include "exporters/prometheus/metrics.hpp"
#include "exporters/prometheus/probe/probe_request.hpp"
#include "exporters/prometheus/probe/probe_runner.hpp"
#include "exporters/prometheus/service_discovery.hpp"
#include "exporters/prometheus/text_cache.hpp"
#include "exporters/rows/node_rows.hpp"

namespace druidwatch::exporters {
namespace {

constexpr const char* type_of_metrics = "text/plain; version=0.0.4; charset=utf-8";

template <class T>
std::string outcome(const cluster::ObservationHistory<T>& history) {
    const auto* newest = history.newest();
    if (!newest) return "not asked";
    if (!newest->answer) return to_string(newest->answer.error());
    return fmt::format("answered after {}", human(newest->answered.mono - newest->asked.mono));
}

/// Says for `debug=true` what was asked and answered, one line for each check.
std::string describe_probe(const watch::Snapshot& snapshot) {
    std::string text;
    for (const auto& cluster : snapshot.clusters) {
        cluster::for_each_history(
            cluster.view, [&](const cluster::CheckId& asked, const auto& history) {
                if (asked.node == cluster::whole_ensemble) return;
                text += fmt::format("{} {}, {}: {}\n", asked.check.tier, asked.node,
                                    asked.check.title, outcome(history));
            });
        for (const auto& [tier, rows] : node_rows({cluster.view, snapshot.taken.mono})) {
            for (const auto& row : rows) {
                text += fmt::format("{} {} is {}: {}\n", tier, row.node, name_of(row.state),
                                    row.said.empty() ? row.note : row.said);
            }
        }
    }
    return text;
}

/// Whether any check was asked. A target that nobody asked must not be called down.
bool something_was_asked(const cluster::ClusterView& view) {
    bool any = false;
    cluster::for_each_history(
        view, [&](const cluster::CheckId&, const auto& history) { any = any || history.newest(); });
    return any;
}

std::string answer_of(const ProbeRequest& request, const watch::Snapshot& seen, Instant asked) {
    const ProbeOutcome outcome{
        .success = request.module->succeeded(seen.clusters.front().view, seen.taken.mono),
        .took = std::chrono::duration_cast<milliseconds>(seen.taken.mono - asked.mono)};
    auto text = write_probe_metrics(seen, outcome);
    return request.debug ? describe_probe(seen) + "\n" + text : text;
}

boost::asio::awaitable<Response> probed(ProbeRunner& runner, ProbeRequest request,
                                        config::Config config, Instant asked,
                                        std::function<bool()> has_left) {
    const auto seen = co_await runner.ask(std::move(config), request.timeout, has_left);
    if (!seen) co_return error_response(500, "the probe could not begin");
    if (!something_was_asked(seen->clusters.front().view)) {
        co_return error_response(503, "the agent had no time to ask the target");
    }
    Response response{.content_type = request.debug ? "text/plain; charset=utf-8" : type_of_metrics,
                      .body = answer_of(request, *seen, asked)};
    co_return response;
}

/// Compresses the metrics while they are written. As one text, they would need several MB for each
/// thousand nodes.
std::string compressed_metrics(const watch::Snapshot& snapshot, const ProcessUsage& usage,
                               TextCache* cache) {
    constexpr std::size_t usual_bytes_of_a_cluster = 12 * 1024;
    Gzip packer(snapshot.clusters.size() * usual_bytes_of_a_cluster);
    const auto pack = [&](std::string_view lines) {
        packer.add(is_utf8(lines) ? lines : as_utf8(std::string(lines)));
    };
    write_metrics(snapshot, usage, pack, cache);
    return std::move(packer).finish();
}

/// A CPU limit counts all threads, so a scrape takes its time from the checks. An overloaded agent
/// therefore repeats its answer for a while. No answer at all would raise AgentDown.
std::string new_or_last_metrics(const watch::Snapshot& snapshot, const ProcessUsage& usage,
                                MetricsCache& cache) {
    constexpr milliseconds repeated_for = 20s;
    if (snapshot.is_overloaded && !cache.last_answer.empty() &&
        snapshot.taken.mono - cache.last_answer_as_of < repeated_for)
        return cache.last_answer;
    auto answer = compressed_metrics(snapshot, usage, &cache.lines);
    cache.last_answer = snapshot.is_overloaded ? answer : "";
    cache.last_answer_as_of = snapshot.taken.mono;
    return answer;
}

}  // namespace

Response metrics(const Request& request, const Context& context, std::string_view) {
    const auto usage = context.usage();
    if (context.snapshot && !context.is_too_old() && accepts_gzip(request.accept_encoding)) {
        return {.content_type = type_of_metrics,
                .body = context.metrics_cache
                            ? new_or_last_metrics(*context.snapshot, usage, *context.metrics_cache)
                            : compressed_metrics(*context.snapshot, usage, nullptr),
                .headers = {{"Vary", "Accept-Encoding"}, {"Content-Encoding", "gzip"}},
                .is_binary = true};
    }
    auto text = !context.snapshot      ? write_process_metrics(usage)
                : context.is_too_old() ? write_agent_metrics(*context.snapshot, usage)
                                       : write_metrics(*context.snapshot, usage);
    return {.content_type = type_of_metrics, .body = std::move(text)};
}

Response discovered(const Request&, const Context& context, std::string_view) {
    if (!context.snapshot) return error_response(503, "nothing was asked yet");
    if (const auto cluster = cluster_to_discover(*context.snapshot)) {
        return error_response(503, "the processes of " + *cluster + " are not known yet");
    }
    return {.content_type = "application/json",
            .body = discovered_targets(*context.snapshot),
            .headers = {{"Cache-Control", "no-store"}}};
}

Response probe(const Request& request, const Context& context, std::string_view) {
    auto asked_for = read_probe_request(request.query(), request.scrape_timeout);
    if (!asked_for) return error_response(400, asked_for.error());
    if (!context.probes) return error_response(503, "nothing is probed here");
    auto config =
        config_for(*asked_for, context.probes->settings()->config, context.snapshot.get());
    if (!config) return error_response(400, config.error());
    if (!context.probes->has_room()) {
        return error_response(503, "too many probes are running: try again later");
    }
    return {.later = [&runner = *context.probes, wanted = *std::move(asked_for),
                      config = *std::move(config), now = context.now, has_left = request.has_left] {
        return probed(runner, wanted, config, now, has_left);
    }};
}

}  // namespace druidwatch::exporters
