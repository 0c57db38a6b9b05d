#include "watch/peers/peers.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/endpoint.hpp"
#include "base/url.hpp"
#include "net/loop/off_loop.hpp"
#include "probes/http_login_pause.hpp"

namespace druidwatch::watch {
namespace {

using cluster::PeerObservation;

std::string refusal(int status) {
    if (status == 401) return "HTTP 401; name a user of that agent in alerting.peers_client";
    return fmt::format("HTTP {}", status);
}

}  // namespace

std::string name_of_peer(const std::string& url) {
    return fmt::format("{}{}", address_of_url(url), path_of_url(url));
}

std::vector<std::string> urls_of_others(std::vector<std::string> peers, const std::string& agent) {
    std::erase_if(
        peers, [&](const std::string& url) { return is_same_address(name_of_peer(url), agent); });
    return peers;
}

/// Asks one peer. The coroutine holds it, because after it is cancelled it still runs until its
/// next await.
class Peers::Asker {
  public:
    Asker(net::Loop& loop, net::HttpClient& http, std::string url, Heard heard, bool hurried)
        : loop_(loop),
          http_(http),
          heard_(std::move(heard)),
          hurried_(hurried),

          turn_(loop.wheel()) {
        status_.peer = name_of_peer(url);
        status_.url = std::move(url);
    }

    static net::Task<void> ask(std::shared_ptr<Asker> self) {
        for (;;) {
            self->asked_ = self->loop_.now();
            net::HttpRequest request;
            request.url = self->status_.url + "/api/v1/clusters";
            request.deadline = deadline;
            request.max_body = largest_answer;
            request.credentials = self->credentials_;
            auto went = co_await probes::exchange_unless_paused(self->loop_, self->http_,
                                                                std::move(request), *self->logins_,
                                                                "peer at " + self->status_.url);
            auto& response = went.response;
            if (!response) {
                self->unanswered(response.error());
            } else if (response->status != 200) {
                self->failed(refusal(response->status));
            } else {
                // With many nodes this takes milliseconds.
                auto read = [body = std::move(response->body)] { return read_peer_report(body); };
                auto report =
                    co_await net::run_off_loop(self->loop_, Monotonic::max(), std::move(read));
                if (report) self->take(*std::move(report));
            }
            while (self->loop_.now().mono < self->due()) {
                co_await self->turn_.wait_until(self->due());
            }
        }
    }

    void set_hurried(bool so) {
        hurried_ = so;
        if (so) turn_.wake();
    }

    void set_login(std::shared_ptr<const net::HttpCredentials> credentials,
                   std::shared_ptr<probes::LoginMemory> logins) {
        credentials_ = std::move(credentials);
        logins_ = std::move(logins);
    }

    const PeerStatus& status() const { return status_; }

  private:
    using Report = std::expected<PeerReport, std::string>;

    void take(Report report) {
        if (!report) {
            failed(std::move(report.error()));
        } else if (report->taken == taken_) {
            failed(fmt::format("it answers, but has had no new view since {}", taken_));
        } else {
            taken_ = report->taken;
            if (!status_.answers.value_or(false)) {
                loop_.log().info("a peer answers", {{"peer", status_.peer}});
            }
            status_ = {.peer = status_.peer, .url = status_.url, .answers = true};
            // A peer that stood still may answer with its view from before, in which all seems
            // fresh.
            if (!std::exchange(has_timed_out_, false)) heard_(status_.peer, *report, asked_);
        }
    }

    void unanswered(const Failure& failure) {
        if (loop_.may_have_missed(failure, asked_.mono, loop_.now().mono)) return;
        has_timed_out_ = failure.reason == Reason::timed_out;
        failed(to_string(failure));
    }

    void failed(std::string error) {
        if (status_.answers.value_or(true)) {
            status_.silent_since = asked_;
            loop_.log().warn("a peer does not answer", {{"peer", status_.peer}, {"error", error}});
        }
        status_.answers = false;
        status_.error = std::move(error);
        status_.failed_at = loop_.now().wall;
    }

    Monotonic due() const {
        return asked_.mono +
               (hurried_ ? PeerObservation::hurried_interval : PeerObservation::interval);
    }

    net::Loop& loop_;
    net::HttpClient& http_;
    const Heard heard_;
    bool hurried_;
    std::shared_ptr<const net::HttpCredentials> credentials_;
    std::shared_ptr<probes::LoginMemory> logins_;
    net::Wakeup turn_;  ///< wakes the coroutine when the peer may be due sooner
    Instant asked_{};
    std::string taken_;
    bool has_timed_out_ = false;
    PeerStatus status_;
};

Peers::Peers(net::Loop& loop, net::HttpClient& http, Heard heard)
    : loop_(loop), http_(http), heard_(std::move(heard)) {}

Peers::~Peers() = default;

void Peers::set_peers(const std::vector<std::string>& urls,
                      const std::shared_ptr<const net::HttpCredentials>& credentials,
                      const std::shared_ptr<probes::LoginMemory>& logins) {
    auto before = std::exchange(asked_, {});
    for (const auto& url : urls) {
        const auto same = std::ranges::find_if(
            before, [&](const Asked& one) { return one.asker && one.asker->status().url == url; });
        if (same != before.end()) {
            same->asker->set_login(credentials, logins);
            asked_.push_back(std::move(*same));
            continue;
        }
        const auto asker = std::make_shared<Asker>(loop_, http_, url, heard_, hurried_);
        asker->set_login(credentials, logins);
        asked_.push_back({asker, loop_.start(Asker::ask(asker))});
    }
}

void Peers::set_hurried(bool so) {
    if (std::exchange(hurried_, so) == so) return;
    for (const auto& one : asked_) one.asker->set_hurried(so);
}

std::vector<PeerStatus> Peers::status() const {
    std::vector<PeerStatus> all;
    for (const auto& one : asked_) all.push_back(one.asker->status());
    return all;
}

}  // namespace druidwatch::watch
