#include "cluster/data/usable_replicas.hpp"

#include <algorithm>
#include <array>

#include <boost/json/value_to.hpp>

#include "base/json_fields.hpp"
#include "cluster/druid/shown_properties.hpp"

namespace druidwatch::cluster {

namespace {

namespace json = boost::json;

constexpr std::string_view selector_key = "druid.broker.select.tier";
/// These prefer some Historicals, but take any other one that has the segment. The first is the
/// default.
constexpr auto selectors_of_all_replicas =
    std::to_array<std::string_view>({"highestPriority", "lowestPriority", "custom", "preferred"});

template <class T>
bool is_empty_or_has(const std::vector<T>& list, const T& item) {
    return list.empty() || std::ranges::count(list, item) > 0;
}

/// A property whose text is a list in JSON; else empty.
template <class T>
std::vector<T> list_in(const std::optional<std::string>& property) {
    const auto list = json::try_value_to<std::vector<T>>(parse_json(property.value_or("")));
    return list ? *list : std::vector<T>();
}

}  // namespace

bool UsableReplicas::watches_tier(const std::string& tier) const {
    return is_empty_or_has(watched_tiers, tier) && std::ranges::count(ignored_tiers, tier) == 0;
}

bool UsableReplicas::allows(const std::string& data_source, const std::string& tier,
                            std::optional<int> priority) const {
    return is_empty_or_has(watched_data_sources, data_source) && watches_tier(tier) &&
           (!priority || is_empty_or_has(priorities, *priority));
}

UsableReplicas usable_replicas_of(const json::object& properties) {
    const ShownProperties shown(properties);
    UsableReplicas usable;
    const auto read = [&]<class T>(const std::string& key, std::vector<T>& list) {
        list = list_in<T>(shown.value(key));
        if (list.empty()) usable.unreadable_setting = key;
    };
    for (const auto& [name, list] : {std::pair{"watchedTiers", &usable.watched_tiers},
                                     {"ignoredTiers", &usable.ignored_tiers},
                                     {"watchedDataSources", &usable.watched_data_sources}}) {
        const auto key = std::string("druid.broker.segment.") + name;
        if (shown.value(key) != "") read(key, *list);
    }
    const auto selector = shown.value(selector_key, selectors_of_all_replicas.front()).value_or("");
    if (selector == "strict" || selector == "pooled") {
        read(std::string(selector_key) + "." + selector + ".priorities", usable.priorities);
    } else if (std::ranges::count(selectors_of_all_replicas, selector) == 0) {
        usable.unreadable_setting = selector_key;
    }
    return usable;
}

}  // namespace druidwatch::cluster
