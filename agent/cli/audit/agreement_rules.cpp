#include <functional>
#include <map>
#include <set>

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "cli/audit/rules.hpp"
#include "cluster/zookeeper/connect_string.hpp"

// The rules about what all processes must have in common.

namespace druidwatch::cli::auditing {
namespace {

using analysis::enumerate;
using analysis::said;
using cluster::DruidProperties;
using cluster::EvidenceList;

/// What each process says about one property.
struct Said {
    std::map<std::string, std::vector<std::string>> by_value;  ///< the processes, by what they say
    std::vector<std::string> unreported;
    EvidenceList evidence;

    void add(const std::string& node, const std::string& value, cluster::Evidence line) {
        if (value.empty()) {
            unreported.push_back(node);
        } else {
            by_value[value].push_back(node);
        }
        evidence.push_back(std::move(line));
    }
};

Outcome agree(Said all, std::string_view what) {
    if (all.by_value.size() > 1) {
        std::vector<std::string> parts;
        for (const auto& [value, nodes] : all.by_value) {
            parts.push_back(fmt::format("{} of {}", value, enumerate(nodes)));
        }
        return broken(fmt::format("Processes have different {}s: {}.", what, enumerate(parts)),
                      std::move(all.evidence));
    }
    if (all.by_value.empty()) {
        return unknown(fmt::format("No process reports its {}.", what), std::move(all.evidence));
    }
    if (!all.unreported.empty()) {
        return unknown(fmt::format("{} does not report its {}.", enumerate(all.unreported), what),
                       std::move(all.evidence));
    }
    return kept(
        fmt::format("All processes have the same {}: {}.", what, all.by_value.begin()->first),
        std::move(all.evidence));
}

Said time_zones(const AuditInput& input) {
    Said all;
    for (const auto& [process, version, properties, settings] : input.answers.processes) {
        const auto zone = properties.answer ? properties.answer->time_zone : std::string{};
        all.add(process.node, zone, said(process.node, properties, "user.timezone=" + zone));
    }
    return all;
}

/// The ZooKeeper of a process as text: its members in a fixed order, and the base path. Empty if
/// one of these is unknown.
std::string zookeeper_of(const DruidProperties& reported) {
    if (reported.zookeeper.empty() || reported.base_path.empty()) return {};
    return fmt::format("{} at {}", cluster::hosts_in_order(reported.zookeeper), reported.base_path);
}

/// Checks that all processes use one ZooKeeper. A process that is announced in the watched
/// ZooKeeper uses that one, whatever its configuration calls it. The others are compared by what
/// they call it.
Outcome one_zookeeper(const AuditInput& input,
                      const std::function<bool(const KnownProcess&)>& counts) {
    Said all;
    std::set<std::string> its_names;
    const auto* announced = input.view().zookeeper
                                ? input.view().zookeeper->announcements.evidence(input.now)
                                : nullptr;
    for (const auto& [process, version, properties, settings] : input.answers.processes) {
        if (process.announced && properties.answer)
            its_names.insert(zookeeper_of(*properties.answer));
    }
    for (const auto& [process, version, properties, settings] : input.answers.processes) {
        if (!counts(process)) continue;
        const auto called = properties.answer ? zookeeper_of(*properties.answer) : std::string{};
        if (process.announced && announced) {
            all.add(
                process.node, "the watched one",
                {process.node, "is announced in the watched ZooKeeper", announced->answered.wall});
        } else {
            all.add(process.node,
                    !called.empty() && its_names.contains(called) ? "the watched one" : called,
                    said(process.node, properties, "uses " + called));
        }
    }
    return agree(std::move(all), "ZooKeeper");
}

}  // namespace

Outcome one_zookeeper_of_masters(const AuditInput& input) {
    return one_zookeeper(input, [](const auto& process) { return process.is_master(); });
}

Outcome one_zookeeper_of_all(const AuditInput& input) {
    return one_zookeeper(input, [](const auto&) { return true; });
}

Outcome one_time_zone(const AuditInput& input) { return agree(time_zones(input), "time zone"); }

Outcome time_zone_is_utc(const AuditInput& input) {
    auto all = time_zones(input);
    std::vector<std::string> others;
    for (const auto& [zone, nodes] : all.by_value) {
        // The JVM also accepts these names for UTC.
        if (zone == "UTC" || zone == "Etc/UTC" || zone == "Z" || zone == "UCT") continue;
        others.insert(others.end(), nodes.begin(), nodes.end());
    }
    if (!others.empty()) {
        return broken(fmt::format("{} runs in another time zone.", enumerate(others)),
                      std::move(all.evidence));
    }
    auto reported = agree(std::move(all), "time zone");
    // Several names of UTC are one time zone here.
    return reported.compliance == Compliance::unknown
               ? std::move(reported)
               : kept("It is UTC.", std::move(reported.evidence));
}

Outcome one_version(const AuditInput& input) {
    Said all;
    for (const auto& [process, version, properties, settings] : input.answers.processes) {
        const auto reported = version.answer ? *version.answer : std::string{};
        all.add(process.node, reported, said(process.node, version, "version " + reported));
    }
    return agree(std::move(all), "version");
}

}  // namespace druidwatch::cli::auditing
