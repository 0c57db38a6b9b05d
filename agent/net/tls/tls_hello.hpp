#pragma once

#include <string>
#include <string_view>

namespace druidwatch::net {

/// Returns a TLS ClientHello. Send it to a port to find out whether the port speaks TLS. Empty if
/// OpenSSL fails.
std::string tls_client_hello();

/// Whether an answer begins with a TLS record: a handshake message or an alert.
bool begins_tls_record(std::string_view answer);

}  // namespace druidwatch::net
