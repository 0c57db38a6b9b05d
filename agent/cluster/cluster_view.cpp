#include "cluster/cluster_view.hpp"

#include <set>

#include "cluster/connect_uri.hpp"
#include "cluster/druid_nodes.hpp"
#include "cluster/every_track.hpp"

namespace druidwatch::cluster {
namespace {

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

ZooKeeperView empty_zookeeper(const config::ZooKeeper& zookeeper, const config::Global& global) {
    const auto& poll = global.poll;
    const auto timeout = global.poll_timeout;
    ZooKeeperView view;
    view.base_path = zookeeper.base_path;
    // The members are asked for a new session one after the other, so each waits for a whole round.
    const auto round =
        poll.zookeeper_session.interval * static_cast<int>(zookeeper.ensemble.size());
    for (const auto& member : zookeeper.ensemble) {
        view.members.push_back(
            {.node = to_string(member),
             .new_session = Track<NewSession>(round, timeout),
             .ruok = Track<bool>(poll.zookeeper_member.interval, timeout),
             .state = Track<ServerState>(poll.zookeeper_member.interval, timeout),
             .membership = Track<Membership>(membership_interval, timeout)});
    }
    view.config_node = Track<Membership>(membership_interval, timeout);
    view.max_outstanding = zookeeper.max_outstanding_requests;
    view.max_latency = zookeeper.max_latency;
    view.has_oracle = zookeeper.oracle;
    for (auto& latch : view.latches) latch.track = Track<Latch>(latch_interval, timeout);
    view.announcements = Track<Announcements>(latch_interval, timeout);
    return view;
}

Track<DatabaseState> endpoint_track(const config::Global& global) {
    return Track<DatabaseState>(global.poll.database_endpoint.interval, global.poll_timeout);
}

/// The connectURIs of the masters that answer now. A master that was removed may have an old one.
std::set<std::string> told_connect_uris(const DruidView& druid) {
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
        .choice = uri->choice, .told_by_druid = true, .database = uri->database};
    for (const auto& host : uri->hosts) {
        endpoint.hosts.push_back({.node = to_string(host), .state = endpoint_track(global)});
    }
    return endpoint;
}

bool is_same_place(const DatabaseEndpoint& a, const DatabaseEndpoint& b) {
    return a.choice == b.choice && a.database == b.database &&
           std::ranges::equal(a.hosts, b.hosts, {}, &DatabaseNode::node, &DatabaseNode::node);
}

MetadataView empty_metadata(const config::MetadataStore& store, const config::Global& global) {
    const auto track = Track<DatabaseState>(global.poll.database.interval, global.poll_timeout);
    MetadataView view;
    for (const auto& node : store.nodes) {
        view.nodes.push_back({.node = to_string(node.endpoint), .state = track});
    }
    if (store.endpoint) {
        view.endpoint = DatabaseEndpoint{.hosts = {{.node = to_string(store.endpoint->endpoint),
                                                    .state = endpoint_track(global)}}};
    }
    view.max_lag_time = store.max_lag_time;
    view.max_lag_bytes = store.max_lag_bytes;
    view.max_retained = store.max_retained_bytes;
    if (!store.druid_user.empty())
        view.druid_user = {.name = store.druid_user, .is_configured = true};
    return view;
}

}  // namespace

std::string ClusterView::host_of(const std::string& node) const {
    const auto endpoint = parse_endpoint(node);
    if (!endpoint) return {};
    auto host = one_name_of_host(endpoint->host);
    const auto same = same_hosts.find(host);
    return same == same_hosts.end() ? host : same->second;
}

ClusterView empty_view(const config::Cluster& cluster, const config::Global& global, Instant now) {
    ClusterView view{
        .name = cluster.name, .failover_budget = global.failover_budget, .started = now};
    if (cluster.zookeeper) view.zookeeper = empty_zookeeper(*cluster.zookeeper, global);
    if (cluster.metadata_store) view.metadata = empty_metadata(*cluster.metadata_store, global);
    if (cluster.druid) view.druid = configured_druid(*cluster.druid, global);
    return view;
}

milliseconds session_timeout(const ClusterView& view) {
    const auto told = view.druid ? view.druid->session_timeout() : std::nullopt;
    return told.value_or(30s);
}

milliseconds failover_budget(const ClusterView& view) {
    return view.failover_budget.value_or(session_timeout(view) + 5s);
}

bool follow_connect_uri(ClusterView& view, const config::Global& global,
                        const std::function<void()>& before_change) {
    if (!view.metadata || !view.druid) return false;
    auto& endpoint = view.metadata->endpoint;
    if (endpoint && !endpoint->told_by_druid) return false;
    const auto uris = told_connect_uris(*view.druid);
    if (uris.empty()) return false;
    auto told = uris.size() == 1 ? endpoint_of(*uris.begin(), *view.druid, global) : std::nullopt;
    if (endpoint.has_value() == told.has_value() && (!told || is_same_place(*endpoint, *told))) {
        return false;
    }
    before_change();
    endpoint = std::move(told);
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
    for_each_track(view, [&](const Asked&, const auto& track) {
        const auto at = track.stale_at();
        if (at && *at >= now && (!next || *at < *next)) next = *at + 1ms;
    });
    return next;
}

}  // namespace druidwatch::cluster
