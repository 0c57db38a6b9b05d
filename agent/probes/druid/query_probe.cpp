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

net::Task<std::optional<SentQuery>> QueryProbe::query_data_source(const cluster::CheckInfo& check,
                                                                  std::string name) {
    const auto body = cluster::time_boundary_query(name);
    const auto send_in = [&](Form form) -> net::Task<std::optional<Reply<SentQuery>>> {
        auto what = check.request;
        what.native_query = body;
        what.is_plain = form == Form::plain;
        auto went = co_await send_query(what, *queries_);
        if (!went) co_return std::nullopt;
        auto reply = reply_to_query(form, *std::move(went));
        reply.is_more_exact = true;
        co_return reply;
    };
    for (;;) {
        auto sent = co_await special().ask<SentQuery>(check, name, send_in);
        if (!sent || !sent->went.response) co_return sent;
        refused_.note(name, sent->result, loop().now().mono);
        const bool is_error = is_entry_point_ && sent->result.outcome == DataQuery::Outcome::fails;
        if (std::exchange(was_error_of_[name], is_error) || !is_error) co_return sent;
    }
}

net::Task<std::optional<cluster::Observation<cluster::DataQueries>>> QueryProbe::query_data_sources(
    const cluster::CheckInfo& check) {
    cluster::Observation<cluster::DataQueries> seen{.asked = loop().now(),
                                                    .answer = cluster::DataQueries()};
    if (are_properties_awaited(dependencies().view()) &&
        seen.asked.mono < waits_for_properties_until_) {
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
        if (const auto* refusal = refused_.pausing(name, loop().now().mono)) {
            seen.answer->by_data_source[name] = *refusal;
            continue;
        }
        auto sent = co_await query_data_source(check, name);
        if (!sent) co_return std::nullopt;
        seen.answered = sent->went.answered;
        if (!sent->went.response) {
            queries_->ask_again_within(after_failure);
            seen.answer = std::unexpected(std::move(sent->went.response.error()));
            break;
        }
        auto& query = sent->result;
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
