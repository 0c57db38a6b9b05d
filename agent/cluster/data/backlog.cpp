#include "cluster/data/backlog.hpp"

#include <algorithm>

namespace druidwatch::cluster {

namespace {

constexpr milliseconds counts_kept_for = 10min;

/// One slow run of the duties looks like a stall, so a first proof ends before any alert fires. A
/// stall that has lasted must outlast the next batch job.
Monotonic::duration life_of_proof(Monotonic::duration stalled_for) {
    return 5min + std::min<Monotonic::duration>(stalled_for, 1h);
}

}  // namespace

void Backlog::update(double waiting, Monotonic now, milliseconds patience, Loading loading) {
    if (waiting == 0) {
        *this = {};
        return;
    }
    const bool is_new = is_empty() && patience > 0s;
    if (is_empty() || changes_.back().waiting != waiting) changes_.push_back({now, waiting});
    changes_.erase(changes_.begin(), valid_at(now - counts_kept_for));
    if (is_new || waiting < oldest_work_) {
        oldest_work_ = waiting;
        suspect_since_.reset();
        stalled_since_.reset();
        proved_until_ = {};
        return;
    }
    if (!is_stalled() || loading.pace == Loading::Pace::none) oldest_work_ = lowest({}, now);
    suspect_since_ = suspect_since_.value_or(now);
    if (now - *suspect_since_ < patience) return;

    const auto is_more_than_new = [&](double per_run) {
        return loading.pace != Loading::Pace::busy &&
               lowest(now - patience, now) > runs_to_load * per_run;
    };
    const bool stands_still = now - changes_.back().at >= patience;
    const bool is_nothing_new = loading.pace == Loading::Pace::none && waiting == oldest_work_;
    const auto since = stalled_since_.value_or(now);
    const bool is_proved =
        patience == 0s || is_nothing_new || (stands_still && is_more_than_new(loading.new_per_run));
    if (is_proved) proved_until_ = now + life_of_proof(now - since);
    shows_stall_ =
        is_proved || is_more_than_new(std::max(loading.new_per_run, largest_turnover({})));
    stalled_since_ = shows_stall_ || now < proved_until_ ? std::optional(since) : std::nullopt;
}

std::vector<Backlog::Change>::const_iterator Backlog::valid_at(Monotonic time) const {
    const auto next = std::ranges::upper_bound(changes_, time, {}, &Change::at);
    return next == changes_.begin() ? next : std::prev(next);
}

double Backlog::lowest(Monotonic from, Monotonic to) const {
    if (is_empty()) return 0;
    return std::ranges::min_element(valid_at(from), std::next(valid_at(to)), {}, &Change::waiting)
        ->waiting;
}

double Backlog::largest_turnover(Monotonic from) const {
    double largest = 0;
    for (auto peak = valid_at(from); peak != changes_.end(); ++peak) {
        const auto base =
            std::max(lowest(from, std::max(from, peak->at)), lowest(peak->at, Monotonic::max()));
        largest = std::max(largest, peak->waiting - base);
    }
    return largest;
}

}  // namespace druidwatch::cluster
