#include "os/service_manager.hpp"

#include <cstdint>

#include <boost/asio/ip/tcp.hpp>
#include <fmt/format.h>
#include <sys/socket.h>
#include <systemd/sd-daemon.h>

namespace druidwatch::os {
namespace {

std::optional<milliseconds> read_timeout() {
    std::uint64_t microseconds = 0;
    if (sd_watchdog_enabled(0, &microseconds) <= 0) return {};
    return std::chrono::ceil<milliseconds>(std::chrono::microseconds(microseconds));
}

}  // namespace

std::vector<int> sockets_of_systemd() {
    std::vector<int> sockets;
    const int count = sd_listen_fds(1);
    for (int i = 0; i < count; ++i) sockets.push_back(SD_LISTEN_FDS_START + i);
    return sockets;
}

std::vector<Endpoint> addresses_of(const std::vector<int>& sockets) {
    std::vector<Endpoint> addresses;
    for (const int socket : sockets) {
        boost::asio::ip::tcp::endpoint at;
        auto size = static_cast<socklen_t>(at.capacity());
        const bool is_tcp = getsockname(socket, at.data(), &size) == 0 &&
                            (at.data()->sa_family == AF_INET || at.data()->sa_family == AF_INET6);
        if (is_tcp) addresses.push_back({at.address().to_string(), at.port()});
    }
    return addresses;
}

ServiceManager::ServiceManager() : max_wait_(read_timeout()) {
    if (!std::getenv("NOTIFY_SOCKET")) return;
    // Ignores errors: if systemd hears nothing, it acts by itself.
    messages_ = std::make_unique<OutputQueue>(
        [](const std::string& state, std::size_t) { sd_notify(0, state.c_str()); });
}

void ServiceManager::tell(std::string state) const {
    if (messages_) messages_->push(std::move(state));
}

void ServiceManager::ready(const std::string& status) const { tell("READY=1\nSTATUS=" + status); }

void ServiceManager::reloading() const {
    // Type=notify-reload, which newer versions of systemd have, also needs the time.
    const auto now = std::chrono::steady_clock::now().time_since_epoch();
    tell(fmt::format("RELOADING=1\nMONOTONIC_USEC={}",
                     std::chrono::floor<std::chrono::microseconds>(now).count()));
}

void ServiceManager::stopping() const { tell("STOPPING=1"); }

void ServiceManager::alive() const { tell("WATCHDOG=1"); }

}  // namespace druidwatch::os
