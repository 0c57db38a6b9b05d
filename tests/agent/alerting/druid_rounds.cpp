#include "druid_rounds.hpp"

#include <algorithm>
#include <set>

namespace druidwatch::test {
namespace {

/// The beginning of all intervals, long before any timeline begins.
constexpr milliseconds grid_begins = -1h;

std::string node_of(const std::string& target) { return target.substr(0, target.find(' ')); }

Monotonic as_monotonic(milliseconds at) { return Monotonic{at - grid_begins}; }

}  // namespace

Rounds::Rounds(const DruidTimeline& timeline, milliseconds phase)
    : timeline_(timeline), phase_(phase), last_step_(grid_begins) {
    const config::Poll poll;
    for (const std::string master : {"m1", "m2"}) {
        for (const std::string role : {"coordinator", "overlord"}) {
            add(master + " " + role + " isLeader", poll.master);
            add(master + " " + role + " leader", poll.master_slow, true);
        }
        add(master + " coordinator loadstatus", poll.master_slow, true);
        add(master + " overlord workers", poll.master_slow, true);
    }
    for (const std::string broker : {"b1", "b2"}) {
        add(broker + " readiness", poll.broker);
        add(broker + " SELECT 1", poll.broker_query);
    }
    for (const auto* balancer : {"lb(httpchk) SELECT 1", "lb(no check) SELECT 1"}) {
        add(balancer, poll.balancer);
    }
    add("router health", poll.router);
    add("router coordinator isLeader", poll.router_slow, true);
    add("router overlord isLeader", poll.router_slow, true);
}

void Rounds::add(const std::string& target, config::PollInterval intervals, bool slow) {
    const auto reported = timeline_.answers.find(target);
    if (reported == timeline_.answers.end()) return;
    questions_.insert(
        {target, Question{.reported = &reported->second, .intervals = intervals, .slow = slow}});
    question_limits_.try_emplace(node_of(target));
}

bool Rounds::is_due(const Question& question, milliseconds now, bool fast) const {
    if (question.answer) return false;
    if (question.is_due_now || !question.asked) return true;
    const auto interval = fast ? question.intervals.fast : question.intervals.interval;
    const auto into_interval = (*question.asked - grid_begins - phase_ % interval) % interval;
    return now >= *question.asked - into_interval + interval;
}

std::optional<Rounds::Answer> Rounds::answer_to(const std::vector<Told>& reported,
                                                milliseconds asked) {
    const auto next = std::ranges::upper_bound(reported, asked, {}, &Told::at);
    if (next == reported.begin()) return {};
    const auto& newest = *std::prev(next);
    const bool waits = next != reported.end() && next->asked() <= asked;
    if (!waits && !newest.is_silence()) return Answer{asked, asked, newest.said};
    // When a silent node is back, it answers all questions that wait.
    const auto back =
        next == reported.end() ? asked + probes::BlockingRequestPolicy::longest_pause : next->at;
    if (next != reported.end() && !next->is_silence() && back <= asked + timeout) {
        return Answer{back, back, next->said};
    }
    return Answer{asked + timeout, std::max(back, asked + timeout), "TIMEOUT"};
}

std::optional<Rounds::Answer> Rounds::answer_of_another(const std::vector<Told>& reported,
                                                        milliseconds asked) {
    constexpr milliseconds one_round = timeout + 500ms;
    for (const auto& line : reported) {
        const bool near = line.at > asked - one_round && line.at < asked + one_round;
        if (near && !line.is_silence()) return Answer{asked, asked, line.said};
    }
    return {};
}

void Rounds::ask(const std::string& node, Question& question, milliseconds now) {
    auto answer = answer_to(*question.reported, now);
    if (!answer) return;
    if (node.starts_with("lb") && question.was_silent && answer->said == "TIMEOUT") {
        if (const auto another = answer_of_another(*question.reported, now)) answer = another;
    }
    question.was_silent = answer->said == "TIMEOUT";
    question.asked = now;
    question.is_due_now = false;
    if (question.slow) {
        question.sent = std::make_shared<probes::SentRequest>(
            probes::SentRequest{.asked = as_monotonic(now), .due = as_monotonic(now + timeout)});
        question_limits_.at(node).note_sent(question.sent);
        sent_[node] = {question.sent, answer->settled};
    }
    question.answer = std::move(answer);
}

/// The agent keeps a connection to every node. When it closes, the agent asks at once.
void Rounds::connections_that_ended(milliseconds now) {
    static const std::set<std::string> ends{"ConnectionResetError", "EOF", "REFUSED"};
    for (const auto& [target, reported] : timeline_.answers) {
        for (std::size_t i = 1; i < reported.size(); ++i) {
            const bool in_this_step = reported[i].at > last_step_ && reported[i].at <= now;
            if (!in_this_step || reported[i - 1].said == "TIMEOUT") continue;
            if (ends.contains(reported[i].said) && !ends.contains(reported[i - 1].said)) {
                ask_now(node_of(target), false);
            }
        }
    }
    last_step_ = now;
}

void Rounds::ask_now(const std::string& node, bool slow) {
    for (auto& [target, question] : questions_) {
        if (node_of(target) == node && question.slow == slow) question.is_due_now = true;
    }
}

std::vector<Heard> Rounds::step(milliseconds now,
                                const std::function<bool(const std::string&)>& fast, bool quorum) {
    connections_that_ended(now);
    std::vector<Heard> heard;
    const auto hear = [&](const std::string& target, Question& question) {
        const auto node = node_of(target);
        const bool silent = question.answer->said == "TIMEOUT";
        if (!question.slow && !silent) have_answered_.insert(node);
        if (question.slow) {
            auto& limit = question_limits_.at(node);
            silent ? limit.note_overdue(*question.sent, config::Poll{}.master_slow.interval)
                   : limit.note_in_time(*question.sent);
        }
        heard.push_back({target, *question.asked, question.answer->at, question.answer->said});
        question.answer.reset();
    };
    for (const auto& [node, sent] : sent_) {
        sent.first->is_over = sent.second <= now;
        question_limits_.at(node).update(as_monotonic(now));
    }
    std::vector<std::pair<const std::string, Question>*> by_age;
    for (auto& entry : questions_) by_age.push_back(&entry);
    std::ranges::sort(by_age, {}, [](const auto* entry) {
        return std::pair(entry->second.asked.value_or(grid_begins), entry->first);
    });
    for (auto* entry : by_age) {
        auto& [target, question] = *entry;
        const auto node = node_of(target);
        const bool allowed = !question.slow || (quorum && have_answered_.contains(node) &&
                                                question_limits_.at(node).allows(
                                                    probes::Sender::poll, as_monotonic(now)));
        if (allowed && is_due(question, now, fast(node))) ask(node, question, now);
        if (question.answer && question.answer->at <= now) hear(target, question);
    }
    return heard;
}

}  // namespace druidwatch::test
