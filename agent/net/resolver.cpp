#include "net/resolver.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <mutex>
#include <utility>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <ifaddrs.h>
#include <netdb.h>
#include <sys/socket.h>

#include "base/endpoint.hpp"
#include "net/loop/background.hpp"
#include "net/loop/timer_wheel.hpp"
#include "net/loop/waiter.hpp"

namespace druidwatch::net {
namespace asio = boost::asio;

std::expected<Addresses, Resolver::NoAddress> Resolver::look_up_by_system(const std::string& name) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    hints.ai_flags = AI_ADDRCONFIG;
    addrinfo* found = nullptr;
    errno = 0;
    const int error = getaddrinfo(name.c_str(), nullptr, &hints, &found);
    // If glibc can't open its files, it may say that the name does not exist.
    if (error != 0 && (error == EAI_MEMORY || errno == EMFILE || errno == ENFILE))
        return std::unexpected(NoAddress{std::strerror(errno), true, Reason::local});
    if (error == EAI_SYSTEM) return std::unexpected(NoAddress{std::strerror(errno), true});
    if (error != 0) return std::unexpected(NoAddress{gai_strerror(error), error == EAI_AGAIN});
    const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> owned(found, &freeaddrinfo);

    Addresses addresses;
    for (const auto* entry = found; entry != nullptr; entry = entry->ai_next) {
        asio::ip::tcp::endpoint endpoint;
        if (entry->ai_addrlen > endpoint.capacity()) continue;
        std::memcpy(endpoint.data(), entry->ai_addr, entry->ai_addrlen);
        const auto address = endpoint.address();
        if (std::ranges::find(addresses, address) == addresses.end()) addresses.push_back(address);
    }
    if (addresses.empty()) return std::unexpected(NoAddress{"no address"});
    return addresses;
}

std::optional<Addresses> addresses_without_look_up(const std::string& host) {
    if (host == "localhost") {
        return Addresses{asio::ip::address_v4::loopback(), asio::ip::address_v6::loopback()};
    }
    boost::system::error_code error;
    const auto address = host.contains(':')
                             ? asio::ip::address(asio::ip::make_address_v6(host, error))
                             : asio::ip::make_address_v4(host, error);
    if (error) return {};
    return Addresses{address};
}

Addresses of_one_family(const Addresses& all) {
    Addresses some;
    std::ranges::copy_if(all, std::back_inserter(some), &asio::ip::address::is_v4);
    return some.empty() ? all : some;
}

Addresses own_addresses() {
    ifaddrs* found = nullptr;
    if (getifaddrs(&found) != 0) return {};
    const std::unique_ptr<ifaddrs, decltype(&freeifaddrs)> owned(found, &freeifaddrs);
    Addresses addresses;
    for (const auto* entry = found; entry != nullptr; entry = entry->ifa_next) {
        if (entry->ifa_addr == nullptr) continue;
        const auto family = entry->ifa_addr->sa_family;
        if (family != AF_INET && family != AF_INET6) continue;
        asio::ip::tcp::endpoint endpoint;
        std::memcpy(endpoint.data(), entry->ifa_addr,
                    family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6));
        addresses.push_back(endpoint.address());
    }
    return addresses;
}

struct Resolver::Name {
    std::optional<Addresses> addresses;
    std::optional<NoAddress> error;  ///< of the last look-up
    Monotonic first_asked{};
    Monotonic answered{};
    bool in_flight = false;
    bool is_doubtful = false;  ///< the last look-up failed, or nobody accepts a connection there
    bool was_answered = false;
    std::vector<Waiter*> waiting;
};

// Where helper threads leave their answers. Its pointers become null when the resolver is
// destroyed, which can be before a look-up has ended.
struct Resolver::Mailbox {
    std::mutex mutex;
    asio::io_context* context;
    Resolver* resolver;
};

Resolver::Resolver(asio::io_context& context, TimerWheel& wheel, Background& background,
                   LookUp look_up)
    : wheel_(wheel),
      background_(background),
      look_up_(std::move(look_up)),
      mailbox_(std::make_shared<Mailbox>()) {
    mailbox_->context = &context;
    mailbox_->resolver = this;
}

Resolver::~Resolver() {
    const std::lock_guard lock(mailbox_->mutex);
    mailbox_->context = nullptr;
    mailbox_->resolver = nullptr;
}

std::optional<Addresses> Resolver::known(const std::string& host, milliseconds max_age) {
    if (auto plain = addresses_without_look_up(host)) return plain;
    return renewed(host, max_age)->addresses;
}

