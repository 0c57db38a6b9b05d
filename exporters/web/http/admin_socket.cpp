#include "exporters/web/http/admin_socket.hpp"

#include <charconv>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <fmt/format.h>
#include <sys/socket.h>
#include <unistd.h>

#include "net/loop/awaited_error.hpp"

namespace druidwatch::exporters {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;
using Socket = asio::local::stream_protocol::socket;

bool is_administrator(Socket& client) {
    ucred peer{};
    socklen_t size = sizeof peer;
    return getsockopt(client.native_handle(), SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 &&
           (peer.uid == 0 || peer.uid == geteuid());
}

asio::awaitable<void> answer_one(Socket client, std::function<Context()> context) {
    constexpr std::size_t longest_request = 256UL << 10;
    std::string line;
    const auto [error, length] = co_await asio::async_read_until(
        client, asio::dynamic_buffer(line, longest_request), '\n', net::with_error);
    if (error) co_return;
    line.resize(length - 1);
    const auto blank = line.find(' ');
    const auto now = context();
    const Request request{.method = line.substr(0, blank),
                          .target = now.route_prefix + line.substr(blank + 1),
                          .is_from_administrator = true};
    auto response = respond(request, now);
    if (const auto later = response.later) response = finished(co_await later(), request);
    const auto text = fmt::format("{}\n{}", response.status, response.body);
    co_await asio::async_write(client, asio::buffer(text), net::with_error);
}

bool is_own_address(asio::io_context& io, const asio::ip::address& address) {
    const tcp::endpoint any_port(address, 0);
    tcp::socket trial(io);
    error_code error;
    trial.open(any_port.protocol(), error);
    if (!error) trial.bind(any_port, error);
    return !error;
}

/// An agent listens either on one address or on all addresses of this host.
bool connect_to(const Endpoint& agent, asio::io_context& io, Socket& socket) {
    error_code error;
    for (const auto& found :
         tcp::resolver(io).resolve(agent.host, std::to_string(agent.port), error)) {
        if (!is_own_address(io, found.endpoint().address())) continue;
        for (const auto& port : {found.endpoint(), tcp::endpoint(tcp::v4(), agent.port)}) {
            socket.close(error);
            socket.connect(admin_socket_of(port), error);
            if (!error) return true;
        }
    }
    return false;
}

}  // namespace

asio::local::stream_protocol::endpoint admin_socket_of(const tcp::endpoint& port) {
    const auto address = port.address();
    return {fmt::format("{}druidwatch/{}:{}", '\0',
                        address.is_unspecified() ? "*" : address.to_string(), port.port())};
}

asio::awaitable<void> serve_administrators(AdminAcceptor& acceptor,
                                           std::function<Context()> context) {
    asio::steady_timer pause(acceptor.get_executor());
    for (;;) {
        auto [error, client] = co_await acceptor.async_accept(net::with_error);
        if (error == asio::error::operation_aborted) co_return;
        if (error) {
            pause.expires_after(50ms);  // no file descriptor is free
            co_await pause.async_wait(net::with_error);
        } else if (Socket socket = std::move(client); is_administrator(socket)) {
            asio::co_spawn(acceptor.get_executor(), answer_one(std::move(socket), context),
                           asio::detached);
        }
    }
}

std::optional<AdminAnswer> ask_as_administrator(const Endpoint& agent, std::string_view method,
                                                std::string_view target, milliseconds max_wait) {
    asio::io_context io;
    Socket socket(io);
    if (!connect_to(agent, io, socket)) return {};
    const auto request = fmt::format("{} {}\n", method, target);
    std::string text;
    bool is_whole = false;
    asio::async_write(socket, asio::buffer(request), [](error_code, std::size_t) {});
    asio::async_read(socket, asio::dynamic_buffer(text),
                     [&](error_code error, std::size_t) { is_whole = error == asio::error::eof; });
    io.run_for(max_wait);
    const auto end_of_line = text.find('\n');
    if (!is_whole || end_of_line == std::string::npos) return {};
    AdminAnswer answer{.body = text.substr(end_of_line + 1)};
    std::from_chars(text.data(), text.data() + end_of_line, answer.status);
    return answer;
}

}  // namespace druidwatch::exporters
