#pragma once

#include <map>

#include "config/config.hpp"
#include "config/yaml/codec.hpp"

namespace druidwatch::config {

Codec<milliseconds> duration(milliseconds least, milliseconds most);
/// The same in whole seconds: the rest is cut off.
Codec<seconds> long_duration(seconds least, seconds most);
Codec<std::int64_t> size();
Codec<int> count(int least, int most);
Codec<WallTime> wall_time();
Codec<DatabaseTarget> conninfo();

Codec<std::string> url();
/// A list of URLs. Two URLs with the same host, port and path are an error. If only the names of
/// the host differ, as localhost and 127.0.0.1, the list keeps the first URL without an error.
/// `pages` are paths of these servers that people copy together with the URL. They are removed at
/// the end. `parse_url` does not remove them, because for other servers they can be a gateway's
/// path.
Codec<std::vector<std::string>> urls(std::vector<std::string_view> pages = {});

/// Returns the same text for every way to write one host, port and path.
std::string normalized_url(const std::string& url);

/// Returns the path as seen from the folder of `file`. So one can move a configuration together
/// with the files beside it. An absolute path stays as it is.
std::string resolve_path(const std::string& file, const std::string& path);

/// The path of a file. A relative path starts at the folder of the configuration file.
Codec<std::string> file_path();
/// The same for a folder.
Codec<std::string> folder_path();
/// The path of a file that holds one secret, or `env:NAME` for an environment variable.
Codec<std::string> secret_file();
/// Reads every word that YAML 1.1 has for true or false: Ansible writes `True`, people write `yes`.
Codec<bool> boolean();
/// Any text that is not empty.
Codec<std::string> free_text(std::string expected);

/// The same without control characters.
Codec<std::string> one_line();
/// The operator's own labels.
Codec<Labels> labels();

/// The labels that an alert must have, each with its value.
Codec<std::map<std::string, std::string>> label_match();

template <class M>
using Choices = std::vector<std::pair<std::string, M>>;

/// Joins the names in their order: "a, b or c".
std::string listed(const std::vector<std::string_view>& names);

Complaint not_one_of(std::string_view text, const std::vector<std::string_view>& known);

/// Whether both words are equal if capitals do not count.
bool is_same_word(std::string_view a, std::string_view b);

/// Capitals do not count: people write PostgreSQL, and Critical.
template <class M>
Parsed<M> parse_choice(const Choices<M>& choices, std::string_view text) {
    std::vector<std::string_view> known;
    for (const auto& [name, value] : choices) {
        if (is_same_word(name, text)) return value;
        known.push_back(name);
    }
    return std::unexpected(not_one_of(text, known));
}

template <class M>
std::string print_choice(const Choices<M>& choices, const M& value) {
    return std::ranges::find(choices, value, &Choices<M>::value_type::second)->first;
}

/// A codec for a few fixed words. Each word stands for a value.
template <class M>
Codec<M> one_of(Choices<M> choices) {
    std::vector<std::string_view> names;
    for (const auto& [name, value] : choices) names.push_back(name);
    return scalar_codec<M>(
        listed(names), [choices](std::string_view text) { return parse_choice(choices, text); },
        [choices](const M& value) { return print_choice(choices, value); });
}

}  // namespace druidwatch::config
