#pragma once

#include "base/time.hpp"

namespace druidwatch {

/// Writes a time for people: "2026-11-24 08:15:02 UTC".
inline std::string human(WallTime at) {
    auto text = rfc3339(at);
    text[text.find('T')] = ' ';
    return text.replace(text.find('.'), std::string::npos, " UTC");
}

}  // namespace druidwatch
