#include "cluster/data/data_source.hpp"

#include <algorithm>

namespace druidwatch::cluster {

namespace {

bool keeps_no_replica(const Rule& rule) {
    return rule.action == Rule::Action::load && rule.copies.empty();
}

}  // namespace

bool DataSource::may_have_cold_segments() const {
    return rules.empty() || std::ranges::any_of(rules, keeps_no_replica);
}

bool DataSource::has_only_cold_segments() const {
    return !rules.empty() && std::ranges::all_of(rules, [](const Rule& rule) {
        return keeps_no_replica(rule) || rule.action == Rule::Action::drop;
    });
}

bool DataSource::is_stalled() const {
    if (percent == 100 || has_only_cold_segments()) return false;
    // The number is better than the share, which also rises when new segments are loaded.
    if (!unloaded_segments.is_empty()) return unloaded_segments.is_stalled();
    return !may_have_cold_segments() && unloaded_share.is_stalled();
}

std::optional<std::int64_t> DataSource::all_missing_replicas() const {
    if (!missing_by_tier) return {};
    std::int64_t sum = 0;
    for (const auto& [tier, count] : *missing_by_tier) sum += count;
    return sum;
}

int DataSource::most_replicas_in(const std::string& tier) const {
    int most = 0;
    for (const auto& rule : rules) {
        if (rule.copies.contains(tier)) most = std::max(most, rule.copies.at(tier));
    }
    return most;
}

int DataSource::fewest_replicas() const {
    std::optional<int> fewest;
    for (const auto& rule : rules) {
        int copies = rule.action == Rule::Action::broadcast ? 1 : 0;
        for (const auto& [tier, in_tier] : rule.copies) copies += in_tier;
        if (copies > 0) fewest = std::min(fewest.value_or(copies), copies);
    }
    return fewest.value_or(1);
}

}  // namespace druidwatch::cluster
