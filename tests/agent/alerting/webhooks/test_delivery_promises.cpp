#include <list>
#include <random>

#include "alerting/webhooks/stored_alert.hpp"
#include "support/catch.hpp"

// Plays random alerts, reloads and restarts against a model of a receiver, in steps of one second.

namespace test_delivery_promises {

using namespace druidwatch;
using namespace druidwatch::alerting;
using invariants::Severity;
using enum SendResult::Outcome;

namespace {

enum class Mode { works, slow, down, refuses_large, refuses_one_text, throttles, loses_answers };

class World {
  public:
    /// With `loses_answers`, requests time out and the agent is killed.
    World(unsigned seed, bool loses_answers) : random_(seed), loses_answers_(loses_answers) {
        for (const auto* cluster : {"eu", "us"}) {
            for (int node = 0; node < 6; ++node)
                alerts_[cluster].push_back(
                    {.key = {cluster, Tier::broker, "NodeDown", std::to_string(node)},
                     .severity = node < 2 ? Severity::critical : Severity::warning,
                     .state = AlertState::resolved});
        }
        start();
    }

    void play() {
        for (int second = 0; second < 600; ++second) {
            change_something();
            step();
        }
        // A receiver that always refuses large messages must get all alerts, too.
        if (mode_ != Mode::refuses_large && mode_ != Mode::refuses_one_text) mode_ = Mode::works;
        for (int second = 0; second < 240; ++second) step();
    }

    std::set<LabelSet> firing() const {
        std::set<LabelSet> all;
        for (const auto& [cluster, alerts] : alerts_) {
            for (const auto& alert : alerts) {
                if (alert.state == AlertState::firing) all.insert(labels_of(alert, own_labels_));
            }
        }
        return all;
    }

    std::set<LabelSet> open_at_receiver;
    int received = 0;
    int duplicates = 0;
    int too_early = 0;

  private:
    struct Request {
        Notification message;
        SendResult answer;
        Monotonic answered_at;
        bool is_processed;  ///< just before the answer
    };

    unsigned below(unsigned limit) { return static_cast<unsigned>(random_() % limit); }

    void change_something() {
        const auto cluster = std::next(alerts_.begin(), below(2));
        auto& alert = cluster->second[below(6)];
        if (below(5) == 0) alert.state = below(2) == 0 ? AlertState::firing : AlertState::resolved;
        if (below(50) == 0) alert.severity = below(2) == 0 ? Severity::critical : Severity::warning;
        if (below(200) == 0) own_labels_["team"] = std::to_string(below(3));
        if (below(40) == 0) mode_ = static_cast<Mode>(below(loses_answers_ ? 7 : 6));
        if (below(150) == 0) is_stopping_ = true;
        if (below(200) == 0) {
            auto renamed = alerts_.extract(cluster);
            renamed.key() += "2";
            for (auto& one : renamed.mapped()) one.key.cluster = renamed.key();
            alerts_.insert(std::move(renamed));
            load_clusters();
        }
    }

    void load_clusters() { outbox_.keep_only({alerts_.begin()->first, alerts_.rbegin()->first}); }

    void start() {
        for (const auto& request : std::exchange(requests_, {})) {
            if (request.is_processed && below(2) == 0) process(request.message);
        }
        outbox_ = {};
        outbox_.configure({.repeats_firing = below(2) == 0,
                           .spacing = 2s,
                           .fits = [](const auto& message) { return size_of(message) <= 4; }});
        for (const auto& [cluster, documents] : storage_) {
            for (const auto& document : documents)
                outbox_.restore(parse_stored_alert(document, {}).value().open);
        }
        load_clusters();
        is_stopping_ = false;
        allowed_from_ = now_;
    }

    void store(const std::string& cluster) {
        auto& documents = storage_[cluster] = {};
        for (const auto& open : outbox_.open_alerts(cluster))
            documents.push_back(to_document({"url", open}));
    }

    static std::size_t size_of(const Notification& message) {
        return message.news.size() + message.still_firing.size();
    }

    Request receive(const Notification& message) {
        too_early += now_ < allowed_from_ ? 1 : 0;
        allowed_from_ = now_ + 2s;
        const auto has_bad_text = [](const Alert& alert) { return alert.key.node == "1"; };
        const bool is_bad = std::ranges::any_of(message.news, has_bad_text) ||
                            std::ranges::any_of(message.still_firing, has_bad_text);
        if ((mode_ == Mode::refuses_large && size_of(message) > 1) ||
            (mode_ == Mode::refuses_one_text && is_bad && !message.is_brief))
            return {message, {content_refused}, now_, false};
        if (mode_ == Mode::down) return {message, {not_delivered}, now_, false};
        if (mode_ == Mode::loses_answers) return {message, {uncertain}, now_ + 65s, below(2) == 0};
        if (mode_ == Mode::throttles) {
            allowed_from_ = now_ + 20s;
            return {message, {throttled, 20s}, now_, false};
        }
        return {message, {}, now_ + seconds(mode_ == Mode::slow ? below(61) : 0), true};
    }

    void process(const Notification& message) {
        for (const auto& alert : message.news) {
            const bool is_new = alert.state == AlertState::firing
                                    ? open_at_receiver.insert(alert.labels).second
                                    : open_at_receiver.erase(alert.labels) > 0;
            ++(is_new ? received : duplicates);
        }
        for (const auto& alert : message.still_firing) open_at_receiver.insert(alert.labels);
    }

    void step() {
        now_ += 1s;
        if (is_stopping_ && (loses_answers_ || !outbox_.has_open_requests())) start();
        for (const auto& [cluster, alerts] : alerts_) {
            if (outbox_.update(cluster, alerts, own_labels_, now_)) store(cluster);
        }
        while (!is_stopping_ && outbox_.next_due().value_or(now_ + 1s) <= now_) {
            const auto message = outbox_.take(now_).value();
            store(message.cluster);
            requests_.push_back(receive(message));
        }
        requests_.remove_if([this](const Request& request) {
            if (now_ < request.answered_at) return false;
            if (request.is_processed) process(request.message);
            outbox_.report(request.message, request.answer, now_);
            store(request.message.cluster);
            return true;
        });
    }

    std::mt19937 random_;
    bool loses_answers_;
    Monotonic now_{1h};
    std::map<std::string, std::vector<Alert>> alerts_;
    LabelSet own_labels_;
    WebhookOutbox outbox_;
    std::map<std::string, std::vector<std::string>> storage_;
    bool is_stopping_ = false;
    Mode mode_ = Mode::works;
    std::list<Request> requests_;
    Monotonic allowed_from_{};
};

}  // namespace

TEST_CASE("a receiver that works again knows exactly the alerts that fire") {
    for (unsigned seed = 0; seed < 120; ++seed) {
        CAPTURE(seed);
        const bool loses_answers = seed % 2 == 1;
        World world(seed, loses_answers);
        world.play();
        REQUIRE(world.received > 0);
        REQUIRE(world.open_at_receiver == world.firing());
        REQUIRE(world.too_early == 0);
        if (!loses_answers) REQUIRE(world.duplicates == 0);
    }
}

}  // namespace test_delivery_promises
