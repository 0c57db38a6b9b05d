#include "alerting/delivery/heartbeat.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace druidwatch::alerting {

std::optional<Monotonic> HeartbeatSchedule::next_due() const {
    if (!alive_) return {};
    return due_at_;
}

void HeartbeatSchedule::report_delivery(bool arrived, Monotonic now) {
    if (arrived) {
        backoff_.begin_anew();
        alive_ = false;
        due_at_ = now + interval_;
        return;
    }
    due_at_ = now + std::min(backoff_.next_pause(), interval_);
}

/// What the coroutine works on. The coroutine holds it, because after it is cancelled it still runs
/// until its next await.
class Heartbeat::Sender {
  public:
    Sender(net::Loop& loop, net::HttpClient& http, std::string url, milliseconds interval,
           std::shared_ptr<const net::HttpCredentials> credentials)
        : loop_(loop),
          http_(http),
          url_(std::move(url)),
          credentials_(std::move(credentials)),
          schedule_(interval),
          wakeup_(loop.wheel()) {}

    static net::Task<void> send_when_due(std::shared_ptr<Sender> self) {
        for (;;) {
            const auto due = self->schedule_.next_due();
            if (due && *due <= self->loop_.now().mono) {
                net::HttpRequest request;
                request.url = self->url_;
                request.deadline = deadline;
                request.needs_only_status = true;
                request.credentials = self->credentials_;
                const auto response = co_await self->http_.send(std::move(request));
                self->finish(response);
            } else {
                co_await self->wakeup_.wait_until(due.value_or(self->loop_.in(idle_look)));
            }
        }
    }

    void report_working() {
        const bool idle = !schedule_.next_due();
        schedule_.report_working();
        if (idle) wakeup_.wake();
    }

    const HeartbeatStatus& status() const { return status_; }

  private:
    void finish(const Result<net::HttpResponse>& response) {
        const bool arrived = response && response->status / 100 == 2;
        schedule_.report_delivery(arrived, loop_.now().mono);
        ++(arrived ? status_.sent : status_.failed);
        // The body and `Failure::attempted` may have the path of the URL. Who knows the path can
        // fake the heartbeat.
        auto error = arrived    ? std::string{}
                     : response ? fmt::format("HTTP {}", response->status)
                                : response.error().answer;
        if (!arrived && error != status_.last_error) {
            loop_.log().warn("the heartbeat does not arrive", {{"error", error}});
        }
        status_.last_error = std::move(error);
    }

    // How long it sleeps when no heartbeat is due. `report_working` wakes it earlier.
    static constexpr milliseconds idle_look = 1h;

    net::Loop& loop_;
    net::HttpClient& http_;
    const std::string url_;
    const std::shared_ptr<const net::HttpCredentials> credentials_;
    HeartbeatSchedule schedule_;
    net::Wakeup wakeup_;
    HeartbeatStatus status_;
};

Heartbeat::Heartbeat(net::Loop& loop, net::HttpClient& http, std::string url, milliseconds interval,
                     std::shared_ptr<const net::HttpCredentials> credentials)
    : sender_(
          std::make_shared<Sender>(loop, http, std::move(url), interval, std::move(credentials))),
      task_(loop.start(Sender::send_when_due(sender_))) {}

Heartbeat::~Heartbeat() = default;

void Heartbeat::report_working() { sender_->report_working(); }

HeartbeatStatus Heartbeat::status() const { return sender_->status(); }

}  // namespace druidwatch::alerting
