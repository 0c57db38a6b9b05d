#include "probes/druid/samples/sample_sender.hpp"

namespace druidwatch::probes::druid {

using cluster::Observation;
using cluster::SampleRound;

bool is_round_due(std::size_t round, std::optional<std::size_t> last,
                  const CopyOnWrite<cluster::QueryTimes>& times) {
    const bool is_slow = times && (times->was_last_slow() || cluster::QueryTimes::is_far_above(
                                                                 times->median(), times->usual()));
    return !last || round >= *last + (is_slow ? 1 : 2);
}

SamplePlan& SampleSender::plan() const {
    auto& plan = *dependencies_.samples;
    plan.follow(dependencies_.view(), dependencies_.gates.loop().now(),
                plan.has_searched() ? 2 * first_tick() : first_tick() / 2);
    return plan;
}

net::Task<Passage> SampleSender::pass_gate(cluster::CheckRequest what, milliseconds timeout) {
    return gate_.send(dependencies_.caller, what,
                      {.timeout = timeout, .new_connection = may_have_lost_connections_});
}

std::string SampleSender::plain_body_of(const SampleRequest& query) const {
    // A query for intervals also reaches the other partitions of its time chunks.
    const bool names_segments =
        !plan().are_all_on_disk() || check_.request.cost == cluster::Cost::further_query;
    return query.plain_body(names_segments,
                            plan().next_number(dependencies_.gates.loop().now().wall));
}

net::Task<Passage> SampleSender::send_in(Form form, SampleRequest& query) {
    // A Broker waits 10 s for a connection, whatever the query's timeout is (NettyHttpClient.java).
    constexpr auto timeout = 12s;
    auto what = check_.request;
    what.is_plain = form == Form::plain;
    for (;;) {
        query.may_set_parallel_merge = may_set_parallel_merge_;
        const auto body = what.is_plain ? plain_body_of(query) : query.body();
        what.native_query = body;
        auto went = co_await pass_gate(what, timeout);
        const bool is_forbidden = went && went->response && went->response->status == 403;
        if (!is_forbidden || what.is_plain || !std::exchange(may_set_parallel_merge_, false))
            co_return went;
    }
}

net::Task<std::optional<SentQuery>> SampleSender::send_one(SampleRequest& query) {
    bool names_server = false;
    const auto try_in = [&](Form form) -> net::Task<std::optional<Reply<SentQuery>>> {
        auto went = co_await send_in(form, query);
        if (!went) co_return std::nullopt;
        auto reply = reply_to_query(form, *std::move(went));
        const auto& response = reply.result.went.response;
        if (form == Form::special && reply.kind == ReplyKind::unexplained && response)
            names_server = !query.parse(response->status, response->body).host.empty();
        // The plain query reaches more servers, so it may fail at another sick server first.
        reply.is_more_exact = !names_server || reply.result.result.is_refused();
        co_return reply;
    };
    co_return co_await special_.ask<SentQuery>(check_, query.samples.front().data_source, try_in);
}

cluster::SampleQuery SampleSender::take_response(const SampleRequest& query,
                                                 const SentQuery& sent) {
    const auto& response = *sent.went.response;
    auto result = sent.form == Form::plain ? query.plain_result(sent.result, response.body)
                                           : query.parse(response.status, response.body);
    refused_.note(result.data_source, {result.outcome, result.error, result.obstacle},
                  sent.went.answered.mono);
    const bool is_new_refusal =
        result.is_refused() && last_refused_.insert_or_assign(result.data_source, query).second;
    if (is_new_refusal) plan().note_outdated();
    if (result.outcome == cluster::DataQuery::Outcome::no_segments) {
        for (const auto& sample : query.samples) plan().note_missed(sample);
    }
    if (result.outcome == cluster::DataQuery::Outcome::fails && query.samples.size() == 1 &&
        query.purpose == SampleRequest::Purpose::reach_servers)
        plan().pass().note_doubt(query.samples.front(), sent.went.answered.mono);
    return result;
}

void SampleSender::add_refusals(SampleRound& round) {
    const auto& refusals = refused_.all(dependencies_.gates.loop().now().mono);
    std::erase_if(last_refused_, [&](const auto& one) { return !refusals.contains(one.first); });
    for (const auto& [data_source, refusal] : refusals) {
        if (std::ranges::count(round.queries, data_source, &cluster::SampleQuery::data_source) == 0)
            round.queries.insert(round.queries.begin(),
                                 last_refused_.at(data_source).with_outcome(refusal.result));
    }
}

std::vector<SampleRequest> SampleSender::refused_queries_to_repeat() {
    std::vector<SampleRequest> queries;
    for (const auto& [data_source, query] : last_refused_) {
        if (!refused_.pausing(data_source, dependencies_.gates.loop().now().mono))
            queries.push_back(query);
    }
    return queries;
}

net::Task<std::optional<Observation<SampleRound>>> SampleSender::send(
    std::vector<SampleRequest> queries, std::function<bool()> answers,
    std::set<std::string> suspects) {
    using enum cluster::DataQuery::Outcome;
    const auto& loop = dependencies_.gates.loop();
    const auto began = loop.now();
    Observation<SampleRound> seen{.asked = began, .answered = began, .answer = SampleRound()};
    for (auto& query : queries) {
        if (refused_.pausing(query.samples.front().data_source, loop.now().mono)) continue;
        const auto sent = co_await send_one(query);
        if (!sent) co_return std::nullopt;
        const auto& went = sent->went;
        may_have_lost_connections_ = !went.response;
        seen.asked = went.asked;
        seen.answered = went.answered;
        auto& results = seen.answer->queries;
        if (went.response) {
            results.push_back(take_response(query, *sent));
            if (results.back().has_failed()) break;
            if (results.back().outcome == answered)
                co_await leave_out_missed(suspects, query, results.back());
            continue;
        }
        const auto& failure = went.response.error();
        const bool hangs = failure.reason == Reason::timed_out;
        // While two queries hang, the gate reports the newer of them, and sends nothing.
        if (went.asked.mono >= began.mono) {
            const cluster::DataQuery outcome{hangs ? times_out : fails,
                                             hangs ? "no answer in time" : "the answer breaks off"};
            unanswered_ = sent->form == Form::plain ? query.plain_result(outcome, {})
                                                    : query.with_outcome(outcome);
            unanswered_since_ = went.asked.mono;
        }
        // Further queries share their places in the gate, so the query may be of another check.
        const bool is_known = unanswered_ && (check_.request.cost != cluster::Cost::further_query ||
                                              unanswered_since_ == went.asked.mono);
        const bool is_own_fault =
            loop.may_have_missed(failure, seen.asked.mono, seen.answered.mono);
        if ((hangs || is_disconnect(failure.reason)) && !is_own_fault && is_known && answers()) {
            results.push_back(*unanswered_);
        } else {
            seen.answer = std::unexpected(failure);
        }
        break;
    }
    if (seen.answer) add_refusals(*seen.answer);
    if (seen.answer && seen.answer->failed()) dependencies_.samples->note_change();
    co_return seen;
}

net::Task<Result<net::HttpResponse>> SampleSender::get(std::string path) {
    auto what = checks::sample_search.request;
    what.path = path;
    what.cost = check_.request.cost;
    auto went = co_await pass_gate(what, cluster::data_query_timeout);
    if (went) co_return std::move(went->response);
    co_return std::unexpected(
        Failure{.reason = Reason::exhausted, .answer = std::string(describe(went.error()))});
}

net::Task<Result<std::vector<Sample>>> SampleSender::locate(const SampleRequest& query) {
    std::vector<Interval> intervals;
    for (const auto& sample : query.samples) intervals.push_back(sample.interval);
    const auto response =
        co_await get(path_of_candidates(query.samples.front().data_source, intervals));
    if (!response) co_return std::unexpected(response.error());
    co_return parse_candidates(response->status, response->body);
}

/// A success clears the suspects among its servers. But if the Coordinator has moved the sample
/// since the search, the query has not reached the suspect, whose other segments still fail.
net::Task<void> SampleSender::leave_out_missed(const std::set<std::string>& suspects,
                                               const SampleRequest& query,
                                               cluster::SampleQuery& success) {
    // No query of a user reaches a server that has left, so any success may clear that server.
    const auto is_in_doubt = [&](const std::string& server) {
        return suspects.contains(server) && plan().has_data(server);
    };
    if (std::ranges::none_of(success.servers, is_in_doubt)) co_return;
    const auto present = co_await locate(query);
    if (!present) co_return;
    for (const auto& sample : query.samples) {
        const auto was_missed = [&](const std::string& server) {
            return is_in_doubt(server) && sample.has_left(server, *present);
        };
        if (std::erase_if(success.servers, was_missed) > 0) plan().note_missed(sample);
    }
}

net::Task<void> SampleSender::keep_samples_on_disk(std::vector<SampleRequest>& queries) {
    if (plan().are_all_on_disk()) co_return;
    for (auto& query : queries) {
        const auto present = co_await locate(query);
        const auto has_moved = [&](const Sample& sample) {
            return !present || std::ranges::none_of(*present, [&](const Sample& one) {
                return one.is_same_segment(sample) && plan().is_on_disk(one);
            });
        };
        if (std::erase_if(query.samples, has_moved) > 0) plan().note_outdated();
    }
    std::erase_if(queries, [](const SampleRequest& query) { return query.samples.empty(); });
}

net::Task<SampleSearch> SampleSender::search(WantedSamples wanted) {
    const auto& loop = dependencies_.gates.loop();
    const auto deadline = loop.in(dependencies_.caller.is_command ? 2s : 30s);
    const auto list = co_await get(std::string(cluster::data_sources_request.path));
    const auto names =
        list ? cluster::parse_names(list->status, list->body) : std::unexpected(list.error());
    auto in_order = names.value_or(std::vector<std::string>());
    // The data sources that the file names come first, and those that the Broker refuses come last.
    std::ranges::sort(in_order, {}, [&](const std::string& name) {
        return std::tuple(last_refused_.contains(name),
                          std::ranges::count(dependencies_.data_sources, name) == 0,
                          std::string_view(name));
    });

    SampleSearch search(std::move(wanted), std::move(in_order), loop.now().wall);
    if (!names) search.take(names.error());
    for (auto path = search.next_path(); path && loop.now().mono < deadline;
         path = search.next_path()) {
        const auto response = co_await get(*path);
        if (response) {
            search.take(response->status, response->body);
        } else {
            search.take(response.error());
            if (response.error().reason != Reason::too_large) break;
        }
    }
    co_return search;
}

}  // namespace druidwatch::probes::druid
