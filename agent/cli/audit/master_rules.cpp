#include <set>

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "cli/audit/rules.hpp"
#include "cluster/metadata/connect_uri.hpp"
#include "invariants/masters/role_evidence.hpp"

namespace druidwatch::cli::auditing {
namespace {

using cluster::Master;
using cluster::Role;

std::vector<const Master*> masters_of(const AuditInput& input, Role role) {
    std::vector<const Master*> found;
    if (!input.druid()) return found;
    for (const auto& master : input.druid()->masters) {
        if (master.role(role)) found.push_back(&master);
    }
    return found;
}

Outcome nobody_known(Role role) {
    return unknown(fmt::format("No {} is known.", display_name(role)));
}

/// Names the database and its tables, without the rest of the URI. Empty if one of these is
/// unknown.
std::string store_of(const cluster::DruidProperties& reported) {
    const bool has_place = !reported.connect_uri.empty() || reported.storage_type == "derby";
    if (!has_place || reported.storage_type.empty() || reported.tables_base.empty()) return {};
    return fmt::format("{} {}, tables {}", reported.storage_type,
                       cluster::database_of(reported.connect_uri), reported.tables_base);
}

std::string_view words_of(const cluster::LeaderRequest& request) {
    switch (request.fate) {
        case cluster::LeaderRequest::Status::answered:
            return "answers as the leader";
        case cluster::LeaderRequest::Status::redirected:
            return "redirects to ";
        case cluster::LeaderRequest::Status::nowhere:
            return "answers 503";
    }
    return {};
}

}  // namespace

Outcome several_masters(const AuditInput& input, Role role) {
    const auto masters = masters_of(input, role);
    if (masters.empty()) return nobody_known(role);
    auto evidence = invariants::role::evidence_of_all(input.view(), role);
    invariants::role::add_latch(evidence, input.view(), role);
    const auto tier = tier_of(role);
    return by_catalog(
        input, {{tier, "NoStandby"}, {tier, "StandbyNotCandidate"}},
        kept(fmt::format("There are {} of them.", masters.size()), std::move(evidence)));
}

Outcome one_store_of_masters(const AuditInput& input) {
    std::set<std::string> stores;
    std::vector<std::string> unreported;
    cluster::EvidenceList evidence;
    for (const auto& [process, version, properties, settings] : input.answers.processes) {
        if (!process.is_master()) continue;
        const auto store = properties.answer ? store_of(*properties.answer) : std::string{};
        evidence.push_back(analysis::said(process.node, properties, store));
        if (store.empty()) {
            unreported.push_back(process.node);
        } else {
            stores.insert(store);
        }
    }
    if (stores.size() > 1) {
        return broken(
            "Masters use different metadata stores, so they belong to different clusters.",
            std::move(evidence));
    }
    if (!unreported.empty() || stores.empty()) {
        return unknown(stores.empty() ? "No master reports its metadata store."
                                      : fmt::format("{} does not report its metadata store.",
                                                    analysis::enumerate(unreported)),
                       std::move(evidence));
    }
    return kept(fmt::format("All use {}.", *stores.begin()), std::move(evidence));
}

Outcome one_active(const AuditInput& input, Role role) {
    if (masters_of(input, role).empty()) return nobody_known(role);
    auto evidence = invariants::role::evidence_of_all(input.view(), role);
    invariants::role::add_latch(evidence, input.view(), role);
    const auto active = input.druid()->claimants(role, input.now);
    auto outcome =
        active.size() == 1
            ? kept(fmt::format("{} is active.", active.front()->node), std::move(evidence))
            : unknown(fmt::format("{} of them say that they are active.", active.size()),
                      std::move(evidence));
    const auto tier = tier_of(role);
    return by_catalog(input,
                      {{tier, "NoLeader"},
                       {tier, "MultipleLeaders"},
                       {tier, "LeaderUnhealthy"},
                       {tier, "LeadersDisagree"},
                       {tier, "LatchMismatch"}},
                      std::move(outcome));
}

Outcome others_redirect(const AuditInput& input, Role role) {
    cluster::EvidenceList evidence;
    std::vector<std::string> unreported;
    int others = 0;
    for (const auto* master : masters_of(input, role)) {
        const auto* leads = master->role(role)->leads.current(input.now);
        if (leads && *leads) continue;
        ++others;
        const auto* request = master->role(role)->request.current(input.now);
        if (!request || request->fate != cluster::LeaderRequest::Status::redirected) {
            unreported.push_back(master->node);
        }
        analysis::add_evidence(
            evidence, master->node, master->role(role)->request,
            [](const auto& one) { return std::string(words_of(one)) + one.location; });
    }
    if (others == 0) {
        return unknown(fmt::format("There is no other {}.", display_name(role)),
                       std::move(evidence));
    }
    auto outcome =
        unreported.empty()
            ? kept("Requests for the active one are redirected to it.", std::move(evidence))
            : unknown(fmt::format("It is not known whether {} redirects requests.",
                                  analysis::enumerate(unreported)),
                      std::move(evidence));
    return by_catalog(input, {{tier_of(role), "RedirectBroken"}}, std::move(outcome));
}

}  // namespace druidwatch::cli::auditing
