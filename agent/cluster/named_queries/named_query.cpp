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
        *settings != its_settings)
        rounds = {};
    settings.edit() = its_settings;
    rounds.configure(std::max(its_settings.interval, after_mistake / 2), its_settings.timeout, 1);
}

void NamedQuery::record(const Observation<QueryRound>& seen) {
    rounds.record(seen);
    if (!seen.answer) return;
    for (const auto& one : seen.answer->tries) {
        if (one.is_answer() && !answered)
            answered.edit() = {node, settings->sql, settings->context};
        if (one.outcome != QueryTry::Outcome::right) continue;
        if (std::ranges::count(answered->right_in, one.group) == 0)
            answered.edit().right_in.push_back(one.group);
    }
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

AnsweredQueries answered_among(const std::vector<NamedQuery>& queries) {
    AnsweredQueries answered;
    for (const auto& one : queries) {
        if (one.answered) answered.all.push_back(*one.answered);
    }
    return answered;
}

}  // namespace druidwatch::cluster
