#include <fmt/format.h>

#include "base/text.hpp"
#include "config/maintenance.hpp"
#include "config/sections/sections.hpp"
#include "config/webhook_format.hpp"
#include "config/yaml/codecs.hpp"
#include "config/yaml/section.hpp"

namespace druidwatch::config {
namespace {

Codec<std::string> alert_name() {
    auto parse = [](std::string_view text) -> Parsed<std::string> {
        if (text.starts_with("DruidHa") && text.size() > 7) return std::string(text);
        return std::unexpected(
            Complaint{fmt::format("`{}` is not the name of an alert", text),
                      "write a name that begins with DruidHa, such as DruidHaReplicationLag"});
    };
    return scalar_codec<std::string>("the name of an alert, such as DruidHaReplicationLag", parse,
                                     [](const std::string& name) { return name; });
}

Codec<std::string> severity() {
    return one_of<std::string>(
        {{"critical", "critical"}, {"warning", "warning"}, {"info", "info"}, {"none", "none"}});
}

Codec<Heartbeat> heartbeat_section() {
    Section<Heartbeat> section{
        "a map with url_file",
        {required(key("url_file", &Heartbeat::url_file, secret_file(),
                      "The file with the URL that the agent calls. Keep the URL secret: anybody "
                      "who knows it can send false heartbeats.")),
         key("interval", &Heartbeat::interval, duration(1s, 24h),
             "How often the agent calls the URL.")}};
    return map_of(with_keys(std::move(section), &Heartbeat::client, client_keys()));
}

Codec<Webhook> webhook_section() {
    Section<Webhook> section{
        "a map with url_file, format and min_severity",
        {required(key("url_file", &Webhook::url_file, secret_file(),
                      "The file with the URL. Anybody who knows it can send messages.")),
         key("format", &Webhook::format, one_of(webhook_formats()),
             "The JSON of Alertmanager's webhooks, or a message for a chat. Without this key, the "
             "agent recognizes the URLs of Slack, Discord and Google Chat, and else uses "
             "`alertmanager`."),
         key("min_severity", &Webhook::min_severity,
             one_of<std::string>(
                 {{"critical", "critical"}, {"warning", "warning"}, {"info", "info"}}),
             "The least severity that is sent."),
         key("match", &Webhook::match,
             named("a map of labels, such as {team: data}", one_line(), one_line()),
             "The webhook gets only the alerts with these labels."),
         key("send_resolved", &Webhook::send_resolved, boolean(),
             "Whether the webhook gets a message when an alert resolves."),
         key("repeat_interval", &Webhook::repeat_interval, duration(0s, 24h * 7),
             "How long after the last message a chat is reminded of a critical fault that still "
             "lasts. With 0s, there is no reminder.")}};
    return map_of(with_keys(std::move(section), &Webhook::client, client_keys()));
}

Codec<Override> override_section() {
    auto check = [](Override& change, const Value& map, Problems& problems) {
        const auto place = map.find("alert")->place;
        change.line = place.line;
        change.column = place.column;
        if (change.severity || change.hold) return;
        problems.add(map.place, "the override changes nothing", "add severity or hold");
    };
    return map_of(Section<Override>{
        "a map with alert, match, severity and hold",
        {required(key("alert", &Override::alert, alert_name(), "The alert to change.")),
         key("match", &Override::match, label_match(),
             "The labels that the alert must have. Without `match`, the override is for every "
             "alert with that name."),
         key("severity", &Override::severity, severity(), "The new severity."),
         key("hold", &Override::hold, duration(0ms, 24h * 7),
             "The new hold: how long the invariant must be violated before the alert fires.")},
        check});
}

Codec<FlapDamping> flap_damping_section() {
    return map_of(
        Section<FlapDamping>{"a map with fires, within and calm",
                             {key("fires", &FlapDamping::fires, count(2, 100),
                                  "How often an alert must fire before the agent damps it."),
                              key("within", &FlapDamping::within, duration(1s, 24h),
                                  "The time within which it must fire so often."),
                              key("calm", &FlapDamping::calm, duration(0ms, 24h),
                                  "A damped alert resolves after nothing was wrong for this time. "
                                  "With 0s, no alert is damped.")}});
}

Codec<Maintenance> maintenance_section() {
    auto check = [](Maintenance& window, const Value& map, Problems& problems) {
        sort_without_doubles(window.nodes);
        if (map.find("nodes") && window.nodes.empty())
            problems.add(map.find("nodes")->place, "the list is empty",
                         "name a node, or remove `nodes` to cover all alerts");
        if (window.from < window.to) return;
        problems.add(map.find("to")->place, "the maintenance ends before it begins",
                     "write a time after `from`");
    };
    const auto reason =
        scalar_codec<std::string>("one line of at most 200 characters", parse_reason,
                                  [](const std::string& text) { return text; });
    return map_of(Section<Maintenance>{
        "a map with match, from and to",
        {key("match", &Maintenance::match, label_match(),
             "Alerts with these labels are not sent. Without `match`, no alert is sent."),
         required(key("from", &Maintenance::from, wall_time(), "When it begins.")),
         required(key("to", &Maintenance::to, wall_time(), "When it ends.")),
         key("nodes", &Maintenance::nodes, list_of(one_line(), std::identity()),
             "Nodes, each as host:port or as its URL. Then the window covers only the alerts that "
             "follow from the stop of these nodes."),
         key("reason", &Maintenance::reason, reason, "What people see beside the window.")},
        check});
}

}  // namespace

Codec<Alerting> alerting_section() {
    const auto by_what_it_matches = [](const Override& change) {
        auto text = change.alert;
        for (const auto& [label, value] : change.match) text += " " + label + "=" + value;
        return text;
    };
    const auto by_when_it_is = [](const Maintenance& window) {
        auto text = print_wall_time(window.from) + " to " + print_wall_time(window.to);
        for (const auto& [label, value] : window.match) text += " " + label + "=" + value;
        for (const auto& node : window.nodes) text += " " + node;
        return text;
    };
    return map_of(Section<Alerting>{
        "a map with alertmanagers, alertmanagers_external_url, alertmanagers_client, heartbeat, "
        "peers, peers_client, overrides, maintenance and flap_damping",
        {key("alertmanagers", &Alerting::alertmanagers, urls({"/api/v2", "/metrics"}),
             "The URL of every Alertmanager. The agent sends every alert to each of them, so do "
             "not write the address of a load balancer."),
         key("alertmanagers_external_url", &Alerting::alertmanagers_external_url, url(),
             "The URL by which people reach Alertmanager in a browser. The page uses it for the "
             "link `silence`. Without this key, it uses the first URL of `alertmanagers`."),
         key("alertmanagers_client", &Alerting::alertmanagers_client, map_of(client_keys()),
             "The login, TLS and proxy for the Alertmanagers."),
         // Alertmanager ends an alert by itself after four minutes without news.
         key("resolve_delay", &Alerting::resolve_delay, duration(0s, 3min),
             "How long the agent waits before it tells Alertmanager that an alert has ended. Set "
             "it if vmalert sends the same alerts, because vmalert sees their end later."),
         key("webhooks", &Alerting::webhooks,
             list_of(webhook_section(), std::mem_fn(&Webhook::url_file)),
             "Receivers that get messages without an Alertmanager."),
         key("external_labels", &Alerting::external_labels, labels(),
             "Labels for all alerts, metrics and rules."),
         key("heartbeat", &Alerting::heartbeat, heartbeat_section(),
             "A URL that the agent calls as long as it completes its rounds of checks."),
         key("peers", &Alerting::peers, urls({"/metrics"}),
             "The other agents that watch the same clusters."),
         key("peers_client", &Alerting::peers_client, map_of(client_keys()),
             "The login, TLS and proxy for the peers. The user must be in their "
             "--web.config.file."),
         key("overrides", &Alerting::overrides, list_of(override_section(), by_what_it_matches),
             "Changes the severity or the hold of alerts. If several overrides match an alert, the "
             "last one counts. So write the general ones first."),
         key("maintenance", &Alerting::maintenance, list_of(maintenance_section(), by_when_it_is),
             "Times at which some alerts are not sent. `druidwatch maintenance` adds more."),
         key("maintenance_users", &Alerting::maintenance_users,
             list_of(one_line(), std::identity()),
             "The users of --web.config.file who may begin and end maintenance windows over the "
             "network."),
         key("restart_grace", &Alerting::restart_grace, duration(0s, 1h),
             "How long the warnings about a Druid process wait after it has ended normally. With "
             "0s, a normal end is told like a crash."),
         key("flap_damping", &Alerting::flap_damping, flap_damping_section(),
             "Keeps an alert firing if it fires and resolves again and again.")}});
}

}  // namespace druidwatch::config
