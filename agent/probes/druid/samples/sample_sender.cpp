#include "probes/druid/samples/sample_sender.hpp"

namespace druidwatch::probes::druid {

using cluster::Observation;
using cluster::SampleRound;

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

net::Task<Passage> SampleSender::send_one(SampleRequest& query) {
    // A Broker waits 10 s for a connection, whatever the query's timeout is (NettyHttpClient.java).
    constexpr auto timeout = 12s;
    for (;;) {
        query.may_set_parallel_merge = may_set_parallel_merge_;
        const auto body = query.body();
        auto what = checks::broker_samples.request;
        what.native_query = body;
        auto went = co_await pass_gate(what, timeout);
        const bool is_forbidden = went && went->response && went->response->status == 403;
        if (!is_forbidden || !std::exchange(may_set_parallel_merge_, false)) co_return went;
    }
}

net::Task<std::optional<Observation<SampleRound>>> SampleSender::send(
    std::vector<SampleRequest> queries, std::function<bool()> answers) {
    using enum cluster::DataQuery::Outcome;
    const auto& loop = dependencies_.gates.loop();
    const auto began = loop.now();
    Observation<SampleRound> seen{.asked = began, .answered = began, .answer = SampleRound()};
    for (auto& query : queries) {
        auto went = co_await send_one(query);
        if (!went) co_return std::nullopt;
        may_have_lost_connections_ = !went->response;
        seen.asked = went->asked;
        seen.answered = went->answered;
        auto& results = seen.answer->queries;
        if (went->response) {
            results.push_back(query.parse(went->response->status, went->response->body));
            if (results.back().outcome == no_segments) dependencies_.samples->note_missing_sample();
            if (results.back().has_failed()) break;
            continue;
        }
        // While two queries hang, the gate reports the newer of them, and sends nothing.
        if (went->asked.mono >= began.mono) unanswered_ = std::move(query);
        const auto& failure = went->response.error();
        const bool hangs = failure.reason == Reason::timed_out;
        const bool is_own_fault =
            loop.may_have_missed(failure, seen.asked.mono, seen.answered.mono);
        if ((hangs || is_disconnect(failure.reason)) && !is_own_fault &&
            !unanswered_.samples.empty() && answers()) {
            results.push_back(
                unanswered_.with_outcome({hangs ? times_out : fails,
                                          hangs ? "no answer in time" : "the answer breaks off"}));
        } else {
            seen.answer = std::unexpected(failure);
        }
        break;
    }
    if (seen.answer && seen.answer->failed()) dependencies_.samples->note_failure();
    co_return seen;
}

net::Task<Result<net::HttpResponse>> SampleSender::get(std::string path) {
    auto what = checks::sample_search.request;
    what.path = path;
    auto went = co_await pass_gate(what, cluster::data_query_timeout);
    if (went) co_return std::move(went->response);
    co_return std::unexpected(
        Failure{.reason = Reason::exhausted, .answer = std::string(describe(went.error()))});
}

net::Task<void> SampleSender::keep_samples_on_disk(std::vector<SampleRequest>& queries) {
    if (plan().are_all_on_disk()) co_return;
    for (auto& query : queries) {
        std::vector<Interval> intervals;
        for (const auto& sample : query.samples) intervals.push_back(sample.interval);
        const auto response =
            co_await get(path_of_candidates(query.samples.front().data_source, intervals));
        const auto present = response ? parse_candidates(response->status, response->body)
                                      : std::unexpected(response.error());
        const auto has_moved = [&](const Sample& sample) {
            return !present || std::ranges::none_of(*present, [&](const Sample& one) {
                return one.is_same_segment(sample) && plan().is_on_disk(one);
            });
        };
        if (std::erase_if(query.samples, has_moved) > 0) plan().note_missing_sample();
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
    // The data sources that the file names come first.
    std::ranges::sort(in_order, {}, [&](const std::string& name) {
        return std::pair(std::ranges::count(dependencies_.data_sources, name) == 0,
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
