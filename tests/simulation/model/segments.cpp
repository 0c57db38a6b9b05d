#include "simulation/model/segments.hpp"

namespace druidwatch::simulation {

Segments::Segments(const Setup& setup) : setup_(setup) {
    const auto count = setup.hot_historicals();
    if (setup.has_cold_tier) cold_.set(count);
    for (std::size_t i = 0; i < count; ++i) {
        hot_.set(i);
        all_.push_back({Indexes(cold_).set(i).set((i + setup.copies - 1) % count)});
    }
}

std::size_t Segments::balance(Segment& segment, Indexes listed, Indexes working,
                              std::size_t wanted) const {
    const auto has = (segment.holders & listed).count();
    const bool has_room =
        !segment.is_corrupt && (segment.is_published_later || setup_.has_free_disks);
    const auto first =
        segment.is_large ? static_cast<std::size_t>(&segment - all_.data()) : all_.size();
    for (std::size_t turn = 0; turn < listed.size() && has_room; ++turn) {
        const auto server = (first + turn) % listed.size();
        const auto now = (segment.holders & listed).count();
        if (listed[server] && working[server] && now != wanted)
            segment.holders[server] = now < wanted;
    }
    return wanted - std::min(has, wanted);
}

Segments::Counts Segments::run_duties(Indexes listed, Indexes working, Indexes hanging) {
    if (is_streaming) publish(true);
    queued_ &= hanging;
    if (newer_than_run() > 0) queued_ |= listed & hanging;
    int large_ones = 0;
    Counts counts;
    for (auto& segment : all_) {
        const bool waits = segment.is_large && segment.is_new && ++large_ones > 1;
        if (waits) queued_ |= listed;
        const auto loading = waits ? Indexes() : working & ~hanging;
        segment.is_counted = true;
        if ((segment.holders & listed).none() && !segment.is_on_task) ++counts.unavailable;
        counts.missing_hot += balance(segment, listed & hot_, loading, setup_.copies);
        counts.missing_cold += balance(segment, listed & cold_, loading, cold_.count());
        if ((segment.holders & hot_).any()) segment.is_new = segment.is_on_task = false;
    }
    for (int job = 0; has_batch_jobs && job < 3; ++job) publish(false);
    for (int job = 0; has_backfill && job < 2; ++job) {
        publish(false);
        all_.back().is_large = true;
    }
    return counts;
}

void Segments::publish(bool by_stream) {
    all_.push_back(
        {.is_on_task = by_stream, .is_new = true, .is_published_later = true, .is_counted = false});
}

void Segments::rebalance(std::size_t historical) {
    const auto next = (historical + 1) % hot_.count();
    for (auto& segment : all_) {
        if (!segment.holders[historical] || segment.holders[next]) continue;
        segment.holders.reset(historical).set(next);
        segment.former_holders.set(historical);
    }
    all_.push_back({.holders = Indexes(cold_).set(historical)});
}

void Segments::drop_moved(std::size_t historical) {
    for (auto& segment : all_) segment.former_holders.reset(historical);
}

void Segments::turn_corrupt() {
    if (std::erase_if(all_, [](const Segment& one) { return one.is_corrupt; }) == 0)
        all_.insert(all_.end(), 2, {.is_new = true, .is_corrupt = true});
}

std::size_t Segments::count_on(std::size_t historical) const {
    return static_cast<std::size_t>(
        count_if(all_, [&](const Segment& one) { return one.holders[historical]; }));
}

std::size_t Segments::newer_than_run() const {
    return static_cast<std::size_t>(std::ranges::count(all_, false, &Segment::is_counted));
}

double Segments::loaded_share(Indexes listed) const {
    const auto loaded = count_if(
        all_, [&](const Segment& one) { return one.is_on_task || (one.holders & listed).any(); });
    return 100 * static_cast<double>(loaded) / static_cast<double>(all_.size());
}

bool Segments::is_any_lost(Indexes historicals) const {
    return any_of(all_, [&](const Segment& one) {
        return !one.is_new && (one.holders & historicals & hot_).none();
    });
}

bool Segments::lack_copies(Indexes historicals) const {
    return any_of(all_, [&](const Segment& one) {
        const auto copies = (one.holders & historicals).count();
        return !one.is_new && copies > 0 && copies < setup_.copies + cold_.count();
    });
}

}  // namespace druidwatch::simulation
