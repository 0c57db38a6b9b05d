#include "alerting/delivery/webhooks.hpp"

#include <set>

#include "alerting/remembered_json.hpp"
#include "base/json_fields.hpp"
#include "net/backoff.hpp"

namespace druidwatch::alerting {

struct Webhooks::Sender {
    explicit Sender(net::TimerWheel& wheel) : wakeup(wheel) {}

    WebhookTarget target;
    WebhookOutbox outbox;
    ReceiverStatus status;
    net::Wakeup wakeup;
};

void Webhooks::set_targets(std::vector<WebhookTarget> targets, config::OwnLabels labels) {
    links_.labels = std::move(labels);
    auto before = std::exchange(running_, {});
    for (auto& target : targets) {
        auto& [sender, task] = running_[target.settings.url_file] =
            std::move(before[target.settings.url_file]);
        if (!sender) {
            sender = std::make_shared<Sender>(loop_.wheel());
            task = loop_.start(deliver(sender));
        }
        sender->status.url = target.name;
        sender->target = std::move(target);
    }
}

void Webhooks::update(const std::string& cluster, std::span<const Alert> alerts) {
    for (const auto& [file, one] : running_) {
        auto& sender = *one.sender;
        sender.outbox.update(
            cluster, alerts,
            invariants::parse_severity(sender.target.settings.min_severity).value(),
            loop_.now().mono);
        if (sender.outbox.waiting() > 0) sender.wakeup.wake();
    }
}

net::Task<void> Webhooks::deliver(std::shared_ptr<Sender> sender) {
    net::Backoff backoff(1s, 30s);
    for (;;) {
        const auto message = sender->outbox.next();
        if (!message) {
            co_await sender->wakeup.wait_until(loop_.in(1h));
            continue;
        }
        const auto response = co_await http_.send(
            webhook_request(sender->target, *message, links_, loop_.now().wall));
        const auto error = webhook_error(sender->target, response);
        finish(*sender, *message, error);
        if (error.empty()) {
            backoff.begin_anew();
        } else {
            co_await loop_.wheel().sleep_until(loop_.in(backoff.next_pause()));
        }
    }
}

void Webhooks::finish(Sender& sender, const Notification& message, std::string error) {
    auto& status = sender.status;
    sender.outbox.report(message, error.empty());
    (error.empty() ? status.sent : status.failed) += message.news.size();
    if (error.empty()) {
        remember(sender, message.cluster);
    } else {
        status.failed_at = loop_.now().wall;
        if (error != status.last_error)
            loop_.log().warn("a webhook does not take messages",
                             {{"webhook", status.url}, {"error", error}});
    }
    status.last_error = std::move(error);
}

/// Each document has the `url_file` and an alert: ["slack.url","{...}"]
void Webhooks::remember(const Sender& sender, const std::string& cluster) const {
    const auto& file = sender.target.settings.url_file;
    std::vector<std::string> documents;
    for (const auto& alert : sender.outbox.told(cluster))
        documents.push_back(
            boost::json::serialize(boost::json::array{file, to_json({.alert = alert})}));
    remember_(std::move(documents), cluster + " " + file);
}

void Webhooks::restore(const std::vector<std::string>& documents) {
    std::set<std::pair<const Sender*, std::string>> restored;
    for (const auto& document : documents) {
        const auto parsed = parse_json(document);
        const auto* parts = parsed.if_array();
        if (!parts || parts->size() != 2 ||
            !std::ranges::all_of(*parts, &boost::json::value::is_string))
            continue;
        const auto its = running_.find(std::string(parts->front().get_string()));
        const auto told = parse_remembered(parts->back().get_string());
        if (its == running_.end() || !told) continue;
        its->second.sender->outbox.restore(told->alert);
        restored.emplace(its->second.sender.get(), told->alert.key.cluster);
    }
    for (const auto& [sender, cluster] : restored) remember(*sender, cluster);
}

std::vector<ReceiverStatus> Webhooks::status() const {
    std::vector<ReceiverStatus> all;
    for (const auto& [file, one] : running_)
        all.emplace_back(one.sender->status).waiting = one.sender->outbox.waiting();
    return all;
}

}  // namespace druidwatch::alerting
