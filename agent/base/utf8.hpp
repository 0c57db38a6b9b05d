#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace druidwatch {

bool is_utf8(std::string_view text);

/// Replaces every byte that is not UTF-8 with U+FFFD. Use it for all text that leaves the agent. A
/// server can answer with any bytes, and a text that was cut at a length can end inside a
/// character. Prometheus drops a whole scrape for one such byte.
std::string as_utf8(std::string text);

/// The same, and replaces each control character with a space. A server's text must not control a
/// terminal, begin a line, or change the direction of writing.
std::string without_control_characters(std::string_view text);

/// Whether this is the first byte of a character.
inline bool begins_character(char byte) {
    return (static_cast<unsigned char>(byte) & 0xC0U) != 0x80U;
}

inline std::size_t count_characters(std::string_view text) {
    return static_cast<std::size_t>(std::ranges::count_if(text, begins_character));
}

}  // namespace druidwatch
