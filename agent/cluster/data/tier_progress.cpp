#include "cluster/data/tier_progress.hpp"

#include <algorithm>
#include <utility>

#include "cluster/data/backlog.hpp"

namespace druidwatch::cluster {

void TierProgress::update(std::int64_t missing, Monotonic now, milliseconds patience) {
    const auto before = std::exchange(last_, missing);
    if (before == 0) lowest_ = missing;
    largest_fall_ = std::max(largest_fall_, before - missing);

    bool is_progress = missing < lowest_;
    lowest_ = std::min(lowest_, missing);
    const bool is_much_new_work = missing - before > Backlog::runs_to_load * largest_fall_;
    if (missing > descent_.peak || is_much_new_work) {
        descent_ = {.peak = missing, .low = missing};
    } else if (missing < descent_.low) {
        descent_.low = missing;
        is_progress |= ++descent_.falls > Backlog::runs_to_load;
    }

    if (is_progress) fell_at_ = now;
    if (fell_at_ <= now - patience) fell_at_.reset();
}

}  // namespace druidwatch::cluster
