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

}  // namespace druidwatch
