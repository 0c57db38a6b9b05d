#include "cluster/queries/query_times.hpp"

#include <algorithm>

namespace druidwatch::cluster {

void QueryTimes::add(milliseconds time, Monotonic now) {
    last_added_at_ = now;
    // It falls faster than it rises, because the first queries of a JVM are slow.
    if (recent_.empty()) usual_ = time;
    if (!is_far_above(time, usual_)) usual_ += (time - usual_) / (time < usual_ ? 2 : 16);
    if (is_full()) recent_.erase(recent_.begin());
    recent_.push_back(time);
}

QueryTimes::Times QueryTimes::sorted() const {
    auto times = recent_;
    std::ranges::sort(times);
    return times;
}

milliseconds QueryTimes::median() const { return sorted()[(recent_.size() - 1) / 2]; }

milliseconds QueryTimes::at_least() const { return sorted()[is_full() ? 1 : 0]; }

milliseconds QueryTimes::at_most() const { return sorted()[recent_.size() - (is_full() ? 2 : 1)]; }

}  // namespace druidwatch::cluster
