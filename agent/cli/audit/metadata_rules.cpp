#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/metadata/databases.hpp"
#include "analysis/metadata/failover_manager.hpp"
#include "cli/audit/rules.hpp"

namespace druidwatch::cli::auditing {
namespace {

using analysis::evidence_from_all;

/// The result if no metadata store is configured. If the masters say that they use Derby, it is
/// broken: Derby runs inside one Coordinator.
Outcome without_nodes(const AuditInput& input) {
    cluster::EvidenceList derby;
    for (const auto& [process, version, properties, settings] : input.answers.processes) {
        if (!process.is_master() || !properties.answer) continue;
        if (properties.answer->storage_type != "derby") continue;
        derby.push_back(
            analysis::said(process.node, properties, "druid.metadata.storage.type=derby"));
    }
    if (derby.empty())
        return unknown("No metadata store is configured, so druidwatch can't ask it.");
    return {Compliance::broken,
            "The metadata store is Derby. It runs inside one Coordinator, and stops with it.",
            std::move(derby),
            "Move the metadata to PostgreSQL or MySQL with a standby: see \"Metadata Migration\" "
            "in Druid's documentation."};
}

/// The file's word must do, because nobody can ask that standby.
Outcome left_to_provider(const AuditInput& input) {
    return by_catalog(
        input, {{Tier::metadata, "NoPrimary"}},
        kept("The configuration says that the provider has a standby. It is not watched.",
             evidence_from_all(*input.view().metadata)));
}

std::string who_promotes(const cluster::MetadataView& view) {
    using enum config::ManagerKind;
    if (view.manager == patroni) return "Patroni would promote it.";
    if (view.manager == repmgr)
        return "repmgrd would promote it if repmgr.conf has failover=automatic, which the agent "
               "can't see.";
    if (view.manager == external) return "Something else does the failover, which is not watched.";
    if (!analysis::unwatched_failover(view)) return "The nodes fail over by themselves.";
    return "No failover manager is known, so failover is not watched.";
}

}  // namespace

Outcome store_is_replicated(const AuditInput& input) {
    const auto& view = input.view().metadata;
    if (!view) return without_nodes(input);
    if (view->has_standby_at_provider()) return left_to_provider(input);
    auto evidence = evidence_from_all(*view);
    std::vector<std::string> standbys;
    bool all_report = true;
    for (const auto& node : view->nodes) {
        const auto* state = node.state.current(input.now);
        all_report = all_report && state;
        if (!state || &node == view->primary(input.now)) continue;
        if (is_streaming(*state) || state->group) standbys.push_back(node.node);
    }
    auto outcome =
        !standbys.empty() ? kept(fmt::format("{} replicates.", analysis::enumerate(standbys)),
                                 std::move(evidence))
        : all_report
            ? broken("No node is a standby that replicates.", std::move(evidence))
            : unknown("Some nodes do not report whether they are a standby.", std::move(evidence));
    return by_catalog(input,
                      {{Tier::metadata, "NoPrimary"},
                       {Tier::metadata, "ReplicationBroken"},
                       {Tier::metadata, "ForeignNode"}},
                      std::move(outcome));
}

Outcome store_can_fail_over(const AuditInput& input) {
    const auto& view = input.view().metadata;
    if (!view) return without_nodes(input);
    if (view->has_standby_at_provider()) return left_to_provider(input);
    return by_catalog(
        input,
        {{Tier::metadata, "NoPrimary"},
         {Tier::metadata, "SplitBrain"},
         {Tier::metadata, "NoFailoverCandidate"}},
        kept("A standby has all changes of the primary, or nearly all. " + who_promotes(*view),
             evidence_from_all(*view)));
}

Outcome address_leads_to_primary(const AuditInput& input) {
    const auto& view = input.view().metadata;
    if (!view) return without_nodes(input);
    if (!view->endpoint) {
        return unknown(
            "The address that Druid connects to is not known: it is not configured, and no master "
            "reports it.");
    }
    cluster::EvidenceList evidence;
    for (const auto& host : view->endpoint->hosts) {
        for (auto& line : analysis::evidence_from(host)) evidence.push_back(std::move(line));
    }
    return by_catalog(input,
                      {{Tier::metadata, "EndpointNotPrimary"}, {Tier::metadata, "DruidOnStandby"}},
                      kept("The address leads to the primary.", std::move(evidence)));
}

}  // namespace druidwatch::cli::auditing
