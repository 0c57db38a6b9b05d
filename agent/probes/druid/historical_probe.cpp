#include "probes/druid/historical_probe.hpp"

namespace druidwatch::probes::druid {

using cluster::Historical;

namespace {

/// In a cluster that has lookups.
constexpr milliseconds lookups_interval = 1min;

bool is_timeout(const std::optional<cluster::Observation<cluster::SampleRound>>& seen) {
    const auto* failed = seen && seen->answer ? seen->answer->failed() : nullptr;
    return failed && failed->outcome == cluster::SampleQuery::Outcome::times_out;
}

}  // namespace

HistoricalProbe::HistoricalProbe(ProbeContext context, std::shared_ptr<Dependencies> shared,
                                 const Historical& node)
    : HttpProbe(std::move(context), std::move(shared), node) {
    if (dependencies().queries_data())
        poller_ = &ask_every(checks::historical_samples,
                             [this](Round& round) { return ask_what_is_due(round); });
    if (!poller_ || dependencies().caller.is_command) return;
    if (const auto* seen = node.lookups.last_answer()) lookup_tier_ = seen->answer->tier;
    ask_every({lookups_interval, lookups_interval}, Cadence::phase_of(target()),
              [this](Round& round) { return ask_lookups(round); });
}

const Historical* HistoricalProbe::ready() const {
    const auto* node = dependencies().view().historicals.find(target());
    const auto* is_ready = node ? node->ready.current(loop().now().mono) : nullptr;
    return is_ready && *is_ready ? node : nullptr;
}

bool HistoricalProbe::is_storage_due(const Historical& node) const {
    // A wrong password must not fail at each Historical, too.
    return is_outdated(checks::historical_storage, node) &&
           is_login_accepted(dependencies().view(), loop().now().mono);
}

bool HistoricalProbe::is_query_due(const Historical& node) const {
    return is_round_due(number_of_round(checks::historical_samples), sampled_in_,
                        node.query_times) ||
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
        co_await ask_properties(round);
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

    const auto* before = node->sample_queries.last_answer();
    const bool has_timed_out_before = before && is_timeout(*before);
    const auto answers = [this] { return ready() != nullptr; };
    auto seen = co_await sender_.send(queries, answers);
    // The gate gives the next query the users' priority. Only that one shows what users get.
    if (is_timeout(seen) && !has_timed_out_before)
        seen = co_await sender_.send(std::move(queries), answers);
    if (seen) report(checks::historical_samples, round, *std::move(seen));
}

net::Task<void> HistoricalProbe::ask_properties(Round& round) {
    const auto& check = checks::historical_storage;
    auto went = co_await send(check);
    if (!went) co_return;
    if (const auto& response = went->response)
        lookup_tier_ =
            response->status == 200 ? cluster::lookup_tier_in(response->body) : std::nullopt;
    report(check, round, observe(*std::move(went), check.parse));
}

bool HistoricalProbe::are_lookups_due(const Historical& node) const {
    const auto has_lookups = [](const Historical& one) {
        return one.lookups.last_answer() && !one.lookups.last_answer()->answer->loaded.empty();
    };
    return loop().now().mono >= lookups_paused_until_ &&
           (is_outdated(checks::historical_lookups, node) ||
            std::ranges::any_of(dependencies().view().historicals, has_lookups));
}

net::Task<void> HistoricalProbe::ask_lookups(Round& round) {
    const auto& check = checks::historical_lookups;
    // The properties need the same right, so their tier also shows that the agent may ask.
    if (!ready() || !lookup_tier_ || !are_lookups_due(*ready())) co_return;
    auto went = co_await gate().send(dependencies().caller, check.request, {.timeout = timeout()});
    if (!went) co_return;
    // The answer has all rows of each lookup of the type `map`. The agent reads 2 kB in a second.
    const bool is_too_large = !went->response && went->response.error().reason == Reason::too_large;
    const auto bytes = is_too_large     ? 2 * check.request.max_body
                       : went->response ? went->response->body.size()
                                        : 0;
    lookups_paused_until_ = loop().in(milliseconds(bytes / 2));
    auto seen = observe(*std::move(went), check.parse);
    if (seen.answer) seen.answer->tier = lookup_tier_.value_or("");
    report(check, round, std::move(seen));
}

}  // namespace druidwatch::probes::druid
