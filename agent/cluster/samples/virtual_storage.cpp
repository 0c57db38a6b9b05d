#include "cluster/samples/virtual_storage.hpp"

namespace druidwatch::cluster {
namespace {

SegmentStorage storage_of(const Historical& node) {
    const auto* seen = node.storage.last_answer();
    return seen ? *seen->answer : SegmentStorage::unknown;
}

/// What Druid's version says about the storage; nullopt if no node has told the version.
std::optional<SegmentStorage> storage_by_version(const DruidView& druid, Monotonic now) {
    std::optional<SegmentStorage> told;
    const auto add = [&](const SegmentStorage* storage) {
        if (storage && told != SegmentStorage::on_disk) told = *storage;
    };
    for (const auto& one : druid.brokers) {
        if (const auto* seen = one.storage.last_answer()) add(&*seen->answer);
    }
    for (const auto& one : druid.routers) add(one.storage.current(now));
    for (const auto& one : druid.balancers) add(one.storage.current(now));
    return told;
}

/// A Historical that the agent asks, that the Coordinator lists, or both.
struct KnownHistorical {
    std::vector<std::string> names;  ///< its label is the first one
    std::string tier{};
    SegmentStorage storage = SegmentStorage::unknown;
    bool will_tell = false;  ///< its properties are awaited
};

bool may_be_ready(const auto& node) {
    return !node.ready.newest() || node.ready.newest()->answer == true;
}

bool are_properties_awaited_of(const Historical& node) {
    return !node.storage.newest() && may_be_ready(node);
}

std::vector<KnownHistorical> known_historicals(const DruidView& druid) {
    std::vector<KnownHistorical> all;
    std::set<std::string_view> asked;
    for (const auto& node : druid.historicals) {
        const auto* server = druid.server_of(node);
        auto& one =
            all.emplace_back(KnownHistorical{node.also, server ? server->second.tier : "",
                                             storage_of(node), are_properties_awaited_of(node)});
        one.names.insert(one.names.begin(), node.node);
        if (server) one.names.push_back(server->first);
        if (server) asked.insert(server->first);
        // The Brokers do not use a Historical that the Coordinator does not list.
        const bool is_listed = !druid.data->listed_at || (server && server->second.is_listed);
        if (!is_listed && one.storage == SegmentStorage::unknown) all.pop_back();
    }
    for (const auto& [name, server] : druid.data->servers) {
        if (server.is_listed && !asked.contains(name)) all.push_back({{name}, server.tier});
    }
    return all;
}

}  // namespace

bool ServersOnDisk::have_all_of(const std::string& data_source, const DataState& data) const {
    if (are_all) return true;
    const auto source = data.sources.find(data_source);
    if (source == data.sources.end() || source->second.rules.empty() || !data.listed_at)
        return false;
    return std::ranges::none_of(source->second.rules, [&](const Rule& rule) {
        return rule.action == Rule::Action::broadcast ||
               std::ranges::any_of(tiers_of_others,
                                   [&](const auto& tier) { return rule.copies.contains(tier); });
    });
}

ServersOnDisk servers_on_disk(const DruidView& druid, Monotonic now) {
    using enum SegmentStorage;
    if (std::ranges::count(druid.historicals, on_demand, storage_of) == 0 &&
        storage_by_version(druid, now) == on_disk)
        return {.are_all = true};

    const auto historicals = known_historicals(druid);
    std::map<std::string_view, SegmentStorage> of_tier;
    for (const auto& one : historicals)
        of_tier[one.tier] = std::max(of_tier[one.tier], one.storage);
    ServersOnDisk servers;
    for (const auto& [names, tier, storage, will_tell] : historicals) {
        if ((storage == unknown && !will_tell ? of_tier[tier] : storage) == on_disk) {
            servers.names.insert(names.begin(), names.end());
        } else {
            servers.others.insert(names.front());
            servers.tiers_of_others.insert(tier);
        }
    }
    if (!historicals.empty() && servers.others.empty()) return {.are_all = true};
    const auto* leader = druid.sole_leader(Role::coordinator, now);
    if (const auto* listed = leader ? leader->servers.current(now) : nullptr)
        servers.names.insert(listed->others.begin(), listed->others.end());
    return servers;
}

bool are_properties_awaited(const DruidView& druid) {
    // Until then, discovery may find more Brokers.
    return !druid.knows_all_masters || (druid.looks_for_brokers && druid.brokers.empty()) ||
           std::ranges::any_of(druid.historicals, are_properties_awaited_of) ||
           std::ranges::any_of(druid.brokers, [&](const Broker& node) {
               return !node.settings.newest() && may_be_ready(node);
           });
}

bool is_version_told(const DruidView& druid, Monotonic now) {
    return storage_by_version(druid, now).has_value();
}

}  // namespace druidwatch::cluster
