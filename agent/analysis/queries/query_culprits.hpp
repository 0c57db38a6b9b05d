#pragma once

#include "analysis/queries/query_faults.hpp"

namespace druidwatch::analysis {

/// What an alert says about the culprits of failed queries.
struct QueryCulprits {
    std::vector<std::string> nodes{};  ///< empty for a connection, for the data, or if not known
    /// For the runbook and the picture: "historical", "task", "busy", "connection", "broker",
    /// "entry", "data" or "unclear".
    std::string_view kind{};
    std::string sentences{};  ///< each after a space; empty if there is nothing to add
};

/// `faults` must not be empty. The first one decides the kind.
QueryCulprits culprits_of(const cluster::DruidView& druid, std::span<const QueryFault> faults);

/// "Historical h1:8083"
std::string title_of_server(const cluster::DruidView& druid, const std::string& server);

/// The last failed query, and what the agent's direct requests show. Adds no line twice.
void add_evidence_of(const QueryFault& fault, const cluster::DruidView& druid,
                     cluster::EvidenceList& list);

}  // namespace druidwatch::analysis
