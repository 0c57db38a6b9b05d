#include "net/http/http_request.hpp"

#include <boost/url/parse.hpp>
#include <fmt/format.h>
#include <openssl/evp.h>

#include "base/secrets.hpp"
#include "base/text.hpp"
#include "base/url.hpp"

namespace druidwatch::net {
namespace {

/// Returns "user:password"; empty if the URL has no user.
std::string login_in(std::string_view text) {
    if (!text.contains('@')) return {};
    const auto url = boost::urls::parse_uri({text.data(), text.size()});
    if (!url || !url->has_userinfo()) return {};
    return url->user() + ":" + url->password();
}

/// Returns "user:password": of the credentials, or else of the URL. Empty if there is no user.
std::string login_of(const HttpRequest& request) {
    const auto& credentials = request.credentials;
    if (credentials && !credentials->username.empty()) {
        return credentials->username + ":" + credentials->password;
    }
    return login_in(request.url);
}

/// Returns the host for the header `Host`, which has no port if that is the usual one.
std::string host_header(const HttpRequest& request, const Endpoint& host) {
    auto whole = to_string(host);
    const bool is_usual = host.port == (request.url.starts_with("https:") ? 443 : 80);
    if (is_usual) whole.erase(whole.rfind(':'));
    return whole;
}

}  // namespace

std::string write_request(const HttpRequest& request, const Endpoint& host) {
    const auto written = path_of_url(request.url);
    const auto path = written.substr(0, written.find('#'));
    std::string more_headers;
    const auto add = [&](std::string_view name, std::string_view value) {
        more_headers.append(name).append(": ").append(value).append("\r\n");
    };
    if (const auto login = login_of(request); !login.empty()) {
        add("Authorization", "Basic " + to_base64(login));
    }
    for (const auto& header : request.headers) more_headers.append(header).append("\r\n");
    if (!request.content_type.empty()) add("Content-Type", request.content_type);
    if (!request.body.empty() || request.method == "POST") {
        add("Content-Length", std::to_string(request.body.size()));
    }
    return concatenate(request.method, path.starts_with('/') ? " " : " /", path,
                       " HTTP/1.1\r\nHost: ", host_header(request, host),
                       "\r\nUser-Agent: druidwatch\r\nAccept: */*\r\n", more_headers, "\r\n",
                       request.body);
}

std::string origin_of_url(std::string_view url) {
    const auto endpoint = endpoint_of_url(url);
    if (!endpoint) return {};
    return fmt::format("{}://{}", url.substr(0, url.find(':')), to_string(*endpoint));
}

std::string redirect_of(std::string_view url, std::string location) {
    if (location.empty() || location.contains("://")) return location;
    if (location.starts_with("//")) return std::string(url.substr(0, url.find(':') + 1)) + location;
    if (location.starts_with('/')) return std::string(without_path(url)) + location;
    const auto path = path_of_url(url.substr(0, url.find_first_of("?#")));
    const auto folder = path.substr(0, path.rfind('/') + 1);
    return fmt::format("{}{}{}", without_path(url), folder.empty() ? "/" : folder, location);
}

void remove_secrets(HttpResponse& response, const HttpRequest& request) {
    if (!request.credentials || response.content_type == "application/gzip") return;
    const auto& header = request.credentials->authorization;
    const auto sent =
        header.empty() ? to_base64(login_of(request)) : header.substr(header.find(' ') + 1);
    const auto of_proxy = login_in(request.credentials->proxies.for_url(request.url));
    for (const auto& encoded : {sent, to_base64(of_proxy)}) {
        remove_secret(response.body, encoded);
        remove_secret(response.location, encoded);
    }
    for (const auto& secret : request.credentials->secrets) {
        if (response.status != 200) remove_secret(response.body, secret);
    }
    // A password may be a word such as "druid", which the names in a regular answer have, too.
    const auto& body = response.body;
    const bool is_regular =
        response.status == 200 &&
        (body.starts_with('{') || body.starts_with('[') || body.starts_with("http"));
    if (is_regular) return;
    remove_secret(response.body, request.credentials->password);
    remove_secret(response.body, of_proxy.substr(of_proxy.find(':') + 1));
}

std::string to_base64(const std::string& text) {
    std::string encoded((text.size() + 2) / 3 * 4 + 1, '\0');  // OpenSSL ends it with a zero
    const int length = EVP_EncodeBlock(reinterpret_cast<unsigned char*>(encoded.data()),
                                       reinterpret_cast<const unsigned char*>(text.data()),
                                       static_cast<int>(text.size()));
    encoded.resize(static_cast<std::size_t>(length));
    return encoded;
}

bool follow_redirect(HttpRequest& request, const HttpResponse& response) {
    const auto status = response.status;
    const auto& url = response.location;
    const bool has_moved = status == 301 || status == 307 || status == 308;
    if (!has_moved && status != 302 && status != 303) return false;
    const auto& old = *request.credentials;
    const auto next = endpoint_of_url(url);
    const bool was_https = request.url.starts_with("https:");
    if (!next || (was_https && !url.starts_with("https:")) ||
        old.redirects < (has_moved ? FollowedRedirects::to_new_address : FollowedRedirects::all))
        return false;
    const bool adds_tls =
        !was_https && url.starts_with("https:") && next->host == endpoint_of_url(request.url)->host;
    if (!adds_tls && origin_of_url(url) != origin_of_url(request.url)) {
        request.credentials =
            std::make_shared<HttpCredentials>(HttpCredentials{.tls = {.ca_file = old.tls.ca_file},
                                                              .proxies = old.proxies,
                                                              .redirects = old.redirects});
    }
    // A POST stays one. As a GET, it would succeed without its alerts.
    request.url = url;
    return true;
}

}  // namespace druidwatch::net
