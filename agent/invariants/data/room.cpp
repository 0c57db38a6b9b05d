#include "invariants/data/room.hpp"

#include <cmath>

#include "analysis/evidence_lines.hpp"
#include "base/human_bytes.hpp"

namespace druidwatch::invariants::data {

namespace {

constexpr double nearly_full = 0.90;

std::string how_full(const std::string& tier, const TierRoom& room) {
    return fmt::format(" The tier {} is {} % full.", tier,
                       std::floor(100 * room.used / room.capacity));
}

/// A server takes only one replica of a segment. The sizes of the data sources are not known, so
/// most of them decide.
bool would_load_lost_replicas(const cluster::DataState& data, const std::string& tier,
                              int servers) {
    int majority = 0;
    for (const auto& [name, source] : data.sources) {
        if (const auto replicas = source.most_replicas_in(tier); replicas > 0)
            majority += replicas < servers ? 1 : -1;
    }
    return majority > 0;
}

/// `fault_of(tier, room)` returns sentences after a space, or an empty text.
Verdicts judge_tiers(const cluster::ClusterView& view, Monotonic now, auto fault_of) {
    const auto tiers = room_of_tiers(*view.druid->data);
    if (tiers.empty()) return {};
    const auto* leader = view.druid->sole_leader(cluster::Role::coordinator, now);
    if (!leader || !leader->servers.current(now))
        return {unknown("No leading Coordinator reports the sizes of the Historicals.")};
    std::string text;
    cluster::EvidenceList evidence;
    for (const auto& [tier, room] : tiers) {
        const auto fault = fault_of(tier, room);
        if (fault.empty()) continue;
        text += fault;
        evidence.push_back(
            said(leader->node, *leader->servers.newest(),
                 fmt::format("{}: {} of {} used; Historicals: {}", tier, human_bytes(room.used),
                             human_bytes(room.capacity), room.servers)));
    }
    return {text.empty() ? holds() : violated(text.substr(1), std::move(evidence))};
}

}  // namespace

/// With virtual storage, `maxSize` follows from the heap, not from the disk. It is 0 for a heap
/// below 1 GiB (DruidServerConfig.java in Druid 37).
cluster::ByDruidTier<TierRoom> room_of_tiers(const cluster::DataState& data) {
    cluster::ByDruidTier<TierRoom> tiers;
    for (const auto& [name, server] : data.servers) {
        if (!server.is_listed || server.max_bytes <= 0 || server.bytes < 0 || data.is_clone(name) ||
            std::ranges::count(data.config.decommissioning, name) > 0)
            continue;
        auto& room = tiers[server.tier];
        const auto capacity = static_cast<double>(server.max_bytes);
        ++room.servers;
        room.used += static_cast<double>(server.bytes);
        room.capacity += capacity;
        if (capacity <= room.largest_capacity) continue;
        room.largest = name;
        room.largest_capacity = capacity;
    }
    for (auto& [tier, room] : tiers) {
        const auto lacking = room.used - (room.capacity - room.largest_capacity);
        if (lacking > 0 && would_load_lost_replicas(data, tier, room.servers))
            room.lacking = lacking;
    }
    return tiers;
}

bool can_all_tiers_heal(const cluster::DataState& data) {
    return std::ranges::all_of(room_of_tiers(data),
                               [](const auto& tier) { return tier.second.lacking == 0; });
}

std::string full_tiers_of(const cluster::DataState& data,
                          const std::function<bool(const cluster::DataSource&)>& is_concerned) {
    std::string text;
    for (const auto& tier : room_of_tiers(data)) {
        const auto needs_it = [&](const auto& source) {
            return is_concerned(source.second) && source.second.most_replicas_in(tier.first) > 0;
        };
        if (tier.second.share() >= cluster::too_full_to_load &&
            std::ranges::any_of(data.sources, needs_it))
            text += how_full(tier.first, tier.second);
    }
    return text;
}

std::string missing_tier_of(const cluster::DataState& data, const std::string& name) {
    const auto tiers = data.known_tiers();
    const auto found = data.sources.find(name);
    if (tiers.empty() || found == data.sources.end()) return {};
    const auto& source = found->second;
    for (const auto& rule : source.rules) {
        if (!cluster::names_only_missing_tiers(rule, tiers)) continue;
        const auto& [tier, replicas] = *rule.copies.begin();
        // The rule may match no segment. Only a run of the Coordinator's duties shows that.
        const auto& missing = source.missing_by_tier;
        if (missing && (!missing->contains(tier) || missing->at(tier) == 0)) continue;
        return fmt::format(
            " A rule of {} wants {} replica{} in the tier {}, which has no Historical. There {} "
            "{}.",
            name, replicas, replicas == 1 ? "" : "s", tier,
            tiers.size() == 1 ? "is only the tier" : "are only the tiers",
            enumerate_some({tiers.begin(), tiers.end()}));
    }
    return {};
}

Verdicts tier_full(const cluster::ClusterView& view, Monotonic now) {
    return judge_tiers(view, now, [](const std::string& tier, const TierRoom& room) {
        return room.share() < nearly_full
                   ? ""
                   : how_full(tier, room) + " New segments that do not fit are not loaded.";
    });
}

Verdicts no_room_to_heal(const cluster::ClusterView& view, Monotonic now) {
    return judge_tiers(view, now, [](const std::string& tier, const TierRoom& room) {
        return room.lacking == 0
                   ? ""
                   : fmt::format("{} If {} is lost, the others lack {} for its replicas.",
                                 how_full(tier, room), room.largest, human_bytes(room.lacking));
    });
}

/// The switch is in the metadata store, so the newest answer also counts during an election.
Verdicts coordination_paused(const cluster::ClusterView& view, Monotonic) {
    const auto answered_at = [](const cluster::Master& master) {
        const auto* seen = master.dynamic_config.last_answer();
        return seen ? seen->answered.mono : Monotonic::min();
    };
    const auto& master = *std::ranges::max_element(view.druid->masters, {}, answered_at);
    const auto* seen = master.dynamic_config.last_answer();
    if (!seen) return {};
    if (!seen->answer->is_paused) return {holds()};
    return {
        violated("pauseCoordination is on. The Coordinator loads no new segments, and replaces no "
                 "lost replicas.",
                 {said(master.node, *seen, "pauseCoordination: true")})};
}

}  // namespace druidwatch::invariants::data
