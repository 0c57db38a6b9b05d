#include "net/mariadb/mariadb_errors.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>

#include <fmt/format.h>

#include "net/reason_of.hpp"

namespace druidwatch::net {
namespace {

/// The client library numbers its own errors from 2000 to 2999, and from 5000 to 5999 (errmsg.h).
bool is_of_the_library(unsigned code) { return code / 1000 == 2 || code / 1000 == 5; }

template <std::size_t Size>
bool is_one_of(unsigned code, const std::array<unsigned, Size>& known) {
    return std::ranges::find(known, code) != known.end();
}

Reason reason_of_server(unsigned code, std::string_view sqlstate) {
    constexpr unsigned too_many_connections = 1040;
    // The host is not allowed or is blocked, or the password has expired.
    constexpr std::array<unsigned, 4> unwelcome{1129, 1130, 1820, 1862};
    // No grant for a database, a table, a column, a routine or a statement; or no such database.
    // Or too many connections of this user: now, or per hour. Another user may still connect.
    constexpr std::array<unsigned, 8> forbidden{1044, 1049, 1142, 1143, 1203, 1226, 1227, 1370};
    // Interrupted, or longer than max_statement_time of MariaDB or max_execution_time of MySQL.
    constexpr std::array<unsigned, 3> late{1317, 1969, 3024};
    // The server is shutting down, or is in offline mode.
    constexpr std::array<unsigned, 2> in_transition{1053, 3032};
    // The session was killed, or was idle for longer than wait_timeout.
    constexpr std::array<unsigned, 2> closed{1927, 4031};
    if (sqlstate == "28000" || is_one_of(code, unwelcome)) return Reason::authentication;
    if (code == too_many_connections) return Reason::exhausted;
    if (is_one_of(code, forbidden)) return Reason::not_allowed;
    if (is_one_of(code, late)) return Reason::timed_out;
    if (is_one_of(code, in_transition)) return Reason::starting_up;
    if (is_one_of(code, closed)) return Reason::closed;
    return Reason::unavailable;
}

/// Returns the errno at the end of a message:
///
///     Can't connect to server on 'db1' (111)
///     Lost connection to server at 'handshake: ...', system error: 104
std::optional<int> system_error(std::string_view message) {
    const auto last = message.find_last_of("0123456789");
    if (last == std::string_view::npos) return {};
    const auto before = message.find_last_not_of("0123456789", last);
    const auto first = before == std::string_view::npos ? 0 : before + 1;
    int number = 0;
    std::from_chars(message.data() + first, message.data() + last + 1, number);
    return number;
}

Reason reason_of_connect(std::string_view message) {
    return reason_of_errno(system_error(message).value_or(0));
}

Reason reason_of_loss(std::string_view message) {
    const bool reported = message.find("system error: ") != std::string_view::npos;
    const int error = reported ? system_error(message).value_or(0) : 0;
    const auto reason = reason_of_errno(error);
    return reason == Reason::unreachable ? Reason::closed : reason;
}

Reason reason_of_library(unsigned code, std::string_view message) {
    switch (code) {
        case 2002:
        case 2003:
            return reason_of_connect(message);
        case 2005:  // no such host
            return Reason::unreachable;
        case 2004:  // no socket
        case 2008:  // out of memory
            return Reason::local;
        case 2006:
        case 2013:
        case 2055:
            return reason_of_loss(message);
        case 2007:  // another version of the protocol
        case 2012:  // no handshake
        case 2014:  // out of sync
        case 2027:  // a malformed packet
            return Reason::protocol;
        case 2020:
            return Reason::too_large;
        case 2026:
            return Reason::tls;
        default:  // mostly about a plugin for the login
            return Reason::authentication;
    }
}

/// Reads an error of the server that the library has wrapped. It does so before TLS begins:
///
///     Received error packet before completion of TLS handshake. The authenticity of ...: 1040 -
///     Too many connections
std::optional<MariadbError> wrapped(std::string_view message) {
    if (!message.starts_with("Received error packet before")) return {};
    const auto colon = message.find(": ");
    if (colon == std::string_view::npos) return {};
    const auto rest = message.substr(colon + 2);
    unsigned code = 0;
    const auto [end, error] = std::from_chars(rest.data(), rest.data() + rest.size(), code);
    const auto description = rest.find(" - ");
    if (error != std::errc{} || description == std::string_view::npos) return {};
    return MariadbError{reason_of_server(code, ""),
                        fmt::format("{}: {}", code, rest.substr(description + 3)), code, true};
}

}  // namespace

MariadbError read_mariadb_error(unsigned code, std::string_view sqlstate,
                                std::string_view message) {
    if (auto error = wrapped(message)) return *std::move(error);
    constexpr unsigned plugin_not_allowed = 5010;
    if (code == plugin_not_allowed) {
        // The message of Connector/C 3.3 names a wrong plugin.
        return {Reason::authentication,
                "the server asks for a login plugin that the agent does not allow. It never uses "
                "dialog, and sends a password in clear text only with sslmode=require or stricter",
                0, true};
    }
    if (is_of_the_library(code)) {
        return {reason_of_library(code, message), std::string(message), 0, true};
    }
    const auto reason = reason_of_server(code, sqlstate);
    return {reason, fmt::format("{}/{}: {}", code, sqlstate, message), code,
            reason == Reason::starting_up || reason == Reason::closed};
}

Reason reason_of_login(const MariadbError& error) {
    // The server lacks memory or threads, or Galera is not ready. MaxScale (1815) or ProxySQL
    // (9001, 9002) has no server.
    constexpr std::array<unsigned, 7> of_every_user{1037, 1041, 1135, 1047, 1815, 9001, 9002};
    const bool is_unlisted =
        error.reason == Reason::unavailable && !is_one_of(error.server, of_every_user);
    return is_unlisted ? Reason::authentication : error.reason;
}

}  // namespace druidwatch::net
