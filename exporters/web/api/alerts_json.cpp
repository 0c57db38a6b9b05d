#include "alerting/runbooks.hpp"
#include "exporters/web/api/json_parts.hpp"
#include "exporters/web/links.hpp"

namespace druidwatch::exporters {
namespace {

namespace json = boost::json;

/// The URL by which a browser reaches Alertmanager; empty if the agent sends no alerts.
std::string alertmanager_for_people(const watch::Snapshot& snapshot) {
    if (snapshot.alertmanagers.empty()) return {};
    const auto* configured =
        snapshot.config ? &snapshot.config->alerting.alertmanagers_external_url : nullptr;
    return configured && !configured->empty() ? *configured : snapshot.alertmanagers.front().url;
}

json::object alert_json(const alerting::Alert& alert, const std::string& alertmanager,
                        const LinkBases& links) {
    json::object object{{"alert", invariants::alert_name(alert.key.name)},
                        {"severity", invariants::name_of(alert.severity)},
                        {"druid_cluster", alert.key.cluster},
                        {"tier", name_of(alert.key.tier)},
                        {"node", alert.key.node},
                        {"state", alerting::name_of(alert.state)},
                        {"since", rfc3339(alert.violated_since)}};
    if (alert.state == alerting::AlertState::resolved) {
        object["resolved_at"] = rfc3339(alert.resolved_at);
    }
    if (alert.over && alert.state == alerting::AlertState::firing) {
        object["over_since"] = rfc3339(alert.over->since);
        object["closes_at"] = rfc3339(alert.over->alert_closes);
    }
    if (alert.is_recovering())
        object["recovering_since"] = rfc3339(*alert.series->recovering_since);
    if (!alert.key.data_source.empty()) object["datasource"] = alert.key.data_source;
    object["nodes"] = json::array(alert.nodes.begin(), alert.nodes.end());
    object["in_maintenance"] = alert.in_maintenance;
    if (alert.restart_awaited_until)
        object["restart_awaited_until"] = rfc3339(*alert.restart_awaited_until);
    object["summary"] = alert.summary;
    object["description"] = alert.description;
    object["probable_cause"] = alert.probable_cause;
    object["probable_cause_text"] = invariants::describe_cause(alert.probable_cause);
    object["related"] = invariants::describe_related(alert.key.tier, alert.probable_cause);
    object["changed_before"] =
        json::array(alert.changed_before.begin(), alert.changed_before.end());
    object["differs"] = alert.differs;
    object["first_step"] = first_step(alert);
    object["runbook_url"] = runbook_url(links.runbooks, alert);
    if (!alertmanager.empty()) object["silence_url"] = silence_url(alertmanager, alert);
    object["evidence"] = evidence_json(alert.evidence);
    return object;
}

}  // namespace

json::array alerts_json(const watch::Snapshot& snapshot, const LinkBases& links) {
    const auto alertmanager = alertmanager_for_people(snapshot);
    json::array array;
    for (const alerting::Alert& alert : snapshot.alerts()) {
        array.push_back(alert_json(alert, alertmanager, links));
    }
    return array;
}

}  // namespace druidwatch::exporters
