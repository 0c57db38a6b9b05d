#include "cli/audit/json.hpp"

#include <boost/json.hpp>

#include "exporters/web/api/json_parts.hpp"

namespace druidwatch::cli::auditing {
namespace {

namespace json = boost::json;

json::object object_of(const Finding& finding) {
    return {{"id", finding.id},
            {"source", finding.source},
            {"sentence", finding.requirement},
            {"answer", name_of(finding.outcome.compliance)},
            {"text", finding.outcome.text},
            {"evidence", exporters::evidence_json(finding.outcome.evidence)},
            {"remedy", finding.remedy}};
}

json::object object_of(const ClusterAudit& audit) {
    json::array requirements;
    for (const auto& finding : audit.findings) requirements.push_back(object_of(finding));
    json::array losses;
    for (const auto& loss : audit.losses)
        losses.push_back(
            json::object{{"name", loss.name},
                         {"survives", name_of(loss.answer.outcome())},
                         {"objections", stopping::json_of(loss.answer).at("objections")}});
    json::array differences;
    for (const auto& [node, all] : audit.differences)
        differences.push_back(
            json::object{{"node", node}, {"differences", json::array(all.begin(), all.end())}});
    return {{"name", audit.cluster},
            {"kept", audit.count(Compliance::kept)},
            {"broken", audit.count(Compliance::broken)},
            {"unknown", audit.count(Compliance::unknown)},
            {"sentences", std::move(requirements)},
            {"settings", std::move(differences)},
            {"losses", std::move(losses)},
            {"not_watched", exporters::gaps_json(audit.gaps)}};
}

}  // namespace

std::string json_of(const std::vector<ClusterAudit>& audits, WallTime taken) {
    json::array clusters;
    for (const auto& audit : audits) clusters.push_back(object_of(audit));
    const json::object document{{"taken", rfc3339(taken)}, {"clusters", std::move(clusters)}};
    return json::serialize(document) + "\n";
}

}  // namespace druidwatch::cli::auditing
