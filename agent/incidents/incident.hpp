#pragma once

#include "history/event.hpp"
#include "invariants/catalog.hpp"

namespace druidwatch::incidents {

using history::Fault;
using history::PartState;
using Duration = WallTime::duration;

/// What users have lost by one part.
struct Impact {
    std::size_t part = 0;     ///< its place in `history::part_names`
    std::string_view text{};  ///< "Queries fail." While the part is broken, of its current faults
    Duration broken_for{};
    PartState state = PartState::broken;  ///< the last one
};

/// One fault of an incident. The faults with one runbook need one repair, so they count as one.
struct FaultCourse {
    Fault fault;  ///< with all parts and culprits that it has had
    WallTime began{};
    std::optional<WallTime> ended{};
    Duration duration{};
    Duration own_time{};       ///< the part of `duration` in which no other fault explained it
    Duration recovery_left{};  ///< for this time, a cause that has ended still explains it

    /// What users lose by it, in sentences.
    std::string effect() const;
    /// For how long it has hurt users, with a higher weight for what queries see.
    Duration harm() const;
    /// The fault with the lowest rank gives the incident its title.
    auto rank_as_title() const { return std::tuple(!fault.fires, !fault.is_critical, -harm()); }
};

/// The time from the break of a part until all broken parts are proved again.
struct Incident {
    std::string cluster;
    WallTime began{};
    std::optional<WallTime> ended{};
    /// All its parts work again. That is known a little before `ended` is set: see `Tracker::calm`.
    bool is_end_proved = false;
    Duration duration{};  ///< without jumps of the wall clock
    /// Of its worst fault that fired. `info` if all ended within their holds, as in a failover.
    invariants::Severity severity = invariants::Severity::info;
    std::optional<Fault> cause{};
    std::string description{};  ///< of the cause
    std::vector<Impact> impacts{};
    std::vector<std::string> nodes{};
    std::vector<const invariants::Invariant*> fired{};  ///< the rows of its faults that fired
    WallTime critical_until{};          ///< the last moment of a critical fault that fired
    std::vector<FaultCourse> faults{};  ///< in the order in which they began

    /// "production-20270102T195210Z"
    std::string id() const;
    /// The summary of the fault that has hurt users most; empty if it has no fault.
    std::string title() const;
    /// Without the mere consequences, and without faults that have ended soon or beside one that
    /// has fired.
    std::vector<FaultCourse> own_faults() const;
    /// Whether a part that broke has this state now.
    bool has(PartState state) const {
        return std::ranges::count(impacts, state, &Impact::state) > 0;
    }
};

/// The cluster, and the second in which the incident began; nullopt if `id` has another form.
std::optional<std::pair<std::string, WallTime>> parse_id(std::string_view id);

/// The fault with the lowest rank is the probable cause.
inline auto rank_as_cause(const Fault& fault) {
    return std::tuple(!fault.fires, !fault.is_critical, fault.is_consequence);
}

/// "ZooKeeper can't write."
std::string summary_of(const Fault& fault);

/// Derives one incident from the changes of the parts. The running agent, the report and the replay
/// all use this class, so a message and a report can't disagree.
class IncidentBuilder {
  public:
    /// `at` is the time of the first change. It is after `began` if the fault was found late.
    IncidentBuilder(std::string cluster, WallTime began, WallTime at);

    /// Counts the time since the last call for the current states.
    void advance(WallTime to);
    void take(WallTime at, const history::PartsChange& change);
    /// Does nothing unless `began` is earlier than the beginning.
    void date_back(WallTime began);
    /// The incident ends at its proof. Without a proof, it ends with its last fault.
    void close();

    /// For example, queries wait for 3 s, and 20 s later the primary dies. Both are one incident
    /// while nothing fires. When the second fault fires, the incident is split into these two.
    struct Split;
    /// nullptr unless small faults had ended by proof before the last fault began.
    const Split* split() const { return split_.get(); }

    bool has_fault() const { return has_fault_; }
    const Incident& incident() const { return incident_; }

  private:
    struct Moment {
        WallTime at;
        Duration after_beginning;
    };

    /// The times of one part, counted from `origin_`.
    struct Course {
        /// From when to when it was broken, as far as a late finding may still change that.
        std::vector<std::pair<Duration, Duration>> broken;
        Duration proved_since{};
    };

    Duration elapsed() const { return now_.after_beginning - origin_; }
    void revise(Impact& impact, Duration time);
    void take_faults(const history::PartsChange& change);
    void take_states(const history::PartsChange& change);
    void follow_split(WallTime at, const history::PartsChange& change);
    void follow_courses(const history::PartsChange& change);
    void end_course(FaultCourse& course) const;

    Incident incident_;
    Moment now_;
    bool has_fault_ = false;
    bool is_critical_ = false;
    history::PartSet had_outage_;  ///< these parts get the text of the outage when they work again
    Moment last_fault_;
    WallTime last_doubt_;
    Duration origin_{};  ///< the first known beginning, counted from the true beginning
    history::ByPart<Course> courses_{};
    bool is_out_of_reach_ = false;
    Duration out_of_reach_until_{};         ///< counted from `origin_`
    std::vector<std::size_t> own_courses_;  ///< of `faults`: present, and explained by no other one
    history::PartSet unproved_at_end_;      ///< the other parts, when the end was proved
    std::shared_ptr<const Split> split_;
};

struct IncidentBuilder::Split {
    IncidentBuilder small;  ///< closed
    IncidentBuilder rest;
};

/// Whether a part is broken, or the whole cluster is out of reach.
bool has_fault(const history::PartsChange& change);

}  // namespace druidwatch::incidents
