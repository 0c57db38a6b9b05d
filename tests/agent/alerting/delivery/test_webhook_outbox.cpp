#include "alerting/delivery/webhook_request.hpp"
#include "support/catch.hpp"

namespace test_webhook_outbox {

using namespace druidwatch;
using namespace druidwatch::alerting;
using invariants::Severity;

namespace {

struct Outage {
    WebhookOutbox outbox;
    Severity least = Severity::warning;
    Monotonic now{1h};
    Alert cause{.key = {"p", Tier::zookeeper, "QuorumLost", ""},
                .severity = Severity::critical,
                .state = AlertState::firing};
    Alert consequence{.key = {"p", Tier::coordinator, "NoLeader", ""},
                      .severity = Severity::critical,
                      .state = AlertState::firing};

    /// The messages of this time: "+" for a beginning, "-" for an end.
    std::string during(seconds time, bool accepted = true) {
        std::string told;
        for (const auto end = now + time; now < end; now += 1s) {
            outbox.update("p", std::array{cause, consequence}, least, now);
            const auto message = outbox.next();
            if (!message) continue;
            for (const auto& alert : message->news)
                told += (alert.state == AlertState::firing ? "+" : "-") + alert.key.name;
            told += ';';
            outbox.report(*message, accepted);
        }
        return told;
    }
};

}  // namespace

TEST_CASE_METHOD(Outage, "a webhook gets the cause once, and its end") {
    cause.state = AlertState::pending;
    CHECK(during(20s).empty());
    cause.state = AlertState::firing;
    CHECK(during(7s, false) == "+QuorumLost;+QuorumLost;");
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
    SECTION("it is in maintenance") { cause.in_maintenance = true; }
    SECTION("it is below the least severity") { cause.severity = Severity::info; }
    CHECK(during(1min) == "+NoLeader;");
}

TEST_CASE_METHOD(Outage, "a warning stands for no critical alert") {
    cause.severity = Severity::warning;
    CHECK(during(1min) == "+NoLeader+QuorumLost;");
}

TEST_CASE_METHOD(Outage, "Slack gets a server's text as text, and no error has the URL") {
    const WebhookTarget target{.settings = {.format = config::WebhookFormat::slack},
                               .url = "https://h/services/T1/very-secret?k=also-secret"};
    cause.description = "<!channel> & co";
    CHECK(
        webhook_request(target, {"p", {cause}}, {}, {}).body.contains("&lt;!channel&gt; &amp; co"));
    CHECK(webhook_error(target,
                        net::HttpResponse{.status = 404, .body = "no very-secret, also-secret"}) ==
          "HTTP 404 no ***, ***");
}

}  // namespace test_webhook_outbox
