#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "net/http/proxy.hpp"
#include "net/tls/tls_files.hpp"

namespace druidwatch::net {

/// The grant "client credentials" of OAuth 2.0 (RFC 6749, 4.4).
struct OAuth2Login {
    std::string token_url;
    std::string client_id;
    std::string client_secret;
    std::map<std::string, std::string> parameters{};  ///< such as scope
    TlsFiles tls{};
    Proxies proxies{};

    bool operator==(const OAuth2Login&) const = default;
};

struct KerberosLogin {
    std::string principal;
    std::string keytab;  ///< a path

    auto operator<=>(const KerberosLogin&) const = default;
};

enum class FollowedRedirects {
    none,
    to_new_address,  ///< 301, 307 and 308
    all,             ///< also 302 and 303, which often lead to a login page
};

/// How to reach a server, and at most one way to log in there.
struct HttpCredentials {
    std::string username;  ///< empty: no user and password are sent
    std::string password;
    TlsFiles tls;
    std::string authorization{};  ///< value of that header, such as "Bearer ..."; empty: not sent
    /// "REGION:SERVICE". Then the user and the password are keys of AWS, which sign the request.
    std::string sigv4{};
    std::optional<OAuth2Login> oauth2{};
    std::optional<KerberosLogin> kerberos{};
    std::vector<std::string> headers{};  ///< "Name: value"
    std::vector<std::string> secrets{};  ///< those in `headers`
    Proxies proxies{};
    FollowedRedirects redirects = FollowedRedirects::none;

    bool operator==(const HttpCredentials&) const = default;

    /// Headers with a secret count, too: a gateway may take its login from them.
    bool has_login() const {
        return !username.empty() || !authorization.empty() || oauth2 || kerberos ||
               !secrets.empty();
    }
    /// The same way to the server, as nobody.
    HttpCredentials without_login() const {
        return {.tls = tls,
                .headers = secrets.empty() ? headers : std::vector<std::string>(),
                .proxies = proxies,
                .redirects = redirects};
    }

    /// Whether it has only TLS and a password.
    bool is_plain() const {
        return authorization.empty() && sigv4.empty() && !oauth2 && !kerberos && headers.empty() &&
               proxies == Proxies{};
    }
};

}  // namespace druidwatch::net
