#include "config/yaml/codecs.hpp"

#include <charconv>
#include <filesystem>
#include <ranges>
#include <regex>
#include <set>

#include <boost/url/grammar/ci_string.hpp>
#include <fmt/format.h>

#include "base/url.hpp"
#include "base/utf8.hpp"
#include "config/conninfo.hpp"
#include "config/yaml/nearest.hpp"
#include "config/yaml/section.hpp"

namespace druidwatch::config {
namespace {

constexpr std::string_view a_duration = "a duration, such as 250ms, 2s, 5m, 1h or 90d";

Parsed<milliseconds> duration_within(std::string_view text, milliseconds least, milliseconds most) {
    const auto duration = parse_duration(text);
    if (!duration || (*duration >= least && *duration <= most)) return duration;
    return std::unexpected(Complaint{
        fmt::format("`{}` is too {}", text, *duration < least ? "short" : "long"),
        fmt::format("write a value from {} to {}", print_duration(least), print_duration(most))});
}

Codec<std::string> path_codec(std::string expected, bool or_variable) {
    auto read = [expected, or_variable](const Value& value,
                                        Problems& problems) -> std::optional<std::string> {
        if (!expect_kind(Value::Kind::scalar, value, expected, problems)) return {};
        if (value.text.empty()) {
            problems.add(value.place, "an empty path", fmt::format("write {}", expected));
            return {};
        }
        if (value.text.contains('\n') || value.text.starts_with("-----BEGIN")) {
            // The message does not repeat the text, because it may be a private key.
            problems.add(value.place, "this is the text of a file, not its path",
                         "save it in a file, and write the path of that file");
            return {};
        }
        if (value.text.contains("://")) {
            // The message does not repeat the URL, because it may be a secret.
            problems.add(value.place, "this is a URL",
                         or_variable ? "save it in a file, and write the path of that file"
                                     : fmt::format("write {}", expected));
            return {};
        }
        if (value.text.starts_with("~/") || value.text.starts_with('$')) {
            // The message does not repeat the text, because it may be a secret.
            problems.add(value.place, "the agent does not replace `~` or variables in a path",
                         fmt::format("write the whole path{}", or_variable ? ", or env:NAME" : ""));
            return {};
        }
        return or_variable && value.text.starts_with("env:")
                   ? value.text
                   : resolve_path(problems.file(), value.text);
    };
    return {expected, std::move(read), [](const std::string& path) { return scalar(path); }};
}

/// Returns the same text for http://a and http://a:80.
std::string identity_of_url(const std::string& url) {
    return fmt::format("{}{}", address_of_url(url), path_of_url(url));
}

}  // namespace

std::string resolve_path(const std::string& file, const std::string& path) {
    const std::filesystem::path wanted(path);
    if (wanted.is_absolute()) return path;
    return (std::filesystem::path(file).parent_path() / wanted).lexically_normal().string();
}

std::string listed(const std::vector<std::string_view>& names) {
    std::string text;
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (i > 0) text += i + 1 == names.size() ? " or " : ", ";
        text += names[i];
    }
    return text;
}

bool is_same_word(std::string_view a, std::string_view b) {
    return boost::urls::grammar::ci_is_equal(a, b);
}

Complaint not_one_of(std::string_view text, const std::vector<std::string_view>& known) {
    return {fmt::format("`{}` is not {}", text, listed(known)),
            nearest(text, known) ? did_you_mean(text, known) : "write one of them"};
}

Codec<int> count(int least, int most) {
    auto parse = [least, most](std::string_view text) -> Parsed<int> {
        int number = 0;
        const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
        if (error == std::errc{} && end == text.end() && number >= least && number <= most) {
            return number;
        }
        return std::unexpected(Complaint{fmt::format("`{}` is not a valid number", text),
                                         fmt::format("write a value from {} to {}", least, most)});
    };
    return scalar_codec<int>("a whole number", parse,
                             [](int number) { return std::to_string(number); });
}

Codec<milliseconds> duration(milliseconds least, milliseconds most) {
    return scalar_codec<milliseconds>(
        std::string(a_duration),
        [least, most](std::string_view text) { return duration_within(text, least, most); },
        print_duration);
}

Codec<seconds> long_duration(seconds least, seconds most) {
    auto parse = [least, most](std::string_view text) -> Parsed<seconds> {
        const auto whole = duration_within(text, least, most);
        if (!whole) return std::unexpected(whole.error());
        return std::chrono::floor<seconds>(*whole);
    };
    return scalar_codec<seconds>(std::string(a_duration), parse, print_duration);
}

Codec<std::int64_t> size() {
    return scalar_codec<std::int64_t>("a size, such as 64MiB or 10GiB", parse_size, print_size);
}

Codec<WallTime> wall_time() {
    return scalar_codec<WallTime>("a time, such as 2026-11-24T22:00:00Z", parse_wall_time,
                                  print_wall_time);
}

Codec<DatabaseTarget> conninfo() {
    return scalar_codec<DatabaseTarget>("\"host=pg1 dbname=druid user=druidwatch\"", parse_conninfo,
                                        print_conninfo);
}

