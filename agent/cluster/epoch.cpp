#include "cluster/epoch.hpp"

namespace druidwatch::cluster {

void Timeline::add(const Failure* failure, Instant asked, Instant ended) {
    is_late_ = !failure && ended.mono - asked.mono >= freeze_after;
    if (is_late_) freeze_ = Epoch(ended.mono);
    constexpr int most_busy_weight = 10;
    const bool is_busy = failure && failure->reason == Reason::exhausted;
    if (busy_weight_ == 0) busy_since_ = asked.mono;
    busy_weight_ = std::clamp(busy_weight_ + (is_busy ? 1 : -2), 0, most_busy_weight);
    if (!failure) {
        last_process_ = restart_;
        failing_since_.reset();
        was_accepted_ = false;
        return;
    }
    const auto reason = failure->reason;
    was_accepted_ = failure->was_accepted || (was_accepted_ && reason == Reason::timed_out);
    if (!failing_since_) failing_since_ = asked.mono;
    if (reason == Reason::refused) restart_ = Epoch(ended.mono);
    if (reason == Reason::timed_out || reason == Reason::unreachable) silence_ = Epoch(ended.mono);
    failures_.note(reason, ended);
}

}  // namespace druidwatch::cluster
