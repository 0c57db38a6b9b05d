#include "config/yaml/document.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <map>
#include <sstream>

#include <fmt/format.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/yaml.h>

#include "base/endpoint.hpp"
#include "base/utf8.hpp"

namespace druidwatch::config {
namespace {

struct Stop {
    SyntaxError error;
};

Place place_of(const YAML::Mark& mark) { return {mark.line + 1, mark.column + 1}; }

Value value_of(Value::Kind kind, Place place, std::string text = {}) {
    Value value;
    value.kind = kind;
    value.place = place;
    value.text = std::move(text);
    return value;
}

/// A character that looks like another one or like nothing. Such characters come from web pages,
/// chats and word processors.
struct FalseCharacter {
    std::string_view bytes;
    std::string_view name;
    std::string_view remedy;
};

constexpr std::string_view write_a_space = "replace it with a normal space";
constexpr std::string_view remove_it = "remove it, or type the text again";
constexpr std::string_view write_a_quote = "replace it with \" or '";
constexpr std::array<FalseCharacter, 16> false_characters{{
    {"\u00a0", "a no-break space", write_a_space},
    {"\u202f", "a narrow no-break space", write_a_space},
    {"\u2009", "a thin space", write_a_space},
    {"\u200a", "a hair space", write_a_space},
    {"\u2002", "an en space", write_a_space},
    {"\u2003", "an em space", write_a_space},
    {"\u2007", "a figure space", write_a_space},
    {"\u3000", "a wide space", write_a_space},
    {"\u200b", "an invisible character (a zero-width space)", remove_it},
    {"\u2060", "an invisible character (a word joiner)", remove_it},
    {"\ufeff", "an invisible character (a byte-order mark)", remove_it},
    {"\u201c", "a curly quote", write_a_quote},
    {"\u201d", "a curly quote", write_a_quote},
    {"\u201e", "a curly quote", write_a_quote},
    {"\u2018", "a curly quote", write_a_quote},
    {"\uff1a", "a wide colon", "replace it with a normal colon and a space"},
}};

/// The first of these characters in the text, and where it begins. U+2019 is not among them,
/// because it is also an apostrophe.
std::optional<std::pair<std::size_t, FalseCharacter>> find_false_character(std::string_view text) {
    std::optional<std::pair<std::size_t, FalseCharacter>> first;
    for (const auto& one : false_characters) {
        const auto at = text.find(one.bytes);
        if (at != text.npos && (!first || at < first->first)) first = {at, one};
    }
    return first;
}

/// Whether a space is missing after the colon at the beginning. http://host and host:port need
/// none.
bool lacks_space(std::string_view text) {
    return text.starts_with(':') && text.size() > 1 &&
           !std::string_view(" /0123456789").contains(text[1]);
}

SyntaxError missing_space(Place place, std::string_view key) {
    return {place, fmt::format("no space after `{}:`", key), "write a space after the colon"};
}

/// Replaces YAML's merge key `<<` with the entries of the maps that it names. If the map has an
/// entry itself, that entry stays.
///
///     <<: *defaults          # or a list, in which the first map wins: [*near, *far]
///     interval: 5s
void resolve_merge_keys(Value& map) {
    const auto find_merge = [&] { return std::ranges::find(map.entries, "<<", &Entry::key); };
    for (auto at = find_merge(); at != map.entries.end(); at = find_merge()) {
        auto merged = std::move(at->value);
        map.entries.erase(at);
        if (merged.kind != Value::Kind::list) merged = list({std::move(merged)});
        for (const auto& other : merged.items) {
            if (other.kind != Value::Kind::map) {
                throw Stop{{other.place,
                            fmt::format("expected a map after `<<`, found {}", name_of(other.kind)),
                            "write `<<: *name`, and write `&name` at the map that you mean"}};
            }
            for (const auto& entry : other.entries) {
                if (!map.find(entry.key)) map.entries.push_back(entry);
            }
        }
    }
}

/// Skips the anchor, the tag and the line with `>` or `|` that may stand before a scalar.
std::string_view content_of_scalar(std::string_view written) {
    const auto skip_to = [&](std::size_t at) {
        written.remove_prefix(std::min(at, written.size()));
    };
    while (written.starts_with('&') || written.starts_with('!')) {
        skip_to(written.find_first_of(" \t\r\n"));
        skip_to(written.find_first_not_of(" \t\r\n"));
    }
    if (written.starts_with('>') || written.starts_with('|')) skip_to(written.find('\n'));
    return written;
}

/// See `Value::joined_lines`. yaml-cpp does not tell, so this finds each letter of the scalar's
/// `text` in what is `written` from its beginning on. Most signs are left out, because the file
/// may have an escape for them.
std::vector<std::size_t> joined_lines_of(std::string_view text, std::string_view written) {
    std::vector<std::size_t> joined;
    bool begins_line = true;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        begins_line |= c == '\n';
        if (std::isalnum(static_cast<unsigned char>(c)) == 0 && c != '-' && c != '/') continue;
        const auto found = written.find(c);
        if (found == written.npos) break;
        if (!begins_line && written.substr(0, found).contains('\n')) joined.push_back(at);
        written.remove_prefix(found + 1);
        begins_line = false;
    }
    return joined;
}

/// Builds the tree of values from yaml-cpp's events, and counts the values that aliases expand to.
/// yaml-cpp's own tree hides where an alias was expanded: to count there, one must walk every path.
class Builder : public YAML::EventHandler {
  public:
    /// yaml-cpp counts the bytes of `source` from behind its byte-order mark.
    explicit Builder(std::string_view source)
        : source_(source.substr(source.starts_with("\ufeff") ? 3 : 0)) {}

