#include "cluster/data/size_history.hpp"

#include <algorithm>

namespace druidwatch::cluster {

namespace {

/// Retention may leave only half: with `loadByPeriod` of a month, one of two segments of a month.
constexpr double most_is_lost_below = 0.4;
constexpr double is_back_above = 0.8;
/// Of the bytes of all data sources.
constexpr double large_share = 0.02;
constexpr double nearly_all = 0.9;
/// After a longer pause of the agent, the sizes may have changed in many harmless ways.
constexpr milliseconds longest_pause = 24h;

/// Without a size, each data source counts alike.
double weight_of(const Amount& amount) {
    return static_cast<double>(std::max<std::int64_t>(1, amount.bytes.value_or(1)));
}

double weight_of(const Inventory& inventory) {
    double sum = 0;
    for (const auto& [name, amount] : inventory.sources) sum += weight_of(amount);
    return sum;
}

std::optional<Amount> amount_in(const Inventory& inventory, const std::string& name) {
    const auto found = inventory.sources.find(name);
    return found == inventory.sources.end() ? std::nullopt : std::optional(found->second);
}

bool has_shrunk(const Amount& before, const std::optional<Amount>& now) {
    const auto span = now ? now->span : 0s;
    const bool may_be_retention = before.bytes && before.has_drop_rule && before.span - span <= 24h;
    if (may_be_retention) return false;
    if (!now) return true;
    if (!before.bytes || !now->bytes) return false;
    // Segments that are used and not loaded are not lost. SegmentsUnavailable tells of them.
    const bool has_fewer_bytes =
        weight_of(*now) < most_is_lost_below * weight_of(before) * now->percent / 100;
    // Compaction and reindexing keep the span. So does one stray row of 1970.
    const bool has_shorter_span = span <= most_is_lost_below * before.span;
    return has_fewer_bytes && (has_shorter_span || (now->has_drop_rule && !before.has_drop_rule));
}

bool is_back(const Amount& before, const std::optional<Amount>& now) {
    if (!now) return false;
    if (!before.bytes) return now->percent > 100 * is_back_above;
    // The segments of a new ingestion may be smaller, and have the same rows.
    return now->bytes && (weight_of(*now) > is_back_above * weight_of(before) ||
                          (!now->has_drop_rule && now->percent == 100 && now->span >= before.span));
}

}  // namespace

void SizeHistory::take(const Inventory& now, const std::vector<std::string>& named) {
    const auto waited = std::chrono::abs(now.at - later.at);
    if (waited > longest_pause) *this = {.earlier = now, .later = now};
    // The first count comes before the first sizes.
    for (auto* inventory : {&earlier, &later}) {
        for (auto& [name, amount] : inventory->sources) {
            if (!amount.bytes) amount = amount_in(now, name).value_or(amount);
        }
    }
    follow_shrinks(now);
    find_shrinks(now, named);
    follow_total_loss(now);
    if (waited >= rotated_after) earlier = std::exchange(later, now);
}

void SizeHistory::follow_shrinks(const Inventory& now) {
    for (auto& [name, shrink] : shrunk) {
        shrink.left = amount_in(now, name);
        if (!is_over(shrink, now.at)) continue;
        earlier.sources.erase(name);
        later.sources.erase(name);
    }
    std::erase_if(shrunk, [&](const auto& one) {
        const auto& shrink = one.second;
        return is_over(shrink, now.at) ||
               (shrink.is_confirmed ? is_back(shrink.before, shrink.left)
                                    : !has_shrunk(shrink.before, shrink.left));
    });
    for (auto& [name, shrink] : shrunk)
        shrink.is_confirmed = shrink.is_confirmed || now.at - shrink.since >= confirmed_after;
}

void SizeHistory::find_shrinks(const Inventory& now, const std::vector<std::string>& named) {
    const auto large = large_share * weight_of(earlier);
    for (const auto& [name, before] : earlier.sources) {
        const auto left = amount_in(now, name);
        if (!has_shrunk(before, left)) continue;
        const bool matters =
            std::ranges::count(named, name) > 0 || (before.bytes && weight_of(before) >= large);
        shrunk.try_emplace(name, Shrink{now.at, before, left, matters});
    }
}

/// A wrong database may also have some of the data sources, and a stream soon publishes again. So
/// the loss is total if most data sources have shrunk, and these had nearly all bytes.
void SizeHistory::follow_total_loss(const Inventory& now) {
    double lost = 0;
    double lost_lately = 0;
    std::size_t lately = 0;
    for (const auto& [name, shrink] : shrunk) {
        lost += weight_of(shrink.before);
        if (!earlier.sources.contains(name)) continue;
        lost_lately += weight_of(earlier.sources.at(name));
        ++lately;
    }
    const bool is_total = 2 * lately > earlier.sources.size() &&
                          lost_lately >= nearly_all * weight_of(earlier) &&
                          (lately > 1 || now.sources.empty());
    if (is_total) total_loss = lost;
    if (2 * lost < total_loss) total_loss = 0;
}

bool SizeHistory::is_over(const Shrink& shrink, WallTime now) const {
    return now - shrink.since >= (total_loss > 0 ? total_loss_lasts : shrink_lasts);
}

bool SizeHistory::is_total_loss_confirmed(WallTime now) const {
    if (total_loss == 0) return false;
    double confirmed = 0;
    for (const auto& [name, shrink] : shrunk) {
        if (shrink.is_confirmed && !is_over(shrink, now)) confirmed += weight_of(shrink.before);
    }
    return 2 * confirmed >= total_loss;
}

std::vector<std::pair<std::string, Shrink>> SizeHistory::to_tell(WallTime now) const {
    std::vector<std::pair<std::string, Shrink>> all;
    for (const auto& [name, shrink] : shrunk) {
        if (shrink.is_confirmed && is_told(shrink) && !is_over(shrink, now))
            all.emplace_back(name, shrink);
    }
    std::ranges::sort(all, {}, [](const auto& one) {
        return std::pair(-weight_of(one.second.before), std::string_view(one.first));
    });
    return all;
}

const std::pair<const std::string, Shrink>* SizeHistory::unconfirmed() const {
    const std::pair<const std::string, Shrink>* largest = nullptr;
    for (const auto& one : shrunk) {
        if (one.second.is_confirmed || !is_told(one.second)) continue;
        if (!largest || weight_of(one.second.before) > weight_of(largest->second.before))
            largest = &one;
    }
    return largest;
}

}  // namespace druidwatch::cluster
