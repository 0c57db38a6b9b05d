#include "recording/answer_log.hpp"

#include <algorithm>

#include "recording/microseconds.hpp"

namespace druidwatch::recording {

std::size_t AnswerLog::find(const cluster::Asked& asked) {
    const auto is_it = [&](const Question& one) {
        return one.node == asked.node && one.name == asked.question && one.tier == asked.tier;
    };
    if (place_ >= questions_.size() || !is_it(questions_[place_])) {
        const auto found = std::ranges::find_if(questions_, is_it);
        place_ = static_cast<std::size_t>(found - questions_.begin());
    }
    if (place_ == questions_.size()) {
        questions_.push_back({std::string(asked.tier), asked.node, std::string(asked.question)});
    }
    return place_++;
}

/// Returns what is new in an answer, and remembers the answer.
json::object AnswerLog::answered(Question& question, json::value answer) {
    const bool is_same = question.failure.is_null() && question.answer == answer;
    const auto before = std::exchange(question.answer, std::move(answer));
    question.failure = nullptr;
    if (is_same) return {};
    const auto* fields = question.answer.if_object();
    if (!fields || !before.is_object()) return {{"answer", question.answer}};
    json::object changed;
    for (const auto& [name, value] : *fields) {
        const auto* old = before.get_object().if_contains(name);
        if (!old || *old != value) changed[name] = value;
    }
    return {{"changed", std::move(changed)}};
}

json::object AnswerLog::failed(Question& question, json::value failure) {
    if (question.failure == failure) return {};
    question.failure = failure;
    return {{"failure", std::move(failure)}};
}

/// The replay spreads the answers of a run evenly, and gives all of them the duration of the first.
bool AnswerLog::Run::fits(Monotonic asked, Monotonic answered) const {
    constexpr milliseconds tolerated{400};
    const auto expected = times > 1 ? last + (last - first) / (times - 1) : answered;
    return std::chrono::abs(answered - asked - took) < tolerated &&
           std::chrono::abs(answered - expected) < tolerated;
}

void AnswerLog::add_run(std::size_t index, Monotonic asked, Monotonic answered, json::object said) {
    auto& question = questions_[index];
    question.answered_last = answered;
    if (said.empty() && question.run && runs_[*question.run].fits(asked, answered)) {
        auto& run = runs_[*question.run];
        run.last = answered;
        ++run.times;
        return;
    }
    question.run = runs_.size();
    runs_.push_back({.question = index,
                     .first = answered,
                     .last = answered,
                     .took = answered - asked,
                     .said = std::move(said)});
}

void AnswerLog::take(json::object& frame, Monotonic now) {
    if (questions_written_ < questions_.size()) {
        json::array names;
        for (; questions_written_ < questions_.size(); ++questions_written_) {
            const auto& one = questions_[questions_written_];
            names.push_back(json::array{one.tier, one.node, one.name});
        }
        frame["questions"] = std::move(names);
    }
    json::array answers;
    for (auto& run : runs_) {
        json::array one{run.question, microseconds_of(run.first - now), microseconds_of(run.took)};
        if (run.times > 1) {
            one.push_back(run.times);
            one.push_back(microseconds_of(run.last - now));
        }
        if (!run.said.empty()) one.push_back(std::move(run.said));
        answers.push_back(std::move(one));
        questions_[run.question].run.reset();
    }
    runs_.clear();
    frame["answers"] = std::move(answers);
}

}  // namespace druidwatch::recording
