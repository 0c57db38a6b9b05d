#include "cli/gap_text.hpp"

#include "base/utf8.hpp"

namespace druidwatch::cli {
namespace {

/// Begins a new line after each sentence. A command in backquotes stays in one line, so that it can
/// be copied.
std::string as_steps(std::string_view remedy) {
    constexpr std::string_view indent = "    ";
    std::string text(indent);
    bool is_in_command = false;
    for (const char c : without_control_characters(remedy)) {
        if (c == '`') is_in_command = !is_in_command;
        if (c == ' ' && text.back() == '.' && !is_in_command) {
            text.append("\n").append(indent);
        } else {
            text += c;
        }
    }
    return text + '\n';
}

}  // namespace

std::string gap_text(const watch::GapList& gaps) {
    if (gaps.empty()) return "The agent watches all that it can.\n";
    std::string text = "Not watched, and how to close each gap:\n";
    for (const auto& gap : gaps)
        text += "  - " + without_control_characters(gap.title()) + '\n' + as_steps(gap.remedy);
    return text;
}

}  // namespace druidwatch::cli
