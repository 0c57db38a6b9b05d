#include "alerting/lifecycle.hpp"
#include "alerting/remembered_json.hpp"
#include "alerting/runbooks.hpp"
#include "alerting/webhooks/chat_message.hpp"
#include "alerting/webhooks/stored_alert.hpp"
#include "alerting/webhooks/webhook_request.hpp"
#include "support/catch.hpp"

namespace test_webhook_request {

using namespace druidwatch;
using namespace druidwatch::alerting;
using enum config::WebhookFormat;

namespace {

Alert broker_down(const std::string& node, const std::string& description) {
    return {.key = {"eu", Tier::broker, "NodeDown", node},
            .state = AlertState::firing,
            .summary = "A Broker is down.",
            .description = description};
}

}  // namespace

TEST_CASE("a chat message says what is broken and what to do, and quotes the server") {
    const auto alert = broker_down("b1:8082", "` <!channel> @all\n[a](b) & c");
    const Notification message{"eu", {{alert}, {broker_down("b2:8082", "")}}};
    const AgentLinks links{.runbooks = "http://w"};
    CHECK(chat_text(slack, message, links) ==
          "*[FIRING] eu: A Broker is down.* `b1:8082`\n"
          "`' ‹!channel› ＠all [a](b) &amp; c`\n"
          "First: " +
              std::string(first_step(alert)) +
              " <http://w/broker/NodeDown|Runbook>\n"
              "warning DruidHaNodeDown (broker), fault since 1970-01-01T00:00:00.000Z\n"
              "The same alert for `b2:8082`");
    CHECK(chat_text(mattermost, message, links).contains("[Runbook](http://w/broker/NodeDown)"));
}

TEST_CASE("an all-clear has the sentence of the verdict that has ended the alert") {
    const WebhookTarget target{.settings = {.format = GENERATE(alertmanager, slack)}};
    WebhookOutbox outbox;
    outbox.configure(outbox_settings(target, {}));
    Lifecycle lifecycle;
    AlertInput input{.key = {"eu", Tier::overlord, "StreamUnreachable", "views"},
                     .state = invariants::State::violated};
    std::vector<std::string> bodies;
    for (auto time = 0s; time < 10min; time += 1s) {
        if (time == 5min) {
            input.state = invariants::State::holds;
            input.all_clear = "views now has lag 2 s.";
        }
        const auto now = Instant{} + 1h + time;
        lifecycle.step(std::array{input}, now);
        outbox.update("eu", lifecycle.alerts(), {}, now.mono);
        const auto message = outbox.take(now.mono);
        if (!message) continue;
        bodies.push_back(webhook_request(target, *message, {}, {}).body);
        outbox.report(*message, {}, now.mono);
    }
    REQUIRE(bodies.size() == 2);
    CHECK(bodies.back().contains(input.all_clear));
}

TEST_CASE("every alert has a first step of one line") {
    for (const auto& row : invariants::catalog()) {
        const auto step = first_step({.key = {"eu", row.id.tier, std::string(row.id.name), ""}});
        CAPTURE(row.id.name, step);
        CHECK((step.ends_with('.') && !step.contains('\n')));
    }
}

TEST_CASE("a large outage arrives whole, in messages no larger than that of test-alert") {
    const auto format = GENERATE(alertmanager, slack, discord);
    const WebhookTarget target{.settings = {.format = format}};
    std::vector<Alert> alerts(150);
    for (std::size_t i = 0; i < alerts.size(); ++i)
        alerts[i] = broker_down(std::to_string(i), std::string(i == 0 ? 70'000 : 300, '&'));
    const auto size_of = [&](const net::HttpRequest& request) {
        if (format == alertmanager) return request.body.size();
        return boost::json::parse(request.body).as_object().begin()->value().as_string().size();
    };
    const auto largest = size_of(largest_request(target, {"eu", {{alerts[1]}}}, {}, {}));
    CHECK(largest == (format == alertmanager ? 65'536 : 2000));
    WebhookOutbox outbox;
    outbox.configure(outbox_settings(target, {}));
    std::size_t sent = 0;
    for (Monotonic now{1h}; now < Monotonic(1h + 2min); now += 3s) {
        outbox.update("eu", alerts, {}, now);
        const auto message = outbox.take(now);
        if (!message) continue;
        CHECK(size_of(webhook_request(target, *message, {}, {})) <= largest);
        sent += message->news.size();
        outbox.report(*message, {}, now);
    }
    CHECK(sent == alerts.size());
}

TEST_CASE("the URL of a chat chooses the format, or shows that it is wrong") {
    for (const auto& [url, format] :
         {std::pair("https://hooks.slack.com/services/T/B/x", slack),
          {"https://discord.com/api/webhooks/1/x", discord},
          {"https://discord.com/api/webhooks/1/x/slack", slack},
          {"https://chat.googleapis.com/v1/spaces/A/messages?key=k", google_chat}}) {
        CHECK(WebhookTarget{.url = url}.format() == format);
        CHECK_FALSE(WebhookTarget{.url = url}.format_mistake());
        CHECK(WebhookTarget{.settings = {.format = teams}, .url = url}.format_mistake());
    }
    CHECK(WebhookTarget{.url = "https://nodiscord.com/webhooks/1"}.format() == alertmanager);
    WebhookTarget workflow{.url = "https://prod-1.westus.logic.azure.com:443/workflows/1"};
    CHECK(workflow.format_mistake().value().remedy.contains("format: teams"));
    workflow.settings.format = teams;
    CHECK_FALSE(workflow.format_mistake());
}

TEST_CASE("the answer says whether the message may have arrived, and no error has the URL") {
    using enum SendResult::Outcome;
    const WebhookTarget target{.url = "https://h/services/T1/very-secret?k=also-secret"};
    for (const auto& [status, outcome] : {std::pair(204, delivered),
                                          {413, content_refused},
                                          {429, throttled},
                                          {404, not_delivered},
                                          {504, uncertain}})
        CHECK(result_of(target, net::HttpResponse{.status = status}).outcome == outcome);
    CHECK(result_of(target, std::unexpected(Failure{.reason = Reason::timed_out})).outcome ==
          uncertain);
    CHECK(result_of(target, std::unexpected(Failure{.reason = Reason::refused})).outcome ==
          not_delivered);
    CHECK(result_of(target, net::HttpResponse{.status = 404, .body = "no very-secret, also-secret"})
              .error == "HTTP 404 no ***, ***");
}

TEST_CASE("an alert that 0.2.0 has stored is confirmed, and has the current labels") {
    const auto alert = broker_down("b1:8082", "");
    const auto document = serialize(boost::json::array{"slack.url", to_json({.alert = alert})});
    const config::OwnLabels labels(config::Config{.alerting = {.external_labels = {{"a", "b"}}}});
    const auto stored = parse_stored_alert(document, labels).value();
    CHECK(stored.open.is_confirmed);
    CHECK(stored.open.alert.labels == labels_of(alert, {{"a", "b"}}));
    CHECK_FALSE(parse_stored_alert(to_json({.alert = alert}), labels));
}

}  // namespace test_webhook_request
