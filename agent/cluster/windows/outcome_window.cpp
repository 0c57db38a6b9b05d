#include "cluster/windows/outcome_window.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <ranges>

#include "cluster/epoch.hpp"

namespace druidwatch::cluster {

namespace {

/// A failure without an HTTP status may be the beginning of a pause or a crash. So it stands for at
/// most this time. Otherwise a pause of 3 s would count as the 10 s between two queries.
constexpr milliseconds sudden_failure_within = 1s;

/// A proxy takes its Brokers in turn, so the agent repeats a failed query at once. Both queries
/// have the same weight.
constexpr milliseconds repeated_within = 100ms;

/// Rules are evaluated every two seconds. After a longer time, the agent has had a pause.
constexpr milliseconds state_known_for = 3s;

/// The thresholds for rates assume that no request waits much longer than the default
/// `poll_timeout`.
constexpr milliseconds usual_wait = 2s;
constexpr milliseconds long_wait_from = usual_wait + 500ms;

/// The number of failures in the run before the present run.
int failures_of_previous_run(const auto& periods) {
    const auto has_failed = [](const auto& period) { return period.failed; };
    int failures = 0;
    for (const auto& period : periods | std::views::reverse | std::views::drop_while(has_failed) |
                                  std::views::drop_while(std::not_fn(has_failed)) |
                                  std::views::take_while(has_failed))
        failures += period.results;
    return failures;
}

double in_seconds(Monotonic::duration time) { return std::chrono::duration<double>(time).count(); }
milliseconds from_seconds(double time) { return milliseconds(std::lround(1000 * time)); }

}  // namespace

void OutcomeWindow::add_request(Monotonic asked, Instant ended, const Failure* failure,
                                milliseconds stale_after) {
    const bool has_failed_before = failures_in_a_row_ > 0;
    const auto known_until = periods_.empty() ? asked - sudden_failure_within : periods_.back().end;
    const bool ends_timeouts =
        !failure && has_failed_before && last_failure_.reason == Reason::timed_out;
    const bool ends_long_wait =
        ends_timeouts && last_failed_at_.mono - known_until >= long_wait_from;
    // A late answer proves that the node has paused until now. But a pause may also end just after
    // a timeout. Requests that are lost at random look the same, except that they seldom time out
    // twice in a row, again and again.
    const bool ends_a_pause =
        (ends_timeouts && ended.mono - asked >= Timeline::freeze_after) ||
        (ends_long_wait && asked - last_failed_at_.mono < Timeline::freeze_after &&
         failures_in_a_row_ >= 2 && failures_of_previous_run(periods_) >= 2);
    const bool still_hangs = asked < known_until || (asked == known_until && has_failed_before);
    const auto end = ends_a_pause || still_hangs ? ended.mono : asked;

    auto weight = std::clamp<Monotonic::duration>(end - known_until, 1ms, stale_after);
    if (failures_in_a_row_ == 1 && last_failure_.http_status >= 500 &&
        asked - last_failed_at_.mono < repeated_within)
        weight = last_weight_;
    if (failure && failure->http_status == 0 && !has_failed_before &&
        weight > sudden_failure_within) {
        append(end - sudden_failure_within, weight - sudden_failure_within, false);
        weight = sudden_failure_within;
    }
    note_result(ended, failure);
    // One long wait measures a pause as well as several usual ones.
    const auto parts = ends_a_pause && ends_long_wait ? std::max(1L, weight / usual_wait) : 1L;
    for (auto left = parts - 1; left >= 0; --left)
        append(end - left * (weight / parts), weight / parts, failure || ends_a_pause);
    if (ends_a_pause) append(end, {}, false);
}

void OutcomeWindow::extend_failure() {
    append(last_failed_at_.mono, last_failed_at_.mono - periods_.back().end, true);
}

void OutcomeWindow::add_state(Instant now, const Failure* failure, std::optional<Instant> since) {
    auto began = now.mono;
    if (!periods_.empty()) {
        const auto known_until = std::max(periods_.back().end, now.mono - state_known_for);
        if (since) began = std::min(std::max(since->mono, known_until), now.mono);
        append(began, began - known_until, periods_.back().failed);
    }
    note_result(now, failure);
    append(now.mono, now.mono - began, failure != nullptr);
}

void OutcomeWindow::note_result(Instant at, const Failure* failure) {
    failures_in_a_row_ = failure ? failures_in_a_row_ + 1 : 0;
    if (!failure) return;
    last_failure_ = *failure;
    last_failed_at_ = at;
}

void OutcomeWindow::append(Monotonic end, Monotonic::duration weight, bool failed) {
    constexpr float longest_period = 10;  // seconds
    if (periods_.empty() || periods_.back().failed != failed ||
        periods_.back().weight >= longest_period) {
        std::erase_if(periods_, [&](const Period& old) { return old.end < end - length; });
        periods_.push_back({.failed = failed});
    }
    const auto added = static_cast<float>(in_seconds(weight));
    auto& period = periods_.back();
    period.end = end;
    period.weight += added;
    period.squares += added * added;
    ++period.results;
    period.is_restart |= failed && (last_failure_.reason == Reason::refused ||
                                    last_failure_.reason == Reason::starting_up);
    last_weight_ = weight;
}

FailureRate OutcomeWindow::rate(Monotonic now, Monotonic::duration span) const {
    struct Failures {
        double time = 0;
        int results = 0;
        bool is_restart = false;
    };
    FailureRate rate{.first_failure = now, .first_failure_seen = now};
    Failures all;
    Failures run;
    Failures longest_run;
    double observed = 0;
    double squares = 0;
    for (const auto& period : periods_) {
        const auto since_span_began = in_seconds(period.end - (now - span));
        if (since_span_began <= 0) continue;
        const auto time = std::min<double>(period.weight, since_span_began);
        observed += time;
        if (time > 0) squares += period.squares * time / period.weight;
        if (!period.failed) {
            run = {};
            continue;
        }
        if (rate.runs == 0) {
            const double of_one_result = time > 0 ? period.squares / period.weight : 0;
            rate.first_failure = period.end - from_seconds(time);
            rate.first_failure_seen =
                period.end - from_seconds(std::min(time, period.weight - of_one_result));
        }
        rate.runs += run.results == 0 ? 1 : 0;
        rate.restarts += period.is_restart && !run.is_restart ? 1 : 0;
        run = {run.time + time, run.results + period.results, run.is_restart || period.is_restart};
        all = {all.time + time, all.results + period.results};
        if (run.time >= longest_run.time) longest_run = run;
    }
    if (squares == 0) return rate;
    const auto whole = std::max(observed, in_seconds(span));
    rate.share = all.time / whole;
    rate.samples = observed * observed / squares;
    rate.repeated_failures = all.results - longest_run.results;
    if (all.time <= longest_run.time) return rate;
    rate.repeated_share = (all.time - longest_run.time) / (whole - longest_run.time);
    rate.repeated_for = last_failed_at_.mono - rate.first_failure - from_seconds(longest_run.time);
    return rate;
}

bool OutcomeWindow::fails_steadily() const {
    // If 90 % of all requests fail, a run has ten failures on average.
    constexpr int least_failures = 20;
    constexpr float least_time = 30;  // seconds
    float time = 0;
    for (const auto& period : periods_ | std::views::reverse) {
        if (!period.failed) break;
        time += period.weight;
    }
    return failures_in_a_row_ >= least_failures && time >= least_time;
}

}  // namespace druidwatch::cluster
