#include "simulation/story.hpp"

#include <fmt/ranges.h>

#include "exporters/web/api/documents.hpp"
#include "simulation/judge/chat.hpp"
#include "simulation/judge/downtime.hpp"
#include "simulation/judge/judge.hpp"
#include "simulation/judge/notifications.hpp"
#include "simulation/judge/recorded.hpp"
#include "simulation/operator.hpp"
#include "simulation/other_holds.hpp"
#include "simulation/scenario/faults.hpp"
#include "simulation/trace.hpp"

namespace druidwatch::simulation {
namespace {

/// When everything works again, the alerts must have ended after this time.
constexpr milliseconds alerts_end_within = 90s;
/// A story goes on for this time after everything works again. Then a late false alert is seen.
constexpr milliseconds watched_after = 12s;
/// An agent that is not calm after this time never will be.
constexpr milliseconds calm_within = 12min;

/// If a fault has no end or no judge, the story goes on for this time after the last step.
constexpr milliseconds usual_rest = 2min;

bool is_of_agent(const Step& step) {
    return step.verb == "reload" || step.verb.starts_with("restart-agent") ||
           step.verb == "stop-agent";
}

/// Whether one cause can explain that all these servers fail together.
bool have_one_cause(const Servers& servers, const World& world) {
    const auto all_share = [&](auto property) {
        return all_of(servers, [&](const Server* its) {
            return property(*its) == property(*servers.front());
        });
    };
    return servers == world.servers || all_share([](const Server& its) { return its.machine; }) ||
           all_share([](const Server& its) {
               return its.kind == Kind::overlord ? Kind::master : its.kind;
           });
}

Shown urgency_of(const Alertmanager::Alert& alert) {
    if (alert.is_critical()) return alert.probable_cause.empty() ? Shown::pages : Shown::critical;
    return alert.severity == invariants::Severity::warning ? Shown::warning : Shown::info;
}

/// Plays one scenario: moves the model, runs the agents, and asks the judge.
class Story {
  public:
    Story(const Scenario& scenario, bool explains)
        : play_(scenario.play),
          explains_(explains),
          random_(play_.timing),
          world_(scenario.setup, random_) {
        if (explains_) report_.story.push_back(file_of(world_.setup, world_.servers, 0));
        if (!play_.capture.empty()) world_.capture.emplace(play_.capture);
        if (play_.until > 0s) ends_at_ = scenario_begins + play_.until;
        if (play_.is_replayed || play_.secrets != 0) recorded_.emplace();
        if (play_.has_other_holds) other_holds_.emplace(play_.timing, report_);
        world_.secrets = PlantedSecrets(play_.secrets);
        if (play_.agent_starts > 0s) plan({{0s}, "stop-agent", {}, play_.agent_starts});
        for (const auto& step : scenario.steps) plan(step);
        if (!play_.is_judged && !ends_at_) ends_at_ = last_step_at_ + usual_rest;
        if (world_.setup.has_second_agent)
            second_.emplace(world_, 2, std::bind_front(&Story::answer, this));
    }

    Report run() {
        for (bool is_over = false; !is_over;) {
            while (!events_.empty() && events_.begin()->first <= world_.now)
                events_.extract(events_.begin()).mapped()();
            world_.step();
            past_.step(lasting_faults_ == 0);
            if (std::exchange(version_, world_.version()) != world_.version())
                changed_at_ = world_.now;
            // The next stop may follow a start at once. The judge must see the moment between them.
            if (operator_.restarts() && play_.is_judged) judge_.step();
            run_agents();
            downtime_.step(seen_by_first());
            if (play_.is_traced && running_agent()) trace_.take(first_->snapshot(), world_.now);
            if (world_.now % judged_every != 0ms) continue;
            judge();
            is_over = is_over_now();
        }
        if (explains_) tell_verdicts();
        if (running_agent()) downtime_.compare_with_health();
        if (running_agent() && play_.is_judged && report_.mistakes.empty())
            downtime_.compare_each_second();
        if (recorded_ && play_.is_replayed) recorded_->check_replay(world_.now, report_);
        if (recorded_) look_for_secret("the recording", recorded_->text());
        report_.tally.played = world_.now - scenario_begins;
        report_.trace = trace_.text();
        return std::move(report_);
    }

