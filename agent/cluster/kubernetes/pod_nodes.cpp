#include "cluster/kubernetes/pod_nodes.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "cluster/discovery/announced_names.hpp"
#include "cluster/discovery/discovery.hpp"

namespace druidwatch::cluster {

namespace {

constexpr std::array druid_tiers{Tier::master, Tier::broker, Tier::router, Tier::historical};

bool is_of_tier(const Announcement& announced, Tier tier) {
    return tier == Tier::master ? master_role(announced).has_value()
                                : lower_case(announced.role) == name_of(tier);
}

std::vector<Announcement> announcements_of(const Pod& pod, const KubernetesView& kubernetes,
                                           const Announcements* reported) {
    const auto is_its = [&](const Announcement& one) {
        const auto port = one.tls_port == pod.port ? one.tls_port : one.plaintext_port;
        return kubernetes.leads_to(pod, {one.host, static_cast<std::uint16_t>(port)});
    };
    auto all = pod.announced;
    if (all.empty() && reported)
        std::ranges::copy_if(reported->processes, std::back_inserter(all), is_its);
    std::erase_if(
        all, [&](const auto& one) { return !is_of_tier(one, pod.tier) || names_of(one).empty(); });
    return all;
}

/// The labels of a Coordinator's pod don't say whether it is an Overlord, too. Until it announces
/// its roles, it has both if no pod is only an Overlord.
ListedNode new_node(const Pod& pod, const KubernetesView& kubernetes) {
    const bool has_overlord_pods =
        pod.tier == Tier::master &&
        std::ranges::count(kubernetes.pods, std::vector{Role::overlord}, &Pod::roles) > 0;
    ListedNode node{{.node = pod.node(), .configured = false, .is_pod = true}, pod.tier, pod.roles};
    if (pod.tier == Tier::master && !has_overlord_pods)
        node.roles = {both_roles.begin(), both_roles.end()};
    return node;
}

/// A pod that is gone keeps its names, because latches and the Coordinator still have them.
void follow_address(ListedNode& node, const Pod& pod) {
    const auto before = endpoint_of_url(node.url);
    if (before && before->host == pod.host()) return;
    const auto address = to_string(Endpoint{pod.host(), pod.port});
    node.url = (pod.uses_tls ? "https://" : "http://") + address;
    if (pod.address.empty()) return;
    node.also = {address};
    node.own_name.clear();
}

/// A master keeps each role that it has announced. When it ends, it removes one after the other.
void follow_announcement(ListedNode& node, const Pod& pod, Announcement announced, bool tls) {
    if (!std::exchange(node.was_announced, true)) node.roles = pod.roles;
    if (const auto role = master_role(announced); role && !node.has(*role))
        node.roles.push_back(*role);
    std::ranges::sort(node.roles);
    std::ranges::copy(names_of(announced), std::back_inserter(node.also));
    sort_without_doubles(node.also);
    node.service = announced.service;
    announced.host = pod.host();
    node.url = process_of(announced, tls || pod.uses_tls)->url;
}

/// The tiers that have no node. Many clusters have no Routers, so these count only once they were
/// there.
std::vector<UnresolvedName> tiers_without_pods(const NodeList& list, bool had_routers,
                                               const KubernetesView& kubernetes,
                                               const Announcements* reported) {
    std::vector<UnresolvedName> missing;
    for (const auto tier : {Tier::coordinator, Tier::overlord, Tier::broker, Tier::router}) {
        const bool is_there = std::ranges::any_of(list.processes, [&](const ListedNode& node) {
            return node.tier == tier || std::ranges::count(node.roles, tier, tier_of) > 0;
        });
        if (is_there || (tier == Tier::router && !had_routers)) continue;
        // Then the labels are not those that the agent looks for.
        const bool runs =
            reported && std::ranges::any_of(reported->processes,
                                            [&](const auto& one) { return is_of_tier(one, tier); });
        missing.push_back(
            {tier, KubernetesView::node,
             kubernetes.is_current()
                 ? fmt::format("no pod in the namespace {} has the labels of Druid's {}",
                               kubernetes.namespace_of(Tier::master), tier)
                 : kubernetes.error,
             kubernetes.is_current() && !runs});
    }
    return missing;
}

}  // namespace

NodeList with_pods(NodeList list, const KubernetesView& kubernetes, const Announcements* reported,
                   bool tls) {
    auto before = list;
    std::erase_if(list.processes, [](const ListedNode& node) { return !node.configured; });
    for (const auto& pod : kubernetes.pods) {
        if (std::ranges::count(druid_tiers, pod.tier) == 0) continue;
        // The file may call it as the agent calls the pod. Two nodes can't have one label.
        if (list.find(pod.tier, pod.node())) continue;
        const auto* known = before.find(pod.tier, pod.node());
        auto& node = list.processes.emplace_back(known ? *known : new_node(pod, kubernetes));
        follow_address(node, pod);
        for (auto& announced : announcements_of(pod, kubernetes, reported))
            follow_announcement(node, pod, std::move(announced), tls);
    }
    const bool had_routers =
        std::ranges::count(before.processes, Tier::router, &ListedNode::tier) +
            std::ranges::count(before.unresolved, Tier::router, &UnresolvedName::tier) >
        0;
    list.unresolved = tiers_without_pods(list, had_routers, kubernetes, reported);

    return list;
}

}  // namespace druidwatch::cluster
