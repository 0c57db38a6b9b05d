#include "exporters/server.hpp"

#include <algorithm>
#include <atomic>
#include <list>
#include <stdexcept>
#include <thread>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <fmt/format.h>
#include <sys/socket.h>

#include "base/url.hpp"
#include "exporters/prometheus/text_cache.hpp"
#include "exporters/web/history_lookup.hpp"
#include "exporters/web/http/admin_socket.hpp"
#include "exporters/web/http/connection.hpp"
#include "exporters/web/recording_lookup.hpp"
#include "exporters/web/reload_requests.hpp"
#include "net/loop/awaited_error.hpp"
#include "os/descriptors.hpp"

namespace druidwatch::exporters {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;

std::string prefix_of(const WebSettings& settings) {
    return normal_prefix(settings.route_prefix ? *settings.route_prefix
                                               : path_of_url(settings.external_url));
}

[[noreturn]] void cannot_listen(std::string_view address, std::string_view why) {
    throw std::runtime_error(fmt::format(
        "cannot listen on {}: {} Choose another address with --web.listen-address=HOST:PORT.",
        address, why));
}

[[noreturn]] void cannot_listen(std::string_view address, const boost::system::error_code& error) {
    const bool is_taken = error == asio::error::address_in_use;
    cannot_listen(address, error.message() + (is_taken ? ". Is another druidwatch running?" : "."));
}

tcp::endpoint resolve(asio::io_context& io, const Endpoint& address, std::string_view written) {
    if (address.host.empty()) return {tcp::v6(), address.port};
    boost::system::error_code error;
    const auto found = tcp::resolver(io).resolve(address.host, std::to_string(address.port),
                                                 tcp::resolver::numeric_service, error);
    if (error || found.empty()) cannot_listen(written, error);
    return *found.begin();
}

tcp::acceptor listen(asio::io_context& io, const Endpoint& address) {
    const auto written = to_string(address);
    auto endpoint = resolve(io, address, written);
    tcp::acceptor acceptor(io);
    boost::system::error_code error;
    acceptor.open(endpoint.protocol(), error);
    if (error && address.host.empty()) {
        // On a host without IPv6, 0.0.0.0 stands for every address.
        endpoint = {tcp::v4(), address.port};
        acceptor.open(endpoint.protocol(), error);
    }
    if (error) cannot_listen(written, error);
    acceptor.set_option(tcp::acceptor::reuse_address(true), error);
    if (address.host.empty()) acceptor.set_option(asio::ip::v6_only(false), error);
    if (acceptor.bind(endpoint, error); error) cannot_listen(written, error);
    if (acceptor.listen(tcp::acceptor::max_listen_connections, error); error) {
        cannot_listen(written, error);
    }
    return acceptor;
}

tcp::acceptor take_over(asio::io_context& io, int socket) {
    int family = AF_UNSPEC;
    socklen_t size = sizeof family;
    getsockopt(socket, SOL_SOCKET, SO_DOMAIN, &family, &size);
    boost::system::error_code error;
    tcp::acceptor acceptor(io);
    acceptor.assign(family == AF_INET ? tcp::v4() : tcp::v6(), socket, error);
    if (error || (family != AF_INET && family != AF_INET6)) {
        throw std::runtime_error(
            "a socket of systemd is not one of TCP: see ListenStream= of its unit");
    }
    return acceptor;
}

}  // namespace

class WebServer::Impl {
  public:
    Impl(WebSettings settings, watch::SnapshotBoard& board, Clock clock)
        : settings_(std::move(settings)),
          prefix_(prefix_of(settings_)),
          board_(board),
          clock_(std::move(clock)),
          documents_(settings_.links, settings_.events),
          changes_(settings_.links, settings_.events, EventForm::changes),
          service_{.limits = settings_.limits,
                   .context = [this] { return context(); },
                   .documents = EventHub(settings_.limits.backlog_bytes,
                                         [this] { return joined(documents_); }),
                   .changes = EventHub(settings_.limits.backlog_bytes,
                                       [this] { return joined(changes_); }),
                   .access = AccessFile(settings_.config_file, [this](std::string_view error) {
                       settings_.log.warn("web configuration stays as it was",
                                          {{"error", std::string(error)}});
                   })} {
        // The probes need descriptors, too.
        service_.limits.connections =
            std::min(service_.limits.connections, os::descriptor_limit() / 2);
    }

    ~Impl() { stop(); }

    void start() {
        for (const int socket : settings_.sockets) acceptors_.push_back(take_over(io_, socket));
        if (settings_.sockets.empty()) {
            for (const auto& address : settings_.listen_addresses) {
                acceptors_.push_back(listen(io_, address));
            }
        }
        for (auto& acceptor : acceptors_) {
            asio::co_spawn(io_, accept_from(acceptor), asio::detached);
            if (settings_.windows) open_admin_socket(acceptor.local_endpoint());
        }
        asio::co_spawn(io_, feed_streams(), asio::detached);
        thread_ = std::thread([this] {
            io_.run();
            service_.connections.close_all();
        });
    }

