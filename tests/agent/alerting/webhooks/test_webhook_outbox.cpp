#include "alerting/webhooks/webhook_request.hpp"
#include "support/catch.hpp"

namespace test_webhook_outbox {

using namespace druidwatch;
using namespace druidwatch::alerting;
using invariants::Severity;
using enum SendResult::Outcome;

namespace {

struct Outage {
    WebhookOutbox outbox;
    Monotonic now{1h};
    Alert cause{.key = {"p", Tier::zookeeper, "QuorumLost", ""},
                .severity = Severity::critical,
                .state = AlertState::firing};
    Alert consequence{.key = {"p", Tier::coordinator, "NoLeader", ""},
                      .severity = Severity::critical,
                      .state = AlertState::firing};

    Outage() { outbox.configure(outbox_settings({}, {})); }

    /// The messages of this time: "+" fires, "-" resolves, "x" is withdrawn, "~" is brief.
    std::string during(seconds time, const std::optional<SendResult>& answer = SendResult{}) {
        std::string sent;
        for (const auto end = now + time; now < end; now += 1s) {
            outbox.update("p", std::array{cause, consequence}, {}, now);
            const auto message = outbox.take(now);
            if (!message) continue;
            for (const auto& alert : message->news) {
                const auto* mark = alert.state == AlertState::firing ? "+" : "-";
                sent += (alert.is_withdrawn ? "x" : mark) + alert.key.name;
            }
            sent += message->is_brief ? "~;" : ";";
            if (answer) outbox.report(*message, *answer, now);
        }
        return sent;
    }
};

}  // namespace

TEST_CASE_METHOD(Outage, "a webhook gets the cause once, and its end") {
    cause.state = AlertState::pending;
    CHECK(during(20s).empty());
    cause.state = AlertState::firing;
    CHECK(during(7s, SendResult{not_delivered}) == "+QuorumLost;+QuorumLost;");
    CHECK(during(10min) == "+QuorumLost;");
    cause.state = AlertState::resolved;
    CHECK(during(20s) == "-QuorumLost;");
    SECTION("the consequence ends soon") {
        consequence.state = AlertState::resolved;
        CHECK(during(10min).empty());
    }
    SECTION("the consequence stays") { CHECK(during(20s) == "+NoLeader;"); }
}

TEST_CASE_METHOD(Outage, "a cause that pages nobody hides no critical alert") {
    SECTION("it never fires") { cause.state = AlertState::pending; }
    SECTION("it is from before a restart") { cause.basis = Basis::remembered; }
    SECTION("it is in maintenance") { cause.in_maintenance = true; }
    SECTION("it is below the least severity") { cause.severity = Severity::info; }
    CHECK(during(1min) == "+NoLeader;");
}

TEST_CASE_METHOD(Outage, "a cause that is only kept open hides no later fault") {
    const bool is_later = GENERATE(true, false);
    cause.over = {.since = consequence.firing_since - (is_later ? 60s : 10s)};
    CHECK(during(1min).contains("+NoLeader") == is_later);
}

TEST_CASE_METHOD(Outage, "a warning stands for no critical alert") {
    cause.severity = Severity::warning;
    CHECK(during(1min) == "+NoLeader;+QuorumLost;");
}

TEST_CASE_METHOD(Outage, "a critical alert waits for no other message") {
    cause.state = AlertState::resolved;
    consequence.severity = GENERATE(Severity::critical, Severity::warning);
    std::optional<SendResult> answer;
    SECTION("the other one has no answer") { answer.reset(); }
    SECTION("it is refused") { answer = {content_refused}; }
    SECTION("it fails") { answer = {uncertain}; }
    CHECK(during(45s, answer).starts_with("+NoLeader;"));
    cause.state = AlertState::firing;
    CHECK(during(6s) == "+QuorumLost;");
}

TEST_CASE_METHOD(Outage, "a refused message is split, and then shortened") {
    consequence.key.name = "MultipleLeaders";
    CHECK(
        during(10s, SendResult{content_refused}) ==
        "+QuorumLost+MultipleLeaders;+QuorumLost;+MultipleLeaders;+QuorumLost~;+MultipleLeaders~;");
}

TEST_CASE_METHOD(Outage, "only an alert that may have arrived gets its end") {
    const auto outcome = GENERATE(uncertain, not_delivered);
    CHECK(during(6s, SendResult{outcome}) == "+QuorumLost;");
    cause.state = consequence.state = AlertState::resolved;
    CHECK(during(1min) == (outcome == uncertain ? "-QuorumLost;" : ""));
    CHECK(outbox.waiting() == 0);
}

TEST_CASE_METHOD(Outage, "a new severity replaces the alert, and does not claim a repair") {
    cause.severity = consequence.severity = Severity::warning;
    CHECK(during(1min) == "+QuorumLost;");
    cause.severity = Severity::critical;
    CHECK(during(1min) == "+QuorumLost;xQuorumLost;");
}

TEST_CASE_METHOD(Outage, "a webhook gets only what matches, also if another team has the cause") {
    outbox.configure(outbox_settings({.settings = {.match = {{"team", "data"}}}}, {}));
    CHECK(during(1min).empty());
    consequence.labels_of_owner = {{"team", "data"}};
    CHECK(during(1min) == "+NoLeader;");
}

TEST_CASE_METHOD(Outage, "without send_resolved, an alert is still sent each time it fires") {
    outbox.configure(outbox_settings({.settings = {.send_resolved = false}}, {}));
    CHECK(during(1min) == "+QuorumLost;");
    cause.state = consequence.state = AlertState::resolved;
    CHECK(during(1min).empty());
    cause.state = AlertState::firing;
    CHECK(during(1min) == "+QuorumLost;");
}

}  // namespace test_webhook_outbox
