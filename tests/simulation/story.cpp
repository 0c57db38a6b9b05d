#include "simulation/story.hpp"

#include "exporters/web/api/documents.hpp"
#include "simulation/agent.hpp"
#include "simulation/faults.hpp"
#include "simulation/judge/judge.hpp"
#include "simulation/judge/notifications.hpp"
#include "simulation/judge/recorded.hpp"
#include "simulation/judge/users.hpp"
#include "simulation/rolling_restart.hpp"

namespace druidwatch::simulation {
namespace {

/// When everything works again, the alerts must have ended after this time.
constexpr milliseconds alerts_end_within = 90s;
/// A story goes on for this time after everything works again. Then a late false alert is seen.
constexpr milliseconds watched_after = 12s;
/// An agent that is not calm after this time never will be.
constexpr milliseconds calm_within = 12min;

const KindOfFault* fault_played_alone(std::uint64_t seed) {
    const auto number = seed % seeds_of_a_round;
    return number < kinds_of_faults().size() ? &kinds_of_faults()[number] : nullptr;
}

Setup setup_for(const KindOfFault* kind, Random& random) {
    auto setup = draw_setup(random);
    while (kind && !kind->fits(setup)) setup = draw_setup(random);
    return setup;
}

class Story {
  public:
    Story(std::uint64_t seed, bool explains)
        : explains_(explains),
          random_(seed),
          world_(setup_for(fault_played_alone(seed), random_), random_) {
        tell(describe(world_.setup));
        if (const auto* kind = fault_played_alone(seed)) {
            plan({draw_alone(world_, *kind)});
        } else if (seed % (2 * seeds_of_a_round) == seeds_of_a_round - 1) {
            plan(draw_half_hour(world_));
            shortest_ = 55min;  // so that the alerts about failovers end
        } else if (random_.one_in(25)) {
            rolling_restart_.emplace(world_, report_);
            if (random_.one_in(2)) plan({draw_loss_of_spare(world_)});
        } else {
            plan(draw_faults(world_));
            plan_for_agent();
            if (random_.one_in(50)) recorded_.emplace();
        }
        if (world_.setup.has_second_agent)
            second_.emplace(world_, 2, std::bind_front(&Story::answer, this));
    }

    Report run() {
        const auto begins = world_.now;
        for (bool is_over = false; !is_over;) {
            while (!events_.empty() && events_.begin()->first <= world_.now)
                events_.extract(events_.begin()).mapped()();
            world_.step();
            past_.step(lasting_faults_ == 0);
            if (std::exchange(version_, world_.version()) != world_.version())
                changed_at_ = world_.now;
            // The next stop may follow a start at once. The judge must see the moment between them.
            if (rolling_restart_) judge_.step();
            run_agents();
            if (world_.now % judged_every != 0ms) continue;
            judge();
            is_over = judge_end();
        }
        if (recorded_) recorded_->check_replay(world_.now, report_);
        report_.tally.played = world_.now - begins;
        return std::move(report_);
    }

  private:
    void tell(std::string_view text) { report_.tell(world_.now, text); }

    void plan(const std::vector<Fault>& faults) {
        const auto add = [&](Time at, const std::string& text, const Fault::Action& action,
                             int more_faults) {
            events_.emplace(at, [=, this] {
                if (!text.empty()) tell(text);
                action();
                lasting_faults_ += more_faults;
                changed_at_ = world_.now;
            });
        };
        for (const auto& fault : faults) {
            add(fault.begins, fmt::format("{}, until {}", fault.text, clock_time(fault.ends)),
                fault.begin, 1);
            for (const auto& [after, action] : fault.meanwhile)
                add(fault.begins + after, {}, action, 0);
            add(fault.ends, "over: " + fault.text, fault.end, -1);
        }
        if (faults.size() == 1 && faults.front().is_single) single_fault_ = faults.front();
    }

    /// The agent may reload, restart, or start for the first time while faults last.
    void plan_for_agent() {
        const auto at = random_.between(world_.now, events_.rbegin()->first);
        if (random_.one_in(4)) {
            events_.emplace(at, [this] {
                tell("the agent reloads");
                ++world_.edition_of_file;
            });
        } else if (random_.one_in(3)) {
            world_.agent.runs = random_.one_in(2);
            events_.emplace(at, [this] {
                world_.agent.runs = true;
                ++world_.agent.restarts;
            });
        }
    }

    bool does_first_run() const { return world_.agent.runs && !world_.agent.is_starved; }

    void run_agents() {
        if (second_) second_->step();
        if (!does_first_run()) return;
        if (std::exchange(restarts_, world_.agent.restarts) != world_.agent.restarts || !first_)
            start_first();
        if (rolling_restart_) rolling_restart_->step(*first_);
        first_->step();
    }

