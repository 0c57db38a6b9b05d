#include "net/http/curl_multi.hpp"

#include <boost/asio/posix/stream_descriptor.hpp>
#include <sys/socket.h>

#include "net/loop/waiter.hpp"

namespace druidwatch::net {

namespace {

/// A handle while it is in the multi handle. It leaves that also if its task is cancelled.
struct Transfer {
    CURLM* multi;
    CURL* easy;
    std::optional<CURLcode> code{};  ///< once it has ended
    Waiter ended{};

    ~Transfer() { curl_multi_remove_handle(multi, easy); }
};

curl_off_t bytes_moved(CURL* easy) {
    curl_off_t sent = 0;
    curl_off_t received = 0;
    curl_easy_getinfo(easy, CURLINFO_SIZE_UPLOAD_T, &sent);
    curl_easy_getinfo(easy, CURLINFO_SIZE_DOWNLOAD_T, &received);
    return sent + received;
}

}  // namespace

struct CurlMulti::Socket {
    boost::asio::posix::stream_descriptor descriptor;
    int wanted = 0;  ///< by libcurl: CURL_POLL_IN, CURL_POLL_OUT or both
    int awaited = 0;
    std::function<void()> on_idle_readable{};
};

CurlMulti::CurlMulti(Loop& loop) : loop_(loop) {
    [[maybe_unused]] static const auto initialised = curl_global_init(CURL_GLOBAL_DEFAULT);
    multi_ = curl_multi_init();
    curl_multi_setopt(multi_, CURLMOPT_SOCKETFUNCTION, on_socket);
    curl_multi_setopt(multi_, CURLMOPT_SOCKETDATA, this);
    curl_multi_setopt(multi_, CURLMOPT_TIMERFUNCTION, on_timer);
    curl_multi_setopt(multi_, CURLMOPT_TIMERDATA, this);
}

CurlMulti::~CurlMulti() { curl_multi_cleanup(multi_); }

Task<CURLcode> CurlMulti::perform(CURL* easy, Monotonic deadline) {
    Transfer transfer{multi_, easy};
    curl_easy_setopt(easy, CURLOPT_PRIVATE, &transfer);
    if (curl_multi_add_handle(multi_, easy) != CURLM_OK) co_return CURLE_OUT_OF_MEMORY;
    auto waits_since = loop_.now().mono;
    act(CURL_SOCKET_TIMEOUT, 0);
    // While its bytes move, a transfer gets back the time in which this process was late.
    for (curl_off_t moved = 0;;) {
        const Timer late(loop_.wheel(), deadline, [&transfer] { transfer.ended.wake(); });
        co_await transfer.ended.wait();
        if (transfer.code || bytes_moved(easy) == moved) break;
        moved = bytes_moved(easy);
        const auto now = loop_.now().mono;
        const auto lost =
            loop_.wheel().delays().late_time(std::exchange(waits_since, now), deadline);
        if (lost <= TimerDelays::tolerance) break;
        deadline = now + lost;
    }
    co_return transfer.code.value_or(CURLE_OPERATION_TIMEDOUT);
}

std::weak_ptr<CurlMulti::Socket> CurlMulti::adopt(int descriptor, CURL* easy) {
    const curl_closesocket_callback on_close = [](void* self, curl_socket_t closed) {
        static_cast<CurlMulti*>(self)->close(closed);
        return 0;
    };
    curl_easy_setopt(easy, CURLOPT_CLOSESOCKETFUNCTION, on_close);
    curl_easy_setopt(easy, CURLOPT_CLOSESOCKETDATA, this);
    return sockets_[descriptor] = std::make_shared<Socket>(Socket{{loop_.context(), descriptor}});
}

void CurlMulti::watch_idle(const std::shared_ptr<Socket>& socket,
                           std::function<void()> on_readable) {
    socket->on_idle_readable = std::move(on_readable);
    wait_for(socket, CURL_POLL_IN);
}

int CurlMulti::on_socket(CURL*, curl_socket_t descriptor, int what, void* self, void*) {
    auto& multi = *static_cast<CurlMulti*>(self);
    const auto found = multi.sockets_.find(descriptor);
    if (found == multi.sockets_.end()) return 0;
    found->second->wanted = what & CURL_POLL_INOUT;
    for (const int event : {CURL_POLL_IN, CURL_POLL_OUT}) multi.wait_for(found->second, event);
    return 0;
}

int CurlMulti::on_timer(CURLM*, long milliseconds_left, void* self) {
    auto& multi = *static_cast<CurlMulti*>(self);
    multi.is_due_now_ = milliseconds_left == 0;
    multi.timer_.reset();
    if (milliseconds_left < 0) return 0;
    multi.timer_.emplace(multi.loop_.wheel(), multi.loop_.in(milliseconds(milliseconds_left)),
                         [&multi] { multi.act(CURL_SOCKET_TIMEOUT, 0); });
    return 0;
}

void CurlMulti::wait_for(const std::shared_ptr<Socket>& socket, int event) {
    const int wanted = socket->on_idle_readable ? CURL_POLL_IN : socket->wanted;
    if ((wanted & ~socket->awaited & event) == 0) return;
    socket->awaited |= event;
    using Base = boost::asio::posix::descriptor_base;
    socket->descriptor.async_wait(event == CURL_POLL_IN ? Base::wait_read : Base::wait_write,
                                  [this, event, weak = std::weak_ptr(socket)](const auto&) {
                                      // Nothing may keep the socket open while libcurl closes it.
                                      if (auto* ready = weak.lock().get()) on_ready(*ready, event);
                                      if (const auto open = weak.lock()) wait_for(open, event);
                                  });
}

void CurlMulti::on_ready(Socket& socket, int event) {
    socket.awaited &= ~event;
    const int descriptor = socket.descriptor.native_handle();
    if (!socket.on_idle_readable)
        return act(descriptor, event == CURL_POLL_IN ? CURL_CSELECT_IN : CURL_CSELECT_OUT);
    // The event may be of the last answer, which libcurl has read since.
    char byte = 0;
    if (recv(descriptor, &byte, 1, MSG_PEEK | MSG_DONTWAIT) < 0 && errno == EAGAIN) return;
    std::exchange(socket.on_idle_readable, nullptr)();
}

void CurlMulti::act(curl_socket_t descriptor, int event) {
    int count = 0;
    curl_multi_socket_action(multi_, descriptor, event, &count);
    // The timer would take some milliseconds.
    if (std::exchange(is_due_now_, false))
        curl_multi_socket_action(multi_, CURL_SOCKET_TIMEOUT, 0, &count);
    while (const auto* message = curl_multi_info_read(multi_, &count)) {
        Transfer* transfer = nullptr;
        curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &transfer);
        transfer->code = message->data.result;
        transfer->ended.wake();
    }
}

}  // namespace druidwatch::net
