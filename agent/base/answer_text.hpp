#pragma once

#include <charconv>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace druidwatch {

/// Returns the beginning of an answer for people to read: one line of UTF-8 with at most
/// `most_bytes`, and then "..." if there is more. Secrets are masked. Of an HTML page it returns
/// only the title.
std::string excerpt(std::string_view answer, std::size_t most_bytes = 120);

/// The failure for an answer that can't be understood. The caller adds what it asked, and whom.
Failure unreadable(std::string_view answer);

/// Makes a failure of an HTTP status that does not answer the request: 401 is authentication, 403
/// is not_allowed, 429 is exhausted, 5xx is unavailable, and any other status is protocol. The
/// caller adds what it asked, and whom.
Failure failure_of_status(int status, std::string_view body);

/// Takes one line off the front of `rest`, and returns it without its line end (\n or \r\n).
std::string_view take_line(std::string_view& rest);

/// The text before and after the first separator. `split_at_first` returns nothing if there is
/// none.
struct Split {
    std::string_view before;
    std::string_view after;
};
std::optional<Split> split_at_first(std::string_view text, char separator);

/// Reads the whole text as a number. Returns nothing if it is not a number, or if it does not fit.
template <class Integer>
std::optional<Integer> to_integer(std::string_view text, int base = 10) {
    Integer number{};
    const auto* end = text.data() + text.size();
    const auto [rest, error] = std::from_chars(text.data(), end, number, base);
    if (error != std::errc{} || rest != end || text.empty()) return {};
    return number;
}

/// Reads the whole text as a finite number. "NaN" and "Infinity" give nothing.
std::optional<double> to_finite(std::string_view text);

}  // namespace druidwatch
