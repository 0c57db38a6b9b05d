#pragma once

#include <cstddef>
#include <list>
#include <optional>

#include "base/time.hpp"
#include "net/loop/task.hpp"
#include "net/loop/waiter.hpp"

namespace druidwatch::net {

class TimerWheel;

/// Lets a limited number of coroutines in at the same time. The others wait, first come, first
/// served.
class ConcurrencyLimit {
  public:
    /// A place inside. Its destructor gives the place back. The limit must live longer.
    class Turn {
      public:
        explicit Turn(ConcurrencyLimit& limit) : limit_(&limit) {}
        Turn(Turn&& other) noexcept : limit_(std::exchange(other.limit_, nullptr)) {}
        Turn& operator=(Turn&&) = delete;
        ~Turn() {
            if (limit_) limit_->leave();
        }

      private:
        ConcurrencyLimit* limit_;
    };

    ConcurrencyLimit(TimerWheel& wheel, std::size_t places) : wheel_(wheel), free_(places) {}

    /// Returns nothing if no place became free before the deadline.
    Task<std::optional<Turn>> enter(Monotonic deadline);

    std::size_t waiting() const { return queue_.size(); }

  private:
    struct Place;

    void leave();

    TimerWheel& wheel_;
    std::size_t free_;
    std::list<Place*> queue_;
};

}  // namespace druidwatch::net
