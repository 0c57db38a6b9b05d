#include <boost/json.hpp>
#include <fmt/format.h>

#include "agent/cli/audit/judged.hpp"
#include "alerting/webhooks/chat_message.hpp"
#include "alerting/webhooks/webhook_request.hpp"
#include "cli/audit/text.hpp"
#include "cli/discover/yaml.hpp"
#include "cli/drill/drill.hpp"
#include "cli/nagios.hpp"
#include "cli/report/report_text.hpp"
#include "cli/status/screen.hpp"
#include "exporters/web/api/documents.hpp"
#include "exporters/web/api/node_json.hpp"
#include "incidents/report_json.hpp"
#include "support/story.hpp"
#include "watch/event_detector.hpp"
#include "watch/part_recorder.hpp"

using namespace druidwatch;

namespace {

alerting::AgentLinks links() {
    return {"watch1:19105", "http://watch1:19105", "http://watch1:19105/runbooks"};
}

cli::AgentView view_of(watch::Snapshot snapshot) {
    snapshot.config_file = "/etc/druidwatch/druidwatch.yml";
    return cli::read_agent_view(exporters::clusters_document(snapshot),
                                exporters::alerts_document(snapshot, {links().runbooks}))
        .value();
}

/// A Broker is killed, and is back after 25 s.
std::string drill() {
    test::Story story([](test::Scene& scene, seconds at) {
        scene.all_is_well();
        if (at >= 10s && at < 35s)
            scene.fails_broker("b2", Reason::refused).fails_query("b2", Reason::refused);
    });
    cli::Drill drill(view_of(story.until(5s).snapshot()));
    for (auto at = 6s; at < 1min && !drill.over(); ++at)
        drill.take_view(view_of(story.until(at).snapshot()));
    return drill_text(drill.report());
}

/// A second Overlord leads for 20 s.
struct TwoLeaders {
    std::string first_message;
    incidents::Report report;

    TwoLeaders() {
        auto story = test::story("two-leaders-repaired");
        constexpr auto slack = config::WebhookFormat::slack;
        const auto from = story.until(0s).snapshot().taken.wall;
        watch::EventDetector alerts;
        watch::PartRecorder parts;
        incidents::ReportBuilder builder(
            {from, from + 1h, incidents::ReportQuery::Content::timeline});
        alerting::WebhookOutbox outbox;
        outbox.configure(alerting::outbox_settings({.settings = {.format = slack}}, links()));
        for (auto at = 1s; at < 7min; ++at) {
            const auto seen = story.until(at).snapshot();
            for (const auto& event : alerts.new_events(seen)) builder.take(event);
            for (const auto& event : parts.new_events(seen)) builder.take(event);
            outbox.update("production", seen.clusters.front().alerts, {}, seen.taken.mono,
                          parts.incident_of("production"));
            if (const auto message = outbox.take(seen.taken.mono); message && first_message.empty())
                first_message = chat_text(slack, *message, links());
        }
        report = std::move(builder).finish(from + 1h);
    }
};

/// One ZooKeeper member is down.
std::string audit() {
    test::Scene scene;
    scene.all_is_well();
    const auto now = scene.at(1s).instant();
    const auto refuse = [&](auto& history, const std::string& what) {
        history.record(
            {.asked = now,
             .answered = now,
             .answer = std::unexpected(Failure{Reason::refused, what, "", "Connection refused"})});
    };
    auto& member = scene.view().zookeeper->members.back();
    refuse(member.new_session, "new session");
    refuse(member.ruok, "ruok");
    refuse(member.state, "mntr");
    return cli::auditing::text_of({test::audit(scene, test::answers_of(scene))});
}

std::string discover() {
    cli::discovering::Found found{
        .begun_with = "zk1:2181", .asked_members = {{"zk1", 2181}}, .base_path = "/druid"};
    found.properties_from = {"m1:8081", test::Scene::properties()};
    for (const auto& [role, host, port] :
         {std::tuple("COORDINATOR", "m", 8081), {"OVERLORD", "m", 8081}, {"BROKER", "b", 8082}}) {
        for (const int number : {1, 2})
            found.processes.push_back(
                {.role = role, .host = host + std::to_string(number), .plaintext_port = port});
    }
    auto draft = draft_of(found, "production");
    const Failure no_password{Reason::authentication, {}, {}, "no password supplied"};
    draft.gaps = {watch::gap_of_node(Tier::metadata, "pg-vip:5432", no_password, draft)};
    draft.metadata_store.reset();
    return yaml_of(found, draft);
}

boost::json::value ok_to_stop(std::string_view node) {
    const auto snapshot = test::story("healthy").until(1min).snapshot();
    return boost::json::parse(exporters::node_document(snapshot, "production", node).value())
        .at("ok_to_stop_text");
}

incidents::Report with_objective(incidents::Report report) {
    for (auto& [name, cluster] : report.clusters) cluster.objective = 99.9;
    return report;
}

}  // namespace

/// Prints the output of commands for scripted clusters, as one JSON object. examples.py puts the
/// texts into the manual.
int main() {
    const auto outage = test::story("two-leaders").until(74s).snapshot();
    const alerting::Alert alert = outage.alerts().front();
    const auto [first_message, report] = TwoLeaders();
    constexpr auto text = cli::OutputFormat::text;
    const boost::json::object examples{
        {"check", cli::nagios_result(outage).text},
        {"status", cli::status_screen(view_of(outage), {})},
        {"slack", first_message},
        {"report",
         availability_text(availability_json(with_objective(report)), text) +
             incident_list_text(boost::json::parse(incidents_document(report)).as_object(), text)},
        {"incident",
         incident_text(incident_json(report, "production-20261124T000100Z").value(), text)},
        {"alert", alert_object(alert, links(), outage.taken.wall)},
        {"drill", drill()},
        {"audit", audit()},
        {"discover", discover()},
        {"m2:8081", ok_to_stop("m2:8081")},
        {"pg1:5432", ok_to_stop("pg1:5432")}};
    fmt::print("{}\n", serialize(examples));
}
