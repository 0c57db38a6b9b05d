#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>

#include <boost/describe.hpp>

namespace druidwatch {

/// Why a check got no usable answer. `cluster::probe_status_of` says what that means for the
/// node.
enum class Reason {
    refused,         ///< the host answered that no process listens on the port
    unreachable,     ///< no route, or the name does not resolve: says nothing about the node
    timed_out,       ///< nothing came back before the deadline
    reset,           ///< the server accepted the connection, then reset it
    closed,          ///< the server accepted the connection, then closed it without an answer
    exhausted,       ///< the server is alive, but takes no more connections or queries now
    starting_up,     ///< the server is starting or shutting down
    tls,             ///< the TLS handshake or the check of the certificate failed
    expired,         ///< the server's certificate has expired
    authentication,  ///< the server did not accept our login
    not_allowed,     ///< the server refuses this check: a whitelist, or a missing grant
    unavailable,     ///< the server answered that it can't serve: HTTP 5xx
    protocol,        ///< the answer could not be understood
    too_large,       ///< the answer has more bytes than the limit
    local,  ///< the agent lacks file descriptors, memory, ports or the like: it has not asked
};
BOOST_DESCRIBE_ENUM(Reason, refused, unreachable, timed_out, reset, closed, exhausted, starting_up,
                    tls, expired, authentication, not_allowed, unavailable, protocol, too_large,
                    local)

inline constexpr Reason all_reasons[] = {
    Reason::refused,  Reason::unreachable,    Reason::timed_out,   Reason::reset,
    Reason::closed,   Reason::exhausted,      Reason::starting_up, Reason::tls,
    Reason::expired,  Reason::authentication, Reason::not_allowed, Reason::unavailable,
    Reason::protocol, Reason::too_large,      Reason::local};

std::string_view name_of(Reason reason);

/// Whether the server ended the connection.
inline bool is_disconnect(Reason reason) {
    return reason == Reason::closed || reason == Reason::reset;
}

/// What the agent lacks, if the reason alone does not say which setting to correct.
enum class Lack : std::uint8_t {
    unknown,
    // Permissions in Druid.
    read_state,
    read_config,
    read_sys_servers,
    // Of TLS.
    authority,    ///< the CA that has signed the server's certificate
    server_name,  ///< a name that this certificate has
    valid_time,   ///< by the agent's clock, this certificate is not valid yet
    client_certificate,
    common_protocol,
    other_scheme,  ///< only one side speaks TLS
};
BOOST_DESCRIBE_ENUM(Lack, unknown, read_state, read_config, read_sys_servers, authority,
                    server_name, valid_time, client_certificate, common_protocol, other_scheme)

/// Why one check failed: what the agent tried, which server it asked, and what came back.
struct Failure {
    Reason reason;
    std::string attempted;  ///< "GET /druid/coordinator/v1/isLeader", "mntr", "new session"
    std::string target;     ///< host:port
    std::string answer;     ///< the error text, as the server or a library wrote it
    int http_status = 0;    ///< 0 if no HTTP answer came, or if its body was not understood
    /// For `timed_out`: the host accepted a new connection, so the network to it works.
    bool was_accepted = false;
    Lack lack = Lack::unknown;

    bool operator==(const Failure&) const = default;
};
BOOST_DESCRIBE_STRUCT(Failure, (),
                      (reason, attempted, target, answer, http_status, was_accepted, lack))

/// "new session on zk1:2181: timed out after 2 s".
std::string to_string(const Failure& failure);

template <class T>
using Result = std::expected<T, Failure>;

}  // namespace druidwatch
