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

net::Task<std::optional<HttpExchange>> QueryProbe::query_data_source(cluster::CheckRequest what) {
    for (;;) {
        auto went = co_await send_query(what, *queries_);
        if (!is_entry_point_ || !went || !went->response) co_return went;
        const auto query = cluster::parse_data_query(went->response->status, went->response->body);
        const bool is_error = query.outcome == DataQuery::Outcome::fails;
        auto& was_error = was_error_of_[std::string(what.data_source)];
        if (std::exchange(was_error, is_error) || !is_error) co_return went;
    }
}

net::Task<std::optional<cluster::Observation<cluster::DataQueries>>> QueryProbe::query_data_sources(
    cluster::CheckRequest what) {
    cluster::Observation<cluster::DataQueries> seen{.asked = loop().now(),
                                                    .answer = cluster::DataQueries()};
    for (const auto& name : dependencies().data_sources) {
        what.data_source = name;
        auto went = co_await query_data_source(what);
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
        seen.answer->by_data_source[name] = std::move(query);
    }
    co_return seen;
}

BrokerProbe::BrokerProbe(ProbeContext context, std::shared_ptr<Dependencies> shared,
                         const cluster::Broker& node)
    : QueryProbe(std::move(context), std::move(shared), node, checks::broker_data_sources) {
    if (dependencies().caller.sender != Sender::poll) return;
    tables_ = &ask_every(checks::broker_tables, [this](Round& round) { return ask_tables(round); });
}

net::Task<void> BrokerProbe::ask_tables(Round& round) {
    auto names =
        observe(*co_await send(cluster::data_sources_request, timeout()), cluster::parse_names);
    const auto with_segments = names.answer.value_or(std::vector<std::string>());
    if (!with_segments.empty()) {
        auto went = co_await send_query(cluster::tables_request, *tables_);
        if (!went) co_return;
        names = observe(*std::move(went), cluster::parse_names);
    }
    cluster::Observation<cluster::Tables> seen{.asked = names.asked, .answered = names.answered};
    if (names.answer) {
        seen.answer = cluster::compare_tables(with_segments, *names.answer);
    } else if (names.answer.error().reason == Reason::not_allowed) {
        seen.answer = cluster::Tables();  // the agent needs no right for the tables
    } else {
        seen.answer = std::unexpected(names.answer.error());
    }
    if (seen.answer && !seen.answer->missing.empty() && seen.answer->known.empty())
        tables_->ask_again_within(after_failure);
    report(checks::broker_tables, round, std::move(seen));
}

}  // namespace druidwatch::probes::druid
