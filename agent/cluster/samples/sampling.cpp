#include "cluster/samples/sampling.hpp"

namespace druidwatch::cluster {

bool takes_sample_queries(const Broker& broker, Monotonic now) {
    const auto* ready = broker.ready.current(now);
    return ready && *ready && broker.query.current(now);
}

std::vector<std::vector<const Broker*>> deciding_brokers(const DruidView& druid, Monotonic now) {
    constexpr std::size_t most = 9;
    std::map<std::string_view, std::vector<const Broker*>> by_service;
    for (const auto& broker : druid.brokers) {
        if (takes_sample_queries(broker, now)) by_service[broker.service_name()].push_back(&broker);
    }
    // A Broker that has not told its service is no service of its own.
    if (by_service.size() > 1 && by_service.contains("")) {
        const auto untold = by_service.extract("");
        std::ranges::copy(untold.mapped(), std::back_inserter(by_service.begin()->second));
    }
    std::vector<std::vector<const Broker*>> groups;
    for (const auto& [service, brokers] : by_service) {
        // Neighbours in the list are often in one rack or zone, so the choice is spread evenly.
        auto& group = groups.emplace_back();
        const auto count = std::min(most, brokers.size());
        for (std::size_t i = 0; i < count; ++i)
            group.push_back(brokers[i * brokers.size() / count]);
    }
    return groups;
}

const SampleCoverage* sample_coverage(const DruidView& druid) {
    const Observation<SampleCoverage>* newest = nullptr;
    for (const auto& broker : druid.brokers) {
        const auto* seen = broker.sample_search.last_answer();
        if (seen && (!newest || seen->answered.mono > newest->answered.mono)) newest = seen;
    }
    return newest ? &*newest->answer : nullptr;
}

}  // namespace druidwatch::cluster
