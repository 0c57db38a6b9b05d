#include "net/http/http.hpp"
#include "on_loop.hpp"

namespace test_http_idle_connections {

using namespace druidwatch;
using namespace druidwatch::net;
using Socket = ScriptedServer::Socket;

namespace {

constexpr auto yes = "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nyes";

/// Answers one request of each connection. Then it waits for `end` and closes the connection.
struct EndableServer {
    explicit EndableServer(Loop& loop)
        : server(loop, [this](Socket& socket, int) -> Task<void> {
              co_await hear(socket, "\r\n\r\n");
              co_await say(socket, yes);
              co_await end.wait();
              if (by_reset) reset(socket);
          }) {}

    Waiter end;
    bool by_reset = false;
    ScriptedServer server;
};

struct Losses {
    std::vector<Loss> seen;
    Waiter next;

    auto recorder() {
        return [this](Loss loss) {
            seen.push_back(loss);
            next.wake();
        };
    }
};

}  // namespace

TEST_CASE("if a server closes or resets an idle connection, the client reports it at once") {
    const bool by_reset = GENERATE(false, true);
    Loop loop;
    EachClient client(loop);
    EndableServer endable(loop);
    endable.by_reset = by_reset;
    Losses losses;
    run(loop, [&]() -> Task<void> {
        client.watch_connection(endable.server.url(""), losses.recorder());
        CHECK(co_await client.send({.url = endable.server.url("/")}));
        CHECK(losses.seen.empty());
        endable.end.wake();
        co_await losses.next.wait();
        CHECK(losses.seen == std::vector{Loss::unexpected});
    });
}

TEST_CASE("the end of a connection is reported once, and not after `forget`") {
    Loop loop;
    EachClient client(loop);
    EndableServer endable(loop);
    Losses losses;
    run(loop, [&]() -> Task<void> {
        client.watch_connection(endable.server.url(""), losses.recorder());
        co_await client.send({.url = endable.server.url("/")});
        endable.end.wake();
        co_await losses.next.wait();
        client.forget(endable.server.url(""));
        co_await client.send({.url = endable.server.url("/")});
        endable.end.wake();
        co_await loop.wheel().sleep_until(loop.in(30ms));
        CHECK(losses.seen.size() == 1);
    });
}

TEST_CASE("`forget` closes the connections to one server only") {
    Loop loop;
    EachClient client(loop);
    const auto answer_all = [](Socket& socket, int) -> Task<void> {
        while (co_await hear(socket, "\r\n\r\n")) co_await say(socket, yes);
    };
    const ScriptedServer forgotten(loop, answer_all);
    const ScriptedServer other(loop, answer_all);
    run(loop, [&]() -> Task<void> {
        for (int i = 0; i < 2; ++i) {
            CHECK(co_await client.send({.url = forgotten.url("/")}));
            CHECK(co_await client.send({.url = other.url("/")}));
            client.forget(forgotten.url(""));
        }
    });
    CHECK(forgotten.connections() == 2);
    CHECK(other.connections() == 1);
}

TEST_CASE("if a server closes idle connections again and again but answers, that is a habit") {
    Loop loop;
    EachClient client(loop);
    EndableServer endable(loop);
    Losses losses;
    run(loop, [&]() -> Task<void> {
        client.watch_connection(endable.server.url(""), losses.recorder());
        for (int i = 0; i < 3; ++i) {
            CHECK(co_await client.send({.url = endable.server.url("/")}));
            endable.end.wake();
            co_await losses.next.wait();
        }
        CHECK(losses.seen == std::vector{Loss::unexpected, Loss::unexpected, Loss::habit});
        endable.server.close();
        CHECK_FALSE(co_await client.send({.url = endable.server.url("/")}));
    });
}

TEST_CASE(
    "a dying process first resets new connections, then refuses them: the client asks until then") {
    Loop loop;
    EachClient client(loop);
    Waiter end;
    Losses losses;
    std::optional<ScriptedServer> dying;
    dying.emplace(loop, [&](Socket& socket, int connection) -> Task<void> {
        if (connection == 1) {
            co_await hear(socket, "\r\n\r\n");
            co_await say(socket, yes);
            co_await end.wait();
        } else if (connection == 3) {
            dying->close();
        }
        reset(socket);
    });
    run(loop, [&]() -> Task<void> {
        const auto url = dying->url("/");
        client.watch_connection(dying->url(""), losses.recorder());
        co_await client.send({.url = url});
        end.wake();
        co_await losses.next.wait();
        const auto dead = co_await client.send({.url = url});
        REQUIRE_FALSE(dead);
        CHECK(dead.error().reason == Reason::refused);
        CHECK(dying->connections() == 3);
    });
}

TEST_CASE("if a dying process drops the SYN, the client does not wait a second for the next one") {
    Loop loop;
    EachClient client(loop);
    Waiter end;
    Losses losses;
    ScriptedServer dying(loop, [&](Socket& socket, int) -> Task<void> {
        co_await hear(socket, "\r\n\r\n");
        co_await say(socket, yes);
        co_await end.wait();
    });
    run(loop, [&]() -> Task<void> {
        const auto url = dying.url("/");
        client.watch_connection(dying.url(""), losses.recorder());
        co_await client.send({.url = url});
        end.wake();
        co_await losses.next.wait();
        dying.drop_packets();
        loop.post([&] { dying.close(); });  // after the first SYN
        const auto dead = co_await client.send({.url = url, .deadline = 900ms});
        REQUIRE_FALSE(dead);
        CHECK(dead.error().reason == Reason::refused);
    });
}

TEST_CASE("the end of a connection during a request is reported only if the server is gone") {
    const bool is_gone = GENERATE(false, true);
    Loop loop;
    EachClient client(loop);
    Losses losses;
    std::optional<ScriptedServer> server;
    server.emplace(loop, [&](Socket& socket, int) -> Task<void> {
        co_await hear(socket, "\r\n\r\n");
        co_await say(socket, yes);
        co_await hear(socket, "\r\n\r\n");
        if (is_gone) server->close();
    });
    run(loop, [&]() -> Task<void> {
        client.watch_connection(server->url(""), losses.recorder());
        co_await client.send({.url = server->url("/")});
        const auto second = co_await client.send({.url = server->url("/")});
        CHECK(second.has_value() == !is_gone);
        CHECK(losses.seen == std::vector<Loss>(is_gone ? 1 : 0, Loss::unexpected));
    });
}

TEST_CASE("if a server resets every connection, the client gives up after six attempts") {
    Loop loop;
    EachClient client(loop);
    const ScriptedServer server(loop, [](Socket& socket, int connection) -> Task<void> {
        if (connection == 1) {
            co_await hear(socket, "\r\n\r\n");
            co_await say(socket, yes);
        }
        reset(socket);
    });
    Losses losses;
    run(loop, [&]() -> Task<void> {
        client.watch_connection(server.url(""), losses.recorder());
        co_await client.send({.url = server.url("/")});
        co_await losses.next.wait();
        const auto failed = co_await client.send({.url = server.url("/")});
        REQUIRE_FALSE(failed);
        CHECK(failed.error().reason == Reason::reset);
        CHECK(server.connections() == 1 + 6);
        co_await client.send({.url = server.url("/")});
        CHECK(server.connections() == 1 + 6 + 1);
    });
}

TEST_CASE("unexpected bytes on an idle connection are not reported, but the end after them is") {
    Loop loop;
    EachClient client(loop);
    Waiter may_send;
    Waiter end;
    const ScriptedServer server(loop, [&](Socket& socket, int) -> Task<void> {
        co_await hear(socket, "\r\n\r\n");
        co_await say(socket, yes);
        co_await may_send.wait();
        co_await say(socket, "HTTP/1.1 408 Request Timeout\r\n\r\n");
        co_await end.wait();
    });
    Losses losses;
    run(loop, [&]() -> Task<void> {
        client.watch_connection(server.url(""), losses.recorder());
        co_await client.send({.url = server.url("/")});
        may_send.wake();
        co_await loop.wheel().sleep_until(loop.in(30ms));
        // Beside libcurl, the agent can't tell these bytes from the end of TLS. It reports them at
        // once.
        if (client.is_poll) CHECK(losses.seen.empty());
        end.wake();
        co_await losses.next.wait();
        CHECK(losses.seen.size() == 1);
    });
}

TEST_CASE("a callback may call `forget`, and a client may be destroyed with idle connections") {
    Loop loop;
    auto client = std::make_unique<EachClient>(loop);
    EndableServer endable(loop);
    Waiter reported;
    run(loop, [&]() -> Task<void> {
        client->watch_connection(endable.server.url(""), [&](Loss) {
            client->forget(endable.server.url(""));
            reported.wake();
        });
        co_await client->send({.url = endable.server.url("/")});
        endable.end.wake();
        co_await reported.wait();
        co_await client->send({.url = endable.server.url("/")});
        client.reset();
        endable.end.wake();
        co_await loop.wheel().sleep_until(loop.in(10ms));
    });
}

}  // namespace test_http_idle_connections
