#include "exporters/web/api/documents.hpp"

#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>

#include "base/url.hpp"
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

/// The maintenance windows in this agent's own file, for its peers. If it also reported the windows
/// of its peers, two agents would keep a deleted window alive.
boost::json::array maintenance_json(const watch::Snapshot& snapshot) {
    // An alert about something that is over needs the window that was open when it happened.
    constexpr milliseconds still_needed = 1h;
    const auto now = snapshot.taken.wall;
    boost::json::array array;
    if (!snapshot.config) return array;
    for (const auto& [match, from, to] : snapshot.config->alerting.maintenance) {
        if (now < from || to + still_needed < now) continue;
        array.push_back(boost::json::object{{"match", boost::json::value_from(match)},
                                            {"from", rfc3339(from)},
                                            {"to", rfc3339(to)}});
    }
    return array;
}

}  // namespace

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
    document["maintenance"] = maintenance_json(snapshot);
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

std::string whole_document(const watch::Snapshot& snapshot, const LinkBases& links) {
    auto document = headed(snapshot);
    document["clusters"] = clusters_json(snapshot);
    document["alerts"] = alerts_json(snapshot, links);
    return boost::json::serialize(document);
}

}  // namespace druidwatch::exporters
