#include "probes/druid/samples/segment_pass.hpp"

#include <set>

namespace druidwatch::probes::druid {
namespace {

/// The newest part of `ahead` that has segments for the time `period`.
Interval newest_period(const std::vector<Interval>& ahead, milliseconds period) {
    for (const auto& one : ahead | std::views::reverse) {
        const auto length = std::chrono::ceil<milliseconds>(one.end - one.begin);
        if (period < length) return {one.end - period, ahead.back().end};
        period -= length;
    }
    return {ahead.front().begin, ahead.back().end};
}

bool is_same(const Sample& one, const Sample& other) {
    return one.data_source == other.data_source && one.is_same_segment(other);
}

}  // namespace

void SegmentPass::follow(const std::vector<std::string>& data_sources) {
    auto before = std::exchange(data_sources_, {});
    for (const auto& name : data_sources) data_sources_.emplace(name, std::move(before[name]));
    is_in_turn_ = is_in_turn_ && data_sources_.contains(current_);
}

bool SegmentPass::begin_turn(Monotonic now) {
    const auto is_due = [&](const auto& one) { return one.second.paused_until <= now; };
    auto next = std::find_if(data_sources_.upper_bound(current_), data_sources_.end(), is_due);
    if (next == data_sources_.end()) next = std::ranges::find_if(data_sources_, is_due);
    if (next == data_sources_.end()) return false;
    current_ = next->first;
    if (auto& progress = next->second; progress.ahead.empty()) {
        progress = {.is_small = progress.is_small};
        if (progress.is_small) progress.ahead = {all_time};
        if (progress.is_small)
            progress.period = std::chrono::ceil<milliseconds>(all_time.end - all_time.begin);
    }
    return true;
}

std::optional<std::string> SegmentPass::next_path(Monotonic now) {
    if (!waiting_.empty() || (!is_in_turn_ && !begin_turn(now))) return {};
    is_in_turn_ = true;
    asked_at_ = now;
    const auto& progress = data_sources_.at(current_);
    if (progress.ahead.empty()) return path_of_intervals(current_, all_time);
    return path_of_candidates(current_, std::array{newest_period(progress.ahead, progress.period)});
}

void SegmentPass::take(int status, std::string_view body) {
    if (!is_in_turn_) return;  // the data source has gone meanwhile
    if (auto& progress = data_sources_.at(current_); progress.ahead.empty()) {
        auto served = parse_intervals(status, body);
        if (!served) return take(served.error());
        progress.ahead = *std::move(served);
        is_in_turn_ = !progress.ahead.empty();
        if (!is_in_turn_) progress.paused_until = asked_at_ + shortest_pause;
    } else if (auto candidates = parse_candidates(status, body)) {
        take_candidates(*std::move(candidates));
    } else {
        take(candidates.error());
    }
}

void SegmentPass::take(const Failure& failure) {
    if (!std::exchange(is_in_turn_, false)) return;
    auto& progress = data_sources_.at(current_);
    if (std::exchange(progress.is_small, false)) progress.ahead.clear();
    if (failure.reason == Reason::too_large && progress.period > 1h) {
        progress.period /= 4;
        progress.may_period_grow = false;
    } else if (failure.reason != Reason::exhausted) {
        progress.paused_until = asked_at_ + 1h;  // the request may be what the Broker suffers from
    }
}

void SegmentPass::take_candidates(std::vector<Sample> candidates) {
    auto& progress = data_sources_.at(current_);
    const auto asked = newest_period(progress.ahead, progress.period);
    std::set<WallTime> chunks;
    for (const auto& one : candidates) chunks.insert(one.interval.end);
    // A chunk at the edge of a period is in two answers, so a period should have several chunks.
    const bool has_few = chunks.size() < 3 || candidates.size() < 2 * segments_per_step;
    if (has_few && progress.may_period_grow && asked.begin > progress.ahead.front().begin) {
        progress.period *= 4;
        return;
    }
    if (chunks.size() > 6 && candidates.size() > 32 * segments_per_step) progress.period /= 2;
    progress.may_period_grow = true;
    progress.segments += candidates.size();
    std::erase_if(progress.ahead, [&](const Interval& one) { return one.begin >= asked.begin; });
    if (progress.ahead.empty()) {
        progress.is_small = progress.segments <= 4 * segments_per_step;
        progress.paused_until = asked_at_ + shortest_pause;
    } else {
        progress.ahead.back().end = std::min(progress.ahead.back().end, asked.begin);
    }
    waiting_ = std::move(candidates);
    for (auto& one : waiting_) one.data_source = current_;
    is_in_turn_ = false;
}

std::vector<Sample> SegmentPass::next_segments() {
    std::vector<Sample> segments;
    for (; !waiting_.empty() && segments.size() < segments_per_step; waiting_.pop_back()) {
        const auto is_it = [&](const Damaged& one) {
            return is_same(one.segment, waiting_.back());
        };
        if (std::ranges::none_of(damaged_, is_it)) segments.push_back(std::move(waiting_.back()));
    }
    return segments;
}

void SegmentPass::note_doubt(const Sample& sample, Monotonic now) {
    if (now < next_doubt_at_) return;
    doubted_ = sample;
    next_doubt_at_ = now + 5min;  // a sick server must not get many more queries
}

std::optional<Sample> SegmentPass::next_to_examine(Monotonic now) {
    if (doubted_) return std::exchange(doubted_, {});
    const auto oldest = std::ranges::min_element(damaged_, {}, &Damaged::asked_at);
    if (oldest == damaged_.end() || now - oldest->asked_at < damaged_again_after) return {};
    oldest->asked_at = now;
    return oldest->segment;
}

void SegmentPass::note_result(const Sample& segment, bool is_damaged, Monotonic now) {
    std::erase_if(damaged_, [&](const Damaged& one) { return is_same(one.segment, segment); });
    if (is_damaged && damaged_.size() < most_damaged) damaged_.push_back({segment, now});
}

bool SegmentPass::is_only_damaged(const Sample& segment) const {
    return damaged_.size() == 1 && is_same(damaged_.front().segment, segment);
}

}  // namespace druidwatch::probes::druid
