#pragma once

#include <expected>
#include <memory>
#include <string>

#include <boost/system/error_code.hpp>

#include "base/result.hpp"
#include "base/time.hpp"
#include "net/tls/certificate_log.hpp"
#include "net/tls/tls_files.hpp"

namespace boost::asio::ssl {
class context;  // NOLINT(readability-identifier-naming): Asio's, whose header is for .cpp files
}
struct ssl_st;
struct ssl_ctx_st;

namespace druidwatch::net {

using TlsContext = std::shared_ptr<boost::asio::ssl::context>;

/// Stops OpenSSL from asking for the pass phrase of a key on the terminal, where it would wait for
/// an answer. This is for the whole process, and so also for libpq. After it, a key with a pass
/// phrase can't be read.
void never_ask_for_pass_phrases();

/// Returns a context that checks the server and has the client's own certificate, or an error text.
std::expected<TlsContext, std::string> make_tls_context(const TlsFiles& files);

/// Makes the server show a certificate for `host`, which is a name or a numeric address.
void expect_host(ssl_st* tls, std::string host, bool verify_name);

/// Gives the authorities and the client's certificate to the context of a library, which then reads
/// no file.
void copy_certificates(const TlsContext& from, ssl_ctx_st* to);

/// When the first certificate of the server's chain expires; the end of time if the chain was not
/// verified. Call it after the handshake.
WallTime end_of_certificates(const ssl_st* tls);

/// Call it after the handshake. `tls` may be nullptr.
Handshake handshake_of(ssl_st* tls);

/// Whose fault a failed handshake is. `verified` is OpenSSL's result about the server's chain.
Reason reason_of_verification(long verified, const TlsFiles& files);

/// Says what failed in a TLS handshake or in the first read after it, and which file or name to
/// check. With TLS 1.3 only that read tells that the server refused our certificate. `verified` is
/// from SSL_get_verify_result. `name` is from `name_of_server`.
Failure failure_of_tls(long verified, const boost::system::error_code& error, const TlsFiles& files,
                       const std::string& host, const std::string& name = {});

/// The first DNS name in the server's certificate, or else its common name; empty without either.
std::string name_of_server(const ssl_st* tls);
/// Writes that name after each handshake with this context. libcurl drops a connection with a wrong
/// name before its caller can look at the certificate.
void keep_name_of_server(ssl_ctx_st* context, std::string& into);

}  // namespace druidwatch::net
