#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace druidwatch::cluster {

/// Says whether segments of one data source went with a Historical. Druid's counts don't tell a
/// lost segment from a new one, so this follows from the order of counts and departures. The table
/// in loss.cpp has all transitions.
class Loss {
  public:
    enum class State : std::uint8_t {
        whole,              ///< nothing is missing, except perhaps new segments
        short_since_start,  ///< of the agent, which may have missed a departure
        suspected,          ///< segments are missing since a departure, but they may be new ones
        lost,
    };

    enum class Event : std::uint8_t {
        first_count_is_short,
        last_replicas_left,  ///< segments are missing, and absent servers may have had all replicas
        replicas_left,       ///< the same, but either of the two is not shown
        share_rose,          ///< the Coordinator has loaded segments
        loading_stalled,     ///< the number of unavailable segments does not fall
        segments_returned,   ///< the share is as before, or the servers are back
        nothing_unavailable,  ///< by the last run of the duties, or by new rules
    };

    /// The departures that explain a loss.
    struct Cause {
        std::set<std::string> servers{};
        /// The share without the loss; nullopt if a clone hides the loss.
        std::optional<double> percent_before{};
    };

    Loss() = default;
    Loss(State state, Cause cause) : state_(state), cause_(std::move(cause)) {}

    /// The two events about replicas have a cause.
    void take(Event event, const Cause& cause);
    void take(Event event) { take(event, Cause()); }

    State state() const { return state_; }
    bool is(State state) const { return state_ == state; }
    bool has_cause() const { return is(State::suspected) || is(State::lost); }
    /// Empty unless `has_cause`.
    const Cause& cause() const { return cause_; }

  private:
    State state_ = State::whole;
    Cause cause_;
};

}  // namespace druidwatch::cluster
