#include "analysis/standbys.hpp"

#include <utility>

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/masters/latch_place.hpp"
#include "analysis/metadata/databases.hpp"
#include "analysis/metadata/store_access.hpp"
#include "analysis/reported_processes.hpp"
#include "analysis/zookeeper/ensemble.hpp"
#include "cluster/discovery/announced_names.hpp"

namespace druidwatch::analysis {

using cluster::ClusterView;
using cluster::MetadataView;
using cluster::Role;

namespace {

/// Counts the nodes that are ready; nullopt if one of them is unclear.
template <class Nodes, class Evaluate>
std::optional<int> count_ready(const Nodes& nodes, Evaluate readiness) {
    int ready = 0;
    for (const auto& node : nodes) {
        const auto found = readiness(node);
        if (found == Readiness::unclear) return {};
        ready += found == Readiness::ready ? 1 : 0;
    }
    return ready;
}

}  // namespace

bool fails_to_read_election(const ClusterView& view, Role role, const cluster::Master& master,
                            Monotonic now) {
    constexpr milliseconds longer_than_a_slow_answer = 10s;
    const auto& answers = *master.role(role);
    // Its age does not count, because the agent asks rarely after a timeout.
    const auto* seen = answers.leader.newest();
    if (!seen || seen->answer || !answers.leads.current(now)) return false;
    const auto& timeline = answers.leads.timeline();
    if (!(timeline.since_silence() & timeline.since_restart()).contains(*seen)) return false;
    const auto reason = seen->answer.error().reason;
    if (reason == Reason::unavailable) return true;
    // An election has worked since. If the request still waits, it times out again.
    if (!view.druid->term(role).contains(seen->answered.mono)) return false;
    // After an outage of ZooKeeper, Curator lets the answer wait. The latch shows more then.
    return reason == Reason::timed_out && !view.zookeeper &&
           seen->answered.mono - *answers.leader.failing_since() >= longer_than_a_slow_answer;
}

Readiness readiness_of(const Facts& facts, Role role, const cluster::Master& master) {
    const auto* answers = master.role(role);
    if (!answers) return Readiness::unfit;
    const auto* leads = answers->leads.current(facts.now);
    if (!leads) {
        return facts.is_down(master) ? Readiness::unfit : Readiness::unclear;
    }
    if (*leads) return Readiness::leads;
    if (fails_to_read_election(facts.view, role, master, facts.now)) return Readiness::unfit;
    if (access_of_standby(facts.view, master, facts.now).access == DatabaseAccess::fails)
        return Readiness::unfit;
    switch (place_in_latch(facts.view, role, master, facts.now)) {
        case LatchPlace::waits:
            // While ZooKeeper can't write, the entry of a process that has died stays.
            return facts.ensemble->proven ? Readiness::ready : Readiness::unclear;
        case LatchPlace::elsewhere:
            return answers->leader.current(facts.now) ? Readiness::ready : Readiness::unclear;
        case LatchPlace::first:
            return Readiness::next;
        case LatchPlace::absent:
            return Readiness::unfit;
        case LatchPlace::another_tree:
        case LatchPlace::unclear:
        case LatchPlace::unreported:
        case LatchPlace::unread:
            return Readiness::unclear;
    }
    std::unreachable();
}

Readiness readiness_of(const Facts& facts, const cluster::DatabaseNode& node) {
    if (&node == facts.store().primary(facts.now)) return Readiness::leads;
    const auto* state = node.state.current(facts.now);
    if (state && state->writable) {
        const bool all_write = state->group && state->group->multi_primary;
        return all_write ? Readiness::ready : Readiness::leads;
    }
    const auto obstacles = obstacles_to_promotion(facts, node);
    if (!obstacles) return Readiness::unclear;
    return obstacles->empty() ? Readiness::ready : Readiness::unfit;
}

std::optional<cluster::Evidence> unwatched_masters(const ClusterView& view, Role role,
                                                   Monotonic now) {
    const auto* reported = reported_processes(view, now);
    if (!reported) return {};
    std::vector<std::string> watched;
    for (const auto& master : view.druid->masters) {
        if (master.role(role)) watched.push_back(master.node);
    }
    const auto names = names_of_kind(*reported, cluster::announced_name(role));
    if (watched.empty() || names.size() <= watched.size()) return {};
    const bool coordinates = role == Role::coordinator;
    return cluster::Evidence{
        watched.front(),
        fmt::format("Druid has the {} {}. Write the address of each in `{}`, or set `discovery`",
                    coordinates ? "Coordinators" : "Overlords", enumerate(names),
                    coordinates ? "coordinators" : "overlords"),
        last_reported_processes(view)->answered.wall};
}

std::optional<int> standbys(const Facts& facts, Role role) {
    if (!facts.druid().names_compared || !facts.druid().knows_all_masters) return {};
    const auto ready = count_ready(facts.druid().masters, [&](const auto& master) {
        return readiness_of(facts, role, master);
    });
    return ready == 0 && unwatched_masters(facts.view, role, facts.now) ? std::nullopt : ready;
}

std::optional<int> standbys(const Facts& facts) {
    return count_ready(facts.store().nodes, [&](const auto& node) {
        return &facts.store().first_address_of(node, facts.now) == &node ? readiness_of(facts, node)
                                                                         : Readiness::unfit;
    });
}

std::optional<cluster::Evidence> unwatched_standbys(const MetadataView& view, Monotonic now) {
    const auto* primary = view.primary(now);
    if (!primary || view.has_standby_at_provider()) return {};
    const auto streaming = std::ranges::count_if(
        primary->state.current(now)->clients,
        [](const auto& client) { return client.state == "streaming" && client.is_standby(); });
    const auto watched = std::ranges::count_if(view.nodes, [&](const auto& node) {
        return &node != primary && &view.first_address_of(node, now) == &node;
    });
    if (streaming <= watched) return {};
    return cluster::Evidence{
        primary->node,
        fmt::format(
            "the agent watches {} of its {} standbys. Write each in `nodes`, or set `discovery`",
            watched, streaming),
        primary->state.newest()->answered.wall};
}

}  // namespace druidwatch::analysis
