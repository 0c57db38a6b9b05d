// The queries through a Broker that find what small samples hide: lost large answers, and damaged
// segments.

#include "probes/druid/broker_probe.hpp"

namespace druidwatch::probes::druid {
namespace {

/// With two replicas, a query misses one of them in 1 of 16 passes.
constexpr int tries_in_pass = 2;
constexpr int tries_of_examination = 8;

SampleRequest query_of_segments(std::vector<Sample> segments, int tries_per_replica) {
    return {.samples = std::move(segments),
            .tries_per_replica = tries_per_replica,
            .purpose = SampleRequest::Purpose::read_segments};
}

bool has_outcome(const std::optional<cluster::Observation<cluster::SampleRound>>& seen,
                 cluster::SampleQuery::Outcome outcome) {
    return seen && seen->answer && !seen->answer->queries.empty() &&
           seen->answer->queries.back().outcome == outcome;
}

}  // namespace

net::Task<void> BrokerProbe::ask_large_samples(Round& round) {
    constexpr milliseconds after_failure_of_large = 20s;
    const auto* broker = serving();
    // While small queries fail, large ones would show nothing more.
    if (!broker || !broker->query_times || !failures().empty()) co_return;
    const auto& plan = sender_.plan();
    auto suspects = suspects_of(failed_large_samples(dependencies().view(), *broker));
    auto queries = plan.large_queries(*broker, number_of_round(checks::large_samples));
    if (!suspects.empty()) {
        const auto turn = large_tries_++;
        const auto& server =
            *std::next(suspects.begin(), static_cast<std::ptrdiff_t>(turn % suspects.size()));
        if (auto query = plan.query_through_broker(*broker, server, turn, suspects)) {
            query->purpose = SampleRequest::Purpose::large_answer;
            queries = {*std::move(query)};
        }
    }
    co_await large_sender_.keep_samples_on_disk(queries);
    auto seen = co_await large_sender_.send(
        std::move(queries), [this] { return serving() != nullptr; }, std::move(suspects));
    if (seen) report(checks::large_samples, round, *std::move(seen));
    broker = serving();
    if (!broker) co_return;
    const auto failed = failed_large_samples(dependencies().view(), *broker);
    if (awaits_confirmation(failed) || (!failed.empty() && plan.decides(*broker)))
        large_samples_->ask_again_within(after_failure_of_large);
}

net::Task<void> BrokerProbe::take_step_of_pass(Round& round) {
    constexpr int most_requests = 6;
    if (!serving() || !serving()->query_times || !sender_.plan().does_pass_use(*serving()))
        co_return;
    auto& pass = sender_.plan().pass();
    if (auto segment = pass.next_to_examine(loop().now().mono))
        co_await examine(*std::move(segment), round);
    for (int i = 0; i < most_requests; ++i) {
        const auto path = pass.next_path(loop().now().mono);
        if (!path) break;
        const auto response = co_await pass_sender_.get(*path);
        if (!response) co_return pass.take(response.error());
        pass.take(response->status, response->body);
    }
    const auto* broker = serving();
    if (!broker) co_return;
    auto segments = pass.next_segments();
    std::erase_if(segments,
                  [&](const Sample& one) { return !sender_.plan().may_pass_query(*broker, one); });
    auto seen = co_await query_in_pass(query_of_segments(segments, tries_in_pass));
    if (has_outcome(seen, cluster::SampleQuery::Outcome::fails)) {
        auto failing = co_await find_failing(std::move(segments));
        co_await examine(std::move(failing), round);
    } else if (seen) {
        report(checks::segment_queries, round, *std::move(seen));
    }
}

net::Task<std::optional<BrokerProbe::SeenSamples>> BrokerProbe::query_in_pass(SampleRequest query) {
    if (query.samples.empty()) co_return std::nullopt;
    std::vector queries{std::move(query)};
    co_await pass_sender_.keep_samples_on_disk(queries);
    if (queries.empty()) co_return std::nullopt;
    co_return co_await pass_sender_.send(std::move(queries),
                                         [this] { return serving() != nullptr; });
}

net::Task<Sample> BrokerProbe::find_failing(std::vector<Sample> segments) {
    while (segments.size() > 1) {
        const auto middle = segments.begin() + std::ssize(segments) / 2;
        auto query = query_of_segments({segments.begin(), middle}, 2 * tries_in_pass);
        const auto seen = co_await query_in_pass(std::move(query));
        if (has_outcome(seen, cluster::SampleQuery::Outcome::fails)) {
            segments.erase(middle, segments.end());
        } else {
            segments.erase(segments.begin(), middle);
        }
    }
    co_return segments.front();
}

net::Task<void> BrokerProbe::examine(Sample segment, Round& round) {
    using enum cluster::SampleQuery::Outcome;
    auto query = query_of_segments({segment}, tries_of_examination);
    const auto present = co_await pass_sender_.locate(query);
    if (!present) co_return;
    const auto same = std::ranges::find_if(
        *present, [&](const Sample& one) { return one.is_same_segment(segment); });
    std::optional<SeenSamples> seen;
    if (same == present->end()) {
        seen = {.asked = loop().now(),
                .answered = loop().now(),
                .answer = cluster::SampleRound{{query.with_outcome({no_segments})}}};
    } else {
        segment.servers = query.samples.front().servers = same->servers;
        if (serving() && !segment.servers.empty() && sender_.plan().may_query(*serving(), segment))
            seen = co_await query_in_pass(std::move(query));
    }
    const bool is_damaged = has_outcome(seen, fails);
    if (!is_damaged && !has_outcome(seen, answered) && !has_outcome(seen, no_segments)) co_return;
    if (is_damaged) {
        if (!serving()) co_return;
        const auto& host = seen->answer->queries.back().host;
        auto other = sender_.plan().query_beside(*serving(), segment,
                                                 host.empty() ? segment.servers.front() : host);
        if (!other) co_return;
        const auto of_other = co_await query_in_pass(*std::move(other));
        if (!has_outcome(of_other, answered)) co_return;
    }
    sender_.plan().pass().note_result(segment, is_damaged, loop().now().mono);
    report(checks::segment_queries, round, *std::move(seen));
}

}  // namespace druidwatch::probes::druid
