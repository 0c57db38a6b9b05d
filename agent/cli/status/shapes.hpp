#pragma once

#include <string>
#include <string_view>

#include "cli/terminal.hpp"

/// How `status` shows a state of the API. Shape and word show it; the colour is only an addition.
namespace druidwatch::cli {

/// "not publishing"
std::string state_in_words(std::string_view state);

/// "○ not publishing", with the same shape as on the page. A state of a newer agent gets "?".
std::string state_with_shape(std::string_view state);

Colour colour_of_state(std::string_view state);

}  // namespace druidwatch::cli
