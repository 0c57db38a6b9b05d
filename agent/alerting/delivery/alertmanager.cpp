#include "alerting/delivery/alertmanager.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "alerting/delivery/outbox.hpp"

namespace druidwatch::alerting {
namespace {

/// The start of Alertmanager's answer on one line, short enough for the log.
std::string one_line_of(const std::string& body) {
    constexpr std::size_t most = 200;
    std::string line = body.substr(0, most);
    for (auto& c : line) {
        if (static_cast<unsigned char>(c) < 0x20) c = ' ';
    }
    while (line.ends_with(' ')) line.pop_back();
    return line;
}

/// Whether the same alerts would be refused again. Alertmanager answers 400 if an alert is not
/// valid and 422 if it breaks the API's schema. A proxy answers 413 if the request is too large.
bool is_refusal(long status) { return status == 400 || status == 413 || status == 422; }

struct Outcome {
    Delivery delivery;
    std::string error;  ///< empty if accepted
};

/// `sent_at` is the time for which the alerts were written. Alertmanager accepts an alert that has
/// ended by its clock, and takes it for resolved. An alert from the future would not expire for
/// hours. So such a request must be sent again.
Outcome outcome_of(const Result<net::HttpResponse>& response, WallTime sent_at) {
    if (!response) return {Delivery::failed, to_string(response.error())};
    if (response->status / 100 == 2) {
        if (std::chrono::abs(response->date.value_or(sent_at) - sent_at) < ends_ahead)
            return {Delivery::accepted, {}};
        return {Delivery::failed, "its clock and that of this agent differ"};
    }
    return {is_refusal(response->status) ? Delivery::refused : Delivery::failed,
            fmt::format(
                "HTTP {}: {}", response->status,
                one_line_of(response->location.empty() ? response->body
                                                       : "redirected to " + response->location))};
}

}  // namespace

/// Sends the alerts to one Alertmanager.
class AlertmanagerClient::AlertmanagerSender {
  public:
    AlertmanagerSender(net::Loop& loop, net::HttpClient& http, std::string url,
                       const AgentLinks& links)
        : loop_(loop), http_(http), links_(links), wakeup_(loop.wheel()) {
        status_.url = std::move(url);
    }

    /// The coroutine holds `self`, because after it is cancelled it still runs until its next
    /// await.
    static net::Task<void> deliver(std::shared_ptr<AlertmanagerSender> self) {
        for (;;) {
            auto& outbox = self->outbox_;
            if (const auto batch = outbox.next(self->now())) {
                const auto now = self->now().wall;
                const auto response = co_await self->http_.send(self->request_for(*batch, now));
                self->note_clock(response);
                self->finish(outcome_of(response, now), batch->size());
            } else {
                const auto idle = self->loop_.in(idle_look);
                co_await self->wakeup_.wait_until(outbox.next_due().value_or(idle));
            }
        }
    }

    void update(const std::string& cluster, std::span<const Alert> alerts,
                const PeerAlerts& of_peers, milliseconds resolve_delay) {
        outbox_.update(cluster, alerts, of_peers, now(), resolve_delay);
        wakeup_.wake();
    }

    bool waits_for_peers() const { return outbox_.waits_for_peers(); }

    void set_credentials(std::shared_ptr<const net::HttpCredentials> credentials) {
        credentials_ = std::move(credentials);
    }

    const std::string& url() const { return status_.url; }

    ReceiverStatus status() const {
        auto status = status_;
        status.waiting = outbox_.waiting();
        return status;
    }

  private:
    /// The time by Alertmanager's clock, which decides when an alert ends. It goes on with the
    /// monotonic clock, so no jump of this host's clock reaches Alertmanager. That keeps the latest
    /// end that it ever got.
    Instant now() const {
        // `Date` has whole seconds, and its answer takes time.
        constexpr milliseconds tolerated_difference = 5s;
        auto now = loop_.now();
        if (!its_clock_) return now;
        const auto its_time = its_clock_->wall + std::chrono::duration_cast<WallTime::duration>(
                                                     now.mono - its_clock_->mono);
        if (std::chrono::abs(its_time - now.wall) > tolerated_difference) now.wall = its_time;
        return now;
    }

