#pragma once

#include <functional>

#include <boost/system/error_code.hpp>

#include "net/loop/task.hpp"

namespace druidwatch::net {

/// Lets a coroutine wait until somebody calls `wake`. If no coroutine waits at that moment, the
/// next `wait` returns at once. So `wait` may return because of an old `wake`: check your condition
/// after it. Use it on the loop's thread only.
class Waiter {
  public:
    Waiter() = default;

    /// If a coroutine still waits, its `wait` throws `operation_aborted`.
    ~Waiter();
    Waiter(const Waiter&) = delete;
    Waiter& operator=(const Waiter&) = delete;

    /// At most one coroutine may wait at a time.
    Task<void> wait();

    /// Resumes the waiting coroutine in a later turn of the loop, never during this call.
    void wake();

  private:
    enum class Caller { owner, cancellation_slot };

    void finish(boost::system::error_code error, Caller caller);

    std::move_only_function<void(boost::system::error_code, Caller)> resume_;
    bool woken_ = false;
};

}  // namespace druidwatch::net
