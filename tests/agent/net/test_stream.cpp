#include "net/stream.hpp"
#include "on_loop.hpp"

namespace test_stream {

using namespace druidwatch;
using namespace druidwatch::net;
using Socket = ScriptedServer::Socket;

namespace {

Task<Result<Stream>> connect(Loop& loop, const Endpoint& endpoint) {
    return Stream::connect(loop, endpoint, nullptr, loop.in(10s), "ask");
}

/// Keeps the connection open until the client closes it.
Task<void> stay_silent(Socket& socket, int) { co_await hear(socket, "bytes that never come"); }

}  // namespace

TEST_CASE("a stream sends and receives bytes") {
    Loop loop;
    const ScriptedServer echo(loop, [](Socket& socket, int) -> Task<void> {
        if (co_await hear(socket, "ruok")) co_await say(socket, "imok");
    });
    run(loop, [&]() -> Task<void> {
        auto stream = co_await connect(loop, echo.endpoint());
        REQUIRE(stream);
        REQUIRE(co_await stream->write_all("ruok", loop.in(10s)));
        CHECK(co_await stream->read_to_end(loop.in(10s), 100) == "imok");
    });
}

TEST_CASE("a connection is refused if no process listens") {
    Loop loop;
    const Endpoint nobody{"127.0.0.1", deserted_port(loop)};
    run(loop, [&]() -> Task<void> {
        const auto stream = co_await connect(loop, nobody);
        REQUIRE_FALSE(stream);
        CHECK(stream.error() ==
              Failure{Reason::refused, "ask", to_string(nobody), "Connection refused"});
    });
}

TEST_CASE("a connection to localhost tries each of its addresses") {
    Loop loop;
    boost::asio::ip::tcp::acceptor six(loop.context(),
                                       {boost::asio::ip::address_v6::loopback(), 0});
    const std::uint16_t port = six.local_endpoint().port();
    run(loop, [&]() -> Task<void> { CHECK(co_await connect(loop, {"localhost", port})); });
}

TEST_CASE("a name without an address is unreachable, and the failure has the endpoint") {
    Loop loop;
    run(loop, [&]() -> Task<void> {
        const auto stream = co_await connect(loop, {"no-such-host.invalid", 2181});
        REQUIRE_FALSE(stream);
        CHECK(stream.error().reason == Reason::unreachable);
        CHECK(stream.error().target == "no-such-host.invalid:2181");
    });
}

TEST_CASE("a read from a silent server times out at the deadline") {
    Loop loop;
    const ScriptedServer silent(loop, stay_silent);
    run(loop, [&]() -> Task<void> {
        auto stream = co_await connect(loop, silent.endpoint());
        REQUIRE(stream);
        char bytes[10];
        const auto deadline = loop.in(30ms);
        const auto read = co_await stream->read_some(bytes, deadline);
        CHECK(loop.now().mono >= deadline);
        REQUIRE_FALSE(read);
        CHECK(read.error().reason == Reason::timed_out);
    });
}

TEST_CASE("if several calls share a deadline, the text of a timeout has the time of all together") {
    Loop loop;
    const ScriptedServer silent(loop, stay_silent);
    run(loop, [&]() -> Task<void> {
        const auto deadline = loop.in(40ms);
        auto stream = co_await Stream::connect(loop, silent.endpoint(), nullptr, deadline, "ask");
        REQUIRE(stream);
        co_await loop.wheel().sleep_until(deadline);
        char bytes[10];
        const auto read = co_await stream->read_some(bytes, deadline);
        REQUIRE_FALSE(read);
        CHECK(read.error().answer == "timed out after 40 ms");
    });
}

TEST_CASE("an endless answer fails as too large or as timed out, whichever comes first") {
    Loop loop;
    const ScriptedServer endless(loop, [](Socket& socket, int) -> Task<void> {
        for (;;) co_await say(socket, "and on ");
    });
    const ScriptedServer stuck(loop, [](Socket& socket, int) -> Task<void> {
        co_await say(socket, "and");
        co_await stay_silent(socket, 0);
    });
    run(loop, [&]() -> Task<void> {
        auto stream = co_await connect(loop, endless.endpoint());
        REQUIRE(stream);
        CHECK((co_await stream->read_to_end(loop.in(10s), 1000)).error().reason ==
              Reason::too_large);
        auto other = co_await connect(loop, stuck.endpoint());
        REQUIRE(other);
        CHECK((co_await other->read_to_end(loop.in(20ms), 1000)).error().reason ==
              Reason::timed_out);
    });
}

TEST_CASE("a deadline ends a read even if bytes come at the same moment") {
    Loop loop;
    Monotonic deadline;
    const ScriptedServer stuck(loop, [&](Socket& socket, int) -> Task<void> {
        co_await hear(socket, "go");
        co_await loop.wheel().sleep_until(loop.in(1ms));  // until the client reads
        while (loop.now().mono < deadline + 10ms) continue;
        co_await say(socket, std::string(5000, 'a'));  // more than is read at a time
        co_await stay_silent(socket, 0);
    });
    run(loop, [&]() -> Task<void> {
        auto stream = co_await connect(loop, stuck.endpoint());
        REQUIRE(stream);
        deadline = loop.in(50ms);
        co_await stream->write_all("go", loop.in(10s));
        CHECK((co_await stream->read_to_end(deadline, 10'000)).error().reason == Reason::timed_out);
        CHECK(loop.now().mono < deadline + 10s);
    });
}

TEST_CASE("a reset and a close have different reasons") {
    Loop loop;
    const ScriptedServer resets(loop, [](Socket& socket, int) -> Task<void> {
        co_await hear(socket, "ruok");
        reset(socket);
    });
    const ScriptedServer closes(
        loop, [](Socket& socket, int) -> Task<void> { co_await hear(socket, "ruok"); });
    run(loop, [&]() -> Task<void> {
        char bytes[10];
        auto stream = co_await connect(loop, resets.endpoint());
        REQUIRE(stream);
        co_await stream->write_all("ruok", loop.in(10s));
        CHECK((co_await stream->read_some(bytes, loop.in(10s))).error().reason == Reason::reset);
        auto other = co_await connect(loop, closes.endpoint());
        REQUIRE(other);
        co_await other->write_all("ruok", loop.in(10s));
        CHECK((co_await other->read_some(bytes, loop.in(10s))).error().reason == Reason::closed);
    });
}

TEST_CASE("`close` ends a call that is in progress") {
    Loop loop;
    const ScriptedServer silent(loop, stay_silent);
    run(loop, [&]() -> Task<void> {
        auto stream = co_await connect(loop, silent.endpoint());
        REQUIRE(stream);
        loop.post([&] { stream->close(); });
        char bytes[1];
        CHECK((co_await stream->read_some(bytes, loop.in(10s))).error().reason == Reason::closed);
    });
}

TEST_CASE("a cancelled task ends without a result of the read that it waits for") {
    Loop loop;
    const ScriptedServer silent(loop, stay_silent);
    bool saw_a_result = false;
    run(loop, [&]() -> Task<void> {
        Waiter connected;
        const auto reads = [&]() -> Task<void> {
            auto stream = co_await connect(loop, silent.endpoint());
            connected.wake();
            co_await stream->read_to_end(loop.in(10s), 100);
            saw_a_result = true;
        };
        auto handle = loop.start(reads());
        co_await connected.wait();
        handle.cancel();
        co_await loop.wheel().sleep_until(loop.in(1ms));
        CHECK_FALSE(handle.running());
    });
    CHECK_FALSE(saw_a_result);
}

}  // namespace test_stream
