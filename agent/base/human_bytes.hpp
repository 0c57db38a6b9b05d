#pragma once

#include <string>

#include <fmt/format.h>

namespace druidwatch {

/// Writes a size for people: "3.15 MB". With powers of 1000, as in Druid's console.
inline std::string human_bytes(double bytes) {
    for (const auto* unit : {"bytes", "kB", "MB", "GB", "TB"}) {
        if (bytes < 999.5) return fmt::format("{:.3g} {}", bytes, unit);
        bytes /= 1000;
    }
    return fmt::format("{:.3g} PB", bytes);
}

}  // namespace druidwatch
