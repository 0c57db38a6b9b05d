#include "net/stream.hpp"

#include <optional>
#include <utility>
#include <vector>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/context.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/write.hpp>
#include <boost/system/system_error.hpp>

#include "net/first_address.hpp"
#include "net/loop/awaited_error.hpp"
#include "net/loop/loop.hpp"
#include "net/reason_of.hpp"
#include "net/tls/tls_client.hpp"

namespace druidwatch::net {
namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

struct Stream::Impl {
    // The time limit of one call. When the time is over, it cancels whatever the socket is doing.
    // Calls with the same deadline are measured from the beginning of the first of them.
    class Limit {
      public:
        Limit(Impl& stream, Monotonic deadline)
            : stream_(stream), begun_(stream.begin_of(deadline)), deadline_(deadline) {
            if (deadline != no_deadline) expire_at(deadline);
        }
        Limit(const Limit&) = delete;
        Limit& operator=(const Limit&) = delete;

        bool passed() const { return passed_; }
        std::string description() const { return timeout_text(deadline_ - begun_); }

      private:
        void expire_at(Monotonic when) {
            timer_.emplace(stream_.loop.wheel(), when, [this] {
                passed_ = true;
                error_code ignored;
                stream_.socket.cancel(ignored);
                // A call may read or write several times. If one of these has just ended, there was
                // nothing to cancel, so the next one must be cancelled, too.
                expire_at(stream_.loop.in(TimerWheel::slot));
            });
        }

        Impl& stream_;
        Monotonic begun_;
        Monotonic deadline_;
        bool passed_ = false;
        std::optional<Timer> timer_;
    };

    struct Tls {
        Tls(tcp::socket& socket, TlsContext its_context, TlsFiles its_files, std::string its_host)
            : host(std::move(its_host)),
              files(std::move(its_files)),
              context(std::move(its_context)),
              stream(socket, *context) {}

        std::string host;
        TlsFiles files;
        TlsContext context;
        asio::ssl::stream<tcp::socket&> stream;
    };

    Impl(Loop& its_loop, std::string its_target, std::string what)
        : loop(its_loop),
          target(std::move(its_target)),
          attempted(std::move(what)),
          socket(loop.context()) {}

    Failure failure(Reason reason, std::string answer) const {
        return {reason, attempted, target, std::move(answer)};
    }

    // Throws if the task was cancelled, because that says nothing about the server.
    Failure failure(const error_code& error, const Limit* limit) {
        if (limit && limit->passed()) return failure(Reason::timed_out, limit->description());
        if (error == asio::error::operation_aborted) {
            if (closed) return failure(Reason::closed, "the agent closed the connection");
            throw boost::system::system_error(error);
        }
        const auto reason = reason_of(error);
        if (reason == Reason::tls && tls) {
            const auto* handle = tls->stream.native_handle();
            const auto verified = SSL_get_verify_result(handle);
            const auto cause =
                failure_of_tls(verified, error, tls->files, tls->host, name_of_server(handle));
            auto failed = failure(reason_of_verification(verified, tls->files), cause.answer);
            failed.lack = cause.lack;
            return failed;
        }
        return failure(reason, error == asio::error::eof ? "connection closed" : error.message());
    }

    Monotonic begin_of(Monotonic until) {
        if (until != last_deadline) begun = loop.now().mono;
        last_deadline = until;
        return begun;
    }

    Task<Result<void>> connect_tcp(Endpoint endpoint, Monotonic deadline, os::DescriptorUse use);
    Task<Result<void>> shake_hands(TlsFiles its_files, Endpoint server, Monotonic deadline);
    Task<std::pair<error_code, std::size_t>> read(std::span<char> space);
    void receive(std::shared_ptr<Receiver> receiver, bool expects_more = false);

