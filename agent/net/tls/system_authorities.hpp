#pragma once

#include <string>

#include <openssl/types.h>

namespace druidwatch::net {

/// The file with the authorities that the system trusts: SSL_CERT_FILE, or else OpenSSL's default.
/// In the connection parameters of PostgreSQL and MariaDB, `sslrootcert=system` means this file.
const std::string& system_authorities_file();

/// The folder with more such authorities: SSL_CERT_DIR, or else OpenSSL's default.
std::string system_authorities_folder();

/// Lets the context trust the authorities in that file and in that folder. Both may be missing.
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
