#include "cluster/data/usable_copies.hpp"

#include <algorithm>
#include <array>

#include <boost/json/value_to.hpp>

#include "base/json_fields.hpp"

namespace druidwatch::cluster {

namespace {

namespace json = boost::json;

constexpr std::string_view selector_key = "druid.broker.select.tier";
/// These prefer some Historicals, but take any other one that has the segment.
constexpr auto selectors_of_all_copies =
    std::to_array<std::string_view>({"highestPriority", "lowestPriority", "custom", "preferred"});

template <class T>
bool is_empty_or_has(const std::vector<T>& list, const T& item) {
    return list.empty() || std::ranges::count(list, item) > 0;
}

/// A property whose text is a list in JSON; else empty. Druid shows a reference such as ${env:TIER}
/// as it is written.
template <class T>
std::vector<T> list_in(const json::value* property) {
    if (!property || !property->is_string() ||
        std::string_view(property->get_string()).contains("${"))
        return {};
    const auto list = json::try_value_to<std::vector<T>>(parse_json(property->get_string()));
    return list ? *list : std::vector<T>();
}

}  // namespace

bool UsableCopies::watches_tier(const std::string& tier) const {
    return is_empty_or_has(watched_tiers, tier) && std::ranges::count(ignored_tiers, tier) == 0;
}

bool UsableCopies::allows(const std::string& data_source, const std::string& tier,
                          std::optional<int> priority) const {
    return is_empty_or_has(watched_data_sources, data_source) && watches_tier(tier) &&
           (!priority || is_empty_or_has(priorities, *priority));
}

UsableCopies usable_copies_of(const json::object& properties) {
    UsableCopies usable;
    const auto read = [&]<class T>(const std::string& key, std::vector<T>& list) {
        list = list_in<T>(properties.if_contains(key));
        if (list.empty()) usable.unreadable_setting = key;
    };
    for (const auto& [name, list] : {std::pair{"watchedTiers", &usable.watched_tiers},
                                     {"ignoredTiers", &usable.ignored_tiers},
                                     {"watchedDataSources", &usable.watched_data_sources}}) {
        const auto key = std::string("druid.broker.segment.") + name;
        if (properties.contains(key)) read(key, *list);
    }
    const auto selector = text_of(properties, selector_key);
    if (selector == "strict" || selector == "pooled") {
        read(std::string(selector_key) + "." + selector + ".priorities", usable.priorities);
    } else if (!selector.empty() && std::ranges::count(selectors_of_all_copies, selector) == 0) {
        usable.unreadable_setting = selector_key;
    }
    return usable;
}

}  // namespace druidwatch::cluster
