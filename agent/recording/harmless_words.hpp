#pragma once

#include <string_view>

namespace druidwatch::recording {

/// Whether the word can't tell whose cluster this is: it is a number, a time, or a word that
/// druidwatch itself knows. Capitals do not count.
bool is_harmless(std::string_view word);

}  // namespace druidwatch::recording
