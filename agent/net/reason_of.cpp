#include "net/reason_of.hpp"

#include <cerrno>
#include <chrono>

#include <boost/asio/error.hpp>
#include <boost/asio/ssl/error.hpp>

#include "base/time.hpp"

namespace druidwatch::net {
namespace asio = boost::asio;

Reason reason_of_errno(int error) {
    switch (error) {
        case ECONNREFUSED:
            return Reason::refused;
        case ECONNRESET:
        case EPIPE:
        case ECONNABORTED:
        case ENOTCONN:  // the connection was gone before we used it
            return Reason::reset;
        case ETIMEDOUT:
            return Reason::timed_out;
        case EMFILE:
        case ENFILE:
        case ENOMEM:
        case ENOBUFS:
        case ENOSPC:  // of epoll: max_user_watches
        case EADDRINUSE:
        case EADDRNOTAVAIL:  // no free port
            return Reason::local;
            // No route, or a local firewall.
        default:
            return Reason::unreachable;
    }
}

Reason reason_of(const boost::system::error_code& error) {
    if (error == asio::error::eof || error == asio::ssl::error::stream_truncated) {
        return Reason::closed;
    }
    if (error.category() == asio::error::get_ssl_category() ||
        error.category() == asio::ssl::error::get_stream_category()) {
        return Reason::tls;
    }
    if (error.category() == boost::system::system_category()) return reason_of_errno(error.value());
    return Reason::protocol;
}

// The caller sets the deadline first and reads the clock a moment later. So a limit of 2 s arrives
// here as 1.9996 s, and rounding up gives 2 s again.
std::string timeout_text(std::chrono::nanoseconds allowed) {
    if (allowed <= 0ns) return "timed out before the request was sent";
    return "timed out after " + human(std::chrono::ceil<milliseconds>(allowed));
}

}  // namespace druidwatch::net
