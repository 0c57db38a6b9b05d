#include "config/conninfo.hpp"

#include <algorithm>
#include <charconv>
#include <span>

#include <fmt/format.h>

#include "config/yaml/nearest.hpp"

namespace druidwatch::config {
namespace {

using Parameters = std::vector<std::pair<std::string, std::string>>;

// The parameters that name a server and the login there. Those that set time limits or choose among
// several hosts are left out: the agent has its own deadlines and asks each node separately.
constexpr std::string_view known_parameters[] = {"host",
                                                 "port",
                                                 "user",
                                                 "dbname",
                                                 "sslmode",
                                                 "sslrootcert",
                                                 "sslcert",
                                                 "sslkey",
                                                 "sslcrl",
                                                 "sslsni",
                                                 "ssl_min_protocol_version",
                                                 "channel_binding",
                                                 "gssencmode",
                                                 "krbsrvname"};

constexpr std::string_view secret_parameters[] = {"password", "sslpassword", "passfile"};

// The other parameters of libpq. People copy them from a configuration of another program.
constexpr std::string_view unused_parameters[] = {"hostaddr",
                                                  "connect_timeout",
                                                  "application_name",
                                                  "fallback_application_name",
                                                  "client_encoding",
                                                  "options",
                                                  "keepalives",
                                                  "keepalives_idle",
                                                  "keepalives_interval",
                                                  "keepalives_count",
                                                  "tcp_user_timeout",
                                                  "target_session_attrs",
                                                  "load_balance_hosts",
                                                  "replication",
                                                  "service",
                                                  "require_auth",
                                                  "requirepeer",
                                                  "sslcertmode",
                                                  "sslcompression",
                                                  "sslcrldir",
                                                  "sslnegotiation",
                                                  "ssl_max_protocol_version",
                                                  "gssdelegation"};

bool is_among(std::string_view parameter, std::span<const std::string_view> parameters) {
    return std::ranges::find(parameters, parameter) != parameters.end();
}

bool is_space(char c) { return c == ' ' || c == '\t' || c == '\n' || c == '\r'; }

void skip_spaces(std::string_view& text) {
    while (!text.empty() && is_space(text.front())) text.remove_prefix(1);
}

/// Whether the text begins with a parameter of libpq and `=`.
bool begins_with_parameter(std::string_view text) {
    const auto equals = std::min(text.find('='), text.size());
    const auto parameter = text.substr(0, equals);
    return equals < text.size() &&
           (is_among(parameter, known_parameters) || is_among(parameter, secret_parameters) ||
            is_among(parameter, unused_parameters));
}

/// Takes one value off the front of `text`: a quoted one, or all up to the next space. Returns
/// nothing if the closing quote is missing.
std::optional<std::string> take_value(std::string_view& text) {
    const bool quoted = text.starts_with('\'');
    if (quoted) text.remove_prefix(1);
    std::string value;
    while (!text.empty() && (quoted ? text.front() != '\'' : !is_space(text.front()))) {
        if (text.front() == '\\' && text.size() > 1) text.remove_prefix(1);
        value += text.front();
        text.remove_prefix(1);
    }
    if (!quoted) return value;
    if (text.empty()) return {};
    text.remove_prefix(1);
    return value;
}

/// Reads `host=pg1 user='druid watch'`. PQconninfoParse is not used, because its messages repeat
/// words that may be a part of a password, and because it accepts the two mistakes below.
Parsed<Parameters> split(std::string_view text) {
    Parameters parameters;
    for (skip_spaces(text); !text.empty(); skip_spaces(text)) {
        const auto length = std::min(text.find_first_of("= \t\r\n"), text.size());
        std::string key(text.substr(0, length));
        text.remove_prefix(length);
        skip_spaces(text);
        if (!text.starts_with('=') || key.empty()) {
            // A word without `=` can be the rest of a password, so the message does not repeat it.
            return std::unexpected(Complaint{"a database node needs the form key=value",
                                             "write \"host=pg1 dbname=druid user=druidwatch\""});
        }
        text.remove_prefix(1);
        const bool is_next_to_value = !text.empty() && !is_space(text.front());
        skip_spaces(text);
        // libpq takes `dbname=druid` for the user in `user= dbname=druid`. A template writes that
        // if its variable is empty.
        if (!is_next_to_value && begins_with_parameter(text)) {
            return std::unexpected(Complaint{fmt::format("`{}=` has no value", key),
                                             fmt::format("write it, or remove `{}=`", key)});
        }
        // libpq takes double quotes for a part of the value.
        if (text.starts_with('"')) {
            return std::unexpected(Complaint{fmt::format("`{}=` has double quotes", key),
                                             "remove the double quotes, or use '"});
        }
        auto value = take_value(text);
        if (!value) {
            return std::unexpected(Complaint{
                fmt::format("the quote after `{}=` is not closed", key), "add ' at its end"});
        }
        parameters.emplace_back(std::move(key), *std::move(value));
    }
    return parameters;
}

/// The parameter for a message. Leaves out a value that may have a password in it, such as that of
/// `host=pg1;password=secret`.
std::string in_message(std::string_view key, std::string_view value) {
    return value.find_first_of(";@=") == value.npos ? fmt::format("`{}={}`", key, value)
                                                    : fmt::format("`{}`", key);
}

std::optional<Complaint> objection(const std::string& key, const std::string& value) {
    if (is_among(key, secret_parameters)) {
        return Complaint{fmt::format("a database node must not contain `{}`", key),
                         "write it to a file, and write the path of that file in password_file"};
    }
    if (is_among(key, unused_parameters)) {
        return Complaint{fmt::format("the agent does not use `{}`", key),
                         key == "hostaddr" ? "write the address in `host`" : "remove it"};
    }
    if (!is_among(key, known_parameters)) {
        return Complaint{fmt::format("unknown parameter `{}`", key),
                         did_you_mean(key, known_parameters)};
    }
    if (value.ends_with(';') || (key == "host" && value.contains(';'))) {
        return Complaint{in_message(key, value) + " has a semicolon", "write a space, not ;"};
    }
    if (value.ends_with(',')) {
        return Complaint{in_message(key, value) + " ends with a comma",
                         "write only a space between two words"};
    }
    const bool has_port =
        value.find(':') != std::string::npos && value.find(':') == value.rfind(':');
    if (key == "host" && (has_port || value.starts_with('['))) {
        return Complaint{in_message(key, value) + " has more than a host",
                         "write the host and the port separately: host=pg1 port=5432"};
    }
    if ((key == "host" || key == "port") && value.find(',') != std::string::npos) {
        return Complaint{
            in_message(key, value) + " has more than one value",
            "write one line for each node, because the agent asks each node separately"};
    }
    // An IPv6 address may have a zone: fe80::1%eth0.
    const bool is_address = is_numeric(value.substr(0, value.find('%')));
    if (key == "host" && !parse_endpoint(value, 1) && !is_address) {
        return Complaint{in_message(key, value) + " is neither a host name nor an address",
                         "write the name or the address of the server: the agent connects by TCP"};
    }
    return {};
}

Parsed<std::uint16_t> parse_port(const std::string& text) {
    std::uint16_t port = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), port);
    if (error == std::errc{} && end == text.data() + text.size() && port != 0) return port;
    return std::unexpected(
        Complaint{in_message("port", text) + " is not a port", "a port is 1 to 65535"});
}