    Value take() { return std::move(root_); }

    void OnDocumentStart(const YAML::Mark&) override {}
    void OnDocumentEnd() override {}

    void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
        finish(value_of(Value::Kind::null, place_of(mark)), anchor);
    }
    void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  const std::string& text) override {
        refuse_tag(mark, tag);
        if (!is_utf8(text)) {
            throw Stop{{place_of(mark), "text that is not UTF-8", "save the file as UTF-8"}};
        }
        if (const auto found = find_false_character(text)) {
            const auto& character = found->second;
            throw Stop{{place_of(mark), fmt::format("{} in this text", character.name),
                        std::string(character.remedy)}};
        }
        // After `|` and `>`, the text has the line end of its last line.
        const auto end = text.find_last_not_of("\r\n") + 1;
        auto value = value_of(Value::Kind::scalar, place_of(mark), text.substr(0, end));
        const auto written =
            source_.substr(std::min(static_cast<std::size_t>(mark.pos), source_.size()));
        value.joined_lines = joined_lines_of(value.text, content_of_scalar(written));
        finish(std::move(value), anchor);
    }
    void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
        const auto known = anchored_.find(anchor);
        if (known == anchored_.end()) {
            throw Stop{{place_of(mark), "the alias is inside the value that it stands for",
                        "write the value in place of the alias"}};
        }
        values_ += known->second.second;
        check_size(place_of(mark));
        add(known->second.first);
    }
    void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                         YAML::EmitterStyle::value) override {
        refuse_tag(mark, tag);
        open(Value::Kind::list, mark, anchor);
    }
    void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                    YAML::EmitterStyle::value) override {
        refuse_tag(mark, tag);
        open(Value::Kind::map, mark, anchor);
    }
    void OnSequenceEnd() override { close(); }
    void OnMapEnd() override { close(); }

  private:
    struct Frame {
        Value value;
        YAML::anchor_t anchor;
        std::size_t values_before;
        std::optional<Value> key;  // in a map: a key whose value has not been read yet
    };

    /// Refuses the tags of other programs, such as Ansible's !vault: they mean another text than
    /// the one that follows. A text in quotes has the tag `!`.
    static void refuse_tag(const YAML::Mark& mark, const std::string& tag) {
        if (tag.size() < 2 || !tag.starts_with('!')) return;
        throw Stop{{place_of(mark), fmt::format("druidwatch does not know `{}`", tag),
                    "write the value itself"}};
    }

    void open(Value::Kind kind, const YAML::Mark& mark, YAML::anchor_t anchor) {
        if (frames_.size() >= max_depth) {
            throw Stop{
                {place_of(mark),
                 fmt::format("lists and maps are nested more than {} levels deep", max_depth),
                 "a configuration needs only six"}};
        }
        frames_.push_back({value_of(kind, place_of(mark)), anchor, values_, {}});
    }

    void close() {
        auto frame = std::move(frames_.back());
        frames_.pop_back();
        resolve_merge_keys(frame.value);
        finish(std::move(frame.value), frame.anchor, values_ - frame.values_before);
    }

    void finish(Value value, YAML::anchor_t anchor, std::size_t inside = 0) {
        ++values_;
        check_size(value.place);
        if (anchor != YAML::NullAnchor) anchored_[anchor] = {value, inside + 1};
        add(std::move(value));
    }

    void add(Value value) {
        if (frames_.empty()) {
            root_ = std::move(value);
            return;
        }
        auto& [parent, anchor, before, key] = frames_.back();
        if (parent.kind == Value::Kind::list) {
            parent.items.push_back(std::move(value));
        } else if (!key) {
            const bool is_template = value.kind == Value::Kind::map &&
                                     value.place.line == parent.place.line &&
                                     value.place.column == parent.place.column + 1;
            if (is_template) {
                throw Stop{
                    {parent.place, "a template that was not filled in", "write the value itself"}};
            }
            if (value.kind != Value::Kind::scalar) {
                throw Stop{{value.place,
                            fmt::format("expected a key, found {}", name_of(value.kind)),
                            "write key: value"}};
            }
            key = std::move(value);
        } else {
            if (value.kind == Value::Kind::null) {
                // In braces, YAML reads `name:production` as a key without a value.
                const auto colon = std::min(key->text.find(':'), key->text.size());
                if (lacks_space(std::string_view(key->text).substr(colon))) {
                    throw Stop{missing_space(key->place, key->text.substr(0, colon))};
                }
                // yaml-cpp gives a missing value the place of what comes next.
                value.place = key->place;
            }
            parent.entries.push_back({key->text, key->place, std::move(value)});
            key.reset();
        }
    }

    void check_size(Place place) const {
        if (values_ <= max_values) return;
        throw Stop{
            {place,
             fmt::format("the file has more than {} values, if each alias is replaced by its value",
                         max_values),
             "use fewer aliases"}};
    }

    std::string_view source_;
    Value root_;
    std::vector<Frame> frames_;
    std::map<YAML::anchor_t, std::pair<Value, std::size_t>> anchored_;
    std::size_t values_ = 0;
};