  private:
    void tell(std::string_view text) { report_.tell(world_.now, text); }

    void plan(const Step& step) {
        const bool is_command =
            Operator::is_command(step) || step.verb == "report" || step.verb == "chat";
        const auto* fault = is_command ? nullptr : &fault_of(step, world_);
        for (const auto time : step.times) {
            const auto at = scenario_begins + time;
            last_step_at_ = std::max(last_step_at_, at + step.lasts.value_or(0s));
            if (is_command) {
                events_.emplace(at, [=, this] {
                    if (step.verb == "report") return print_report();
                    if (step.verb == "chat") return print_chat();
                    operator_.run(step, running_agent(), [this] { users_.check_was_ok(); });
                });
            } else {
                events_.emplace(at, [=, this] { begin(*fault, step); });
                faults_ += step.verb == "reload" || step.verb == "start" ? 0 : 1;
                planned_restarts_ += step.verb == "restart-agent" ? 1 : 0;
            }
        }
    }

    void print_report() {
        report_.outcomes.push_back({"report", downtime_.compare_with_model(), world_.now});
        print_chat();
    }

    void print_chat() { report_.outcomes.push_back({"chat", chat_.summary(), world_.now}); }

    void begin(const Fault& fault, const Step& step) {
        const auto servers = servers_named(step.words, world_);
        const auto text = fmt::format("{} {}", step.verb, fmt::join(step.words, " "));
        tell(text);
        const bool is_partial =
            step.percent < 100 || step.every > 0s || step.verb.ends_with("-between");
        const auto end =
            is_partial ? begin_partial(fault, step, servers) : fault.begin(world_, servers);
        // A restart of the agent counts as a second fault, because the agent forgets what it saw.
        // If the operator delays the alert of a cause, its consequences send messages.
        if (faults_ == 1 && !is_of_agent(step) && have_one_cause(servers, world_) &&
            world_.setup.hold == 0s)
            notifications_.emplace(world_.setup, alertmanager_, report_,
                                   step.verb == "lose-host" && !servers.empty() &&
                                       servers.front()->kind != servers.back()->kind);
        const int weight = is_of_agent(step) ? 0 : 1;
        lasting_faults_ += weight;
        if (weight > 0) changed_at_ = last_fault_at_ = world_.now;
        if (end && !step.lasts) {
            if (!ends_at_) ends_at_ = last_step_at_ + usual_rest;
            return;
        }
        events_.emplace(world_.now + step.lasts.value_or(step_length), [=, this] {
            if (end) {
                tell("over: " + text);
                end();
            }
            lasting_faults_ -= weight;
            if (weight > 0) changed_at_ = world_.now;
        });
    }

    Fault::End begin_partial(const Fault& fault, const Step& step, const Servers& servers) {
        const auto mark = [servers](bool is_partial, int percent) {
            for (auto* server : servers) {
                server->has_partial_fault = is_partial;
                server->percent = percent;
            }
        };
        mark(true, step.percent);
        const auto end = step.every > 0s ? Fault::End() : fault.begin(world_, servers);
        for (auto after = 0ms; step.every > 0s && after + step.turn <= step.lasts;
             after += step.every) {
            events_.emplace(world_.now + after, [=, this, &fault] {
                changed_at_ = world_.now;
                if (const auto end_of_turn = fault.begin(world_, servers))
                    events_.emplace(world_.now + step.turn, end_of_turn);
            });
        }
        return [=] {
            if (end) end();
            mark(false, 100);
        };
    }

