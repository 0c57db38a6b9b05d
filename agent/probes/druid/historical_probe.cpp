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
    const auto* node = dependencies().view().historicals.find(target());
    const auto* is_ready = node ? node->ready.current(loop().now().mono) : nullptr;
    return is_ready && *is_ready ? node : nullptr;
}

bool HistoricalProbe::is_storage_due(const Historical& node) const {
    const auto now = loop().now().mono;
    // A wrong password must not fail at each Historical, too.
    const auto accept_login = [&](const auto& nodes) {
        return std::ranges::any_of(
            nodes, [&](const auto& one) { return one.query.current(now) != nullptr; });
    };
    const auto& druid = dependencies().view();
    return is_outdated(checks::historical_storage, node) &&
           (accept_login(druid.brokers) || accept_login(druid.routers) ||
            accept_login(druid.balancers));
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
    // The first queries of the Brokers wait for the storage.
    if (loop().now().mono < is_new_until_ && (!node || !node->storage.newest()))
        poller_->ask_again_within(sender_.first_tick());
    if (node && is_storage_due(*node)) {
        co_await run(checks::historical_storage, round);
        if (const auto& plan = dependencies().samples) plan->note_change();
        node = ready();
    }
    // In a rolling upgrade, the Brokers' version does not rule out virtual storage here.
    if (!node || !node->storage.newest()) co_return;
    if (!dependencies().samples || !is_query_due(*node)) co_return;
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