    Loop& loop;
    std::string target;
    std::string attempted;
    tcp::socket socket;
    std::unique_ptr<Tls> tls;
    std::vector<char> received;  ///< for `receive`
    Monotonic begun;
    Monotonic last_deadline;
    bool closed = false;
};

Task<Result<void>> Stream::Impl::connect_tcp(Endpoint endpoint, Monotonic deadline,
                                             os::DescriptorUse use) {
    const auto connect_to = [&](const auto& address) -> Task<Result<void>> {
        const Limit limit(*this, deadline);
        error_code error;
        socket.close(error);
        socket.open(address.is_v4() ? tcp::v4() : tcp::v6(), error);
        if (!error && !os::may_use(socket.native_handle(), use)) {
            socket.close(error);
            error = asio::error::no_descriptors;
        }
        if (!error) co_await socket.async_connect({address, endpoint.port}, to_error(error));
        if (error) co_return std::unexpected(failure(error, &limit));
        socket.set_option(tcp::no_delay(true), error);
        socket.non_blocking(true, error);
        co_return Result<void>{};
    };
    co_return co_await connect_to_first(
        loop, endpoint.host, deadline, connect_to,
        [this](Reason reason, std::string why) { return failure(reason, std::move(why)); });
}

Task<Result<void>> Stream::Impl::shake_hands(TlsFiles its_files, Endpoint server,
                                             Monotonic deadline) {
    auto made = co_await loop.tls_contexts().of(its_files, deadline);
    if (!made) co_return std::unexpected(failure(made.error().reason, made.error().answer));
    auto its_host = its_files.server_name.empty() ? server.host : its_files.server_name;
    tls =
        std::make_unique<Tls>(socket, std::move(*made), std::move(its_files), std::move(its_host));
    expect_host(tls->stream.native_handle(), tls->host, tls->files.verify_name);
    const Limit limit(*this, deadline);
    error_code error;
    co_await tls->stream.async_handshake(asio::ssl::stream_base::client, to_error(error));
    if (error) co_return std::unexpected(failure(error, &limit));
    loop.certificates().note(server, handshake_of(tls->stream.native_handle()), loop.now());
    co_return Result<void>{};
}

Task<std::pair<error_code, std::size_t>> Stream::Impl::read(std::span<char> space) {
    const auto buffer = asio::buffer(space.data(), space.size());
    error_code error;
    std::size_t count = 0;
    if (tls) {
        count = co_await tls->stream.async_read_some(buffer, to_error(error));
    } else {
        count = co_await socket.async_read_some(buffer, to_error(error));
    }
    co_return std::pair(error, count);
}

/// Thousands of connections are idle, so the buffer is large only during a long answer.
/// `async_wait` would need no buffer, but Asio calls epoll_ctl for each wait.
void Stream::Impl::receive(std::shared_ptr<Receiver> receiver, bool expects_more) {
    const std::size_t size = expects_more ? 16 << 10 : 384;
    if (received.size() != size) received = std::vector<char>(size);
    auto take = [this, receiver = std::move(receiver)](error_code error,
                                                       std::size_t count) mutable {
        if (error) return receiver->take_end(failure(error, nullptr));
        receiver->take({received.data(), count});
        receive(std::move(receiver), count == received.size());
    };
    if (tls) {
        tls->stream.async_read_some(asio::buffer(received), std::move(take));
    } else {
        socket.async_read_some(asio::buffer(received), std::move(take));
    }
}

Stream::Stream(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Stream::Stream(Stream&&) noexcept = default;
Stream& Stream::operator=(Stream&&) noexcept = default;
Stream::~Stream() = default;

Task<Result<Stream>> Stream::connect(Loop& loop, Endpoint endpoint, const TlsFiles* tls,
                                     Monotonic deadline, std::string attempted,
                                     os::DescriptorUse use) {
    auto impl = std::make_unique<Impl>(loop, to_string(endpoint), std::move(attempted));
    // `tls` may be gone after the first co_await.
    const auto files = tls ? std::optional(*tls) : std::nullopt;
    auto connected = co_await impl->connect_tcp(endpoint, deadline, use);
    if (connected && files) connected = co_await impl->shake_hands(*files, endpoint, deadline);
    if (!connected) co_return std::unexpected(std::move(connected.error()));
    co_return Stream(std::move(impl));
}

Task<Result<void>> Stream::start_tls(TlsFiles files, Endpoint server, Monotonic deadline) {
    return impl_->shake_hands(std::move(files), std::move(server), deadline);
}

Task<Result<std::size_t>> Stream::read_some(std::span<char> space, Monotonic deadline) {
    const Impl::Limit limit(*impl_, deadline);
    const auto [error, count] = co_await impl_->read(space);
    if (error) co_return std::unexpected(impl_->failure(error, &limit));
    co_return count;
}

void Stream::read_into(std::shared_ptr<Receiver> receiver) { impl_->receive(std::move(receiver)); }

Task<Result<void>> Stream::write_all(std::string_view bytes, Monotonic deadline) {
    const Impl::Limit limit(*impl_, deadline);
    const auto buffer = asio::buffer(bytes.data(), bytes.size());
    error_code error;
    if (impl_->tls) {
        co_await asio::async_write(impl_->tls->stream, buffer, to_error(error));
    } else {
        // The kernel nearly always takes all bytes at once. That needs no turn of the loop.
        const auto rest = buffer + impl_->socket.write_some(buffer, error);
        if (rest.size() > 0 && (!error || error == asio::error::would_block))
            co_await asio::async_write(impl_->socket, rest, to_error(error));
    }
    if (error) co_return std::unexpected(impl_->failure(error, &limit));
    co_return Result<void>{};
}

Task<Result<std::string>> Stream::read_to_end(Monotonic deadline, std::size_t byte_limit) {
    const Impl::Limit limit(*impl_, deadline);
    std::string all;
    char chunk[4096];
    for (;;) {
        const auto [error, count] = co_await impl_->read(chunk);
        all.append(chunk, count);
        if (all.size() > byte_limit) {
            co_return std::unexpected(impl_->failure(
                Reason::too_large, "more than " + std::to_string(byte_limit) + " bytes"));
        }
        if (!error) continue;
        if (reason_of(error) == Reason::closed && !limit.passed()) co_return std::move(all);
        co_return std::unexpected(impl_->failure(error, &limit));
    }
}

void Stream::send_without_waiting(std::string_view bytes) noexcept {
    error_code ignored;
    const auto buffer = asio::buffer(bytes.data(), bytes.size());
    if (impl_->tls) {
        impl_->tls->stream.write_some(buffer, ignored);
    } else {
        impl_->socket.write_some(buffer, ignored);
    }
}

void Stream::attempting(std::string what) { impl_->attempted = std::move(what); }

void Stream::close() {
    error_code ignored;
    impl_->closed = true;
    impl_->socket.close(ignored);
}

WallTime Stream::certificate_end() const {
    return impl_->tls ? end_of_certificates(impl_->tls->stream.native_handle()) : WallTime::max();
}

int Stream::descriptor() const { return impl_->socket.native_handle(); }

int Stream::release() { return impl_->socket.release(); }

}  // namespace druidwatch::net
