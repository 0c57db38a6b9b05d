#include "cluster/data/data_state.hpp"

#include "cluster/data/replica_proofs.hpp"

namespace druidwatch::cluster {

using Event = Loss::Event;
using State = Loss::State;

namespace {

/// New segments are loaded in this time, or the backlog shows that they are not. It is shorter than
/// the wait of VerdictUnknown, so that a long backfill raises no alert.
constexpr milliseconds first_gap_explained_within = 4min;

bool has_rule_without_replica(const DataSource& source, const ByDruidTier<TierSize>& tiers) {
    return std::ranges::any_of(source.rules,
                               [&](const Rule& rule) { return has_no_replica_left(rule, tiers); });
}

/// Call it if the last run of the duties found no segment without a replica.
void end_loss_by_run(DataSource& source) {
    // The agent may have counted the share during this loss. If that low share became the baseline,
    // the next loss would show no fall.
    const auto& before = source.loss.cause().percent_before;
    if (source.loss.is(State::lost) && before > source.percent) {
        source.baseline = *before;
        source.is_share_outdated = true;
        source.unloaded_share = {};
    }
    source.loss.take(Event::nothing_unavailable);
    source.unexplained_until.reset();
}

/// nullopt if the answer has nothing that is understood about this data source.
std::optional<ByDruidTier<std::int64_t>> replicas_of(const std::string& source,
                                                     const MissingReplicaCounts& missing) {
    ByDruidTier<std::int64_t> tiers;
    for (const auto& [tier, counts] : missing.copies) {
        if (counts.contains(source)) tiers[tier] = counts.at(source);
    }
    if (tiers.empty() || std::ranges::count(missing.unreadable, source) > 0) return {};
    return tiers;
}

}  // namespace

int replicas_left(const Rule& rule, const ByDruidTier<TierSize>& tiers) {
    int left = 0;
    for (const auto& [tier, size] : tiers) {
        if (rule.action == Rule::Action::broadcast) {
            left += size.serving;
        } else if (rule.copies.contains(tier)) {
            left += std::clamp(rule.copies.at(tier) - size.absent, 0, size.serving);
        }
    }
    return left;
}

bool has_no_replica_left(const Rule& rule, const ByDruidTier<TierSize>& tiers) {
    return !rule.copies.empty() && replicas_left(rule, tiers) == 0;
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

bool DataState::is_exposed(const DataSource& source) const {
    if (source.has_only_cold_segments()) return false;
    if (source.rules.empty() || !source.replicated_at) return true;
    return has_rule_without_replica(source, tier_sizes(*source.replicated_at));
}

bool DataState::has_loss() const {
    return std::ranges::any_of(sources,
                               [](const auto& one) { return one.second.loss.is(State::lost); });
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
    for (auto& [name, source] : sources) {
        source.unavailable = source.missing_replicas = std::nullopt;
        source.missing_by_tier.reset();
    }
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
    // The tier was too small for these sources, so their further replicas are not there yet.
    for (auto& [name, source] : sources) {
        if (source.most_replicas_in(tier) > most) source.replicated_at.reset();
    }
    most = serving;
}

void DataState::take(const ServersSeen& list, Instant asked) {
    const auto now = asked.mono;
    if (remembered_ && !listed_at) restore_servers(list);
    for (auto& [name, server] : servers) {
        if (!server.is_listed || std::ranges::binary_search(list.historicals, name)) continue;
        // One that has just returned is listed before its segments are.
        if (server.bytes != 0 || server.absence) note_departure(name, server, now);
        server.is_listed = false;
        server.listing_changed_at = now;
        server.bytes = 0;
    }

    double change = 0;
    for (std::size_t i = 0; i < list.historicals.size(); ++i) {
        const auto& name = list.historicals[i];
        const auto bytes = list.bytes_at(i);
        auto& server = servers.try_emplace(name, DataServer{.is_listed = false}).first->second;
        if (server.is_listed)
            change += static_cast<double>(bytes) - static_cast<double>(server.bytes);
        if (server.is_listed && bytes > server.bytes) is_loading_stopped = false;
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
        if (i < list.priorities.size()) server.priority = list.priorities[i];
        if (i < list.max_bytes.size()) server.max_bytes = list.max_bytes[i];
        if (server.absence && bytes >= server.absence->bytes) {
            server.absence.reset();
            note_change(now);
        }
    }
    follow_bytes(change, asked);

    std::erase_if(servers, [&](const auto& one) {
        const auto& server = one.second;
        return !server.is_listed &&
               now - server.listing_changed_at > (server.absence ? 24h * 7 : 24h);
    });
    for (const auto& [tier, size] : tier_sizes()) note_size(tier, size.serving);
    priorities.clear();
    for (const auto& [name, server] : servers) {
        if (server.priority && (server.is_listed || server.absence))
            priorities[server.tier].insert(*server.priority);
    }
    tasks_ = std::ssize(list.others);
    listed_at = now;
    // A count may show a loss before a list shows the departure. So only now is it a baseline.
    if (!uncounted.empty()) return;
    for (auto& [name, source] : sources) {
        if (!source.is_share_outdated) source.baseline = source.percent;
    }
}

// The share of loaded segments

void DataState::take(const LoadedShares& shares, Instant asked) {
    excuse_servers_emptied_by_rules();
    std::erase_if(sources, [&](const auto& one) {
        return !shares.percent.contains(one.first) &&
               std::ranges::count(shares.unreadable, one.first) == 0;
    });
    for (const auto& [name, percent] : shares.percent) {
        const auto [entry, is_new] = sources.try_emplace(name);
        auto& source = entry->second;
        if (is_new) {
            source.rules = rules.of(name, default_rule, config.aliases);
            // A new source may not be loaded yet. Only the rules can show that it has lost
            // segments.
            const bool may_be_lost = !uncounted.empty() && percent > 0 &&
                                     !source.may_have_cold_segments() &&
                                     has_rule_without_replica(source, tier_sizes());
            source.baseline = may_be_lost ? 100 : percent;
            if (!counted_at) begin_source(name, source, percent);
        }
        follow_share(source, percent, asked.mono);
        if (!uncounted.empty()) blame_departures(source);
        source.baseline = std::max(source.baseline, percent);  // no departure causes a rise
        if (source.loss.has_cause()) end_loss_if_back(source);
        if (!counted_at) source.unexplained_until = asked.mono + first_gap_explained_within;
        if (percent == 100 || source.loss.is(State::lost)) source.unexplained_until.reset();
    }
    if (std::ranges::none_of(shares.percent, [](const auto& one) { return one.second > 0; })) {
        loaded_since.reset();
    } else if (!loaded_since) {
        loaded_since = counted_at ? asked.mono : Monotonic{};
    }
    uncounted.clear();
    counted_at = asked;
    if (!remembered_ || !listed_at) return;
    remembered_ = {};
    if (accepted_at_) accept_losses(*accepted_at_);
}

void DataState::follow_share(DataSource& source, double percent, Monotonic asked) const {
    const auto before = std::exchange(source.percent, percent);
    source.is_share_outdated = false;
    if (percent != before) source.unavailable.reset();
    if (percent == 100 || percent > before) source.loss.take(Event::share_rose);
    const bool is_old_gap =
        !counted_at && (source.loss.is(State::short_since_start) || source.loss.is(State::lost));
    source.unloaded_share.update(100 - percent, asked, is_old_gap ? 0s : patience(),
                                 {pace_of_segments(source, asked)});
    if (percent == 100 || !has_run_since_change()) source.unloaded_segments = {};
}

void DataState::blame_departures(DataSource& source) const {
    if (source.loss.is(State::lost) || source.percent < source.baseline) {
        // The baseline may be low because new segments wait. Their loading must not end the loss.
        const auto whole = source.unloaded_share.is_stalled()
                               ? source.baseline
                               : std::max(source.baseline, source.enough);
        // New segments lower the share, too. So the servers must have been able to cause it.
        // After a long pause of the agent, the two may have nothing to do with each other.
        const bool is_proved = is_exposed(source) && !(remembered_ && remembered_->is_old);
        source.loss.take(is_proved ? Event::last_replicas_left : Event::replicas_left,
                         {uncounted, whole});
    } else if (source.baseline > 0 && source.percent < source.enough &&
               !source.unloaded_share.is_stalled() && is_exposed(source)) {
        // Segments that were loaded since the last count may hide the fall.
        source.loss.take(Event::replicas_left, {uncounted, source.enough});
    }
}

void DataState::end_loss_if_back(DataSource& source) const {
    const auto& [gone, percent_before] = source.loss.cause();
    const bool are_servers_back = std::ranges::all_of(gone, [&](const std::string& name) {
        return servers.contains(name) && !servers.at(name).absence;
    });
    if (!are_servers_back && !(percent_before && source.percent >= *percent_before)) return;
    // The share may be low because a server has left again. Only the next list shows that.
    if (source.loss.is(State::lost))
        source.baseline = std::max(source.baseline, percent_before.value_or(0));
    source.loss.take(Event::segments_returned);
}

// The numbers of the last run

void DataState::take(const UnavailableSegments& unavailable, Instant asked) {
    reported_unavailable_ = {};
    if (!has_run_since_change()) return;
    for (auto& [name, source] : sources) {
        if (!unavailable.segments.contains(name)) continue;
        const auto count = unavailable.segments.at(name);
        if (count > 0 && may_count_cold_segments(source)) {
            reported_unavailable_.segments[name] = count;
        } else {
            follow_unavailable(source, count, asked.mono);
        }
    }
}

void DataState::follow_unavailable(DataSource& source, std::int64_t count, Monotonic asked) const {
    auto& loss = source.loss;
    const bool is_no_new_work =
        loss.is(State::short_since_start) ||
        (source.unloaded_share.is_stalled() && !source.may_have_cold_segments());
    source.unavailable = count;
    source.unloaded_segments.update(
        static_cast<double>(count), asked, is_no_new_work ? 0s : patience(),
        {pace_of_segments(source, asked), new_segments_per_run(source, asked)});
    if (count == 0) {
        end_loss_by_run(source);
        if (source.may_have_cold_segments())
            source.enough = source.is_share_outdated ? source.baseline : source.percent;
        return;
    }
    if (source.unloaded_segments.is_stalled()) loss.take(Event::loading_stalled);
    // The share counts the replicas on clones, and this answer does not.
    if (!config.clones.empty() && source.percent >= source.enough && is_exposed(source)) {
        const auto absent = absent_since(source.replicated_at.value_or(Monotonic{}));
        if (!absent.empty()) loss.take(Event::last_replicas_left, {absent});
    }
}

bool DataState::may_count_cold_segments(const DataSource& source) const {
    return release_.may_count_cold_segments && !source.rules.empty() &&
           source.may_have_cold_segments();
}

/// While no wanted replica is missing, all reported segments are cold ones. Otherwise, those that
/// the report has in addition are unavailable.
std::optional<std::int64_t> DataState::without_cold_segments(DataSource& source,
                                                             std::int64_t reported) const {
    if (!source.missing_by_tier) return {};
    const bool is_server_absent = !absent_since({}).empty();
    std::int64_t missing = 0;
    for (const auto& [tier, count] : *source.missing_by_tier) {
        if (is_server_absent || can_hold_all_replicas(tier, source)) missing += count;
    }
    if (missing == 0) source.cold_segments = reported;
    if (!source.cold_segments) return {};
    const auto count = std::clamp<std::int64_t>(reported - *source.cold_segments, 0, missing);
    // New segments may have been taken for cold ones, so this is too weak to end a loss.
    if (count == 0 && missing > 0 && source.loss.is(State::lost)) return {};
    return count;
}

/// Without a load rule, the missing replicas are broadcast segments for a new server. And a tier
/// that was always too small, such as one Historical with the default rule, lacks replicas for
/// ever.
bool DataState::can_hold_all_replicas(const std::string& tier, const DataSource& source) const {
    const auto wanted = source.most_replicas_in(tier);
    return wanted > 0 && (!most_servers.contains(tier) || most_servers.at(tier) >= wanted);
}

/// For `check`, which has no past. A segment that is newer than the last run counts in `?simple`,
/// but not in `?full` (DruidCoordinator.java). A lost segment lacks all its replicas there.
bool DataState::lacks_only_new_segments(const DataSource& source) const {
    const auto missing = source.all_missing_replicas();
    if (!is_last_run_current || !source.unavailable || !missing) return false;
    const auto wanted = source.fewest_replicas();
    // The missing replicas may be those of hand-offs. If Historicals took several replicas of some
    // segments, they also took single replicas of others. Then more would be missing.
    const bool may_be_hand_offs =
        wanted > 1 &&
        missing <= wanted * std::min(*source.unavailable, Backlog::runs_to_load * tasks_);
    return missing < wanted || may_be_hand_offs;
}

void DataState::follow_replicas(DataSource& source, Monotonic asked) const {
    const auto before = std::exchange(source.missing_replicas, std::nullopt);
    if (!source.unavailable || !source.missing_by_tier || source.rules.empty()) return;
    std::vector<MissingInTier> tiers;
    for (const auto& [tier, count] : *source.missing_by_tier) {
        if (can_hold_all_replicas(tier, source))
            tiers.push_back({count, source.most_replicas_in(tier)});
    }
    const auto missing =
        corrected_count(tiers, *source.unavailable, {source.reported_replicas, before.value_or(0)},
                        source.is_stalled());
    source.reported_replicas = missing.reported;
    source.missing_replicas = missing.of_available;

    const bool is_server_absent = !absent_since(source.replicated_at.value_or(Monotonic{})).empty();
    const auto loading = loading_of_replicas(source, asked);
    source.unloaded_replicas.update(static_cast<double>(missing.of_available), asked,
                                    is_server_absent ? 0s : patience(), loading);

    const ReplicaCount count{.missing = missing,
                             .asked = asked,
                             .patience = patience(),
                             .new_per_run = loading.new_per_run,
                             .is_server_absent = is_server_absent};
    const auto at_last_proof =
        source.replicated_at ? std::optional(source.reported_when_replicated) : std::nullopt;
    const bool are_replaced = are_replicas_replaced(count, at_last_proof, changed_at);
    if (are_replaced) source.unloaded_replicas = {};
    if (are_replaced || lacks_no_replica(count) ||
        lacks_only_one_hand_off(count, source.unloaded_replicas)) {
        source.replicated_at = asked;
        source.reported_when_replicated = missing.reported;
    } else if (source.unloaded_replicas.is_stalled() && !is_server_absent) {
        source.replicated_at.reset();
    }
}

void DataState::take(const MissingReplicaCounts& missing, Instant asked) {
    const auto reported = std::exchange(reported_unavailable_, {}).segments;
    if (!has_run_since_change()) return;
    bool is_whole = true;
    for (auto& [name, source] : sources) {
        source.missing_by_tier = replicas_of(name, missing);
        if (reported.contains(name)) {
            source.unavailable = without_cold_segments(source, reported.at(name));
            if (source.unavailable) follow_unavailable(source, *source.unavailable, asked.mono);
        }
        // With steady batch jobs, `?simple` may never be 0.
        if (source.loss.has_cause() && source.all_missing_replicas() == 0) end_loss_by_run(source);
        // An overshadowed segment counts as unavailable until it is marked as unused. But no rule
        // wants a replica of it (RunRules.java). A segment that is new or lost since the last run
        // looks the same, and the last run may be two periods old.
        const bool has_run_seen_it =
            (is_last_run_current && source.is_stalled()) ||
            (has_run_lately &&
             source.unloaded_segments.was_never_empty_since(asked.mono - period_ * 5 / 2));
        const bool lacks_nothing_wanted = has_run_seen_it && source.all_missing_replicas() == 0;
        const bool is_in_doubt = source.is_stalled() || asked.mono < source.unexplained_until;
        if (lacks_nothing_wanted ||
            (is_in_doubt && !source.loss.has_cause() && lacks_only_new_segments(source))) {
            source.loss.take(Event::nothing_unavailable);
            source.unexplained_until.reset();
            source.unloaded_share = source.unloaded_segments = {};
        }
        follow_replicas(source, asked.mono);
        is_whole = is_whole && !source.loss.has_cause() &&
                   (source.replicated_at == asked.mono || source.has_only_cold_segments());
    }
    follow_stop_of_loading(asked.mono);
    if (!missing.copies.empty()) follow_progress_of_tiers(asked.mono);
    if (!missing.copies.empty()) replicas_counted_at = asked;
    if (!is_whole) return;
    for (auto& [name, server] : servers) server.absence.reset();
}

// Rules, configuration and duties

void DataState::apply_rules() {
    for (auto& [name, source] : sources) {
        const auto before =
            std::exchange(source.rules, rules.of(name, default_rule, config.aliases));
        if (before == source.rules) continue;
        source.replicated_at.reset();
        source.cold_segments.reset();
        source.enough = 100;
        if (source.has_only_cold_segments()) source.loss.take(Event::nothing_unavailable);
    }
}

void DataState::take(const Rules& new_rules, Instant asked) {
    // Druid always has a default rule. So an empty list means that the leader has not read its
    // rules yet.
    if (new_rules.is_empty() || rules == new_rules) return;
    if (!rules.is_empty()) note_change(asked.mono);
    rules = new_rules;
    apply_rules();
}

void DataState::follow_default_rule(const std::string& name) {
    if (default_rule == name) return;
    default_rule = name;
    apply_rules();
}

void DataState::take(const DynamicConfig& new_config, Instant asked) {
    const auto before = std::exchange(config, new_config);
    const bool has_other_aliases = config.aliases != before.aliases;
    if (config.is_paused != before.is_paused || (has_other_aliases && counted_at))
        note_change(asked.mono);
    if (has_other_aliases) apply_rules();
    // It may have been drained before the agent knew why.
    for (const auto& name : config.decommissioning) {
        if (servers.contains(name) && servers.at(name).is_listed) servers.at(name).absence.reset();
    }
}

void DataState::take(const Duties& duties, Instant asked) {
    release_ = release_of(duties);
    if (!release_.shows_runs) {  // wait for the default start delay and two runs
        if (!changed_at || asked.mono - *changed_at >= 7min) runs_ended_ = 2;
        return;
    }
    const auto group = std::ranges::find(duties.groups, duties_of_historicals, &DutyGroup::name);
    if (group != duties.groups.end()) period_ = group->period;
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
