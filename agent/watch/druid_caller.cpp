#include "watch/druid_caller.hpp"

#include "analysis/zookeeper/ensemble.hpp"
#include "watch/reload/credentials.hpp"

namespace druidwatch::watch {

bool may_send_blocking_requests(const cluster::ClusterView& view, Monotonic now) {
    if (!view.zookeeper) return true;
    const auto ensemble = analysis::assess(*view.zookeeper, now);
    return ensemble.proven && ensemble.quorum.has_quorum(ensemble.alive());
}

probes::Caller druid_caller(const config::Cluster& cluster, const Settings& settings,
                            probes::Sender sender, std::function<bool()> has_quorum) {
    return {.sender = sender,
            .cluster = cluster.name,
            .credentials = credentials_of(cluster.druid->client, settings.secrets),
            .logins = settings.logins,
            .has_quorum = std::move(has_quorum),
            .is_command = settings.is_awaited()};
}

}  // namespace druidwatch::watch
