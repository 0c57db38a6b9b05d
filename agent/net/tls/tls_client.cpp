#include "net/tls/tls_client.hpp"

#include <boost/asio/ip/address.hpp>
#include <boost/asio/ssl/context.hpp>
#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/ui.h>
#include <openssl/x509v3.h>

#include "base/answer_text.hpp"
#include "config/pem.hpp"
#include "net/tls/system_authorities.hpp"
#include "net/tls/tls_certificate.hpp"

namespace druidwatch::net {
namespace asio = boost::asio;
using boost::system::error_code;

namespace {

// Whether a TLS alert says that the server refuses our certificate, or that it got none.
bool about_our_certificate(int reason) {
    switch (reason) {
        case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:  // Java sends it if it got none
        case SSL_R_SSLV3_ALERT_UNSUPPORTED_CERTIFICATE:
        case SSL_R_SSLV3_ALERT_CERTIFICATE_REVOKED:
        case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED:
        case SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN:
        case SSL_R_TLSV1_ALERT_UNKNOWN_CA:
        case SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED:
            return true;
        default:
            return false;
    }
}

/// A certificate without an end has the year 9999, which `WallTime` can't hold.
WallTime wall_time_of(const ASN1_TIME* time) {
    constexpr seconds latest = std::chrono::years(200);
    std::tm date{};
    if (ASN1_TIME_to_tm(time, &date) != 1) return WallTime(latest);
    return WallTime(std::clamp(seconds(timegm(&date)), 0s, latest));
}

std::string common_name(const X509* certificate) {
    std::array<char, 65> name{};
    X509_NAME_get_text_by_NID(X509_get_subject_name(certificate), NID_commonName, name.data(),
                              name.size());
    return name.front() == '\0' ? "" : excerpt(name.data());
}

CertificateDates dates_of(const X509* certificate) {
    const auto name = common_name(certificate);
    return {name.empty() ? "without a name" : name, wall_time_of(X509_get0_notBefore(certificate)),
            wall_time_of(X509_get0_notAfter(certificate))};
}

std::vector<CertificateDates> dates_of(const STACK_OF(X509) * chain) {
    std::vector<CertificateDates> all(static_cast<std::size_t>(std::max(0, sk_X509_num(chain))));
    for (int i = 0; auto& one : all) one = dates_of(sk_X509_value(chain, i++));
    return all;
}

Failure lacking(Lack lack, std::string answer) {
    return {.reason = Reason::tls, .answer = std::move(answer), .lack = lack};
}

Failure of_verification(long result, const TlsFiles& files, const std::string& host,
                        const std::string& name) {
    auto text = std::string("the server's certificate: ") + X509_verify_cert_error_string(result);
    switch (result) {
        case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
        case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
        case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
        case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
        case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
            return lacking(Lack::authority,
                           text + (files.ca_file.empty() ? ": set ca_file to the CA that signed it"
                                                         : ": its CA is not in " + files.ca_file));
        case X509_V_ERR_HOSTNAME_MISMATCH:
        case X509_V_ERR_IP_ADDRESS_MISMATCH:
            text += ": the certificate is not for " + host;
            if (!name.empty()) text += ", but for " + name;
            return lacking(Lack::server_name, text);
        case X509_V_ERR_CERT_NOT_YET_VALID:
            return lacking(Lack::valid_time, text);
        default:
            return lacking(Lack::unknown, text);
    }
}

void raise_min_version(SSL_CTX* context, long version) {
    if (version > SSL_CTX_get_min_proto_version(context))
        SSL_CTX_set_min_proto_version(context, version);
}

}  // namespace

void never_ask_for_pass_phrases() { UI_set_default_method(UI_null()); }

std::expected<TlsContext, std::string> make_tls_context(const TlsFiles& files) {
    auto context = std::make_shared<asio::ssl::context>(asio::ssl::context::tls_client);
    error_code error;
    ERR_clear_error();
    if (!files.ca_text.empty()) {
        context->add_certificate_authority(asio::buffer(files.ca_text), error);
        if (error) return std::unexpected("the CA can't be read: " + error.message());
    } else if (files.ca_file.empty()) {
        if (files.verify) trust_system_authorities(context->native_handle());
    } else {
        context->load_verify_file(files.ca_file, error);
        if (error) {
            return std::unexpected(config::pem_error(
                {files.ca_file}, config::PemContent::certificate, error.message()));
        }
    }
    if (!files.cert_file.empty() || !files.cert_text.empty()) {
        const config::Pem chain{files.cert_file, files.cert_text, "the client certificate"};
        const config::Pem key{files.key_file, files.key_text, "the client key"};
        if (auto trouble = load_certificate(*context, chain,
                                            key.is_file() || !key.text.empty() ? key : chain)) {
            return std::unexpected(*std::move(trouble));
        }
    }
    raise_min_version(context->native_handle(), files.min_version);
    context->set_verify_mode(files.verify ? asio::ssl::verify_peer : asio::ssl::verify_none);
    return context;
}

void expect_host(SSL* tls, std::string host, bool verify_name) {
    if (host.ends_with('.')) host.pop_back();  // the dot is only for the name server
    error_code no_address;
    asio::ip::make_address(host, no_address);
    if (no_address) SSL_set_tlsext_host_name(tls, host.c_str());
    if (!verify_name) return;
    if (no_address) {
        SSL_set1_host(tls, host.c_str());
    } else {
        X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(tls), host.c_str());
    }
}

