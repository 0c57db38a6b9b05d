#include "cluster/druid/broker.hpp"

#include <fmt/ranges.h>

namespace druidwatch::cluster {

const std::string& Broker::service_name() const {
    const auto* reported = settings.last_answer();
    return service.empty() && reported ? reported->answer->service : service;
}

std::string Broker::group() const {
    const auto* reported = settings.last_answer();
    const auto usable = reported ? reported->answer->usable : UsableReplicas();
    if (service_name().empty()) return {};
    return fmt::format("{} {} {}", service_name(), usable.watched_tiers, usable.ignored_tiers);
}

}  // namespace druidwatch::cluster
