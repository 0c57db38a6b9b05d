#include "cli/discover/java_properties.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

#include <boost/locale/encoding_utf.hpp>
#include <fmt/format.h>

#include "base/utf8.hpp"

namespace druidwatch::cli::discovering {

namespace {

using boost::locale::conv::utf_to_utf;
using JavaText = std::u16string_view;

JavaText without_leading_blanks(JavaText text) {
    return text.substr(std::min(text.find_first_not_of(u" \t\f"), text.size()));
}

/// Removes the first line from `text`, and returns it. A line ends with LF, CR or CRLF.
JavaText take_line(JavaText& text) {
    const auto line = text.substr(0, text.find_first_of(u"\r\n"));
    text.remove_prefix(line.size());
    if (text.starts_with('\r')) text.remove_prefix(1);
    if (text.starts_with('\n')) text.remove_prefix(1);
    return without_leading_blanks(line);
}

bool is_continued(JavaText line) {
    const auto backslashes = line.size() - (line.find_last_not_of('\\') + 1);
    return backslashes % 2 == 1;
}

/// Whether the line begins with a key of Druid. A host may be called druid.example, too.
bool is_druid_property(JavaText line) {
    const auto end = line.find_first_of(u"=/,");
    return line.starts_with(u"druid.") &&
           ((end != line.npos && line[end] == '=') || line.contains(u"assword"));
}

/// Removes all before the first of `ends` from `text`, and returns it with its escapes replaced.
std::optional<std::string> take_until(JavaText& text, JavaText ends) {
    std::u16string taken;
    for (; !text.empty() && !ends.contains(text.front()); text.remove_prefix(1)) {
        if (text.starts_with(u"\\u")) {
            const auto digits = utf_to_utf<char>(std::u16string(text.substr(2, 4)));
            std::uint16_t unit = 0;
            if (std::from_chars(digits.data(), digits.data() + digits.size(), unit, 16).ptr -
                    digits.data() !=
                4)
                return {};
            taken += static_cast<char16_t>(unit);
            text.remove_prefix(5);
        } else if (text.front() == '\\' && text.size() > 1) {
            text.remove_prefix(1);
            const auto control = JavaText(u"tnrf").find(text.front());
            taken += control == text.npos ? text.front() : u"\t\n\r\f"[control];
        } else {
            taken += text.front();
        }
    }
    return utf_to_utf<char>(taken);
}

/// Returns false if the line has an escape that is not valid.
bool add_property(JavaText line, std::map<std::string, std::string>& values) {
    const auto key = take_until(line, u"=: \t\f");
    line = without_leading_blanks(line);
    if (line.starts_with('=') || line.starts_with(':'))
        line = without_leading_blanks(line.substr(1));
    const auto value = take_until(line, u"");
    if (key && value) values[*key] = *value;
    return key && value;
}

}  // namespace

JavaProperties parse_java_properties(std::string_view bytes) {
    if (bytes.contains('\0')) return {.problems = {"this is not UTF-8 text"}};
    JavaProperties read;
    const auto whole = utf_to_utf<char16_t>(as_utf8(std::string(bytes)));
    JavaText text = whole;
    for (int number = 1; !text.empty(); ++number) {
        std::u16string line(take_line(text));
        if (line.empty() || line.starts_with('#') || line.starts_with('!')) continue;
        if (line.starts_with(u"\ufeffdruid."))
            read.problems.push_back(fmt::format(
                "line {}: Java takes the byte-order mark for a part of the key", number));
        while (is_continued(line)) {
            line.pop_back();
            const auto next = take_line(text);
            if (is_druid_property(next))
                read.problems.push_back(
                    fmt::format("line {}: the backslash at its end makes the next property a part "
                                "of this value",
                                number));
            line += next;
            ++number;
        }
        if (!add_property(line, read.values))
            read.problems.push_back(
                fmt::format("line {}: \\u needs four hexadecimal digits", number));
    }
    return read;
}

}  // namespace druidwatch::cli::discovering
