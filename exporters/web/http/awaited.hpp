#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>

#include "base/time.hpp"
#include "net/loop/awaited_error.hpp"

namespace druidwatch::exporters {

/// Waits for a result of another thread, without blocking the server's thread. `begin` gets a
/// function and must let it be called once with the result, from any thread, while the server's
/// loop exists. `each_second` is called while it waits.
template <class T>
boost::asio::awaitable<T> awaited(
    std::function<void(std::function<void(T)>)> begin, std::function<void()> each_second = [] {}) {
    struct Answer {
        boost::asio::steady_timer wake;
        std::optional<T> result{};
    };
    const auto executor = co_await boost::asio::this_coro::executor;
    const auto answer = std::make_shared<Answer>(boost::asio::steady_timer(executor));
    // A weak pointer, because the request and its timer may be gone before the result comes.
    begin([executor, weak = std::weak_ptr(answer)](T result) {
        boost::asio::post(executor, [weak, result = std::move(result)]() mutable {
            const auto waiting = weak.lock();
            if (!waiting) return;
            waiting->result = std::move(result);
            waiting->wake.cancel();
        });
    });
    while (!answer->result) {
        answer->wake.expires_after(1s);
        co_await answer->wake.async_wait(net::with_error);
        if (!answer->result) each_second();
    }
    co_return *std::move(answer->result);
}

}  // namespace druidwatch::exporters
