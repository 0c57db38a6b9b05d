#include <boost/json/serialize.hpp>

#include "config/read_file.hpp"
#include "exporters/web/tls_client.hpp"
#include "support/catch.hpp"

namespace test_access {

using namespace druidwatch;
using namespace druidwatch::exporters;
using namespace druidwatch::test;
using Catch::Contains;
using Catch::StartsWith;

namespace {

const std::string alice =
    "basic_auth_users: {alice: $2y$04$abcdefghijklmnopqrstuuLK4yYxcGJwQr33yKnQTmKjI1WQSUD2K}\n";
const std::string her_login = "Authorization: Basic YWxpY2U6cmlnaHQgaG9yc2U=\r\n";
const std::string mutual =
    "  client_auth_type: RequireAndVerifyClientCert\n  client_ca_file: " DRUIDWATCH_FIXTURES
    "/tls/ca.pem\n";

std::string get(const std::string& path, const std::string& headers = {}) {
    return "GET " + path + " HTTP/1.1\r\nHost: x\r\n" + headers + "\r\n";
}

Served served_by(const WebFile& file) { return Served({}, {}, file.path()); }

/// The answer to a client with or without a certificate of the fixtures.
std::string over_tls(const Served& served, bool with_certificate) {
    TlsClient client(served, client_context(with_certificate));
    if (client.error) return client.error.message();
    boost::system::error_code ignored;
    boost::asio::write(client.stream(), boost::asio::buffer(get_metrics), ignored);
    return client.until("\r\n\r\n");
}

}  // namespace

TEST_CASE("answers are the same over TLS") {
    const WebFile file(tls_of_fixtures());
    const auto served = served_by(file);
    TlsClient client(served, client_context());
    REQUIRE(!client.error);
    for (int i = 0; i < 3; ++i) {
        CHECK_THAT(client.send(get_metrics).answer(), Contains("druid_ha_invariant{"));
    }
    CHECK_THAT(client.send(get_events).until("\n\n"), Contains("text/event-stream"));
}

TEST_CASE("a client that sends plain HTTP to an HTTPS server is told so") {
    const WebFile file(tls_of_fixtures());
    const auto served = served_by(file);
    const auto answer = Client(served).send(get_metrics).to_the_end();
    CHECK_THAT(answer, StartsWith("HTTP/1.1 400 ") && Contains("write https://"));
}

TEST_CASE("a client's certificate and its names are verified") {
    const WebFile file(tls_of_fixtures(mutual));
    const auto served = served_by(file);
    CHECK_THAT(over_tls(served, true), StartsWith("HTTP/1.1 200 "));
    CHECK_THAT(over_tls(served, false), !Contains("200"));

    file.write(tls_of_fixtures(mutual + "  client_allowed_sans: [localhost]\n"));
    CHECK_THAT(over_tls(served, true), StartsWith("HTTP/1.1 200 "));
    file.write(tls_of_fixtures(mutual + "  client_allowed_sans: [prometheus.example]\n"));
    CHECK_THAT(over_tls(served, true), !Contains("200"));

    file.write(tls_of_fixtures("  client_auth_type: RequireAnyClientCert\n"));
    CHECK_THAT(over_tls(served, true), StartsWith("HTTP/1.1 200 "));
    CHECK_THAT(over_tls(served, false), !Contains("200"));

    file.write(
        tls_of_fixtures("  client_auth_type: VerifyClientCertIfGiven\n"
                        "  client_ca_file: " DRUIDWATCH_FIXTURES "/tls/ca.pem\n"));
    CHECK_THAT(over_tls(served, true), StartsWith("HTTP/1.1 200 "));
    CHECK_THAT(over_tls(served, false), StartsWith("HTTP/1.1 200 "));

    // The client's certificate is signed by another CA. That counts only if it is verified.
    file.write(
        tls_of_fixtures("  client_auth_type: VerifyClientCertIfGiven\n"
                        "  client_ca_file: " DRUIDWATCH_FIXTURES "/tls/server.pem\n"));
    CHECK_THAT(over_tls(served, true), !Contains("200"));
    file.write(tls_of_fixtures("  client_auth_type: RequestClientCert\n"));
    CHECK_THAT(over_tls(served, true), StartsWith("HTTP/1.1 200 "));
}

TEST_CASE("allowed names need a certificate, also if client_auth_type does not") {
    const WebFile file(tls_of_fixtures(
        "  client_auth_type: RequestClientCert\n  client_allowed_sans: [localhost]\n"));
    const auto served = served_by(file);
    CHECK_THAT(over_tls(served, true), StartsWith("HTTP/1.1 200 "));
    CHECK_THAT(over_tls(served, false), !Contains("200"));
}

TEST_CASE("without client_ca_file, a certificate of a private authority is refused") {
    const WebFile file(tls_of_fixtures("  client_auth_type: RequireAndVerifyClientCert\n"));
    CHECK_THAT(over_tls(served_by(file), true), !Contains("200"));
}

TEST_CASE("certificates and the key can be texts in the file") {
    const auto line = [](const std::string& key, const std::string& fixture) {
        const auto text = config::read_file(DRUIDWATCH_FIXTURES "/tls/" + fixture, 1 << 16).value();
        return "  " + key + ": " + boost::json::serialize(boost::json::string_view(text)) + "\n";
    };
    const auto without_key =
        "tls_server_config:\n  client_auth_type: RequireAndVerifyClientCert\n" +
        line("cert", "server.pem") + line("client_ca", "ca.pem");
    const WebFile file(without_key + line("key", "server.key"));
    const auto served = served_by(file);
    CHECK_THAT(over_tls(served, true), StartsWith("HTTP/1.1 200 "));
    CHECK_THAT(over_tls(served, false), !Contains("200"));

    file.write(without_key + line("key", "client.key"));
    watch::SnapshotBoard board;
    CHECK_THROWS_WITH(WebServer({.config_file = file.path()}, board),
                      Contains("key: key values mismatch") && !Contains("PRIVATE KEY"));
}

TEST_CASE("a client can use TLS 1.1 only if the file allows it") {
    const auto old_client = [] {
        auto context = client_context();
        SSL_CTX_set_security_level(context.native_handle(), 0);
        SSL_CTX_set_max_proto_version(context.native_handle(), TLS1_1_VERSION);
        return context;
    };
    const WebFile file(tls_of_fixtures());
    const auto served = served_by(file);
    CHECK(TlsClient(served, old_client()).error);
    file.write(tls_of_fixtures("  min_version: TLS11\n"));
    CHECK(!TlsClient(served, old_client()).error);
}

TEST_CASE("versions, cipher suites and curves come from the file") {
    const WebFile file(
        tls_of_fixtures("  max_version: TLS12\n"
                        "  cipher_suites: [TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384]\n"
                        "  curve_preferences: [CurveP384]\n"));
    const auto served = served_by(file);
    TlsClient client(served, client_context());
    REQUIRE(!client.error);
    auto* tls = client.stream().native_handle();
    CHECK(std::string(SSL_get_version(tls)) == "TLSv1.2");
    CHECK(std::string(SSL_get_cipher_name(tls)) == "ECDHE-ECDSA-AES256-GCM-SHA384");

    file.write(tls_of_fixtures("  min_version: TLS13\n"));
    auto old = client_context();
    SSL_CTX_set_max_proto_version(old.native_handle(), TLS1_2_VERSION);
    CHECK(TlsClient(served, std::move(old)).error);
    CHECK(!TlsClient(served, client_context()).error);
}

TEST_CASE("if there are users, others get nothing, not even the health") {
    const WebFile file(alice);
    const auto served = served_by(file);
    Client client(served);
    for (const auto* path : {"/metrics", "/-/healthy", "/-/ready", "/", "/runbooks/", "/nowhere"}) {
        CAPTURE(path);
        const auto refusal = client.send(get(path)).answer();
        CHECK_THAT(refusal, StartsWith("HTTP/1.1 401 ") && Contains("WWW-Authenticate: Basic"));
        CHECK_THAT(client.send(get(path, "Authorization: Basic YWxpY2U6d3Jvbmc=\r\n")).answer(),
                   StartsWith("HTTP/1.1 401 "));
        CHECK_THAT(client.send(get(path, her_login)).answer(), !StartsWith("HTTP/1.1 401 "));
    }
    CHECK_THAT(client.send(get("/metrics", her_login)).answer(), Contains("druid_ha_invariant{"));
}

TEST_CASE("every answer has the headers of the file") {
    const WebFile file(alice + "http_server_config: {headers: {X-Frame-Options: deny}}\n");
    const auto served = served_by(file);
    Client client(served);
    CHECK_THAT(client.send(get("/metrics", her_login)).answer(), Contains("X-Frame-Options: deny"));
    CHECK_THAT(client.send(get("/metrics")).answer(), Contains("X-Frame-Options: deny"));
    CHECK_THAT(client.send("nonsense\r\n\r\n").to_the_end(),
               StartsWith("HTTP/1.1 400 ") && Contains("X-Frame-Options: deny"));
    CHECK_THAT(Client(served).send(get("/api/v1/events", her_login)).until("\n\n"),
               Contains("X-Frame-Options: deny"));
}

TEST_CASE("requests above the rate limit are rejected") {
    const WebFile file("rate_limit: {interval: 1h, burst: 2}\n");
    const auto served = served_by(file);
    Client client(served);
    // The page's modules don't count.
    CHECK_THAT(client.send("GET /modules/time.js HTTP/1.1\r\n\r\n").answer(),
               StartsWith("HTTP/1.1 200 "));
    CHECK_THAT(client.send(get_metrics).answer(), StartsWith("HTTP/1.1 200 "));
    CHECK_THAT(client.send(get_metrics).answer(), StartsWith("HTTP/1.1 200 "));
    CHECK_THAT(client.send(get_metrics).answer(), StartsWith("HTTP/1.1 429 "));
}

TEST_CASE("a changed file counts from the next request on, but not if it has an error") {
    const WebFile file(alice);
    const auto served = served_by(file);
    Client client(served);
    CHECK_THAT(client.send(get_metrics).answer(), StartsWith("HTTP/1.1 401 "));
    file.write("{}");
    CHECK_THAT(client.send(get_metrics).answer(), StartsWith("HTTP/1.1 200 "));
    file.write(alice);
    for (const auto* bad : {"", "nonsense", "basic_auth_users: {alice: secret}\n",
                            "tls_server_config: {cert_file: /none, key_file: /none}\n"}) {
        CHECK_THAT(client.send(get_metrics).answer(), StartsWith("HTTP/1.1 401 "));
        file.write(bad);
    }
    CHECK_THAT(client.send(get_metrics).answer(), StartsWith("HTTP/1.1 401 "));
    std::filesystem::remove(file.path());
    CHECK_THAT(client.send(get("/metrics", her_login)).answer(), StartsWith("HTTP/1.1 200 "));
}

TEST_CASE("a server does not start with an invalid file, and names every error") {
    const WebFile file("basic_auth_users: {alice: secret}\nrate_limits: {}\n");
    watch::SnapshotBoard board;
    CHECK_THROWS_WITH(WebServer({.config_file = file.path()}, board),
                      Contains("web.yml:1:20: ") && Contains("web.yml:2:1: "));
    CHECK_THROWS_WITH(WebServer({.config_file = "/none.yml"}, board),
                      StartsWith("/none.yml: can't be read"));
}

}  // namespace test_access
