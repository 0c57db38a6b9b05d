#include "cluster/named_queries/named_query.hpp"

#include <algorithm>

namespace druidwatch::cluster {

NamedQuery::NamedQuery(const config::NamedQuery& its_settings) : node(its_settings.name) {
    configure(its_settings);
}

void NamedQuery::configure(const config::NamedQuery& its_settings) {
    if (settings &&
        (settings->sql != its_settings.sql || settings->context != its_settings.context))
        answered = {};
    if (settings && (!answered || settings->expect != its_settings.expect) &&
        *settings != its_settings) {
        rounds = {};
        recent.edit().clear();
    }
    settings.edit() = its_settings;
    rounds.configure(std::max(its_settings.interval, after_mistake / 2), its_settings.timeout, 1);
}

void NamedQuery::record(const Observation<QueryRound>& seen) {
    rounds.record(seen);
    if (!seen.answer) return;
    Summary round{seen.answered};
    for (const auto& one : seen.answer->tries) {
        if (one.is_answer() && !answered)
            answered.edit() = {node, settings->sql, settings->context};
        if (one.outcome != QueryTry::Outcome::right) continue;
        round.has_right_answer = true;
        if (std::ranges::count(answered->right_in, one.group) == 0)
            answered.edit().right_in.push_back(one.group);
    }
    for (const auto& one : seen.answer->tries) {
        if (one.outcome != QueryTry::Outcome::right && counts(one.group))
            round.failures.push_back(one);
    }
    if (!round.fails() && !round.has_right_answer) return;
    auto& all = recent.edit();
    all.insert(all.begin(), std::move(round));
    if (all.size() > rounds_kept) all.pop_back();
}

void NamedQuery::restore(const AnsweredQuery& remembered) {
    if (remembered.name == node && remembered.sql == settings->sql &&
        remembered.context == settings->context)
        answered.edit() = remembered;
}

bool NamedQuery::counts(const std::string& group) const {
    return !answered || answered->right_in.empty() || group.empty() ||
           std::ranges::any_of(answered->right_in,
                               [&](const std::string& one) { return one.empty() || one == group; });
}

bool NamedQuery::is_mistake(const Summary& round) const {
    return round.fails_everywhere() &&
           std::ranges::all_of(round.failures, [&](const QueryTry& one) {
               return one.outcome == QueryTry::Outcome::unusable ||
                      (one.outcome == QueryTry::Outcome::refused && !answered);
           });
}

bool NamedQuery::has_current_round(Monotonic now) const {
    if (recent->empty()) return false;
    const auto lasts =
        is_mistake(recent->front()) ? rounds.stale_after() : 2 * settings->interval + 1min;
    return now - recent->front().at.mono <= lasts;
}

bool NamedQuery::has_failed_lately() const {
    return std::ranges::any_of(*recent | std::views::take(calm_rounds), &Summary::fails);
}

AnsweredQueries answered_among(const std::vector<NamedQuery>& queries) {
    AnsweredQueries answered;
    for (const auto& one : queries) {
        if (one.answered) answered.all.push_back(*one.answered);
    }
    return answered;
}

}  // namespace druidwatch::cluster