void copy_certificates(const TlsContext& from, SSL_CTX* to) {
    auto* context = from->native_handle();
    raise_min_version(to, SSL_CTX_get_min_proto_version(context));
    SSL_CTX_set1_cert_store(to, SSL_CTX_get_cert_store(context));
    auto* certificate = SSL_CTX_get0_certificate(context);
    if (!certificate) return;
    STACK_OF(X509)* chain = nullptr;
    SSL_CTX_get0_chain_certs(context, static_cast<void*>(&chain));
    SSL_CTX_use_cert_and_key(to, certificate, SSL_CTX_get0_privatekey(context), chain, 1);
}

WallTime end_of_certificates(const SSL* tls) {
    auto end = WallTime::max();
    if (SSL_get_verify_mode(tls) == SSL_VERIFY_NONE) return end;
    for (const auto& one : dates_of(SSL_get0_verified_chain(tls))) end = std::min(end, one.to);
    return end;
}

Handshake handshake_of(SSL* tls) {
    if (!tls) return {};
    // The verified chain also has the CA, and lacks what the server sends without need.
    const auto* verified =
        SSL_get_verify_result(tls) == X509_V_OK ? SSL_get0_verified_chain(tls) : nullptr;
    Handshake handshake{dates_of(verified ? verified : SSL_get_peer_cert_chain(tls))};
    if (const auto* own = SSL_get_certificate(tls)) {
        STACK_OF(X509)* authorities = nullptr;
        SSL_get0_chain_certs(tls, static_cast<void*>(&authorities));
        handshake.own = dates_of(authorities);
        handshake.own.insert(handshake.own.begin(), dates_of(own));
    }
    return handshake;
}

Reason reason_of_verification(long verified, const TlsFiles& files) {
    return files.verify && verified == X509_V_ERR_CERT_HAS_EXPIRED ? Reason::expired : Reason::tls;
}

Failure failure_of_tls(long verified, const error_code& error, const TlsFiles& files,
                       const std::string& host, const std::string& name) {
    if (files.verify && verified != X509_V_OK) return of_verification(verified, files, host, name);
    const int reason = ERR_GET_REASON(static_cast<unsigned long>(error.value()));
    const auto message = error.message();
    if (reason == SSL_R_WRONG_VERSION_NUMBER)
        return lacking(Lack::other_scheme, "the server does not use TLS: " + message);
    if (reason == SSL_R_UNSUPPORTED_PROTOCOL || reason == SSL_R_TLSV1_ALERT_PROTOCOL_VERSION)
        return lacking(Lack::common_protocol, message);
    if (files.cert_file.empty() && reason == SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE) {
        // Java 17 answers this if it wants a certificate and gets none. Other servers mean by it
        // that no cipher fits.
        return lacking(
            Lack::client_certificate,
            fmt::format(
                "the server may require a client certificate: set cert_file and key_file ({})",
                message));
    }
    if (!about_our_certificate(reason)) return lacking(Lack::unknown, message);
    return lacking(
        Lack::client_certificate,
        files.cert_file.empty()
            ? fmt::format(
                  "the server requires a client certificate: set cert_file and key_file ({})",
                  message)
            : fmt::format("the server does not accept {} ({})", files.cert_file, message));
}

std::string name_of_server(const SSL* tls) {
    const auto* certificate = sk_X509_value(SSL_get_peer_cert_chain(tls), 0);
    if (!certificate) return {};
    const std::unique_ptr<GENERAL_NAMES, decltype(&GENERAL_NAMES_free)> names(
        static_cast<GENERAL_NAMES*>(
            X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)),
        GENERAL_NAMES_free);
    for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
        const auto* name = sk_GENERAL_NAME_value(names.get(), i);
        if (name->type != GEN_DNS) continue;
        const auto* text = ASN1_STRING_get0_data(name->d.dNSName);
        return excerpt(std::string(text, text + ASN1_STRING_length(name->d.dNSName)));
    }
    return common_name(certificate);
}

void keep_name_of_server(SSL_CTX* context, std::string& into) {
    SSL_CTX_set_ex_data(context, 0, &into);
    SSL_CTX_set_info_callback(context, [](const SSL* tls, int event, int) {
        if (event == SSL_CB_HANDSHAKE_DONE)
            *static_cast<std::string*>(SSL_CTX_get_ex_data(SSL_get_SSL_CTX(tls), 0)) =
                name_of_server(tls);
    });
}

}  // namespace druidwatch::net
