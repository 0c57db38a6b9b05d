#include "net/mariadb/mariadb_certificate.hpp"

#include <algorithm>
#include <string_view>

#include <errmsg.h>
#include <fmt/format.h>
#include <ma_pvio.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

namespace druidwatch::net {

namespace {

/// The first members of the struct MARIADB_TLS in ma_tls.h. We can't include ma_tls.h, because it
/// includes a header that Debian does not have.
struct LibraryTls {
    void* data;
    void* transport;
    SSL* ssl;
};

}  // namespace

/// No function of Connector/C 3.3 gives the certificate. The pointers that lead back show that the
/// loaded library has the layout of the headers.
SSL* tls_of(MYSQL* session) {
    const auto* transport = session->net.pvio;
    if (!transport || transport->mysql != session || !transport->ctls) return nullptr;
    const char* library = "";
    mariadb_get_infov(session, MARIADB_TLS_LIBRARY, static_cast<void*>(&library));
    const auto* tls = static_cast<const LibraryTls*>(transport->ctls);
    return std::string_view(library).starts_with("OpenSSL 3") && tls->transport == transport
               ? tls->ssl
               : nullptr;
}

#ifdef MARIADB_TLS_VERIFY_OK  // Connector/C 3.4 and later
namespace {

int reject(MYSQL* session, std::string_view why) {
    const auto description = fmt::format("TLS/SSL error: {}", why);
    auto& net = session->net;
    // Without this flag the library may still log in, and let the server prove that it knows the
    // hash of the password.
    net.tls_verify_status |= MARIADB_TLS_VERIFY_UNKNOWN;
    net.last_errno = CR_SSL_CONNECTION_ERROR;
    std::ranges::copy_n("HY000", sizeof "HY000", net.sqlstate);
    net.last_error[description.copy(net.last_error, sizeof net.last_error - 1)] = '\0';
    return 1;
}

template <Verified What>
int verify(const LibraryTls* tls, unsigned) {
    auto* session = static_cast<MYSQL*>(SSL_get_app_data(tls->ssl));
    auto* certificate = SSL_get0_peer_certificate(tls->ssl);
    if (!certificate) return reject(session, "the server has no certificate");
    if (const auto chain = SSL_get_verify_result(tls->ssl); chain != X509_V_OK) {
        return reject(session, X509_verify_cert_error_string(chain));
    }
    if constexpr (What == Verified::chain_and_name) {
        if (X509_check_host(certificate, session->host, 0, 0, nullptr) != 1 &&
            X509_check_ip_asc(certificate, session->host, 0) != 1) {
            return reject(session, "the server's certificate is for another host name");
        }
    }
    return 0;
}

}  // namespace

void verify_certificate(MYSQL* session, Verified what) {
    const auto callback =
        what == Verified::chain ? verify<Verified::chain> : verify<Verified::chain_and_name>;
    mysql_optionsv(session, MARIADB_OPT_TLS_VERIFICATION_CALLBACK,
                   reinterpret_cast<const void*>(callback));
}
#else
void verify_certificate(MYSQL*, Verified) {}
#endif

}  // namespace druidwatch::net
