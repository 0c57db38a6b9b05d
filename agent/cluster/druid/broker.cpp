#include "cluster/druid/broker.hpp"

namespace druidwatch::cluster {

const std::string& Broker::service_name() const {
    const auto* told = settings.last_answer();
    return service.empty() && told ? told->answer->service : service;
}

}  // namespace druidwatch::cluster
