#include "probes/druid/broker_probe.hpp"

#include "cluster/samples/sampling.hpp"

namespace druidwatch::probes::druid {

BrokerProbe::BrokerProbe(ProbeContext context, std::shared_ptr<Dependencies> shared,
                         const cluster::Broker& node)
    : QueryProbe(std::move(context), std::move(shared), node, checks::broker_data_sources) {
    if (dependencies().caller.sender != Sender::poll) return;
    tables_ = &ask_every(checks::broker_tables, [this](Round& round) { return ask_tables(round); });
    if (dependencies().queries_data())
        samples_ =
            &ask_every(checks::broker_samples, [this](Round& round) { return ask_samples(round); });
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

const cluster::Broker* BrokerProbe::serving() const {
    const auto* broker = find_in(dependencies().view().brokers);
    return broker && takes_sample_queries(*broker, loop().now().mono) ? broker : nullptr;
}

net::Task<void> BrokerProbe::ask_samples(Round& round) {
    const auto* broker = find_in(dependencies().view().brokers);
    const bool is_awaited = dependencies().samples && (!sampled_in_ || !serving());
    samples_->ask_again_within(is_awaited ? sender_.first_tick() : SampleSender::tick);
    if (broker &&
        (!broker->storage.newest() || (serving() && is_outdated(checks::broker_storage, *broker))))
        co_await run(checks::broker_storage, round);
    if (!serving()) sampled_in_.reset();
    if (!serving() || !dependencies().samples) co_return;
    if (sender_.plan().is_search_due_at(*serving())) co_await search_samples(round);
    if (!serving() || !sender_.plan().has_searched()) co_return;

    const auto number = number_of_round(checks::broker_samples);
    const auto last = std::exchange(sampled_in_, number);
    if (!last && dependencies().caller.is_command) {
        co_await query_samples(sender_.plan().queries_of_command(*serving()), round);
    } else if (last != number || !serving()->sample_queries.current(round.began)) {
        co_await query_samples(sender_.plan().regular_queries(*serving(), number), round);
    }
    co_await query_suspects(round);
}

net::Task<void> BrokerProbe::search_samples(Round& round) {
    const auto wanted = sender_.plan().begin_search();
    cluster::Observation<cluster::SampleCoverage> seen{.asked = loop().now()};
    const auto search = co_await sender_.search(*wanted);
    if (!serving()) co_return;  // another Broker tries
    seen.answered = loop().now();
    seen.answer =
        sender_.plan().end_search(*serving(), *wanted, search, seen.asked.mono, seen.answered.mono);
    report(checks::sample_search, round, std::move(seen));
}

net::Task<void> BrokerProbe::query_samples(std::vector<SampleRequest> queries, Round& round) {
    auto seen = co_await sender_.send(std::move(queries), [this] { return serving() != nullptr; });
    if (seen) report(checks::broker_samples, round, *std::move(seen));
}

net::Task<void> BrokerProbe::query_suspects(Round& round) {
    // Enough to clear the other servers of the largest query.
    constexpr auto most_queries = 2 * SamplePlan::most_per_query;
    for (std::size_t i = 0; i < most_queries && serving(); ++i) {
        if (i > 0 && !serving()->failed_paths.awaits_confirmation()) break;
        auto query = next_suspect(*serving());
        if (!query) break;
        std::vector queries{*std::move(query)};
        co_await query_samples(std::move(queries), round);
    }
}

std::optional<SampleRequest> BrokerProbe::next_suspect(const cluster::Broker& broker) {
    const auto now = loop().now().mono;
    const auto& plan = sender_.plan();
    const auto own = broker.failed_paths.suspects();
    auto suspects = own;
    if (plan.decides(broker) && own.empty()) suspects = plan.suspects();
    std::erase_if(tries_, [&](const auto& one) { return !suspects.contains(one.first); });

    // A Broker repeats its own failures at each look if it decides. All else waits for a round.
    const bool is_urgent =
        !own.empty() && (plan.decides(broker) || broker.failed_paths.awaits_confirmation());
    const auto pause = is_urgent ? 0ms : interval_of(checks::broker_samples).interval;
    std::vector in_order(suspects.begin(), suspects.end());
    std::ranges::sort(in_order, {}, [&](const std::string& server) { return tries_[server].last; });
    for (const auto& server : in_order) {
        auto& tries = tries_[server];
        if (now - tries.last < pause) break;
        tries.last = now;
        if (auto query = plan.query_through_broker(server, tries.count++, suspects)) return query;
    }
    return {};
}

}  // namespace druidwatch::probes::druid
