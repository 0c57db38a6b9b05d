#pragma once

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "exporters/web/api/documents.hpp"
#include "watch/gaps/gap_list.hpp"

namespace druidwatch::exporters {

boost::json::array windows_json(const std::vector<config::Maintenance>& windows);
boost::json::array evidence_json(const cluster::EvidenceList& evidence);
boost::json::array clusters_json(const watch::Snapshot& snapshot, Passed passed = Passed::listed);
boost::json::object cluster_json(const watch::Snapshot& snapshot,
                                 const watch::ClusterSnapshot& cluster,
                                 Passed passed = Passed::listed);
boost::json::array alerts_json(const watch::Snapshot& snapshot, const LinkBases& links);

boost::json::array gaps_json(const watch::GapList& gaps);

}  // namespace druidwatch::exporters
