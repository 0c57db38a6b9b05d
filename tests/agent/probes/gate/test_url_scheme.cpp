#include <array>

#include "agent/net/on_loop.hpp"
#include "agent/probes/http_stand_in.hpp"
#include "probes/gate/url_scheme.hpp"

namespace test_url_scheme {

using namespace druidwatch;
using namespace druidwatch::probes;

namespace {

/// As a port of Druid that speaks TLS: it answers a TLS hello with an alert, and hangs up on
/// anything else.
net::Task<void> serve_tls(net::ScriptedServer::Socket& socket, int) {
    std::array<char, 2048> bytes{};
    co_await socket.async_read_some(boost::asio::buffer(bytes), boost::asio::use_awaitable);
    constexpr char handshake = 22;
    const std::string alert("\x15\x03\x03\x00\x02\x02\x28", 7);
    if (bytes[0] == handshake) co_await net::say(socket, alert);
}

/// Asks the URL for `/status/health` and returns the explained failure.
net::Task<Failure> failure_of(net::Loop& loop, UrlScheme& scheme, const std::string& url) {
    net::HttpClient client(loop);
    auto went = co_await exchange(loop, client, {.url = url + "/status/health", .deadline = 10s});
    REQUIRE(!went.response);
    co_await scheme.explain(url, went.response.error());
    co_return went.response.error();
}

}  // namespace

TEST_CASE("a URL with http:// for a port that speaks TLS is told to need https://") {
    net::Loop loop;
    net::ScriptedServer server(loop, serve_tls);
    net::run(loop, [&]() -> net::Task<void> {
        UrlScheme scheme(loop);
        const auto failure = co_await failure_of(loop, scheme, server.url(""));
        CHECK(failure.reason == Reason::tls);
        CHECK(failure.answer == "it speaks TLS: write https:// instead of http:// in its URL");
    });
}

TEST_CASE("a URL with https:// for a port that does not speak TLS is told to need http://") {
    net::Loop loop;
    net::ScriptedServer server(loop, [](auto& socket, int) -> net::Task<void> {
        std::array<char, 2048> bytes{};
        co_await socket.async_read_some(boost::asio::buffer(bytes), boost::asio::use_awaitable);
        co_await net::say(socket, "HTTP/1.1 400 Illegal character\r\nContent-Length: 0\r\n\r\n");
    });
    net::run(loop, [&]() -> net::Task<void> {
        const auto url = "https://" + to_string(server.endpoint());
        UrlScheme scheme(loop);
        const auto failure = co_await failure_of(loop, scheme, url);
        CHECK(failure.reason == Reason::tls);
        CHECK(failure.answer ==
              "it does not speak TLS: write http:// instead of https:// in its URL");
    });
}

TEST_CASE("a process that answered lately and hangs up now has no wrong URL") {
    net::Loop loop;
    net::ScriptedServer server(loop, serve_tls);
    net::run(loop, [&]() -> net::Task<void> {
        UrlScheme scheme(loop);
        scheme.note_answer(loop.now().mono);
        const auto failure = co_await failure_of(loop, scheme, server.url(""));
        CHECK(is_disconnect(failure.reason));
    });
}

}  // namespace test_url_scheme
