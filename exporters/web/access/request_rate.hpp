#pragma once

#include <algorithm>
#include <optional>

#include "exporters/web/access/web_config.hpp"

namespace druidwatch::exporters {

/// Limits the rate of requests: a bucket of `burst` tokens, which gets one token per `interval`.
class RequestRate {
  public:
    /// Whether a request may come in at `now`. `now` must not go back.
    bool admit(const RateLimit& limit, Monotonic now) {
        if (limit.interval <= 0ms) return true;
        // The bucket will be full at `full_at_`. Until then, it lacks one token per interval.
        const auto room = limit.interval * (std::max(limit.burst, 1) - 1);
        full_at_ = std::max(full_at_.value_or(now), now);
        if (*full_at_ - now > room) return false;
        *full_at_ += limit.interval;
        return true;
    }

    /// The request that was admitted last does not count.
    void give_back(const RateLimit& limit) {
        if (full_at_) *full_at_ -= limit.interval;
    }

  private:
    std::optional<Monotonic> full_at_;
};

}  // namespace druidwatch::exporters
