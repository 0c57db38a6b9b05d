#include "analysis/rates/thresholds.hpp"

#include <algorithm>
#include <cmath>

#include "analysis/rates/failure_causes.hpp"

namespace druidwatch::analysis {

namespace {

using cluster::Intermittence;
using cluster::OutcomeWindow;

/// A short span shows a heavy fault soon. A long span has enough requests for a light fault.
constexpr milliseconds spans[] = {5s, 10s, 20s, 45s, 70s, 90s, 2min, 3min, OutcomeWindow::length};

/// A service pages before its nodes would warn, so that one fault is one message.
constexpr milliseconds page_after = 40s;
constexpr milliseconds warning_after = 1min;

/// With fewer requests, a high share is too often chance.
constexpr double least_samples = 20;

/// The failures of all nodes of a service together.
struct PooledRate {
    double share = 0;
    double samples = 0;
    int most_runs = 0;
    bool has_http_errors = false;
    /// Most nodes take part, and at least one of them fails again and again. That is not so in a
    /// rolling restart, or if one of two nodes is broken.
    bool is_intermittent = false;
    Monotonic::duration lasted{};
};

PooledRate pooled(Windows windows, Monotonic now, milliseconds span) {
    constexpr double takes_part = 0.25;
    constexpr int least_runs = 3;
    const auto nodes = static_cast<double>(windows.size());
    PooledRate pool;
    std::size_t failing = 0;
    double inverse_samples = 0;
    for (const auto* window : windows) {
        if (!window) continue;
        const auto rate = window->rate(now, span);
        pool.share += rate.share / nodes;
        pool.most_runs = std::max(pool.most_runs, rate.runs);
        inverse_samples += 1 / std::max(rate.samples, 1.0);
        if (rate.share < takes_part || now - window->last_failed_at().mono > failed_lately)
            continue;
        ++failing;
        pool.has_http_errors |= window->last_failure().http_status != 0;
        if (rate.runs >= least_runs && rate.repeated_share >= takes_part)
            pool.lasted = std::max(pool.lasted, rate.repeated_for);
    }
    pool.is_intermittent = pool.lasted > 0s && 2 * failing > windows.size();
    if (inverse_samples > 0) pool.samples = nodes * nodes / inverse_samples;
    return pool;
}

/// By how many standard deviations the share is above 30 %, which must not page. For example, 51 %
/// of 90 requests and 75 % of 20 requests are both 4.4.
double significance_of(const PooledRate& pool) {
    constexpr double tolerated = 0.3;
    return (pool.share - tolerated) * std::sqrt(pool.samples / (tolerated * (1 - tolerated)));
}

/// Errors may hit requests at random, and the agent looks at them for hours. Pauses are measured
/// more exactly.
bool proves_outage(const PooledRate& pool) {
    return pool.is_intermittent && pool.share >= 0.48 &&
           significance_of(pool) >= (pool.has_http_errors ? 4.4 : 3.5);
}

}  // namespace

Intermittence fails_mostly(Windows windows, Monotonic now) {
    auto found = Intermittence::none;
    for (const auto span : spans) {
        const auto pool = pooled(windows, now, span);
        if (!proves_outage(pool)) continue;
        if (pool.lasted >= page_after && pool.samples >= least_samples &&
            still_fails_mostly(windows, now))
            return Intermittence::confirmed;
        found = Intermittence::suspected;
    }
    return found;
}

bool seems_to_fail_mostly(Windows windows, Monotonic now) {
    // Right after an outage, some requests may still fail.
    constexpr milliseconds start_settles_within = 10s;
    // One long outage ends with its repair, even if there were short outages before.
    constexpr milliseconds long_outage = 70s;
    if (pooled(windows, now, long_outage).most_runs < 2) return false;
    return std::ranges::any_of(spans, [&](milliseconds span) {
        const auto pool = pooled(windows, now, span);
        return span <= recent_span && pool.is_intermittent && pool.lasted >= start_settles_within &&
               pool.share >= 0.5;
    });
}

bool needs_more_requests(Windows windows, Monotonic now) {
    const auto pool = pooled(windows, now, 90s);
    return pool.is_intermittent &&
           (pool.share >= 0.55 || (pool.share >= 0.42 && significance_of(pool) >= 2));
}

bool still_fails_mostly(Windows windows, Monotonic now) {
    const auto recent = pooled(windows, now, recent_span);
    const double ends_below = recent.samples >= 2 * least_samples ? 0.2 : 0.1;
    // If the failures have become one long outage, the rule of the service decides when it ends.
    if (pooled(windows, now, OutcomeWindow::length).most_runs < 2) return false;
    // If one of two Brokers stays broken, the outage ends when the other Broker is repaired.
    const auto failing = std::ranges::count_if(windows, [&](const OutcomeWindow* window) {
        return window && now - window->last_failed_at().mono < recent_span;
    });
    return 2 * failing > std::ssize(windows) &&
           (recent.share >= ends_below || pooled(windows, now, 20s).share >= ends_below);
}

Monotonic beginning_of_series(Windows windows, Monotonic now) {
    // The best beginning has the most failed time above one half. So a light fault, or a restart
    // some minutes before, is no part of the series.
    auto beginning = now;
    std::chrono::duration<double> most{};
    for (const auto span : spans) {
        std::vector<cluster::FailureRate> rates;
        for (const auto* window : windows)
            rates.push_back(window ? window->rate(now, span) : OutcomeWindow().rate(now, span));
        std::ranges::sort(rates, {}, &cluster::FailureRate::first_failure);
        const auto& median = rates[rates.size() / 2];
        const auto excess =
            pooled(windows, now, span).share * span - 0.5 * (now - median.first_failure);
        if (excess <= most) continue;
        most = excess;
        beginning = std::min(now, median.first_failure_seen);
    }
    return beginning;
}

Monotonic end_of_series(Windows windows) {
    std::vector<Monotonic> ends;
    for (const auto* window : windows)
        ends.push_back(window ? window->last_failed_at().mono : Monotonic());
    std::ranges::sort(ends, std::greater());
    return ends[ends.size() / 2];
}

Intermittence fails_often(const OutcomeWindow& window, Monotonic since, Monotonic now) {
    constexpr double least_share = 0.075;  // a pause of 3 s each minute measures up to 6.7 %
    constexpr int least_failures = 7;      // if 1 % of the queries fail, so many are very unlikely
    auto found = Intermittence::none;
    if (now - window.last_failed_at().mono > failed_lately) return found;
    // A new outage does not continue a series that has ended minutes ago.
    if (window.rate(now, 3min).runs < 2) return found;
    for (const auto span : spans) {
        const auto rate = window.rate(now, std::min<Monotonic::duration>(span, now - since));
        const int least_runs = span <= 3min ? 4 : 5;
        // After fast polling, 30 queries measure the share, and may show half of it by chance.
        const bool is_high =
            rate.repeated_share >= (rate.runs >= 2 * least_runs ? least_share / 2 : least_share);
        const bool is_frequent =
            rate.runs >= least_runs && is_high && rate.repeated_failures >= least_failures;
        if (!is_frequent && rate.restarts < least_runs) continue;
        if (rate.repeated_for >= warning_after) return Intermittence::confirmed;
        found = Intermittence::suspected;
    }
    return found;
}

bool still_fails_often(const OutcomeWindow& window, Monotonic since, Monotonic now) {
    constexpr double enough_samples = 50;
    const auto rate_of = [&](Monotonic::duration span) {
        return window.rate(now, std::min(span, now - since));
    };
    const auto whole = rate_of(OutcomeWindow::length);
    if (whole.runs < 2 && window.fails_steadily()) return false;  // other alerts report that
    // A query is sent only every 10 s. So two minutes without a failure may be chance, unless many
    // queries have failed before.
    const auto recent = rate_of(recent_span);
    const auto& rate = recent.samples >= enough_samples || whole.share >= 0.45 ? recent : whole;
    // Harmless pauses, or 1 % of errors, may go on after the repair.
    const bool are_rare_pauses =
        window.last_failure().reason == Reason::timed_out && recent.runs < 4;
    return rate.share >= (are_rare_pauses ? 0.07 : 0.02) || recent.restarts > 0;
}

}  // namespace druidwatch::analysis
