#include "alerting/webhooks/webhooks.hpp"

#include "alerting/webhooks/stored_alert.hpp"

namespace druidwatch::alerting {

struct Webhooks::Sender {
    explicit Sender(net::TimerWheel& wheel) : wakeup(wheel) {}

    WebhookTarget target;
    std::string id;  ///< of the target
    WebhookOutbox outbox;
    ReceiverStatus status;
    net::Wakeup wakeup;
    bool is_removed = false;
};

void Webhooks::set_targets(std::vector<WebhookTarget> targets, const config::Config& config) {
    links_.labels = config::OwnLabels(config);
    clusters_ = {""};
    for (const auto& cluster : config.clusters) clusters_.insert(cluster.name);
    auto before = std::exchange(senders_, {});
    for (auto& target : targets) {
        senders_.insert(before.extract(target.settings.url_file));
        auto& sender = senders_[target.settings.url_file];
        if (!sender) {
            sender = std::make_shared<Sender>(loop_.wheel());
            loop_.spawn(send_when_due(sender));
        }
        if (target.url != sender->target.url || target.settings != sender->target.settings)
            sender->outbox.forget_failures();
        sender->outbox.configure(outbox_settings(target, links_));
        sender->outbox.keep_only(clusters_);
        sender->status.url = target.name;
        sender->id = target.id();
        sender->target = std::move(target);
    }
    for (const auto& [file, sender] : before) {
        sender->is_removed = true;
        sender->wakeup.wake();
    }
}

void Webhooks::update(const std::string& cluster, std::span<const Alert> alerts,
                      const incidents::Incident* incident) {
    for (const auto& [file, sender] : senders_) {
        const auto now = loop_.now().mono;
        if (sender->outbox.update(cluster, alerts, links_.labels.of(cluster), now, incident,
                                  peers_.of(sender->id, cluster, now)))
            remember(*sender, cluster);
        sender->wakeup.wake();
    }
}

net::Task<void> Webhooks::send_when_due(SenderPtr sender) {
    // After a restart, only the first `update` says which of the stored alerts still fire.
    co_await sender->wakeup.wait_until(loop_.in(1h));
    while (!sender->is_removed && !is_finishing_) {
        if (auto message = sender->outbox.take(loop_.now().mono))
            loop_.spawn(send(sender, *std::move(message)));
        co_await sender->wakeup.wait_until(sender->outbox.next_due().value_or(loop_.in(1h)));
    }
}

net::Task<void> Webhooks::send(SenderPtr sender, Notification message) {
    const auto target = sender->target;  // a reload may change it during the request
    remember(*sender, message.cluster);
    const auto response =
        co_await http_.send(webhook_request(target, message, links_, loop_.now().wall));
    const auto result = result_of(target, response);
    sender->outbox.report(message, result, loop_.now().mono);
    remember(*sender, message.cluster);
    sender->wakeup.wake();

    auto& status = sender->status;
    if (result.outcome == SendResult::Outcome::delivered) {
        status.sent += message.news.size();
        if (!sender->outbox.has_failed_alerts()) status.last_error.clear();
        co_return;
    }
    status.failed += message.news.size();
    status.failed_at = loop_.now().wall;
    if (std::exchange(status.last_error, result.error) != result.error)
        loop_.log().warn("a webhook does not take messages",
                         {{"webhook", status.url}, {"error", result.error}});
}

net::Task<void> Webhooks::finish() {
    is_finishing_ = true;
    for (const auto& [file, sender] : std::map(senders_)) {
        if (!sender->outbox.has_open_requests()) continue;
        loop_.log().info("waiting for a webhook's answer; a second signal stops the agent at once",
                         {{"webhook", sender->status.url}});
        while (sender->outbox.has_open_requests())
            co_await loop_.wheel().sleep_until(loop_.in(50ms));
    }
}

void Webhooks::remember(const Sender& sender, const std::string& cluster) const {
    const auto& file = sender.target.settings.url_file;
    std::vector<std::string> documents;
    for (const auto& open : sender.outbox.open_alerts(cluster))
        documents.push_back(to_document({file, open}));
    remember_(std::move(documents), cluster + " " + file);
}

void Webhooks::restore(const std::vector<std::string>& documents) {
    std::set<std::pair<SenderPtr, std::string>> restored;
    for (const auto& document : documents) {
        const auto stored = parse_stored_alert(document, links_.labels);
        if (!stored || !senders_.contains(stored->url_file)) continue;
        const auto& sender = senders_.at(stored->url_file);
        sender->outbox.restore(stored->open);
        restored.emplace(sender, stored->open.alert.key.cluster);
    }
    for (const auto& [file, sender] : senders_) sender->outbox.keep_only(clusters_);
    for (const auto& [sender, cluster] : restored) remember(*sender, cluster);
}

std::vector<ReceiverStatus> Webhooks::status() const {
    std::vector<ReceiverStatus> all;
    for (const auto& [file, sender] : senders_)
        all.emplace_back(sender->status).waiting = sender->outbox.waiting();
    return all;
}

bool Webhooks::waits_for_peers() const {
    return std::ranges::any_of(senders_, [&](const auto& one) {
        return one.second->outbox.waits_for_peers(loop_.now().mono);
    });
}

ToldByReceiver Webhooks::told() const {
    ToldByReceiver all;
    for (const auto& [file, sender] : senders_) all[sender->id].merge(sender->outbox.told());
    return all;
}

}  // namespace druidwatch::alerting
