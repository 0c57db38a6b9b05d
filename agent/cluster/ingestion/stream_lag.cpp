#include "cluster/ingestion/stream_lag.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <utility>

namespace druidwatch::cluster {
namespace {

using std::chrono::round;

/// Rows come in bursts, so a trend compares samples that are so far apart.
constexpr milliseconds step_of_trend = 2min - same_offsets_within;

/// The offsets of a report are up to 30 s old, and the next report comes 15 s later.
constexpr milliseconds longest_forecast = 45s;

/// A task that fails leaves its rows to the next one. By default, a task reads for an hour.
constexpr milliseconds samples_last = 1h;

/// The error of a lag is at most the gap between two samples. So this keeps it below 20 % for a lag
/// of up to 15 minutes.
Monotonic::duration widest_gap(Monotonic::duration age) { return age <= 15min ? age / 5 : age / 2; }

std::int64_t position_of(const PartitionReport& report) {
    std::int64_t position = 0;
    std::from_chars(report.position.data(), report.position.data() + report.position.size(),
                    position);
    return position;
}

double ratio(Monotonic::duration part, Monotonic::duration whole) {
    return std::chrono::duration<double>(part) / whole;
}

}  // namespace

void StreamLag::take(const SupervisorReport& report, const Stream* stream, Instant answered) {
    const auto read_at = answered.mono - report.offsets_age.value_or(0ms);
    const bool is_stopped = !stream || stream->stop();
    if (std::exchange(is_stopped_, is_stopped) != is_stopped) trend_since_ = read_at;
    if (report.offsets_age &&
        (samples_.empty() || read_at > samples_.back().at + same_offsets_within)) {
        if (report.is_of_kinesis()) {
            take_delays(report, read_at);
        } else {
            take_offsets(report, stream, read_at);
        }
        thin_out();
        const auto& newest = samples_.back();
        const bool catches_up = growth(step_before(step_before(newest)), newest) < 0;
        falls_behind_ = stream && time_ > far_behind && !catches_up &&
                        (falls_behind_ || (!is_stopped && has_grown_for_minutes()));
    }
    is_current_ = !samples_.empty() && answered.mono - samples_.back().at < stopped_after;
}

/// A new partition was empty in all earlier samples.
void StreamLag::follow_partitions(const std::vector<PartitionReport>& reports) {
    if (std::ranges::equal(partitions_, reports, {}, &Partition::name, &PartitionReport::name))
        return;
    const auto before = std::exchange(partitions_, {});
    auto samples = samples_;
    for (auto& sample : samples) sample.ends.assign(reports.size(), 0);
    partitions_.reserve(reports.size());
    for (const auto& report : reports) {
        const auto old = std::ranges::lower_bound(before, report.name, is_before, &Partition::name);
        const bool is_known = old != before.end() && old->name == report.name;
        for (std::size_t i = 0; is_known && i < samples.size(); ++i) {
            samples[i].ends[partitions_.size()] =
                samples_[i].ends[static_cast<std::size_t>(old - before.begin())];
        }
        partitions_.push_back(is_known ? *old : Partition{report.name});
    }
    samples_ = std::move(samples);
}

void StreamLag::take_offsets(const SupervisorReport& report, const Stream* stream,
                             Monotonic read_at) {
    follow_partitions(report.partitions);
    Sample sample{read_at};
    sample.ends.reserve(partitions_.size());
    for (std::size_t i = 0; i < partitions_.size(); ++i) {
        const auto& told = report.partitions[i];
        auto& partition = partitions_[i];
        const auto position = position_of(told);
        const auto end = std::max<std::int64_t>(position + told.lag, 0);
        if (!samples_.empty() && end < samples_.back().ends[i]) {  // the topic was made again
            for (auto& old : samples_) old.ends[i] = 0;
            partition = {partition.name};
        }
        // Between two tasks, Druid may tell the position of the rows that are published already.
        if (position > partition.position || (told.has_task && position < partition.position))
            partition.unread = partition.position = position;
        if (stream && stream->is_idle(told.name)) partition.unread = end;
        sample.waiting += static_cast<double>(std::max<std::int64_t>(end - partition.unread, 0));
        sample.written += static_cast<double>(end);
        sample.ends.push_back(end);
    }
    samples_.push_back(std::move(sample));
    measure_time();
}

void StreamLag::take_delays(const SupervisorReport& report, Monotonic read_at) {
    constexpr milliseconds longest_retention = 365 * 24h;
    follow_partitions({});
    time_ = {};
    for (const auto& shard : report.partitions)
        time_ = std::max(time_, std::min(milliseconds(shard.lag), longest_retention));
    is_at_least_ = false;
    slope_ = 0;
    samples_.push_back({read_at, ratio(time_, 1ms), ratio(read_at.time_since_epoch(), 1ms)});
}

/// Assumes that the rows between two samples came at an even rate.
Monotonic StreamLag::arrival_of_unread(std::size_t partition) const {
    const auto unread = partitions_[partition].unread;
    const auto end_in = [&](const Sample& sample) { return sample.ends[partition]; };
    const auto after = std::ranges::upper_bound(samples_, unread, {}, end_in);
    if (after == samples_.end()) return samples_.back().at;
    if (after == samples_.begin()) return after->at;
    const auto& before = *std::prev(after);
    const auto share = static_cast<double>(unread + 1 - end_in(before)) /
                       static_cast<double>(end_in(*after) - end_in(before));
    return before.at + round<milliseconds>((after->at - before.at) * share);
}

void StreamLag::measure_time() {
    const auto read_at = samples_.back().at;
    const auto time_before = std::exchange(time_, 0ms);
    const bool was_at_least = std::exchange(is_at_least_, false);
    for (std::size_t i = 0; i < partitions_.size(); ++i) {
        time_ = std::max(time_, round<milliseconds>(read_at - arrival_of_unread(i)));
        is_at_least_ = is_at_least_ || partitions_[i].unread < samples_.front().ends[i];
    }
    slope_ = 0;
    if (samples_.size() < 2 || is_at_least_ || was_at_least) return;
    const auto passed = read_at - samples_[samples_.size() - 2].at;
    slope_ = std::min(ratio(time_ - time_before, passed), 1.0);
}

void StreamLag::thin_out() {
    const auto now = samples_.back().at;
    while (samples_.size() > 2 && now - samples_[1].at > std::max(samples_last, time_))
        samples_.erase(samples_.begin());
    for (auto at = samples_.begin(); samples_.end() - at > 2; ++at) {
        if (at[2].at - at->at <= widest_gap(now - at[2].at)) samples_.erase(std::next(at));
    }
}

const StreamLag::Sample& StreamLag::step_before(const Sample& sample) const {
    const auto* found = &sample;
    while (found != samples_.data() && sample.at - found->at < step_of_trend &&
           std::prev(found)->at >= trend_since_)
        --found;
    return *found;
}

double StreamLag::growth(const Sample& from, const Sample& to) {
    constexpr double least_share_of_written = 0.02;
    const auto change = to.waiting - from.waiting;
    return std::abs(change) > least_share_of_written * (to.written - from.written) ? change : 0;
}

/// A pause of the task, as in a roll-over, is shorter than three steps.
bool StreamLag::has_grown_for_minutes() const {
    const auto* to = &samples_.back();
    if (samples_.size() < 2 || growth(*std::prev(to), *to) < 0) return false;
    for (int step = 0; step < 3; ++step) {
        const auto& from = step_before(*to);
        if (to->at - from.at < step_of_trend || growth(from, *to) <= 0) return false;
        to = &from;
    }
    return true;
}

std::optional<milliseconds> StreamLag::time(Monotonic now) const {
    // In the first sample, the rows that wait may have any age.
    if (!is_current_ || (is_at_least_ && samples_.size() == 1)) return {};
    // A young lag may be a burst of rows that are read in a moment, so its forecast is shorter.
    const auto since =
        std::min<Monotonic::duration>({now - samples_.back().at, longest_forecast, time_ / 2});
    return std::max(time_ + round<milliseconds>(since * slope_), 0ms);
}

std::optional<std::int64_t> StreamLag::rows() const {
    if (partitions_.empty()) return {};
    return static_cast<std::int64_t>(std::min(samples_.back().waiting, 1e18));
}

bool StreamLag::grows() const { return growth(step_before(samples_.back()), samples_.back()) > 0; }

std::optional<milliseconds> StreamLag::gone_in() const {
    constexpr double most_steps = 100'000;
    const auto& to = samples_.back();
    const auto& from = step_before(to);
    const auto change = growth(from, to);
    if (change >= 0) return {};
    return round<milliseconds>(round<milliseconds>(to.at - from.at) *
                               std::min(to.waiting / -change, most_steps));
}

}  // namespace druidwatch::cluster
