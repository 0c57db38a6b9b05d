#include "probes/gate/open_request.hpp"

namespace druidwatch::probes {

std::shared_ptr<OpenRequest> OpenRequest::send(net::Loop& loop, net::HttpClient& client,
                                               net::HttpRequest request, milliseconds max_wait) {
    auto open = std::make_shared<OpenRequest>(loop);
    open->exchange_ = {.attempted = attempted_by(request), .asked = loop.now()};
    open->what = open->exchange_.attempted;
    open->asked = open->exchange_.asked.mono;
    open->due = open->asked + std::exchange(request.deadline, max_wait);
    open->task_ = loop.start(run(open, loop, client.send(std::move(request))));
    return open;
}

net::Task<void> OpenRequest::run(std::weak_ptr<OpenRequest> open, net::Loop& loop,
                                 net::Task<Result<net::HttpResponse>> sending) {
    auto response = co_await std::move(sending);
    const auto self = open.lock();
    if (!self) co_return;
    self->task_.detach();
    self->exchange_.response = std::move(response);
    self->exchange_.answered = loop.now();
    self->is_over = true;
    for (const auto& waiter : std::exchange(self->waiters_, {})) {
        if (const auto answered = waiter.lock()) answered->wake();
    }
}

net::Task<bool> OpenRequest::wait_until(Monotonic deadline) {
    if (is_over) co_return true;
    const auto answered = std::make_shared<net::Wakeup>(loop_.wheel());
    waiters_.push_back(answered);
    co_await answered->wait_until(deadline);
    co_return is_over;
}

HttpExchange OpenRequest::timed_out(const std::string& attempted, Instant asked, Instant now) {
    const auto waited = std::chrono::round<milliseconds>(now.mono - asked.mono);
    return {attempted, asked, now,
            std::unexpected(
                Failure{Reason::timed_out, attempted, {}, "timed out after " + human(waited)})};
}

}  // namespace druidwatch::probes
