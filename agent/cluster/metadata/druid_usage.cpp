#include "cluster/metadata/druid_usage.hpp"

#include <algorithm>

namespace druidwatch::cluster {

namespace {

Monotonic seconds_before(Monotonic time, double count) {
    return time - std::chrono::round<milliseconds>(
                      std::chrono::duration<double>(std::clamp(count, 0.0, 1e9)));
}

}  // namespace

void StatementWaits::add(const Observation<DatabaseState>& seen,
                         const Observation<DatabaseState>* before) {
    const auto now = seen.answered.mono;
    const bool does_log_stand = before && before->answer->current == seen.answer->current;
    const auto waits_since = [&](const WaitingStatement& statement) {
        if (statement.may_be_working && !does_log_stand) return now;
        const auto began = seconds_before(now, statement.age);
        for (const auto& [earlier, since] : waits_) {
            if (earlier.session == statement.session && earlier.reason == statement.reason)
                return std::max(began, since);
        }
        return before ? std::max(began, before->asked.mono - WaitingStatement::least_age) : began;
    };
    std::vector<Wait> waits;
    waits.reserve(seen.answer->waits.size());
    for (const auto& statement : seen.answer->waits)
        waits.push_back({statement, waits_since(statement)});
    waits_ = std::move(waits);
    constexpr milliseconds may_time_out_after = 30s;
    constexpr milliseconds retry_seen_within = 18s;
    if (seen.answer->product != Product::postgresql && longest() &&
        now - longest()->since >= may_time_out_after)
        retry_seen_by_ = now + retry_seen_within;
}

const StatementWaits::Wait* StatementWaits::longest() const {
    return waits_.empty() ? nullptr : &*std::ranges::min_element(waits_, {}, &Wait::since);
}

void HostActivity::add(const Observation<DatabaseState>& seen,
                       const Observation<DatabaseState>* before) {
    // A leader reads the store at least once a minute.
    constexpr milliseconds longest_rest = 90s;
    constexpr milliseconds remembered_for = 24h;
    const auto now = seen.answered.mono;
    const auto& state = *seen.answer;
    const auto is_in_use = [&](const auto& host) { return now - host.second < longest_rest; };
    if (listed_at && std::ranges::none_of(last_use, is_in_use)) resumed_at = now;
    for (const auto& origin : state.druid_origins) {
        const bool has_logged_in = before && before->answer->druid_sessions > 0 &&
                                   std::ranges::count(before->answer->druid_origins, origin) == 0;
        if (has_logged_in) last_use[origin.host] = now;
    }
    if (state.activity.empty()) return;
    if (!std::exchange(listed_at, seen.answered)) first_listed_at = now;
    std::erase_if(last_use, [&](const auto& host) { return now - host.second > remembered_for; });
    for (const auto& [host, idle] : state.activity) {
        auto& used_at = last_use.try_emplace(host, Monotonic::min()).first->second;
        used_at = std::max(used_at, seconds_before(now, idle));
    }
}

}  // namespace druidwatch::cluster
