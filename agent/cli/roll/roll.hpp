#pragma once

#include "cli/roll/agent_link.hpp"

namespace druidwatch::cli::rolling {

/// How a run has ended. The values are its exit status.
enum class Ending {
    done = 0,
    stopped = 1,
    nodes_left = 2,  ///< all is done, except the nodes that need another program
    not_begun = 3,
};

/// One run of `druidwatch roll`. For each step, it waits for a yes, begins a window, runs the
/// operator's program, and waits until the agent ends the window because the nodes are back.
///
/// All judgements are the agent's. So `roll`, `ok-to-stop` and `--until-back` can't disagree.
class Roll {
  public:
    /// `run` is a text that no other run has.
    Roll(net::Loop& loop, Settings settings, Surroundings outside, std::string run);

    /// Call it once. At its end, no window is open, and the workers are enabled.
    net::Task<Ending> run();
    /// Lets `run` end as soon as it has cleaned up.
    void interrupt();

  private:
    /// Why the run does not go on with a step.
    struct Obstacle {
        std::string why;
        bool concerns_only_step = false;  ///< other steps may go on
    };
    using Outcome = std::optional<Obstacle>;

    net::Task<void> work();
    net::Task<Trouble> begin();
    net::Task<void> keep_claim();
    net::Task<Trouble> restart_all();
    net::Task<Outcome> restart(Step step);
    net::Task<Outcome> switch_over(Node primary);
    net::Task<Outcome> disable_workers(Step step);
    net::Task<Trouble> enable_workers();
    net::Task<Outcome> await_yes(std::string query, std::set<stopping::Risk> also_accepted = {});
    net::Task<Trouble> begin_window(Step step, bool until_back);
    net::Task<Trouble> run_for_each(Program program, Step step);
    net::Task<Trouble> await_return();
    net::Task<Trouble> await_health();
    net::Task<Ending> clean_up();

    Outcome lack_of_program(const Advice& advice) const;
    Outcome unproved_election(const Step& step) const;
    Trouble reason_to_stop() const;
    std::vector<Node> leaders_in(const Step& step, std::string_view kind) const;
    Call call_of(Program program, const std::vector<Node>& nodes, const std::string& subject) const;
    net::Task<void> pause();
    /// Says it unless it was said last, apart from its numbers.
    void say_news(const std::string& text);

    net::Loop& loop_;
    const Settings settings_;
    const Surroundings outside_;
    AgentLink agent_;

    Steps steps_;  ///< the first one is under way
    Steps left_;   ///< for the operator
    std::vector<Node> disabled_;
    std::size_t steps_done_ = 0;
    std::string last_news_;

    bool is_over_ = false;
    Trouble trouble_;
    net::Wakeup ended_;
    net::TaskHandle claim_;
};

}  // namespace druidwatch::cli::rolling