    void note_clock(const Result<net::HttpResponse>& response) {
        if (!response || !response->date) return;
        its_clock_ = Instant{loop_.now().mono, *response->date};
        const auto ahead = loop_.now().wall - *response->date;
        const bool differ = std::chrono::abs(ahead) > 30s;
        if (std::exchange(clocks_differ_, differ) || !differ) return;
        loop_.log().warn(
            "the clock of this agent differs from Alertmanager's: alerts get Alertmanager's time",
            {{"alertmanager", status_.url},
             {ahead > 0s ? "ahead" : "behind", human(std::chrono::abs(ahead))}});
    }

    net::HttpRequest request_for(const std::vector<Alert>& batch, WallTime now) const {
        net::HttpRequest request;
        request.method = "POST";
        request.url = status_.url + "/api/v2/alerts";
        request.content_type = "application/json";
        request.body = alertmanager_payload(batch, links_, now);
        request.deadline = deadline;
        request.needs_only_status = true;
        request.credentials = credentials_;
        return request;
    }

    void finish(const Outcome& outcome, std::size_t alerts) {
        outbox_.report(outcome.delivery, now());
        (outcome.delivery == Delivery::accepted ? status_.sent : status_.failed) += alerts;
        // If one alert is refused each time while others are taken, that is one lasting error.
        // So an accepted request ends the error only if no alert waits.
        if (outcome.error.empty() && outbox_.waiting() > 0) return;
        if (outcome.error != status_.last_error) tell(outcome.error);
        status_.last_error = outcome.error;
        if (!outcome.error.empty()) status_.failed_at = loop_.now().wall;
    }

    /// Logs once when sending begins to fail or fails in another way, and once when it works again.
    void tell(const std::string& error) const {
        if (error.empty()) {
            loop_.log().info("Alertmanager accepts alerts again", {{"alertmanager", status_.url}});
        } else {
            loop_.log().warn("Alertmanager does not take alerts",
                             {{"alertmanager", status_.url}, {"error", error}});
        }
    }

    // How long it sleeps when there is nothing to send. An update wakes it earlier.
    static constexpr milliseconds idle_look = 1h;

    net::Loop& loop_;
    net::HttpClient& http_;
    const AgentLinks& links_;
    std::shared_ptr<const net::HttpCredentials> credentials_;
    std::optional<Instant>
        its_clock_;  ///< when it last answered, and the time that it reported then
    bool clocks_differ_ = false;
    ReceiverStatus status_;
    Outbox outbox_;
    net::Wakeup wakeup_;
};

AlertmanagerClient::AlertmanagerClient(net::Loop& loop, net::HttpClient& http, AgentLinks links)
    : loop_(loop), http_(http), links_(std::move(links)) {}

AlertmanagerClient::~AlertmanagerClient() = default;

void AlertmanagerClient::set_alertmanagers(
    const std::vector<std::string>& urls,
    const std::shared_ptr<const net::HttpCredentials>& credentials) {
    auto before = std::exchange(senders_, {});
    for (const auto& url : urls) {
        const auto same = std::ranges::find(before, url, [](const RunningSender& running) {
            return running.sender ? running.sender->url() : std::string{};
        });
        if (same != before.end()) {
            same->sender->set_credentials(credentials);
            senders_.push_back(std::move(*same));
            continue;
        }
        const auto sender = std::make_shared<AlertmanagerSender>(loop_, http_, url, links_);
        sender->set_credentials(credentials);
        senders_.push_back({sender, loop_.start(AlertmanagerSender::deliver(sender))});
    }
}

void AlertmanagerClient::update(const std::string& cluster, std::span<const Alert> alerts,
                                const PeerAlerts& of_peers) {
    for (const auto& running : senders_)
        running.sender->update(cluster, alerts, of_peers, resolve_delay_);
}

bool AlertmanagerClient::waits_for_peers() const {
    return std::ranges::any_of(
        senders_, [](const RunningSender& running) { return running.sender->waits_for_peers(); });
}

std::vector<ReceiverStatus> AlertmanagerClient::status() const {
    std::vector<ReceiverStatus> all;
    for (const auto& running : senders_) all.push_back(running.sender->status());
    return all;
}

}  // namespace druidwatch::alerting
