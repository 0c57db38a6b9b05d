#include "net/postgres/postgres_errors.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <optional>
#include <utility>

namespace druidwatch::net {
namespace {

constexpr std::size_t sqlstate_length = 5;

bool is_sqlstate(std::string_view text) {
    return text.size() == sqlstate_length && std::ranges::all_of(text, [](char c) {
               return std::isdigit(static_cast<unsigned char>(c)) || (c >= 'A' && c <= 'Z');
           });
}

/// Whether only one role or database has too many connections. Another user may still connect then.
/// The text may be in any language, but it quotes the name:
///
///     too many connections for role "druidwatch"
///     zu viele Verbindungen für Rolle »druidwatch«
///
/// PostgreSQL 16 also quotes pg_use_reserved_connections, if all connections are in use.
bool is_limit_of_one(std::string_view text) {
    constexpr std::array<std::string_view, 4> marks{"\"", "«", "„", "“"};
    return !text.contains("pg_use_reserved_connections") &&
           std::ranges::any_of(marks, [&](auto mark) { return text.contains(mark); });
}

/// PgBouncer has a single SQLSTATE for everything that it refuses itself, 08P01 (src/proto.c), so
/// the text must tell the reason. A refused login is no fault of the server: PgBouncer may accept
/// Druid's user.
Reason reason_of_refusal(std::string_view description) {
    if (description.contains("authentication failed") || description.contains("login rejected") ||
        description.contains("no such user")) {
        return Reason::authentication;
    }
    if (description.contains("no such database") || description.contains("not allowed")) {
        return Reason::not_allowed;
    }
    if (description.contains("SSL required")) return Reason::tls;
    if (description.contains("no more connections")) return Reason::exhausted;
    // PostgreSQL behind it is down or starts. PgBouncer tries again by itself.
    if (description.contains("server login has been failing") ||
        description.contains("query_wait_timeout") || description.contains("server conn crashed")) {
        return Reason::starting_up;
    }
    return Reason::protocol;
}

// Finds the server's error in a verbose message. The severity may be translated, so it looks for
// the SQLSTATE:
//
//     FATAL:  57P03: the database system is starting up
std::optional<PostgresError> server_error(std::string_view message) {
    constexpr std::string_view after_severity = ":  ";
    for (auto at = message.find(after_severity); at != std::string_view::npos;
         at = message.find(after_severity, at + 1)) {
        const auto rest = message.substr(at + after_severity.size());
        const auto state = rest.substr(0, sqlstate_length);
        if (!is_sqlstate(state) || !rest.substr(sqlstate_length).starts_with(": ")) continue;
        const auto line = rest.substr(0, rest.find('\n'));
        return PostgresError{reason_of_server_error(state, line), std::string(line)};
    }
    return {};
}

// Translates the errors of libpq itself, as they read in the C locale. The first row that matches
// decides, so "SSL" comes after the more exact texts.
Reason reason_of_text(std::string_view message) {
    static constexpr std::array<std::pair<std::string_view, Reason>, 23> known{{
        {"Too many open files", Reason::local},
        {"Cannot assign requested address", Reason::local},
        {"No buffer space available", Reason::local},
        {"could not create socket", Reason::local},
        {"out of memory", Reason::local},
        {"Connection refused", Reason::refused},
        {"No route to host", Reason::unreachable},
        {"Network is unreachable", Reason::unreachable},
        {"could not translate host name", Reason::unreachable},
        {"Connection timed out", Reason::timed_out},
        {"Connection reset by peer", Reason::reset},
        {"Broken pipe", Reason::reset},
        {"server closed the connection unexpectedly", Reason::closed},
        {"unexpected eof", Reason::closed},
        {"EOF detected", Reason::closed},
        {"invalid response to SSL negotiation", Reason::protocol},
        {"SSL", Reason::tls},
        {"certificate", Reason::tls},
        {"no password supplied", Reason::authentication},
        {"authentication method", Reason::authentication},
        {"SCRAM", Reason::authentication},
        {"invalid connection option", Reason::not_allowed},
        {"invalid sslmode value", Reason::not_allowed},
    }};
    for (const auto& [description, reason] : known) {
        if (message.find(description) != std::string_view::npos) return reason;
    }
    return Reason::protocol;
}

// Returns the first line, without libpq's 'connection to server at "..." failed: '.
std::string first_line(std::string_view message) {
    auto line = message.substr(0, message.find('\n'));
    if (line.starts_with("connection to server")) {
        constexpr std::string_view before_reason = "failed: ";
        if (const auto end = line.find(before_reason); end != std::string_view::npos) {
            line.remove_prefix(end + before_reason.size());
        }
    }
    return std::string(line);
}

}  // namespace

Reason reason_of_sqlstate(std::string_view sqlstate) {
    // A shutdown ends sessions with 57P01, but so does pg_terminate_backend on a healthy server.
    // Only the next login tells which it was.
    if (sqlstate == "57P01") return Reason::closed;
    if (sqlstate == "57P04") return Reason::not_allowed;           // the database was dropped
    if (sqlstate == "57P05") return Reason::closed;                // by idle_session_timeout
    if (sqlstate.starts_with("57P0")) return Reason::starting_up;  // or shutting down
    if (sqlstate.starts_with("53")) return Reason::exhausted;      // such as too many connections
    if (sqlstate.starts_with("28")) return Reason::authentication;
    const bool lacks_privilege = sqlstate == "42501";
    const bool no_such_database = sqlstate == "3D000";
    if (lacks_privilege || no_such_database) return Reason::not_allowed;
    // The server cancelled the statement at its time limit.
    if (sqlstate == "57014") return Reason::timed_out;
    if (sqlstate == "08P01") return Reason::protocol;
    return Reason::unavailable;
}

Reason reason_of_server_error(std::string_view sqlstate, std::string_view text) {
    if (sqlstate == "08P01") return reason_of_refusal(text);
    if (sqlstate == "53300" && is_limit_of_one(text)) return Reason::not_allowed;
    return reason_of_sqlstate(sqlstate);
}

PostgresError read_libpq_error(std::string_view message) {
    if (auto error = server_error(message)) return *std::move(error);
    return {reason_of_text(message), first_line(message)};
}

PostgresError read_login_error(std::string_view message) {
    constexpr std::string_view of_every_user[] = {
        // The database is closed or damaged, a file can't be read, or a proxy has no server.
        ":  55000", ":  58", ":  XX001", ":  XX002", ":  08001", ":  08006",
        // pgpool-II has XX000 for most of its errors, and PgBouncer has 08P01.
        "all backend nodes are down", "not accepting any new connections",
        "failed to create a backend", "unable to read data from DB node",
        "cannot connect to server", "is disabled",
        // The server can't start a process, or it is no PostgreSQL.
        "could not fork", "invalid response to", "expected authentication request"};
    auto error = read_libpq_error(message);
    const bool is_unlisted =
        (error.reason == Reason::unavailable || error.reason == Reason::protocol) &&
        std::ranges::none_of(of_every_user, [&](auto text) { return message.contains(text); });
    if (is_unlisted) error.reason = Reason::authentication;
    return error;
}

}  // namespace druidwatch::net
