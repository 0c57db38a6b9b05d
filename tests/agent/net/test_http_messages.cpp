#include "net/http/http_answer.hpp"
#include "net/http/http_request.hpp"
#include "support/catch.hpp"

namespace test_http_messages {

using namespace druidwatch;
using namespace druidwatch::net;

namespace {

/// The answer of a Druid Broker to an SQL query.
constexpr std::string_view chunked =
    "HTTP/1.1 200 OK\r\nDate: Tue, 24 Nov 2026 08:15:00 GMT\r\n"
    "Trailer: X-Druid-Response-Complete\r\nContent-Type: application/json\r\n"
    "Transfer-Encoding: chunked\r\n\r\n5\r\n[{\"a\"\r\n4\r\n:1}]\r\n0\r\n"
    "X-Druid-Response-Complete: true\r\n\r\n";

/// Gives the bytes to the reader in parts of this size. The answer must be complete only after the
/// last part.
Result<HttpResponse> read(HttpAnswerReader& reader, std::string_view bytes, std::size_t size) {
    for (;;) {
        const auto part = bytes.substr(0, size);
        bytes.remove_prefix(part.size());
        auto answer = reader.take(part);
        CHECK(answer.has_value() == bytes.empty());
        if (answer) return *std::move(answer);
    }
}

std::string text_of(HttpRequest request) {
    const auto host = endpoint_of_url(request.url);
    REQUIRE(host);
    return write_request(request, *host);
}

}  // namespace

TEST_CASE("an answer is read from parts of any size") {
    for (const std::size_t size : {1U, 2U, 7U, 100U, 1000U}) {
        CAPTURE(size);
        HttpAnswerReader reader(false, 100);
        const auto answer = read(reader, chunked, size);
        REQUIRE(answer);
        CHECK(answer->status == 200);
        CHECK(answer->body == "[{\"a\":1}]");

        CHECK(reader.keeps_connection());
    }
}

TEST_CASE("after 100 Continue, the reader waits for the final answer") {
    HttpAnswerReader reader(false, 100);
    const auto answer =
        read(reader, "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n", 1000);
    REQUIRE(answer);
    CHECK(answer->status == 204);
}

TEST_CASE("an answer to HEAD has no body, even if it has a Content-Length") {
    HttpAnswerReader reader(true, 0);
    CHECK(read(reader, "HTTP/1.1 200 OK\r\nContent-Length: 7\r\n\r\n", 5));
    CHECK(reader.keeps_connection());
}

TEST_CASE("a connection is not kept if the server closes it, or sends more than one answer") {
    for (const auto* bytes : {"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n",
                              "HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n",
                              "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\nHTTP/1.1 408"}) {
        HttpAnswerReader reader(false, 100);
        CHECK(reader.take(bytes));
        CHECK(!reader.keeps_connection());
    }
}

TEST_CASE(
    "the end of the connection completes a body without a length; any other answer is cut off") {
    HttpAnswerReader whole(false, 100);
    CHECK(!whole.take("HTTP/1.1 200 OK\r\n\r\nyes"));
    CHECK(whole.take_end()->body == "yes");
    for (const auto part : {0, 10, 100, 200}) {
        CAPTURE(part);
        HttpAnswerReader cut(false, 100);
        if (part > 0) CHECK(!cut.take(chunked.substr(0, static_cast<std::size_t>(part))));
        CHECK(cut.take_end().error().reason == Reason::closed);
    }
}

TEST_CASE("a body of one byte more than the limit is too large") {
    for (const std::size_t limit : {8U, 9U}) {
        HttpAnswerReader reader(false, limit);
        const auto answer = reader.take(chunked);
        REQUIRE(answer);
        CHECK(answer->has_value() == (limit == 9));
        if (!*answer) CHECK(answer->error().reason == Reason::too_large);
    }
}

TEST_CASE("a request has what servers need") {
    CHECK(text_of({.url = "http://m1:8081/status?full#x"}) ==
          "GET /status?full HTTP/1.1\r\nHost: m1:8081\r\nUser-Agent: druidwatch\r\n"
          "Accept: */*\r\n\r\n");
    CHECK_THAT(text_of({.url = "http://[::1]"}),
               Catch::StartsWith("GET / HTTP/1.1\r\nHost: [::1]\r\n"));
    CHECK_THAT(text_of({.url = "https://m1:443/x"}), Catch::Contains("\r\nHost: m1\r\n"));

    CHECK_THAT(text_of({.method = "POST", .url = "http://m1/x"}),
               Catch::Contains("\r\nContent-Length: 0\r\n"));
}

TEST_CASE("the login comes from the credentials, or else from the URL") {
    HttpRequest request{.url = "http://monitor:p%40ss@am1:9093/api"};
    const auto basic = [](const std::string& encoded) {
        return Catch::Contains("\r\nAuthorization: Basic " + encoded + "\r\n");
    };
    CHECK_THAT(text_of(request), basic("bW9uaXRvcjpwQHNz"));
    CHECK_THAT(text_of(request), Catch::Contains("\r\nHost: am1:9093\r\n"));
    request.credentials = std::make_shared<HttpCredentials>(
        HttpCredentials{.username = "monitor", .password = "secret"});
    CHECK_THAT(text_of(request), basic("bW9uaXRvcjpzZWNyZXQ="));
}

TEST_CASE("a redirect is returned as a whole URL, even if the server names only a path") {
    const std::string url = "http://m1:8081/druid/coordinator/v1/leader?x=1";
    CHECK(redirect_of(url, "").empty());
    CHECK(redirect_of(url, "https://m2:8281/x") == "https://m2:8281/x");
    CHECK(redirect_of(url, "//m2/x") == "http://m2/x");
    CHECK(redirect_of(url, "/login") == "http://m1:8081/login");
    CHECK(redirect_of(url, "isLeader") == "http://m1:8081/druid/coordinator/v1/isLeader");
    CHECK(redirect_of("http://m1:8081", "login") == "http://m1:8081/login");
}

}  // namespace test_http_messages
