#pragma once

#include <optional>
#include <vector>

#include "base/time.hpp"

namespace druidwatch::cluster {

/// What the Historicals that could take the waiting work are doing.
struct Loading {
    enum class Pace {
        none,    ///< too few of them have loaded anything lately
        steady,  ///< they load something in each run of the duties
        busy,    ///< most of them work through a queue, so new work must wait
    };

    Pace pace = Pace::none;
    double new_per_run = 0;  ///< work that comes and ends without a change of the count
};

/// Decides whether the oldest of the segments or replicas that wait gets loaded.
///
/// Druid reports only their number. If the counts are 10, 11, 10, 12, 10, other work has come and
/// ended, and ten still wait. So only a count below the lowest one is progress. Steady jobs give
/// counts such as 3, 1, 4, 2 for ever. There, the lowest count is no more than a few runs load.
class Backlog {
  public:
    /// A new segment waits for a run of the duties, is loaded, and is counted by the next run.
    static constexpr int runs_to_load = 3;

    /// A patience of 0 means that the count is known to have no new work.
    void update(double waiting, Monotonic now, milliseconds patience, Loading loading);

    bool is_empty() const { return changes_.empty(); }
    bool was_never_empty_since(Monotonic time) const {
        return !is_empty() && changes_.front().at <= time;
    }
    /// The last count was no progress. The agent then counts more often.
    bool is_suspect() const { return suspect_since_.has_value(); }
    /// There was no progress for the whole patience.
    bool is_stalled() const { return stalled_since_.has_value(); }
    /// The last count shows the stall. Otherwise new work hides whether the stall has ended.
    bool shows_stall() const { return is_stalled() && shows_stall_; }

    /// These two know the last ten minutes. Both are 0 without a count.
    double lowest(Monotonic from, Monotonic to) const;
    /// The most work that has come and ended again: 3 for the counts 10, 15, 12.
    double largest_turnover(Monotonic from) const;

  private:
    struct Change {
        Monotonic at;
        double waiting;
    };

    /// The change whose count was valid at that time, or else the first change.
    std::vector<Change>::const_iterator valid_at(Monotonic time) const;

    std::vector<Change> changes_;  ///< since nothing waited; oldest first
    double oldest_work_ = 0;       ///< a count below this is progress
    std::optional<Monotonic> suspect_since_;
    std::optional<Monotonic> stalled_since_;
    Monotonic proved_until_{};  ///< until then, new work does not hide the stall
    bool shows_stall_ = false;
};

}  // namespace druidwatch::cluster
