#pragma once

#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/json/object.hpp>

namespace druidwatch::cluster {

/// Says which replicas of segments a Broker uses. For that Broker, a segment is lost when these
/// replicas are, whatever other Historicals have. An empty list is no limit.
struct UsableReplicas {
    std::vector<std::string> watched_tiers{};
    std::vector<std::string> ignored_tiers{};
    std::vector<std::string> watched_data_sources{};
    std::vector<int> priorities{};     ///< of Historicals, for the selectors `strict` and `pooled`
    std::string unreadable_setting{};  ///< the name of a property that may be a further limit

    /// Alerts, headroom and `ok-to-stop` all ask this. A priority that is not known may be usable.
    bool allows(const std::string& data_source, const std::string& tier,
                std::optional<int> priority) const;
    /// Whether the Broker knows the segments of this tier. It also knows those that its selector
    /// leaves out.
    bool watches_tier(const std::string& tier) const;

    bool is_limited() const { return *this != UsableReplicas(); }
    bool operator==(const UsableReplicas&) const = default;
};
BOOST_DESCRIBE_STRUCT(UsableReplicas, (),
                      (watched_tiers, ignored_tiers, watched_data_sources, priorities,
                       unreadable_setting))

/// Reads a Broker's properties (BrokerSegmentWatcherConfig.java, TierSelectorStrategy.java):
///
///     {"druid.broker.segment.watchedTiers":"[\"hot\"]","druid.broker.select.tier":"strict",
///      "druid.broker.select.tier.strict.priorities":"[1,2]"}
UsableReplicas usable_replicas_of(const boost::json::object& properties);

}  // namespace druidwatch::cluster
