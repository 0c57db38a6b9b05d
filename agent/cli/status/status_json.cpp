#include "cli/status/status_json.hpp"

#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

namespace druidwatch::cli {
namespace {

namespace json = boost::json;

template <class T>
json::value or_null(const std::optional<T>& value) {
    return value ? json::value(*value) : json::value(nullptr);
}

json::array json_of(const std::vector<ApiWitness>& evidence) {
    json::array array;
    for (const auto& [who, said, at] : evidence) {
        array.push_back(json::object{{"who", who}, {"said", said}, {"at", rfc3339(at)}});
    }
    return array;
}

json::object json_of(const ApiAlert& alert) {
    return {{"alert", alert.name},
            {"severity", alert.severity},
            {"druid_cluster", alert.cluster},
            {"tier", alert.tier},
            {"node", alert.node},
            {"state", alert.state},
            {"since", rfc3339(alert.since)},
            {"in_maintenance", alert.in_maintenance},
            {"description", alert.description},
            {"probable_cause", alert.cause},
            {"runbook_url", alert.runbook_url},
            {"evidence", json_of(alert.evidence)}};
}

json::object json_of(const ApiNode& node) {
    return {{"node", node.node},
            {"state", node.state},
            {"note", node.note},
            {"leads", json::array(node.leads.begin(), node.leads.end())},
            {"lag_seconds", or_null(node.lag_seconds)},
            {"lag_bytes", or_null(node.lag_bytes)},
            {"query_seconds", or_null(node.query_seconds)},
            {"is_slow", node.is_slow},
            {"version", node.version},
            {"started_at", node.started ? json::value(rfc3339(*node.started)) : nullptr}};
}

json::object json_of(const ApiTier& tier) {
    json::array nodes;
    for (const auto& node : tier.nodes) nodes.push_back(json_of(node));
    return {{"tier", tier.tier}, {"headroom", or_null(tier.headroom)}, {"nodes", std::move(nodes)}};
}

json::object json_of(const ApiDataSource& source) {
    return {{"name", source.name},
            {"state", source.state},
            {"note", source.note},
            {"in_trouble", source.is_in_trouble},
            {"last_arrival_at", or_null(source.last_arrival.transform(rfc3339))},
            {"lag_seconds", or_null(source.lag_seconds)},
            {"lag_at_least", source.is_lag_at_least}};
}

json::object json_of(const ApiWorker& worker) {
    return {{"node", worker.node},
            {"state", worker.state},
            {"slots", or_null(worker.slots)},
            {"used_slots", or_null(worker.used_slots)}};
}

json::object json_of(const ApiCluster& cluster) {
    json::array tiers;
    for (const auto& tier : cluster.tiers) tiers.push_back(json_of(tier));
    json::array unknown;
    for (const auto& [tier, name, node, text] : cluster.unknowns) {
        unknown.push_back(
            json::object{{"tier", tier}, {"name", name}, {"node", node}, {"text", text}});
    }
    json::array refused;
    for (const auto& [node, check, said, remedy] : cluster.refusals) {
        refused.push_back(
            json::object{{"node", node}, {"question", check}, {"said", said}, {"remedy", remedy}});
    }
    json::array supervisors;
    for (const auto& one : cluster.supervisors)
        supervisors.push_back(
            json::object{{"id", one.id}, {"state", one.state}, {"note", one.note}});
    json::array sources;
    for (const auto& source : cluster.data_sources) sources.push_back(json_of(source));
    json::array workers;
    for (const auto& worker : cluster.workers) workers.push_back(json_of(worker));
    json::array queries;
    for (const auto& one : cluster.named_queries)
        queries.push_back(
            json::object{{"name", one.node}, {"state", one.state}, {"note", one.note}});
    json::array windows;
    for (const auto& [id, text] : cluster.windows)
        windows.push_back(json::object{{"id", id}, {"text", text}});
    return {{"name", cluster.name},
            {"stands", or_null(cluster.healthy)},
            {"sentence", cluster.sentence},
            {"tiers", std::move(tiers)},
            {"unknown", std::move(unknown)},
            {"refused_questions", std::move(refused)},
            {"supervisors", std::move(supervisors)},
            {"data_sources", std::move(sources)},
            {"workers", std::move(workers)},
            {"free_slots", or_null(cluster.free_slots)},
            {"named_queries", std::move(queries)},
            {"windows", std::move(windows)}};
}

}  // namespace

std::string status_json(const AgentView& view) {
    json::array clusters;
    for (const auto& cluster : view.clusters) clusters.push_back(json_of(cluster));
    json::array alerts;
    for (const auto& alert : view.alerts) {
        if (alert.is_open()) alerts.push_back(json_of(alert));
    }
    return json::serialize(json::object{{"status", exit_status(view)},
                                        {"agent", view.agent},
                                        {"version", view.version},
                                        {"config_file", or_null(view.config_file)},
                                        {"taken", rfc3339(view.taken)},
                                        {"clusters", std::move(clusters)},
                                        {"alerts", std::move(alerts)}}) +
           "\n";
}

}  // namespace druidwatch::cli
