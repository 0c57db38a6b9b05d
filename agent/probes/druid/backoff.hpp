#pragma once

#include <algorithm>

#include "base/time.hpp"

namespace druidwatch::probes::druid {

/// The pause before a request is sent again that Druid does not accept. Druid logs each such
/// request, often with a stack trace. So the pause doubles.
class Backoff {
  public:
    void begin_pause(Monotonic now, milliseconds shortest, milliseconds longest) {
        length_ = std::clamp(2 * length_, shortest, longest);
        until_ = now + length_;
    }
    void end_pause(Monotonic now) {
        length_ = {};
        until_ = now;
    }

    bool pauses(Monotonic now) const { return now < until_; }
    /// Whether nobody has repeated the request long after the pause, as for a data source that is
    /// gone.
    bool is_abandoned(Monotonic now) const { return now > until_ + 10min; }

  private:
    milliseconds length_{};
    Monotonic until_{};
};

}  // namespace druidwatch::probes::druid
