#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "config/values.hpp"
#include "config/yaml/document.hpp"

namespace druidwatch::config {

struct KeyDescription;

/// The keys of one map. Copies share them, because each level of the file copies the levels below.
class KeyDescriptions {
  public:
    KeyDescriptions() = default;
    explicit KeyDescriptions(std::vector<KeyDescription> keys);

    const std::vector<KeyDescription>& all() const;
    bool operator==(const KeyDescriptions& other) const;

  private:
    std::shared_ptr<const std::vector<KeyDescription>> keys_;
};

/// One key of the configuration file, as docs/configuration.md lists it.
struct KeyDescription {
    std::string name;
    std::string expected;  ///< "a duration, such as 2s"
    std::string fallback;  ///< the default, as a file would have it; empty: no default
    std::string help;
    bool required = false;
    /// The keys inside, if the value is a map or a list of maps.
    KeyDescriptions keys{};

    bool operator==(const KeyDescription&) const = default;
};

/// Reads a value of type M from the file, and writes it for the page `/config`. Both functions are
/// in one place, so that the agent can read again what it writes.
template <class M>
struct Codec {
    std::string expected;  ///< with article and example: "a duration, such as 2s"
    /// Returns nothing if the value can't be read, and adds the reason to the problems.
    std::function<std::optional<M>(const Value&, Problems&)> read;
    std::function<Value(const M&)> write;  ///< never writes a secret
    KeyDescriptions keys{};                ///< the keys, if the value is a map
};

/// Adds a problem and returns false if `value` is not of `kind`. `has_defaults`: whether a map may
/// be empty.
bool expect_kind(Value::Kind kind, const Value& value, std::string_view expected,
                 Problems& problems, bool has_defaults = false);

/// Adds a problem and returns false if the text has a variable such as ${HOST}: the agent replaces
/// none.
bool expect_no_variable(const Value& value, Problems& problems);

/// A codec for a single value. `parse` makes a Parsed<M> of the text, `print` makes a text of M.
template <class M, class Parse, class Print>
Codec<M> scalar_codec(std::string expected, Parse parse, Print print) {
    auto read = [expected, parse](const Value& value, Problems& problems) -> std::optional<M> {
        if (!expect_kind(Value::Kind::scalar, value, expected, problems)) return {};
        if (!expect_no_variable(value, problems)) return {};
        Parsed<M> parsed = parse(value.text);
        if (parsed) return *std::move(parsed);
        problems.add(value.place, parsed.error().message, parsed.error().remedy);
        return {};
    };
    return {std::move(expected), std::move(read),
            [print](const M& member) { return scalar(print(member)); }};
}

/// A codec for a list. `identity` returns a text for each item. Two items with the same text are an
/// error.
template <class M, class Identity>
Codec<std::vector<M>> list_of(Codec<M> item, Identity identity) {
    auto expected = "a list; each item is " + item.expected;
    auto read = [item, identity, expected](const Value& value,
                                           Problems& problems) -> std::optional<std::vector<M>> {
        if (!expect_kind(Value::Kind::list, value, expected, problems)) return {};
        std::vector<M> members;
        std::vector<std::string> seen;
        int number = 0;
        for (const auto& written : value.items) {
            ++number;
            if (written.kind == Value::Kind::null) {
                // yaml-cpp gives an empty item the place of what follows it.
                problems.add(value.place,
                             "item " + std::to_string(number) + " of this list is empty",
                             "remove the item, or write " + item.expected);
                continue;
            }
            const auto before = problems.count();
            auto member = item.read(written, problems);
            if (!member) continue;
            // If a part can't be read, it has its default. Two such items are not the same.
            if (problems.count() == before) seen.push_back(identity(*member));
            if (problems.count() == before && std::ranges::count(seen, seen.back()) > 1) {
                problems.add(written.place, "`" + seen.back() + "` is there twice", "remove one");
            }
            members.push_back(*std::move(member));
        }
        return members;
    };
    auto write = [item](const std::vector<M>& members) {
        std::vector<Value> items;
        for (const auto& member : members) items.push_back(item.write(member));
        return list(std::move(items));
    };
    return {std::move(expected), std::move(read), std::move(write), item.keys};
}

/// A codec for a map whose keys the user chooses. `name` reads each key.
template <class M>
Codec<std::map<std::string, M>> named(const std::string& expected, Codec<std::string> name,
                                      Codec<M> item) {
    using Map = std::map<std::string, M>;
    auto read = [=](const Value& value, Problems& problems) -> std::optional<Map> {
        if (!expect_kind(Value::Kind::map, value, expected, problems)) return {};
        Map members;
        for (const auto& entry : value.entries) {
            const auto key = name.read(
                {.kind = Value::Kind::scalar, .place = entry.place, .text = entry.key}, problems);
            const auto member = item.read(entry.value, problems);
            if (key && member && !members.emplace(*key, *member).second)
                problems.add(entry.place, "`" + *key + "` is there twice", "remove one");
        }
        return members;
    };
    auto write = [item](const Map& members) {
        auto map = empty_map();
        for (const auto& [key, member] : members)
            map.entries.push_back({key, {}, item.write(member)});
        return map;
    };
    return {expected, std::move(read), std::move(write)};
}

/// The same codec, but an empty list is an error.
template <class M>
Codec<std::vector<M>> at_least_one(Codec<std::vector<M>> codec) {
    auto read = [read_any = codec.read, expected = codec.expected](
                    const Value& value, Problems& problems) -> std::optional<std::vector<M>> {
        if (value.kind == Value::Kind::list && value.items.empty()) {
            problems.add(value.place, "the list is empty", "write " + expected);
            return {};
        }
        return read_any(value, problems);
    };
    codec.read = std::move(read);
    return codec;
}

}  // namespace druidwatch::config
