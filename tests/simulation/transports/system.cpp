#include <ifaddrs.h>

#include "net/loop/background.hpp"
#include "net/loop/system_timer.hpp"
#include "simulation/transports/network.hpp"

namespace druidwatch::net {

struct SystemTimer::Impl {
    simulation::Network& network = *simulation::Network::current;
};

SystemTimer::SystemTimer(boost::asio::io_context&) : impl_(std::make_unique<Impl>()) {}

SystemTimer::~SystemTimer() = default;

void SystemTimer::set(Monotonic::duration pause, std::function<void()> on_due) {
    impl_->network.set_timer(impl_->network.now().mono + pause, std::move(on_due));
}

Background::Background() = default;

Background::~Background() = default;

/// With a thread, the same seed could give another story.
void Background::run(Ending, std::move_only_function<void()> work) { work(); }

bool Background::start_thread() { return true; }

}  // namespace druidwatch::net

/// The addresses of the real machine must not change a story.
extern "C" int getifaddrs(struct ifaddrs** found) {
    *found = nullptr;
    return 0;
}
