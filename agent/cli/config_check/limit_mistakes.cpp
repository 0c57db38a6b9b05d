#include "cli/config_check/limit_mistakes.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "config/values.hpp"

namespace druidwatch::cli {
namespace {

using config::Complaint;
using config::DataLimits;

/// Druid reads the offsets of a stream every 30 s.
constexpr milliseconds shortest_limit = 1min;

/// `entry` is an item of `druid.limits`.
std::optional<Complaint> mistake_in(const DataLimits& entry, const config::Druid& druid) {
    // If one pattern matches the text of another, it matches all that the other one matches.
    const auto& first = *limits_of(druid.limits, entry.name);
    if (&first != &entry)
        return Complaint{
            fmt::format("this entry never counts, because `{}` matches first", first.name),
            "move it before that entry"};
    const std::span from_here(&entry, &druid.limits.back() + 1);
    if (std::ranges::none_of(from_here, &DataLimits::has_own_alerts))
        return Complaint{"a name with `*` only sets limits and labels, and this entry has none",
                         "write {name: ..., max_age: ...}, or the name of each data source"};
    if (!entry.has_limit()) return {};
    if (!druid.finds_all_kinds() && druid.coordinators.empty() && druid.overlords.empty())
        return Complaint{"a limit needs the Overlord, and the agent watches none",
                         "add coordinators or overlords, or another `discovery`"};
    if (std::min(entry.max_age.value_or(shortest_limit), entry.max_lag.value_or(shortest_limit)) <
        shortest_limit)
        return Complaint{
            "the agent can't measure so short a time, because Druid reads the offsets "
            "only every 30 s",
            "write at least " + config::print_duration(shortest_limit)};
    return {};
}

}  // namespace

std::vector<config::ConfigError> mistakes_in_limits(const config::ConfigFile& file) {
    std::vector<config::ConfigError> mistakes;
    const auto& clusters = file.document.find("clusters")->items;
    for (std::size_t i = 0; i < clusters.size(); ++i) {
        const auto& druid = file.config.clusters[i].druid;
        if (!druid || druid->limits.empty()) continue;
        for (const auto& written : clusters[i].find("druid")->find("data_sources")->items) {
            const auto* name = written.find("name");
            const auto entry = std::ranges::find(druid->limits, name ? name->text : written.text,
                                                 &DataLimits::name);
            if (entry == druid->limits.end()) continue;
            if (const auto mistake = mistake_in(*entry, *druid))
                mistakes.push_back({file.name, written.place.line, written.place.column,
                                    mistake->message, mistake->remedy});
        }
    }
    return mistakes;
}

}  // namespace druidwatch::cli
