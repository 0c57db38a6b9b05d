#pragma once

#include <mysql.h>

struct ssl_st;

namespace druidwatch::net {

enum class Verified { chain, chain_and_name };

/// Makes the library check the server's certificate before it sends the login. Call it in addition
/// to the library's own options. These are enough in Connector/C 3.3, but not in 3.4. Some releases
/// of 3.4 check nothing unless they also check the name. On loopback, none of them checks the name.
/// And without a CA file they accept a certificate that nobody signed.
void verify_certificate(MYSQL* session, Verified what);

/// The connection of OpenSSL; nullptr without TLS, or if the library was built with GnuTLS.
ssl_st* tls_of(MYSQL* session);

}  // namespace druidwatch::net
