#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>

#include "exporters/server.hpp"
#include "support/catch.hpp"
#include "support/story.hpp"
#include "support/temporary_folder.hpp"

namespace druidwatch::test {

inline watch::SnapshotPtr healthy_snapshot() {
    auto snapshot = story("healthy").until(1s).snapshot();
    snapshot.taken = system_now();
    return std::make_shared<const watch::Snapshot>(std::move(snapshot));
}

/// A web configuration file in its own folder.
class WebFile {
  public:
    explicit WebFile(const std::string& text) { write(text); }

    void write(const std::string& text) const { folder_.write("web.yml", text); }
    std::string path() const { return folder_ / "web.yml"; }

  private:
    TemporaryFolder folder_;
};

/// A server on a free port, and the board that it serves.
struct Served {
    explicit Served(exporters::WebLimits limits = {}, exporters::FeedIntervals intervals = {},
                    const std::string& config_file = {})
        : server({.listen_addresses = {{"127.0.0.1", 0}},
                  .limits = limits,
                  .events = intervals,
                  .config_file = config_file},
                 board) {
        board.publish(healthy_snapshot());
        server.start();
    }

    boost::asio::ip::tcp::endpoint endpoint() const {
        return {boost::asio::ip::make_address("127.0.0.1"), server.listening().front().port};
    }

    watch::SnapshotBoard board;
    exporters::WebServer server;
};

/// How long a test waits before it fails.
constexpr auto max_wait = 20s;

/// Waits until `is_it_so` returns true.
template <class Question>
void await(Question is_it_so) {
    const auto end = std::chrono::steady_clock::now() + max_wait;
    while (!is_it_so()) {
        if (std::chrono::steady_clock::now() > end) FAIL("it never became so");
    }
}

/// A simple client that blocks. `Stream` is TCP or TLS.
template <class Stream>
class ClientOver {
  public:
    template <class... Arguments>
    explicit ClientOver(Arguments&&... arguments)
        : stream_(io_, std::forward<Arguments>(arguments)...) {}

    ClientOver& send(std::string_view text) {
        boost::asio::write(stream_, boost::asio::buffer(text));
        return *this;
    }

    /// Reads up to the end of `mark`. If the connection ends before, returns what came.
    std::string until(std::string_view mark) {
        const auto [error, size] = read([&](auto done) {
            boost::asio::async_read_until(stream_, boost::asio::dynamic_buffer(unread_), mark,
                                          done);
        });
        return take(error ? unread_.size() : size);
    }

    std::string to_the_end() {
        read([&](auto done) {
            boost::asio::async_read(stream_, boost::asio::dynamic_buffer(unread_), done);
        });
        return take(unread_.size());
    }

    /// Reads one answer: its headers and its body.
    std::string answer() {
        auto head = until("\r\n\r\n");
        const auto at = head.find("Content-Length: ");
        if (at == std::string::npos) return head;
        const auto length = std::stoul(head.substr(at + 16));
        if (unread_.size() < length) {
            const auto missing = boost::asio::transfer_at_least(length - unread_.size());
            const auto [error, size] = read([&](auto done) {
                boost::asio::async_read(stream_, boost::asio::dynamic_buffer(unread_), missing,
                                        done);
            });
            if (error) throw boost::system::system_error(error);
        }
        return head + take(length);
    }

    Stream& stream() { return stream_; }

  private:
    struct Read {
        boost::system::error_code error;
        std::size_t size;
    };

    /// Runs the read that `start` begins. Throws if the server sends nothing for too long.
    template <class Start>
    Read read(Start start) {
        std::optional<Read> ended;
        start(
            [&ended](boost::system::error_code error, std::size_t size) { ended = {error, size}; });
        io_.restart();
        io_.run_for(max_wait);
        if (ended) return *ended;
        stream_.lowest_layer().close();
        io_.run();
        throw std::runtime_error("the server has said nothing for too long");
    }

    std::string take(std::size_t size) {
        auto text = unread_.substr(0, size);
        unread_.erase(0, size);
        return text;
    }

    boost::asio::io_context io_;
    Stream stream_;
    std::string unread_;
};

class Client : public ClientOver<boost::asio::ip::tcp::socket> {
  public:
    explicit Client(const exporters::WebServer& server) {
        stream().connect(
            {boost::asio::ip::make_address("127.0.0.1"), server.listening().front().port});
    }
    explicit Client(const Served& served) : Client(served.server) {}
};

constexpr std::string_view get_metrics = "GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n";
constexpr std::string_view get_events = "GET /api/v1/events HTTP/1.1\r\nHost: x\r\n\r\n";

}  // namespace druidwatch::test
