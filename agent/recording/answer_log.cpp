#include "recording/answer_log.hpp"

#include <set>
#include <utility>

namespace druidwatch::recording {

json::object difference(const json::value& before, const json::value& value) {
    if (!value.is_object() || !before.is_object()) return {{"answer", value}};
    json::object changed;
    for (const auto& [name, field] : value.get_object()) {
        const auto* old = before.get_object().if_contains(name);
        if (!old || *old != field) changed[name] = field;
    }
    return {{"changed", std::move(changed)}};
}

/// The replay spreads the answers of a run evenly, and gives all of them the duration of the first.
bool AnswerLog::Run::fits(Monotonic asked, Monotonic answered) const {
    constexpr milliseconds tolerated{400};
    const auto expected = times > 1 ? last + (last - first) / (times - 1) : answered;
    return std::chrono::abs(answered - asked - took) < tolerated &&
           std::chrono::abs(answered - expected) < tolerated;
}

void AnswerLog::add(const cluster::Answer& answer) {
    cluster::for_each_check([&](const auto& check) {
        const auto* seen = answer.to(check);
        if (!seen) return;
        auto value = seen->answer ? json_of(*seen->answer) : json_of(seen->answer.error());
        add({answer.node(), &check}, {std::move(value), seen->asked.mono, seen->answered.mono},
            !seen->answer, seen->trigger);
    });
}

void AnswerLog::add(const Key& key, Seen seen, bool has_failed, cluster::Trigger trigger) {
    auto& series = series_[key];
    if (!series.number) {
        series.number = next_number_++;
        new_names_.push_back(json::array{name_of(key.second->tier), key.first, key.second->title});
    }
    json::object said;
    if (has_failed) {
        if (series.failure.value != seen.value) said["failure"] = seen.value;
    } else if (!series.failure.value.is_null() || series.answer.value != seen.value) {
        said = difference(series.answer.value, seen.value);
        series.failure.value = nullptr;
    }
    if (trigger != cluster::Trigger::poll) said["means"] = json_of(trigger);

    if (said.empty() && series.run && runs_[*series.run].fits(seen.asked, seen.answered)) {
        runs_[*series.run].last = seen.answered;
        ++runs_[*series.run].times;
    } else {
        series.run = runs_.size();
        runs_.push_back({&series, seen.answered, seen.answered, seen.answered - seen.asked, 1,
                         std::move(said)});
    }
    (has_failed ? series.failure : series.answer) = std::move(seen);
}

void AnswerLog::begin_file(const cluster::ClusterView& view, Monotonic now) {
    std::set<std::string> nodes;
    for_each_history(view, [&](const auto& asked, const auto&) { nodes.insert(asked.node); });
    auto before = std::exchange(*this, {});
    for (auto& [key, series] : before.series_) {
        // The view of a snapshot may be older than a new node.
        const bool may_be_new =
            std::max(series.answer.answered, series.failure.answered) > now - 5s;
        if (!nodes.contains(key.first) && !may_be_new) continue;
        if (!series.answer.value.is_null()) add(key, std::move(series.answer), false);
        if (!series.failure.value.is_null()) add(key, std::move(series.failure), true);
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
