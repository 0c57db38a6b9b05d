#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "alerting/delivery/alertmanager_payload.hpp"
#include "alerting/delivery/receiver_status.hpp"
#include "alerting/delivery/sent_by_peers.hpp"
#include "net/http/http.hpp"
#include "net/loop/loop.hpp"

namespace druidwatch::alerting {

/// Sends every alert to every Alertmanager. Each Alertmanager has a coroutine of its own, so one
/// that hangs does not delay the others.
///
/// Use it in the loop's thread only. The loop and the HTTP client must outlive it.
class AlertmanagerClient {
  public:
    AlertmanagerClient(net::Loop& loop, net::HttpClient& http, AgentLinks links);
    ~AlertmanagerClient();
    AlertmanagerClient(const AlertmanagerClient&) = delete;
    AlertmanagerClient& operator=(const AlertmanagerClient&) = delete;

    /// Sets the Alertmanagers to send to, by their base URLs without a slash at the end. A new one
    /// gets all alerts with the next update. One that stays keeps its waiting alerts. One that is
    /// removed gets nothing more, so its alerts expire there.
    void set_alertmanagers(
        const std::vector<std::string>& urls,
        const std::shared_ptr<const net::HttpCredentials>& credentials = nullptr);

    /// For Alertmanager, alerts with other labels are new ones. The old ones expire.
    void set_labels(config::OwnLabels labels) { links_.labels = std::move(labels); }

    /// See `Outbox::update`.
    void set_resolve_delay(milliseconds delay) { resolve_delay_ = delay; }

    /// Takes the current alerts of one cluster, pending ones included. Sends what changed at once,
    /// but the end of an alert only when no other agent sends this alert as firing.
    void update(const std::string& cluster, std::span<const Alert> alerts,
                const PeerAlerts& of_peers = {});

    /// Whether the end of an alert waits for other agents.
    bool waits_for_peers() const;

    std::vector<ReceiverStatus> status() const;

    /// How long one request may take.
    static constexpr milliseconds deadline = 5s;

  private:
    class AlertmanagerSender;
    struct RunningSender {
        std::shared_ptr<AlertmanagerSender> sender;
        net::TaskHandle task;
    };

    net::Loop& loop_;
    net::HttpClient& http_;
    AgentLinks links_;
    milliseconds resolve_delay_{0};
    std::vector<RunningSender> senders_;
};

}  // namespace druidwatch::alerting
