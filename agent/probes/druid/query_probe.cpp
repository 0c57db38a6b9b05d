#include "probes/druid/query_probe.hpp"

namespace druidwatch::probes::druid {

using cluster::DataQuery;

net::Task<std::optional<HttpExchange>> QueryProbe::send_query(cluster::CheckRequest what,
                                                              Poller& poller) {
    // Druid's own error says more than a timeout of the agent.
    SendOptions options{.timeout = cluster::data_query_timeout + timeout(),
                        .interval = after_failure};
    auto went = co_await gate().send(dependencies().caller, what, std::move(options));
    if (went) co_return *std::move(went);
    poller.ask_again_within(after_failure);
    co_return std::nullopt;
}

net::Task<std::optional<HttpExchange>> QueryProbe::query_data_source(cluster::CheckRequest what,
                                                                     std::string name) {
    const auto body = cluster::time_boundary_query(name);
    what.native_query = body;
    for (;;) {
        auto went = co_await send_query(what, *queries_);
        if (!is_entry_point_ || !went || !went->response) co_return went;
        const auto query = cluster::parse_data_query(went->response->status, went->response->body);
        const bool is_error = query.outcome == DataQuery::Outcome::fails;
        auto& was_error = was_error_of_[name];
        if (std::exchange(was_error, is_error) || !is_error) co_return went;
    }
}

net::Task<std::optional<cluster::Observation<cluster::DataQueries>>> QueryProbe::query_data_sources(
    cluster::CheckRequest what) {
    cluster::Observation<cluster::DataQueries> seen{.asked = loop().now(),
                                                    .answer = cluster::DataQueries()};
    if (is_storage_awaited(dependencies().view()) && seen.asked.mono < waits_for_storage_until_) {
        queries_->ask_again_within(100ms);
        co_return std::nullopt;
    }
    seen.answered = seen.asked;
    const auto on_disk = servers_on_disk(dependencies().view(), seen.asked.mono);
    std::size_t timeouts = 0;
    // A copy, because the view may change during a request.
    for (const auto& name : std::vector(dependencies().view().data_sources)) {
        if (!on_disk.have_all_of(name, *dependencies().view().data)) {
            seen.answer->by_data_source[name] = {DataQuery::Outcome::not_allowed,
                                                 "not sent, because it may need virtual storage",
                                                 DataQuery::Obstacle::virtual_storage};
            continue;
        }
        auto went = co_await query_data_source(what, name);
        if (!went) co_return std::nullopt;
        seen.answered = went->answered;
        if (!went->response) {
            queries_->ask_again_within(after_failure);
            seen.answer = std::unexpected(std::move(went->response.error()));
            break;
        }
        auto query = cluster::parse_data_query(went->response->status, went->response->body);
        // More queries would add to the load that may be why these time out.
        if (query.outcome == DataQuery::Outcome::fails ||
            query.outcome == DataQuery::Outcome::no_segments)
            queries_->ask_again_within(after_failure);
        timeouts += query.outcome == DataQuery::Outcome::times_out ? 1 : 0;
        seen.answer->by_data_source[name] = std::move(query);
        // Each further query would wait for the gate, and the first results would become too old.
        if (timeouts == BlockingRequestPolicy::most_open) break;
    }
    co_return seen;
}

}  // namespace druidwatch::probes::druid
