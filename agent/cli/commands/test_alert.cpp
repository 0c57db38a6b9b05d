#include <fmt/format.h>

#include "alerting/delivery/alertmanager.hpp"
#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "cli/commands/commands.hpp"
#include "cli/default_config.hpp"
#include "cli/startup.hpp"
#include "cli/terminal.hpp"
#include "watch/reload/credentials.hpp"

namespace druidwatch::cli {

namespace {

/// Says what Alertmanager does with the alert. A proxy may not allow this request.
///
///     [{"receivers":[{"name":"warning"}],"status":{"state":"active", ...}, ...}]
std::string describe_route(const Result<net::HttpResponse>& response) {
    try {
        const auto alert = parse_json(response.value().body).at(0);
        if (alert.at("status").at("state") == "suppressed")
            return "; it is silenced or inhibited there, so nobody gets it";
        std::string text;
        for (const auto& receiver : alert.at("receivers").as_array())
            text += (text.empty() ? "; its route leads to " : ", ") +
                    druidwatch::text_of(receiver.as_object(), "name");
        return text;
    } catch (const std::exception&) {
        return {};
    }
}

/// Sends one alert to all receivers at the same time, resolves it, and prints a line for each.
class AlertTest {
  public:
    AlertTest(const Startup& startup, const Options& options, const std::string& cluster)
        : startup_(startup),
          links_{.agent = agent_name(options), .labels = config::OwnLabels(startup.config)},
          alert_{.key = {cluster, Tier::agent, "Test", links_.agent},
                 .severity = options.severity,
                 .state = alerting::AlertState::firing,
                 .violated_since = loop_.now().wall,
                 .firing_since = loop_.now().wall,
                 .summary = "This is a test of druidwatch.",
                 .description = "Somebody ran druidwatch test-alert. Nothing is wrong."},
          is_largest_(options.is_largest) {}

    /// Returns whether all receivers have accepted both messages.
    bool run() {
        const auto& alerting = startup_.config.alerting;
        for (const auto& url : alerting.alertmanagers)
            start("Alertmanager " + url, to_alertmanager(url));
        for (const auto& target : watch::webhooks_of(alerting, startup_.secrets.values))
            start(target.name, to_webhook(target));
        loop_.run();
        return !has_failed_;
    }

  private:
    /// What follows "accepted the alert", or the error.
    using Sent = std::expected<std::string, std::string>;

    void start(std::string name, net::Task<Sent> task) {
        ++running_;
        loop_.spawn(report(std::move(name), std::move(task)));
    }

    net::Task<void> report(std::string name, net::Task<Sent> task) {
        const auto sent = co_await std::move(task);
        has_failed_ = has_failed_ || !sent;
        fmt::print("{:6}  {}: {}\n", sent ? "ok" : "FAILED", name,
                   without_control_characters(sent ? "accepted the alert" + *sent : sent.error()));
        if (--running_ == 0) loop_.stop();
    }

    net::Task<Sent> to_alertmanager(std::string url) {
        const auto credentials = watch::credentials_of(
            startup_.config.alerting.alertmanagers_client, startup_.secrets.values);
        const net::HttpRequest look{
            .url = url + "/api/v2/alerts?filter=alertname%3D%22DruidHaTest%22",
            .deadline = alerting::AlertmanagerClient::deadline,
            .credentials = credentials};
        const auto first = co_await http_.send(look);
        const auto now = first && first->date ? *first->date : loop_.now().wall;
        auto alert = alert_;
        // Alertmanager skips `group_wait` for an alert that is older.
        alert.firing_since = now - 10min;
        alert.resolved_at = now;
        std::string route;
        for (const auto state : {alerting::AlertState::firing, alerting::AlertState::resolved}) {
            alert.state = state;
            const auto response = co_await http_.send(
                {.method = "POST",
                 .url = url + "/api/v2/alerts",
                 .body = alertmanager_payload(std::span(&alert, 1), links_, now),
                 .content_type = "application/json",
                 .deadline = look.deadline,
                 .credentials = credentials,
                 .needs_only_status = true});
            if (!response) co_return std::unexpected(response.error().answer);
            if (response->status / 100 != 2)
                co_return std::unexpected(
                    failure_of_status(response->status, response->location + response->body)
                        .answer);
            if (state == alerting::AlertState::resolved) break;
            co_await loop_.wheel().sleep_until(loop_.in(2s));  // for its notification
            route = describe_route(co_await http_.send(look));
        }
        co_return " and the message that resolves it" + route;
    }

    /// Sends the alert, and then resolves it.
    net::Task<Sent> to_webhook(alerting::WebhookTarget target) {
        using enum alerting::SendResult::Outcome;
        const auto& cluster = alert_.key.cluster;
        const auto now = loop_.now().wall;
        const auto spacing = outbox_settings(target, links_).spacing;
        alerting::Notification message{cluster,
                                       {{alert_, labels_of(alert_, links_.labels.of(cluster))}}};
        std::string remark;
        auto request = is_largest_ ? largest_request(target, message, links_, now)
                                   : webhook_request(target, message, links_, now);
        auto response = co_await http_.send(std::move(request));
        if (is_largest_ && result_of(target, response).outcome == content_refused) {
            remark = "; it refuses the largest message, so the agent will split long messages";
            co_await loop_.wheel().sleep_until(loop_.in(spacing));
            response = co_await http_.send(webhook_request(target, message, links_, now));
        }
        if (result_of(target, response).outcome == delivered && target.settings.send_resolved) {
            message.news.front().state = alerting::AlertState::resolved;
            message.news.front().resolved_at = now;
            co_await loop_.wheel().sleep_until(loop_.in(spacing));
            response = co_await http_.send(webhook_request(target, message, links_, now));
            remark.insert(0, " and the message that resolves it");
        }
        const auto result = result_of(target, response);
        if (result.outcome == content_refused)
            co_return std::unexpected(result.error + "; check that `format` fits this service");
        if (result.outcome != delivered) co_return std::unexpected(result.error);
        if (response->status == 202) remark += "; HTTP 202 only means queued, so check the arrival";
        co_return remark;
    }

    const Startup& startup_;
    net::Loop loop_;
    net::HttpClient http_{loop_};
    alerting::AgentLinks links_;
    alerting::Alert alert_;
    bool is_largest_;
    int running_ = 0;
    bool has_failed_ = false;
};

}  // namespace

int test_alert(const Options& options) {
    report_default_config(options);
    const auto startup = prepare(options);
    for (const auto& line : startup ? startup->warnings : startup.error()) print_message(line);
    if (!startup) return 1;
    const auto& config = startup->config;
    const auto cluster = options.cluster_name.value_or(config.clusters.front().name);
    if (std::ranges::count(config.clusters, cluster, &config::Cluster::name) == 0) {
        print_message(fmt::format("the configuration has no cluster `{}`", cluster));
        return 1;
    }
    if (config.alerting.alertmanagers.empty() && config.alerting.webhooks.empty()) {
        print_message("there is no receiver: add alerting.webhooks or alerting.alertmanagers");
        return 1;
    }
    return AlertTest(*startup, options, cluster).run() ? 0 : 1;
}

}  // namespace druidwatch::cli
