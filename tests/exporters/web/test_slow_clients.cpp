#include <algorithm>

#include <sys/resource.h>

#include "exporters/web/tls_client.hpp"
#include "support/catch.hpp"

namespace test_slow_clients {

using namespace druidwatch;
using namespace druidwatch::exporters;
using namespace druidwatch::test;
using boost::asio::ip::tcp;
using Catch::Contains;
using Catch::StartsWith;

namespace {

/// Allows as many file descriptors. This process has both ends of every connection.
void need_descriptors(rlim_t count) {
    rlimit limit{};
    REQUIRE(getrlimit(RLIMIT_NOFILE, &limit) == 0);
    limit.rlim_cur = std::max(limit.rlim_cur, std::min(limit.rlim_max, count));
    REQUIRE(setrlimit(RLIMIT_NOFILE, &limit) == 0);
    REQUIRE(limit.rlim_cur >= count);
}

/// Connections that send one text and never read.
class Crowd {
  public:
    Crowd(const Served& served, int count, std::string_view says) {
        for (int i = 0; i < count; ++i) {
            sockets_.emplace_back(io_).connect(served.endpoint());
            boost::asio::write(sockets_.back(), boost::asio::buffer(says));
        }
    }

  private:
    boost::asio::io_context io_;
    std::vector<tcp::socket> sockets_;
};

constexpr int idlers = 2'000;
/// The beginning of a TLS handshake.
constexpr std::string_view half_a_handshake("\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03", 11);

watch::SnapshotPtr large_snapshot(std::size_t bytes) {
    auto large = *healthy_snapshot();
    test::change_first_cluster(
        large, [&](auto& cluster) { cluster.health.sentence = std::string(bytes, 'x'); });
    return std::make_shared<const watch::Snapshot>(std::move(large));
}

}  // namespace

TEST_CASE("two thousand idle connections do not delay a scrape") {
    need_descriptors(2 * idlers + 200);
    Served served;
    Client before(served);
    REQUIRE_THAT(before.send(get_metrics).answer(), Contains("200 OK"));
    constexpr int deaf_ones = 20;  // the server writes an answer for each of them
    const Crowd deaf(served, deaf_ones, get_metrics);
    const Crowd silent(served, idlers / 2, "");
    const Crowd half(served, idlers / 4, "GET /metr");
    const Crowd garbage(served, idlers / 4 - deaf_ones, "\x16\x03\x01garbage");
    CHECK_THAT(Client(served).send(get_metrics).answer(), Contains("200 OK"));
    CHECK_THAT(before.send(get_metrics).answer(), Contains("200 OK"));
}

TEST_CASE(
    "two thousand idle connections do not delay a scrape over TLS, even without a finished "
    "handshake") {
    need_descriptors(2 * idlers + 200);
    const WebFile file(tls_of_fixtures());
    Served served({}, {}, file.path());
    TlsClient before(served, client_context());
    REQUIRE_THAT(before.send(get_metrics).answer(), Contains("200 OK"));
    const Crowd silent(served, idlers / 4, "");
    const Crowd half(served, idlers / 4, half_a_handshake);
    const Crowd plain(served, idlers / 4, "GET /metr");
    const Crowd garbage(served, idlers / 4, std::string(100, '\x16'));
    TlsClient client(served, client_context());
    REQUIRE(!client.error);
    CHECK_THAT(client.send(get_metrics).answer(), Contains("200 OK"));
    CHECK_THAT(before.send(get_metrics).answer(), Contains("200 OK"));
}

TEST_CASE("if there are too many connections, the one that is idle for longest is closed") {
    need_descriptors(2 * 400 + 200);
    Served served({.connections = 100});
    const Crowd silent(served, 400, "");
    CHECK_THAT(Client(served).send(get_metrics).answer(), Contains("200 OK"));
}

TEST_CASE("a handshake that takes too long is closed") {
    const WebFile file(tls_of_fixtures());
    Served served({.handshake = 50ms}, {}, file.path());
    CHECK(Client(served).to_the_end() == "");
    CHECK(Client(served).send(half_a_handshake).to_the_end() == "");
}

TEST_CASE("if there are too many handshakes, the oldest is closed, but no session") {
    const WebFile file(tls_of_fixtures());
    Served served({.handshakes = 2}, {}, file.path());
    TlsClient before(served, client_context());
    Client first(served);
    first.send(half_a_handshake);
    const Crowd more(served, 2, half_a_handshake);
    CHECK(first.to_the_end() == "");
    CHECK_THAT(before.send(get_metrics).answer(), Contains("200 OK"));
    CHECK(!TlsClient(served, client_context()).error);
}

TEST_CASE("after a handshake, a client may be idle for as long as without TLS") {
    const WebFile file(tls_of_fixtures());
    Served served({.idle = 50ms, .request = 50ms}, {}, file.path());
    TlsClient silent(served, client_context());
    REQUIRE(!silent.error);
    CHECK(silent.to_the_end() == "");
    TlsClient half(served, client_context());
    CHECK(half.send("GET /metr").to_the_end() == "");
}

TEST_CASE("a connection is closed if its request takes too long to arrive") {
    Served served({.idle = 1h, .request = 50ms});
    CHECK(Client(served).send("GET /metr").to_the_end() == "");
}

TEST_CASE("an answer that the client does not read is dropped in time") {
    Served served({.write = 50ms});
    served.board.publish(large_snapshot(32 << 20));
    Client scraper(served);
    const auto descriptors = [&] {
        const auto metrics = scraper.send(get_metrics).answer();
        return std::stoi(metrics.substr(metrics.rfind("\nprocess_open_fds ") + 18));
    };
    Client deaf(served);
    deaf.send(get_metrics).answer();
    const auto before = descriptors();
    deaf.send("GET /api/v1/clusters HTTP/1.1\r\nHost: x\r\n\r\n").until("\r\n\r\n");
    await([&] { return descriptors() == before - 1; });
}

TEST_CASE("an answer may take long while the client reads") {
    constexpr std::size_t whole = 32 << 20;
    constexpr milliseconds write = 1s;
    constexpr milliseconds pulse = write / 5;
    Served served({.write = write}, {.pulse = pulse, .renewal = 1h});
    Client clock(served);
    clock.send(get_events).until("\n\n");
    served.board.publish(large_snapshot(whole), false);

    // Reads `portion` bytes with each pulse for twice as long as the limit, then the rest.
    const auto read_slowly = [&](std::size_t portion) {
        Client client(served);
        client.send("GET /api/v1/clusters HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
        std::vector<char> part(portion);
        std::size_t size = 0;
        for (auto time = 0ms; time < 2 * write; time += pulse) {
            clock.until("event: pulse\n");
            boost::system::error_code ignored;
            size += boost::asio::read(client.stream(), boost::asio::buffer(part), ignored);
        }
        return size + client.to_the_end().size();
    };
    CHECK(read_slowly(whole / 12) > whole);
    CHECK(read_slowly(1) < whole);
}

TEST_CASE("if too many answers are not read, the oldest is dropped") {
    Served served({.unsent_bytes = 40 << 20, .write = 1h});
    served.board.publish(large_snapshot(32 << 20));
    constexpr std::string_view get = "GET /api/v1/clusters HTTP/1.1\r\nHost: x\r\n\r\n";
    Client first(served);
    first.send(get);
    const auto head = first.until("\r\n\r\n");
    REQUIRE_THAT(head, Contains("200 OK"));
    Client second(served);
    CHECK(second.send(get).answer().size() > 32 << 20);
    CHECK(first.to_the_end().size() < 32 << 20);
}

}  // namespace test_slow_clients
