#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include <boost/url/grammar/ci_string.hpp>

namespace druidwatch {

/// Returns the text with the letters A to Z in lower case. All other characters stay.
inline std::string lower_case(std::string_view text) {
    std::string result(text);
    std::ranges::transform(result, result.begin(), boost::urls::grammar::to_lower);
    return result;
}

/// Returns the text without the blanks at its ends.
inline std::string_view trimmed(std::string_view text) {
    constexpr std::string_view blanks = " \t\r\n";
    const auto begin = text.find_first_not_of(blanks);
    if (begin == std::string_view::npos) return {};
    return text.substr(begin, text.find_last_not_of(blanks) - begin + 1);
}

inline void sort_without_doubles(std::vector<std::string>& names) {
    std::ranges::sort(names);
    const auto repeated = std::ranges::unique(names);
    names.erase(repeated.begin(), repeated.end());
}

/// Joins texts with one allocation. For code that runs for each check: `+` and `fmt::format` are
/// slower.
std::string concatenate(const auto&... parts) {
    std::string text;
    text.reserve((std::string_view(parts).size() + ...));
    (text.append(parts), ...);
    return text;
}

}  // namespace druidwatch
