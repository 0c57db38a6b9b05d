#pragma once

#include <memory>
#include <optional>

#include "net/loop/loop.hpp"
#include "net/loop/waiter.hpp"

namespace druidwatch::net {

/// Runs `work` on a helper thread, and waits for its result. Returns nullopt at the deadline. The
/// work may go on after that, so it must own what it uses.
template <class Work, class T = std::invoke_result_t<Work>>
Task<std::optional<T>> run_off_loop(Loop& loop, Monotonic deadline, Work work) {
    struct Call {
        Waiter ended;
        std::optional<T> result;
    };
    const auto call = std::make_shared<Call>();
    loop.background().run(Background::Ending::must_finish,
                          [&loop, weak = std::weak_ptr(call), work = std::move(work)]() mutable {
                              loop.post([weak, result = work()]() mutable {
                                  const auto waiting = weak.lock();
                                  if (!waiting) return;
                                  waiting->result = std::move(result);
                                  waiting->ended.wake();
                              });
                          });
    const Timer timer(loop.wheel(), deadline, [&call] { call->ended.wake(); });
    co_await call->ended.wait();
    co_return std::move(call->result);
}

}  // namespace druidwatch::net
