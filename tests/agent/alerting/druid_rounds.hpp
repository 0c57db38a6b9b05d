#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "config/config.hpp"
#include "druid_timeline.hpp"
#include "probes/gate/blocking_request_policy.hpp"

namespace druidwatch::test {

/// One answer to the agent.
struct Heard {
    std::string target;
    milliseconds asked;
    milliseconds answered;
    std::string said;

    std::string node() const { return target.substr(0, target.find(' ')); }
    std::string question() const { return target.substr(target.find(' ') + 1); }
};

/// Asks the nodes of a captured timeline in the intervals of the agent. Finds in the timeline what
/// they answered at that time, and how long it took.
class Rounds {
  public:
    static constexpr milliseconds timeout{2s};
    /// `phase`: when in its interval each question is asked.
    explicit Rounds(const DruidTimeline& timeline, milliseconds phase);

    /// The answers that have arrived by `now`. `fast` says whether a node must be asked more
    /// often, and `quorum` whether ZooKeeper is known to have one.
    std::vector<Heard> step(milliseconds now, const std::function<bool(const std::string&)>& fast,
                            bool quorum);

    /// Asks a node at once: its slow questions, or all others.
    void ask_now(const std::string& node, bool slow);

  private:
    struct Answer {
        milliseconds at;
        milliseconds settled;  ///< when the thread of the node is free again
        std::string said;
    };
    struct Question {
        const std::vector<Told>* reported;
        config::PollInterval intervals;
        bool slow = false;
        std::optional<milliseconds> asked{};  ///< when it was last asked
        std::optional<Answer> answer{};       ///< has not arrived yet
        bool is_due_now = true;
        bool was_silent = false;
        probes::BlockingRequestPolicy::Request sent{};  ///< of a slow question
    };

    void add(const std::string& target, config::PollInterval intervals, bool slow = false);
    bool is_due(const Question& question, milliseconds now, bool fast) const;
    void ask(const std::string& node, Question& question, milliseconds now);
    void connections_that_ended(milliseconds now);
    static std::optional<Answer> answer_to(const std::vector<Told>& reported, milliseconds asked);
    /// A balancer sends every second request to the other Broker. The agent asks at other times
    /// than the capturing program. So after a silence it gets an answer of the other Broker.
    static std::optional<Answer> answer_of_another(const std::vector<Told>& reported,
                                                   milliseconds asked);

    const DruidTimeline& timeline_;
    milliseconds phase_;
    std::map<std::string, Question> questions_;
    std::map<std::string, probes::BlockingRequestPolicy> question_limits_;
    std::set<std::string> have_answered_;
    /// For each node, its last slow question, and when that is settled.
    std::map<std::string, std::pair<std::shared_ptr<probes::SentRequest>, milliseconds>> sent_;
    milliseconds last_step_;
};

}  // namespace druidwatch::test
