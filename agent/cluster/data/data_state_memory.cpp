// What `DataState` keeps across a restart of the agent, and what it forgets when the operator
// accepts a loss.

#include "cluster/data/data_state.hpp"

namespace druidwatch::cluster {

namespace {

DataMemory::Source as_remembered(const DataSource& source) {
    const auto& [servers, percent_before] = source.loss.cause();
    return {.baseline = source.baseline,
            .enough = source.enough,
            .cold_segments = source.cold_segments,
            .was_replicated = source.replicated_at.has_value(),
            .had_gap = source.is_stalled() || source.loss.is(Loss::State::short_since_start),
            .loss = source.loss.has_cause() ? source.loss.state() : Loss::State::whole,
            .lost_with = {servers.begin(), servers.end()},
            .percent_before = percent_before};
}

/// How many bytes each tier has lost since the memory was made.
ByDruidTier<double> lacking_bytes(const DataMemory& memory, const ServersSeen& list) {
    ByDruidTier<double> lacking;
    for (const auto& [name, server] : memory.servers) {
        if (server.is_listed) lacking[server.tier] += static_cast<double>(server.bytes);
    }
    for (std::size_t i = 0; i < std::min(list.historicals.size(), list.tiers.size()); ++i)
        lacking[list.tiers[i]] -= static_cast<double>(list.bytes_at(i));
    return lacking;
}

}  // namespace

DataMemory DataState::memory() const {
    // Until the first answers, the memory of the run before is all that is known.
    auto all = remembered_ ? *remembered_ : DataMemory();
    if (listed_at) {
        all.most_servers = most_servers;
        all.servers.clear();
        for (const auto& [name, server] : servers) {
            const auto& absence = server.absence;
            if (is_clone(name) || (!server.is_listed && !absence)) continue;
            all.servers[name] = {
                .tier = server.tier,
                .priority = server.priority,
                .bytes = absence ? absence->bytes : server.bytes,
                .is_listed = server.is_listed,
                .listing_changed_at = server.listing_changed_at,
                .absent_since = absence ? std::optional(absence->since) : std::nullopt,
                .is_uncounted = uncounted.contains(name)};
        }
    }
    if (counted_at) {
        all.sources.clear();
        for (const auto& [name, source] : sources) all.sources[name] = as_remembered(source);
    }
    return all;
}

void DataState::restore(DataMemory earlier) {
    if (!listed_at && !counted_at) remembered_.edit() = std::move(earlier);
}

/// Call it before the first list is taken, which then shows who has left while the agent was off.
void DataState::restore_servers(const ServersSeen& list) {
    const auto& names = list.historicals;
    const auto is_known = [&](const auto& name) { return remembered_->servers.contains(name); };
    // It is another cluster, or each Historical has a new address.
    if (!names.empty() && std::ranges::none_of(names, is_known)) {
        remembered_ = {};
        return;
    }
    most_servers = remembered_->most_servers;
    auto lacking = lacking_bytes(*remembered_, list);
    for (const auto& [name, was] : remembered_->servers) {
        const auto place = std::ranges::lower_bound(names, name);
        const bool has_segments =
            place != names.end() && *place == name &&
            list.bytes_at(static_cast<std::size_t>(place - names.begin())) != 0;
        // It was drained, or it is a pod that has a new address.
        const bool have_others_its_bytes = lacking[was.tier] <= static_cast<double>(was.bytes) / 10;
        if (!was.absent_since && (has_segments || have_others_its_bytes)) continue;
        auto& server = servers[name] = {.tier = was.tier,
                                        .priority = was.priority,
                                        .bytes = was.absent_since ? 0 : was.bytes,
                                        .is_listed = was.is_listed,
                                        .listing_changed_at = was.listing_changed_at};
        if (was.absent_since) server.absence = {*was.absent_since, *was.absent_since, was.bytes};
        // The Coordinator's last run may be from before that server left.
        if (was.absent_since > changed_at) note_change(*was.absent_since);
        if (was.is_uncounted) uncounted.insert(name);
    }
}

/// Call it for each data source of the first count, before its share is taken.
void DataState::begin_source(const std::string& name, DataSource& source, double percent) const {
    const auto* was = remembered_ && remembered_->sources.contains(name)
                          ? &remembered_->sources.at(name)
                          : nullptr;
    if (was) {
        source.baseline = was->baseline;
        source.enough = was->enough;
        source.cold_segments = was->cold_segments;
        if (was->was_replicated) source.replicated_at = Monotonic{};
        source.loss =
            Loss(was->loss, {{was->lost_with.begin(), was->lost_with.end()}, was->percent_before});
    }
    // With a baseline, a gap after a departure is judged as if the agent had not restarted.
    const bool is_compared = was && !was->had_gap && !absent_since({}).empty();
    if (percent < 100 && !is_compared) source.loss.take(Loss::Event::first_count_is_short);
}

void DataState::accept_losses(Monotonic until) {
    accepted_at_ = until;
    std::set<std::string> accepted;
    std::set<std::string> tiers;
    for (auto& [name, server] : servers) {
        const bool is_away = server.absence || !server.is_listed;
        if (!is_away ||
            (server.absence ? server.absence->since : server.listing_changed_at) > until)
            continue;
        accepted.insert(name);
        tiers.insert(server.tier);
        uncounted.erase(name);
        server.absence.reset();
    }
    std::erase_if(servers, [&](const auto& one) {
        return !one.second.is_listed && accepted.contains(one.first);
    });
    auto left = tier_sizes();
    for (const auto& tier : tiers)
        most_servers[tier] = std::min(most_servers[tier], left[tier].serving + left[tier].absent);
    for (auto& [name, source] : sources) {
        auto cause = source.loss.cause();
        if (std::erase_if(cause.servers, [&](const auto& one) { return accepted.contains(one); }) ==
            0)
            continue;
        source.loss = cause.servers.empty() ? Loss() : Loss(source.loss.state(), std::move(cause));
        source.baseline = source.percent;
    }
}

}  // namespace druidwatch::cluster
