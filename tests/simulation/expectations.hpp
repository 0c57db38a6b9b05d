#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "alerting/alert.hpp"
#include "simulation/world.hpp"

namespace druidwatch::simulation {

/// When an alert must fire.
struct Deadline {
    milliseconds within;  ///< from when something is wrong
    /// The agent can't prove it without these. While it does not reach one of them, the time does
    /// not run.
    std::vector<const Server*> needs;
    /// The agent proves it by a change that it must have seen. After a restart it can't.
    bool is_proved_by_change = false;
    /// The agent proves it by a question that may block Druid. After a silence of a master or a
    /// Router, it waits up to a minute before it asks such a question again.
    bool needs_slow_question = false;
};

/// What the truth about the world demands of one alert.
struct Expectation {
    std::string alert;  ///< "master NodeDown m1"
    /// Whether something is wrong now that the alert reports.
    std::function<bool()> is_wrong;
    std::optional<Deadline> deadline{};  ///< nullopt: the alert may fire, but need not
    /// The alert may begin to fire as long as this time after it was right again.
    milliseconds aftermath = 20s;

    /// Whether the alert tells of something that happened once, and tells it for minutes.
    bool looks_back() const { return aftermath > 1min; }
};

/// Knows the truth, and compares the agent's alerts with it. It derives the truth
/// from what the simulated servers do, not from what they answer.
class Expectations {
  public:
    /// `start`: when the story began.
    Expectations(const World& world, bool srvr_only, WallTime start);

    /// Notes who leads. Call it in every step in which the world moves, after it has moved.
    void note_leaders(Time now);

    /// The agent has restarted. All times begin again, because it has forgotten what it knew.
    void note_restart(Time now);

    /// Notes what is wrong. Call it before the functions below.
    void step(Time now);

    /// Takes the alerts whenever they have changed. Returns what is wrong with them: an alert
    /// fires that nothing justifies, or it says that it was violated while all was right.
    std::vector<std::string> false_alerts(const std::vector<alerting::Alert>& alerts, Time now);

    /// Alerts that should fire by now and do not.
    std::vector<std::string> missed_alerts(Time now);

    /// Alerts that fire although everything has been right for long.
    std::vector<std::string> left_alerts() const;

  private:
    struct Period {
        Time from;
        Time to;
    };
    struct Watched {
        Expectation expectation;
        std::optional<Time> wrong_since{};  ///< the deadline counts from here
        /// Oldest first. If one began during `blind_`, it begins with that period.
        std::vector<Period> wrong_times{};
        bool was_reported = false;

        bool was_wrong_since(Time time) const {
            return !wrong_times.empty() && wrong_times.back().to >= time;
        }
    };
    /// A node that is in charge, as the agent must have noticed it.
    struct Noticed {
        const Server* node = nullptr;    ///< it is in charge now
        Time since{0};                   ///< since then it is, and the agent reaches everybody
        const Server* before = nullptr;  ///< who was in charge and was noticed last
        std::optional<Time> change{};  ///< when the agent must have noticed that it is another node
    };

    void add(std::string alert, std::function<bool()> is_wrong,
             std::optional<Deadline> deadline = {}, milliseconds aftermath = 20s);
    void add_ensemble(bool srvr_only);
    void add_databases();
    void add_masters();
    void add_role(Role role);
    void add_query_nodes();
    void add_hosts();
    void find_what_is_wrong(Time now, bool has_just_restarted);
    bool is_recent(const std::optional<Time>& at, milliseconds within) const;
    void notice(Noticed& noticed, const Server* node, const std::vector<const Server*>& needs);
    bool must_tell_of(const std::optional<Time>& failover, const Noticed& noticed) const;
    bool is_reached(const std::vector<const Server*>& servers) const;
    bool can_read_zookeeper() const;
    bool is_justified(const std::string& alert, Time now) const;
    bool was_right(const std::string& alert, Time at) const;

    const World& world_;
    WallTime start_;
    // For `Deadline::needs`.
    std::vector<const Server*> members_;
    std::vector<const Server*> databases_;
    std::vector<const Server*> masters_;
    std::vector<const Server*> brokers_;
    std::vector<Watched> all_;
    std::vector<Watched*> wrong_;  ///< those that are wrong now
    std::set<std::string> firing_;
    std::set<std::string> kept_;  ///< firing, although the agent knows that all is right
    // What happened once and is reported for a quarter of an hour.
    std::array<const Master*, 2> leaders_{};          ///< by Role: who led last
    std::array<std::optional<Time>, 2> led_until_{};  ///< by Role
    std::array<Time, 2> leads_since_{};               ///< by Role: without a break
    /// By Role: who last led for longer than the agent's interval, and until when.
    std::array<const Master*, 2> visible_leaders_{};
    std::array<Time, 2> visibly_led_until_{};
    std::array<std::vector<Time>, 2> changes_{};  ///< by Role: of the first entry in the latch
    std::array<std::uint64_t, 2> first_entries_{};
    std::array<std::optional<Time>, 2> slow_failover_{};
    std::array<std::optional<Time>, 2> failover_{};
    std::optional<Time> promotion_;
    std::array<bool, 2> writable_{true, false};
    std::array<Noticed, 2> noticed_leaders_;  ///< by Role
    Noticed noticed_primary_;
    /// When the agent last had no CPU time, or did not reach a master.
    std::optional<Period> blind_;
    std::optional<Time> druid_silent_at_;           ///< when a master or the Router was silent last
    std::optional<Time> restarted_at_;              ///< the agent
    std::optional<Time> restarted_without_cpu_at_;  ///< the agent
    /// Servers that have not worked since the agent restarted, so it has never heard of them.
    std::set<const Server*> never_heard_;
    bool is_druid_silent_ = false;
    bool has_world_moved_ = false;  ///< since the last `step`
    Time noted_at_{0};              ///< the last call of `note_leaders`
};

}  // namespace druidwatch::simulation
