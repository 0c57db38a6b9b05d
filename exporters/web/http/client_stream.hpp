#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string_view>
#include <utility>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/system/error_code.hpp>

#include "base/time.hpp"

namespace boost::asio::ssl {
class context;  // NOLINT(readability-identifier-naming): Asio's, whose header is for .cpp files
}

namespace druidwatch::exporters {

/// The server's side of a connection with a client, over TCP or TLS. Each call that waits returns
/// an error if the connection is closed meanwhile. Do not move or destroy a stream during such a
/// call.
class ClientStream {
  public:
    using Transferred = std::pair<boost::system::error_code, std::size_t>;  ///< the bytes

    explicit ClientStream(boost::asio::ip::tcp::socket socket);
    ~ClientStream();

    /// Closes the connection after this time, unless another limit replaces this one before.
    void set_limit(milliseconds from_now);
    void remove_limit();

    /// Waits for the first byte and does not take it. True if it begins a TLS handshake; false also
    /// if the connection ended.
    boost::asio::awaitable<bool> begins_tls();

    boost::asio::awaitable<boost::system::error_code> start_tls(boost::asio::ssl::context& context);

    boost::asio::awaitable<Transferred> read_some(std::span<char> space);
    boost::asio::awaitable<Transferred> write_some(std::string_view bytes);

    /// Says that nothing more comes, and reads a little before the connection is closed. If it was
    /// closed with unread bytes, TCP would reset it, and the client would lose the answer.
    boost::asio::awaitable<void> finish();

    /// Whether the client has closed its side of the connection. Works with TLS, too, and does not
    /// read.
    bool is_left_by_client() const;

    void close();

  private:
    struct Impl;
    std::shared_ptr<Impl> impl_;  ///< shared, because the timer's handler may run after the end
};

}  // namespace druidwatch::exporters
