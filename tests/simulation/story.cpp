#include "simulation/story.hpp"

#include <fmt/format.h>

#include "simulation/agent.hpp"
#include "simulation/expectations.hpp"
#include "simulation/faults.hpp"
#include "simulation/notifications.hpp"
#include "simulation/recorded.hpp"
#include "support/scene.hpp"

namespace druidwatch::simulation {
namespace {

/// When everything is right again, the alerts must have ended after this time.
constexpr milliseconds alerts_end_within = 90s;
/// A story goes on for this time after everything is right again. Then a late false alert is seen.
constexpr milliseconds watched_after = 35s;
/// An agent that is not calm after this time never will be.
constexpr milliseconds calm_within = 10min;
constexpr milliseconds compared_every = 250ms;
/// Alerts are read when one fires or resolves. Their other changes are read in this interval.
constexpr milliseconds alerts_read_every = 10s;
/// Of so many seeds, one plays a whole hour, for alerts that last for minutes.
constexpr std::uint64_t whole_hour_every = 500;
/// In one of so many stories, the agent judges from its first answer on. In the others it begins
/// after a second. That second needs much CPU time, and is almost the same in each story.
constexpr std::uint64_t start_judged_every = 10;

/// Whether the story is recorded and replayed, which needs much CPU time. That is each 50th
/// story, but only each fifth of the whole hours.
bool is_recorded(std::uint64_t seed) {
    if (seed % whole_hour_every == 0) return seed / whole_hour_every % 5 == 1;
    return seed % 50 == 0;
}

/// The remainder is 3 to leave out the recorded seeds, whose agent must not restart.
Cuts cuts_of(std::uint64_t seed) {
    return seed % 10 == 3 ? Cuts::by_name_or_one_way : Cuts::both_ways;
}

const Instant start{Monotonic{1h},
                    WallTime{std::chrono::sys_days{std::chrono::year{2026} / 12 / 18}}};

class Story {
  public:
    explicit Story(std::uint64_t seed)
        : chance_(seed),
          srvr_only_(chance_.one_in(3)),
          world_(clock_, chance_, chance_.one_in(2) ? 30s : 6s),
          agent_(world_, chance_, start, srvr_only_),
          expectations_(world_, srvr_only_, start.wall),
          is_whole_hour_(seed % whole_hour_every == 0),
          faults_(is_whole_hour_ ? draw_hour(chance_) : draw_story(chance_, cuts_of(seed))) {
        if (seed % start_judged_every != 0) agent_.judge_from(1s);
        if (chance_.one_in(3)) reload_at_ = chance_.between(0s, faults_.back().ends);
        if (is_recorded(seed)) {
            recorded_.emplace(test::small_cluster(), config::Global{}, start);
            agent_.record_into(recorded_->inputs);
        } else if (reload_at_) {
            removes_broker_ = chance_.one_in(4);
        } else if (chance_.one_in(4)) {
            restart_at_ = chance_.between(5s, faults_.back().ends);
        }
        tell(fmt::format("session timeout {}, {}", human(world_.session_timeout),
                         srvr_only_ ? "only srvr is allowed" : "mntr is allowed"));
    }

    Report run() {
        while (!is_over()) {
            clock_.step();
            now_ = clock_.now();
            if (clock_.is_world_moving()) move_faults();
            world_.step();
            if (clock_.is_world_moving()) expectations_.note_leaders(now_);
            if (!world_.is_agent_starved) {
                agent_.step(start + now_, now_);
                if (recorded_ && now_ % 1s == 0ms) recorded_->look(agent_.known(), start + now_);
            }
            if (now_ % compared_every == 0ms) compare();
        }
        if (recorded_) complain(recorded_->differences());
        report_.played = now_;
        return std::move(report_);
    }

  private:
    void tell(std::string text) {
        const auto at = std::chrono::floor<seconds>(now_);
        report_.story.push_back(fmt::format("{:02}:{:02}.{:03}  {}", at / 1min, at % 1min / 1s,
                                            (now_ - at).count(), std::move(text)));
    }

    /// Whether everything has been right for `time`.
    bool is_healed_for(milliseconds time) const {
        return last_end_ && now_ - *last_end_ >= time &&
               std::ranges::none_of(
                   faults_, [&](const Fault& fault) { return fault.begins <= now_ && fault.end; });
    }

    bool is_over() {
        if (is_whole_hour_) return now_ >= 1h;
        if (now_ % compared_every != 0ms) return false;
        const bool is_any_left =
            std::ranges::any_of(faults_, [](const Fault& fault) { return fault.begin != nullptr; });
        if (is_any_left || !is_healed_for(watched_after)) return false;
        if (now_ - *last_end_ > calm_within) {
            complain({"the agent does not become calm"});
            return true;
        }
        const bool may_end =
            now_ - *last_end_ > alerts_end_within || expectations_.left_alerts().empty();
        return may_end && agent_.is_calm();
    }

