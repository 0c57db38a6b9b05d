#include "analysis/masters/latch_place.hpp"
#include "base/endpoint.hpp"
#include "exporters/prometheus/each.hpp"
#include "exporters/prometheus/subjects.hpp"

namespace druidwatch::exporters {
namespace {

using analysis::LatchPlace;
using cluster::LeaderRequest;
using cluster::Master;
using cluster::Role;
using cluster::RoleAnswers;

std::optional<std::size_t> candidates(const ClusterScrape& cluster, Role role) {
    const auto& zookeeper = cluster.view().zookeeper;
    if (!zookeeper) return {};
    const auto* latch = zookeeper->latch_of(role).history.current(cluster.now);
    if (!latch || !zookeeper->belongs(latch->read_through, cluster.now)) return {};
    return latch->contenders.size();
}

/// Whether a master's place in the latch is one of `places`.
auto in_latch(std::vector<LatchPlace> places) {
    return each_master([places](const ClusterScrape& cluster, Role role, const Master& master,
                                const RoleAnswers&, Samples& samples) {
        const auto place = analysis::place_in_latch(cluster.view(), role, master, cluster.now);
        if (place != LatchPlace::first && place != LatchPlace::waits &&
            place != LatchPlace::absent) {
            return;
        }
        samples.add({cluster.name(), master.node, cluster::name_of(role)},
                    std::ranges::find(places, place) != places.end() ? 1 : 0);
    });
}

void named_leaders(const ClusterScrape& cluster, Role role, const Master& master,
                   const RoleAnswers& answers, Samples& samples) {
    const auto* named = answers.leader.current(cluster.now);
    const auto leader = named ? endpoint_of_url(named->url) : std::nullopt;
    if (!leader) return;
    samples.add({cluster.name(), to_string(*leader), master.node, cluster::name_of(role)}, 1);
}

std::string_view name_of(LeaderRequest::Status fate) {
    switch (fate) {
        case LeaderRequest::Status::answered:
            return "answered";
        case LeaderRequest::Status::redirected:
            return "redirected";
        case LeaderRequest::Status::nowhere:
            return "nowhere";
    }
    std::unreachable();
}

void requests(const ClusterScrape& cluster, Role role, const Master& master,
              const RoleAnswers& answers, Samples& samples) {
    using enum LeaderRequest::Status;
    const auto* request = answers.request.current(cluster.now);
    if (!request) return;
    static const std::array fates{name_of(answered), name_of(redirected), name_of(nowhere)};
    samples.add_states({cluster.name()}, fates, name_of(request->fate),
                       {master.node, cluster::name_of(role)});
}

/// Calls `value(progress)` for every group of duties that the leading Coordinator tells.
template <class Value>
auto each_duty(Value value) {
    return each_process(
        &cluster::DruidView::masters,
        [value](const ClusterScrape& cluster, const Master& master, Samples& samples) {
            if (!master.duties.current(cluster.now)) return;
            for (const auto& progress : master.duty_progress) {
                samples.add({cluster.name(), progress.group.name, master.node}, value(progress));
            }
        });
}

}  // namespace

Subject latch_metrics() {
    return {
        .title = "Witnesses of leadership",
        .families =
            {
                {.name = "druid_ha_latch_candidates",
                 .unit = "nodes",
                 .labels = of_tier,
                 .help = "Entries in the latch of a role in ZooKeeper, including the leader's.",
                 .absent = "while the latch can't be read",
                 .sample = per_role(candidates)},
                {.name = "druid_ha_latch_candidate",
                 .unit = "0 or 1",
                 .labels = of_node_in_tier,
                 .help = "Whether a master is in the latch of a role.",
                 .absent = "while the latch can't be read",
                 .sample = in_latch({LatchPlace::first, LatchPlace::waits})},
                {.name = "druid_ha_latch_holder",
                 .unit = "0 or 1",
                 .labels = of_node_in_tier,
                 .help = "Whether a master has the first entry in the latch of a role.",
                 .absent = "while the latch can't be read",
                 .sample = in_latch({LatchPlace::first})},
                {.name = "druid_ha_leader_named_info",
                 .unit = "1",
                 .labels = {"druid_cluster", "leader", "node", "tier"},
                 .help = "Which node a master names as the leader of a role.",
                 .absent = "while it names no leader or does not answer",
                 .sample = each_master(named_leaders)},
                {.name = "druid_ha_leader_request",
                 .unit = "0 or 1",
                 .labels = {"druid_cluster", "fate", "node", "tier"},
                 .help = "What a master does with a request that only the leader can answer: 1 for "
                         "the result (answered, redirected, nowhere), 0 for the others.",
                 .absent = "while it is not known",
                 .sample = each_master(requests)},
                {.name = "druid_ha_duties_run_timestamp_seconds",
                 .unit = "seconds",
                 .labels = {"druid_cluster", "group", "node"},
                 .help = "When the agent last saw that a group of the leading Coordinator's duties "
                         "had finished a run, by the agent's clock.",
                 .absent = "while it does not report it, and before Druid 32",
                 .sample = each_duty([](const cluster::DutyProgress& progress) {
                     return to_seconds(progress.moved.wall);
                 })},
                {.name = "druid_ha_duties_period_seconds",
                 .unit = "seconds",
                 .labels = {"druid_cluster", "group", "node"},
                 .help = "How often a group of the leading Coordinator's duties runs.",
                 .absent = "while it does not report it, and before Druid 32",
                 .sample = each_duty([](const cluster::DutyProgress& progress) {
                     return to_seconds(progress.group.period);
                 })},
            },
    };
}

}  // namespace druidwatch::exporters
