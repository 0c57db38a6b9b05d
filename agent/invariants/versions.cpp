#include "invariants/versions.hpp"

#include <fmt/ranges.h>

#include "analysis/evidence_lines.hpp"

namespace druidwatch::invariants {
namespace {

/// A restart must not end the alert, and raise it again.
bool counts_for_versions(const cluster::SeenProcess& process, Monotonic now) {
    const bool is_of_druid = process.tier != Tier::zookeeper && process.tier != Tier::metadata;
    return is_of_druid && !process.version.empty() &&
           (process.state == cluster::SeenProcess::State::runs ||
            now - process.state_since.mono < 15min);
}

}  // namespace

Verdicts versions_differ(const cluster::ClusterView& view, Monotonic now) {
    const auto& processes = view.last_seen->processes;
    std::map<std::string_view, bool> is_old;  // by version
    for (const auto& [node, process] : processes) {
        if (counts_for_versions(process, now))
            is_old[process.version_name()] |= now - process.version_since >= upgrade_takes;
    }
    if (is_old.empty()) return {};
    if (std::ranges::count(is_old | std::views::values, true) < 2) return {holds()};

    std::map<std::string_view, std::vector<std::string>> nodes;
    cluster::EvidenceList evidence;
    for (const auto& [node, process] : processes) {
        if (!counts_for_versions(process, now)) continue;
        auto& of_version = nodes[process.version_name()];
        if (of_version.empty())
            evidence.push_back({node, fmt::format("version {}", process.version_name()),
                                process.state_since.wall});
        of_version.push_back(node);
    }
    std::vector<std::string> texts;
    for (auto& [version, its_nodes] : nodes)
        texts.push_back(fmt::format("{} on {}", version, enumerate_some(std::move(its_nodes))));
    return {violated(fmt::format("For more than a day, Druid has run in several versions: {}.",
                                 fmt::join(texts, "; ")),
                     std::move(evidence))};
}

}  // namespace druidwatch::invariants
