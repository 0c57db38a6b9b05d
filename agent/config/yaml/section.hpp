#pragma once

#include <memory>
#include <span>

#include "config/yaml/codec.hpp"

namespace druidwatch::config {

/// One key of the map from which a T is read: its name, how to read and write it, and its purpose.
template <class T>
struct Key {
    KeyDescription description;
    std::function<void(T&, const Value&, Problems&)> read;
    std::function<std::optional<Value>(const T&)> write;  ///< returns nothing if the key is not set
};

/// A map of the file. Its keys are declared once. The code that reads the file, the page `/config`
/// and docs/configuration.md use that declaration.
template <class T>
struct Section {
    std::string expected;  ///< "a cluster: a map with name, zookeeper, ..."
    std::vector<Key<T>> keys;
    /// Checks what depends on several keys. Called only if every single key is right.
    std::function<void(T&, const Value&, Problems&)> check{};
};

/// Finds the value of each known key. The result has the order of `known`, with nullptr for a key
/// that is not in the map. Adds a problem for each key that is unknown, repeated, or missing though
/// it is required.
std::vector<const Value*> match_keys(const Value& map, std::span<const KeyDescription> known,
                                     Problems& problems);

/// Returns a single value as the text that the reference shows for a default. Returns an empty text
/// for a list or a map.
std::string inline_text(const std::optional<Value>& value);

template <class T, class M>
Key<T> key(std::string name, M T::* member, Codec<M> codec, std::string help) {
    auto write = [member, write_member = codec.write](const T& owner) -> std::optional<Value> {
        if constexpr (requires(const M& m) { m.empty(); }) {
            if ((owner.*member).empty()) return {};
        }
        return write_member(owner.*member);
    };
    auto read = [member, read_member = codec.read](T& owner, const Value& value,
                                                   Problems& problems) {
        if (auto read_value = read_member(value, problems)) owner.*member = *std::move(read_value);
    };
    const auto fallback = inline_text(write(T{}));
    return {{std::move(name), codec.expected, fallback, std::move(help), false, codec.keys},
            std::move(read),
            std::move(write)};
}

/// A key of an optional member. The member is empty if the file does not have the key.
template <class T, class M>
Key<T> key(std::string name, std::optional<M> T::* member, Codec<M> codec, std::string help) {
    return {{std::move(name), codec.expected, {}, std::move(help), false, codec.keys},
            [member, read_member = codec.read](T& owner, const Value& value, Problems& problems) {
                owner.*member = read_member(value, problems);
            },
            [member, write_member = codec.write](const T& owner) -> std::optional<Value> {
                if (!(owner.*member)) return {};
                return write_member(*(owner.*member));
            }};
}

/// A second name for `key` in the file. The agent itself writes only the first name.
template <class T>
Key<T> another_name(std::string name, Key<T> key) {
    key.description.name = std::move(name);
    key.write = [](const T&) -> std::optional<Value> { return {}; };
    return key;
}

/// A key of Prometheus that has no member of its own. `use` gets its value. The agent never writes
/// this key.
template <class T, class M, class Use>
Key<T> read_only_key(std::string name, Codec<M> codec, Use use, std::string help) {
    return {{std::move(name), codec.expected, {}, std::move(help)},
            [read = codec.read, use](T& owner, const Value& value, Problems& problems) {
                if (const auto read_value = read(value, problems)) use(owner, *read_value);
            },
            [](const T&) -> std::optional<Value> { return {}; }};
}

/// Adds the keys of an `Inner`, which stand in the same map of the file.
template <class T, class Inner>
Section<T> with_keys(Section<T> section, Inner T::* member, const Section<Inner>& inner) {
    for (const auto& key : inner.keys) {
        section.keys.push_back(
            {key.description,
             [member, read = key.read](T& owner, const Value& value, Problems& problems) {
                 read(owner.*member, value, problems);
             },
             [member, write = key.write](const T& owner) { return write(owner.*member); }});
    }
    section.check = [member, own = section.check, its = inner.check](T& owner, const Value& map,
                                                                     Problems& problems) {
        its(owner.*member, map, problems);
        if (own) own(owner, map, problems);
    };
    return section;
}

template <class T>
Key<T> required(Key<T> key) {
    key.description.required = true;
    key.description.fallback.clear();
    return key;
}

template <class T>
void read_into(T& owner, const Section<T>& section, std::span<const KeyDescription> known,
               const Value& value, Problems& problems) {
    const bool has_defaults = std::ranges::none_of(known, &KeyDescription::required);
    if (!expect_kind(Value::Kind::map, value, section.expected, problems, has_defaults)) return;
    const auto before = problems.count();
    const auto found = match_keys(value, known, problems);
    for (std::size_t i = 0; i < found.size(); ++i) {
        if (found[i]) section.keys[i].read(owner, *found[i], problems);
    }
    if (section.check && problems.count() == before) section.check(owner, value, problems);
}

template <class T>
Value write_map(const T& owner, const Section<T>& section) {
    auto map = empty_map();
    for (const auto& key : section.keys) {
        if (auto value = key.write(owner)) {
            map.entries.push_back({key.description.name, {}, *std::move(value)});
        }
    }
    return map;
}

template <class T>
std::vector<KeyDescription> descriptions(const Section<T>& section) {
    std::vector<KeyDescription> known;
    for (const auto& key : section.keys) known.push_back(key.description);
    return known;
}

/// A codec that reads the whole section as one value. Its copies share the section, because each
/// level of the file copies the codecs below it several times.
template <class T>
Codec<T> map_of(Section<T> section) {
    const KeyDescriptions known(descriptions(section));
    const auto shared = std::make_shared<const Section<T>>(std::move(section));
    return {shared->expected,
            [shared, known](const Value& value, Problems& problems) -> std::optional<T> {
                T owner{};
                read_into(owner, *shared, std::span(known.all()), value, problems);
                return owner;
            },
            [shared](const T& owner) { return write_map(owner, *shared); }, known};
}

/// A map in the file without a struct of its own: its keys set members of the T around it.
template <class T>
Key<T> group(std::string name, Section<T> section, std::string help) {
    const KeyDescriptions known(descriptions(section));
    return {
        {std::move(name), section.expected, {}, std::move(help), false, known},
        [section, known](T& owner, const Value& value, Problems& problems) {
            read_into(owner, section, std::span(known.all()), value, problems);
        },
        [section](const T& owner) -> std::optional<Value> { return write_map(owner, section); }};
}

}  // namespace druidwatch::config
