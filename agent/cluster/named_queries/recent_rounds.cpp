#include "cluster/named_queries/recent_rounds.hpp"

namespace druidwatch::cluster {

RecentRounds::RecentRounds(const DruidView& druid, const NamedQuery& query) : query_(query) {
    const auto* last = query.rounds.last_answer();
    if (!last) return;  // the log may have tries of another text
    const auto tries = QueryLog::tries(druid, {TriesOf::Kind::named_query, query.node});
    for (const auto& one : tries) {
        if (rounds_.empty() || rounds_.back().at.mono != one.answered.mono)
            rounds_.push_back({one.answered});
        if (one.has_failed()) rounds_.back().failures.push_back(&one);
        rounds_.back().has_right_answer |= !one.has_failed();
    }
    std::ranges::reverse(rounds_);
    if (rounds_.size() > most) rounds_.resize(most);
    if (rounds_.empty() &&
        std::ranges::count(last->answer->tries, QueryTry::Outcome::right, &QueryTry::outcome) > 0)
        rounds_.push_back({.at = last->answered, .has_right_answer = true});
}

bool RecentRounds::is_mistake(const Round& round) const {
    return round.fails_everywhere() && std::ranges::all_of(round.failures, [&](const Try* one) {
               return one->outcome == Try::Outcome::unusable ||
                      (one->outcome == Try::Outcome::refused && !query_.answered);
           });
}

bool RecentRounds::is_current(Monotonic now) const {
    if (rounds_.empty()) return false;
    const auto lasts = is_mistake(rounds_.front()) ? query_.rounds.stale_after()
                                                   : 2 * query_.settings->interval + 1min;
    return now - rounds_.front().at.mono <= lasts;
}

bool RecentRounds::has_failed_lately() const {
    return std::ranges::any_of(rounds_ | std::views::take(calm_after), &Round::fails);
}

}  // namespace druidwatch::cluster
