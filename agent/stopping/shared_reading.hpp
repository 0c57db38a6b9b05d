#pragma once

#include "net/loop/concurrency_limit.hpp"
#include "net/loop/loop.hpp"

namespace druidwatch::stopping {

/// Two readings of the same kind begin at least this far apart.
inline constexpr milliseconds readings_apart = 10s;

/// Reads something for all callers that wait for it, at most once in `readings_apart`. So more
/// callers cause no more requests.
///
/// A caller never gets a reading that began before its call: it may just have stopped another node.
/// A reading ends when its last caller has left. This object must outlive the loop's tasks.
template <class T>
class SharedReading {
  public:
    SharedReading(net::Loop& loop, std::function<net::Task<T>()> read)
        : loop_(loop), read_(std::move(read)), one_at_a_time_(loop.wheel(), 1) {}

    /// Returns nullopt at the deadline.
    net::Task<std::optional<T>> next(Monotonic deadline) {
        auto reading = planned_.lock();
        if (!reading) {
            planned_ = reading = std::make_shared<Reading>();
            reading->task = loop_.start(run(reading));
        }
        const auto ended = std::make_shared<net::Wakeup>(loop_.wheel());
        reading->callers.push_back(ended);
        if (!reading->result) co_await ended->wait_until(deadline);
        co_return reading->result;
    }

  private:
    /// Only the callers own it.
    struct Reading {
        std::optional<T> result;
        std::vector<std::weak_ptr<net::Wakeup>> callers;
        net::TaskHandle task;
    };

    net::Task<void> run(std::weak_ptr<Reading> wanted) {
        const auto turn = co_await one_at_a_time_.enter(Monotonic::max());
        if (loop_.now().mono < not_before_) co_await loop_.wheel().sleep_until(not_before_);
        if (wanted.expired()) co_return;
        planned_.reset();
        not_before_ = loop_.in(readings_apart);
        auto result = co_await read_();
        const auto reading = wanted.lock();
        if (!reading) co_return;
        reading->task.detach();
        reading->result = std::move(result);
        for (const auto& caller : reading->callers) {
            if (const auto waiting = caller.lock()) waiting->wake();
        }
    }

    net::Loop& loop_;
    std::function<net::Task<T>()> read_;
    net::ConcurrencyLimit one_at_a_time_;
    std::weak_ptr<Reading> planned_;  ///< the reading that has not begun yet
    Monotonic not_before_{};
};

}  // namespace druidwatch::stopping
