// What `DataState` passes on to `SizeHistory`.

#include "cluster/data/data_state.hpp"

namespace druidwatch::cluster {

void DataState::follow_bytes(double change) {
    dropped_bytes = std::max(0.0, dropped_bytes - change);
    gained_bytes += change;
}

void DataState::take(const LoadedSizes& loaded, Instant asked) {
    dropped_bytes = gained_bytes = 0;
    for (auto& [name, source] : sources) {
        source.measured = {.percent = source.percent};
        const auto size = loaded.sources.find(name);
        if (size == loaded.sources.end()) continue;
        const auto& [bytes, from, to] = size->second;
        source.measured.bytes = bytes;
        // One stray row of the year 2100 would keep the span long.
        source.measured.span =
            std::max(0s, std::chrono::floor<seconds>(std::min(to, asked.wall) - from));
    }
}

void DataState::take(const RuleChange& change, Instant) { sizes.edit().last_change = change; }

void DataState::compare_sizes(const std::vector<std::string>& named, WallTime now) {
    Inventory inventory{now};
    for (const auto& [name, source] : sources) {
        auto amount = source.measured;
        // The share counts segments. Those that went with a Historical may have most of the bytes.
        amount.percent = source.loss.has_cause() ? 0 : std::min(amount.percent, source.percent);
        amount.has_drop_rule =
            std::ranges::count(source.rules, Rule::Action::drop, &Rule::action) > 0;
        inventory.sources.emplace_hint(inventory.sources.end(), name, amount);
    }
    sizes.edit().take(inventory, named);
}

}  // namespace druidwatch::cluster
