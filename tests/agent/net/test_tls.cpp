#include <boost/asio/ssl/context.hpp>
#include <boost/asio/ssl/stream.hpp>

#include "http_server.hpp"
#include "net/http/http.hpp"
#include "net/stream.hpp"
#include "on_loop.hpp"

namespace test_tls {

using namespace druidwatch;
using namespace druidwatch::net;
namespace ssl = boost::asio::ssl;
using Socket = ScriptedServer::Socket;

namespace {

std::string file(const std::string& name) { return DRUIDWATCH_FIXTURES "/tls/" + name; }

const TlsFiles trusting{.ca_file = file("ca.pem")};
const TlsFiles known{
    .ca_file = file("ca.pem"), .cert_file = file("client.pem"), .key_file = file("client.key")};

/// A TLS server that answers "imok": as HTTP if it was asked by HTTP, else as plain text.
class TlsServer {
  public:
    TlsServer(Loop& loop, bool wants_certificate)
        : context_(ssl::context::tls_server),
          server_(loop, [this](Socket& socket, int) { return serve(socket); }) {
        context_.use_certificate_chain_file(file("server.pem"));
        context_.use_private_key_file(file("server.key"), ssl::context::pem);
        if (!wants_certificate) return;
        context_.load_verify_file(file("ca.pem"));
        context_.set_verify_mode(ssl::verify_peer | ssl::verify_fail_if_no_peer_cert);
    }

    Endpoint by_name() const { return {"localhost", server_.endpoint().port}; }
    Endpoint by_address() const { return server_.endpoint(); }
    std::string url(const Endpoint& host) const { return "https://" + to_string(host) + "/"; }

    Waiter end;  ///< ends the connection by HTTP; a server can have only one

  private:
    Task<void> serve(Socket& socket) {
        ssl::stream<Socket&> stream(socket, context_);
        co_await stream.async_handshake(ssl::stream_base::server, boost::asio::use_awaitable);
        char line[1024];
        const auto size =
            co_await stream.async_read_some(boost::asio::buffer(line), boost::asio::use_awaitable);
        const bool http = std::string_view(line, size).starts_with("GET ");
        const std::string answer =
            http ? "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nimok" : "imok";
        co_await boost::asio::async_write(stream, boost::asio::buffer(answer),
                                          boost::asio::use_awaitable);
        if (http) co_await end.wait();
    }

