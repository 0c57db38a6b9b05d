#include "config/values.hpp"

#include <array>
#include <cctype>
#include <charconv>
#include <limits>
#include <optional>

#include <boost/url/parse.hpp>
#include <boost/url/pct_string_view.hpp>
#include <boost/url/url_view.hpp>
#include <fmt/format.h>

#include "base/parse_time.hpp"
#include "base/text.hpp"
#include "base/url.hpp"

namespace druidwatch::config {
namespace {

struct Unit {
    std::string_view name;
    std::int64_t worth;
};

// The largest unit comes first, because durations such as 1h30m are read and written in this order.
constexpr std::array<Unit, 7> duration_units{{{"y", 365 * 86'400'000LL},
                                              {"w", 7 * 86'400'000LL},
                                              {"d", 86'400'000},
                                              {"h", 3'600'000},
                                              {"m", 60'000},
                                              {"s", 1000},
                                              {"ms", 1}}};
constexpr std::array<Unit, 5> size_units{
    {{"TiB", 1LL << 40}, {"GiB", 1LL << 30}, {"MiB", 1LL << 20}, {"KiB", 1LL << 10}, {"B", 1}}};
constexpr std::int64_t hundred_years = 100LL * 366 * 86'400'000;

/// Takes a number and its unit off the front of `text`. Returns the number times the worth of the
/// unit.
std::optional<std::int64_t> take_quantity(std::string_view& text, std::span<const Unit> units) {
    std::int64_t count = 0;
    const auto [digits_end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
    if (error != std::errc{} || count < 0) return {};
    text.remove_prefix(static_cast<std::size_t>(digits_end - text.data()));
    const auto name = text.substr(0, text.find_first_of("0123456789"));
    text.remove_prefix(name.size());
    for (const auto& unit : units) {
        if (unit.name != name) continue;
        if (count > std::numeric_limits<std::int64_t>::max() / unit.worth) return {};
        return count * unit.worth;
    }
    return {};
}

Complaint no_duration(std::string_view text) {
    return {fmt::format("`{}` is not a duration", text),
            "write a number and a unit, such as 250ms, 2s, 5m, 1h or 90d"};
}

// The paths that people copy together with a base URL, from a browser or a script. First those of
// Druid's API, which go on behind these words.
constexpr std::array<std::string_view, 6> api_paths{
    "/druid/coordinator/v1", "/druid/indexer/v1",     "/druid/broker/v1",
    "/druid/v2/sql",         "/druid/v2/datasources", "/druid/v2/candidates"};
/// The complete paths: of Druid, ZooKeeper's AdminServer, Alertmanager and the agent.
constexpr std::array<std::string_view, 20> known_pages{"/unified-console.html",
                                                       "/console.html",
                                                       "/druid/v2",
                                                       "/status/health",
                                                       "/status/properties",
                                                       "/status/selfDiscovered",
                                                       "/status/selfDiscovered/status",
                                                       "/commands",
                                                       "/commands/monitor",
                                                       "/commands/stat",
                                                       "/api/v1/alerts",
                                                       "/api/v1/clusters",
                                                       "/api/v1/history",
                                                       "/api/v2/alerts",
                                                       "/api/v2/alerts/groups",
                                                       "/api/v2/silences",
                                                       "/api/v2/receivers",
                                                       "/api/v2/status",
                                                       "/-/healthy",
                                                       "/-/ready"};

/// Removes a known path at the end, and the fragment: "http://b1:8082/druid/v2/sql" becomes
/// "http://b1:8082". The fragment is for the browser only: no server ever gets what follows the
/// `#`. A gateway can have such a path in front of its own: "https://gw/druid/v2/prod".
std::string_view base_of(std::string_view url) {
    url = url.substr(0, url.find('#'));
    const auto scheme = url.find("://");
    // A host may be called druid.
    const auto path_begins =
        std::min(url.find('/', scheme == url.npos ? 0 : scheme + 3), url.size());
    const auto without_slashes = [](std::string_view text) {
        return text.substr(0, text.find_last_not_of('/') + 1);
    };
    const auto path = without_slashes(url.substr(path_begins, url.find('?') - path_begins));
    auto kept = url.size();
    for (const auto api : api_paths) {
        const auto at = path.rfind(api);
        if (at == path.npos) continue;
        const auto behind = path.substr(at + api.size());
        if (behind.empty() || behind.starts_with('/')) kept = path_begins + at;
    }
    for (const auto page : known_pages) {
        if (path.ends_with(page)) kept = path_begins + path.size() - page.size();
    }
    return without_slashes(url.substr(0, kept));
}

/// Returns the part of a URL between `://` and the path: host:port, and the login if there is one.
std::string_view authority_of(std::string_view url) {
    const auto begin = url.find("://");
    if (begin == std::string_view::npos) return {};
    url.remove_prefix(begin + 3);
    return url.substr(0, url.find_first_of("/?#"));
}

/// Says why `url` is not a base URL. `base` is what `base_of` made of it. The caller writes the URL
/// in front of the message.
std::optional<Complaint> find_mistake(std::string_view url, std::string_view base) {
    const std::string write_one = "write http://host:port or https://host:port";
    if (url.contains(",http://") || url.contains(",https://")) {
        return Complaint{"is more than one URL",
                         "write a list: [http://host1:port, http://host2:port]"};
    }
    const auto authority = authority_of(url);
    if (authority.contains('$')) {
        return Complaint{"has a variable that was not replaced", "write the host and the port"};
    }
    if (authority.contains(',')) {
        return Complaint{"has a comma",
                         "remove it, or write a list: [http://host1:port, http://host2:port]"};
    }
    const auto colons = std::ranges::count(authority, ':');
    if (colons == 2 && !authority.contains("::") && !authority.contains('[')) {
        return Complaint{"has two ports", write_one};
    }
    if (colons > 1 && !authority.contains('[')) {
        return Complaint{"has an IPv6 address without brackets", "write http://[::1]:port"};
    }
    const auto parsed = boost::urls::parse_uri({base.data(), base.size()});
    if (!parsed) return Complaint{"is not a URL", write_one};
    if (parsed->scheme() != "http" && parsed->scheme() != "https") {
        return Complaint{"does not begin with http:// or https://", write_one};
    }
    if (parsed->host().empty()) return Complaint{"has no host", "write http://host:port"};
    if (parsed->has_query()) {
        return Complaint{"has a query", "remove the `?` and everything after it"};
    }
    if (!endpoint_of_url(base)) return Complaint{"has no valid port", "a port is 1 to 65535"};
    return {};
}

}  // namespace

Parsed<milliseconds> parse_duration(std::string_view text) {
    if (text == "0") return milliseconds{0};
    auto rest = text;
    std::int64_t total = 0;
    std::int64_t smallest_yet = std::numeric_limits<std::int64_t>::max();
    do {
        const auto before = rest;
        const auto part = take_quantity(rest, duration_units);
        if (!part || *part > hundred_years - total) return std::unexpected(no_duration(text));
        auto unit = before.substr(0, before.size() - rest.size());
        unit.remove_prefix(unit.find_first_not_of("0123456789"));
        const auto worth =
            std::ranges::find(duration_units, unit, [](const Unit& u) { return u.name; })->worth;
        if (worth >= smallest_yet) return std::unexpected(no_duration(text));
        smallest_yet = worth;
        total += *part;
    } while (!rest.empty());
    return milliseconds{total};
}

std::string print_duration(milliseconds duration) {
    auto rest = duration.count();
    if (rest == 0) return "0s";
    std::string text;
    for (const auto& unit : duration_units) {
        // Nobody writes 12w6d for 90d. Weeks are used only if nothing remains, and years never.
        if (unit.name == "y" || (unit.name == "w" && rest % unit.worth != 0)) continue;
        if (rest >= unit.worth) text += fmt::format("{}{}", rest / unit.worth, unit.name);
        rest %= unit.worth;
    }
    return text;
}

Parsed<std::int64_t> parse_size(std::string_view text) {
    auto rest = text;
    const auto bytes = take_quantity(rest, size_units);
    if (bytes && rest.empty()) return *bytes;
    return std::unexpected(Complaint{fmt::format("`{}` is not a size", text),
                                     "write a number and a binary unit, such as 64MiB or 10GiB"});
}

std::string print_size(std::int64_t bytes) {
    for (const auto& unit : size_units) {
        if (bytes != 0 && bytes % unit.worth == 0) {
            return fmt::format("{}{}", bytes / unit.worth, unit.name);
        }
    }
    return "0B";
}

std::string with_lower_case_scheme(std::string_view url) {
    const auto scheme = std::min(url.find("://"), url.size());
    return lower_case(url.substr(0, scheme)).append(url.substr(scheme));
}

Parsed<std::string> parse_url(std::string_view text) {
    const auto url = with_lower_case_scheme(text);
    // A password may have a `/`, `?` or `#` in it, so the @ may be anywhere. The message does not
    // repeat the text.
    if (url.contains('@')) {
        return std::unexpected(Complaint{"the URL contains a user or a password",
                                         "remove them, and use basic_auth with password_file"});
    }
    const auto base = base_of(url);
    if (auto wrong = find_mistake(url, base)) {
        wrong->message = fmt::format("`{}` {}", url, wrong->message);
        return std::unexpected(*std::move(wrong));
    }
    return std::string(base);
}

std::string without_page(std::string url, std::span<const std::string_view> known) {
    for (const auto page : known) {
        if (path_of_url(url).ends_with(page)) url.resize(url.size() - page.size());
    }
    return url;
}

Parsed<std::string> parse_agent_url(std::string_view text) {
    constexpr std::array<std::string_view, 1> of_agent{"/metrics"};
    auto url = parse_url(text);
    if (url) url = without_page(*std::move(url), of_agent);
    return url;
}

std::string percent_decoded(std::string_view text) {
    const auto encoded = boost::urls::make_pct_string_view({text.data(), text.size()});
    return encoded ? encoded->decode() : std::string(text);
}

bool has_variable(std::string_view text) {
    if (text.contains("{{")) return true;
    for (std::size_t at = 0; at + 1 < text.size(); ++at) {
        if (text[at] != '$') continue;
        const auto next = static_cast<unsigned char>(text[at + 1]);
        const auto before = static_cast<unsigned char>(at == 0 ? ' ' : text[at - 1]);
        if (next == '{' || next == '(') return true;
        if (std::isalnum(before) == 0 && (next == '_' || std::isupper(next) != 0)) return true;
    }
    return false;
}

Parsed<Endpoint> parse_host_port(std::string_view text) {
    auto endpoint = parse_endpoint(text);
    const bool plain = text.find_first_of("/ \t@,") == std::string_view::npos;
    const bool bracketed = text.starts_with('[');
    if (endpoint && plain && (bracketed || endpoint->host.find(':') == std::string::npos)) {
        return *std::move(endpoint);
    }
    return std::unexpected(
        Complaint{fmt::format("`{}` is not host:port", text),
                  "write a host and a port, such as zk1:2181 or \"[::1]:2181\""});
}

Parsed<std::string> parse_cluster_name(std::string_view text) {
    const bool plain = text.find_first_not_of(
                           "abcdefghijklmnopqrstuvwxyz"
                           "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
                           "0123456789._-") == std::string_view::npos;
    if (plain && !text.empty() && text.size() <= 64 && !text.starts_with('.')) {
        return std::string(text);
    }
    return std::unexpected(
        Complaint{fmt::format("`{}` can't be the name of a cluster", text),
                  "write up to 64 letters, digits, `_`, `-` and `.`, such as production"});
}

Parsed<WallTime> parse_wall_time(std::string_view text) {
    using namespace std::chrono;
    constexpr auto first_year = 1970;
    constexpr auto last_year = 2261;  // 64 bits of nanoseconds end in the next one
    const auto at = parse_time(text);
    if (!at)
        return std::unexpected(
            Complaint{fmt::format("`{}` is not a time with a time zone", text),
                      "write RFC 3339, such as 2026-11-24T22:00:00Z or 2026-11-24T23:00:00+01:00"});
    if (*at < sys_days(year(first_year) / 1 / 1) || *at >= sys_days(year(last_year + 1) / 1 / 1))
        return std::unexpected(
            Complaint{fmt::format("the year of `{}` is out of range", text),
                      fmt::format("write a year from {} to {}", first_year, last_year)});
    return *at;
}

std::string print_wall_time(WallTime at) {
    auto text = rfc3339(at);
    if (text.ends_with(".000Z")) text.replace(text.size() - 5, 5, "Z");
    return text;
}

Parsed<double> parse_objective(std::string_view text) {
    double percent = 0;
    const auto [end, error] = std::from_chars(text.begin(), text.end(), percent);
    const std::string_view unit(end, text.end());
    // A share such as 0.999 would be met by any cluster.
    if (error == std::errc{} && (unit.empty() || unit == "%" || unit == " %") && percent >= 50 &&
        percent <= 99.999)
        return percent;
    return std::unexpected(Complaint{fmt::format("`{}` is not an objective", text),
                                     "write a percentage from 50 to 99.999, such as 99.9"});
}

}  // namespace druidwatch::config
