#pragma once

#include <optional>
#include <string>
#include <vector>

#include <boost/json/object.hpp>

namespace druidwatch::cluster {

/// Reads the properties that a process shows, and tells a property that is not set from one that
/// the agent can't see. Druid's default is right only for the first kind.
///
/// Druid leaves out each property that has one of the words of `hiddenProperties` in its name
/// (StatusResource.java). And it shows a reference as it is written, not its value:
///
///     {"druid.server.hiddenProperties":"[\"password\",\"druid.zk\"]","druid.host":"${env:POD_IP}"}
class ShownProperties {
  public:
    /// `properties` must outlive this object.
    explicit ShownProperties(const boost::json::object& properties);

    /// `if_not_set` is Druid's default. nullopt if the value is unknown.
    std::optional<std::string> value(std::string_view key, std::string_view if_not_set = "") const;
    bool is_unknown(std::string_view key) const { return !value(key); }

  private:
    const boost::json::object& properties_;
    std::vector<std::string> hidden_words_;  ///< in lower case
};

}  // namespace druidwatch::cluster
