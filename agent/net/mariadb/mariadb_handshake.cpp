#include <algorithm>
#include <cerrno>
#include <utility>

#include <fmt/format.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include "net/first_address.hpp"
#include "net/mariadb/mariadb_certificate.hpp"
#include "net/mariadb/mariadb_options.hpp"
#include "net/mariadb/mariadb_session.hpp"
#include "net/session_use.hpp"

// How a MariadbConnection opens its session: connection, TLS and login. mariadb.cpp runs the
// statements.

namespace druidwatch::net {
namespace {

bool must_have_tls(const MariadbTarget& target) {
    const auto mode = tls_of(target);
    return mode && *mode >= MariadbTls::require;
}

// Replaces the library's own poll. Only a helper thread waits here, never the loop's thread.
int wait_for_socket(my_socket socket, my_bool reads, int) {
    pollfd watched{.fd = static_cast<int>(socket),
                   .events = static_cast<short>(reads ? POLLIN : POLLOUT),
                   .revents = 0};
    return poll(&watched, 1, -1);
}

int never_wait(my_socket, my_bool, int) { return 0; }

/// Lets the kernel ask whether the server's host still lives. A login may wait for the greeting for
/// long, and sends nothing meanwhile.
void keep_alive(asio::posix::stream_descriptor& socket) {
    const auto set = [&](int level, int option, int value) {
        setsockopt(socket.native_handle(), level, option, &value, sizeof value);
    };
    set(SOL_SOCKET, SO_KEEPALIVE, 1);
    set(IPPROTO_TCP, TCP_KEEPIDLE, 10);  // seconds
    set(IPPROTO_TCP, TCP_KEEPINTVL, 5);
    set(IPPROTO_TCP, TCP_KEEPCNT, 3);
}

/// Whether the server's host has accepted the connection.
bool has_peer(asio::posix::stream_descriptor& socket) {
    sockaddr_storage peer{};
    socklen_t size = sizeof peer;
    return getpeername(socket.native_handle(), reinterpret_cast<sockaddr*>(&peer), &size) == 0;
}

}  // namespace

int MariadbConnection::Impl::Login::start() {
    const auto* user = parameter_or_null(target, "user");
    // No database: the agent's statements need none, and the grants for monitoring give access to
    // none.
    return mysql_real_connect_start(&done, session.get(), host.c_str(), user,
                                    target.password.c_str(), nullptr, target.endpoint.port, nullptr,
                                    CLIENT_MULTI_STATEMENTS);
}

int MariadbConnection::Impl::Login::resume(int events) {
    return step([&] { return mysql_real_connect_cont(&done, session.get(), events); });
}

Task<Result<void>> MariadbConnection::Impl::connect(MariadbTarget target, Monotonic deadline) {
    const bool is_same = target_ == to_string(target.endpoint);
    if (const auto login = std::exchange(awaited_, nullptr); login && is_same) {
        begin("connect", deadline);
        co_return co_await log_in(login);
    }
    close();
    target_ = to_string(target.endpoint);
    begin("connect", deadline);
    was_password_refused_ = in_handshake_ = false;
    co_return co_await connect_to_first(
        loop_, target.address.empty() ? target.endpoint.host : target.address, deadline,
        [&](const auto& address) { return connect_to(target, address); },
        [this](Reason reason, std::string why) { return failure(reason, std::move(why)); });
}

// The library reads `host` twice. Before it connects, `host` must be an address: the library would
// look up a name and block. After that, `host` must be the name that the certificate must have.
Task<Result<void>> MariadbConnection::Impl::connect_to(const MariadbTarget& target,
                                                       asio::ip::address address) {
    close();
    session_ = {mysql_init(nullptr), mysql_close};
    if (!session_) co_return std::unexpected(failure(Reason::local, "out of memory"));
    if (auto unsafe = set_options(session_.get(), target); !unsafe.empty()) {
        close();
        co_return std::unexpected(failure(Reason::tls, std::move(unsafe)));
    }
    mysql_optionsv(session_.get(), MARIADB_OPT_IO_WAIT, reinterpret_cast<const void*>(never_wait));
    const auto login = std::make_shared<Login>();
    login->target = target;
    login->session = session_;
    const auto dialled = address.to_string();
    login->host.resize(std::max(dialled.size(), target.endpoint.host.size()));
    login->host.replace(0, dialled.size(), dialled);
    login->pending = login->start();
    if (login->pending != 0) {
        if (!borrow_socket()) {
            close();
            co_return std::unexpected(failure(Reason::local, "no socket"));
        }
        keep_alive(socket_);
    }
    co_return co_await log_in(login);
}

Task<Result<void>> MariadbConnection::Impl::log_in(std::shared_ptr<Login> login) {
    SessionUse use(*this, busy_);
    if (auto shaken = co_await shake_hands(login); !shaken) {
        if (awaited_) use.answer_complete();  // the next call goes on with this login
        co_return std::move(shaken);
    }
    if (must_have_tls(login->target) && !mysql_get_ssl_cipher(session_.get())) {
        co_return std::unexpected(failure(Reason::tls, "the server does not support TLS"));
    }
    use.answer_complete();
    established_ = true;
    loop_.certificates().note(login->target.server(), handshake_of(tls_of(session_.get())),
                              loop_.now());
    watch_idle();
    co_return Result<void>{};
}

Task<Result<void>> MariadbConnection::Impl::shake_hands(std::shared_ptr<Login> login) {
    const auto& target = login->target;
    int pending = login->pending;
    if (pending != 0) {
        auto greeting = co_await wait_for_greeting();
        if (!greeting) {
            if (session_ && has_peer(socket_)) awaited_ = login;
            co_return std::unexpected(std::move(greeting.error()));
        }
        in_handshake_ = *greeting != Greeting::other;
        if (*greeting == Greeting::plain && must_have_tls(target)) {
            co_return std::unexpected(failure(Reason::tls, "the server does not support TLS"));
        }
        login->host.assign(target.endpoint.host);
        if (*greeting == Greeting::offers_tls && tls_of(target) != MariadbTls::disable) {
            auto begun = co_await begin_tls(login);
            if (!begun) co_return std::unexpected(std::move(begun.error()));
            pending = *begun;
        } else {
            pending = login->resume(MYSQL_WAIT_WRITE);
        }
    }
    auto finished = co_await finish(pending, [&](int events) { return login->resume(events); });
    if (!finished) co_return std::move(finished);
    const bool server_decided = login->done || error().server != 0;
    if (server_decided) in_handshake_ = false;
    if (login->done) co_return Result<void>{};
    constexpr unsigned access_denied = 1045;
    auto refusal = error();
    was_password_refused_ = refusal.server == access_denied;
    co_return std::unexpected(failure(reason_of_login(refusal), std::move(refusal.answer)));
}

// Waits for the greeting. In this protocol the server speaks first, so we know whether it has TLS
// before we send anything. Without TLS the library would go on in plain text and log in.
Task<Result<Greeting>> MariadbConnection::Impl::wait_for_greeting() {
    constexpr milliseconds rest_of_it{5};
    for (;;) {
        if (auto ready = co_await until_ready(MYSQL_WAIT_READ, AtDeadline::keep); !ready) {
            co_return std::unexpected(std::move(ready.error()));
        }
        char bytes[1024];
        const auto count =
            recv(socket_.native_handle(), bytes, sizeof bytes, MSG_PEEK | MSG_DONTWAIT);
        // The system may report a socket as readable while it still connects and there is nothing
        // to read.
        const bool too_early = count < 0 && errno == EAGAIN;
        // Closed, reset or refused: the library has the best error text for it.
        if (!too_early && (count <= 0 || count == sizeof bytes)) co_return Greeting::other;
        const auto greeting = too_early ? Greeting::incomplete
                                        : read_greeting({bytes, static_cast<std::size_t>(count)});
        if (greeting != Greeting::incomplete) co_return greeting;
        if (loop_.now().mono >= deadline_) co_return std::unexpected(timed_out());
        co_await loop_.wheel().sleep_until(loop_.in(rest_of_it));
        if (!session_)
            co_return std::unexpected(failure(Reason::closed, "the agent closed the connection"));
    }
}

// During the TLS handshake the library polls, whatever its options say. So this one step runs on a
// helper thread. To interrupt it, we shut down the socket, of which we hold a duplicate.
Task<Result<int>> MariadbConnection::Impl::begin_tls(std::shared_ptr<Login> login) {
    make_non_blocking(socket_);
    mysql_optionsv(session_.get(), MARIADB_OPT_IO_WAIT,
                   reinterpret_cast<const void*>(wait_for_socket));
    loop_.background().run(Background::Ending::must_finish, [login, &loop = loop_] {
        login->pending = login->resume(MYSQL_WAIT_READ);
        loop.post([login] {
            login->over = true;
            login->back.wake();
        });
    });
    const Timer timer(loop_.wheel(), deadline_, [login] { login->back.wake(); });
    used_by_helper_thread_ = true;
    co_await login->back.wait();
    if (!session_)
        co_return std::unexpected(failure(Reason::closed, "the agent closed the connection"));
    if (!login->over) {
        close();
        co_return std::unexpected(timed_out());
    }
    used_by_helper_thread_ = false;
    mysql_optionsv(session_.get(), MARIADB_OPT_IO_WAIT, reinterpret_cast<const void*>(never_wait));
    co_return login->pending;
}

}  // namespace druidwatch::net