/// yaml-cpp takes U+0004 as the end of the text, and a zero byte as a sign of UTF-16. In both cases
/// it would read something else than a person sees.
std::optional<SyntaxError> find_control_character(std::string_view text) {
    Place place;
    for (const char c : text) {
        const auto byte = static_cast<unsigned char>(c);
        if ((byte < 0x20 && c != '\t' && c != '\n' && c != '\r') || byte == 0x7f) {
            return SyntaxError{place, fmt::format("a control character (byte {:#04x})", byte),
                               "save it as UTF-8 text"};
        }
        if (c == '\n') {
            place = {place.line + 1, 1};
        } else {
            ++place.column;
        }
    }
    return {};
}

/// Finds what the error message of yaml-cpp does not name: a tab that indents a line, a false
/// character, or a line that belongs to the Markdown text around a copied example.
std::optional<SyntaxError> find_unseen_cause(std::string_view text) {
    Place place;
    while (!text.empty()) {
        const auto line = text.substr(0, text.find('\n'));
        const auto at = std::min(line.find_first_not_of(' '), line.size());
        place.column = static_cast<int>(at) + 1;
        const auto rest = line.substr(at);
        if (rest.starts_with('\t') && rest.find_first_not_of(" \t\r") != std::string_view::npos) {
            return SyntaxError{place, "a tab indents this line", "use spaces"};
        }
        if (rest.starts_with("\u2013") || rest.starts_with("\u2014")) {
            return SyntaxError{place, "a long dash", "replace it with -"};
        }
        if (rest.starts_with("```")) {
            return SyntaxError{place, "a line of Markdown, not of YAML", "remove it"};
        }
        if (const auto found = find_false_character(line.substr(0, line.find('#')))) {
            place.column = static_cast<int>(found->first) + 1;
            return SyntaxError{place, std::string(found->second.name),
                               std::string(found->second.remedy)};
        }
        text.remove_prefix(std::min(line.size() + 1, text.size()));
        ++place.line;
    }
    return {};
}

struct Line {
    Place place;            ///< of the first letter
    std::string_view text;  ///< without the indentation, the dash of a list and a comment
};

