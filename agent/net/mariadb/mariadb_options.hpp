#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <mysql.h>

#include "net/mariadb/mariadb.hpp"

namespace druidwatch::net {

/// Returns null if the target does not have the parameter, or has no value for it.
const char* parameter_or_null(const MariadbTarget& target, const std::string& name);

/// The values of `sslmode`, as libpq has them. Only with `prefer` can a session be without TLS
/// unnoticed.
enum class MariadbTls { disable, prefer, require, verify_ca, verify_full };

/// Returns nothing if the value of `sslmode` is unknown.
std::optional<MariadbTls> tls_of(const MariadbTarget& target);

/// Sets every option of a new session, so that neither the environment nor an option file sets one.
/// Returns why the session would not be safe, or an empty text.
std::string set_options(MYSQL* session, const MariadbTarget& target);

/// What the first bytes of a server say about TLS. We look at them ourselves, because Connector/C
/// 3.3 goes on in plain text if the server has no TLS, whatever its options say (see its pull
/// request 224).
enum class Greeting { incomplete, offers_tls, plain, other };

/// Reads the first packet of a MySQL or MariaDB server. Bit 0x800 of the capabilities means TLS:
///
///     header (4 bytes), 0a, "8.0.36" 00, thread (4), scramble (8), filler (1), capabilities (2)
Greeting read_greeting(std::string_view bytes);

}  // namespace druidwatch::net
