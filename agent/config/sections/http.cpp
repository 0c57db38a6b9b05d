#include <boost/url/parse.hpp>
#include <fmt/format.h>

#include "base/text.hpp"
#include "base/url.hpp"
#include "config/sections/sections.hpp"
#include "config/yaml/codecs.hpp"
#include "config/yaml/section.hpp"

namespace druidwatch::config {

namespace {

/// Adds a problem if the map has more than one of these keys.
void allow_one_of(std::initializer_list<std::string_view> keys, const Value& map,
                  Problems& problems) {
    std::string_view first;
    for (const auto key : keys) {
        if (!map.find(key)) continue;
        if (!first.empty())
            problems.add(map.find(key)->place,
                         fmt::format("`{}` and `{}` can't be used together", first, key),
                         "remove one of them");
        first = key;
    }
}

/// Neither a message nor `/config` repeats the login.
Codec<std::string> proxy_url() {
    auto parse = [](std::string_view text) -> Parsed<std::string> {
        constexpr std::string_view schemes[] = {"http", "https", "socks5", "socks5h"};
        const auto url = with_lower_case_scheme(text);
        const auto parsed = boost::urls::parse_uri(url);
        if (parsed && std::ranges::count(schemes, std::string_view(parsed->scheme())) > 0 &&
            parse_endpoint(std::string(parsed->encoded_host_and_port()), 1) &&
            !path_of_url(url).contains('@'))
            return std::string(without_path(url));
        return std::unexpected(Complaint{"this is not the URL of a proxy",
                                         "write http://, https:// or socks5://, and host:port. In "
                                         "a login, write %40 for @ and %2F for /"});
    };
    return scalar_codec<std::string>("a URL with http, https or socks5", parse, without_login);
}

Section<Proxy> proxy_keys() {
    auto check = [](const Proxy& proxy, const Value& map, Problems& problems) {
        if (!proxy.from_environment) return;
        for (const auto* other : {"proxy_url", "no_proxy"})
            allow_one_of({"proxy_from_environment", other}, map, problems);
    };
    return {{},
            {key("proxy_url", &Proxy::url, proxy_url(),
                 "The proxy, also for https URLs. It may have a login: `http://user@proxy:3128`."),
             key("proxy_password_file", &Proxy::password_file, secret_file(),
                 "The password of the user in `proxy_url`."),
             key("no_proxy", &Proxy::no_proxy, one_line(),
                 "Names, domains, addresses and networks that need no proxy, with commas between "
                 "them."),
             key("proxy_from_environment", &Proxy::from_environment, boolean(),
                 "Whether HTTP_PROXY, HTTPS_PROXY and NO_PROXY count.")},
            check};
}

Codec<Authorization> authorization_section() {
    return map_of(Section<Authorization>{
        "a map with credentials_file",
        {key("type", &Authorization::type, one_line(), "The scheme in the header Authorization."),
         required(key("credentials_file", &Authorization::credentials_file, secret_file(),
                      "The file with the token."))}});
}

/// Unlike a base URL, it keeps its query and a slash at its end.
Codec<std::string> token_url() {
    auto parse = [](std::string_view text) {
        auto url = parse_url(text.substr(0, text.find('?')));
        return url ? with_lower_case_scheme(text) : url;
    };
    return scalar_codec<std::string>("a URL", parse, std::identity());
}

Codec<OAuth2> oauth2_section() {
    Section<OAuth2> section{
        "a map with client_id, client_secret_file and token_url",
        {required(key("client_id", &OAuth2::client_id, one_line(),
                      "The agent's name at the token service.")),
         required(
             key("client_secret_file", &OAuth2::client_secret_file, secret_file(), "Its secret.")),
         required(key("token_url", &OAuth2::token_url, token_url(), "The token service.")),
         read_only_key<OAuth2>(
             "grant_type", one_of<bool>({{"client_credentials", true}}), [](OAuth2&, bool) {},
             "The only grant that the agent has."),
         key("scopes", &OAuth2::scopes, list_of(one_line(), std::identity()),
             "The scopes to ask for."),
         key("endpoint_params", &OAuth2::endpoint_params,
             named("a map of texts", one_line(), one_line()),
             "More parameters, such as `audience`."),
         key("tls_config", &OAuth2::tls, tls_section(), "TLS for the token service.")}};
    return map_of(with_keys(std::move(section), &OAuth2::proxy, proxy_keys()));
}

Codec<SigV4> sigv4_section() {
    return map_of(Section<SigV4>{
        "a map with region, access_key and secret_key_file",
        {required(key("region", &SigV4::region, one_line(), "The region of AWS.")),
         required(key("access_key", &SigV4::access_key, one_line(),
                      "The id of the key. The agent looks for no profile and no role.")),
         required(
             key("secret_key_file", &SigV4::secret_key_file, secret_file(), "The secret key.")),
         key("session_token_file", &SigV4::session_token_file, secret_file(),
             "The token of a temporary key."),
         key("service_name", &SigV4::service_name, one_line(), "The service to sign for.")}});
}

Codec<Kerberos> kerberos_section() {
    return map_of(Section<Kerberos>{
        "a map with principal and keytab_file",
        {required(key("principal", &Kerberos::principal, one_line(),
                      "The agent's principal. That of a server is `HTTP/` and its host.")),
         required(key("keytab_file", &Kerberos::keytab_file, file_path(),
                      "The keytab with the agent's key."))}});
}

Codec<std::map<std::string, Header>> http_headers() {
    auto parse = [](std::string_view text) -> Parsed<std::string> {
        constexpr std::string_view own[] = {"authorization",  "host",         "connection",
                                            "content-length", "content-type", "transfer-encoding",
                                            "accept-encoding"};
        const auto name = lower_case(text);
        if (std::ranges::count(own, name) > 0)
            return std::unexpected(
                Complaint{fmt::format("the agent sets the header `{}` itself", text),
                          "remove it. For a token, use `authorization`"});
        if (!name.empty() &&
            name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.") == name.npos)
            return std::string(text);
        return std::unexpected(
            Complaint{"this is not the name of a header", "use only letters, digits and -"});
    };
    const Section<Header> header{
        "a map with values or files",
        {key("values", &Header::values, list_of(one_line(), std::identity()), {}),
         key("files", &Header::files, list_of(secret_file(), std::identity()), {})}};
    return named("a map, such as {X-Scope-OrgID: {values: [one]}}",
                 scalar_codec<std::string>("a name", parse, std::identity()), map_of(header));
}

Section<Client> keys_of_http_config() {
    auto check = [](const Client&, const Value& map, Problems& problems) {
        allow_one_of(
            {"basic_auth", "authorization", "bearer_token_file", "oauth2", "sigv4", "kerberos"},
            map, problems);
        allow_one_of({"tls", "tls_config"}, map, problems);
    };
    Section<Client> section{
        "a map with basic_auth, authorization, tls and proxy_url",
        {key("basic_auth", &Client::basic_auth, credentials_section("username"),
             "The agent's user and password."),
         key("authorization", &Client::authorization, authorization_section(),
             "A token instead of a user."),
         read_only_key<Client>(
             "bearer_token_file", secret_file(),
             [](Client& client, const std::string& file) {
                 client.authorization = {.credentials_file = file};
             },
             "The older name of `authorization.credentials_file` in Prometheus."),
         key("oauth2", &Client::oauth2, oauth2_section(), "Gets tokens with client credentials."),
         key("sigv4", &Client::sigv4, sigv4_section(), "Signs each request for AWS."),
         key("kerberos", &Client::kerberos, kerberos_section(),
             "Logs in by SPNEGO. `/etc/krb5.conf` or KRB5_CONFIG names the KDC."),
         key("tls", &Client::tls, tls_section(),
             "TLS for https URLs, and for a proxy with https. Without this key, the agent trusts "
             "the CAs of the system."),
         another_name("tls_config", key("tls", &Client::tls, tls_section(),
                                        "The same as `tls`. This is the name in Prometheus.")),
         key("http_headers", &Client::http_headers, http_headers(),
             "More headers. Each has a list `values`, or a list `files` with secrets."),
         read_only_key<Client>(
             "enable_http2", boolean(), [](Client&, bool) {},
             "Both values allow HTTP/1.1, which the agent always uses."),
         key("follow_redirects", &Client::follow_redirects, boolean(),
             "Without this key, the agent follows 301, 307 and 308. With `true` also 302 and 303, "
             "which may lead to a login page. It never follows a redirect of Druid, or one from "
             "https to http. Another server gets no login and no header.")},
        check};
    return with_keys(std::move(section), &Client::proxy, proxy_keys());
}

}  // namespace

Section<Client> client_keys() {
    static const auto nested = map_of(keys_of_http_config());
    auto section = keys_of_http_config();
    section.keys.push_back(read_only_key<Client>(
        "http_config", nested, [](Client& client, const Client& read) { client = read; },
        "All keys of this table may stand below this key instead, as in Alertmanager."));
    section.check = [own = section.check](Client& client, const Value& map, Problems& problems) {
        own(client, map, problems);
        if (!map.find("http_config")) return;
        for (const auto& key : nested.keys.all()) {
            if (const auto* beside = map.find(key.name))
                problems.add(beside->place,
                             fmt::format("`{}` stands beside `http_config`", key.name),
                             "move it into `http_config`");
        }
    };
    return section;
}

}  // namespace druidwatch::config