    bool does_first_run() const { return world_.agent.runs && !world_.agent.is_starved; }
    Agent* running_agent() { return does_first_run() && first_ ? &*first_ : nullptr; }

    const watch::ClusterSnapshot* seen_by_first() {
        return running_agent() ? &first_->snapshot()->clusters.front() : nullptr;
    }

    void run_agents() {
        if (second_) second_->step();
        if (does_first_run() &&
            (std::exchange(restarts_, world_.agent.restarts) != world_.agent.restarts || !first_))
            start_first();
        operator_.step(running_agent());
        if (does_first_run()) first_->step();
    }

    void start_first() {
        auto memory = first_ ? first_->memory() : Agent::Memory{.archive = &archive_};
        for (auto& past : memory.past) {
            if (world_.agent.forgets_nodes) past.memory = {};
        }
        if (first_)
            archive_.record({{.at = first_->snapshot()->taken.wall,
                              .what = history::AgentChange{.stopped = true}}});
        operator_.leave_agent();
        first_.reset();
        if (restarts_ > 0) recorded_.reset();
        Agent::Recorder record;
        if (recorded_) record = std::bind_front(&Recorded::take, &*recorded_);
        if (other_holds_) record = std::bind_front(&OtherHolds::take, &*other_holds_);
        first_.emplace(world_, 1, std::bind_front(&Story::answer, this), std::move(memory),
                       std::move(record));
    }

    Result<net::HttpResponse> answer(std::string_view host, const net::HttpRequest& request) {
        look_for_secret("a message", request.body);
        if (host == "alertmanager") {
            alertmanager_.take(request.body);
            return http(200);
        }
        if (host == "chat") {
            chat_.take(request.body, world_.now);
            if (play_.is_traced) trace_.add(world_.now, "chat", request.body);
            return http(200);
        }
        const auto& agent = host == "agent1" ? first_ : second_;
        if (!agent) return failure(Reason::refused);
        if (host == "agent1" && !does_first_run()) return failure(Reason::timed_out);
        return http(200, exporters::clusters_document(*agent->snapshot()));
    }

    void look_for_secret(std::string_view place, std::string_view text) {
        constexpr std::size_t shown = 80;
        // A part of the secret is enough, because a long text is cut off.
        const auto at =
            play_.secrets == 0 ? text.npos : text.find(PlantedSecrets::secret.substr(0, 4));
        if (at != text.npos)
            report_.complain(world_.now,
                             fmt::format("{} has a secret: {}", place,
                                         text.substr(at - std::min(at, shown), 2 * shown)));
    }

    static bool says_healthy(const std::optional<Agent>& agent) {
        return agent && agent->snapshot()->clusters.front().health.is_healthy == true;
    }

    void judge() {
        const auto now = world_.now;
        if (!world_.harm.empty()) report_.complain(now, world_.harm);
        if (play_.is_judged) judge_.step();
        chat_.step(seen_by_first(), now);
        if (play_.secrets != 0 && first_ && now % 5s == 0ms)
            look_for_secret("the API", exporters::whole_document(*first_->snapshot(), {}));
        for (const auto& [name, alert] : alertmanager_.take_changes()) {
            note_change(name, alert);
            if (!alert.fires() || !play_.is_judged) continue;
            judge_.check_new(name, alert);
            if (faults_ - planned_restarts_ == 1) judge_.check_planned(name, alert);
            if (notifications_) notifications_->check_page(name, alert, now);
        }
        if (!play_.is_judged) return;
        if (notifications_) notifications_->check_warnings(now);
        users_.step((does_first_run() && says_healthy(first_)) || says_healthy(second_),
                    changed_at_);
        if ((operator_.restarts() || could_roll_know_faults()) && !users_.lasting_lack().empty())
            report_.complain(now, fmt::format("a stop does harm: {}", users_.lasting_lack()));
    }

