#include "cluster/ingestion/stats_schedule.hpp"

#include <ranges>
#include <set>

namespace druidwatch::cluster {
namespace {

/// With up to 30 supervisors, each one is asked within two minutes. From 61 on, a round has one
/// request, because the Overlord is then busy enough with `status`.
std::size_t most_in_a_round(std::size_t supervisors) {
    return std::clamp<std::size_t>(120 / supervisors, 1, 4);
}

}  // namespace

std::vector<std::string> StatsSchedule::next_round(const IngestionState& state, Monotonic now) {
    const auto& all = state.supervisors;
    std::erase_if(asked_at_, [&](const auto& entry) { return !all.contains(entry.first); });
    if (all.empty()) return {};
    const auto most = most_in_a_round(all.size());
    // A suspect goes before the others, unless they have waited for a whole pass.
    const auto pass = state.interval * static_cast<int>(all.size() / most);
    std::set<std::pair<Monotonic, std::string_view>> due;
    for (const auto& [id, one] : all) {
        if (!one.stream || !one.stream->was_proved() || one.stream->stop()) continue;
        const auto asked = asked_at_.find(id);
        if (asked == asked_at_.end()) {
            due.emplace(one.first_listed + pass, id);
        } else if (now - asked->second >= least_pause && one.last_read &&
                   one.last_read->mono > asked->second) {
            due.emplace(asked->second + (one.rows && one.rows->is_suspect() ? 0ms : pass), id);
        }
    }
    std::vector<std::string> round;
    for (const auto& [at, id] : due | std::views::take(most)) round.emplace_back(id);
    return round;
}

}  // namespace druidwatch::cluster
