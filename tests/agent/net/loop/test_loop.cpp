#include <stdexcept>
#include <thread>

#include "../on_loop.hpp"

namespace test_loop {

using namespace druidwatch;
using namespace druidwatch::net;

namespace {

/// Sets `gone` when the coroutine that has this object ends.
struct Witness {
    bool& gone;
    explicit Witness(bool& its_gone) : gone(its_gone) {}
    ~Witness() { gone = true; }
};

Task<void> wait_for_cancel(Loop& loop, bool& gone) {
    const Witness witness(gone);
    co_await loop.wheel().sleep_until(Monotonic::max());
}

}  // namespace

TEST_CASE("an exception that leaves a task ends only this task") {
    Loop loop;
    run(loop, [&]() -> Task<void> {
        const auto fails = []() -> Task<void> {
            throw std::runtime_error("a defect");
            co_return;
        };
        const auto handle = loop.start(fails());
        co_await loop.wheel().sleep_until(loop.now().mono + 1ms);
        CHECK_FALSE(handle.running());
    });
}

TEST_CASE("a waiting task ends when its handle is cancelled or destroyed") {
    Loop loop;
    bool first_gone = false;
    bool second_gone = false;
    run(loop, [&]() -> Task<void> {
        auto first = loop.start(wait_for_cancel(loop, first_gone));
        {
            const auto second = loop.start(wait_for_cancel(loop, second_gone));
            co_await loop.wheel().sleep_until(loop.in(1ms));
            CHECK(second.running());
        }
        first.cancel();
        co_await loop.wheel().sleep_until(loop.in(1ms));
        CHECK(first_gone);
        CHECK(second_gone);
    });
}

TEST_CASE("a waiting task ends when its handle gets another task") {
    Loop loop;
    bool first_gone = false;
    bool second_gone = false;
    run(loop, [&]() -> Task<void> {
        auto handle = loop.start(wait_for_cancel(loop, first_gone));
        handle = loop.start(wait_for_cancel(loop, second_gone));
        co_await loop.wheel().sleep_until(loop.in(1ms));
        CHECK(first_gone);
        CHECK_FALSE(second_gone);
    });
    CHECK(second_gone);
}

TEST_CASE("a task that waits for the network ends when cancelled") {
    Loop loop;
    bool gone = false;
    run(loop, [&]() -> Task<void> {
        boost::asio::ip::tcp::acceptor acceptor(loop.context(),
                                                {boost::asio::ip::address_v4::loopback(), 0});
        const auto accepts = [&]() -> Task<void> {
            const Witness witness(gone);
            co_await acceptor.async_accept(boost::asio::use_awaitable);
        };
        auto handle = loop.start(accepts());
        co_await loop.wheel().sleep_until(loop.in(1ms));
        handle.cancel();
        co_await loop.wheel().sleep_until(loop.in(1ms));
        CHECK(gone);
    });
}

TEST_CASE("`stop` ends every task before `run` returns") {
    Loop loop;
    bool gone = false;
    loop.spawn(wait_for_cancel(loop, gone));
    loop.post([&] { loop.stop(); });
    loop.run();
    CHECK(gone);
}

TEST_CASE("a loop that never ran ends its tasks when destroyed") {
    bool gone = false;
    {
        Loop loop;
        loop.spawn(wait_for_cancel(loop, gone));
    }
    CHECK(gone);
}

TEST_CASE("work posted from another thread runs on the loop") {
    Loop loop;
    std::thread::id ran_on;
    std::thread other([&] {
        loop.post([&] {
            ran_on = std::this_thread::get_id();
            loop.stop();
        });
    });
    loop.run();
    other.join();
    CHECK(ran_on == std::this_thread::get_id());
}

TEST_CASE("a task that begins while the loop ends is cancelled, too") {
    Loop loop;
    bool has_begun = false;
    const auto late = [&]() -> Task<void> {
        has_begun = true;
        co_await loop.wheel().sleep_until(loop.in(1h));
    };
    const auto first = [&]() -> Task<void> {
        loop.stop();
        loop.post([&] { loop.spawn(late()); });
        co_await loop.wheel().sleep_until(loop.in(1h));
    };
    loop.spawn(first());
    loop.run();
    CHECK(has_begun);
}

}  // namespace test_loop
