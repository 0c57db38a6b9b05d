#include "exporters/web/api/documents.hpp"

#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>

#include "alerting/maintenance.hpp"
#include "base/url.hpp"
#include "config/maintenance.hpp"
#include "exporters/web/api/json_parts.hpp"

namespace druidwatch::exporters {
namespace {

boost::json::object headed(const watch::Snapshot& snapshot) {
    return {{"agent", snapshot.agent},
            {"version", snapshot.version},
            {"taken", rfc3339(snapshot.taken.wall)}};
}

/// The labels of the alerts that this agent sends as firing. A peer does not end these alerts.
boost::json::array sends_json(const watch::Snapshot& snapshot) {
    boost::json::array array;
    if (snapshot.alertmanagers.empty()) return array;
    for (const alerting::Alert& alert : snapshot.alerts()) {
        if (!alerting::is_sent_as_firing(alert)) continue;
        array.push_back(boost::json::value_from(alerting::labels_of(alert)));
    }
    return array;
}

/// Adds this agent's own maintenance windows, for its peers. If it also reported the windows of its
/// peers, two agents would keep a deleted window alive.
///
/// Windows for nodes have a list of their own. A peer of 0.4.0 does not know their nodes, and would
/// take them for windows of the whole cluster. So have accepted losses, which 0.5.0 does not know.
void add_own_windows(boost::json::object& document, const watch::Snapshot& snapshot) {
    auto own = snapshot.command_windows;
    if (snapshot.config)
        std::ranges::copy(snapshot.config->alerting.maintenance, std::back_inserter(own));
    const auto now = snapshot.taken.wall;
    alerting::Windows of_labels;
    alerting::Windows of_nodes;
    alerting::Windows acceptances;
    for (auto& window : own) {
        if (window.accepts_loss) {
            acceptances.push_back(std::move(window));
        } else if (window.from <= now && now <= window.to + alerting::ended_window_needed) {
            (window.nodes.empty() ? of_labels : of_nodes).push_back(std::move(window));
        }
    }
    document["maintenance"] = windows_json(of_labels);
    document["maintenance_of_nodes"] = windows_json(of_nodes);
    document["acceptances"] = windows_json(acceptances);
}

}  // namespace

boost::json::array windows_json(const alerting::Windows& windows) {
    boost::json::array array;
    for (const auto& window : windows) array.push_back(config::json_of(window));
    return array;
}

boost::json::array evidence_json(const cluster::EvidenceList& evidence) {
    boost::json::array array;
    for (const auto& witness : evidence) {
        array.push_back(boost::json::object{
            {"who", witness.who}, {"said", witness.said}, {"at", rfc3339(witness.at)}});
    }
    return array;
}

std::string clusters_document(const watch::Snapshot& snapshot) {
    auto document = headed(snapshot);
    document["config_file"] = snapshot.config_file;
    document["clusters"] = clusters_json(snapshot);
    document["sends"] = sends_json(snapshot);
    add_own_windows(document, snapshot);
    document["rolls"] = json_of(snapshot.rolls);
    if (snapshot.told) document["told"] = alerting::json_of(*snapshot.told);
    return boost::json::serialize(document);
}

std::optional<std::string> cluster_document(const watch::Snapshot& snapshot,
                                            std::string_view name) {
    for (const auto& cluster : snapshot.clusters) {
        if (cluster.view.name != name) continue;
        return boost::json::serialize(cluster_json(snapshot, cluster));
    }
    return {};
}

std::string alerts_document(const watch::Snapshot& snapshot, const LinkBases& links) {
    auto document = headed(snapshot);
    document["alerts"] = alerts_json(snapshot, links);
    auto& webhooks = document["webhooks"].emplace_array();
    for (const auto& one : snapshot.webhooks)
        webhooks.push_back(boost::json::object{
            {"name", one.url}, {"waiting", one.waiting}, {"error", one.last_error}});
    auto& alertmanagers = document["alertmanagers"].emplace_array();
    for (const auto& one : snapshot.alertmanagers) {
        alertmanagers.push_back(boost::json::object{
            {"url", without_login(one.url)}, {"waiting", one.waiting}, {"error", one.last_error}});
    }
    return boost::json::serialize(document);
}

std::string whole_document(const watch::Snapshot& snapshot, const LinkBases& links, Passed passed) {
    auto document = headed(snapshot);
    document["clusters"] = clusters_json(snapshot, passed);
    document["alerts"] = alerts_json(snapshot, links);
    return boost::json::serialize(document);
}

}  // namespace druidwatch::exporters
