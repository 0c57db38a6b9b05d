#include "cluster/data/data_state.hpp"

namespace druidwatch::cluster {

namespace {

bool keeps_no_copy(const Rule& rule) {
    return rule.action == Rule::Action::load && rule.copies.empty();
}

int most_copies_in(const std::string& tier, const DataSource& source) {
    int most = 0;
    for (const auto& rule : source.rules) {
        if (rule.copies.contains(tier)) most = std::max(most, rule.copies.at(tier));
    }
    return most;
}

}  // namespace

void Backlog::update(double missing, Monotonic now, bool is_no_new_work) {
    const auto before = std::exchange(amount, missing);
    if (missing == 0 || missing < before || (before == 0 && !is_no_new_work)) {
        *this = {.amount = missing};
        return;
    }
    suspect_since = suspect_since.value_or(now);
    is_stalled = is_stalled || is_no_new_work || now - *suspect_since >= 3min;
}

bool DataSource::may_have_cold_segments() const {
    return rules.empty() || std::ranges::any_of(rules, keeps_no_copy);
}

bool DataSource::has_only_cold_segments() const {
    return !rules.empty() && std::ranges::all_of(rules, [](const Rule& rule) {
        return keeps_no_copy(rule) || rule.action == Rule::Action::drop;
    });
}

bool DataSource::is_stalled() const {
    if (percent == 100 || has_only_cold_segments()) return false;
    // The number is better than the share, which also rises when new segments are loaded.
    if (unloaded_segments.amount > 0) return unloaded_segments.is_stalled;
    return !may_have_cold_segments() && unloaded_share.is_stalled;
}

int copies_left(const Rule& rule, const ByDruidTier<TierSize>& tiers) {
    TierSize all;
    for (const auto& [name, size] : tiers) {
        all.serving += size.serving;
        all.absent += size.absent;
    }
    if (rule.action == Rule::Action::broadcast) return all.serving;
    // Since Druid 38, a rule may name an alias that no server has. It may stand for any tier.
    const bool has_only_aliases = std::ranges::none_of(
        rule.copies, [&](const auto& one) { return tiers.contains(one.first); });
    int left = 0;
    for (const auto& [tier, wanted] : rule.copies) {
        if (!has_only_aliases && !tiers.contains(tier)) continue;
        const auto size = has_only_aliases ? all : tiers.at(tier);
        left += std::max(0, std::min(wanted - size.absent, size.serving));
    }
    return left;
}

bool has_rule_without_copy(const DataSource& source, const ByDruidTier<TierSize>& tiers) {
    return std::ranges::any_of(source.rules, [&](const Rule& rule) {
        return !rule.copies.empty() && copies_left(rule, tiers) == 0;
    });
}

ByDruidTier<TierSize> DataState::tier_sizes(Monotonic since,
                                            const std::set<std::string>& failing) const {
    ByDruidTier<TierSize> tiers;
    for (const auto& [name, server] : servers) {
        if (is_clone(name)) continue;
        const bool fails = failing.contains(name);
        if (fails || (server.absence && server.absence->since > since)) ++tiers[server.tier].absent;
        if (server.is_listed && !fails) ++tiers[server.tier].serving;
    }
    return tiers;
}

bool DataState::is_exposed(const DataSource& source, const std::set<std::string>& failing) const {
    if (source.has_only_cold_segments()) return false;
    if (source.rules.empty() || !source.replicated_at) return true;
    return has_rule_without_copy(source, tier_sizes(*source.replicated_at, failing));
}

bool DataState::has_loss() const {
    return std::ranges::any_of(sources,
                               [](const auto& one) { return one.second.loss.has_value(); });
}

std::set<std::string> DataState::absent_since(Monotonic since) const {
    std::set<std::string> absent;
    for (const auto& [name, server] : servers) {
        if (server.absence && server.absence->since > since) absent.insert(name);
    }
    return absent;
}

void DataState::note_change(Monotonic now) {
    changed_at = now;
    last_run_end_.reset();
    runs_ended_ = 0;
    for (auto& [name, source] : sources) source.unavailable = source.missing_copies = std::nullopt;
}

void DataState::follow_leader(const std::string& node, Monotonic now) {
    if (!leader.empty() && leader != node) note_change(now);
    leader = node;
}

void DataState::note_departure(const std::string& name, DataServer& server, Monotonic now) {
    if (is_clone(name)) return;
    const auto bytes = std::max(server.bytes, server.absence ? server.absence->bytes : -1);
    server.absence = {listed_at.value_or(now), now, bytes};
    uncounted.insert(name);
    note_change(now);
}

void DataState::note_size(const std::string& tier, int serving) {
    auto& most = most_servers[tier];
    if (serving <= most) return;
    // The tier was too small for these sources, so their further copies are not there yet.
    for (auto& [name, source] : sources) {
        if (most_copies_in(tier, source) > most) source.replicated_at.reset();
    }
    most = serving;
}

void DataState::take(const ServersSeen& list, Instant asked) {
    const auto now = asked.mono;
    for (auto& [name, server] : servers) {
        if (!server.is_listed || std::ranges::binary_search(list.historicals, name)) continue;
        // One that has just returned is listed before its segments are.
        if (server.bytes != 0 || server.absence) note_departure(name, server, now);
        server.is_listed = false;
        server.listing_changed_at = now;
        server.bytes = 0;
    }

    for (std::size_t i = 0; i < list.historicals.size(); ++i) {
        const auto& name = list.historicals[i];
        const auto bytes = list.bytes_at(i);
        auto& server = servers.try_emplace(name, DataServer{.is_listed = false}).first->second;
        if (!std::exchange(server.is_listed, true) && listed_at) {
            server.listing_changed_at = now;
            note_change(now);
        }
        // It may have started again with an empty disk between two lists.
        if (bytes == 0 && server.bytes != 0 &&
            std::ranges::count(config.decommissioning, name) == 0)
            note_departure(name, server, now);
        if (std::exchange(server.bytes, bytes) != bytes) server.resized_at = now;
        if (i < list.tiers.size()) server.tier = list.tiers[i];
        if (server.absence && bytes >= server.absence->bytes) {
            server.absence.reset();
            note_change(now);
        }
    }

    std::erase_if(servers, [&](const auto& one) {
        const auto& server = one.second;
        return !server.is_listed &&
               now - server.listing_changed_at > (server.absence ? 24h * 7 : 24h);
    });
    for (const auto& [tier, size] : tier_sizes()) note_size(tier, size.serving);
    listed_at = now;
    // A count may show a loss before a list shows the departure. So only now is it a baseline.
    if (!uncounted.empty()) return;
    for (auto& [name, source] : sources) source.baseline = source.percent;
}

void DataState::follow_loss(DataSource& source) const {
    const auto blame_departures = [&](std::optional<DataSource::Loss>& loss, double before) {
        if (uncounted.empty()) return;
        if (!loss) loss = {{}, before};
        loss->servers.insert(uncounted.begin(), uncounted.end());
    };
    if (source.loss || source.percent < source.baseline) {
        // New segments lower the share, too. So the servers must have been able to cause it.
        blame_departures(is_exposed(source) ? source.loss : source.suspected_loss, source.baseline);
    } else if (source.percent < source.enough && !source.unloaded_share.is_stalled &&
               is_exposed(source)) {
        // Segments that were loaded since the last count may hide the fall.
        blame_departures(source.suspected_loss, source.enough);
    }
    source.baseline = std::max(source.baseline, source.percent);  // no departure causes a rise

    const auto is_back = [&](const std::string& name) {
        return servers.contains(name) && !servers.at(name).absence;
    };
    const auto is_over = [&](const DataSource::Loss& loss) {
        return (loss.percent_before && source.percent >= *loss.percent_before) ||
               std::ranges::all_of(loss.servers, is_back);
    };
    if (source.loss && is_over(*source.loss)) {
        // The share may be low because a server has left again. Only the next list shows that.
        source.baseline = std::max(source.baseline, source.loss->percent_before.value_or(0));
        source.loss.reset();
    }
    if (source.suspected_loss && is_over(*source.suspected_loss)) source.suspected_loss.reset();
}

void DataState::take(const LoadedShares& shares, Instant asked) {
    std::erase_if(sources, [&](const auto& one) {
        return !shares.percent.contains(one.first) &&
               std::ranges::count(shares.unreadable, one.first) == 0;
    });
    for (const auto& [name, percent] : shares.percent) {
        const auto [entry, is_new] = sources.try_emplace(name);
        auto& source = entry->second;
        if (is_new) {
            source.rules = rules.of(name);
            source.is_short_since_start = !counted_at;
            // A new source may not be loaded yet. Only the rules can show that it has lost
            // segments.
            const bool may_be_lost = !uncounted.empty() && percent > 0 &&
                                     !source.may_have_cold_segments() &&
                                     has_rule_without_copy(source, tier_sizes());
            source.baseline = may_be_lost ? 100 : percent;
        }
        if (percent == 100 || percent > source.percent) source.is_short_since_start = false;
        if (percent != source.percent) source.unavailable.reset();
        // The number changes only with each run, so it may miss that segments are being loaded.
        if (percent > source.percent && !source.unloaded_segments.is_stalled)
            source.unloaded_segments.suspect_since.reset();
        if (percent > source.percent) source.suspected_loss.reset();
        source.percent = percent;
        source.unloaded_share.update(100 - percent, asked.mono, !counted_at);
        if (percent == 100 || !has_run_since_change()) source.unloaded_segments = {};

        follow_loss(source);
    }
    uncounted.clear();
    counted_at = asked;
}

void DataState::take(const UnavailableSegments& unavailable, Instant asked) {
    if (!has_run_since_change()) return;
    for (auto& [name, source] : sources) {
        if (!unavailable.segments.contains(name)) continue;
        const auto count = unavailable.segments.at(name);
        source.unavailable = count;
        source.unloaded_segments.update(
            static_cast<double>(count), asked.mono,
            source.is_short_since_start ||
                (source.unloaded_share.is_stalled && !source.may_have_cold_segments()));
        if (count == 0) {
            if (source.may_have_cold_segments()) source.enough = source.percent;
            // The agent may have counted the share during this loss. If it kept that low share,
            // the next loss would show no fall.
            if (source.loss && source.loss->percent_before > source.percent)
                source.percent = source.baseline = *source.loss->percent_before;
            source.loss = source.suspected_loss = std::nullopt;
            source.is_short_since_start = false;
        } else if (source.suspected_loss && !source.loss && source.unloaded_segments.is_stalled) {
            source.loss = source.suspected_loss;
        } else if (!config.clones.empty() && source.percent >= source.enough && !source.loss &&
                   is_exposed(source)) {
            // The share counts the copies on clones, and this answer does not.
            auto absent = absent_since(source.replicated_at.value_or(Monotonic{}));
            if (!absent.empty()) source.loss = {std::move(absent), {}};
        }
    }
}

void DataState::count_copies(const std::string& name, DataSource& source,
                             const MissingCopies& missing, Monotonic asked) const {
    source.missing_copies.reset();
    if (!source.unavailable || source.rules.empty()) return;
    if (std::ranges::count(missing.unreadable, name) > 0) return;
    for (const auto& [tier, counts] : missing.copies) {
        if (!counts.contains(name)) continue;
        const auto wanted = most_copies_in(tier, source);
        // Without a load rule, these are broadcast segments for a new server. And a tier that was
        // always too small, such as one Historical with the default rule, lacks copies for ever.
        const bool can_be_loaded =
            wanted > 0 && (!most_servers.contains(tier) || most_servers.at(tier) >= wanted);
        const auto of_available =
            std::max<std::int64_t>(0, counts.at(name) - *source.unavailable * wanted);
        source.missing_copies =
            source.missing_copies.value_or(0) + (can_be_loaded ? of_available : 0);
    }
    if (!source.missing_copies) return;
    const bool is_server_absent = !absent_since(source.replicated_at.value_or(Monotonic{})).empty();
    source.unloaded_copies.update(static_cast<double>(*source.missing_copies), asked,
                                  is_server_absent || (!copies_counted_at && !changed_at));
    if (source.missing_copies == 0) {
        source.replicated_at = asked;
    } else if (!is_server_absent) {
        source.replicated_at.reset();
    }
}

void DataState::take(const MissingCopies& missing, Instant asked) {
    if (!has_run_since_change()) return;
    bool is_whole = true;
    for (auto& [name, source] : sources) {
        count_copies(name, source, missing, asked.mono);
        is_whole = is_whole && !source.loss && !source.suspected_loss &&
                   (source.missing_copies == 0 || source.has_only_cold_segments());
    }
    if (!missing.copies.empty()) copies_counted_at = asked;
    if (!is_whole) return;
    for (auto& [name, server] : servers) server.absence.reset();
}

void DataState::take(const Rules& new_rules, Instant asked) {
    if (rules == new_rules) return;
    if (!rules.is_empty()) note_change(asked.mono);
    rules = new_rules;
    for (auto& [name, source] : sources) {
        const auto before = std::exchange(source.rules, rules.of(name));
        if (before == source.rules) continue;
        source.replicated_at.reset();
        source.enough = 100;
        if (source.has_only_cold_segments()) source.loss.reset();
    }
}

void DataState::take(const DynamicConfig& new_config, Instant asked) {
    if (config.is_paused != new_config.is_paused) note_change(asked.mono);
    config = new_config;
    // It may have been drained before the agent knew why.
    for (const auto& name : config.decommissioning) {
        if (servers.contains(name) && servers.at(name).is_listed) servers.at(name).absence.reset();
    }
}

void DataState::take(const Duties& duties, Instant asked) {
    if (!duties.are_listed) {  // before Druid 32: wait for the default start delay and two runs
        if (!changed_at || asked.mono - *changed_at >= 7min) runs_ended_ = 2;
        return;
    }
    const auto group = std::ranges::find(duties.groups, duties_of_historicals, &DutyGroup::name);
    const auto ended = group == duties.groups.end() ? "" : group->last_run_end;
    // The same master has started again, or was elected again.
    if (ended.empty() && runs_ended_ > 0) note_change(asked.mono);
    const auto before = std::exchange(last_run_end_, ended);
    if (ended.empty()) return;
    if (!changed_at) {
        runs_ended_ = 2;
    } else if (before && before != ended) {
        runs_ended_ = std::min(runs_ended_ + 1, 2);
    }
}

}  // namespace druidwatch::cluster
