#include "probes/druid/historical_probe.hpp"

namespace druidwatch::probes::druid {

using cluster::Historical;

HistoricalProbe::HistoricalProbe(ProbeContext context, std::shared_ptr<Dependencies> shared,
                                 const Historical& node)
    : HttpProbe(std::move(context), std::move(shared), node) {
    if (dependencies().queries_data())
        poller_ = &ask_every(checks::historical_samples,
                             [this](Round& round) { return ask_what_is_due(round); });
}

const Historical* HistoricalProbe::ready() const {
    const auto* node = find_in(dependencies().view().historicals);
    const auto* is_ready = node ? node->ready.current(loop().now().mono) : nullptr;
    return is_ready && *is_ready ? node : nullptr;
}

bool HistoricalProbe::is_storage_due(const Historical& node) const {
    const auto now = loop().now().mono;
    // A wrong password must not fail at each Historical, too.
    const auto accepts_login = [&](const auto& broker) {
        return broker.query.current(now) != nullptr;
    };
    return is_outdated(checks::historical_storage, node) &&
           std::ranges::any_of(dependencies().view().brokers, accepts_login);
}

bool HistoricalProbe::is_query_due(const Historical& node) const {
    // The Brokers reach it in each round, so each second round is enough.
    return !sampled_in_ || number_of_round(checks::historical_samples) >= *sampled_in_ + 2 ||
           sender_.plan().is_involved(node) ||
           !node.sample_queries.current(loop().now().mono, node.ready.timeline().since_restart());
}

net::Task<void> HistoricalProbe::ask_what_is_due(Round& round) {
    const bool is_awaited = dependencies().caller.is_command && !sampled_in_;
    poller_->ask_again_within(is_awaited ? sender_.first_tick() : SampleSender::tick);
    const auto* node = ready();
    if (node && is_storage_due(*node)) {
        co_await run(checks::historical_storage, round);
        node = ready();
    }
    if (!node || !dependencies().samples || !is_query_due(*node)) co_return;
    // A command has only this round for all data sources.
    std::vector<SampleRequest> queries;
    for (std::size_t i = 0; i < (is_awaited ? sources_wanted : 1); ++i) {
        if (auto query = sender_.plan().direct_query(*node, queries_++))
            queries.push_back(*std::move(query));
    }
    if (queries.empty()) co_return;
    sampled_in_ = number_of_round(checks::historical_samples);

    auto seen = co_await sender_.send(std::move(queries), [this] { return ready() != nullptr; });
    if (seen) report(checks::historical_samples, round, *std::move(seen));
}

}  // namespace druidwatch::probes::druid
