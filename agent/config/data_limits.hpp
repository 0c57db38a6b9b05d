#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/time.hpp"

namespace druidwatch::config {

/// How fresh the operator wants a data source to be, and whose it is: one entry of
/// `druid.data_sources`.
struct DataLimits {
    std::string name;  ///< with `*`, it is a pattern: `*` stands for any text, also an empty one
    std::optional<milliseconds> max_age{};
    std::optional<milliseconds> max_lag{};
    bool is_critical = false;
    std::map<std::string, std::string> labels{};

    bool is_pattern() const { return name.contains('*'); }
    bool has_limit() const { return max_age || max_lag; }
    /// Whether its data sources share no alert with others.
    bool has_own_alerts() const { return has_limit() || !labels.empty(); }
    bool matches(std::string_view data_source) const;

    bool operator==(const DataLimits&) const = default;
};

/// The first entry that matches; else nullptr. Only that entry counts, so a pattern without a limit
/// exempts its data sources from the patterns after it.
const DataLimits* limits_of(std::span<const DataLimits> entries, std::string_view data_source);

inline bool has_own_alerts(std::span<const DataLimits> entries, std::string_view data_source) {
    const auto* entry = limits_of(entries, data_source);
    return entry && entry->has_own_alerts();
}

}  // namespace druidwatch::config
