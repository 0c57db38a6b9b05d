#include "config/data_limits.hpp"

#include <algorithm>

namespace druidwatch::config {

bool DataLimits::matches(std::string_view data_source) const {
    std::string_view pattern = name;
    auto star = pattern.find('*');
    if (star == pattern.npos) return pattern == data_source;
    if (!data_source.starts_with(pattern.substr(0, star))) return false;
    data_source.remove_prefix(star);
    pattern.remove_prefix(star + 1);
    // The first place of a text between two stars leaves most room for the rest.
    while ((star = pattern.find('*')) != pattern.npos) {
        const auto place = data_source.find(pattern.substr(0, star));
        if (place == data_source.npos) return false;
        data_source.remove_prefix(place + star);
        pattern.remove_prefix(star + 1);
    }
    return data_source.ends_with(pattern);
}

const DataLimits* limits_of(std::span<const DataLimits> entries, std::string_view data_source) {
    const auto found = std::ranges::find_if(
        entries, [&](const DataLimits& entry) { return entry.matches(data_source); });
    return found == entries.end() ? nullptr : &*found;
}

}  // namespace druidwatch::config
