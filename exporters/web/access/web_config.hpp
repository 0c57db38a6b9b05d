#pragma once

#include <expected>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "config/error.hpp"

namespace druidwatch::exporters {

/// What is asked of a client's certificate. The names are those of Go's crypto/tls.
enum class ClientAuth { none, request, require_any, verify_if_given, require_and_verify };

enum class TlsVersion { tls10, tls11, tls12, tls13 };

struct TlsServer {
    std::string cert_file;  ///< PEM: the certificate, then the intermediate ones
    std::string key_file;
    std::string client_ca_file;
    // The same as texts. Each counts only if its file is not named.
    std::string cert;
    std::string key;
    std::string client_ca;
    ClientAuth client_auth = ClientAuth::none;
    /// The client's certificate must have one of these names; empty: any name.
    std::vector<std::string> client_allowed_sans;
    TlsVersion min_version = TlsVersion::tls12;
    TlsVersion max_version = TlsVersion::tls13;
    std::vector<std::string> cipher_suites;  ///< as OpenSSL names them; empty: its default
    bool prefer_server_cipher_suites = true;
    std::vector<std::string> curve_preferences;  ///< as OpenSSL names them; empty: its default

    bool has_client_ca() const { return !client_ca_file.empty() || !client_ca.empty(); }
    bool verifies_clients() const {
        return client_auth == ClientAuth::verify_if_given ||
               client_auth == ClientAuth::require_and_verify;
    }
};

/// One request per `interval`, and up to `burst` at once. No limit if the interval is 0.
struct RateLimit {
    milliseconds interval{0};
    int burst = 1;
};

/// The bcrypt hash of each user.
using WebUsers = std::map<std::string, std::string>;

struct HttpServer {
    bool http2 = false;                          ///< the file may ask for it, but it is not offered
    std::map<std::string, std::string> headers;  ///< added to every answer
};

/// The web configuration file, in the format of Prometheus's exporter-toolkit.
struct WebConfig {
    std::optional<TlsServer> tls;  ///< nullopt: plain HTTP
    HttpServer http;
    WebUsers users;  ///< empty: everybody
    RateLimit rate_limit;
    bool is_empty = false;  ///< the file has nothing but comments
};

/// Reads the file. The error has all errors in the order of the file. Relative paths are relative
/// to the folder of `file_name`.
std::expected<WebConfig, std::vector<config::ConfigError>> parse_web_config(std::string_view text,
                                                                            std::string file_name);

/// What is allowed, but may not have the effect that the author of the file expects.
std::vector<std::string> warnings_of(const WebConfig& config);

}  // namespace druidwatch::exporters
