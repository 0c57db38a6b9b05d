#pragma once

#include <cstdint>
#include <stdexcept>

#include <boost/json.hpp>

#include "base/time.hpp"

// A recording has all times as microseconds.

namespace druidwatch::recording {

inline std::int64_t microseconds_of(std::chrono::nanoseconds duration) {
    return std::chrono::duration_cast<std::chrono::microseconds>(duration).count();
}

inline std::int64_t microseconds_of(WallTime at) { return microseconds_of(at.time_since_epoch()); }

/// Reads a duration. Throws if it is so long that sums of nanoseconds could overflow.
inline std::chrono::microseconds duration_of(const boost::json::value& value,
                                             std::chrono::years most = std::chrono::years(20)) {
    const std::chrono::microseconds duration(value.to_number<std::int64_t>());
    if (duration > most || duration < -most) throw std::out_of_range("an impossible time");
    return duration;
}

inline WallTime wall_time_of(const boost::json::value& value) {
    return WallTime(duration_of(value, std::chrono::years(140)));
}

}  // namespace druidwatch::recording
