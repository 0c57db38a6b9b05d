#pragma once

#include <boost/container/static_vector.hpp>

#include "base/time.hpp"

namespace druidwatch::cluster {

/// Remembers how long one node took for its last small sample queries, and how long it usually
/// takes.
class QueryTimes {
  public:
    static constexpr std::size_t kept = 5;
    /// Below this time no node is slow, however fast the others are.
    static constexpr milliseconds floor = 1s;

    /// Whether `time` is above the floor, and five times as long as `other`.
    static bool is_far_above(milliseconds time, milliseconds other) {
        return time > floor && time > 5 * other;
    }

    void add(milliseconds time, Monotonic now);
    Monotonic last_added_at() const { return last_added_at_; }

    bool is_full() const { return recent_.size() == kept; }
    /// Whether the last query took far longer than usual.
    bool was_last_slow() const { return is_far_above(recent_.back(), usual_); }

    // These need at least one time.
    milliseconds median() const;
    /// All recent queries but one took at least this long, or at most this long.
    milliseconds at_least() const;
    milliseconds at_most() const;
    /// A slow query does not change it, so a fault never becomes usual.
    milliseconds usual() const { return usual_; }

  private:
    using Times = boost::container::static_vector<milliseconds, kept>;

    Times sorted() const;

    Times recent_;  ///< oldest first
    milliseconds usual_{};
    Monotonic last_added_at_{};
};

}  // namespace druidwatch::cluster
