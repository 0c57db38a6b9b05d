#pragma once

#include <algorithm>
#include <utility>

#include "base/time.hpp"

namespace druidwatch::net {

/// Computes the pause before the next attempt. Each pause is twice as long as the one
/// before, up to the longest. For connections, the pauses begin with the first one again only after
/// one that lasted at least as long as the longest pause. A peer that accepts a connection and
/// closes it at once is no better than a peer that is away.
class Backoff {
  public:
    Backoff(milliseconds first, milliseconds longest)
        : first_(first), longest_(longest), next_(first) {}

    milliseconds next_pause() { return std::exchange(next_, std::min(2 * next_, longest_)); }

    void begin_anew() { next_ = first_; }

    void connected(Monotonic now) { connected_ = now; }
    void disconnected(Monotonic now) {
        if (now - connected_ >= longest_) begin_anew();
    }

  private:
    milliseconds first_;
    milliseconds longest_;
    milliseconds next_;
    Monotonic connected_{};
};

}  // namespace druidwatch::net