std::string in_quotes(std::string_view value) {
    if (!value.empty() && value.find_first_of(" \t\r\n'\"\\") == value.npos) {
        return std::string(value);
    }
    std::string text = "'";
    for (const char c : value) {
        if (c == '\'' || c == '\\') text += '\\';
        text += c;
    }
    return text + "'";
}

/// Says how to write a URL as `key=value` parameters. Uses the first host only, and never the login
/// of the URL.
///
///     jdbc:postgresql://pg1:5433,pg2:5433/druid?ssl=true   becomes
///     host=pg1 port=5433 dbname=druid user=druidwatch
std::string parameters_of_url(std::string_view url) {
    url.remove_prefix(url.find("://") + 3);
    const auto path = std::min(url.find('/'), url.size());
    auto hosts = url.substr(0, path);
    hosts.remove_prefix(std::min(hosts.rfind('@') + 1, hosts.size()));
    const auto host = parse_endpoint(hosts.substr(0, hosts.find(',')), 0);
    auto database = url.substr(std::min(path + 1, url.size()));
    database = database.substr(0, database.find_first_of("?;"));
    if (!host || database.empty() || database.contains('@')) {
        return "host=pg1 dbname=druid user=druidwatch";
    }
    return fmt::format("host={}{} dbname={} user=druidwatch", host->host,
                       host->port == 0 ? "" : fmt::format(" port={}", host->port),
                       in_quotes(percent_decoded(database)));
}

}  // namespace

Parsed<DatabaseTarget> parse_conninfo(std::string_view text) {
    if (text.contains("://")) {
        return std::unexpected(Complaint{
            "a database node can't be a URL",
            fmt::format("write \"{}\", with one line for each host", parameters_of_url(text))});
    }
    const auto parameters = split(text);
    if (!parameters) return std::unexpected(parameters.error());
    DatabaseTarget target;
    for (const auto& [key, value] : *parameters) {
        if (auto wrong = objection(key, value)) return std::unexpected(*std::move(wrong));
        if (!target.parameters.emplace(key, value).second) {
            return std::unexpected(
                Complaint{fmt::format("`{}=` is there twice", key), "remove one"});
        }
    }
    if (const auto port = target.parameters.extract("port")) {
        const auto number = parse_port(port.mapped());
        if (!number) return std::unexpected(number.error());
        target.endpoint.port = *number;
    }
    if (auto host = target.parameters.extract("host"))
        target.endpoint.host = std::move(host.mapped());
    if (target.endpoint.host.empty()) {
        return std::unexpected(Complaint{"the database node has no `host=`", "add host=NAME"});
    }
    return target;
}

std::string print_conninfo(const DatabaseTarget& target) {
    auto text = "host=" + in_quotes(target.endpoint.host);
    if (target.endpoint.port != 0) text += fmt::format(" port={}", target.endpoint.port);
    for (const auto& [key, value] : target.parameters) {
        if (is_among(key, secret_parameters)) continue;
        text += fmt::format(" {}={}", key, in_quotes(value));
    }
    return text;
}

}  // namespace druidwatch::config
