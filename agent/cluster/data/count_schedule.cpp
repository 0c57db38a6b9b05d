#include "cluster/data/count_schedule.hpp"

#include "config/values.hpp"

namespace druidwatch::cluster {

namespace {

using Duration = Monotonic::duration;

/// Instead of `pause_per_cost`, while nothing is missing: 0.05 % of a core.
constexpr int pause_while_well = 2000;

/// The shorter of the last answers, because one may have waited for a garbage collection.
template <class T>
Duration cost_of(const ObservationHistory<T>& history) {
    auto least = history.newest() ? Duration::max() : Duration::zero();
    for (const auto& seen : history.observations())
        least = std::min(least, seen.answered.mono - seen.asked.mono);
    return least;
}

template <class T>
std::optional<Monotonic> asked_at(const ObservationHistory<T>& history) {
    return history.newest() ? std::optional(history.newest()->asked.mono) : std::nullopt;
}

bool is_count_due(const DataState& data, const Master& leader, Monotonic now) {
    const auto* last = leader.loaded.newest();
    if (!last) return true;
    const auto waited = now - last->answered.mono;
    const auto cost = cost_of(leader.loaded);
    if (!last->answer) return waited >= std::clamp<Duration>(10 * cost, 5s, 3min);
    const bool alert_waits =
        !data.uncounted.empty() || (!leader.coordinator_term().contains(*last) && data.has_loss());
    if (alert_waits) return waited >= 2 * cost;
    if (data.changed_at > last->asked.mono && waited >= pause_per_cost * cost) return true;
    return waited >= count_interval(data, leader);
}

/// Whether the last list does not show yet that this Historical has just left or returned. Druid
/// drops one at once after a normal stop, and after a crash when its session ends. When one is
/// back, the agent wants to see its size before the Coordinator drops surplus replicas.
bool is_list_outdated(const DruidView& view, const Historical& node, Monotonic recent_since) {
    const auto gone_since = std::max(node.ready.failing_since(), node.unannounced_since);
    const auto& timeline = node.ready.timeline();
    const bool is_recent =
        gone_since ? *gone_since >= recent_since
                   : !(timeline.since_restart() & timeline.since_silence()).contains(recent_since);
    const auto* found = is_recent && (node.ready.last_answer() || node.is_remembered)
                            ? view.server_of(node)
                            : nullptr;
    if (!found) return false;
    const auto& server = found->second;
    return gone_since ? server.is_listed : !server.is_listed || server.absence;
}

/// A count may show the segments of an absent server that is back. If no list shows that server,
/// the agent does not see it leave again. So a list comes before and after each such count.
bool does_count_need_list(const DataState& data, const Master& leader, Monotonic now) {
    if (data.absent_since({}).empty()) return false;
    const auto& list = *leader.servers.newest();
    // A list of the last 500 ms is of this round. After a departure, each list is followed by the
    // rules, so slow rules and new lists would delay the count for ever.
    return list.asked.mono < asked_at(leader.loaded) ||
           (data.uncounted.empty() && now - list.answered.mono >= 500ms &&
            is_count_due(data, leader, now));
}

bool is_list_due(const DruidView& view, const Master& leader, Monotonic now) {
    const auto asked = asked_at(leader.servers);
    if (!asked || now - *asked >= 10s || does_count_need_list(*view.data, leader, now)) return true;
    const auto recent_since = now - view.session_timeout - 15s;
    return now - *asked >= 900ms &&
           std::ranges::any_of(view.historicals, [&](const Historical& node) {
               return is_list_outdated(view, node, recent_since);
           });
}

/// For the sizes, the Coordinator goes over all replicas several times. So the agent asks rarely,
/// and at once only if the Historicals have dropped enough bytes for a large data source to shrink.
bool are_sizes_due(const DataState& data, const Master& leader, Monotonic now) {
    if (!may_ask_for_sizes(leader)) return false;
    // Only a count after the last change shows which segments are merely not loaded.
    if (!data.uncounted.empty() || data.changed_at > asked_at(leader.loaded)) return false;
    if (!leader.sizes.newest()) return true;
    const auto waited = now - leader.sizes.newest()->answered.mono;
    const auto cost = cost_of(leader.sizes);
    if (waited < std::max<Duration>(15s, pause_per_cost * cost)) return false;
    const bool may_be_back = data.are_many(data.gained_bytes) && data.sizes->has_loss_to_tell();
    const bool has_changed =
        data.are_many(data.dropped_bytes) || may_be_back || data.sizes->unconfirmed();
    if (!leader.sizes.newest()->answer) return waited >= 2min;
    return has_changed || waited >= std::max<Duration>(2min, pause_while_well * cost);
}

bool are_time_chunks_due(const DataState& data, const Master& leader, Monotonic now) {
    if (!data.sizes->rewritten()) return false;
    const auto* last = leader.time_chunks.newest();
    return !last || now - last->answered.mono >=
                        std::max<Duration>(last->answer ? 1s : 1min,
                                           pause_per_cost * cost_of(leader.time_chunks));
}

/// New rules may explain what is missing: they lower the share and the bytes, too.
bool are_rules_outdated(const DataState& data, const Master& leader) {
    if (!leader.rules.newest()) return true;
    const auto asked = leader.rules.newest()->asked;
    const auto* shrink = data.sizes->unconfirmed();
    return (!data.uncounted.empty() && asked.mono < data.listed_at) ||
           (data.large_drop && asked.mono < data.large_drop->after.mono) ||
           (shrink && asked.wall < shrink->second.since);
}

bool is_rule_change_due(const DataState& data, const Master& leader) {
    const auto* shrink = data.sizes->unconfirmed();
    const auto* last = leader.rule_change.newest();
    return shrink && (!last || last->asked.wall < shrink->second.since);
}

}  // namespace

Duration count_interval(const DataState& data, const Master& leader) {
    const auto cost =
        cost_of(leader.loaded) + cost_of(leader.unavailable) + cost_of(leader.missing_replicas);
    const auto sources = data.sources | std::views::values;
    const bool has_fault =
        data.sizes->unconfirmed() || std::ranges::any_of(sources, [](const DataSource& source) {
            return source.loss.has_cause() || source.is_share_outdated ||
                   source.unloaded_segments.is_suspect() || source.unloaded_replicas.is_stalled() ||
                   (source.unloaded_share.is_suspect() && !source.may_have_cold_segments());
        });
    // Only the next runs tell a hand-off from replicas that stay missing.
    const bool are_replicas_in_doubt = std::ranges::any_of(sources, [](const DataSource& source) {
        return source.unloaded_replicas.is_suspect() ||
               (source.missing_replicas > 0 && !source.replicated_at);
    });
    // The first count is slow, because the JVM has not compiled its code yet.
    const bool is_first = leader.loaded.observations().size() < 2;
    const bool is_well = !has_fault && !are_replicas_in_doubt && !is_first;
    return std::clamp<Duration>((is_well ? pause_while_well : pause_per_cost) * cost,
                                has_fault ? 5s : 60s, config::Poll{}.segments.interval);
}

const CheckInfo* due_data_check(const DruidView& view, const Master& leader, Monotonic now) {
    const auto& data = *view.data;
    if (is_list_due(view, leader, now)) return &checks::coordinator_servers;
    if (are_rules_outdated(data, leader)) return &checks::rules;
    // A new leader needs a moment to read its rules.
    if (const auto* rules = leader.rules.current(now);
        rules && rules->is_empty() && now - *asked_at(leader.rules) >= 2s)
        return &checks::rules;
    if (is_count_due(data, leader, now)) return &checks::loaded_shares;
    if (!data.has_run_since_change() || data.sources.empty() || !leader.loaded.current(now))
        return nullptr;
    if (asked_at(leader.unavailable) < asked_at(leader.loaded))
        return &checks::unavailable_segments;
    if (asked_at(leader.missing_replicas) < asked_at(leader.unavailable))
        return &checks::missing_replicas;
    return nullptr;
}

bool has_run_lately(const Master& leader, Instant now) {
    const auto* duties = leader.duties.current(now.mono);
    const auto* config = leader.dynamic_config.current(now.mono);
    if (!duties || !config || config->is_paused) return false;
    const auto group = std::ranges::find(duties->groups, duties_of_historicals, &DutyGroup::name);
    if (group == duties->groups.end()) return false;
    // If the clocks of Druid and the agent differ, the run does not count.
    const auto ended = config::parse_wall_time(group->last_run_end);
    return ended &&
           std::chrono::abs(now.wall - *ended) <= std::min<milliseconds>(2 * group->period, 2min);
}

bool is_last_run_current(const Master& leader, Instant now) {
    const auto* servers = leader.servers.current(now.mono);
    return servers && leader.load_queues.current(now.mono) && !servers->historicals.empty() &&
           servers->empty.empty() && leader.queue_mismatches.empty() && has_run_lately(leader, now);
}

bool may_ask_for_sizes(const Master& leader) {
    const auto* count = leader.loaded.last_answer();
    return count && !count->answer->percent.empty() && cost_of(leader.loaded) <= 1s;
}

const CheckInfo* due_check_of_sizes(const DruidView& view, const Master& leader, Monotonic now) {
    if (!leader.loaded.current(now)) return nullptr;
    if (are_sizes_due(*view.data, leader, now)) return &checks::loaded_sizes;
    if (are_time_chunks_due(*view.data, leader, now)) return &checks::time_chunks;
    return is_rule_change_due(*view.data, leader) ? &checks::rule_change : nullptr;
}

std::optional<std::pair<LoadedShares, UnavailableSegments>> counts_implied_by(
    const MissingReplicaCounts& missing) {
    std::pair<LoadedShares, UnavailableSegments> counts;
    for (const auto& in_tier : missing.copies | std::views::values) {
        for (const auto& [source, copies] : in_tier) {
            if (copies > 0) return {};
            counts.first.percent[source] = 100;
            counts.second.segments[source] = 0;
        }
    }
    // The answer is also empty if no run has counted the replicas.
    if (counts.first.percent.empty() || !missing.unreadable.empty()) return {};
    return counts;
}

}  // namespace druidwatch::cluster
