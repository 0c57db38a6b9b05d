#include "probes/druid/samples/sample_requests.hpp"

#include <boost/json.hpp>
#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <fmt/ranges.h>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"
#include "config/values.hpp"

namespace druidwatch::probes::druid {

namespace json = boost::json;

namespace {

std::string iso_8601(const Interval& interval) {
    return rfc3339(interval.begin) + '/' + rfc3339(interval.end);
}

std::optional<Interval> read_interval(std::string_view text) {
    const auto parts = split_at_first(text, '/');
    if (!parts) return {};
    const auto begin = config::parse_wall_time(parts->before);
    const auto end = config::parse_wall_time(parts->after);
    if (!begin || !end || *end <= *begin) return {};
    return Interval{*begin, *end};
}

std::string path_of(std::string_view data_source) {
    return fmt::format("{}/{}", cluster::data_sources_request.path,
                       boost::urls::encode(data_source, boost::urls::unreserved_chars));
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

}  // namespace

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

std::string SampleRequest::body() const {
    json::array segments;
    for (const auto& sample : samples) {
        for (auto i = tries_of(sample); i > 0; --i) {
            const auto begin = sample.interval.end - milliseconds(i);
            segments.push_back(json::object{{"itvl", iso_8601({begin, begin + 1ms})},
                                            {"ver", sample.version},
                                            {"part", sample.partition}});
        }
    }
    // `count` would read no file.
    json::array aggregations;
    aggregations.push_back(
        json::object{{"type", "longMax"}, {"name", "t"}, {"fieldName", "__time"}});
    json::object context;
    if (is_by_segment()) context["bySegment"] = true;
    if (is_by_segment() && all_tries() > 1) context["enableParallelMerge"] = false;
    return json::serialize(json::object{
        {"queryType", "timeseries"},
        {"dataSource", samples.front().data_source},
        {"granularity", "all"},
        {"intervals", json::object{{"type", "segments"}, {"segments", std::move(segments)}}},
        {"aggregations", std::move(aggregations)},
        {"context", std::move(context)}});
}

cluster::SampleQuery SampleRequest::with_outcome(cluster::DataQuery outcome) const {
    cluster::SampleQuery query{outcome.outcome, std::move(outcome.error),
                               samples.front().data_source};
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
    } else if (status == 403) {
        query.error =
            "HTTP 403; they need READ on the DATASOURCE, and perhaps WRITE on QUERY_CONTEXT";
    } else if (query.has_failed() && document.is_object()) {
        // In an error of its own, a process names its host without a port. The URL in the text of
        // such a timeout is that of the next server, which may be healthy.
        const auto host = text_of(document.get_object(), "host");
        if (parse_endpoint(host)) query.host = host;
    }
    return query;
}

}  // namespace druidwatch::probes::druid
