#include "../on_loop.hpp"
#include "net/loop/concurrency_limit.hpp"

namespace test_concurrency_limit {

using namespace druidwatch;
using namespace druidwatch::net;

TEST_CASE("coroutines beyond the limit wait, and enter in the order in which they came") {
    Loop loop;
    std::vector<int> entered;
    run(loop, [&]() -> Task<void> {
        ConcurrencyLimit limit(loop.wheel(), 1);
        auto first = co_await limit.enter(loop.in(1min));
        const auto enter = [&](int who) -> Task<void> {
            const auto turn = co_await limit.enter(loop.in(1min));
            entered.push_back(who);
        };
        const auto second = loop.start(enter(2));
        const auto third = loop.start(enter(3));
        co_await loop.wheel().sleep_until(loop.in(1ms));
        CHECK(entered.empty());
        CHECK(limit.waiting() == 2);
        first.reset();
        co_await loop.wheel().sleep_until(loop.in(1ms));
    });
    CHECK(entered == std::vector{2, 3});
}

TEST_CASE(
    "a coroutine whose deadline has passed gets no turn, and the next one still gets its own") {
    Loop loop;
    run(loop, [&]() -> Task<void> {
        ConcurrencyLimit limit(loop.wheel(), 1);
        auto first = co_await limit.enter(loop.in(1min));
        CHECK_FALSE(co_await limit.enter(loop.in(1ms)));
        first.reset();
        CHECK(co_await limit.enter(loop.in(1min)));
    });
}

TEST_CASE("if a task is cancelled when it gets its turn, the next one gets that turn") {
    Loop loop;
    run(loop, [&]() -> Task<void> {
        ConcurrencyLimit limit(loop.wheel(), 1);
        auto first = co_await limit.enter(loop.in(1min));
        const auto enter = [&]() -> Task<void> { co_await limit.enter(loop.in(1min)); };
        auto second = loop.start(enter());
        co_await loop.wheel().sleep_until(loop.in(1ms));
        first.reset();
        second.cancel();
        CHECK(co_await limit.enter(loop.in(1min)));
    });
}

}  // namespace test_concurrency_limit