    ssl::context context_;
    ScriptedServer server_;
};

/// Gives the server its usual certificate with another end, signed by itself. Returns it as PEM.
std::string use_certificate_that_ends_in(ssl::context& context, seconds time) {
    context.use_certificate_chain_file(file("server.pem"));
    context.use_private_key_file(file("server.key"), ssl::context::pem);
    auto* native = context.native_handle();
    const std::unique_ptr<X509, decltype(&X509_free)> own(
        X509_dup(SSL_CTX_get0_certificate(native)), X509_free);
    X509_set_issuer_name(own.get(), X509_get_subject_name(own.get()));
    X509_EXTENSION_free(X509_delete_ext(
        own.get(), X509_get_ext_by_NID(own.get(), NID_authority_key_identifier, -1)));
    X509_gmtime_adj(X509_getm_notAfter(own.get()), time.count());
    X509_sign(own.get(), SSL_CTX_get0_privatekey(native), EVP_sha256());
    const std::unique_ptr<BIO, decltype(&BIO_free)> text(BIO_new(BIO_s_mem()), BIO_free);
    PEM_write_bio_X509(text.get(), own.get());
    char* bytes = nullptr;
    const auto size = static_cast<std::size_t>(BIO_get_mem_data(text.get(), &bytes));
    std::string pem(bytes, size);
    context.use_certificate_chain(boost::asio::buffer(pem));
    return pem;
}

Task<Result<std::string>> ask(Loop& loop, Endpoint endpoint, TlsFiles files) {
    auto stream = co_await Stream::connect(loop, endpoint, &files, loop.in(10s), "ruok");
    if (!stream) co_return std::unexpected(stream.error());
    auto written = co_await stream->write_all("ruok", loop.in(10s));
    if (!written) co_return std::unexpected(written.error());
    co_return co_await stream->read_to_end(loop.in(10s), 100);
}

Task<Result<HttpResponse>> get(EachClient& client, std::string url, TlsFiles files) {
    HttpRequest request{.url = std::move(url), .deadline = 10s};
    request.credentials =
        std::make_shared<HttpCredentials>(HttpCredentials{.tls = std::move(files)});
    return client.send(std::move(request));
}

}  // namespace

TEST_CASE("a server is trusted if its certificate has a known CA and the right name") {
    Loop loop;
    EachClient client(loop);
    const TlsServer server(loop, false);
    run(loop, [&]() -> Task<void> {
        CHECK(co_await ask(loop, server.by_name(), trusting) == "imok");
        const auto response = co_await get(client, server.url(server.by_name()), trusting);
        REQUIRE(response);
        CHECK(response->body == "imok");
    });
}

TEST_CASE("a certificate for another name works with `server_name`, or without verification") {
    Loop loop;
    EachClient client(loop);
    const TlsServer server(loop, false);
    const TlsServer unverified(loop, false);
    run(loop, [&]() -> Task<void> {
        const auto url = server.url(server.by_address());
        TlsFiles by_name = trusting;
        by_name.server_name = "localhost";
        const auto named = co_await get(client, url, by_name);
        REQUIRE(named);
        CHECK(named->body == "imok");
        by_name.server_name = "elsewhere.example";
        const auto other = co_await get(client, url, by_name);
        REQUIRE(!other);
        CHECK(other.error().reason == Reason::tls);
        CHECK(co_await get(client, unverified.url(unverified.by_address()), {.verify = false}));
    });
}

TEST_CASE("an unknown CA or a wrong name is a failure of TLS") {
    Loop loop;
    EachClient client(loop);
    const TlsServer server(loop, false);
    run(loop, [&]() -> Task<void> {
        const auto reason_of_stream = [&](Endpoint endpoint, TlsFiles files) -> Task<Reason> {
            co_return (co_await ask(loop, endpoint, files)).error().reason;
        };
        const auto reason_of_http = [&](Endpoint endpoint, TlsFiles files) -> Task<Reason> {
            co_return (co_await get(client, server.url(endpoint), files)).error().reason;
        };
        const TlsFiles stranger{.ca_file = file("client.pem")};
        const TlsFiles missing{.ca_file = file("no such file")};
        CHECK(co_await reason_of_stream(server.by_name(), stranger) == Reason::tls);
        CHECK(co_await reason_of_http(server.by_name(), stranger) == Reason::tls);
        CHECK(co_await reason_of_stream(server.by_address(), trusting) == Reason::tls);
        CHECK(co_await reason_of_http(server.by_address(), trusting) == Reason::tls);
        CHECK(co_await reason_of_stream(server.by_name(), missing) == Reason::tls);
        CHECK(co_await reason_of_http(server.by_name(), missing) == Reason::tls);
    });
}

TEST_CASE("an expired certificate is noticed, although a connection was kept") {
    Loop loop;
    EachClient client(loop);
    ssl::context context(ssl::context::tls_server);
    const TlsFiles files{.ca_text = use_certificate_that_ends_in(context, 3s)};
    const ScriptedServer server(loop, [&](Socket& socket, int) -> Task<void> {
        ssl::stream<Socket&> stream(socket, context);
        co_await stream.async_handshake(ssl::stream_base::server, boost::asio::use_awaitable);
        const std::string answer = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";
        for (char request[1024];;) {
            co_await stream.async_read_some(boost::asio::buffer(request),
                                            boost::asio::use_awaitable);
            co_await boost::asio::async_write(stream, boost::asio::buffer(answer),
                                              boost::asio::use_awaitable);
        }
    });
    run(loop, [&]() -> Task<void> {
        const auto url = fmt::format("https://localhost:{}/", server.endpoint().port);
        REQUIRE(co_await get(client, url, files));
        CHECK((co_await get(client, url, files)).value().reused_connection);
        CHECK(loop.certificates().of_others().ends.at(0).is_expiring());
        co_await loop.wheel().sleep_until(loop.in(3100ms));
        const auto late = co_await get(client, url, files);
        REQUIRE(!late);
        CHECK(late.error().reason == Reason::expired);
        // With an unknown CA, the date does not count.
        CHECK((co_await get(client, url, trusting)).error().reason == Reason::tls);
    });
}

TEST_CASE("a server can demand the certificate of the client") {
    Loop loop;
    EachClient client(loop);
    const TlsServer server(loop, true);
    run(loop, [&]() -> Task<void> {
        CHECK(co_await ask(loop, server.by_name(), known) == "imok");
        CHECK(co_await get(client, server.url(server.by_name()), known));
        CHECK((co_await ask(loop, server.by_name(), trusting)).error().reason == Reason::tls);
        CHECK((co_await get(client, server.url(server.by_name()), trusting)).error().reason ==
              Reason::tls);
    });
}

TEST_CASE("a request without a certificate does not use the connection of one with a certificate") {
    Loop loop;
    EachClient client(loop);
    TlsServer server(loop, true);
    run(loop, [&]() -> Task<void> {
        const auto url = server.url(server.by_name());
        REQUIRE(co_await get(client, url, known));  // its connection is kept
        CHECK((co_await get(client, url, trusting)).error().reason == Reason::tls);
        server.end.wake();
    });
}

TEST_CASE("the text of a TLS failure names the file, the name or the setting to correct") {
    Loop loop;
    const TlsServer server(loop, false);
    const TlsServer wants_certificate(loop, true);
    run(loop, [&]() -> Task<void> {
        const auto words = [&](Endpoint endpoint, TlsFiles files) -> Task<std::string> {
            co_return (co_await ask(loop, endpoint, files)).error().answer;
        };
        const TlsFiles stranger{.ca_file = file("client.pem")};
        CHECK_THAT(co_await words(server.by_name(), stranger),
                   Catch::EndsWith("its CA is not in " + file("client.pem")));
        CHECK_THAT(co_await words(server.by_name(), {}),
                   Catch::EndsWith("set ca_file to the CA that signed it"));
        CHECK_THAT(co_await words(server.by_address(), trusting),
                   Catch::Contains("the certificate is not for 127.0.0.1"));
        CHECK_THAT(co_await words(wants_certificate.by_name(), trusting),
                   Catch::Contains("set cert_file and key_file"));
        TlsFiles not_signed = known;
        not_signed.cert_file = file("server.pem");
        CHECK_THAT(co_await words(server.by_name(), not_signed),
                   Catch::StartsWith(file("client.key")));
    });
}

TEST_CASE("a server without TLS gives a failure of TLS, or `closed` if it hangs up") {
    Loop loop;
    const ScriptedServer plain(loop, [](Socket& socket, int) -> Task<void> {
        char byte[16];
        co_await socket.async_read_some(boost::asio::buffer(byte), boost::asio::use_awaitable);
        co_await say(socket, "HTTP/1.1 400 Bad Request\r\n\r\n");
    });
    const ScriptedServer closes(loop, [](Socket& socket, int) -> Task<void> {
        char hello[2048];
        co_await socket.async_read_some(boost::asio::buffer(hello), boost::asio::use_awaitable);
    });
    EachClient client(loop);
    run(loop, [&]() -> Task<void> {
        CHECK((co_await ask(loop, plain.endpoint(), trusting)).error().reason == Reason::tls);
        CHECK((co_await ask(loop, closes.endpoint(), trusting)).error().reason == Reason::closed);
        const auto url = "https://" + to_string(closes.endpoint()) + "/";
        CHECK((co_await get(client, url, trusting)).error().reason == Reason::closed);
    });
}

TEST_CASE("https goes through a proxy, unless the proxy refuses it") {
    const bool is_allowed = GENERATE(true, false);
    Loop loop;
    EachClient client(loop);
    ssl::context context(ssl::context::tls_server);
    context.use_certificate_chain_file(file("server.pem"));
    context.use_private_key_file(file("server.key"), ssl::context::pem);
    std::string heard(1024, '\0');
    const ScriptedServer proxy(loop, [&](Socket& socket, int) -> Task<void> {
        heard.resize(co_await socket.async_read_some(boost::asio::buffer(heard),
                                                     boost::asio::use_awaitable));
        if (!is_allowed) co_return co_await say(socket, "HTTP/1.1 403 Forbidden\r\n\r\n");
        co_await say(socket, "HTTP/1.1 200 Connection established\r\n\r\n");
        ssl::stream<Socket&> stream(socket, context);
        co_await stream.async_handshake(ssl::stream_base::server, boost::asio::use_awaitable);
        char request[1024];
        co_await stream.async_read_some(boost::asio::buffer(request), boost::asio::use_awaitable);
        const std::string answer = "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nimok";
        co_await boost::asio::async_write(stream, boost::asio::buffer(answer),
                                          boost::asio::use_awaitable);
    });
    HttpRequest request{.url = "https://nowhere.invalid:8281/", .deadline = 10s};
    HttpCredentials credentials{.tls = trusting, .proxies = {proxy.url(""), proxy.url("")}};
    credentials.tls.server_name = "localhost";
    request.credentials = std::make_shared<HttpCredentials>(credentials);
    run(loop, [&]() -> Task<void> {
        const auto response = co_await client.send(std::move(request));
        CHECK(response.has_value() == is_allowed);
        if (response) CHECK(response->body == "imok");
        if (!response) CHECK(response.error().answer == "the proxy answers 403 to CONNECT");
    });
    CHECK_THAT(heard, Catch::StartsWith("CONNECT nowhere.invalid:8281 HTTP/1.1\r\n"));
}

TEST_CASE("the client reports the end of an idle TLS connection") {
    Loop loop;
    EachClient client(loop);
    TlsServer server(loop, false);
    Waiter lost;
    run(loop, [&]() -> Task<void> {
        const auto url = server.url(server.by_name());
        client.watch_connection(url, [&](Loss) { lost.wake(); });
        REQUIRE(co_await get(client, url, trusting));
        server.end.wake();
        co_await lost.wait();
    });
}

}  // namespace test_tls
