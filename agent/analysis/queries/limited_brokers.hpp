#pragma once

#include "cluster/cluster_view.hpp"

namespace druidwatch::analysis {

/// A Broker that leaves out some replicas. Of Brokers with the same settings, only the first.
struct LimitedBroker {
    const std::string& node;
    const cluster::UsableReplicas& usable;
};
std::vector<LimitedBroker> limited_brokers(const cluster::DruidView& druid);

/// False if it is known that all Brokers leave out the replicas of the data source on this server.
bool may_any_broker_use(const std::string& server, const std::string& data_source,
                        const cluster::DruidView& druid);

/// A load rule with only the replicas that a Broker can use. With `{"hot":1,"cold":1}` and
/// `watchedTiers=["hot"]`, that is `{"hot":1}`.
struct UsableRule {
    cluster::Rule rule;
    std::string broker{};  ///< empty if this is the whole rule
};

/// The rules of a data source, and then their parts that limited Brokers use. A rule of which a
/// Broker uses no replica has no such part: that Broker leaves out these segments on purpose.
std::vector<UsableRule> usable_rules(const std::string& data_source, const cluster::DataState& data,
                                     const std::vector<LimitedBroker>& brokers);

/// Segments of a data source that may have no replica for one Broker, although other tiers have
/// replicas. Neither the share nor the number of unavailable segments shows that.
struct UnusableData {
    std::string source;
    std::string broker;
    std::set<std::string> servers{};  ///< the absent ones among those that the Broker uses
    bool is_proved = false;
};
std::vector<UnusableData> gaps_of_limited_brokers(const cluster::ClusterView& view, Monotonic now);

/// A sentence that says why the replicas of `brokers` can't be counted; empty if they can.
std::string why_replicas_are_unclear(const cluster::DataState& data,
                                     const std::vector<LimitedBroker>& brokers);

}  // namespace druidwatch::analysis
