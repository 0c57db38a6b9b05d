#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/utf8.hpp"

namespace druidwatch::cli {

enum class Colour { none, bold, dim, green, yellow, red };

/// How text may be printed to an output.
struct Look {
    bool colour = false;
    std::size_t columns = 0;  ///< 0: lines may have any length
    std::size_t rows = 0;     ///< 0: any number of lines
};

/// The look for standard output. Colours only if it is a terminal, TERM is not `dumb`, and NO_COLOR
/// is not set.
Look look_of_output();

bool output_is_terminal();

/// How many columns `text` takes, one for each character.
std::size_t width_of(std::string_view text);

/// Breaks `text` into lines of at most `columns`. Lines after the first are indented by `indent`
/// spaces. The first line begins at that column, too, but the caller has filled the space. If
/// `columns` is 0, the result is one line.
std::string wrapped(std::string_view text, std::size_t indent, std::size_t columns);

/// Cuts `text` to at most `columns` and ends it with an ellipsis if it was cut.
std::string shortened(std::string_view text, std::size_t columns);

/// The same, but cuts the middle. Names of nodes often differ only at the end.
std::string without_middle(std::string_view text, std::size_t columns);

/// `text` in `colour`, if the output may have colours.
std::string painted(std::string_view text, Colour colour, const Look& look);

/// "critical" is red, "warning" yellow.
Colour colour_of_severity(std::string_view severity);

/// `text` as whole lines that are indented by four spaces, without control characters.
std::string indented(std::string_view text, Colour colour, const Look& look);

/// Prints a line to standard error, after the name of the program.
void print_message(std::string_view line);

}  // namespace druidwatch::cli
