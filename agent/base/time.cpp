#include "base/time.hpp"

#include <algorithm>

#include <fmt/chrono.h>
#include <fmt/format.h>

namespace druidwatch {

Instant system_now() {
    return {std::chrono::steady_clock::now(), std::chrono::system_clock::now()};
}

std::int64_t to_microseconds(WallTime at) {
    return std::chrono::floor<std::chrono::microseconds>(at.time_since_epoch()).count();
}

WallTime from_microseconds(std::int64_t at) {  // A damaged file may have any number.
    constexpr auto latest = std::chrono::microseconds(std::chrono::years(280)).count();
    return WallTime(std::chrono::microseconds(std::clamp(at, -latest, latest)));
}

std::string rfc3339(WallTime at) {
    // fmt 9 would print a time point in the local time zone, and without its milliseconds.
    const auto whole = std::chrono::floor<seconds>(at);
    return fmt::format("{:%FT%T}.{:03}Z", fmt::gmtime(whole.time_since_epoch().count()),
                       (std::chrono::floor<milliseconds>(at) - whole).count());
}

std::string human(std::chrono::nanoseconds duration) {
    const auto ms = std::chrono::duration_cast<milliseconds>(duration).count();
    if (ms < 1000) return fmt::format("{} ms", ms);
    const auto s = ms / 1000;
    if (s < 10 && ms % 1000 != 0) return fmt::format("{:.1f} s", static_cast<double>(ms) / 1000);
    if (s < 60) return fmt::format("{} s", s);
    if (s < 3600) {
        return s % 60 == 0 ? fmt::format("{} min", s / 60)
                           : fmt::format("{} min {} s", s / 60, s % 60);
    }
    return s % 3600 < 60 ? fmt::format("{} h", s / 3600)
                         : fmt::format("{} h {} min", s / 3600, s % 3600 / 60);
}

}  // namespace druidwatch
