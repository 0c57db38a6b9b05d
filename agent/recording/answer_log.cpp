#include "recording/answer_log.hpp"

#include <set>
#include <utility>

#include "recording/difference.hpp"

namespace druidwatch::recording {

/// The replay spreads the answers of a run evenly, and gives all of them the duration of the first.
bool AnswerLog::Run::fits(Monotonic asked, Monotonic answered) const {
    constexpr milliseconds tolerated{400};
    const auto expected = times > 1 ? last + (last - first) / (times - 1) : answered;
    return std::chrono::abs(answered - asked - took) < tolerated &&
           std::chrono::abs(answered - expected) < tolerated;
}

template <class Node, class T>
json::object AnswerLog::change_of(const Series& series, const cluster::Check<Node, T>& check,
                                  const Result<T>& result) {
    const auto& last = series.failure ? series.failure : series.answer;
    if (last && last->to(check)->answer == result) return {};
    if (!result) return {{"failure", json_of(result.error())}};
    auto value = json_of(*result);
    if (!check.is_alike_on_all_nodes)
        return difference(series.answer ? json_of(*series.answer->to(check)->answer) : nullptr,
                          value);
    auto said = difference(alike_[&check], value);
    said["alike"] = 1;
    alike_[&check] = std::move(value);
    return said;
}

void AnswerLog::add(const cluster::Answer& answer) {
    cluster::for_each_check([&](const auto& check) {
        const auto* seen = answer.to(check);
        if (!seen) return;
        auto& series = series_of({answer.node(), &check});
        auto said = change_of(series, check, seen->answer);
        if (seen->trigger != cluster::Trigger::poll) said["means"] = json_of(seen->trigger);
        add_to_run(series, std::move(said), seen->asked.mono, seen->answered.mono);
        series.failure.reset();
        (seen->answer ? series.answer : series.failure) = answer;
    });
}

AnswerLog::Series& AnswerLog::series_of(const Key& key) {
    auto& series = series_[key];
    if (!series.number) {
        series.number = next_number_++;
        new_names_.push_back(json::array{name_of(key.second->tier), key.first, key.second->title});
    }
    return series;
}

void AnswerLog::add_to_run(Series& series, json::object said, Monotonic asked, Monotonic answered) {
    series.answered = answered;
    if (said.empty() && series.run && runs_[*series.run].fits(asked, answered)) {
        runs_[*series.run].last = answered;
        ++runs_[*series.run].times;
    } else {
        series.run = runs_.size();
        runs_.push_back({&series, answered, answered, answered - asked, 1, std::move(said)});
    }
}

void AnswerLog::begin_file(const cluster::ClusterView& view, Monotonic now) {
    std::set<std::string> nodes;
    for_each_history(view, [&](const auto& asked, const auto&) { nodes.insert(asked.node); });
    if (view.druid) {
        for (const auto& query : view.druid->named_queries) nodes.insert(query.node);
    }
    auto before = std::exchange(*this, {});
    for (auto& [key, series] : before.series_) {
        // The view of a snapshot may be older than a new node.
        const bool may_be_new = series.answered > now - 5s;
        if (!nodes.contains(key.first) && !may_be_new) continue;
        if (series.answer) add(*series.answer);
        if (series.failure) add(*series.failure);
    }
}

void AnswerLog::take(json::object& frame, Monotonic now) {
    if (!new_names_.empty()) frame["questions"] = std::exchange(new_names_, json::array());
    json::array answers;
    for (auto& run : runs_) {
        json::array one{*run.series->number, microseconds_of(run.first - now),
                        microseconds_of(run.took)};
        if (run.times > 1) {
            one.push_back(run.times);
            one.push_back(microseconds_of(run.last - now));
        }
        if (!run.said.empty()) one.push_back(std::move(run.said));
        answers.push_back(std::move(one));
        run.series->run.reset();
    }
    runs_.clear();
    frame["answers"] = std::move(answers);
}

}  // namespace druidwatch::recording