    void stop() {
        io_.stop();
        if (thread_.joinable()) thread_.join();
        // These must stop before the loop that they answer to.
        if (settings_.history) settings_.history->stop();
        if (settings_.recording) settings_.recording->stop();
        service_.passwords.stop();
        acceptors_.clear();
        admin_acceptors_.clear();
    }

    /// Called from the agent's thread.
    void changed() {
        if (!is_streaming_ || change_posted_.exchange(true)) return;
        asio::post(io_, [this] {
            change_posted_ = false;
            documents_.changed();
            changes_.changed();
            next_event_.cancel();
        });
    }

    std::vector<Endpoint> listening() const {
        std::vector<Endpoint> endpoints;
        for (const auto& acceptor : acceptors_) {
            const auto local = acceptor.local_endpoint();
            endpoints.push_back({local.address().to_string(), local.port()});
        }
        return endpoints;
    }

  private:
    Context context() const {
        return {.snapshot = board_.latest(),
                .now = clock_(),
                .route_prefix = prefix_,
                .links = settings_.links,
                .probes = settings_.probes.get(),
                .history = settings_.history.get(),
                .recording = settings_.recording.get(),
                .reload = settings_.reload.get(),
                .adviser = settings_.adviser.get(),
                .metrics_cache = &metrics_cache_,
                .windows = settings_.windows.get()};
    }

    /// Watching matters more than this socket, so the agent also starts without it.
    void open_admin_socket(const tcp::endpoint& port) {
        try {
            auto& acceptor = admin_acceptors_.emplace_back(io_, admin_socket_of(port));
            asio::co_spawn(io_, serve_administrators(acceptor, service_.context), asio::detached);
        } catch (const boost::system::system_error& error) {
            settings_.log.warn(
                "the agent can't open its Unix socket: `druidwatch maintenance` needs a login",
                {{"error", error.code().message()}});
        }
    }

    EventHub::Event joined(const EventFeed& feed) {
        is_streaming_ = true;  // before it reads the snapshot, so that it misses no change
        next_event_.cancel();
        const auto snapshot = board_.latest();
        return snapshot ? feed.greeting(*snapshot) : nullptr;
    }

    asio::awaitable<void> accept_from(tcp::acceptor& acceptor) {
        asio::steady_timer pause(io_);
        for (;;) {
            auto [error, socket] = co_await acceptor.async_accept(net::with_error);
            if (error == asio::error::operation_aborted) co_return;
            const bool lacks_descriptors =
                error || !os::may_use(socket.native_handle(), os::DescriptorUse::page);
            if (lacks_descriptors || service_.connections.size() >= service_.limits.connections) {
                service_.connections.close_longest_idle();
            }
            if (!error) asio::co_spawn(io_, serve(std::move(socket), service_), asio::detached);
            if (!lacks_descriptors) continue;
            // The connection that was just closed will free a descriptor in a moment.
            pause.expires_after(error ? 50ms : 1ms);
            co_await pause.async_wait(net::with_error);
        }
    }

    /// Writes events only while a client listens.
    asio::awaitable<void> feed_streams() {
        for (;;) {
            next_event_.expires_at(send_events());
            co_await next_event_.async_wait(net::with_error);
        }
    }

    /// Sends the events that are due. Returns when the next one is due.
    asio::steady_timer::time_point send_events() {
        auto next = asio::steady_timer::time_point::max();
        is_streaming_ = !service_.documents.empty() || !service_.changes.empty();
        if (!is_streaming_) return next;
        const auto snapshot = board_.latest();
        if (!snapshot) return next;
        const auto now = clock_().mono;
        for (const auto& [feed, hub] : {std::pair(&documents_, &service_.documents),
                                        std::pair(&changes_, &service_.changes)}) {
            if (hub->empty()) continue;
            if (const auto event = feed->next(*snapshot, now)) hub->send(event);
            next = std::min(next, std::chrono::steady_clock::now() + (feed->due() - now));
        }
        return next;
    }

    WebSettings settings_;
    mutable MetricsCache metrics_cache_;
    std::string prefix_;
    watch::SnapshotBoard& board_;
    Clock clock_;
    EventFeed documents_;
    EventFeed changes_;
    // Declared before io_, because connections live in its handlers and leave the list when it
    // ends.
    Service service_;
    std::atomic<bool> change_posted_ = false;
    std::atomic<bool> is_streaming_ = false;  ///< whether a client may be waiting for events
    asio::io_context io_{1};
    asio::steady_timer next_event_{io_};
    std::vector<tcp::acceptor> acceptors_;
    std::list<AdminAcceptor> admin_acceptors_;
    std::thread thread_;
};

WebServer::WebServer(WebSettings settings, watch::SnapshotBoard& board, Clock clock)
    : impl_(std::make_shared<Impl>(std::move(settings), board, std::move(clock))) {
    // The board keeps its listeners for ever and may outlive this server.
    board.on_change([weak = std::weak_ptr(impl_)] {
        if (const auto impl = weak.lock()) impl->changed();
    });
}

WebServer::~WebServer() { stop(); }

void WebServer::start() { impl_->start(); }

void WebServer::stop() { impl_->stop(); }

std::vector<Endpoint> WebServer::listening() const { return impl_->listening(); }

}  // namespace druidwatch::exporters
