#include "recording/anonymizer.hpp"

#include <algorithm>
#include <cctype>
#include <ranges>

#include <arpa/inet.h>
#include <fmt/format.h>

#include "base/endpoint.hpp"
#include "base/text.hpp"
#include "cluster/druid/properties.hpp"
#include "config/data_limits.hpp"
#include "config/sql_text.hpp"
#include "recording/harmless_words.hpp"

namespace druidwatch::recording {

namespace {

namespace json = boost::json;

bool is_address(int family, std::string_view word) {
    in6_addr address{};  // large enough for both families
    return inet_pton(family, std::string(word).c_str(), &address) == 1;
}

bool is_part_of_word(char c) {
    const auto byte = static_cast<unsigned char>(c);
    return std::isalnum(byte) != 0 || byte >= 0x80 || c == '-' || c == '_' || c == '.';
}

/// The word or IPv6 address at the beginning; empty if there is none. A full stop, a colon or a
/// port may follow: "connect to 2001:db8::7: refused".
std::string_view first_word(std::string_view text) {
    const auto word =
        std::string_view(text.begin(), std::ranges::find_if_not(text, is_part_of_word));
    const auto head = text.substr(0, INET6_ADDRSTRLEN + 6);
    const auto hex = head.substr(0, head.find_first_not_of("0123456789abcdefABCDEF:."));
    for (auto end = hex.size(); end != hex.npos && end > std::max<std::size_t>(word.size(), 2);
         end = hex.find_last_of(".:", end - 1)) {
        if (is_address(AF_INET6, hex.substr(0, end))) return hex.substr(0, end);
    }
    return word.starts_with('.') ? "" : word.substr(0, word.find_last_not_of('.') + 1);
}

json::value parse_as_written(std::string_view text) {
    boost::system::error_code ignored;
    return json::parse(text, ignored, {}, {.allow_invalid_utf8 = true});
}

}  // namespace

const std::string& Anonymizer::name_for(std::string_view word, char next) {
    // Patroni writes pg_node_1 for the host pg-node-1.
    auto key = lower_case(word);
    std::ranges::replace(key, '_', '-');
    auto& name = names_[key];
    name.order = std::max(name.order, lower_case(word) + (next == ':' ? ":" : ""));
    return name.other;
}

/// Replaces each label of a host's name. So zk1 stays the short name of zk1.corp.example.
std::string Anonymizer::replaced_word(std::string_view word, char next) {
    if (word.contains(':') || is_address(AF_INET, word))
        return is_loopback(std::string(word)) || word == "0.0.0.0" ? std::string(word)
                                                                   : name_for(word, next);
    std::vector<std::string_view> labels;
    for (const auto label : std::views::split(word, '.'))
        labels.emplace_back(label.begin(), label.end());
    const auto is_number = [](std::string_view label) {
        return !label.empty() && label.find_first_not_of("0123456789") == label.npos;
    };
    // In a name, numbers may be an address or an account.
    const bool keeps_numbers = labels.size() < 4 && std::ranges::all_of(labels, is_harmless);
    std::string other;
    for (const auto& label : labels) {
        const bool is_last = &label == &labels.back();
        const bool stays = is_number(label) ? keeps_numbers : is_harmless(label);
        other.append(stays ? label : name_for(label, is_last ? next : '.'))
            .append(is_last ? "" : ".");
    }
    return other;
}

std::string Anonymizer::replaced(std::string_view text) {
    if (kept_.contains(text)) return std::string(text);
    std::string other;
    while (!text.empty()) {
        const auto word = first_word(text);
        if (word.empty()) other += text.front();
        text.remove_prefix(std::max<std::size_t>(word.size(), 1));
        if (!word.empty()) other += replaced_word(word, text.empty() ? ' ' : text.front());
    }
    return other;
}

/// A pattern such as ads_* matches none of the new names. So it becomes one entry for each data
/// source that it matches. These end with `*`, because a plain name would mean more than limits.
void Anonymizer::expand_patterns(std::vector<config::Value>& entries) const {
    auto unmatched = data_sources_;
    for (auto& entry : std::exchange(entries, {})) {
        const auto key = std::ranges::find(entry.entries, "name", &config::Entry::key);
        auto& name = key == entry.entries.end() ? entry.text : key->value.text;
        const config::DataLimits pattern{name};
        if (!pattern.is_pattern() || name == "*") {
            entries.push_back(entry);
            continue;
        }
        std::erase_if(unmatched, [&](const std::string& data_source) {
            if (!pattern.matches(data_source)) return false;
            name = data_source + '*';
            entries.push_back(entry);
            return true;
        });
    }
}

void Anonymizer::replace_in(config::Value& value) {
    value.text = replaced(value.text);
    for (auto& item : value.items) replace_in(item);
    for (auto& entry : value.entries) {
        // `--` counts as a word. Replaced, it would make the comment a part of the query.
        if (entry.key == "sql") entry.value.text = config::without_sql_comments(entry.value.text);
        if (entry.key == "data_sources") expand_patterns(entry.value.items);
        entry.key = replaced(entry.key);
        replace_in(entry.value);
    }
}

/// The keys of JSON stay: they are names of fields or of clusters.
void Anonymizer::replace_in(json::value& value, std::string_view key) {
    if (auto* fields = value.if_object()) {
        for (auto& field : *fields) replace_in(field.value(), field.key());
    } else if (auto* items = value.if_array()) {
        for (auto& item : *items) replace_in(item, key);
    }
    if (!value.is_string()) return;
    const std::string_view text = value.get_string();
    if ((key == "data_source" || key == "sources") && !text.empty()) data_sources_.emplace(text);
    if (key == "author" || key == "ended_by" || key == "comment") {
        value = "";  // a login such as `admin` is a harmless word elsewhere
    } else if (key == "config") {
        auto document = config::parse_yaml(text).value_or(config::Value{});
        replace_in(document);
        value = config::to_yaml(document);
    } else if (key == "alerts") {
        auto alert = parse_as_written(text);
        replace_in(alert);
        value = json::serialize(alert);
    } else if (key == "sql") {
        value = replaced(trimmed(config::without_sql_comments(text)));
    } else {
        // Earlier releases recorded more parameters.
        value = replaced(key == "connect_uri" ? cluster::without_credentials(text) : text);
    }
}

void Anonymizer::choose_names() {
    std::multimap<std::string_view, std::string> ordered;
    for (const auto& [word, name] : names_) ordered.emplace(name.order, word);
    int number = 0;
    for (const auto& [order, word] : ordered) {
        ++number;
        names_[word].other =
            word.contains(':')
                ? fmt::format("fd00::{}:{}", 1000 + number / 1000, 1000 + number % 1000)
            : word.contains('.')
                ? fmt::format("10.{}.{}.{}", 100 + number / 10'000, 100 + number / 100 % 100,
                              100 + number % 100)
                : fmt::format("name{:0{}}", number, std::to_string(names_.size()).size());
    }
}

std::expected<void, std::string> anonymize(const Source& source,
                                           const std::function<void(const std::string&)>& write) {
    Anonymizer names;
    FrameReader reader;
    Checksums checksums;
    const auto anonymous = [&](std::string_view line) {
        const auto read = reader.read(line);
        if (!read) return line_of_damage("the original could not be read here");
        if (const auto* beginning = std::get_if<Beginning>(&*read)) {
            for (const auto& cluster : beginning->config.clusters) names.keep(cluster.name);
        }
        auto value = parse_as_written(line);
        value.as_object().erase("crc");
        names.replace_in(value);
        return checksums.line_of(value.as_object());
    };
    const auto collected = source.read(
        [&](std::string_view line) {
            anonymous(line);
            return true;
        },
        {});
    if (!collected) return collected;
    names.choose_names();
    reader = FrameReader();
    return source.read(
        [&](std::string_view line) {
            write(anonymous(line));
            return true;
        },
        {});
}

}  // namespace druidwatch::recording
