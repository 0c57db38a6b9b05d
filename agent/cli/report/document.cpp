#include "cli/report/document.hpp"

#include <algorithm>

#include "cli/terminal.hpp"

namespace druidwatch::cli {

std::string TextDocument::escaped(std::string_view text) const {
    auto plain = without_control_characters(text);
    if (!is_markdown_) return plain;
    for (std::size_t at = 0; (at = plain.find_first_of("\\`*_[]<>|~&@$", at)) != std::string::npos;
         at += 2)
        plain.insert(at, "\\");
    return plain;
}

void TextDocument::heading(std::size_t level, std::string_view text) {
    if (is_markdown_) text_.append(level, '#').append(" ");
    text_.append(escaped(text)).append("\n\n");
}

void TextDocument::paragraph(std::string_view text) {
    text_.append(is_markdown_ ? escaped(text) : wrapped(escaped(text), 0, look_of_output().columns))
        .append("\n\n");
}

void TextDocument::table(std::vector<Row> rows) {
    if (is_markdown_) rows.insert(rows.begin() + 1, Row(rows.front().size(), "---"));
    std::vector<std::size_t> widths(rows.front().size());
    for (auto& row : rows) {
        for (std::size_t i = 0; i < row.size(); ++i) {
            row[i] = escaped(row[i]);
            widths[i] = std::max(widths[i], width_of(row[i]));
        }
    }
    for (const auto& row : rows) {
        for (std::size_t i = 0; i < row.size(); ++i) {
            text_.append(is_markdown_ ? "| " : "  ").append(row[i]);
            if (i + 1 < row.size()) text_.append(widths[i] - width_of(row[i]), ' ');
            if (is_markdown_) text_ += ' ';
        }
        text_ += is_markdown_ ? "|\n" : "\n";
    }
    text_ += '\n';
}

}  // namespace druidwatch::cli