    void start_first() {
        if (restarts_ > 0) {
            tell(first_ ? "the agent restarts" : "the agent starts");
            single_fault_.reset();
        }
        auto memory = first_ ? first_->memory() : Agent::Memory();
        first_.reset();
        if (restarts_ > 0) recorded_.reset();
        first_.emplace(
            world_, 1, std::bind_front(&Story::answer, this), std::move(memory),
            recorded_ ? std::bind_front(&Recorded::take, &*recorded_) : Agent::Recorder());
    }

    Result<net::HttpResponse> answer(std::string_view host, const net::HttpRequest& request) {
        if (host == "alertmanager") {
            alertmanager_.take(request.body);
            return http(200);
        }
        const auto& agent = host == "agent1" ? first_ : second_;
        if (!agent) return failure(Reason::refused);
        if (host == "agent1" && !does_first_run()) return failure(Reason::timed_out);
        return http(200, exporters::clusters_document(*agent->snapshot()));
    }

    static bool says_healthy(const std::optional<Agent>& agent) {
        return agent && agent->snapshot()->clusters.front().health.is_healthy == true;
    }

    void judge() {
        const auto now = world_.now;
        judge_.step();
        for (const auto& [name, alert] : alertmanager_.take_changes()) {
            tell(alert.fires() ? fmt::format("    fires: {}: {}", name, alert.description)
                               : "    resolved: " + name);
            if (!alert.fires()) continue;
            if (explains_) tell_evidence(alert.evidence_lines);
            judge_.check_new(name, alert);
            if (single_fault_) notifications_.check_page(name, alert, now);
        }
        if (single_fault_ && single_fault_->is_lost_host) notifications_.check_warnings(now);
        users_.step((does_first_run() && says_healthy(first_)) || says_healthy(second_),
                    changed_at_);
        if (rolling_restart_ && !users_.lasting_lack().empty())
            report_.complain(now, fmt::format("a stop does harm: {}", users_.lasting_lack()));
    }

    /// Returns whether the story is over.
    bool judge_end() {
        const bool works = lasting_faults_ == 0 && all_of(world_.servers, &Server::works) &&
                           users_.lasting_lack().empty();
        const auto works_for = works_.of(
            works && does_first_run() && (!rolling_restart_ || rolling_restart_->is_over()),
            world_.now);
        const bool may_end =
            events_.empty() && world_.now >= shortest_ && works_for >= watched_after;
        if (works_for > alerts_end_within) judge_.check_left();
        const bool is_calm = may_end && is_agent_calm();
        if (may_end && !is_calm && works_for > calm_within)
            report_.complain(world_.now, "the agent does not become calm");
        if (explains_ && !report_.mistakes.empty()) tell_verdicts();
        return is_calm || !report_.mistakes.empty();
    }

    /// It must also say "healthy" again, or an agent that never does would keep the first promise.
    bool is_agent_calm() const {
        const auto is_pending = [](const alerting::Alert& alert) {
            return alert.state == alerting::AlertState::pending && alert.violated_now &&
                   alert.key.tier != Tier::agent && alert.key.name != "SinglePoint";
        };
        return (says_healthy(first_) || alertmanager_.pages()) &&
               none_of(first_->snapshot()->clusters.front().alerts, is_pending) &&
               !judge_.is_any_left();
    }

    void tell_evidence(std::string_view lines) {
        for (const auto line : std::views::split(lines, '\n'))
            tell("        " + std::string(line.begin(), line.end()));
    }

    void tell_verdicts() {
        if (!first_) return;
        const auto snapshot = first_->snapshot();
        const auto& cluster = snapshot->clusters.front();
        tell("the agent says: " + cluster.health.sentence);
        for (const auto& [row, verdicts] : cluster.evaluated.rows()) {
            for (const auto& verdict : verdicts) {
                if (!verdict.text.empty())
                    tell(fmt::format("      {} {} {}: {}", to_string(row->id), verdict.node,
                                     name_of(verdict.state), verdict.text));
            }
        }
    }

    bool explains_;
    Random random_;
    World world_;
    Report report_;
    Past past_{world_};
    Alertmanager alertmanager_{world_};
    Users users_{world_, past_, alertmanager_, report_};
    Judge judge_{world_, past_, alertmanager_, report_};
    Notifications notifications_{world_.setup, alertmanager_, report_};
    std::optional<Recorded> recorded_;
    std::optional<RollingRestart> rolling_restart_;
    std::multimap<Time, Fault::Action> events_;
    /// The only fault of the story. A restart of the agent is a second fault, because the agent
    /// forgets what it saw.
    std::optional<Fault> single_fault_;
    int lasting_faults_ = 0;
    std::uint64_t version_ = 0;
    Time changed_at_{0};  ///< a fault, an election or an announcement
    Time shortest_{0};
    Duration works_;
    int restarts_ = 0;
    std::optional<Agent> first_;
    std::optional<Agent> second_;
};

}  // namespace

Report simulate(std::uint64_t seed, bool explains) { return Story(seed, explains).run(); }

}  // namespace druidwatch::simulation
