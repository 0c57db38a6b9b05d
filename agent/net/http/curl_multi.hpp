#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>

#include <curl/curl.h>

#include "net/loop/loop.hpp"

namespace druidwatch::net {

/// Runs the transfers of libcurl on the event loop: it waits for their sockets and timers.
class CurlMulti {
  public:
    explicit CurlMulti(Loop& loop);
    ~CurlMulti();
    CurlMulti(const CurlMulti&) = delete;
    CurlMulti& operator=(const CurlMulti&) = delete;

    /// Returns CURLE_OPERATION_TIMEDOUT at the deadline.
    Task<CURLcode> perform(CURL* easy, Monotonic deadline);

    struct Socket;
    /// Takes a socket that `easy` will use. The result expires when the socket is closed.
    std::weak_ptr<Socket> adopt(int descriptor, CURL* easy);
    void close(int descriptor) { sockets_.erase(descriptor); }
    /// Calls `on_readable` once, if something comes on this socket. Call it with nullptr before the
    /// next transfer.
    void watch_idle(const std::shared_ptr<Socket>& socket, std::function<void()> on_readable);

  private:
    static int on_socket(CURL* easy, curl_socket_t descriptor, int what, void* self, void* unused);
    static int on_timer(CURLM* multi, long milliseconds_left, void* self);
    void wait_for(const std::shared_ptr<Socket>& socket, int event);
    void on_ready(Socket& socket, int event);
    void act(curl_socket_t descriptor, int event);

    Loop& loop_;
    std::map<int, std::shared_ptr<Socket>> sockets_;
    std::optional<Timer> timer_;
    bool is_due_now_ = false;
    CURLM* multi_;
};

}  // namespace druidwatch::net
