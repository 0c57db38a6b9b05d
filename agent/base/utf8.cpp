#include "base/utf8.hpp"

#include <algorithm>

#include <boost/locale/utf.hpp>

namespace druidwatch {
namespace {

/// Returns the end of the character that begins at `at`, or nullptr if no valid character begins
/// there.
const char* end_of_character(const char* at, const char* end) {
    namespace utf = boost::locale::utf;
    const auto character = utf::utf_traits<char>::decode(at, end);
    return character == utf::illegal || character == utf::incomplete ? nullptr : at;
}

bool is_control(char32_t character) {
    const auto is_in = [&](char32_t first, char32_t last) {
        return character >= first && character <= last;
    };
    // C0, C1, and Unicode's separators of lines and marks of direction.
    return is_in(0, 0x1f) || is_in(0x7f, 0x9f) || character == 0x61c || is_in(0x200e, 0x200f) ||
           is_in(0x2028, 0x202e) || is_in(0x2066, 0x2069);
}

}  // namespace

bool is_utf8(std::string_view text) {
    // Nearly all texts are ASCII. Without an early end, this loop checks many bytes at once.
    unsigned char all_bits = 0;
    for (const char byte : text) all_bits |= static_cast<unsigned char>(byte);
    if (all_bits < 0x80) return true;
    const char* at = text.data();
    const char* const end = at + text.size();
    while (at != nullptr && at != end) at = end_of_character(at, end);
    return at == end;
}

std::string as_utf8(std::string text) {
    if (is_utf8(text)) return text;
    constexpr std::string_view replacement = "\xef\xbf\xbd";
    std::string clean;
    const char* at = text.data();
    const char* const end = at + text.size();
    while (at != end) {
        if (const char* next = end_of_character(at, end)) {
            clean.append(at, next);
            at = next;
        } else {
            clean += replacement;
            ++at;
        }
    }
    return clean;
}

std::string without_control_characters(std::string_view text) {
    if (std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; }))
        return std::string(text);
    const auto valid = as_utf8(std::string(text));
    std::string clean;
    for (auto at = valid.begin(); at != valid.end();) {
        const auto first = at;
        const auto character = boost::locale::utf::utf_traits<char>::decode_valid(at);
        clean += is_control(character) ? " " : std::string_view(first, at);
    }
    return clean;
}

}  // namespace druidwatch
