#include "net/loop/waiter.hpp"

#include <utility>

#include <boost/asio/associated_cancellation_slot.hpp>
#include <boost/asio/associated_executor.hpp>
#include <boost/asio/async_result.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

namespace druidwatch::net {
namespace asio = boost::asio;
using boost::system::error_code;

Waiter::~Waiter() { finish(asio::error::operation_aborted, Caller::owner); }

Task<void> Waiter::wait() {
    if (std::exchange(woken_, false)) co_return;
    auto begin = [this](auto handler) {
        auto slot = asio::get_associated_cancellation_slot(handler);
        if (slot.is_connected()) {
            slot.assign([this](asio::cancellation_type) {
                finish(asio::error::operation_aborted, Caller::cancellation_slot);
            });
        }
        resume_ = [handler = std::move(handler)](error_code error, Caller caller) mutable {
            // The slot refers to this Waiter, so it is cleared. But if the slot itself calls, that
            // would destroy the function that runs now.
            auto its_slot = asio::get_associated_cancellation_slot(handler);
            if (its_slot.is_connected() && caller == Caller::owner) its_slot.clear();
            const auto executor = asio::get_associated_executor(handler);
            asio::post(executor, [handler = std::move(handler), error]() mutable {
                std::move(handler)(error);
            });
        };
    };
    co_await asio::async_initiate<const asio::use_awaitable_t<>&, void(error_code)>(
        begin, asio::use_awaitable);
}

void Waiter::wake() {
    if (resume_) {
        finish({}, Caller::owner);
    } else {
        woken_ = true;
    }
}

void Waiter::finish(error_code error, Caller caller) {
    if (auto resume = std::exchange(resume_, nullptr)) resume(error, caller);
}

}  // namespace druidwatch::net
