#include "alerting/delivery/alertmanager_payload.hpp"

#include <algorithm>

#include <boost/json.hpp>
#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <fmt/ranges.h>

#include "alerting/runbooks.hpp"
#include "base/utf8.hpp"

namespace druidwatch::alerting {
namespace {

namespace json = boost::json;

json::object object_of(const std::map<std::string, std::string>& values) {
    json::object object;
    for (const auto& [name, value] : values) object.emplace(name, value);
    return object;
}

/// One line per witness: "m1:8081 at 2026-11-24T08:15:02.123Z: says that it leads".
std::string lines_of(const cluster::EvidenceList& evidence) {
    std::string lines;
    for (const auto& [who, said, at] : evidence) {
        lines += fmt::format("{}{} at {}: {}", lines.empty() ? "" : "\n", who, rfc3339(at), said);
    }
    return lines;
}

/// The page shows the cluster that stands after the "#".
std::string link_to_cluster(const std::string& page, const std::string& cluster) {
    if (cluster.empty()) return page;
    return fmt::format("{}/#{}", page, boost::urls::encode(cluster, boost::urls::unreserved_chars));
}

}  // namespace

std::string link_to_runbook(std::string_view runbooks, std::string_view runbook) {
    const auto star = runbooks.find('*');
    if (star == std::string_view::npos) return fmt::format("{}/{}", runbooks, runbook);
    return fmt::format("{}{}{}", runbooks.substr(0, star), runbook, runbooks.substr(star + 1));
}

std::map<std::string, std::string> annotations_of(const Alert& alert, const AgentLinks& links) {
    const auto description =
        alert.all_clear.empty() ? alert.description : alert.description + ' ' + alert.all_clear;
    std::map<std::string, std::string> annotations{
        {"summary", alert.summary},
        {"description", description},
        {"message", description},  // many templates read this name
        {"evidence", lines_of(alert.evidence)},
        {"nodes", fmt::format("{}", fmt::join(alert.nodes, ", "))},
        {"probable_cause", alert.probable_cause},
        {"probable_cause_text", invariants::describe_cause(alert.probable_cause)},
        {"related", invariants::describe_related(alert.key.tier, alert.probable_cause)},
        {"changed_before", fmt::format("{}", fmt::join(alert.changed_before, "\n"))},
        {"differs", alert.differs},
        {"agent", links.agent}};
    if (!is_watchdog(alert)) {
        annotations.emplace("violated_since", rfc3339(alert.violated_since));
        annotations.emplace("first_step", first_step(alert));
    }
    if (alert.over) {
        annotations.emplace("over_since", rfc3339(alert.over->since));
        annotations.emplace("lasted", human(std::max(alert.over->since, alert.violated_since) -
                                            alert.violated_since));
    }
    if (!alert.runbook_of_owner.empty()) {
        annotations.emplace("runbook_url", alert.runbook_of_owner);
    } else if (!links.runbooks.empty()) {
        const auto runbook = invariants::runbook_of({alert.key.tier, alert.key.name});
        const bool is_served_here = links.runbooks == links.external_url + "/runbooks";
        annotations.emplace("runbook_url", link_to_runbook(links.runbooks, runbook) +
                                               (is_served_here ? runbook_query(alert.key) : ""));
    }
    std::erase_if(annotations, [](const auto& annotation) { return annotation.second.empty(); });
    return annotations;
}

std::string alertmanager_payload(std::span<const Alert> alerts, const AgentLinks& links,
                                 WallTime now) {
    json::array array;
    for (const auto& alert : alerts) array.push_back(alert_object(alert, links, now));
    return as_utf8(json::serialize(array));
}

json::object alert_object(const Alert& alert, const AgentLinks& links, WallTime now) {
    const bool resolved = alert.state == AlertState::resolved;
    // If the clock was set back since, an end in the future would let the alert fire on.
    const auto ends = resolved ? std::min(alert.resolved_at, now) : now + ends_ahead;
    // Alertmanager refuses an alert that ends before it starts. That could happen if the clock was
    // set back.
    const auto starts = std::min({alert.firing_since, now, ends});
    const auto labels = labels_of(alert, links.labels.of(alert.key.cluster));
    json::object object{{"labels", object_of(labels)},
                        {"annotations", object_of(annotations_of(alert, links))},
                        {"startsAt", rfc3339(starts)},
                        {"endsAt", rfc3339(ends)}};
    if (!links.external_url.empty()) {
        object.emplace("generatorURL", link_to_cluster(links.external_url, alert.key.cluster));
    }
    return object;
}

}  // namespace druidwatch::alerting
