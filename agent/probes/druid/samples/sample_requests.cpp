#include "probes/druid/samples/sample_requests.hpp"

#include <random>
#include <set>

#include <boost/json.hpp>
#include <fmt/ranges.h>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "base/parse_time.hpp"
#include "base/text.hpp"
#include "base/url.hpp"

namespace druidwatch::probes::druid {

namespace json = boost::json;

namespace {

std::string iso_8601(const Interval& interval) {
    return rfc3339(interval.begin) + '/' + rfc3339(interval.end);
}

/// Reads a time within `all_time`, which begins before 1970.
std::optional<WallTime> read_time(std::string_view text) {
    const auto time = parse_time(text);
    if (!time || *time < floor<milliseconds>(all_time.begin) ||
        *time > floor<milliseconds>(all_time.end))
        return {};
    return *time;
}

std::optional<Interval> read_interval(std::string_view text) {
    const auto parts = split_at_first(text, '/');
    if (!parts) return {};
    const auto begin = read_time(parts->before);
    const auto end = read_time(parts->after);
    if (!begin || !end || *end <= *begin) return {};
    return Interval{*begin, *end};
}

std::string path_of(std::string_view data_source) {
    return fmt::format("{}/{}", cluster::data_sources_request.path, url_encoded(data_source));
}

std::optional<Sample> read_candidate(json::object fields) {
    constexpr int bytes_of_tombstone = 1;
    const auto interval = read_interval(text_of(fields, "interval"));
    if (!interval || !fields["partitionNumber"].is_int64() || !fields["locations"].is_array() ||
        fields["size"] == bytes_of_tombstone)
        return {};
    Sample sample{.interval = *interval,
                  .version = text_of(fields, "version"),
                  .partition = fields["partitionNumber"].get_int64()};
    for (const auto& location : fields["locations"].get_array()) {
        if (location.is_object()) sample.servers.push_back(text_of(location.get_object(), "name"));
    }
    std::erase(sample.servers, "");
    sort_without_doubles(sample.servers);
    return sample;
}

/// Druid lists the partitions of one interval in a row.
void count_partitions(std::vector<Sample>& samples) {
    for (auto first = samples.begin(); first != samples.end();) {
        const auto last = std::find_if(first, samples.end(), [&](const Sample& one) {
            return one.interval != first->interval;
        });
        std::vector<std::string> servers;
        for (auto one = first; one != last; ++one)
            std::ranges::copy(one->servers, std::back_inserter(servers));
        sort_without_doubles(servers);
        const SharedList shared(std::move(servers));
        for (const auto count = last - first; first != last; ++first) {
            first->partitions = count;
            first->servers_of_partitions = shared;
        }
    }
}

/// Each answer has the name of its aggregator, also without a row. Druid compresses the answers of
/// data servers, so the letters must have no pattern.
std::string long_name() {
    constexpr std::string_view letters =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";
    // NOLINTNEXTLINE(bugprone-random-generator-seed): the name should be the same each time
    std::minstd_rand random;
    std::string name(4096, ' ');
    for (auto& letter : name) letter = letters[random() % letters.size()];
    return name;
}

json::object timeseries_of(const std::string& data_source, json::value intervals,
                           std::string_view name = "t") {
    // `count` would read no file.
    json::array aggregations;
    aggregations.push_back(
        json::object{{"type", "longMax"}, {"name", name}, {"fieldName", "__time"}});
    return {{"queryType", "timeseries"},
            {"dataSource", data_source},
            {"granularity", "all"},
            {"intervals", std::move(intervals)},
            {"aggregations", std::move(aggregations)}};
}

}  // namespace

bool Sample::has_left(const std::string& server, std::span<const Sample> present) const {
    const auto is_there = [&](const Sample& one) {
        return one.is_same_segment(*this) && std::ranges::binary_search(one.servers, server);
    };
    return is_there(*this) && std::ranges::none_of(present, is_there);
}

std::string Sample::name() const {
    return fmt::format("{} at {} (version {}, partition {})", data_source,
                       rfc3339(interval.end - 1ms), version, partition);
}

std::string path_of_intervals(std::string_view data_source, Interval within) {
    return fmt::format("{}?full&interval={}", path_of(data_source), iso_8601(within));
}

Result<std::vector<Interval>> parse_intervals(int status, std::string_view body) {
    if (status != 200) return std::unexpected(failure_of_status(status, body));
    const auto document = parse_json(body);
    if (!document.is_object()) return std::unexpected(unreadable(body));
    std::vector<Interval> intervals;
    for (const auto& field : document.get_object()) {
        if (const auto interval = read_interval(field.key())) intervals.push_back(*interval);
    }
    if (intervals.empty() && !document.get_object().empty())
        return std::unexpected(unreadable(body));
    return intervals;
}

std::string path_of_candidates(std::string_view data_source, std::span<const Interval> intervals) {
    return fmt::format("{}/candidates?intervals={}", path_of(data_source),
                       fmt::join(intervals | std::views::transform(iso_8601), ","));
}

Result<std::vector<Sample>> parse_candidates(int status, std::string_view body) {
    if (status != 200) return std::unexpected(failure_of_status(status, body));
    auto document = parse_json(body);
    if (!document.is_array()) return std::unexpected(unreadable(body));
    std::vector<Sample> samples;
    for (auto& item : document.get_array()) {
        auto sample =
            item.is_object() ? read_candidate(std::move(item.get_object())) : std::nullopt;
        if (sample) samples.push_back(*std::move(sample));
    }
    count_partitions(samples);
    return samples;
}

std::int64_t SampleRequest::tries_of(const Sample& sample) const {
    if (sample.servers.size() == 1) return 1;
    const auto length =
        std::min<WallTime::duration>(sample.interval.end - sample.interval.begin, sample_length);
    return std::min<std::int64_t>(tries_per_replica * std::ssize(sample.servers), length / 1ms);
}

std::int64_t SampleRequest::all_tries() const {
    std::int64_t sum = 0;
    for (const auto& sample : samples) sum += tries_of(sample);
    return sum;
}

json::object SampleRequest::named_segments() const {
    json::array segments;
    for (const auto& sample : samples) {
        for (auto i = tries_of(sample); i > 0; --i) {
            const auto begin = sample.interval.end - milliseconds(i);
            segments.push_back(json::object{{"itvl", iso_8601({begin, begin + 1ms})},
                                            {"ver", sample.version},
                                            {"part", sample.partition}});
        }
    }
    return {{"type", "segments"}, {"segments", std::move(segments)}};
}

json::array SampleRequest::plain_intervals() const {
    std::set<WallTime> ends;
    for (const auto& sample : samples) {
        // Each interval touches all partitions, so a few intervals reach each server often enough.
        const auto choices = sample.servers.size() == 1
                                 ? 1
                                 : tries_per_replica * std::ssize(sample.servers_of_partitions);
        const auto wanted =
            std::max<std::int64_t>(1, (choices + sample.partitions - 1) / sample.partitions);
        // Druid would join intervals without a gap between them.
        for (auto end = sample.interval.end;
             end > sample.interval.begin && sample.interval.end - end < wanted * 2ms; end -= 2ms)
            ends.insert(end);
    }
    json::array intervals;
    for (const auto end : ends) intervals.emplace_back(iso_8601({end - 1ms, end}));
    return intervals;
}

std::string SampleRequest::body() const {
    auto query = timeseries_of(samples.front().data_source, named_segments(),
                               purpose == Purpose::large_answer ? long_name() : "t");
    auto& context = query["context"].emplace_object();
    if (is_by_segment()) context["bySegment"] = true;
    if (is_by_segment() && all_tries() > 1) context["enableParallelMerge"] = false;
    return json::serialize(query);
}

std::string SampleRequest::plain_body(bool names_segments, int number) const {
    auto query =
        timeseries_of(samples.front().data_source, names_segments ? json::value(named_segments())
                                                                  : json::value(plain_intervals()));
    query["limit"] =
        number;  // it is part of the key in a cache (TimeseriesQueryQueryToolChest.java)
    return json::serialize(query);
}

cluster::SampleQuery SampleRequest::with_outcome(cluster::DataQuery outcome) const {
    cluster::SampleQuery query{outcome.outcome, std::move(outcome.error),
                               samples.front().data_source};
    query.obstacle = outcome.obstacle;
    if (samples.size() == 1 && (query.has_failed() || purpose == Purpose::read_segments))
        query.segment = samples.front().name();
    for (const auto& sample : samples)
        std::ranges::copy(sample.servers, std::back_inserter(query.servers));
    sort_without_doubles(query.servers);
    return query;
}

cluster::SampleQuery SampleRequest::parse(int status, std::string_view answer) const {
    using enum cluster::DataQuery::Outcome;
    auto query = with_outcome(cluster::parse_data_query(status, answer));
    const auto document = parse_json(answer);
    if (query.outcome == answered || query.outcome == no_segments) {
        const bool is_gone = is_by_segment() && std::ssize(document.get_array()) < all_tries();
        query.outcome = is_gone ? no_segments : answered;
    } else if (status == 403 && query.obstacle == cluster::DataQuery::Obstacle::rights) {
        query.error =
            "HTTP 403; they need READ on the DATASOURCE, and perhaps WRITE on QUERY_CONTEXT";
    } else if (query.has_failed()) {
        query.host = cluster::data_server_in(document);
    }
    return query;
}

cluster::SampleQuery SampleRequest::plain_result(cluster::DataQuery outcome,
                                                 std::string_view answer) const {
    using enum cluster::DataQuery::Outcome;
    auto query = with_outcome(std::move(outcome));
    if (query.outcome == no_segments) query.outcome = answered;  // with `skipEmptyBuckets`
    if (query.has_failed()) query.host = cluster::data_server_in(parse_json(answer));
    if (query.outcome != times_out) return query;
    for (const auto& sample : samples)
        std::ranges::copy(sample.servers_of_partitions, std::back_inserter(query.servers));
    sort_without_doubles(query.servers);
    return query;
}

}  // namespace druidwatch::probes::druid
