#pragma once

#include <deque>
#include <span>

#include "history/found.hpp"

namespace druidwatch::history {

/// The events of the last day, in memory. They are the answer if there is no disk, or if it fails.
class Ring {
  public:
    static constexpr std::size_t capacity = 1000;
    static constexpr std::chrono::hours span{24};

    void add(std::span<const Event> events, WallTime now);

    Found find(const Query& query) const;
    /// All events, with the changes of parts in the order in which they were recorded.
    std::vector<Event> for_report() const;

  private:
    std::deque<Event> events_;  ///< oldest first
    /// Changes of parts, starts and stops. They are apart, so that they push out no alert.
    std::deque<Event> of_parts_;
    std::deque<Event> changes_;  ///< apart for the same reason; oldest first
};

}  // namespace druidwatch::history
