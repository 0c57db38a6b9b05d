#include "invariants/standbys.hpp"

#include <utility>

#include <fmt/format.h>

#include "cluster/discovery/announced_names.hpp"
#include "invariants/evidence_lines.hpp"
#include "invariants/liveness.hpp"
#include "invariants/masters/latch_place.hpp"
#include "invariants/metadata/database_nodes.hpp"
#include "invariants/reported_processes.hpp"
#include "invariants/zookeeper/ensemble.hpp"

namespace druidwatch::invariants {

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

Readiness readiness_of(const ClusterView& view, Role role, const cluster::Master& master,
                       Monotonic now) {
    const auto* answers = master.role(role);
    if (!answers) return Readiness::unfit;
    const auto* leads = answers->leads.current(now);
    if (!leads) {
        return liveness_of(view, master, now) == Liveness::down ? Readiness::unfit
                                                                : Readiness::unclear;
    }
    if (*leads) return Readiness::leads;
    if (fails_to_read_election(view, role, master, now)) return Readiness::unfit;
    switch (place_in_latch(view, role, master, now)) {
        case LatchPlace::waits:
            // While ZooKeeper can't write, the entry of a process that has died stays.
            return assess(*view.zookeeper, now).proven ? Readiness::ready : Readiness::unclear;
        case LatchPlace::elsewhere:
            return answers->leader.current(now) ? Readiness::ready : Readiness::unclear;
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

Readiness readiness_of(const MetadataView& view, const cluster::DatabaseNode& node, Monotonic now) {
    if (&node == view.primary(now)) return Readiness::leads;
    const auto* state = node.state.current(now);
    if (state && state->writable) {
        const bool all_write = state->group && state->group->multi_primary;
        return all_write ? Readiness::ready : Readiness::leads;
    }
    const auto obstacles = obstacles_to_promotion(view, node, now);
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

std::optional<int> standbys(const ClusterView& view, Role role, Monotonic now) {
    if (!view.druid->names_compared || !view.druid->knows_all_masters) return {};
    const auto ready = count_ready(view.druid->masters, [&](const auto& master) {
        return readiness_of(view, role, master, now);
    });
    return ready == 0 && unwatched_masters(view, role, now) ? std::nullopt : ready;
}

std::optional<int> standbys(const MetadataView& view, Monotonic now) {
    return count_ready(view.nodes, [&](const auto& node) {
        return &view.first_address_of(node, now) == &node ? readiness_of(view, node, now)
                                                          : Readiness::unfit;
    });
}

std::optional<cluster::Evidence> unwatched_standbys(const MetadataView& view, Monotonic now) {
    const auto* primary = view.primary(now);
    if (!primary) return {};
    // A program that only copies the log replays nothing.
    const auto streaming =
        std::ranges::count_if(primary->state.current(now)->clients, [](const auto& client) {
            return client.state == "streaming" && client.replay && !client.is_logical;
        });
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

}  // namespace druidwatch::invariants
