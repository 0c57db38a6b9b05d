#include "net/http/http_request.hpp"
#include "support/catch.hpp"

namespace test_routes {

using namespace druidwatch::net;

TEST_CASE("no_proxy has names, domains, ports and networks") {
    const Proxies proxies{"http://a:1", "http://b:1",
                          "corp.example, .svc,am1:9093,10.1.0.0/16,fd00::/8"};
    for (const std::string host :
         {"corp.example", "x.CORP.example.", "a.svc", "am1:9093", "10.1.2.3", "[fd00::1]"})
        CHECK(proxies.for_url("http://" + host).empty());
    for (const std::string host : {"xcorp.example", "svc", "am1:9094", "10.2.0.1", "[2001:db8::1]"})
        CHECK(proxies.for_url("http://" + host) == "http://a:1");
    CHECK(proxies.for_url("https://other") == "http://b:1");
}

TEST_CASE("a redirect takes the credentials to the same server only") {
    const auto after = [](const std::string& from, int status,
                          const std::string& to) -> std::string {
        const HttpCredentials all{.password = "p",
                                  .tls = {.cert_file = "c"},
                                  .headers = {"X: y"},
                                  .redirects = FollowedRedirects::to_new_address};
        HttpRequest request{.url = from, .credentials = std::make_shared<HttpCredentials>(all)};
        if (!follow_redirect(request, {.status = status, .location = to})) return "not followed";
        const auto& left = *request.credentials;
        return left.password + left.tls.cert_file + std::to_string(left.headers.size());
    };
    CHECK(after("http://a/x", 308, "http://a:80/y") == "pc1");
    CHECK(after("http://a", 301, "https://a") == "pc1");
    CHECK(after("http://a", 307, "https://b") == "0");
    CHECK(after("http://a", 307, "http://a:81") == "0");
    CHECK(after("https://a", 308, "http://a") == "not followed");
    CHECK(after("http://a", 302, "http://a/login") == "not followed");
    CHECK(after("http://a", 308, "file:///etc/passwd") == "not followed");
}

TEST_CASE("the login of a proxy is removed from an answer that quotes it") {
    const HttpCredentials credentials{.proxies = {.for_http = "http://user:of-the-proxy@p:1"}};
    HttpResponse response{.status = 403,
                          .body = "Basic " + to_base64("user:of-the-proxy") + " is of-the-proxy"};
    remove_secrets(response, {.url = "http://a",
                              .credentials = std::make_shared<HttpCredentials>(credentials)});
    CHECK(response.body == "Basic *** is ***");
}

}  // namespace test_routes
