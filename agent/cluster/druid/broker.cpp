#include "cluster/druid/broker.hpp"

namespace druidwatch::cluster {

const std::string& Broker::service_name() const {
    const auto* reported = settings.last_answer();
    return service.empty() && reported ? reported->answer->service : service;
}

}  // namespace druidwatch::cluster