    /// Whether all faults are older than the answers on which the last yes for `roll` may rest.
    bool could_roll_know_faults() const {
        return operator_.last_stop_of_roll() > last_fault_at_ + 10s;
    }

    void note_change(const std::string& name, const Alertmanager::Alert& alert) {
        tell(alert.fires() ? fmt::format("    fires: {}: {}", name, alert.description)
                           : "    resolved: " + name);
        if (alert.fires() && explains_) tell_evidence(alert.evidence_lines);
        if (!alert.fires() && shown_.contains(name))
            report_.outcomes[shown_.extract(name).mapped()].until = alert.changed_at;
        if (!alert.fires() || urgency_of(alert) > play_.show) return;
        shown_[name] = report_.outcomes.size();
        const auto& cause = alert.probable_cause;
        report_.outcomes.push_back({std::string(name_of(alert.severity)),
                                    cause.empty() ? name : fmt::format("{} (by {})", name, cause),
                                    alert.changed_at});
    }

    bool is_over_now() {
        const bool is_calm = play_.is_judged && judge_end();
        if (!report_.mistakes.empty()) return true;
        return operator_.is_done() && (ends_at_ ? world_.now >= *ends_at_ : is_calm);
    }

    /// Returns whether all works again, and the agent is calm.
    bool judge_end() {
        const bool works = lasting_faults_ == 0 && all_of(world_.servers, &Server::works) &&
                           users_.lasting_lack().empty();
        const auto works_for =
            works_.of(works && does_first_run() && operator_.is_done(), world_.now);
        const bool may_end = events_.empty() && works_for >= watched_after;
        if (works_for > world_.setup.stretched(alerts_end_within)) judge_.check_left();
        const bool is_calm = may_end && is_agent_calm();
        if (may_end && !is_calm && works_for > calm_within)
            report_.complain(world_.now, "the agent does not become calm");
        return is_calm;
    }

    /// It must also say "healthy" again, or an agent that never does would keep the first promise.
    bool is_agent_calm() const {
        const auto is_pending = [](const alerting::Alert& alert) {
            return alert.state == alerting::AlertState::pending && alert.is_violated() &&
                   alert.key.tier != Tier::agent && alert.key.name != "SinglePoint";
        };
        return (says_healthy(first_) || alertmanager_.pages() || !world_.setup.can_be_healthy()) &&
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

    const Scenario::Play play_;
    bool explains_;
    Random random_;
    World world_;
    Report report_;
    Past past_{world_};
    Alertmanager alertmanager_{world_};
    Users users_{world_, past_, alertmanager_, report_};
    Judge judge_{world_, past_, alertmanager_, report_};
    std::optional<Notifications> notifications_;  ///< if the story has only one fault
    std::optional<Recorded> recorded_;
    std::optional<OtherHolds> other_holds_;
    history::HistoryWriter archive_{{}, [] { return Instant{{}, story_begins}; }};  ///< in memory
    Downtime downtime_{world_, past_, judge_, archive_, report_};
    Chat chat_{report_};
    Trace trace_;
    std::multimap<Time, std::function<void()>> events_;
    std::map<std::string, std::size_t> shown_;  ///< the outcome of each alert that fires
    int faults_ = 0;
    int planned_restarts_ = 0;  ///< of the agent. They count among `faults_`
    int lasting_faults_ = 0;
    std::uint64_t version_ = 0;
    Time changed_at_{0};  ///< a fault, an election or an announcement
    Time last_fault_at_{0};
    Time last_step_at_ = scenario_begins;
    std::optional<Time> ends_at_;  ///< nullopt: when the agent is calm
    Duration works_;
    int restarts_ = 0;
    std::optional<Agent> first_;
    std::optional<Agent> second_;
    Operator operator_{world_, alertmanager_, report_};
};

}  // namespace

Report simulate(const Scenario& scenario, bool explains) { return Story(scenario, explains).run(); }

}  // namespace druidwatch::simulation
