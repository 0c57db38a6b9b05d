#include "net/http/lean_connection.hpp"

#include <optional>
#include <utility>

#include "net/http/http_request.hpp"
#include "net/loop/loop.hpp"
#include "net/loop/waiter.hpp"

namespace druidwatch::net {

struct LeanConnection::Request {
    LeanConnection& connection;
    HttpAnswerReader reader;
    std::optional<Result<HttpResponse>> outcome{};
    Waiter ended{};
    bool has_answer = false;

    /// Without its answer, the connection is of no use. That is so if the task is cancelled, too.
    ~Request() {
        connection.request_ = nullptr;
        if (!has_answer) connection.close();
    }
};

void LeanConnection::start(std::move_only_function<void()> on_idle_closed) {
    on_idle_closed_ = std::move(on_idle_closed);
    stream_.read_into(shared_from_this());
}

void LeanConnection::take(std::string_view bytes) {
    if (!request_) {
        // Nobody has asked. It may be a complaint, such as 408, and would be taken for the next
        // answer.
        is_usable_ = false;
    } else if (auto answer = request_->reader.take(bytes)) {
        if (!request_->reader.keeps_connection()) {
            is_usable_ = false;
            on_idle_closed_ = nullptr;  // the server has said that it will close it
        }
        end_request(std::move(*answer));
    }
}

void LeanConnection::take_end(Failure failure) {
    is_usable_ = false;
    if (request_) {
        const bool is_closed = failure.reason == Reason::closed;
        end_request(is_closed ? request_->reader.take_end() : std::unexpected(std::move(failure)));
    } else if (on_idle_closed_) {
        // Not before the client has got the last answer.
        loop_.post(std::exchange(on_idle_closed_, nullptr));
    }
    stream_.close();
}

void LeanConnection::end_request(Result<HttpResponse> outcome) {
    auto* request = std::exchange(request_, nullptr);
    if (!request) return;
    request->outcome = std::move(outcome);
    request->ended.wake();
}

Task<Result<HttpResponse>> LeanConnection::ask(const HttpRequest& request, const Endpoint& host,
                                               Monotonic deadline) {
    const auto bytes = write_request(request, host);
    Request waiting{*this, HttpAnswerReader(request.method == "HEAD", request.max_body)};
    request_ = &waiting;
    const Timer late(loop_.wheel(), deadline, [this] {
        end_request(std::unexpected(Failure{Reason::timed_out, {}, {}, {}}));
        close();
    });
    const auto written = co_await stream_.write_all(bytes, no_deadline);
    if (!written) end_request(std::unexpected(written.error()));
    while (!waiting.outcome) co_await waiting.ended.wait();
    waiting.has_answer = waiting.outcome->has_value();
    co_return *std::move(waiting.outcome);
}

void LeanConnection::close() {
    is_usable_ = false;
    on_idle_closed_ = nullptr;
    stream_.close();
}

}  // namespace druidwatch::net
