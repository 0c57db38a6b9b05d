#include "cluster/zookeeper/member_trends.hpp"

namespace druidwatch::cluster {

namespace {

/// The mean latency of the requests between two answers; nullopt if the counters are not told, did
/// not grow or started again.
std::optional<double> mean_latency_between(const ServerState& before, const ServerState& after) {
    if (!before.latency_sum || !before.latency_count || !after.latency_sum ||
        !after.latency_count) {
        return {};
    }
    const auto sum = *after.latency_sum - *before.latency_sum;
    const auto count = *after.latency_count - *before.latency_count;
    if (count <= 0 || sum < 0) return {};
    return sum / count;
}

}  // namespace

void QueueProgress::add(const QueueCounters& counters, Monotonic now) {
    const bool is_comparable =
        counters.queued && counters.taken && at_last_move_.queued && at_last_move_.taken;
    if (is_comparable && counters.taken == at_last_move_.taken) {
        // A single request may have come a moment ago.
        if (*counters.queued - *at_last_move_.queued >= 2) stalled_for_ = now - moved_at_;
        return;
    }
    has_moved_ = is_comparable;
    at_last_move_ = counters;
    moved_at_ = now;
    stalled_for_ = {};
}

void MemberTrends::add(const ServerState& state, const ServerState* before,
                       milliseconds max_latency, Monotonic now) {
    const bool has_restarted = before && state.latency_count < before->latency_count;
    if (has_restarted || (before && before->mode != state.mode))
        *this = {.last_queued = last_queued, .restarted_at = restarted_at};
    if (const auto queued = state.log_queue.queued;
        queued && queued < std::exchange(last_queued, queued))
        restarted_at = now;
    log.add(state.log_queue, now);
    requests.add(state.request_queue, now);
    if (!before) return;
    mean_latency = mean_latency_between(*before, state);
    if (mean_latency)
        slow_intervals =
            *mean_latency > static_cast<double>(max_latency.count()) ? slow_intervals + 1 : 0;
    if (before->digest_mismatches && state.digest_mismatches > before->digest_mismatches)
        digest_differed_at = now;
}

}  // namespace druidwatch::cluster
