#include <cmath>

#include "analysis/evidence_lines.hpp"
#include "analysis/reported_processes.hpp"
#include "cli/audit/rules.hpp"
#include "invariants/certificates.hpp"
#include "invariants/data/room.hpp"

// The faults against which spare nodes do not help.

namespace druidwatch::cli::auditing {

bool uses_tls(const AuditInput& input) { return static_cast<bool>(input.view().certificates); }

bool are_sizes_known(const AuditInput& input) {
    return input.view().druid &&
           !invariants::data::room_of_tiers(*input.view().druid->data).empty();
}

bool is_dynamic_config_known(const AuditInput& input) {
    return input.view().druid &&
           std::ranges::any_of(input.view().druid->masters, [](const auto& one) {
               return one.dynamic_config.last_answer() != nullptr;
           });
}

Outcome certificates_last(const AuditInput& input) {
    const auto& ends = input.view().certificates->ends;
    cluster::EvidenceList evidence;
    for (const auto& one : ends)
        evidence.push_back({one.holder, invariants::describe_end(one),
                            analysis::wall_time(input.view(), input.now)});
    const auto first = std::ranges::min(ends, {}, &CertificateEnd::first_end);
    return by_catalog(
        input, {{Tier::cluster, "CertificateExpiring"}},
        kept(fmt::format("First, {}.", invariants::describe_end(first)), std::move(evidence)));
}

Outcome tiers_have_room(const AuditInput& input) {
    std::vector<std::string> shares;
    for (const auto& [tier, room] : invariants::data::room_of_tiers(*input.view().druid->data))
        shares.push_back(fmt::format("{} is {} % full", tier, std::floor(100 * room.share())));
    const auto text = analysis::enumerate(shares);
    cluster::EvidenceList evidence;
    for (const auto& master : input.view().druid->masters) {
        if (const auto* seen = master.servers.last_answer())
            evidence.push_back(analysis::said(master.node, *seen, text));
    }
    return by_catalog(input, {{Tier::historical, "TierFull"}, {Tier::historical, "NoRoomToHeal"}},
                      kept(text + ".", std::move(evidence)));
}

Outcome coordination_runs(const AuditInput& input) {
    cluster::EvidenceList evidence;
    for (const auto& master : input.view().druid->masters) {
        if (const auto* seen = master.dynamic_config.last_answer())
            evidence.push_back(analysis::said(
                master.node, *seen, fmt::format("pauseCoordination: {}", seen->answer->is_paused)));
    }
    return by_catalog(input, {{Tier::coordinator, "CoordinationPaused"}},
                      kept("pauseCoordination is off.", std::move(evidence)));
}

}  // namespace druidwatch::cli::auditing
