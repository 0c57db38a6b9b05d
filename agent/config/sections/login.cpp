#include <fmt/format.h>

#include "config/sections/sections.hpp"
#include "config/yaml/codecs.hpp"
#include "config/yaml/section.hpp"

namespace druidwatch::config {

namespace {

std::vector<Key<Tls>> keys_of_files() {
    return {
        key("ca_file", &Tls::ca_file, file_path(),
            "PEM file of the CAs that the agent trusts. Without this key, it trusts the CAs of the "
            "system."),
        key("cert_file", &Tls::cert_file, file_path(),
            "PEM file of the agent's client certificate."),
        key("key_file", &Tls::key_file, file_path(), "PEM file of the key for that certificate.")};
}

void check_pair(const Tls& tls, const Value& map, Problems& problems) {
    if (tls.cert_file.empty() == tls.key_file.empty()) return;
    problems.add(map.place, "a certificate and its key belong together",
                 tls.cert_file.empty() ? "add cert_file" : "add key_file");
}

Codec<Tls> client_tls_section() {
    auto keys = keys_of_files();
    keys.push_back(key("server_name", &Tls::server_name, free_text("a host name"),
                       "The host name that the server's certificate must have. Without this key, "
                       "it is the host of the URL."));
    keys.push_back(key("insecure_skip_verify", &Tls::insecure_skip_verify, boolean(),
                       "Whether the agent accepts any certificate. With `true`, anybody between "
                       "the agent and the server can read and change everything."));
    return map_of(Section<Tls>{
        "a map with ca_file, cert_file, key_file, server_name and insecure_skip_verify",
        std::move(keys), check_pair});
}

Codec<Authorization> authorization_section() {
    return map_of(Section<Authorization>{
        "a map with credentials_file",
        {key("type", &Authorization::type, free_text("a scheme, such as Bearer"),
             "The scheme in the header Authorization."),
         required(key("credentials_file", &Authorization::credentials_file, secret_file(),
                      "The file with the token."))}});
}

/// Refuses a name with a colon, such as `user:password`. The messages do not repeat the text,
/// because it may have a password in it.
Codec<std::string> user_name() {
    auto codec = free_text("a user name");
    codec.read = [read = codec.read](const Value& value, Problems& problems) {
        auto name = read(value, problems);
        if (name && name->contains(':')) {
            problems.add(value.place, "a user name has no colon",
                         "write only the user; the password belongs in password_file");
        }
        return name;
    };
    return codec;
}

Codec<std::string> proxy_url() {
    auto parse = [](std::string_view text) -> Parsed<std::string> {
        auto url = parse_url(text);
        if (!url || url->starts_with("http://")) return url;
        return std::unexpected(
            Complaint{fmt::format("the proxy `{}` must not use https", text),
                      "write http://host:port. Requests to https URLs use it, too"});
    };
    return scalar_codec<std::string>("a URL, such as http://host:port", parse,
                                     [](const std::string& url) { return url; });
}

}  // namespace

Codec<Tls> tls_section() {
    return map_of(
        Section<Tls>{"a map with ca_file, cert_file and key_file", keys_of_files(), check_pair});
}

Section<Client> client_keys(const std::string& servers) {
    auto check = [](const Client& client, const Value& map, Problems& problems) {
        if (client.basic_auth && client.authorization) {
            problems.add(map.find("authorization")->place,
                         "`basic_auth` and `authorization` can't be used together",
                         "remove one of them");
        }
        if (map.find("tls") && map.find("tls_config")) {
            problems.add(map.find("tls_config")->place, "`tls` and `tls_config` mean the same",
                         "remove one of them");
        }
    };
    return {"a map with basic_auth, authorization, tls and proxy_url",
            {key("basic_auth", &Client::basic_auth, credentials_section("username"),
                 "The agent's user and password at " + servers + "."),
             key("authorization", &Client::authorization, authorization_section(),
                 "A token instead of a user, with the same keys as in Prometheus."),
             key("tls", &Client::tls, client_tls_section(),
                 "TLS for https URLs. Without this key, the agent trusts the CAs of the system."),
             another_name("tls_config", key("tls", &Client::tls, client_tls_section(),
                                            "The same as `tls`. This is the name in Prometheus.")),
             key("proxy_url", &Client::proxy_url, proxy_url(),
                 "The HTTP proxy to use. Without this key, the agent uses no proxy and ignores the "
                 "proxy variables of the environment.")},
            check};
}

Codec<Client> client_section(const std::string& servers) { return map_of(client_keys(servers)); }

Codec<Credentials> credentials_section(std::string name_key) {
    return map_of(Section<Credentials>{
        "a map with " + name_key + " and password_file",
        {required(key(name_key, &Credentials::username, user_name(), "The user name.")),
         required(key("password_file", &Credentials::password_file, secret_file(),
                      "The file with the password."))}});
}

}  // namespace druidwatch::config
