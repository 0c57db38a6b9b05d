#pragma once

#include <string>
#include <vector>

namespace druidwatch::cli {

/// Writes headings, paragraphs and tables, as plain text or as Markdown. Any text may come from a
/// server, so none of it can become markup or control a terminal.
class TextDocument {
  public:
    using Row = std::vector<std::string>;

    explicit TextDocument(bool is_markdown) : is_markdown_(is_markdown) {}

    void heading(std::size_t level, std::string_view text);
    void paragraph(std::string_view text);
    /// The first row has the titles.
    void table(std::vector<Row> rows);

    std::string text() && { return std::move(text_); }

  private:
    std::string escaped(std::string_view text) const;

    bool is_markdown_;
    std::string text_;
};

}  // namespace druidwatch::cli
