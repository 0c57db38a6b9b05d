#include "exporters/web/access/web_config.hpp"

#include <array>
#include <charconv>
#include <cmath>

#include <fmt/format.h>

#include "config/yaml/codecs.hpp"
#include "config/yaml/nearest.hpp"
#include "config/yaml/section.hpp"
#include "exporters/web/access/bcrypt.hpp"
#include "exporters/web/access/web_config_tls.hpp"

namespace druidwatch::exporters {
namespace {

using config::Codec;
using config::key;
using config::Problems;
using config::Section;
using config::Value;
using Texts = std::map<std::string, std::string>;

/// What is wrong with a value; nullopt if nothing is.
using Objection = std::optional<config::Complaint>;

/// A codec for a map of texts with any keys. `check` says what is wrong with one of them.
Codec<Texts> texts(std::string expected,
                   Objection (*check)(const std::string& name, const std::string& value)) {
    auto read = [expected, check](const Value& value, Problems& problems) -> std::optional<Texts> {
        if (!expect_kind(Value::Kind::map, value, expected, problems)) return {};
        Texts found;
        for (const auto& [name, place, given] : value.entries) {
            if (!expect_kind(Value::Kind::scalar, given, "a text", problems)) continue;
            if (const auto objection = check(name, given.text)) {
                problems.add(place, objection->message, objection->remedy);
            } else if (!found.emplace(name, given.text).second) {
                problems.add(place, fmt::format("`{}` is there twice", name), "leave one");
            }
        }
        return found;
    };
    auto write = [](const Texts& members) {
        auto map = config::empty_map();
        for (const auto& [name, value] : members) {
            map.entries.push_back({name, {}, config::scalar(value)});
        }
        return map;
    };
    return {std::move(expected), std::move(read), std::move(write)};
}

/// Allows the headers that exporter-toolkit allows, with their valid values.
Objection header_objection(const std::string& name, const std::string& value) {
    static constexpr std::array<std::string_view, 5> allowed{
        "Content-Security-Policy", "Strict-Transport-Security", "X-Content-Type-Options",
        "X-Frame-Options", "X-XSS-Protection"};
    if (std::ranges::find(allowed, name) == allowed.end()) {
        return config::Complaint{fmt::format("`{}` can't be set here", name),
                                 config::did_you_mean(name, allowed)};
    }
    if (name == "X-Content-Type-Options" && value != "nosniff") {
        return config::Complaint{fmt::format("`{}` is not a value of {}", value, name),
                                 "write nosniff"};
    }
    if (name == "X-Frame-Options" && value != "deny" && value != "sameorigin") {
        return config::Complaint{fmt::format("`{}` is not a value of {}", value, name),
                                 "write deny or sameorigin"};
    }
    if (value.find_first_of("\r\n") != value.npos) {
        return config::Complaint{"a header of several lines", "write it on one"};
    }
    return {};
}

Objection user_objection(const std::string& name, const std::string& hash) {
    if (!is_bcrypt_hash(hash)) {
        // Never show the value itself: it may be the password.
        return config::Complaint{
            fmt::format("the value of `{}` is no hash of bcrypt", name),
            "write what `htpasswd -nBC 10 " + name + "` prints after the colon"};
    }
    return {};
}

Codec<HttpServer> http_section() {
    return config::map_of(Section<HttpServer>{
        "a map with http2 and headers",
        {key("http2", &HttpServer::http2, config::boolean(),
             "HTTP/2 is not offered: false changes nothing."),
         key("headers", &HttpServer::headers,
             may_be_empty(
                 texts("a map of headers, such as {X-Frame-Options: deny}", header_objection)),
             "Headers of every answer.")}});
}

struct Unit {
    std::string_view name;
    double milliseconds;
};

constexpr std::array<Unit, 8> units_of_go{{{"ns", 1e-6},
                                           {"us", 1e-3},
                                           {"\u00b5s", 1e-3},
                                           {"\u03bcs", 1e-3},
                                           {"ms", 1},
                                           {"s", 1e3},
                                           {"m", 60e3},
                                           {"h", 3600e3}}};

/// Reads a duration as exporter-toolkit does, which is written in Go: "1.5s", "1h30m", "500us".
/// Less than a millisecond counts as one.
config::Parsed<milliseconds> parse_interval(std::string_view text) {
    if (const auto duration = config::parse_duration(text)) return duration;
    const config::Complaint wrong{fmt::format("`{}` is not a duration", text),
                                  "write a number and a unit, such as 100ms or 1.5s"};
    double sum = 0;
    for (auto rest = text; !rest.empty() || text.empty();) {
        double count = 0;
        const auto [end, error] = std::from_chars(rest.data(), rest.data() + rest.size(), count);
        if (error != std::errc{} || !(count >= 0)) return std::unexpected(wrong);
        rest.remove_prefix(static_cast<std::size_t>(end - rest.data()));
        const auto name = rest.substr(0, rest.find_first_of(".0123456789"));
        const auto unit = std::ranges::find(units_of_go, name, &Unit::name);
        if (unit == units_of_go.end()) return std::unexpected(wrong);
        sum += count * unit->milliseconds;
        rest.remove_prefix(name.size());
    }
    constexpr double a_day = 24 * 3600e3;
    if (sum > a_day) return std::unexpected(wrong);
    return milliseconds(static_cast<std::int64_t>(std::ceil(sum)));
}

Codec<milliseconds> interval() {
    return config::scalar_codec<milliseconds>("a duration, such as 100ms or 1.5s", parse_interval,
                                              config::print_duration);
}

Codec<RateLimit> rate_limit_section() {
    return config::map_of(Section<RateLimit>{
        "a map with interval and burst",
        {key("interval", &RateLimit::interval, interval(), "One request is let in each."),
         key("burst", &RateLimit::burst, config::count(0, 1'000'000),
             "This many at once; 0 counts as 1.")}});
}

Codec<WebConfig> web_config_codec() {
    return config::map_of(Section<WebConfig>{
        "tls_server_config, http_server_config, basic_auth_users and rate_limit",
        {key("tls_server_config", &WebConfig::tls, may_be_empty(tls_server_section()), "TLS."),
         key("http_server_config", &WebConfig::http, may_be_empty(http_section()), "HTTP."),
         key("basic_auth_users", &WebConfig::users,
             may_be_empty(texts("a map of users and their hashes of bcrypt", user_objection)),
             "Who may come in, with which password."),
         key("rate_limit", &WebConfig::rate_limit, may_be_empty(rate_limit_section()),
             "How often.")}});
}

}  // namespace

std::expected<WebConfig, std::vector<config::ConfigError>> parse_web_config(std::string_view text,
                                                                            std::string file_name) {
    Problems problems(std::move(file_name));
    const auto document = config::parse_yaml(text, problems);
    if (!document) return std::unexpected(problems.sorted());
    if (document->kind == Value::Kind::null) return WebConfig{.is_empty = true};
    auto read = web_config_codec().read(*document, problems);
    if (problems.count() > 0) return std::unexpected(problems.sorted());
    return *std::move(read);
}

std::vector<std::string> warnings_of(const WebConfig& config) {
    std::vector<std::string> warnings;
    if (config.is_empty) {
        warnings.emplace_back("the file is empty, so everybody may read everything by plain HTTP");
    }
    if (config.http.http2) {
        warnings.emplace_back("http2: druidwatch does not support HTTP/2, so it serves HTTP/1.1");
    }
    if (config.tls && config.tls->min_version < TlsVersion::tls12) {
        warnings.emplace_back("min_version: TLS 1.0 and 1.1 are not secure: write TLS12");
    }
    if (config.tls && config.tls->verifies_clients() && !config.tls->has_client_ca()) {
        warnings.emplace_back(
            "client_auth_type: every authority of the system may sign a client's certificate: add "
            "client_ca_file");
    }
    return warnings;
}

}  // namespace druidwatch::exporters