/// The lines until `last` that have a text.
std::vector<Line> lines_until(std::string_view text, int last) {
    std::vector<Line> lines;
    for (Place place; place.line <= last && !text.empty(); ++place.line) {
        auto line = text.substr(0, text.find('\n'));
        text.remove_prefix(std::min(line.size() + 1, text.size()));
        line = line.substr(0, line.starts_with('#') ? 0 : line.find(" #"));
        line = line.substr(0, line.find_last_not_of(" \r") + 1);
        const auto at = line.find_first_not_of(" -");
        if (at == line.npos) continue;
        place.column = static_cast<int>(at) + 1;
        lines.push_back({place, line.substr(at)});
    }
    return lines;
}

/// The key at the beginning of a line, without its colon. Empty if there is none.
std::string_view first_word(std::string_view line) {
    return line.substr(0, line.find_first_not_of("abcdefghijklmnopqrstuvwxyz_"));
}

/// Finds a missing space after a key, as in `name:production` or `{druid:{}}`, or one after `env:`.
/// yaml-cpp reports the colon that follows. It can be in the next line that is not empty.
std::optional<SyntaxError> find_wrong_space(std::string_view text, int line_of_error) {
    std::optional<SyntaxError> found;
    for (const auto& [place, line] : lines_until(text, line_of_error)) {
        const bool has_error = place.line == line_of_error;
        if (has_error && line.contains(": env: ")) {
            return SyntaxError{place, "a space after `env:`", "write env:NAME without a space"};
        }
        if (!has_error) found.reset();
        const auto key = first_word(line);
        if (!key.empty() && lacks_space(line.substr(key.size()))) {
            found = missing_space(place, key);
        }
        for (std::size_t at = 1; has_error && !found && at < line.size(); ++at) {
            if (!std::string_view("{, ").contains(line[at - 1])) continue;
            const auto inner = first_word(line.substr(at));
            const auto behind = line.substr(at + inner.size());
            if (!inner.empty() && (behind.starts_with(":{") || behind.starts_with(":["))) {
                found = missing_space({place.line, place.column + static_cast<int>(at)}, inner);
            }
        }
    }
    return found;
}

/// Finds a key without its colon, as in `zookeeper` or `name production`. yaml-cpp reads it
/// together with the lines that follow, and reports the next colon. If a comment follows the key,
/// it reports the key or the next line.
std::optional<SyntaxError> find_missing_colon(std::string_view text, int line_of_error) {
    std::optional<SyntaxError> found;
    for (const auto& [place, line] : lines_until(text, line_of_error)) {
        const auto key = first_word(line);
        if (line.contains(": ") || line.ends_with(':')) {
            if (place.line < line_of_error) found.reset();
        } else if (!found && !key.empty() && (key == line || line[key.size()] == ' ')) {
            found = SyntaxError{place, fmt::format("no colon after `{}`", key),
                                fmt::format("write `{}:`", key)};
        }
    }
    return found;
}

/// Finds an IPv6 address without quotes, such as [fd00::5]:2181. YAML takes its brackets for a
/// list.
std::optional<SyntaxError> find_bare_ipv6(std::string_view text, int line_of_error) {
    const auto lines = lines_until(text, line_of_error);
    if (lines.empty()) return {};
    const auto& [place, line] = lines.back();
    const auto end = std::min(line.find("]:"), line.size());
    const auto bracket = std::min(line.rfind('[', end), end);
    const auto host = line.substr(bracket, end - bracket);
    if (!host.contains(':') || !is_numeric(host.substr(1))) return {};
    const auto begin = line.substr(0, bracket).find_last_of(" ,[") + 1;
    const auto address = line.substr(begin, line.find_first_of(" ,]", end + 1) - begin);
    // A URL can have a password, and the message must not repeat that.
    if (address.find_first_of("@\"'") != address.npos) return {};
    return SyntaxError{{place.line, place.column + static_cast<int>(begin)},
                       "an IPv6 address without quotes",
                       fmt::format("write it in quotes: \"{}\"", address)};
}

/// Replaces each CR that has no LF after it with LF. Old Macs end lines with CR, and yaml-cpp reads
/// such a line as a part of the comment before it.
std::string with_line_feeds(std::string_view text) {
    std::string lines(text);
    for (std::size_t at = 0; at < lines.size(); ++at) {
        if (lines[at] == '\r' && !std::string_view(lines).substr(at).starts_with("\r\n")) {
            lines[at] = '\n';
        }
    }
    return lines;
}

