#include "config/sections/sections.hpp"
#include "config/yaml/codecs.hpp"
#include "config/yaml/section.hpp"

namespace druidwatch::config {
namespace {

using Entries = std::vector<DataLimits>;

void check_entry(DataLimits& entry, const Value& map, Problems& problems) {
    if (entry.is_critical && !entry.has_limit())
        problems.add(map.find("severity")->place, "`severity` is only for a limit",
                     "add max_age or max_lag, or write only the name");
}

Codec<DataLimits> entry_as_map() {
    const auto limit = duration(1s, std::chrono::days(365));
    return map_of(Section<DataLimits>{
        "a name, or {name, max_age, max_lag, severity, labels}",
        {required(
             key("name", &DataLimits::name, one_line(),
                 "A data source or a supervisor. With `*`, which stands for any text, the "
                 "entry only sets limits and labels. A data source has those of its own name, or "
                 "else those of the first entry with `*` that matches.")),
         key("max_age", &DataLimits::max_age, limit,
             "DataLate fires if no new rows have arrived for this time."),
         key("max_lag", &DataLimits::max_lag, limit,
             "DataLate fires if a row of the stream waits longer until a task reads it."),
         key("severity", &DataLimits::is_critical,
             one_of<bool>({{"warning", false}, {"critical", true}}),
             "A critical limit pages, and breaks the part `ingestion`."),
         key("labels", &DataLimits::labels, labels(),
             "Labels for the alerts of this data source.")},
        check_entry});
}

/// An entry without a limit and labels is only its name.
Codec<DataLimits> entry() {
    auto codec = entry_as_map();
    codec.read = [read_map = codec.read](const Value& value,
                                         Problems& problems) -> std::optional<DataLimits> {
        if (value.kind != Value::Kind::scalar) return read_map(value, problems);
        return one_line().read(value, problems).transform([](const std::string& name) {
            return DataLimits{name};
        });
    };
    codec.write = [write_map = codec.write](const DataLimits& one) {
        return one.has_own_alerts() ? write_map(one) : scalar(one.name);
    };
    return codec;
}

void take_entries(Druid& druid, const Entries& entries) {
    for (const auto& one : entries) {
        if (one.is_pattern()) continue;
        druid.data_sources.push_back(one.name);
        if (one.has_own_alerts()) druid.limits.push_back(one);
    }
    std::ranges::copy_if(entries, std::back_inserter(druid.limits), &DataLimits::is_pattern);
}

Entries entries_of(const Druid& druid) {
    Entries entries;
    for (const auto& name : druid.data_sources) {
        const auto own = std::ranges::find(druid.limits, name, &DataLimits::name);
        entries.push_back(own == druid.limits.end() ? DataLimits{name} : *own);
    }
    std::ranges::copy_if(druid.limits, std::back_inserter(entries), &DataLimits::is_pattern);
    return entries;
}

}  // namespace

Key<Druid> data_sources_key() {
    const auto codec = list_of(entry(), [](const DataLimits& one) { return one.name; });
    return {{.name = "data_sources",
             .expected = codec.expected,
             .help = "The data sources that matter. An item is only a name, or a map with limits. "
                     "The agent sends a cheap query of each one, and pages if it fails everywhere. "
                     "Its user needs READ on them. The id of a supervisor stands for its data "
                     "source.",
             .keys = codec.keys},
            [read = codec.read](Druid& druid, const Value& value, Problems& problems) {
                take_entries(druid, read(value, problems).value_or(Entries()));
            },
            [write = codec.write](const Druid& druid) -> std::optional<Value> {
                const auto entries = entries_of(druid);
                if (entries.empty()) return {};
                return write(entries);
            }};
}

}  // namespace druidwatch::config
