#include <atomic>
#include <latch>
#include <mutex>

#include "http_server.hpp"
#include "net/http/http.hpp"
#include "net/loop/background.hpp"
#include "net/postgres/postgres.hpp"
#include "net/resolver.hpp"
#include "net/stream.hpp"
#include "on_loop.hpp"

namespace test_resolver {

using namespace druidwatch;
using namespace druidwatch::net;
using boost::asio::ip::make_address;

namespace {

using Answer = std::expected<Addresses, Resolver::NoAddress>;

/// Stands for the name server: gives one of these answers after the other.
class Names {
  public:
    explicit Names(std::vector<Answer> answers) : answers_(std::move(answers)) {}

    Resolver::LookUp look_up() {
        return [this](const std::string&) {
            const std::lock_guard lock(mutex_);
            return answers_.at(asked_++);
        };
    }

    std::size_t asked() {
        const std::lock_guard lock(mutex_);
        return asked_;
    }

  private:
    std::mutex mutex_;
    std::vector<Answer> answers_;
    std::size_t asked_ = 0;
};

Answer address(const char* text) { return Addresses{make_address(text)}; }
Answer failed(const char* words) { return std::unexpected(Resolver::NoAddress{words}); }
Answer timed_out() { return std::unexpected(Resolver::NoAddress{"try again", true}); }

}  // namespace

TEST_CASE("numeric addresses and localhost need no look-up") {
    CHECK(addresses_without_look_up("10.0.0.7") == Addresses{make_address("10.0.0.7")});
    CHECK(addresses_without_look_up("::1") == Addresses{make_address("::1")});
    CHECK(addresses_without_look_up("localhost") ==
          Addresses{make_address("127.0.0.1"), make_address("::1")});
    CHECK_FALSE(addresses_without_look_up("zk1"));
    CHECK_FALSE(addresses_without_look_up("10.0.0"));
}

TEST_CASE("a name is looked up once; then its address comes from memory") {
    Loop loop;
    Names names({address("10.0.0.1")});
    Resolver resolver(loop.context(), loop.wheel(), loop.background(), names.look_up());
    run(loop, [&]() -> Task<void> {
        CHECK_FALSE(resolver.known("zk1"));
        CHECK(co_await resolver.resolve("zk1", loop.in(10s)) ==
              Addresses{make_address("10.0.0.1")});
        CHECK(resolver.known("zk1") == Addresses{make_address("10.0.0.1")});
        CHECK(names.asked() == 1);
    });
}

TEST_CASE(
    "an old answer is returned at once and renewed in the background; it stays if that fails") {
    auto shift = 0s;
    Loop loop([&] { return system_now() + shift; });
    Names names({address("10.0.0.1"), address("10.0.0.2"), failed("no such name")});
    Resolver resolver(loop.context(), loop.wheel(), loop.background(), names.look_up());
    run(loop, [&]() -> Task<void> {
        co_await resolver.resolve("zk1", loop.in(10s));
        shift += 31s;
        CHECK(resolver.known("zk1") == Addresses{make_address("10.0.0.1")});
        while (resolver.known("zk1") != Addresses{make_address("10.0.0.2")}) {
            co_await loop.wheel().sleep_until(loop.in(1ms));
        }
        shift += 31s;
        while (names.asked() < 3) {
            CHECK(resolver.known("zk1") == Addresses{make_address("10.0.0.2")});
            co_await loop.wheel().sleep_until(loop.in(1ms));
        }
        CHECK(resolver.known("zk1") == Addresses{make_address("10.0.0.2")});
    });
}

TEST_CASE("if no process listens at an address, its name is looked up again, but only after 2 s") {
    auto shift = 0s;
    Loop loop([&] { return system_now() + shift; });
    Names names({address("10.0.0.1"), failed("no such name"), address("10.0.0.2"),
                 address("10.0.0.3"), address("10.0.0.4")});
    Resolver resolver(loop.context(), loop.wheel(), loop.background(), names.look_up());
    const auto after_look_up = [&] {
        return resolver.resolve("zk1", loop.in(10s), Resolver::fresh_for);
    };
    run(loop, [&]() -> Task<void> {
        co_await resolver.resolve("zk1", loop.in(10s));
        resolver.connection_failed("zk1");
        // A pod that restarts has no address for a while, so this look-up fails.
        shift += 2s;
        resolver.connection_failed("zk1");
        CHECK(co_await after_look_up() == Addresses{make_address("10.0.0.1")});
        CHECK(names.asked() == 2);
        shift += 2s;
        CHECK(resolver.known("zk1") == Addresses{make_address("10.0.0.1")});
        CHECK(co_await after_look_up() == Addresses{make_address("10.0.0.2")});
        // This address works, so it is kept for the usual time.
        shift += 20s;
        CHECK(resolver.known("zk1") == Addresses{make_address("10.0.0.2")});
        CHECK(co_await resolver.resolve("zk2", loop.in(10s)));
        CHECK(names.asked() == 4);
    });
}

TEST_CASE("if a whole cluster is out of reach, the name server still gets few questions") {
    auto shift = 0s;
    Loop loop([&] { return system_now() + shift; });
    std::atomic<int> asked = 0;
    Resolver resolver(loop.context(), loop.wheel(), loop.background(), [&](const auto&) {
        ++asked;
        return address("10.0.0.1");
    });
    run(loop, [&]() -> Task<void> {
        constexpr int nodes = 2 * Resolver::early_in_a_second;
        const auto name = [](int node) { return "m" + std::to_string(node); };
        for (int node = 0; node < nodes; ++node) {
            co_await resolver.resolve(name(node), loop.in(10s));
        }
        shift += 10s;
        for (int node = 0; node < nodes; ++node) resolver.connection_failed(name(node));
        co_await resolver.resolve("the last", loop.in(10s));
        while (asked < nodes + Resolver::early_in_a_second + 1) {
            co_await loop.wheel().sleep_until(loop.in(1ms));
        }
        CHECK(asked == nodes + Resolver::early_in_a_second + 1);
    });
}

TEST_CASE(
    "with `max_age`, `resolve` waits for a new answer, but not long if the name server hangs") {
    auto shift = 0s;
    std::latch may_end(1);
    std::atomic<int> asked = 0;
    Loop loop([&] { return system_now() + shift; });
    Resolver resolver(loop.context(), loop.wheel(), loop.background(), [&](const auto&) {
        const int number = ++asked;
        if (number == 3) may_end.wait();
        return address(number == 1 ? "10.0.0.1" : "10.0.0.2");
    });
    run(loop, [&]() -> Task<void> {
        const auto fresh = [&](milliseconds max_wait) {
            return resolver.resolve("writer", loop.in(max_wait), Resolver::fresh_for);
        };
        CHECK(co_await fresh(10s) == Addresses{make_address("10.0.0.1")});
        CHECK(co_await fresh(10s) == Addresses{make_address("10.0.0.1")});
        shift += 2s;
        CHECK(co_await fresh(10s) == Addresses{make_address("10.0.0.2")});
        shift += 2s;
        const auto begun = loop.now().mono;
        CHECK(co_await fresh(400ms) == Addresses{make_address("10.0.0.2")});
        CHECK(loop.now().mono - begun >= 100ms);
        CHECK(loop.now().mono - begun < 400ms);
        may_end.count_down();
        CHECK(co_await fresh(10s));
    });
}

TEST_CASE("every client tells the resolver if no connection to an address is possible") {
    for (const std::string client : {"stream", "http", "postgres"}) {
        CAPTURE(client);
        auto shift = 0s;
        Names names({address("127.0.0.2"), address("127.0.0.1")});
        Loop loop([&] { return system_now() + shift; }, {}, names.look_up());
        const Endpoint moved{"moved", deserted_port(loop)};
        const auto connect = [&]() -> Task<void> {
            if (client == "stream") {
                CHECK(!co_await Stream::connect(loop, moved, nullptr, loop.in(10s), "ask"));
            } else if (client == "http") {
                EachClient http(loop);
                CHECK(!co_await http.send({.url = "http://" + to_string(moved) + "/"}));
            } else {
                PostgresConnection postgres(loop);
                CHECK(!co_await postgres.connect({.endpoint = moved}, loop.in(10s)));
            }
        };
        run(loop, [&]() -> Task<void> {
            co_await loop.resolver().resolve(moved.host, loop.in(10s));
            shift += 2s;
            co_await connect();
            while (loop.resolver().known(moved.host) != Addresses{make_address("127.0.0.1")}) {
                co_await loop.wheel().sleep_until(loop.in(1ms));
            }
        });
    }
}

TEST_CASE("a name that does not resolve is unreachable, and is looked up again when next asked") {
    Loop loop;
    Names names({failed("no such name"), address("10.0.0.1")});
    Resolver resolver(loop.context(), loop.wheel(), loop.background(), names.look_up());
    run(loop, [&]() -> Task<void> {
        CHECK((co_await resolver.resolve("zk1", loop.in(10s))).error() ==
              Failure{Reason::unreachable, "look up", "zk1", "no such name"});
        CHECK(co_await resolver.resolve("zk1", loop.in(10s)));
    });
}

TEST_CASE("if the name server does not answer, a name counts as unknown for a minute") {
    auto shift = 0s;
    Loop loop([&] { return system_now() + shift; });
    Names names({timed_out(), timed_out(), failed("no such name")});
    Resolver resolver(loop.context(), loop.wheel(), loop.background(), names.look_up());
    run(loop, [&]() -> Task<void> {
        co_await resolver.resolve("m1", loop.in(10s));
        CHECK(!resolver.was_answered("m1"));
        shift += 60s;
        co_await resolver.resolve("m1", loop.in(10s));
        CHECK(resolver.was_answered("m1"));
        CHECK(!resolver.was_answered("m2"));
        co_await resolver.resolve("m2", loop.in(10s));
        CHECK(resolver.was_answered("m2"));
    });
}

TEST_CASE("a slow look-up does not delay another one, and fails at its deadline") {
    std::latch slow_may_end(1);
    Loop loop;
    Resolver resolver(loop.context(), loop.wheel(), loop.background(),
                      [&](const std::string& name) -> Answer {
                          if (name == "slow") slow_may_end.wait();
                          return address("10.0.0.1");
                      });
    run(loop, [&]() -> Task<void> {
        CHECK_FALSE(resolver.known("slow"));
        CHECK(co_await resolver.resolve("fast", loop.in(10s)));
        const auto late = co_await resolver.resolve("slow", loop.in(5ms));
        CHECK(late.error().reason == Reason::unreachable);
        slow_may_end.count_down();
        CHECK(co_await resolver.resolve("slow", loop.in(10s)));
    });
}

TEST_CASE("a look-up may last longer than the resolver exists") {
    auto may_end = std::make_shared<std::latch>(1);
    {
        Loop loop;
        Resolver resolver(loop.context(), loop.wheel(), loop.background(),
                          [=](const std::string&) -> Answer {
                              may_end->wait();
                              return address("10.0.0.1");
                          });
        resolver.known("slow");
    }
    may_end->count_down();
    SUCCEED("the destructor did not wait, and nothing crashed");
}

TEST_CASE("the destructor waits for work that must finish") {
    std::atomic<bool> finished = false;
    {
        Background background;
        background.run(Background::Ending::must_finish, [&] { finished = true; });
    }
    CHECK(finished);
}

TEST_CASE("all work is done, even if there is more work than threads") {
    std::atomic<int> done = 0;
    constexpr int jobs = Background::max_threads * 3;
    {
        Background background;
        for (int job = 0; job < jobs; ++job) {
            background.run(Background::Ending::must_finish, [&] { ++done; });
        }
    }
    CHECK(done == jobs);
}

}  // namespace test_resolver
