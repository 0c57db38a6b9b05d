#include "probes/slow_gate.hpp"

#include <fmt/format.h>

namespace druidwatch::probes {

/// Shared by the caller and the request, because the request goes on after the caller has given up.
struct SlowGate::Question {
    Question(net::TimerWheel& wheel, std::string what, Instant when)
        : attempted(std::move(what)), asked(when), answered(wheel) {}

    std::string attempted;
    Instant asked;
    net::Wakeup answered;
    std::optional<Result<net::HttpResponse>> response;
};

SlowGate::SlowGate(net::Loop& loop, net::HttpClient& client, milliseconds interval,
                   std::function<bool()> quorum, std::function<void()> opened)
    : loop_(loop),
      client_(client),
      quorum_(std::move(quorum)),
      opened_(std::move(opened)),
      question_limit_(interval),
      concurrency_limit_(loop.wheel(), 1) {}

SlowGate::~SlowGate() = default;

net::Task<void> SlowGate::keep_open(std::shared_ptr<Question> question, net::HttpClient& client,
                                    net::HttpRequest request) {
    question->response = co_await client.send(std::move(request));
    question->answered.wake();
}

bool SlowGate::may_ask() {
    if (open_ && open_->response) question_limit_.settled();
    return question_limit_.allows(loop_.now().mono, quorum_());
}

void SlowGate::node_answered() {
    question_limit_.note_answer();
    if (next_look_) look_again();
}

void SlowGate::look_later() {
    next_look_ =
        std::make_unique<net::Alarm>(loop_.wheel(), loop_.in(look_every), [this] { look_again(); });
}

void SlowGate::look_again() {
    if (!may_ask()) return look_later();
    next_look_.reset();
    opened_();
}

HttpExchange SlowGate::silence() const {
    const auto now = loop_.now();
    const auto waited = std::chrono::round<milliseconds>(now.mono - open_->asked.mono);
    return {.attempted = open_->attempted,
            .asked = open_->asked,
            .answered = now,
            .response = std::unexpected(Failure{
                Reason::timed_out, open_->attempted, {}, "timed out after " + human(waited)})};
}

net::Task<std::optional<HttpExchange>> SlowGate::ask(net::HttpRequest request) {
    const auto turn = co_await concurrency_limit_.enter(loop_.in(request.deadline));
    const auto attempted = attempted_by(request);
    if (turn && open_ && !open_->response && open_->attempted == attempted) co_return silence();
    if (!turn || !may_ask()) {
        look_later();
        co_return std::nullopt;
    }

    const auto timeout = std::exchange(request.deadline, patience);
    const auto question = std::make_shared<Question>(loop_.wheel(), attempted, loop_.now());
    open_ = question;
    question_limit_.asked();
    request_ = loop_.start(keep_open(question, client_, std::move(request)));
    const bool in_time = co_await question->answered.wait_until(loop_.in(timeout));

    if (!in_time) {
        question_limit_.overdue(loop_.now().mono);
        co_return silence();
    }
    open_.reset();
    question_limit_.settled();
    question_limit_.in_time();
    co_return HttpExchange{.attempted = attempted,
                           .asked = question->asked,
                           .answered = loop_.now(),
                           .response = std::move(*question->response)};
}

}  // namespace druidwatch::probes
