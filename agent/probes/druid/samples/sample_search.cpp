#include "probes/druid/samples/sample_search.hpp"

namespace druidwatch::probes::druid {
namespace {

/// With two samples of a data source, one corrupt segment does not make its server look sick, and a
/// failure can be told from that of the other replica.
constexpr int samples_wanted = 2;
constexpr int samples_kept = 3;
constexpr std::size_t most_per_server = samples_kept * sources_wanted;
/// A broadcast segment is on each Historical, and a query reaches only some of them.
constexpr std::size_t most_replicas = 8;

WallTime::duration length_of(const std::vector<Interval>& intervals) {
    WallTime::duration sum{};
    for (const auto& one : intervals)
        sum += std::min<WallTime::duration>(one.end - one.begin, 24h * 365 * 100 - sum);
    return sum;
}

/// 0, 1/2, 1/4, 3/4, 1/8, ...: any number of these are spread evenly.
double spread_fraction(std::size_t index) {
    double fraction = 0;
    for (double digit = 0.5; index > 0; index /= 2, digit /= 2)
        fraction += digit * static_cast<double>(index % 2);
    return fraction;
}

/// The first moment is the end of the newest data. Each lies just before a full hour if it can:
/// with rollup, all rows of a segment may have the time at which an hour begins.
Interval moment_in(const std::vector<Interval>& served, std::size_t index) {
    auto back = std::chrono::round<milliseconds>(spread_fraction(index) * length_of(served));
    auto interval = served.rbegin();
    for (; back >= interval->end - interval->begin && std::next(interval) != served.rend();
         ++interval)
        back -= std::chrono::round<milliseconds>(interval->end - interval->begin);
    const auto time = interval->end - back;
    const bool is_short = interval->end - interval->begin < 4h;
    const auto end = std::min<WallTime>(is_short ? std::chrono::ceil<std::chrono::minutes>(time)
                                                 : std::chrono::ceil<std::chrono::hours>(time),
                                        interval->end);
    return {end - sample_length, end};
}

}  // namespace

SampleSearch::SampleSearch(WantedSamples wanted, std::vector<std::string> data_sources,
                           WallTime now)
    : wanted_(std::move(wanted)), data_sources_(std::move(data_sources)) {
    const WallTime end = std::chrono::floor<std::chrono::hours>(now) + 1h;
    // The Broker goes over all segments of a period. So most searches should end before the last.
    periods_.push_back({end - 24h, end});
    periods_.push_back({end - 60 * 24h, periods_.back().begin});
    periods_.push_back({all_time.begin, periods_.back().begin});
    periods_.push_back({end, all_time.end});
}

std::optional<std::string> SampleSearch::next_path() const {
    if (requests_ >= most_requests || steps_done_ >= periods_.size() * data_sources_.size())
        return {};
    if (!step_.served.empty()) {
        std::vector<Interval> moments;
        moments.reserve(step_.moments_next);
        for (std::size_t i = 0; i < step_.moments_next; ++i)
            moments.push_back(moment_in(step_.served, step_.moments_asked + i));
        return path_of_candidates(data_source(), moments);
    }
    return path_of_intervals(data_source(), periods_[steps_done_ / data_sources_.size()]);
}

void SampleSearch::take(int status, std::string_view body) {
    ++requests_;
    if (step_.served.empty()) {
        auto served = parse_intervals(status, body);
        if (!served) return take(served.error());
        step_.served = *std::move(served);
        if (step_.served.empty()) end_step();
    } else if (auto candidates = parse_candidates(status, body)) {
        take_candidates(*std::move(candidates));
    } else {
        take(candidates.error());
    }
}

void SampleSearch::take(const Failure& failure) {
    if (error_.empty()) error_ = failure.answer;
    end_step();
}

void SampleSearch::take_candidates(std::vector<Sample> candidates) {
    constexpr std::size_t segments_per_answer = 500;  // about 250 kB
    constexpr std::size_t most_moments = 32;
    const auto segments = std::max(candidates.size(), step_.moments_next);
    step_.segments_without_gain += segments;
    // A segment of a task is handed off soon, so the newest one lasts longest.
    for (auto& sample : candidates | std::views::reverse) {
        sample.data_source = data_source();
        if (sample.servers.size() <= most_replicas && add(sample)) step_.segments_without_gain = 0;
    }
    step_.moments_asked += step_.moments_next;
    step_.moments_next =
        std::clamp<std::size_t>(step_.moments_next * segments_per_answer / segments, 1,
                                std::min(most_moments, 7 * step_.moments_asked));
    // If one of 100 Historicals has none of 800 segments, it is in another tier.
    const bool is_in_vain =
        step_.segments_without_gain > 8 * std::max(wanted_.historicals.size(), samples_.size());
    const bool has_asked_each_hour = std::cmp_greater_equal(
        step_.moments_asked, std::max<std::int64_t>(16, length_of(step_.served) / 1h));
    if (is_in_vain || has_asked_each_hour || is_step_done()) end_step();
}

bool SampleSearch::add(const Sample& sample) {
    sampled_sources_.insert(sample.data_source);
    bool is_gain = false;
    for (const auto& server : sample.servers) {
        auto& its = samples_[server];
        if (its.size() >= most_per_server || std::ranges::count(its, sample) > 0) continue;
        const auto of_source = std::ranges::count(its, sample.data_source, &Sample::data_source);
        const bool has_other_replicas = std::ranges::none_of(its, [&](const Sample& one) {
            return one.data_source == sample.data_source && one.servers == sample.servers;
        });
        if (of_source < (has_other_replicas ? samples_kept : samples_wanted)) its.push_back(sample);
        is_gain |= of_source < samples_wanted;
    }
    return is_gain;
}

bool SampleSearch::is_step_done() const {
    return !wanted_.historicals.empty() &&
           std::ranges::all_of(wanted_.historicals, [&](const std::string& server) {
               const auto its = samples_.find(server);
               return its != samples_.end() &&
                      (sampled_sources_.size() > sources_wanted ||
                       std::ranges::count(its->second, data_source(), &Sample::data_source) >=
                           samples_wanted);
           });
}

bool SampleSearch::is_step_needed() const {
    const auto lacks_sample = [&](const std::string& server) { return !samples_.contains(server); };
    const bool is_newest_period = steps_done_ < data_sources_.size();
    return wanted_.historicals.empty() || std::ranges::any_of(wanted_.historicals, lacks_sample) ||
           (is_newest_period && std::ranges::any_of(wanted_.tasks, lacks_sample)) ||
           (sampled_sources_.size() < sources_wanted && !sampled_sources_.contains(data_source()));
}

void SampleSearch::end_step() {
    step_ = {};
    ++steps_done_;
    while (steps_done_ < periods_.size() * data_sources_.size() && !is_step_needed()) ++steps_done_;
}

}  // namespace druidwatch::probes::druid
