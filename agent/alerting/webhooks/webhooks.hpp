#pragma once

#include <functional>

#include "alerting/delivery/receiver_status.hpp"
#include "alerting/webhooks/webhook_request.hpp"
#include "net/loop/loop.hpp"

namespace druidwatch::alerting {

/// Connects the `WebhookOutbox` of each webhook to the network, the clock and the storage.
///
/// Use it in the loop's thread only. The loop and the HTTP client must outlive it.
class Webhooks {
  public:
    /// Stores documents for the next start. It replaces the documents of the same group.
    using Remember =
        std::function<void(std::vector<std::string> documents, const std::string& group)>;

    Webhooks(net::Loop& loop, net::HttpClient& http, AgentLinks links, Remember remember)
        : loop_(loop), http_(http), links_(std::move(links)), remember_(std::move(remember)) {}

    /// A webhook with the same `url_file` as before is the same receiver.
    void set_targets(std::vector<WebhookTarget> targets, const config::Config& config);
    /// Call it after the first `set_targets`. Ignores the documents of others.
    void restore(const std::vector<std::string>& documents);
    void update(const std::string& cluster, std::span<const Alert> alerts,
                const incidents::Incident* incident);
    std::vector<ReceiverStatus> status() const;

    void hear(const std::string& peer, PeersOfWebhooks::Report report) {
        peers_.hear(peer, std::move(report));
    }
    bool waits_for_peers() const;
    /// For the peers.
    ToldByReceiver told() const;

    /// Starts no more requests, and waits for the answers to the open ones. Without an answer, the
    /// next start would send the message again.
    net::Task<void> finish();

  private:
    struct Sender;
    using SenderPtr = std::shared_ptr<Sender>;

    net::Task<void> send_when_due(SenderPtr sender);
    net::Task<void> send(SenderPtr sender, Notification message);
    void remember(const Sender& sender, const std::string& cluster) const;

    net::Loop& loop_;
    net::HttpClient& http_;
    AgentLinks links_;
    Remember remember_;
    std::set<std::string> clusters_;            ///< "" stands for the agent itself
    std::map<std::string, SenderPtr> senders_;  ///< by `url_file`
    PeersOfWebhooks peers_;
    bool is_finishing_ = false;
};

}  // namespace druidwatch::alerting