Codec<std::string> url() {
    // `parse_url` refuses a login in a file. But a URL from another source can have one, and the
    // page /config must not show a password.
    return scalar_codec<std::string>("a URL, such as http://host:port", parse_url,
                                     [](const std::string& url) { return without_login(url); });
}

std::string normalized_url(const std::string& text) {
    const auto url = parse_url(text);
    if (!url) return text;
    const auto endpoint = *endpoint_of_url(*url);
    return fmt::format("{} {}{}", one_name_of_host(endpoint.host), endpoint.port,
                       path_of_url(*url));
}

Codec<std::vector<std::string>> urls(std::vector<std::string_view> pages) {
    auto item = url();
    item.read = [read = item.read, pages = std::move(pages)](const Value& value,
                                                             Problems& problems) {
        auto one = read(value, problems);
        if (one) one = without_page(*std::move(one), pages);
        return one;
    };
    auto codec = list_of(std::move(item), identity_of_url);
    codec.read = [read_all = codec.read](const Value& value, Problems& problems) {
        auto all = read_all(value, problems);
        if (!all) return all;
        std::set<std::string> places;
        std::erase_if(*all, [&](const std::string& one) {
            return !places.insert(normalized_url(one)).second;
        });
        return all;
    };
    return codec;
}

Codec<std::string> file_path() { return path_codec("the path of a file", false); }

Codec<std::string> folder_path() { return path_codec("the path of a folder", false); }

Codec<std::string> secret_file() {
    return path_codec("the path of a file with the secret, or env:NAME", true);
}

Codec<bool> boolean() {
    auto parse = [](std::string_view text) -> Parsed<bool> {
        static constexpr std::array<std::string_view, 11> yes{
            "true", "True", "TRUE", "yes", "Yes", "YES", "on", "On", "ON", "y", "Y"};
        static constexpr std::array<std::string_view, 11> no{
            "false", "False", "FALSE", "no", "No", "NO", "off", "Off", "OFF", "n", "N"};
        if (std::ranges::find(yes, text) != yes.end()) return true;
        if (std::ranges::find(no, text) != no.end()) return false;
        return std::unexpected(not_one_of(text, {"true", "false"}));
    };
    return scalar_codec<bool>("true or false", parse,
                              [](bool value) { return value ? "true" : "false"; });
}

Codec<std::string> free_text(std::string expected) {
    auto parse = [expected](std::string_view text) -> Parsed<std::string> {
        if (!text.empty()) return std::string(text);
        return std::unexpected(Complaint{"an empty text", fmt::format("write {}", expected)});
    };
    return scalar_codec<std::string>(expected, parse, [](const std::string& text) { return text; });
}

Codec<std::map<std::string, std::string>> label_match() {
    static constexpr std::array<std::string_view, 6> known{"alertname", "severity", "druid_cluster",
                                                           "tier",      "node",     "datasource"};

    const std::string expected =
        "a map of labels, such as {druid_cluster: production, tier: broker}";
    auto read = [expected](const Value& value, Problems& problems) -> std::optional<Labels> {
        if (!expect_kind(Value::Kind::map, value, expected, problems)) return {};
        Labels match;
        for (const auto& [name, place, wanted] : value.entries) {
            if (std::ranges::find(known, name) == known.end()) {
                problems.add(place, fmt::format("alerts have no label `{}`", name),
                             did_you_mean(name, known));
            } else if (expect_kind(Value::Kind::scalar, wanted,
                                   "the value that the label must have", problems) &&
                       !match.emplace(name, wanted.text).second) {
                problems.add(place, fmt::format("`{}` is there twice", name), "remove one");
            }
        }
        return match;
    };
    auto write = [](const Labels& match) {
        auto map = empty_map();
        for (const auto& [name, wanted] : match) map.entries.push_back({name, {}, scalar(wanted)});
        return map;
    };
    return {expected, std::move(read), std::move(write)};
}

Codec<std::string> one_line() {
    auto parse = [](std::string_view text) -> Parsed<std::string> {
        if (!text.empty() && without_control_characters(text) == text) return std::string(text);
        return std::unexpected(
            Complaint{"the text is empty, or has a control character", "write one line of text"});
    };
    return scalar_codec<std::string>("a text", parse, std::identity());
}

Codec<Labels> labels() {
    auto parse = [](std::string_view text) -> Parsed<std::string> {
        static const std::regex valid("(?!__)[a-zA-Z_][a-zA-Z0-9_]{0,99}");
        // The rules and Prometheus give these a meaning.
        constexpr std::string_view taken[] = {
            "alertname", "alertstate", "severity", "druid_cluster", "tier",     "node",
            "invariant", "state",      "agent",    "job",           "instance", "le"};
        if (std::ranges::count(taken, text) > 0)
            return std::unexpected(
                Complaint{fmt::format("druidwatch needs the label `{}` itself", text),
                          "choose another name"});
        if (std::regex_match(text.begin(), text.end(), valid)) return std::string(text);
        return std::unexpected(
            Complaint{fmt::format("`{}` is not the name of a label", text),
                      "begin with a letter, and use only letters, digits and _"});
    };
    return named("a map of labels, such as {team: data, env: production}",
                 scalar_codec<std::string>("a name", parse, std::identity()), one_line());
}

}  // namespace druidwatch::config