std::optional<Addresses> Resolver::last_known(const std::string& host) const {
    if (auto plain = addresses_without_look_up(host)) return plain;
    const auto name = names_.find(host);
    return name == names_.end() ? std::nullopt : name->second->addresses;
}

std::optional<Resolver::NoAddress> Resolver::last_error(const std::string& host) const {
    const auto name = names_.find(host);
    return name == names_.end() ? std::nullopt : name->second->error;
}

bool Resolver::was_answered(const std::string& host) const {
    const auto name = names_.find(host);
    return addresses_without_look_up(host) || (name != names_.end() && name->second->was_answered);
}

Task<Result<Addresses>> Resolver::resolve(std::string host, Monotonic deadline,
                                          milliseconds max_age) {
    if (auto plain = addresses_without_look_up(host)) co_return std::move(*plain);
    if (host.ends_with(pod_without_address))
        co_return std::unexpected(
            Failure{Reason::unreachable, "look up", host, "the pod has no address"});
    const auto name = renewed(host, max_age);
    const bool waits_for_newer = name->in_flight && max_age < renew_after;
    if (!name->addresses || waits_for_newer) {
        const auto now = wheel_.now().mono;
        const auto until = name->addresses ? now + (deadline - now) / 4 : deadline;
        Waiter answered;
        name->waiting.push_back(&answered);
        struct Leave {
            Name& name;
            Waiter& waiter;
            ~Leave() { std::erase(name.waiting, &waiter); }
        } const leave{*name, answered};
        const Timer timer(wheel_, until, [&answered] { answered.wake(); });
        co_await answered.wait();
    }
    if (!name->addresses) {
        auto error = name->error.value_or(NoAddress{"no answer from the resolver"});
        co_return std::unexpected(Failure{error.reason, "look up", host, std::move(error.text)});
    }
    co_return *name->addresses;
}

void Resolver::connection_failed(const std::string& host) {
    const auto name = names_.find(host);
    if (name == names_.end() || !name->second->addresses) return;
    name->second->is_doubtful = true;
    renewed(host);
}

bool Resolver::is_due(const Name& name, milliseconds max_age) {
    const auto now = wheel_.now().mono;
    if (!name.addresses || now - name.answered >= max_age) return true;
    if (!name.is_doubtful || now - name.answered < fresh_for) return false;
    if (now - second_began_ >= 1s) {
        second_began_ = now;
        early_in_this_second_ = 0;
    }
    return early_in_this_second_++ < early_in_a_second;
}

/// The probes renew their names often, so the oldest answers are of names that nobody uses.
void Resolver::forget_idle_names() {
    std::vector<Monotonic> times;
    times.reserve(names_.size());
    for (const auto& [host, name] : names_) times.push_back(name->answered);
    const auto middle = times.begin() + std::ssize(times) / 2;
    std::ranges::nth_element(times, middle);
    std::erase_if(names_, [&](const auto& one) {
        return !one.second->in_flight && one.second->answered <= *middle;
    });
}

std::shared_ptr<Resolver::Name> Resolver::renewed(const std::string& host, milliseconds max_age) {
    if (names_.size() >= most_names) forget_idle_names();
    auto& name = names_[host];
    if (!name) name = std::make_shared<Name>(Name{.first_asked = wheel_.now().mono});
    if (name->in_flight || !is_due(*name, max_age)) return name;

    name->in_flight = true;
    background_.run(Background::Ending::may_be_abandoned,
                    [look_up = look_up_, host, mailbox = mailbox_] {
                        auto answer = look_up(host);
                        const std::lock_guard lock(mailbox->mutex);
                        if (mailbox->context == nullptr) return;
                        asio::post(*mailbox->context, [mailbox, host, answer = std::move(answer)] {
                            if (mailbox->resolver) mailbox->resolver->answered(host, answer);
                        });
                    });
    return name;
}

void Resolver::answered(const std::string& host, std::expected<Addresses, NoAddress> answer) {
    auto& name = *names_.at(host);
    name.in_flight = false;
    name.answered = wheel_.now().mono;
    name.is_doubtful = !answer;
    if (answer) {
        name.was_answered = true;
        name.addresses = std::move(*answer);
        name.error.reset();
    } else {
        const bool is_over = name.answered >= name.first_asked + max_wait;
        name.was_answered = name.was_answered || !answer.error().is_temporary || is_over;
        name.error = std::move(answer.error());
    }
    for (auto* waiter : name.waiting) waiter->wake();
}

}  // namespace druidwatch::net
