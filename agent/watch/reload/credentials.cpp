#include "watch/reload/credentials.hpp"

#include <boost/url/url.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "config/secret.hpp"

namespace druidwatch::watch {

namespace {

net::Proxies proxies_of(const config::Proxy& proxy, const Secrets& secrets) {
    if (proxy.from_environment) return net::Proxies::from_environment();
    auto url = proxy.url;
    if (!url.empty() && !proxy.password_file.empty())
        url = boost::urls::url(url).set_password(secret(secrets, proxy.password_file)).buffer();
    return {url, url, proxy.no_proxy};
}

net::OAuth2Login login_of(const config::OAuth2& oauth2, const Secrets& secrets) {
    auto parameters = oauth2.endpoint_params;
    if (!oauth2.scopes.empty())
        parameters["scope"] = fmt::format("{}", fmt::join(oauth2.scopes, " "));
    return {oauth2.token_url,
            oauth2.client_id,
            secret(secrets, oauth2.client_secret_file),
            std::move(parameters),
            files_of(oauth2.tls.value_or(config::Tls{})),
            proxies_of(oauth2.proxy, secrets)};
}

}  // namespace

net::TlsFiles files_of(const config::Tls& tls) {
    return {tls.ca_file,
            tls.cert_file,
            tls.key_file,
            tls.server_name,
            !tls.insecure_skip_verify,
            tls.verify_name,
            tls.min_version.value_or(0)};
}

std::shared_ptr<const net::HttpCredentials> credentials_of(const config::Client& client,
                                                           const Secrets& secrets) {
    if (client == config::Client{.follow_redirects = false}) return nullptr;
    net::HttpCredentials made{.proxies = proxies_of(client.proxy, secrets)};
    const auto add_secret_header = [&](const std::string& name, const std::string& file) {
        if (!file.empty())
            made.headers.push_back(name + ": " + made.secrets.emplace_back(secret(secrets, file)));
    };
    if (const auto& login = client.basic_auth) {
        made.username = login->username;
        made.password = secret(secrets, login->password_file);
    }
    if (const auto& keys = client.sigv4) {
        made.sigv4 = keys->region + ":" + keys->service_name;
        made.username = keys->access_key;
        made.password = secret(secrets, keys->secret_key_file);
        add_secret_header("X-Amz-Security-Token", keys->session_token_file);
    }
    if (const auto& token = client.authorization)
        made.authorization = token->type + " " + secret(secrets, token->credentials_file);
    if (client.oauth2) made.oauth2 = login_of(*client.oauth2, secrets);
    if (client.kerberos) made.kerberos = {client.kerberos->principal, client.kerberos->keytab_file};
    if (client.tls) made.tls = files_of(*client.tls);
    for (const auto& [name, header] : client.http_headers) {
        for (const auto& value : header.values)
            made.headers.push_back(fmt::format("{}: {}", name, value));
        for (const auto& file : header.files) add_secret_header(name, file);
    }
    if (!client.follow_redirects) made.redirects = net::FollowedRedirects::to_new_address;
    if (client.follow_redirects == true) made.redirects = net::FollowedRedirects::all;
    return std::make_shared<net::HttpCredentials>(std::move(made));
}

std::vector<alerting::WebhookTarget> webhooks_of(const config::Alerting& alerting,
                                                 const Secrets& secrets) {
    std::vector<alerting::WebhookTarget> all;
    for (const auto& webhook : alerting.webhooks) {
        const auto url = config::parse_secret_url(secret(secrets, webhook.url_file)).value_or("");
        all.push_back({.settings = webhook,
                       .name = fmt::format("webhook {} at {}", all.size() + 1, address_of_url(url)),
                       .url = url,
                       .credentials = credentials_of(webhook.client, secrets)});
    }
    return all;
}

}  // namespace druidwatch::watch
