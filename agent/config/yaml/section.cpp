#include "config/yaml/section.hpp"

#include <fmt/format.h>

#include "config/yaml/foreign_keys.hpp"
#include "config/yaml/nearest.hpp"

namespace druidwatch::config {

namespace {

/// Says what to write in place of a value of the wrong kind.
std::string remedy_for_kind(const Value& value, Value::Kind wanted, std::string_view expected) {
    const auto& text = value.entries.empty() ? value.text : value.entries.front().key;
    // YAML reads such a text as a list or a map, if it has no `|` and no quotes.
    if (text.contains('\n') || text.contains(": ") || text.starts_with("- ")) {
        return "remove the `|` or the quotes";
    }
    if (wanted == Value::Kind::list && text.starts_with('-')) return "write a space after `-`";
    if (wanted == Value::Kind::list && (text.starts_with("\u2013") || text.starts_with("\u2014"))) {
        return "replace the long dash with -";
    }
    const bool is_item = value.kind == Value::Kind::scalar && !expected.contains("a map");
    if (wanted == Value::Kind::list && is_item) return "write it in brackets, as a list: [...]";
    if (wanted == Value::Kind::map && value.kind == Value::Kind::scalar) {
        const auto word = text.substr(0, text.find(' '));
        const bool is_key = !word.empty() && expected.contains(fmt::format(" {}", word));
        if (is_key) return fmt::format("write `{}:`", word);
        // "name:value", as htpasswd prints it, is one text in YAML, because no space follows the
        // colon. But http://host and host:port need no space.
        const auto colon = text.find(':');
        const bool is_pair = colon != text.npos && colon + 1 < text.size() &&
                             !std::string_view("/0123456789").contains(text[colon + 1]);
        if (is_pair) return "write a space after the colon";
    }
    return fmt::format("write {}", expected);
}

}  // namespace

KeyDescriptions::KeyDescriptions(std::vector<KeyDescription> keys)
    : keys_(std::make_shared<const std::vector<KeyDescription>>(std::move(keys))) {}

const std::vector<KeyDescription>& KeyDescriptions::all() const {
    static const std::vector<KeyDescription> none;
    return keys_ ? *keys_ : none;
}

bool KeyDescriptions::operator==(const KeyDescriptions& other) const {
    return all() == other.all();
}

bool expect_kind(Value::Kind kind, const Value& value, std::string_view expected,
                 Problems& problems, bool has_defaults) {
    if (value.kind == kind) return true;
    if (value.kind == Value::Kind::null) {
        problems.add(value.place, "there is no value here",
                     fmt::format("{}remove the key, or write {}",
                                 has_defaults ? "write {} for the defaults, " : "", expected));
    } else {
        problems.add(value.place, fmt::format("{} does not belong here", name_of(value.kind)),
                     remedy_for_kind(value, kind, expected));
    }
    return false;
}

bool expect_no_variable(const Value& value, Problems& problems) {
    if (!has_variable(value.text)) return true;
    // The message does not repeat the text, because it can have a password in it.
    problems.add(value.place, "a variable that was not replaced", "write the value itself");
    return false;
}

std::vector<const Value*> match_keys(const Value& map, std::span<const KeyDescription> known,
                                     Problems& problems) {
    std::vector<std::string_view> names;
    for (const auto& key : known) names.push_back(key.name);
    std::vector<const Value*> found(known.size());
    for (const auto& entry : map.entries) {
        const auto name = std::ranges::find(names, entry.key);
        if (name == names.end()) {
            const auto advice = advice_for_foreign_key(entry.key, names);
            problems.add(entry.place, fmt::format("unknown key `{}`", entry.key),
                         advice ? std::string(*advice) : did_you_mean(entry.key, names));
            continue;
        }
        auto& value = found[static_cast<std::size_t>(name - names.begin())];
        if (value) {
            problems.add(entry.place, fmt::format("`{}` is there twice", entry.key), "remove one");
        }
        value = &entry.value;
    }
    for (std::size_t i = 0; i < known.size(); ++i) {
        if (known[i].required && !found[i]) {
            problems.add(map.place, fmt::format("`{}` is missing", known[i].name),
                         fmt::format("add it: {}", known[i].expected));
        }
    }
    return found;
}

std::string inline_text(const std::optional<Value>& value) {
    return value && value->kind == Value::Kind::scalar ? value->text : std::string{};
}

}  // namespace druidwatch::config
