#include "probes/gate/query_limiter.hpp"

namespace druidwatch::probes {
namespace {

bool is_same_login(const net::HttpCredentials* one, const net::HttpCredentials* other) {
    return one == other || (one && other && *one == *other);
}

}  // namespace

QueryLimiter::QueryLimiter(net::Loop& loop, milliseconds pause)
    : loop_(loop), pause_(pause), turns_(loop.wheel(), 1) {}

const std::vector<std::shared_ptr<OpenRequest>>& QueryLimiter::open() {
    std::erase_if(open_, [](const auto& one) { return one->is_over; });
    return open_;
}

bool QueryLimiter::has_free_place() {
    return !is_any_open() ||
           (open_.size() < most_open && loop_.now().mono >= open_.back()->asked + pause_);
}

bool QueryLimiter::is_held_back() {
    return !has_free_place() && loop_.now().mono >= open_.back()->due;
}

net::Task<HttpExchange> QueryLimiter::ask(net::HttpClient& client, net::HttpRequest request) {
    const auto came = loop_.now();
    const auto turn = co_await turns_.enter(came.mono + request.deadline);
    // The last caller may have left, or may have had less time than this one.
    if (const auto running = is_any_open() ? open_.back() : nullptr; turn && running)
        co_await running->wait_until(running->asked + request.deadline);
    if (newest_ && newest_->is_over && newest_->exchange().answered.mono > came.mono &&
        is_same_login(login_of_newest_.get(), request.credentials.get()))
        co_return newest_->exchange();
    if (!has_free_place()) co_return open_.back()->timed_out(loop_.now());
    if (!turn) co_return OpenRequest::timed_out(attempted_by(request), came, loop_.now());

    login_of_newest_ = request.credentials;
    const auto sent = newest_ = OpenRequest::send(loop_, client, std::move(request), max_wait);
    open_.push_back(sent);
    if (co_await sent->wait_until(sent->due)) co_return sent->exchange();
    co_return sent->timed_out(loop_.now());
}

}  // namespace druidwatch::probes
