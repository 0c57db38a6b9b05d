#include "exporters/web/report_routes.hpp"

#include <boost/json/serialize.hpp>

#include "exporters/web/api/history_query.hpp"
#include "exporters/web/history_lookup.hpp"
#include "incidents/report_json.hpp"
#include "watch/stored_report.hpp"

namespace druidwatch::exporters {
namespace {

using incidents::Report;
using incidents::ReportQuery;

Response from_report(const Context& context, const ReportQuery& query,
                     std::function<Response(Report&)> answer) {
    if (!context.snapshot) return error_response(503, "nothing has been watched yet");
    // If the agent hangs, the time since its last snapshot is unrecorded.
    const auto now = context.is_too_old() ? context.snapshot->taken.wall : context.now.wall;
    return from_history(
        context, [query, now, snapshot = context.snapshot,
                  answer = std::move(answer)](const history::HistoryWriter& archive) {
            auto report = watch::read_report(archive, query, now);
            for (const auto& cluster : snapshot->clusters) {
                if (!query.cluster || query.cluster == cluster.view.name)
                    report.include(cluster.view.name);
            }
            if (query.cluster && report.clusters.empty())
                return error_response(404, "no cluster is called " + *query.cluster);
            return answer(report);
        });
}

std::optional<double> configured_objective(const watch::Snapshot& snapshot,
                                           const std::string& cluster) {
    if (!snapshot.config) return {};
    const auto& all = snapshot.config->clusters;
    const auto found = std::ranges::find(all, cluster, &config::Cluster::name);
    return found == all.end() ? std::nullopt : found->objective;
}

}  // namespace

Response availability(const Request& request, const Context& context, std::string_view) {
    auto asked = read_report_query(request.query(), context.now.wall);
    if (!asked) return error_response(400, asked.error());
    asked->query.content =
        asked->has_details ? ReportQuery::Content::lanes : ReportQuery::Content::availability;
    return from_report(context, asked->query,
                       [objective = asked->objective, snapshot = context.snapshot](Report& report) {
                           for (auto& [name, cluster] : report.clusters)
                               cluster.objective =
                                   objective ? objective : configured_objective(*snapshot, name);
                           return json_response(boost::json::serialize(availability_json(report)));
                       });
}

Response all_incidents(const Request& request, const Context& context, std::string_view) {
    const auto asked = read_report_query(request.query(), context.now.wall);
    if (!asked) return error_response(400, asked.error());
    return from_report(context, asked->query, [limit = asked->limit](const Report& report) {
        return json_response(incidents_document(report, limit));
    });
}

Response one_incident(const Request&, const Context& context, std::string_view id) {
    const auto parsed = incidents::parse_id(id);
    if (!parsed)
        return error_response(404, "the id of an incident looks like production-20270102T195210Z");
    const auto& [cluster, began] = *parsed;
    return from_report(
        context, {began, began + 1s, ReportQuery::Content::timeline, cluster},
        [wanted = std::string(id)](const Report& report) {
            const auto found = incident_json(report, wanted);
            return found
                       ? json_response(boost::json::serialize(*found))
                       : error_response(404, "the history of this agent has no incident " + wanted);
        });
}

}  // namespace druidwatch::exporters
