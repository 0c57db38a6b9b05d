#include "cli/terminal.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

namespace druidwatch::cli {
namespace {

bool set(const char* variable) {
    const char* value = std::getenv(variable);
    return value && *value != '\0';
}

std::string_view code_of(Colour colour) {
    static constexpr std::array codes{std::string_view{},     std::string_view{"1"},
                                      std::string_view{"2"},  std::string_view{"32"},
                                      std::string_view{"33"}, std::string_view{"31"}};
    return codes[static_cast<std::size_t>(colour)];
}

}  // namespace

bool output_is_terminal() { return isatty(STDOUT_FILENO) == 1; }

Look look_of_output() {
    if (!output_is_terminal()) return {};
    winsize size{};
    ioctl(STDOUT_FILENO, TIOCGWINSZ, &size);
    const char* terminal = std::getenv("TERM");
    const bool is_dumb = terminal != nullptr && terminal == std::string_view("dumb");
    return {.colour = !set("NO_COLOR") && !is_dumb, .columns = size.ws_col, .rows = size.ws_row};
}

std::size_t width_of(std::string_view text) { return count_characters(text); }

std::string wrapped(std::string_view text, std::size_t indent, std::size_t columns) {
    std::string lines;
    auto column = indent;
    while (!text.empty()) {
        const auto word = text.substr(0, text.find(' '));
        const auto width = width_of(word);
        if (columns > 0 && column > indent && column + 1 + width > columns) {
            lines += "\n" + std::string(indent, ' ');
            column = indent;
        } else if (column > indent) {
            lines += ' ';
            ++column;
        }
        lines += word;
        column += width;
        text.remove_prefix(std::min(word.size() + 1, text.size()));
    }
    return lines;
}

std::string shortened(std::string_view text, std::size_t columns) {
    if (width_of(text) <= columns) return std::string(text);
    if (columns == 0) return {};
    std::string kept;
    std::size_t width = 0;
    for (const char byte : text) {
        if (begins_character(byte) && ++width == columns) break;
        kept += byte;
    }
    return kept + "…";
}

std::string without_middle(std::string_view text, std::size_t columns) {
    if (width_of(text) <= columns) return std::string(text);
    auto tail = text.size();
    for (std::size_t width = 0; width < columns / 2;) {
        if (begins_character(text[--tail])) ++width;
    }
    return shortened(text, columns - columns / 2).append(text.substr(tail));
}

std::string painted(std::string_view text, Colour colour, const Look& look) {
    if (!look.colour || colour == Colour::none) return std::string(text);
    return fmt::format("\x1b[{}m{}\x1b[0m", code_of(colour), text);
}

Colour colour_of_severity(std::string_view severity) {
    if (severity == "critical") return Colour::red;
    return severity == "warning" ? Colour::yellow : Colour::none;
}

std::string indented(std::string_view text, Colour colour, const Look& look) {
    constexpr std::size_t indent = 4;
    const auto lines = wrapped(without_control_characters(text), indent, look.columns);
    return std::string(indent, ' ') + painted(lines, colour, look) + "\n";
}

void print_message(std::string_view line) {
    fmt::print(stderr, "druidwatch: {}\n", without_control_characters(line));
}

}  // namespace druidwatch::cli
