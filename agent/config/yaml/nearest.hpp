#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace druidwatch::config {

/// Counts the edits that turn `a` into `b`. One edit inserts, removes or replaces a letter, or
/// swaps two neighbours.
std::size_t edit_distance(std::string_view a, std::string_view b);

/// Returns the one of `known` that `word` was probably meant to be, or nothing if no known word is
/// similar.
std::optional<std::string_view> nearest(std::string_view word,
                                        std::span<const std::string_view> known);

/// Returns "did you mean `zookeeper`?", or a list of all known words if none is similar.
std::string did_you_mean(std::string_view word, std::span<const std::string_view> known);

}  // namespace druidwatch::config
