#pragma once

#include <string>

#include <openssl/types.h>

namespace druidwatch::net {

/// One file with all authorities that the system trusts: those in SSL_CERT_FILE and SSL_CERT_DIR,
/// or else in the system's usual places. `sslrootcert=system` means this file. libpq takes no
/// folder, and OpenSSL would read a folder during the handshake, on the loop. The first call reads
/// the disk.
const std::string& system_authorities_file();

/// Lets the context trust these authorities. There may be none.
void trust_system_authorities(SSL_CTX* context);

/// Points SSL_CERT_FILE to an empty file, so that no library reads the authorities by itself. The
/// functions above still find them. Call it at start-up, while there is only one thread.
///
/// Without a CA file, Connector/C reads all authorities for each login, even if it verifies
/// nothing. Meanwhile it holds a lock that all logins need (ma_tls_init in secure/openssl.c).
/// Debian has more than a hundred authorities. So logins to many servers waited for each other
/// until they timed out.
void hide_system_authorities_from_libraries();

}  // namespace druidwatch::net