    void move_faults() {
        for (auto& fault : faults_) {
            if (fault.begin && clock_.has_reached(fault.begins)) {
                tell(fmt::format("{}, for {}", fault.text, human(fault.ends - fault.begins)));
                std::exchange(fault.begin, nullptr)(world_);
                if (fault.restarts_agent) restart_at_ = now_;
            }
            if (fault.end && clock_.has_reached(fault.ends)) {
                tell("over: " + fault.text);
                std::exchange(fault.end, nullptr)(world_, now_);
                last_end_ = now_;
            }
        }
        if (reload_at_ && clock_.has_reached(*reload_at_)) {
            tell(removes_broker_ ? "the agent reloads its configuration, which has no b2 any more"
                                 : "the agent reloads its configuration");
            reload_at_.reset();
            world_.druid.brokers().back().is_watched = !removes_broker_;
            agent_.reload(start + now_);
        }
        if (restart_at_ && clock_.has_reached(*restart_at_)) {
            tell("the agent restarts");
            restart_at_.reset();
            has_restarted_in_fault_ |=
                !faults_.front().restarts_agent && now_ >= faults_.front().begins;
            agent_.restart(start + now_);
            expectations_.note_restart(now_);
        }
    }

    void compare() {
        expectations_.step(now_);
        if (agent_.take_alert_change() || notifications_.is_due(now_) ||
            now_ % alerts_read_every == 0ms) {
            const auto alerts = agent_.known().alerts();
            tell_alerts(alerts);
            complain(expectations_.false_alerts(alerts, now_));
            note_notifications(alerts);
        }
        complain(expectations_.missed_alerts(now_));
        if (!is_healed_for(alerts_end_within)) return;
        for (auto& left : expectations_.left_alerts()) {
            if (reported_left_.insert(left).second) complain({left});
        }
    }

    void tell_alerts(const std::vector<alerting::Alert>& alerts) {
        std::set<std::string> firing;
        for (const auto& alert : alerts) {
            if (alert.state != alerting::AlertState::firing) continue;
            const auto name =
                fmt::format("{} {} {}", alert.key.tier, alert.key.name, alert.key.node);
            firing.insert(name);
            if (firing_.contains(name)) continue;
            const auto cause = alert.probable_cause.empty()
                                   ? std::string{}
                                   : ", because of " + alert.probable_cause;
            tell(fmt::format("    fires: {}{}: {}", name, cause, alert.description));
            for (const auto& [who, said, at] : alert.evidence) {
                tell(fmt::format("        {}: {} ({})", who, said, rfc3339(at).substr(11, 12)));
            }
            if (alert.severity == invariants::Severity::critical && cause.empty()) note_page(name);
        }
        for (const auto& name : firing_) {
            if (!firing.contains(name)) tell("    resolved: " + name);
        }
        firing_ = std::move(firing);
    }

    /// A restart of the agent during a fault is a second fault: the agent forgets what it saw.
    bool has_one_fault() const { return faults_.size() == 1 && !has_restarted_in_fault_; }

    /// A critical alert without a cause pages somebody. For one fault, this must happen only once.
    /// Alertmanager puts all alerts about masters into one notification, if they come in time.
    void note_page(const std::string& alert) {
        constexpr milliseconds group_wait = 15s;
        const auto is_about_masters = [](const std::string& name) {
            return name.starts_with("master ") || name.starts_with("coordinator ") ||
                   name.starts_with("overlord ");
        };
        if (page_.empty()) {
            page_ = alert;
            paged_at_ = now_;
        }
        const bool is_same_page =
            is_about_masters(page_) && is_about_masters(alert) && now_ - paged_at_ <= group_wait;
        // The last watched Broker and the database may be on the same host.
        if (removes_broker_ && alert.starts_with("broker ") != page_.starts_with("broker ")) return;
        if (!has_one_fault() || page_ == alert || is_same_page) return;
        complain({fmt::format("a second page for one fault: {}, after {}", alert, page_)});
    }

    /// A lost host is one notification, although a server of each tier is down.
    void note_notifications(const std::vector<alerting::Alert>& alerts) {
        for (auto& sent : notifications_.step(alerts, now_)) {
            tell("    notification: " + sent);
            // What the agent may not ask is no part of the fault.
            if (sent.starts_with("agent ")) continue;
            // It looks back ten minutes, so it may fire for longer than its cause.
            if (sent.contains(" LeaderFlapping")) continue;
            // Its cause is the reload that has removed the second Broker.
            if (removes_broker_ && sent.starts_with("broker NoRedundancy")) continue;
            const bool is_lost_host = has_one_fault() && faults_.front().is_lost_host;
            if (is_lost_host && !notified_.empty()) {
                complain({fmt::format("a second notification for one lost host: {}, after {}", sent,
                                      notified_)});
            }
            notified_ = std::move(sent);
        }
    }

    void complain(std::vector<std::string> mistakes) {
        for (auto& mistake : mistakes) {
            tell("MISTAKE: " + mistake);
            report_.mistakes.push_back(std::move(mistake));
        }
    }

    Clock clock_;
    Random chance_;
    bool srvr_only_;
    World world_;
    Agent agent_;
    Expectations expectations_;
    bool is_whole_hour_;
    std::vector<Fault> faults_;
    std::optional<Recorded> recorded_;
    std::optional<Time> reload_at_;
    bool removes_broker_ = false;  ///< from the configuration, with the reload
    std::optional<Time> restart_at_;
    bool has_restarted_in_fault_ = false;
    std::optional<Time> last_end_;
    Time now_{0};
    std::set<std::string> firing_;
    std::set<std::string> reported_left_;
    Notifications notifications_{start.wall};
    std::string notified_;  ///< the last notification about warnings
    std::string page_;      ///< the first alert that paged somebody
    Time paged_at_{0};
    Report report_;
};

}  // namespace

Report simulate(std::uint64_t seed) { return Story(seed).run(); }

}  // namespace druidwatch::simulation
