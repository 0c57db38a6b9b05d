#pragma once

#include "history/parts.hpp"
#include "simulation/judge/alertmanager.hpp"
#include "simulation/judge/expectations.hpp"
#include "simulation/judge/planned_work.hpp"
#include "simulation/judge/report.hpp"

namespace druidwatch::simulation {

constexpr milliseconds judged_every = 250ms;

/// Compares each alert with the expectations: it fires only with its fault, it fires in time, and
/// it ends.
class Judge {
  public:
    Judge(const World& world, const Past& past, const Alertmanager& alertmanager, Report& report);

    /// Notes what is wrong now, and complains about alerts that are late.
    void step();
    /// Call it when an alert begins to fire.
    void check_new(const std::string& name, const Alertmanager::Alert& alert);
    /// Call it, too, if the story has only one fault.
    void check_planned(const std::string& name, const Alertmanager::Alert& alert);
    /// Whether an alert fires whose end is still to come.
    bool is_any_left() const;
    /// Call it when these have had enough time to end.
    void check_left();

    /// Why an alert that breaks a part may fire now.
    struct Ground {
        bool is_true = false;
        std::optional<Allowance> allowance{};
    };
    history::ByPart<Ground> grounds_to_break() const;

  private:
    struct Period {
        Time from;
        Time to;
    };

    struct Watched : Expectation {
        history::PartSet breaks;
        std::vector<Period> periods{};  ///< in which it was true, oldest first
        bool is_true_now = false;
        Time provable_since{0};
        Time planned_until{0};              ///< its deadline begins when the planned work is over
        std::ptrdiff_t silent_servers = 0;  ///< of those that the proof is about
        Time cause_changed_at{0};           ///< when that number changed

        std::optional<Allowance> obstacle{};  ///< the last one
        bool was_demanded = false;
        bool was_excused = false;

        bool is_about(std::string_view name) const;
        bool was_true(Time from, Time to) const;
    };

    void check_deadline(Watched& one);
    /// The expectation that explains the alert at some moment of this time; one without an
    /// allowance goes first.
    const Watched* explanation_of(const std::string& name, Time from, Time to) const;
    /// Why the alert may still fire, long after its fault.
    std::optional<Allowance> reason_to_stay(const std::string& name,
                                            const Alertmanager::Alert& alert) const;

    const World& world_;
    const Past& past_;
    const Alertmanager& alertmanager_;
    Report& report_;
    PlannedWork planned_{world_};
    std::vector<Watched> all_;
    std::set<std::pair<std::string, Allowance>> excused_for_staying_;
};

}  // namespace druidwatch::simulation
