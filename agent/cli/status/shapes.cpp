#include "cli/status/shapes.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

namespace druidwatch::cli {
namespace {

struct Shape {
    std::string_view state;
    std::string_view mark;
    Colour colour;
};

constexpr std::array shapes{
    // Nodes
    Shape{"up", "●", Colour::green},
    Shape{"leading", "♛", Colour::green},
    Shape{"degraded", "◐", Colour::yellow},
    Shape{"slow", "◐", Colour::yellow},
    Shape{"down", "○", Colour::red},
    Shape{"rejected", "◐", Colour::yellow},
    // Supervisors and data sources
    Shape{"reading", "●", Colour::green},
    Shape{"batch", "●", Colour::none},
    Shape{"completed", "●", Colour::none},
    Shape{"suspended", "⏸", Colour::none},
    Shape{"behind", "◐", Colour::yellow},
    Shape{"late", "◐", Colour::yellow},
    Shape{"stopped", "○", Colour::red},
    Shape{"lost", "○", Colour::red},
    Shape{"not_publishing", "○", Colour::red},
    Shape{"keeps_no_rows", "○", Colour::red},
    // Workers
    Shape{"enabled", "●", Colour::green},
    Shape{"disabled", "⏸", Colour::none},
    Shape{"blacklisted", "◐", Colour::yellow},
    Shape{"unreachable", "○", Colour::red},
    // Named queries
    Shape{"works", "●", Colour::green},
    Shape{"fails", "○", Colour::red},
    Shape{"fails_in_part", "◐", Colour::yellow},
};

Shape shape_of(std::string_view state) {
    const auto* found = std::ranges::find(shapes, state, &Shape::state);
    return found == shapes.end() ? Shape{state, "?", Colour::yellow} : *found;
}

}  // namespace

std::string state_in_words(std::string_view state) {
    auto words = without_control_characters(state);
    std::ranges::replace(words, '_', ' ');
    return words;
}

std::string state_with_shape(std::string_view state) {
    return fmt::format("{} {}", shape_of(state).mark, state_in_words(state));
}

Colour colour_of_state(std::string_view state) { return shape_of(state).colour; }

}  // namespace druidwatch::cli
