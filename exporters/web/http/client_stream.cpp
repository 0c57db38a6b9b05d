#include "exporters/web/http/client_stream.hpp"

#include <array>
#include <optional>

#include <boost/asio/ssl/context.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/steady_timer.hpp>
#include <poll.h>

#include "net/loop/awaited_error.hpp"

namespace druidwatch::exporters {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;
using Tcp = asio::ip::tcp::socket;

constexpr char tls_handshake = 0x16;  // RFC 8446, 5.1: the type of the first record

void close_socket(Tcp& socket) {
    error_code ignored;
    socket.close(ignored);
}

}  // namespace

struct ClientStream::Impl {
    explicit Impl(Tcp socket) : tcp(std::move(socket)), timer(tcp.get_executor()) {}

    Tcp tcp;
    asio::steady_timer timer;
    std::optional<asio::ssl::stream<Tcp&>> tls{};
};

ClientStream::ClientStream(Tcp socket) : impl_(std::make_shared<Impl>(std::move(socket))) {}
ClientStream::~ClientStream() = default;

void ClientStream::set_limit(milliseconds from_now) {
    impl_->timer.expires_after(from_now);
    // Once the time is over, Asio calls this handler without an error, even if another limit has
    // been set meanwhile. So the handler looks at the limit that counts now.
    impl_->timer.async_wait([weak = std::weak_ptr(impl_)](const error_code&) {
        const auto impl = weak.lock();
        if (impl && impl->timer.expiry() <= Monotonic::clock::now()) close_socket(impl->tcp);
    });
}

void ClientStream::remove_limit() { impl_->timer.expires_at(Monotonic::max()); }

asio::awaitable<bool> ClientStream::begins_tls() {
    char first = 0;
    const auto [error, count] = co_await impl_->tcp.async_receive(
        asio::buffer(&first, 1), Tcp::message_peek, net::with_error);
    co_return !error && first == tls_handshake;
}

asio::awaitable<error_code> ClientStream::start_tls(asio::ssl::context& context) {
    impl_->tls.emplace(impl_->tcp, context);
    error_code error;
    co_await impl_->tls->async_handshake(asio::ssl::stream_base::server, net::to_error(error));
    co_return error;
}

asio::awaitable<ClientStream::Transferred> ClientStream::read_some(std::span<char> space) {
    const auto buffer = asio::buffer(space.data(), space.size());
    error_code error;
    std::size_t count = 0;
    if (impl_->tls) {
        count = co_await impl_->tls->async_read_some(buffer, net::to_error(error));
    } else {
        count = co_await impl_->tcp.async_read_some(buffer, net::to_error(error));
    }
    co_return Transferred(error, count);
}

asio::awaitable<ClientStream::Transferred> ClientStream::write_some(std::string_view bytes) {
    const auto buffer = asio::buffer(bytes.data(), bytes.size());
    error_code error;
    std::size_t count = 0;
    if (impl_->tls) {
        count = co_await impl_->tls->async_write_some(buffer, net::to_error(error));
    } else {
        count = co_await impl_->tcp.async_write_some(buffer, net::to_error(error));
    }
    co_return Transferred(error, count);
}

asio::awaitable<void> ClientStream::finish() {
    set_limit(1s);
    error_code error;
    // Without the TLS close message, the client could not be sure that the answer is complete.
    if (impl_->tls) co_await impl_->tls->async_shutdown(net::to_error(error));
    impl_->tcp.shutdown(Tcp::shutdown_send, error);
    std::array<char, 16 << 10> sink;
    for (int i = 0; i < 16 && !error; ++i) {
        co_await impl_->tcp.async_read_some(asio::buffer(sink), net::to_error(error));
    }
}

bool ClientStream::is_left_by_client() const {
    pollfd asked{.fd = impl_->tcp.native_handle(), .events = POLLRDHUP, .revents = 0};
    return poll(&asked, 1, 0) > 0;
}

void ClientStream::close() { close_socket(impl_->tcp); }

}  // namespace druidwatch::exporters
