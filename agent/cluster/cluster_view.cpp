#include "cluster/cluster_view.hpp"

#include <set>

#include "cluster/all_checks.hpp"
#include "cluster/discovery/node_list.hpp"
#include "cluster/metadata/connect_uri.hpp"

namespace druidwatch::cluster {
namespace {

constexpr milliseconds time_to_take_over = 5s;

/// Whether the URI names localhost while masters run on other hosts than the agent. Then localhost
/// is the host of the masters, not the agent's. A proxy to the metadata store may listen there.
/// Usually it accepts connections from its own host only, so the agent can't ask it.
bool is_localhost_elsewhere(const ConnectUri& uri, const DruidView& druid) {
    const bool is_localhost =
        std::ranges::any_of(uri.hosts, [](const Endpoint& host) { return is_loopback(host.host); });
    return is_localhost && std::ranges::any_of(druid.masters, [](const Master& master) {
               const auto asked = endpoint_of_url(master.url);
               return asked && !is_loopback(asked->host);
           });
}

/// The connectURIs of the masters that answer now. A master that was removed may have an old one.
std::set<std::string> reported_connect_uris(const DruidView& druid) {
    std::set<std::string> uris;
    for (const auto& master : druid.masters) {
        const auto* newest = master.properties.newest();
        if (!newest || !newest->answer || newest->answer->connect_uri.empty()) continue;
        uris.insert(newest->answer->connect_uri);
    }
    return uris;
}

/// nullopt if the agent can't ask it.
std::optional<DatabaseEndpoint> endpoint_of(const std::string& connect_uri, const DruidView& druid,
                                            const config::Global& global) {
    const auto uri = parse_connect_uri(connect_uri);
    if (!uri || is_localhost_elsewhere(*uri, druid)) return {};
    DatabaseEndpoint endpoint{
        .choice = uri->choice, .reported_by_druid = true, .database = uri->database};
    for (const auto& host : uri->hosts) {
        endpoint.hosts.push_back({.node = to_string(host)});
        set_intervals(endpoint.hosts.back(), std::tie(checks::database_endpoint), global);
    }
    return endpoint;
}

bool is_same_place(const DatabaseEndpoint& a, const DatabaseEndpoint& b) {
    return a.choice == b.choice && a.database == b.database &&
           std::ranges::equal(a.hosts, b.hosts, {}, &DatabaseNode::node, &DatabaseNode::node);
}

}  // namespace

bool ClusterView::is_pod_unready(std::string_view node) const {
    const auto* pod = pod_of(node);
    return pod && pod->state != PodState::ready && kubernetes->is_current();
}

std::string ClusterView::host_of(const std::string& node) const {
    if (const auto* pod = pod_of(node)) return pod->worker;
    const auto endpoint = parse_endpoint(node);
    if (!endpoint) return {};
    auto host = one_name_of_host(endpoint->host);
    const auto same = same_hosts.find(host);
    return same == same_hosts.end() ? host : same->second;
}

milliseconds session_timeout(const ClusterView& view) {
    return view.druid ? view.druid->session_timeout : default_session_timeout;
}

milliseconds failover_budget(const ClusterView& view) {
    return view.failover_budget.value_or(session_timeout(view) + time_to_take_over);
}

void follow_session_timeout(ClusterView& view) {
    if (!view.druid) return;
    const auto hides_session_timeout = [](const Master& master) {
        const auto* seen = master.properties.last_answer();
        return seen && seen->answer->is_session_timeout_unknown;
    };
    auto timeout = view.druid->wanted_session_timeout().value_or(view.druid->session_timeout);
    const bool is_hidden = std::ranges::any_of(view.druid->masters, hides_session_timeout);
    // Such a master may ask for the longest session that ZooKeeper grants.
    constexpr milliseconds longest_by_default = 40s;
    if (is_hidden) timeout = std::max(timeout, longest_by_default);
    if (view.zookeeper && view.druid->discovery_type() == "curator")
        timeout =
            view.zookeeper->granted_session_timeout(is_hidden ? longest_delay_by_server : timeout)
                .value_or(timeout);
    view.druid->session_timeout = std::min(timeout, longest_delay_by_server - time_to_take_over);
}

bool follow_connect_uri(ClusterView& view, const config::Global& global) {
    if (!view.metadata || !view.druid) return false;
    auto& endpoint = view.metadata->endpoint;
    if (endpoint && !endpoint->reported_by_druid) return false;
    const auto uris = reported_connect_uris(*view.druid);
    if (uris.empty()) return false;
    auto reported =
        uris.size() == 1 ? endpoint_of(*uris.begin(), *view.druid, global) : std::nullopt;
    if (endpoint.has_value() == reported.has_value() &&
        (!reported || is_same_place(*endpoint, *reported))) {
        return false;
    }

    endpoint = std::move(reported);
    return true;
}

void follow_database_user(ClusterView& view) {
    if (!view.metadata || !view.druid || view.metadata->druid_user.is_configured) return;
    auto& user = view.metadata->druid_user;
    for (const auto& master : view.druid->masters) {
        const auto* seen = master.properties.last_answer();
        if (!seen || seen->answer->database_user.empty()) continue;
        const auto& name = seen->answer->database_user;
        if (name != user.name) user = {.name = name, .epoch = Epoch(seen->answered.mono)};
        user.is_confirmed = true;
        return;
    }
}

std::optional<Monotonic> next_staleness(const ClusterView& view, Monotonic now) {
    std::optional<Monotonic> next;
    for_each_history(view, [&](const CheckId&, const auto& history) {
        const auto at = history.stale_at();
        if (at && *at >= now && (!next || *at < *next)) next = *at + 1ms;
    });
    return next;
}

const ClusterView& view_of_all_tables() {
    static const auto view = [] {
        ClusterView all{.zookeeper = ZooKeeperView(), .druid = DruidView()};
        all.metadata.emplace().endpoint.emplace();
        return all;
    }();
    return view;
}

}  // namespace druidwatch::cluster
