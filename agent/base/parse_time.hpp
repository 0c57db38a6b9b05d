#pragma once

#include <chrono>
#include <optional>
#include <string_view>

namespace druidwatch {

/// Reads a time with its zone, in any year with four digits. Ignores digits below a millisecond.
///
///     2026-11-24T22:00:00.5Z       RFC 3339
///     2026-11-24 23:00+01:00       with a space, and without seconds
///     2026-11-24 23:00:00 +0100    as `date` and `git log` print it
///     2026-11-24 22:00:00 UTC      as druidwatch prints it
std::optional<std::chrono::sys_time<std::chrono::milliseconds>> parse_time(std::string_view text);

}  // namespace druidwatch
