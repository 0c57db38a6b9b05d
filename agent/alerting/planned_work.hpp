#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace druidwatch::alerting {

/// What one evaluation says about the nodes behind a violation: see `invariants::AbsentNodes`.
struct Absence {
    std::vector<std::string> nodes{};
    std::optional<Monotonic> restart_awaited_until{};
};

/// Remembers for one alert which stopped nodes explain it, and whether it waits for their restart.
///
/// A single evaluation is not enough for that. A violation outlasts the return of its node, and one
/// slow answer of the spare must not end the wait.
class PlannedWork {
  public:
    /// After this time without an absent node, a violation is a fault of its own. A later stop does
    /// not explain it either.
    static constexpr milliseconds outlasts_absence = 1min;
    /// If the restart no longer explains the violation, the alert waits this much longer.
    static constexpr milliseconds last_wait = 5s;

    enum class Kind {
        warning,  ///< only the nodes that are absent now count
        outage,   ///< a second failure stays a part of the outage after its node is back
        event,    ///< the nodes count that were absent when it happened
    };

    explicit PlannedWork(Monotonic since = {}) : explained_at_(since) {}

    /// Call it for each violation. Updates `nodes`, which are those of the alert.
    void follow(const Absence& absence, Kind kind, std::vector<std::string>& nodes, Monotonic now);

    /// Until when a pending alert must not fire; a time in the past if it may.
    Monotonic waits_until() const { return waits_until_; }

  private:
    Monotonic explained_at_;
    Monotonic waits_until_ = Monotonic::min();
    bool is_own_fault_ = false;
};

}  // namespace druidwatch::alerting
