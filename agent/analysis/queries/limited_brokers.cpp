#include "analysis/queries/limited_brokers.hpp"

#include <fmt/format.h>

#include "analysis/historicals.hpp"

namespace druidwatch::analysis {

namespace {

using cluster::ClusterView;
using cluster::DataSource;
using cluster::DataState;

/// The priority of the tier's Historicals; nullopt if it has none, or if their priorities differ.
std::optional<int> priority_of(const std::string& tier, const DataState& data) {
    const auto found = data.priorities.find(tier);
    if (found == data.priorities.end() || found->second.size() != 1) return {};
    return *found->second.begin();
}

/// Whether each segment in this tier is the last replica for some Broker. Then a Historical that
/// left with any bytes has taken such a replica.
bool has_only_last_replicas(const std::string& tier, const DataState& data,
                            const std::vector<LimitedBroker>& brokers) {
    const auto sizes = data.tier_sizes();
    for (const auto& [name, source] : data.sources) {
        const auto parts = usable_rules(name, data, brokers);
        for (const auto& rule : source.rules) {
            const auto is_its_last_replica = [&](const UsableRule& part) {
                return part.rule.copies.contains(tier) && has_no_replica_left(part.rule, sizes) &&
                       std::ranges::includes(rule.copies, part.rule.copies);
            };
            if (rule.copies.contains(tier) && std::ranges::none_of(parts, is_its_last_replica))
                return false;
        }
    }
    return true;
}

/// The replicas of this rule that were missing in the last run; nullopt if no run has counted them.
std::optional<std::int64_t> missing_replicas_of(const cluster::Rule& rule,
                                                const DataSource& source) {
    if (!source.missing_by_tier) return {};
    std::int64_t missing = 0;
    for (const auto& [tier, count] : *source.missing_by_tier) {
        if (rule.copies.contains(tier)) missing += count;
    }
    return missing;
}

}  // namespace

std::vector<LimitedBroker> limited_brokers(const cluster::DruidView& druid) {
    std::vector<LimitedBroker> limited;
    for (const auto& broker : druid.brokers) {
        const auto* settings = broker.settings.last_answer();
        if (!settings) continue;
        const auto& usable = settings->answer->usable;
        const auto is_same = [&](const LimitedBroker& other) { return other.usable == usable; };
        if (usable.is_limited() && std::ranges::none_of(limited, is_same))
            limited.push_back({broker.node, usable});
    }
    return limited;
}

bool may_any_broker_use(const std::string& server, const std::string& data_source,
                        const cluster::DruidView& druid) {
    const auto& tier = druid.data->servers.at(server).tier;
    const auto may_use = [&](const cluster::Broker& broker) {
        const auto* settings = broker.settings.last_answer();
        return !settings ||
               settings->answer->usable.allows(data_source, tier, priority_of(tier, *druid.data));
    };
    return druid.brokers.empty() || std::ranges::any_of(druid.brokers, may_use);
}

std::vector<UsableRule> usable_rules(const std::string& data_source, const DataState& data,
                                     const std::vector<LimitedBroker>& brokers) {
    const auto& whole_rules = data.sources.at(data_source).rules;
    std::vector<UsableRule> rules;
    rules.reserve(whole_rules.size());
    for (const auto& rule : whole_rules) rules.push_back({rule});
    for (const auto& broker : brokers) {
        for (auto rule : whole_rules) {
            const auto left_out = std::erase_if(rule.copies, [&](const auto& in_tier) {
                const auto& tier = in_tier.first;
                return !broker.usable.allows(data_source, tier, priority_of(tier, data));
            });
            if (left_out > 0 && !rule.copies.empty())
                rules.push_back({std::move(rule), broker.node});
        }
    }
    return rules;
}

std::vector<UnusableData> gaps_of_limited_brokers(const ClusterView& view, Monotonic now) {
    const auto& data = *view.druid->data;
    const auto brokers = limited_brokers(*view.druid);
    std::vector<UnusableData> gaps;
    if (brokers.empty()) return gaps;
    // If a tier's Historicals stopped just before the agent's start, the Coordinator's last run of
    // its duties has still counted their replicas. The next run comes within a minute by default.
    const bool may_count_from_before_start =
        !data.changed_at && !data.is_last_run_current && now - view.started.mono < 2min;
    for (const auto& [name, source] : data.sources) {
        const auto since = source.replicated_at.value_or(Monotonic{});
        const auto sizes = data.tier_sizes(since);
        for (const auto& [rule, broker] : usable_rules(name, data, brokers)) {
            const auto missing = missing_replicas_of(rule, source);
            if (broker.empty()) continue;
            const auto left = replicas_left(rule, sizes);
            if (missing == 0) {
                if (left == 0 && may_count_from_before_start) gaps.push_back({name, broker});
                continue;
            }
            // An agent without a past sees only that replicas are missing.
            if (left == 1 && !source.replicated_at && source.missing_replicas > 0 && missing > 0)
                gaps.push_back({name, broker});
            if (left > 0) continue;
            auto absent = data.absent_since(since);
            std::erase_if(absent, [&](const std::string& server) {
                return !rule.copies.contains(data.servers.at(server).tier);
            });
            const auto gone = really_gone(absent, view, now);
            const bool took_last_replica =
                std::ranges::any_of(gone, [&](const std::string& server) {
                    return has_only_last_replicas(data.servers.at(server).tier, data, brokers);
                });
            const bool is_proved =
                gone.size() == absent.size() && (missing.has_value() || took_last_replica);
            gaps.push_back({name, broker, gone, is_proved});
        }
    }
    return gaps;
}

std::string why_replicas_are_unclear(const DataState& data,
                                     const std::vector<LimitedBroker>& brokers) {
    for (const auto& [broker, usable] : brokers) {
        if (!usable.unreadable_setting.empty())
            return fmt::format(
                "druidwatch does not understand {} of Broker {}, so it does not know which "
                "replicas "
                "this Broker uses.",
                usable.unreadable_setting, broker);
        const auto is_selected = [&](int priority) {
            return std::ranges::count(usable.priorities, priority) > 0;
        };
        for (const auto& [tier, priorities] : data.priorities) {
            if (usable.watches_tier(tier) && std::ranges::any_of(priorities, is_selected) &&
                !std::ranges::all_of(priorities, is_selected))
                return fmt::format(
                    "Broker {} uses only some Historicals of the tier {}, because their priorities "
                    "differ. Druid may put all replicas of a segment on the others.",
                    broker, tier);
        }
    }
    return {};
}

}  // namespace druidwatch::analysis