void emit(YAML::Emitter& out, const Value& value) {
    switch (value.kind) {
        case Value::Kind::null:
            out << YAML::Null;
            return;
        case Value::Kind::scalar:
            if (value.text.empty() || YAML::IsNullString(value.text)) out << YAML::DoubleQuoted;
            out << value.text;
            return;
        case Value::Kind::list:
            out << YAML::BeginSeq;
            for (const auto& item : value.items) emit(out, item);
            out << YAML::EndSeq;
            return;
        case Value::Kind::map:
            out << YAML::BeginMap;
            for (const auto& entry : value.entries) {
                out << YAML::Key << entry.key << YAML::Value;
                emit(out, entry.value);
            }
            out << YAML::EndMap;
            return;
    }
}

}  // namespace

const Value* Value::find(std::string_view key) const {
    const auto found = std::ranges::find(entries, key, [](const Entry& e) { return e.key; });
    return found == entries.end() ? nullptr : &found->value;
}

Value scalar(std::string text) { return value_of(Value::Kind::scalar, {}, std::move(text)); }

Value list(std::vector<Value> items) {
    auto value = value_of(Value::Kind::list, {});
    value.items = std::move(items);
    return value;
}

Value empty_map() { return value_of(Value::Kind::map, {}); }

std::string_view name_of(Value::Kind kind) {
    switch (kind) {
        case Value::Kind::null:
            return "nothing";
        case Value::Kind::scalar:
            return "a single value";
        case Value::Kind::list:
            return "a list";
        case Value::Kind::map:
            return "a map";
    }
    std::unreachable();
}

std::expected<Value, SyntaxError> parse_yaml(std::string_view text) {
    if (text.size() > max_text_bytes) {
        return std::unexpected(SyntaxError{{}, "larger than 1 MiB", "is it the right file?"});
    }
    if (auto wrong = find_control_character(text)) return std::unexpected(*std::move(wrong));
    try {
        const auto source = with_line_feeds(text);
        std::istringstream stream{source};
        YAML::Parser parser(stream);
        Builder builder(source);
        if (!parser.HandleNextDocument(builder)) return Value{};
        auto root = builder.take();
        Builder second(source);
        if (parser.HandleNextDocument(second)) {
            const auto place = second.take().place;
            // A text at the left edge ends the document that began with a key without its colon.
            if (root.kind == Value::Kind::scalar) {
                if (auto cause = find_missing_colon(text, place.line)) {
                    return std::unexpected(*std::move(cause));
                }
            }
            return std::unexpected(SyntaxError{place, "the file has a second document",
                                               "keep one document, and remove the line `---`"});
        }
        return root;
    } catch (const Stop& stop) {
        return std::unexpected(find_bare_ipv6(text, stop.error.place.line).value_or(stop.error));
    } catch (const YAML::Exception& wrong) {
        if (auto cause = find_unseen_cause(text)) return std::unexpected(*std::move(cause));
        const auto line = wrong.mark.line + 1;
        if (auto cause = find_wrong_space(text, line)) return std::unexpected(*std::move(cause));
        if (auto cause = find_bare_ipv6(text, line)) return std::unexpected(*std::move(cause));
        // A bracket that is not closed has another message.
        if (wrong.msg == YAML::ErrorMsg::MAP_VALUE || wrong.msg == YAML::ErrorMsg::END_OF_MAP ||
            wrong.msg == YAML::ErrorMsg::END_OF_SEQ) {
            if (auto cause = find_missing_colon(text, line)) {
                return std::unexpected(*std::move(cause));
            }
        }
        return std::unexpected(
            SyntaxError{place_of(wrong.mark), fmt::format("not valid YAML: {}", wrong.msg),
                        "check the indentation, and check that every quote and bracket is closed"});
    }
}

std::optional<Value> parse_yaml(std::string_view text, Problems& problems) {
    auto document = parse_yaml(text);
    if (document) return *std::move(document);
    const auto& [place, message, remedy] = document.error();
    problems.add(place, message, remedy);
    return {};
}

std::optional<std::string> invisible_character_in(std::string_view text) {
    if (auto found = find_control_character(text)) return std::move(found->message);
    for (const auto& [bytes, name, remedy] : false_characters) {
        if (remedy == remove_it && text.contains(bytes)) return std::string(name);
    }
    return {};
}

std::string to_yaml(const Value& value) {
    YAML::Emitter out;
    emit(out, value);
    return std::string(out.c_str()) + "\n";
}

}  // namespace druidwatch::config
