#include "probes/druid/broker_probe.hpp"

#include "cluster/samples/sampling.hpp"

namespace druidwatch::probes::druid {

BrokerProbe::BrokerProbe(ProbeContext context, std::shared_ptr<Dependencies> shared,
                         const cluster::Broker& node)
    : QueryProbe(std::move(context), std::move(shared), node, checks::broker_data_sources,
                 checks::broker_storage) {
    if (dependencies().caller.sender != Sender::poll) return;
    tables_ = &ask_every(checks::broker_tables, [this](Round& round) { return ask_tables(round); });
    if (dependencies().queries_data())
        samples_ =
            &ask_every(checks::broker_samples, [this](Round& round) { return ask_samples(round); });
    if (!dependencies().samples || dependencies().caller.is_command) return;
    large_samples_ = &ask_every(checks::large_samples,
                                [this](Round& round) { return ask_large_samples(round); });
    ask_every({SegmentPass::step, SegmentPass::step}, Cadence::phase_of(target()),
              [this](Round& round) { return take_step_of_pass(round); });
}

net::Task<void> BrokerProbe::ask_tables(Round& round) {
    const auto sources =
        observe(*co_await send(cluster::data_sources_request, timeout()), cluster::parse_names);
    std::optional seen = SeenTables{.asked = sources.asked, .answered = sources.answered};
    if (!sources.answer) seen->answer = std::unexpected(sources.answer.error());
    if (sources.answer && !sources.answer->empty()) seen = co_await compare_tables(*sources.answer);
    if (!seen) co_return;
    if (!seen->answer && seen->answer.error().reason == Reason::not_allowed)
        seen->answer = cluster::Tables();  // the agent needs no right for the tables
    if (seen->answer && !seen->answer->missing.empty() && seen->answer->known.empty())
        tables_->ask_again_within(after_failure);
    report(checks::broker_tables, round, *std::move(seen));
}

net::Task<std::optional<BrokerProbe::SeenTables>> BrokerProbe::compare_tables(
    std::vector<std::string> sources) {
    const auto with_rows =
        std::ranges::find_if_not(sources, [&](const auto& name) { return emptied_.has(name); });
    auto doubted = with_rows == sources.end() ? sources.front() : *with_rows;
    bool has_list = false;
    const auto ask_in = [&](Form form) -> net::Task<std::optional<Reply<SeenTables>>> {
        auto reply = form == Form::special ? co_await list_tables(sources, doubted)
                                           : co_await query_table(sources, doubted);
        const bool has_answer = reply && reply->result.answer;
        if (form == Form::special) has_list = has_answer;
        if (form == Form::plain && has_answer) reply->is_more_exact = !has_list;
        co_return reply;
    };
    co_return co_await special().ask<SeenTables>(checks::broker_tables, {}, ask_in);
}

net::Task<std::optional<Reply<BrokerProbe::SeenTables>>> BrokerProbe::list_tables(
    const std::vector<std::string>& sources, std::string& doubted) {
    auto went = co_await send_query(cluster::tables_request, *tables_);
    if (!went) co_return std::nullopt;
    const auto listed = observe(*std::move(went), cluster::parse_names);
    Reply<SeenTables> reply{{.asked = listed.asked, .answered = listed.answered}};
    if (!listed.answer) {
        reply.result.answer = std::unexpected(listed.answer.error());
        reply.kind = kind_of(listed.answer.error());
        reply.error = listed.answer.error().answer;
        co_return reply;
    }
    reply.result.answer = co_await emptied_.sort_out(
        cluster::compare_tables(sources, *listed.answer), listed.answered.mono);
    const auto& tables = *reply.result.answer;
    // Only these tables can page. Druid logs a plain query of a missing table as a failure.
    const auto needed = std::ranges::find_if(tables.missing, [&](const std::string& name) {
        return tables.known.empty() ||
               std::ranges::count(dependencies().view().data_sources, name) > 0;
    });
    if (needed == tables.missing.end()) co_return reply;
    doubted = *needed;
    reply.kind = ReplyKind::unexplained;
    reply.error = "INFORMATION_SCHEMA.TABLES lacks " + doubted;
    co_return reply;
}

net::Task<std::optional<Reply<BrokerProbe::SeenTables>>> BrokerProbe::query_table(
    const std::vector<std::string>& sources, const std::string& name) {
    const auto sql = cluster::plain_query_of_table(name);
    auto what = cluster::tables_request;
    what.sql = sql;
    auto went = co_await send_query(what, *tables_);
    if (!went) co_return std::nullopt;
    auto seen =
        observe_as<cluster::Tables>(*std::move(went), [&](const net::HttpResponse& response) {
            return cluster::parse_plain_query_of_table(response.status, response.body, name,
                                                       sources);
        });
    const bool works = seen.answer && seen.answer->missing.empty();
    co_return Reply<SeenTables>{std::move(seen), works ? ReplyKind::works : ReplyKind::explained};
}

const cluster::Broker* BrokerProbe::serving() const {
    const auto* broker = dependencies().view().brokers.find(target());
    return broker && takes_sample_queries(*broker, loop().now().mono) ? broker : nullptr;
}

std::vector<cluster::FailedTries> BrokerProbe::failures() const {
    const auto* broker = serving();
    if (!broker) return {};
    return failed_samples(dependencies().view(), *broker);
}

net::Task<void> BrokerProbe::ask_samples(Round& round) {
    const auto* broker = dependencies().view().brokers.find(target());
    samples_->ask_again_within(SampleSender::tick);
    if (broker &&
        (!broker->storage.newest() || (serving() && is_outdated(checks::broker_storage, *broker))))
        co_await run(checks::broker_storage, round);
    if (!dependencies().samples) co_return;
    co_await search_samples_if_due(round);
    broker = serving();
    if (!broker || !sender_.plan().has_share_for(*broker)) {
        samples_->ask_again_within(sender_.first_tick());
        co_return;
    }

    const auto number = number_of_round(checks::broker_samples);
    const auto last = std::exchange(sampled_in_, number);
    if (!last && dependencies().caller.is_command) {
        co_await query_samples(sender_.plan().queries_of_command(*broker), round);
    } else if (last != number || !broker->sample_queries.current(
                                     round.began, broker->ready.timeline().since_restart())) {
        auto queries = sender_.refused_queries_to_repeat();
        if (failures().size() < cluster::FailedTries::most_per_broker)
            std::ranges::move(sender_.plan().regular_queries(*broker, number),
                              std::back_inserter(queries));
        co_await query_samples(std::move(queries), round);
    }
    co_await query_suspects(round);
}

net::Task<void> BrokerProbe::search_samples_if_due(Round& round) {
    const auto* broker = serving();
    if (!broker || !sender_.plan().is_search_due_at(*broker)) co_return;
    const auto wanted = sender_.plan().begin_search();
    cluster::Observation<cluster::SampleCoverage> seen{.asked = loop().now()};
    const auto search = co_await sender_.search(*wanted);
    broker = serving();
    if (!broker) co_return;  // another Broker tries
    seen.answered = loop().now();
    seen.answer =
        sender_.plan().end_search(*broker, *wanted, search, seen.asked.mono, seen.answered.mono);
    report(checks::sample_search, round, std::move(seen));
}

net::Task<void> BrokerProbe::query_samples(std::vector<SampleRequest> queries, Round& round) {
    co_await sender_.keep_samples_on_disk(queries);
    // Any success ends an error of the Broker itself, whichever server the query has reached.
    auto at_servers = failures();
    std::erase_if(at_servers, std::mem_fn(&cluster::FailedTries::is_error_of_broker));
    auto suspects = suspects_of(at_servers);
    auto seen = co_await sender_.send(
        std::move(queries), [this] { return serving() != nullptr; }, std::move(suspects));
    if (seen) report(checks::broker_samples, round, *std::move(seen));
}

net::Task<void> BrokerProbe::query_suspects(Round& round) {
    // Enough to clear the other servers of the largest query.
    constexpr auto most_queries = 2 * SamplePlan::most_per_query;
    for (std::size_t i = 0; i < most_queries; ++i) {
        const auto* broker = serving();
        if (!broker || (i > 0 && !awaits_confirmation(failures()))) break;
        auto query = next_suspect(*broker);
        // A missed sample rarely clears or confirms a suspect, so only the first query may use it.
        if (!query || (i > 0 && query->samples.front().was_missed)) break;
        std::vector queries{*std::move(query)};
        co_await query_samples(std::move(queries), round);
    }
}

std::optional<SampleRequest> BrokerProbe::next_suspect(const cluster::Broker& broker) {
    const auto now = loop().now().mono;
    const auto& plan = sender_.plan();
    const auto own = suspects_of(failures());
    auto suspects = own;
    if (plan.decides(broker) && own.empty()) suspects = plan.suspects();
    std::erase_if(tries_, [&](const auto& one) { return !suspects.contains(one.first); });

    // A Broker repeats its own failures at each look if it decides. It tries the suspect of another
    // Broker at three looks, because the fault may come and go. All else waits for a round.
    constexpr std::size_t first_tries = 3;
    const bool is_urgent =
        !own.empty() && (plan.decides(broker) || awaits_confirmation(failures()));
    const auto pause = is_urgent ? 0ms : interval_of(checks::broker_samples).interval;
    std::vector in_order(suspects.begin(), suspects.end());
    std::ranges::sort(in_order, {}, [&](const std::string& server) { return tries_[server].last; });
    for (const auto& server : in_order) {
        auto& tries = tries_[server];
        const bool is_new = own.empty() && tries.count < first_tries;
        if (!is_new && now - tries.last < pause) continue;
        tries.last = now;
        if (auto query = plan.query_through_broker(broker, server, tries.count++, suspects))
            return query;
    }
    return {};
}

}  // namespace druidwatch::probes::druid
