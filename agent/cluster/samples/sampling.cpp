#include "cluster/samples/sampling.hpp"

namespace druidwatch::cluster {
namespace {

SegmentStorage storage_by(const auto& node) {
    const auto* seen = node.storage.last_answer();
    return seen ? *seen->answer : SegmentStorage::unknown;
}

}  // namespace

bool may_query_old_segments(const DruidView& druid) {
    using enum SegmentStorage;
    const auto says = [](SegmentStorage storage) {
        return [storage](const auto& node) { return storage_by(node) == storage; };
    };
    if (std::ranges::any_of(druid.historicals, says(on_demand))) return false;
    if (std::ranges::any_of(druid.brokers, says(on_disk))) return true;
    if (!druid.data->listed_at)
        return !druid.historicals.empty() && std::ranges::all_of(druid.historicals, says(on_disk));
    const auto proved = std::ranges::count_if(druid.historicals, [&](const Historical& node) {
        const auto* server = druid.server_of(node);
        return server && server->second.is_listed && storage_by(node) == on_disk;
    });
    return proved > 0 && proved >= std::ranges::count_if(druid.data->servers | std::views::values,
                                                         &DataServer::is_listed);
}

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
