#include "net/loop/system_timer.hpp"

#include <boost/asio/steady_timer.hpp>

namespace druidwatch::net {

struct SystemTimer::Impl {
    boost::asio::steady_timer timer;
};

SystemTimer::SystemTimer(boost::asio::io_context& context)
    : impl_(std::make_unique<Impl>(boost::asio::steady_timer(context))) {}

SystemTimer::~SystemTimer() = default;

void SystemTimer::set(Monotonic::duration pause, std::function<void()> on_due) {
    impl_->timer.expires_after(pause);
    impl_->timer.async_wait([on_due = std::move(on_due)](const boost::system::error_code& error) {
        if (!error) on_due();
    });
}

}  // namespace druidwatch::net
