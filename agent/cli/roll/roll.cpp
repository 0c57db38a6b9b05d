#include "cli/roll/roll.hpp"

#include <ranges>

#include <fmt/ranges.h>

#include "analysis/evidence_lines.hpp"
#include "base/text.hpp"
#include "cluster/peer_observation.hpp"
#include "config/values.hpp"

namespace druidwatch::cli::rolling {
namespace {

using stopping::Risk;

/// The results of programs that run at the same time.
struct Results {
    std::size_t count = 0;
    Trouble first_trouble{};
};

net::Task<void> add_result(net::Task<Trouble> program, std::shared_ptr<Results> results) {
    const auto trouble = co_await std::move(program);
    if (!results->first_trouble) results->first_trouble = trouble;
    ++results->count;
}

}  // namespace

Roll::Roll(net::Loop& loop, Settings settings, Surroundings outside, std::string run)
    : loop_(loop),
      settings_(std::move(settings)),
      outside_(std::move(outside)),
      agent_(outside_, settings_.cluster, std::move(run)),
      ended_(loop.wheel()) {}

net::Task<Ending> Roll::run() {
    auto working = loop_.start(work());
    while (!is_over_) co_await ended_.wait_until(loop_.in(1h));
    working.cancel();
    co_return co_await clean_up();
}

void Roll::interrupt() {
    if (std::exchange(is_over_, true)) return;
    trouble_ = "The run was interrupted.";
    ended_.wake();
}

net::Task<void> Roll::work() {
    auto trouble = co_await begin();
    if (!trouble && !settings_.is_dry_run) trouble = co_await restart_all();
    if (!std::exchange(is_over_, true)) trouble_ = trouble;
    ended_.wake();
}

net::Task<Trouble> Roll::begin() {
    const auto began = loop_.now().mono;
    if (!settings_.is_dry_run) {
        if (auto trouble = co_await agent_.renew()) co_return trouble;
        claim_ = loop_.start(keep_claim());
    }
    auto plan = co_await agent_.ask(settings_.plan_query, settings_.accepted);
    while (!plan.is_yes()) {
        if (plan.is_final || settings_.is_dry_run || loop_.now().mono - began >= settings_.wait)
            co_return plan.text;
        say_news(plan.text);
        co_await pause();
        plan = co_await agent_.ask(settings_.plan_query, settings_.accepted);
    }
    auto steps = read_steps(plan.whole, settings_);
    if (!steps) co_return steps.error();
    // A run at a peer may have begun at the same moment. The agents must hear of each other first.
    if (agent_.state().has_peers) {
        co_await loop_.wheel().sleep_until(began + cluster::PeerObservation::interval + 3s);
        if (auto trouble = co_await agent_.renew()) co_return trouble;
    }
    steps_ = *std::move(steps);
    outside_.say(describe(steps_, settings_));
    co_return std::nullopt;
}

net::Task<void> Roll::keep_claim() {
    for (;;) {
        co_await pause();
        co_await agent_.renew();
    }
}

net::Task<Trouble> Roll::restart_all() {
    while (!steps_.empty()) {
        last_news_.clear();
        put_leader_last(steps_, agent_.state().leaders);
        outside_.say(fmt::format("Step {} of {}: {}", steps_done_ + 1,
                                 steps_done_ + steps_.size() + left_.size(),
                                 steps_.front().title()));
        const auto obstacle = co_await restart(steps_.front());
        if (obstacle && !obstacle->concerns_only_step) co_return obstacle->why;
        auto step = std::move(steps_.front());
        steps_.pop_front();
        if (obstacle) {
            const bool is_last_try = std::exchange(step.is_postponed, true) || steps_.empty();
            outside_.say(obstacle->why + (is_last_try ? "" : " This step comes last."));
            (is_last_try ? left_ : steps_).push_back(std::move(step));
        } else {
            ++steps_done_;
        }
        if (auto trouble = co_await agent_.end_windows()) co_return trouble;
        if (auto trouble = co_await enable_workers()) co_return trouble;
    }
    co_return co_await await_health();
}

net::Task<Roll::Outcome> Roll::restart(Step step) {
    for (const auto& primary : leaders_in(step, "metadata")) {
        if (auto obstacle = co_await switch_over(primary)) co_return obstacle;
    }
    if (auto obstacle = co_await disable_workers(step)) co_return obstacle;
    if (auto obstacle = co_await await_yes(step.query())) co_return obstacle;
    if (auto obstacle = unproved_election(step)) co_return obstacle;
    if (auto trouble = co_await begin_window(step, true)) co_return Obstacle{*trouble};
    outside_.say("Yes. Restarting.");
    if (auto trouble = co_await run_for_each(settings_.restart, step)) co_return Obstacle{*trouble};
    if (auto trouble = co_await await_return()) co_return Obstacle{*trouble};
    co_return std::nullopt;
}

net::Task<Roll::Outcome> Roll::switch_over(Node primary) {
    if (settings_.switchover.empty()) co_return std::nullopt;
    const Step step{{primary}};
    const std::set failover{Risk::failover};
    if (auto obstacle = co_await await_yes(step.query(), failover)) co_return obstacle;
    if (leaders_in(step, "metadata").empty())
        co_return std::nullopt;  // meanwhile, it has failed over
    if (auto trouble = co_await begin_window(step, false)) co_return Obstacle{*trouble};
    outside_.say("Yes. Switching over.");
    if (auto trouble = co_await run_for_each(settings_.switchover, step))
        co_return Obstacle{*trouble};
    const auto deadline = loop_.in(settings_.length);
    while (!agent_.state().is_healthy || !leaders_in(step, "metadata").empty()) {
        if (agent_.has_window_ended() || loop_.now().mono >= deadline)
            co_return Obstacle{"The switchover has not ended in time. " + agent_.state().summary};
        if (auto trouble = reason_to_stop()) co_return Obstacle{*trouble};
        say_news("Waiting until another node is the primary, and Druid uses it.");
        co_await pause();
    }
    // The old primary may be down now, so the window stays until it may restart.
    co_return co_await await_yes(step.query());
}

/// A worker that the operator has disabled stays so.
net::Task<Roll::Outcome> Roll::disable_workers(Step step) {
    auto workers = step.nodes_of("worker");
    std::erase_if(workers, std::mem_fn(&Node::is_disabled));
    if (workers.empty() || settings_.disable_worker.empty()) co_return std::nullopt;
    // Another worker must be there for the new tasks.
    const std::set tasks{Risk::tasks};
    if (auto obstacle = co_await await_yes(step.query(), tasks)) co_return obstacle;
    disabled_ = workers;
    const Step of_workers{workers};
    outside_.say("Disabling " + of_workers.title() + ".");
    if (auto trouble = co_await run_for_each(settings_.disable_worker, of_workers))
        co_return Obstacle{*trouble};
    co_return std::nullopt;
}

net::Task<Trouble> Roll::enable_workers() {
    if (disabled_.empty()) co_return std::nullopt;
    const Step workers{disabled_};
    outside_.say("Enabling " + workers.title() + ".");
    const auto trouble = co_await run_for_each(settings_.enable_worker, workers);
    disabled_.clear();
    if (!trouble) co_return std::nullopt;
    co_return fmt::format("{} Enable the {} yourself.", *trouble, workers.title());
}

net::Task<Roll::Outcome> Roll::await_yes(std::string query, std::set<Risk> also_accepted) {
    also_accepted.insert(settings_.accepted.begin(), settings_.accepted.end());
    const auto deadline = loop_.in(settings_.wait);
    for (;;) {
        const auto advice = co_await agent_.ask(query, also_accepted);
        if (auto trouble = reason_to_stop()) co_return Obstacle{*trouble};
        if (advice.is_yes()) co_return std::nullopt;
        if (auto obstacle = lack_of_program(advice)) co_return obstacle;
        if (advice.is_final || advice.answer == "no") co_return Obstacle{advice.text};
        if (loop_.now().mono >= deadline)
            co_return Obstacle{
                fmt::format("No yes has come within {}. {}", human(settings_.wait), advice.text)};
        say_news("Waiting for a yes: " + advice.problems);
        co_await pause();
    }
}

Roll::Outcome Roll::lack_of_program(const Advice& advice) const {
    const auto has = [&](Risk risk) { return advice.risks.contains(std::string(name_of(risk))); };
    if (has(Risk::failover))
        return Obstacle{
            "This is the primary of the metadata store. Switch over first, or give --switchover.",
            true};
    if (has(Risk::tasks) && advice.answer == "not_now" && settings_.disable_worker.empty())
        return Obstacle{
            "Tasks need this worker. Wait for their end, or give --disable-worker and "
            "--enable-worker.",
            true};
    return {};
}

Roll::Outcome Roll::unproved_election(const Step& step) const {
    const auto& followers = agent_.state().unproved_followers;
    if (leaders_in(step, "zookeeper").empty() || followers.empty() ||
        settings_.accepted.contains(Risk::election))
        return {};
    return Obstacle{fmt::format("This is ZooKeeper's leader, and nothing proves that {} can vote. "
                                "Restart the followers first, or give --accept=election.",
                                analysis::enumerate_some(followers)),
                    true};
}

Trouble Roll::reason_to_stop() const {
    const auto& state = agent_.state();
    if (!state.refusal.empty()) return state.refusal;
    if (state.page.empty() || settings_.accepted.contains(Risk::other_parts)) return {};
    return "The cluster is no longer healthy. " + state.page;
}

net::Task<Trouble> Roll::begin_window(Step step, bool until_back) {
    if (auto trouble = co_await agent_.renew()) co_return trouble;
    co_return co_await agent_.begin_window(
        step.query(), parameter("for", config::print_duration(settings_.length)) +
                          parameter("reason", settings_.reason) +
                          (until_back ? "&until-back=true" : ""));
}

/// The programs run at the same time, so that no node stops long after the yes.
net::Task<Trouble> Roll::run_for_each(Program program, Step step) {
    const auto results = std::make_shared<Results>();
    std::vector<net::TaskHandle> running;
    const auto start = [&](const std::vector<Node>& nodes, const std::string& subject) {
        running.push_back(
            loop_.start(add_result(outside_.run(call_of(program, nodes, subject)), results)));
    };
    if (!step.host.empty()) start(step.nodes, step.host);
    for (const auto& node : step.nodes) {
        if (step.host.empty()) start({node}, node.name);
    }
    const auto deadline = loop_.in(settings_.length);
    while (results->count < running.size()) {
        if (loop_.now().mono >= deadline)
            co_return fmt::format("`{}` has not ended within {}.", program.front(),
                                  human(settings_.length));
        co_await loop_.wheel().sleep_until(loop_.in(100ms));
    }
    co_return results->first_trouble;
}

net::Task<Trouble> Roll::await_return() {
    const auto& state = agent_.state();
    // The window ends earlier, unless the agent does not answer.
    const auto deadline = loop_.in(settings_.length + 30s);
    while (!agent_.has_window_ended() && loop_.now().mono < deadline) {
        if (state.is_window_open && !state.awaited.empty())
            say_news(fmt::format("Waiting: {}", fmt::join(state.awaited, " ")));
        co_await pause();
    }
    if (!agent_.has_window_ended()) co_return "The agent does not tell whether the nodes are back.";
    if (state.are_nodes_back) {
        outside_.say("Back.");
        co_return std::nullopt;
    }
    const auto why = state.window_ended_by.empty()
                         ? fmt::format("Not back within {}:", human(settings_.length))
                         : fmt::format("The window was ended by {}.", state.window_ended_by);
    co_return fmt::format("{} {}", why, fmt::join(state.awaited, " "));
}

net::Task<Trouble> Roll::await_health() {
    const auto deadline = loop_.in(settings_.length);
    while (!agent_.state().is_healthy && steps_done_ > 0 &&
           !settings_.accepted.contains(Risk::other_parts)) {
        if (auto trouble = reason_to_stop()) co_return trouble;
        if (loop_.now().mono >= deadline) co_return agent_.state().summary;
        say_news("Waiting until the cluster is healthy.");
        co_await pause();
    }
    co_return std::nullopt;
}

net::Task<Ending> Roll::clean_up() {
    const bool has_begun = !steps_.empty() || !left_.empty() || steps_done_ > 0;
    if (trouble_) outside_.say(*trouble_);
    if (claim_.running()) {
        if (const auto trouble = co_await agent_.end_windows()) outside_.say(*trouble);
        if (const auto trouble = co_await enable_workers()) outside_.say(*trouble);
        claim_.cancel();
        co_await agent_.release();
    }
    if (!has_begun) co_return Ending::not_begun;
    if (settings_.is_dry_run) co_return Ending::done;
    steps_.insert(steps_.end(), left_.begin(), left_.end());
    if (steps_.empty() && !trouble_) outside_.say("All nodes are restarted.");
    if (!steps_.empty())
        outside_.say(fmt::format("{} of {} steps are done. This command goes on:\n{}", steps_done_,
                                 steps_done_ + steps_.size(), command_for(steps_, settings_)));
    co_return trouble_ ? Ending::stopped : steps_.empty() ? Ending::done : Ending::nodes_left;
}

std::vector<Node> Roll::leaders_in(const Step& step, std::string_view kind) const {
    auto nodes = step.nodes_of(kind);
    std::erase_if(nodes, [&](const Node& node) {
        return std::ranges::count(agent_.state().leaders, node.name) == 0;
    });
    return nodes;
}

Call Roll::call_of(Program program, const std::vector<Node>& nodes,
                   const std::string& subject) const {
    const auto all = [&](std::string Node::* field) {
        return std::string(
            trimmed(fmt::format("{}", fmt::join(nodes | std::views::transform(field), " "))));
    };
    program.push_back(subject);
    return {std::move(program),
            {{"DRUIDWATCH_CLUSTER", agent_.state().cluster},
             {"DRUIDWATCH_NODE", all(&Node::name)},
             {"DRUIDWATCH_KIND", all(&Node::kind)},
             {"DRUIDWATCH_POD", all(&Node::pod)},
             {"DRUIDWATCH_HOST", nodes.front().host}}};
}

net::Task<void> Roll::pause() { return loop_.wheel().sleep_until(loop_.in(1s)); }

/// An answer may have an age, which changes each second.
void Roll::say_news(const std::string& text) {
    auto words = text;
    std::erase_if(words, [](unsigned char c) { return std::isdigit(c) != 0; });
    if (std::exchange(last_news_, words) != words) outside_.say(text);
}

}  // namespace druidwatch::cli::rolling
