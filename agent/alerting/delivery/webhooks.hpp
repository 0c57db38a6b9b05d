#pragma once

#include <functional>

#include "alerting/delivery/receiver_status.hpp"
#include "alerting/delivery/webhook_request.hpp"
#include "net/loop/loop.hpp"

namespace druidwatch::alerting {

/// Sends messages to the webhooks of the configuration. Each has a coroutine of its own, so one
/// that hangs does not delay the others.
///
/// Use it in the loop's thread only. The loop and the HTTP client must outlive it.
class Webhooks {
  public:
    /// Stores what was told, for the next start. It replaces the documents of the same group.
    using Remember =
        std::function<void(std::vector<std::string> documents, const std::string& group)>;

    Webhooks(net::Loop& loop, net::HttpClient& http, AgentLinks links, Remember remember)
        : loop_(loop), http_(http), links_(std::move(links)), remember_(std::move(remember)) {}

    /// A webhook with the same `url_file` as before is not told anything twice.
    void set_targets(std::vector<WebhookTarget> targets, config::OwnLabels labels);
    /// Call it after the first `set_targets`. Ignores the documents of others.
    void restore(const std::vector<std::string>& documents);
    void update(const std::string& cluster, std::span<const Alert> alerts);
    std::vector<ReceiverStatus> status() const;

  private:
    struct Sender;
    struct Running {
        std::shared_ptr<Sender> sender;
        net::TaskHandle task;
    };

    net::Task<void> deliver(std::shared_ptr<Sender> sender);
    void finish(Sender& sender, const Notification& message, std::string error);
    void remember(const Sender& sender, const std::string& cluster) const;

    net::Loop& loop_;
    net::HttpClient& http_;
    AgentLinks links_;
    Remember remember_;
    std::map<std::string, Running> running_;  ///< by `url_file`
};

}  // namespace druidwatch::alerting
