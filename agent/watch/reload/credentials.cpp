#include "watch/reload/credentials.hpp"

namespace druidwatch::watch {

std::shared_ptr<const net::HttpCredentials> credentials_of(const config::Client& client,
                                                           const Secrets& secrets) {
    if (client == config::Client{}) return nullptr;
    auto credentials = std::make_shared<net::HttpCredentials>();
    if (const auto& login = client.basic_auth) {
        credentials->username = login->username;
        credentials->password = secret(secrets, login->password_file);
    }
    if (const auto& token = client.authorization) {
        credentials->authorization = token->type + " " + secret(secrets, token->credentials_file);
    }
    if (const auto& tls = client.tls) {
        credentials->tls = {tls->ca_file, tls->cert_file, tls->key_file, tls->server_name,
                            !tls->insecure_skip_verify};
    }
    credentials->proxy = client.proxy_url;
    return credentials;
}

}  // namespace druidwatch::watch
