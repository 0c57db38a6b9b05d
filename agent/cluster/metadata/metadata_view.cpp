#include "cluster/metadata/metadata_view.hpp"

#include <fmt/format.h>

namespace druidwatch::cluster {
namespace {

/// How far a server's log has got, as one number that only grows; nullopt if the server tells none.
std::optional<LogPosition> progress(const DatabaseState& state) {
    if (state.executed) return state.executed->size();
    if (state.applied) return state.applied->total();
    return state.standby ? state.replayed : state.current;
}

/// Whether log positions of the two can be compared: same product, same data, same timeline.
bool same_log(const DatabaseState& a, const DatabaseState& b) {
    return a.product == b.product && a.lineage == b.lineage && a.timeline == b.timeline;
}

/// Up to which position of the primary's log a standby that restores from an archive is not behind.
/// An archive has whole segments only. So a standby that replayed a part of a segment had all of
/// it. It can't have the next segment before the primary has filled it. The result is the end of
/// that next segment.
LogPosition end_of_unarchived(LogPosition replayed, std::int64_t segment_size) {
    const auto size = static_cast<LogPosition>(segment_size);
    const auto segments_had = (replayed + size - 1) / size;
    return (segments_had + 1) * size - 1;
}

/// Whether this is a member of a Galera cluster. The transactions of its members have a UUID that
/// belongs to no server. So nobody sees who wrote them, and whether they are new or errant. In
/// Group Replication, a member's name is its server's UUID.
bool is_in_galera(const DatabaseState& state) {
    return state.group && state.group->name != state.identity;
}

/// Whether `primary` is a member of a Galera cluster, and this is an asynchronous replica of any
/// member. Each member may count its transactions in its own way (wsrep_gtid_mode=OFF, the default
/// of MariaDB). So the replica's position can't be compared with that of another member.
bool follows_galera(const DatabaseState& replica, const DatabaseState& primary) {
    return is_in_galera(primary) && !replica.group;
}

/// How much of what the primary has executed the standby has, too. Errant transactions, which only
/// the standby has, do not count.
std::optional<LogPosition> reached(const DatabaseState& primary, const DatabaseState& standby) {
    if (follows_galera(standby, primary)) return {};
    if (primary.executed && standby.executed) {
        return primary.executed->size() - primary.executed->minus(*standby.executed).size();
    }
    if (primary.applied && standby.applied) {
        return primary.applied->total() - standby.applied->missing_of(*primary.applied);
    }
    if (standby.replayed && standby.restored_segment) {
        return end_of_unarchived(*standby.replayed, *standby.restored_segment);
    }
    return standby.replayed;
}

/// The lag that a replica tells itself. It is needed for MySQL without GTIDs, which is the default,
/// and for replicas of a Galera cluster. A replica tells 0 while its source is frozen, but then the
/// source does not answer us either.
std::optional<milliseconds> reported_by_channels(const DatabaseState& standby) {
    std::optional<milliseconds> longest;
    for (const auto& channel : standby.channels) {
        if (!channel.behind) return {};
        longest = std::max<milliseconds>(longest.value_or(0ms), *channel.behind);
    }
    return longest;
}

/// Measures how long commits have waited. PostgreSQL tells it itself. MySQL and MariaDB tell only
/// how many sessions wait now, and how many commits were acknowledged. So the wait counts from the
/// first poll that showed waiting commits and the present number.
void time_commits(DatabaseNode& node, Observation<DatabaseState>& observation) {
    auto& commits = observation.answer->synchronous;
    const bool wait = commits && commits->acknowledged && commits->waiting > 0;
    if (!wait) {
        node.commits_stand_since.reset();
        return;
    }
    const auto now = observation.answered.mono;
    const auto* last = node.state.last_answer();
    const bool stand = last && last->answer->synchronous &&
                       last->answer->synchronous->acknowledged == commits->acknowledged;
    if (!stand || !node.commits_stand_since) node.commits_stand_since = now;
    commits->longest_wait = std::chrono::duration<double>(now - *node.commits_stand_since).count();
}

/// Measures how long flow control has stopped the commits of a Galera cluster. Its counter also
/// grows during a pause. While it grows as fast as the clock, no commit gets through.
void time_flow_control(DatabaseNode& node, const Observation<DatabaseState>& observation) {
    const auto* last = node.state.last_answer();
    const auto paused = observation.answer->flow_paused;
    const auto before = last ? last->answer->flow_paused : std::nullopt;
    const auto elapsed = last ? observation.answered.mono - last->answered.mono : 0s;
    const bool stopped = paused && before && 10 * (*paused - *before) >= 9 * elapsed;
    node.flow_stopped_for = stopped ? node.flow_stopped_for + elapsed : 0s;
}

/// MariaDB: what a replica has executed and the primary has not, though it did not write it itself.
/// A position tells only the last transaction of each replication domain.
std::string foreign_to(const DatabaseState& primary, const DatabaseState& replica) {
    if (replica.group || follows_galera(replica, primary)) return {};
    // A primary that replicates itself may get them later than this replica.
    if (!primary.channels.empty() || !primary.applied || !replica.applied) return {};
    const auto wrote = [](const DatabaseState& state, std::uint32_t server) {
        return state.identity.starts_with(fmt::format("{}@", server));
    };
    GtidPosition::Domains found;
    for (const auto& [domain, last] : replica.applied->domains()) {
        const auto* of_primary = primary.applied->last_of(domain);
        // A domain that the primary does not have may come from a second source.
        if (!of_primary && replica.channels.size() > 1) continue;
        const bool has_it =
            of_primary && (of_primary->sequence > last.sequence || *of_primary == last);
        if (has_it || wrote(primary, last.server) || wrote(replica, last.server)) continue;
        found[domain] = last;
    }
    return GtidPosition(std::move(found)).to_string();
}

/// MariaDB: what a replica has written itself and the primary has not received. In two-way
/// replication the primary receives it. Then its last transaction in this domain is the same one,
/// or a later one of the same server.
std::string written_only_by(const DatabaseState& replica, const DatabaseState& primary) {
    const auto own = GtidPosition::parse(replica.errant);
    if (!own || !primary.applied) return replica.errant;
    GtidPosition::Domains left;
    for (const auto& [domain, last] : own->domains()) {
        const auto* of_primary = primary.applied->last_of(domain);
        const bool has_it = of_primary && of_primary->server == last.server &&
                            of_primary->sequence >= last.sequence;
        if (!has_it) left[domain] = last;
    }
    return GtidPosition(std::move(left)).to_string();
}

bool is_plain_primary(const DatabaseState& state) { return state.writable && !state.standby; }

/// Whether this may be a replica that was restored from a backup and has no source yet. It accepts
/// writes unless read_only is set, and nothing in its answer shows that it is a replica.
bool may_lack_a_source(const DatabaseState& state) {
    return state.product != Product::postgresql && is_plain_primary(state) && !state.group &&
           state.stopped_channels.empty() && state.hidden.empty() && state.druid_sessions == 0;
}

/// The newest answer of a node that came before `time`; nullptr if there is none.
const DatabaseState* answer_before(const ObservationHistory<DatabaseState>& history,
                                   Monotonic time) {
    for (const auto& seen : history.observations()) {
        if (seen.answer && seen.answered.mono <= time) return &*seen.answer;
    }
    return nullptr;
}

void note_loss(DatabaseFailover& failover, const DatabaseState& old, const DatabaseState& now) {
    if (old.current && old.lineage == now.lineage)
        failover.lost_bytes = bytes_missing_at(now, old.timeline, *old.current);
    if (old.executed && now.executed) {
        failover.lost_transactions =
            static_cast<std::int64_t>(old.executed->minus(*now.executed).size());
    }
    if (old.applied && now.applied) {
        failover.lost_transactions =
            static_cast<std::int64_t>(now.applied->missing_of(*old.applied));
    }
}

/// Decides whether a channel that has just started receives changes. If the log that a standby of
/// PostgreSQL needs is gone, the primary refuses its receiver, and the standby starts a new one
/// every few seconds. So a new receiver changes nothing: a standby that did not stream still does
/// not.
void evaluate_new_channels(const DatabaseNode& node, DatabaseState& state) {
    const auto* last = node.state.last_answer();
    if (!last || !last->answer->standby || is_streaming(*last->answer)) return;
    for (auto& channel : state.channels) {
        if (!channel.is_new) continue;
        channel.receives = false;
        channel.status = Channel::no_receiver;
    }
}

}  // namespace

bool NodeManager::record(const Observation<PatroniStatus>& seen) {
    const auto* last = patroni.last_answer();
    if (seen.answer && (!last || last->answer->store_seen != seen.answer->store_seen))
        store_seen_at = seen.answered.mono;
    return patroni.record(seen);
}

bool NodeManager::record(const Observation<RepmgrStatus>& seen) {
    const auto* last = repmgr.last_answer();
    if (seen.answer && seen.answer->is_paused && last && !last->answer->is_paused)
        paused_at = seen.answered.mono;
    return repmgr.record(seen);
}

bool MetadataView::record(std::size_t index, Observation<DatabaseState> observation) {
    auto& node = nodes[index];
    const auto now = observation.answered.mono;
    const auto before = figures_of(node);
    const bool had_overlap = proven_overlap(writable).has_value();
    node.answers.record(observation);
    node.lag = {};
    if (observation.answer) {
        evaluate_new_channels(node, *observation.answer);
        treat_as_plain_server_if_group_is_gone(node, *observation.answer);
        if (observation.answer->druid_sessions > 0) druid_user.is_confirmed = true;
        if (observation.answer->druid_sessions == 0) node.had_druid_beside_primary = false;
        node.is_rebuilt = is_being_rebuilt(node, *observation.answer, now);
        take_role(node, *observation.answer, now);
        note_own_writes(node, *observation.answer, now);
        // If a standby has streamed before, it must stream now. Without this line, a standby that
        // lost its receiver would count as healthy because it restores from an archive.
        if (node.received_at) observation.answer->restored_segment.reset();
        time_commits(node, observation);
        time_flow_control(node, observation);
        const auto& state = *observation.answer;
        if (is_streaming(state)) {
            node.received_at = now;
            note_source(node, state, now);
        }
        note_standbys(node, state);
        note_manager(state);
        if (state.binlog_readers > 0) node.had_binlog_readers = true;
        remember(writable, {node.node, state.writable, observation.asked, observation.answered});
        note_writes_beside_another(node, state, now);
        if (state.writable) note_primary(node, observation);
        node.waits.add(observation, node.state.last_answer());
        if (state.writable) activity.add(observation, node.state.last_answer());
        // The reads of a standby master may have fallen into the outage or the failover.
        const auto* previous = node.state.newest();
        if (state.writable && previous && (!previous->answer || !previous->answer->writable))
            activity.resumed_at = now;
        note_divergence(node, state, now);
        if (state.standby && primary(now)) node.lag = lag_of(node, state, now);
    }
    note_interruption(node, observation);
    const bool changed = node.state.record(std::move(observation));
    confirm_guessed_primary(now);
    if (node.led_before && node.state.current(now) && is_streaming(*node.state.current(now))) {
        const auto errant = errant_transactions(node, now);
        node.led_before = !errant || !errant->empty();
    }
    // The last answer of the proof of two primaries is the same as the first one.
    return changed || figures_of(node) != before || (!had_overlap && proven_overlap(writable));
}

/// Patroni goes first, because the database of repmgr may be left over.
void MetadataView::note_manager(const DatabaseState& state) {
    using enum config::ManagerKind;
    if (is_manager_configured) return;
    if (state.has_patroni_session) manager = patroni;
    if (manager == automatic && !state.repmgr_database.empty()) manager = repmgr;
}

void MetadataView::note_interruption(DatabaseNode& node,
                                     const Observation<DatabaseState>& observation) {
    const auto writes = [](const auto& seen) { return seen.answer && seen.answer->writable; };
    const auto* before = node.state.newest();
    if (!before || writes(*before) == writes(observation)) return;
    const auto now = observation.answered.mono;
    if (writes(observation)) {
        node.became_writable_at = now;
    } else {
        interruption = {
            node.node, now,
            node.became_writable_at ? now - *node.became_writable_at : Monotonic::duration::max()};
    }
}

/// Whether the last primary was demoted and promoted again, which begins a new timeline. Behind the
/// only address of a managed service, a new timeline shows another server.
bool MetadataView::is_same_node_again(const DatabaseNode& node, const DatabaseState& state) const {
    const auto* before = node.state.last_answer();
    return head_->node == node.node && head_->state.lineage == state.lineage &&
           head_->state.address == state.address &&
           (manager == config::ManagerKind::patroni || (before && before->answer->standby));
}

/// Decides whether a server that accepts writes is a primary or a replica. Only a replica can have
/// transactions that its source lacks.
void MetadataView::take_role(const DatabaseNode& node, DatabaseState& state, Monotonic now) const {
    const bool accepts_writes = state.writable;
    if (is_replica(node, state, now)) {
        state.writable = false;
        // `may_be_promoted` needs the stopped channels, too.
        if (!state.standby) state.channels = state.stopped_channels;
        state.standby = true;
    }
    if (state.writable || (accepts_writes && !primary(now))) state.errant.clear();
}

bool MetadataView::is_replica(const DatabaseNode& node, const DatabaseState& state,
                              Monotonic now) const {
    if (node.is_rebuilt) return true;
    const bool has_source = state.standby || !state.stopped_channels.empty();
    if (!state.writable || state.group || !has_source) return false;
    if (!is_streaming(state) && was_promoted(node, state, now)) return false;
    return std::ranges::any_of(nodes, [&](const DatabaseNode& other) {
        return &other != &node && leads(other, node, state, now);
    });
}

/// Whether `other` is the primary of this server, which accepts writes and has a source. `other`
/// may have a source, too: two servers may replicate from each other, or the primary may receive
/// changes from outside. Then Druid's sessions show which one is the primary. While both have some
/// or none has any, the last primary stays the primary.
bool MetadataView::leads(const DatabaseNode& other, const DatabaseNode& node,
                         const DatabaseState& state, Monotonic now) const {
    const auto* last = other.state.last_answer();
    // After a start of the agent, `other` may not have answered yet.
    if (!last) return !is_streaming(state) || probe_status(other.state, now) != ProbeStatus::down;
    const auto& reported = *last->answer;
    if (is_plain_primary(reported)) return true;
    // A primary whose own replication is stopped may still be taken for a replica.
    const bool may_lead = state.standby && !reported.stopped_channels.empty();
    if (reported.group || (!reported.writable && !may_lead)) return false;
    const bool druid_is_here = state.druid_sessions.value_or(0) > 0;
    const bool druid_is_there = reported.druid_sessions.value_or(0) > 0;
    if (druid_is_here != druid_is_there) return druid_is_there;
    if (!reported.writable) return !head_ || head_->node != node.node;
    return state.druid_sessions && head_ && head_->node == other.node;
}

/// Whether a server that does not stream was promoted. Some people only stop the replication then,
/// or only move Druid's address, and leave its settings. After that, Druid connects to it. But
/// people also stop the replication for a backup, and the backup may log in as Druid's user. So a
/// session proves nothing while another node may be the primary, or if it began at such a time.
bool MetadataView::was_promoted(const DatabaseNode& node, const DatabaseState& state,
                                Monotonic now) const {
    if (head_ && head_->node == node.node) return true;
    if (state.druid_sessions.value_or(0) == 0 || node.had_druid_beside_primary) return false;
    return std::ranges::none_of(nodes, [&](const DatabaseNode& other) {
        if (&other == &node || (head_ && other.node != head_->node)) return false;
        if (const auto* reported = other.state.current(now)) return reported->writable;
        // After a start of the agent, each node that is not down may be the primary.
        return !head_ && probe_status(other.state, now) != ProbeStatus::down;
    });
}

/// Whether a server without a source is a replica that somebody rebuilds. It came back like this
/// while another node was the primary, and Druid does not use it. If it answered all the time, it
/// was promoted. An old primary that comes back after a failover does not count as rebuilt, either.
bool MetadataView::is_being_rebuilt(const DatabaseNode& node, const DatabaseState& state,
                                    Monotonic now) const {
    if (!may_lack_a_source(state) || node.led_before) return false;
    if (!head_ || head_->is_guess || head_->node == node.node) return false;
    if (is_same_server(head_->state, state)) return false;
    const auto primary = std::ranges::find(nodes, head_->node, &DatabaseNode::node);
    const auto* reported = primary == nodes.end() ? nullptr : primary->state.current(now);
    if (reported && !reported->writable) return false;
    const auto* before = node.state.newest();
    const bool came_back = !before || !before->answer;
    return node.is_rebuilt || (reported && came_back);
}

/// Treats a member of a group that does not exist any more as a plain server. A member of Group
/// Replication that has not joined must not take writes. But if no other node belongs to its group,
/// there is no group. A node that was a plain server stays one until some node joins the group,
/// because a replica without a source looks like a member that waits to join.
void MetadataView::treat_as_plain_server_if_group_is_gone(const DatabaseNode& node,
                                                          DatabaseState& state) const {
    if (!state.group || !state.group->is_offline()) return;
    const auto* before = node.state.last_answer();
    const bool was_plain = before && !before->answer->group;
    if (!state.group->writes_alone && !was_plain) return;
    const auto may_be_in_it = [&](const DatabaseNode& other) {
        if (&other == &node) return false;
        const auto* reported = other.state.last_answer();
        if (!reported) return !other.state.newest();
        const auto& group = reported->answer->group;
        if (!group || group->id != state.group->id) return false;
        return !was_plain || !group->is_offline();
    };
    if (std::ranges::any_of(nodes, may_be_in_it)) return;
    std::erase_if(state.channels, [](const Channel& channel) { return !channel.receives; });
    state.writable = state.group->writes_alone;
    state.standby = !state.channels.empty() || !state.writable;
    state.lineage.clear();
    state.group.reset();
}

/// Notes what a replica of MariaDB writes itself, and adds it to `errant`. The server's positions
/// hide it as soon as the primary writes again. A replica writes itself if its own transactions
/// grow while it streams. They stay until somebody rebuilds the replica.
void MetadataView::note_own_writes(DatabaseNode& node, DatabaseState& state, Monotonic now) const {
    auto& noted = node.written_as_replica;
    if (!state.written || state.writable || state.group) return noted.clear();
    const auto* leader = primary(now);
    if (!leader) return;
    // If the primary replicates, too, it gets these transactions.
    if (!leader->state.current(now)->channels.empty()) return noted.clear();
    const auto& written = state.written->domains();
    const auto* last = node.state.last_answer();
    const auto* before = last ? &*last->answer : nullptr;
    const bool was_replica = before && is_streaming(*before) && !before->writable;
    if (was_replica && before->written && is_streaming(state)) {
        for (const auto& [domain, newest] : written) {
            const auto* old = before->written->last_of(domain);
            if (!old || *old != newest) noted[domain] = newest;
        }
    }
    std::erase_if(noted, [&](const auto& entry) { return !written.contains(entry.first); });
    if (state.errant.empty()) state.errant = GtidPosition(noted).to_string();
}

/// Notes which node streams to this standby. If the standby is silent later, the agent checks
/// whether this node still lists it as a client. The standby has left its source if it streamed
/// before, and the source answered later and did not list it.
void MetadataView::note_source(DatabaseNode& node, const DatabaseState& standby,
                               Monotonic now) const {
    const auto* before = node.state.newest();
    const bool streamed_before = before && before->answer && is_streaming(*before->answer);
    bool left = false;
    for (const auto& other : nodes) {
        const auto* source = other.state.current(now);
        if (&other == &node || !source) continue;
        if (find_client(*source, standby)) {
            node.source = other.node;
            return;
        }
        left = left || (other.node == node.source && streamed_before &&
                        other.state.newest()->asked.mono > before->answered.mono);
    }
    if (left) node.source.clear();
}

/// Notes the same by the answer of the source. A standby that dies right after it connected again
/// has no time to answer, but its source still names it for a while.
void MetadataView::note_standbys(const DatabaseNode& source, const DatabaseState& state) {
    for (auto& other : nodes) {
        const auto* reported = other.state.last_answer();
        if (&other == &source || !reported || !is_streaming(*reported->answer)) continue;
        if (find_client(state, *reported->answer)) other.source = source.node;
    }
}

bool MetadataView::lags(const DatabaseNode& node, int factor) const {
    const auto* reported = node.state.last_answer();
    const auto delay = reported ? reported->answer->delay : std::nullopt;
    return node.lag.time.value_or(0ms) > factor * max_lag_time + delay.value_or(0s) ||
           (!delay && node.lag.bytes.value_or(0) > factor * max_lag_bytes);
}

std::int64_t MetadataView::retained_limit(const DatabaseState& state) const {
    if (!state.slot_limit || *state.slot_limit < 0) return max_retained;
    return std::min(max_retained, *state.slot_limit / 5 * 4);
}

bool MetadataView::exceeds_retention(const DatabaseState& state, const Slot& slot) const {
    return slot.lost || slot.retained.value_or(0) > retained_limit(state);
}

/// Which limits are crossed now. The figures change at every poll, but only a crossed limit means
/// something new.
MetadataView::CrossedLimits MetadataView::figures_of(const DatabaseNode& node) const {
    CrossedLimits crossed{node.lag.time.has_value(), lags(node, 1), lags(node, severe_factor),
                          node.commits_are_stopped(), node.divergence.bytes() > 0};
    if (const auto* newest = node.state.newest(); newest && newest->answer) {
        for (const auto& slot : newest->answer->slots) {
            crossed.push_back(exceeds_retention(*newest->answer, slot));
        }
    }
    return crossed;
}

void MetadataView::note_writes_beside_another(const DatabaseNode& node, const DatabaseState& state,
                                              Monotonic now) {
    if (!state.writable) {
        wrote_beside_another.erase(node.node);
        return;
    }
    const bool another_does = std::ranges::any_of(nodes, [&](const DatabaseNode& other) {
        const auto* theirs = other.state.current(now);
        return &other != &node && theirs && theirs->writable;
    });
    if (another_does) wrote_beside_another.insert(node.node);
}

void MetadataView::note_primary(const DatabaseNode& node,
                                const Observation<DatabaseState>& observation) {
    const auto& state = *observation.answer;
    const auto now = observation.answered.mono;
    const bool all_write = state.group && state.group->multi_primary;
    const bool was_known = head_ && !head_->is_guess;
    // After a start of the agent, Druid's sessions tell the primary from a replica that is rebuilt.
    const bool is_found = !was_known && state.druid_sessions.value_or(0) > 0;
    const auto claims_too = [&](const DatabaseNode& other) {
        const auto* theirs = other.state.current(now);
        return &other != &node && theirs && theirs->writable && !is_same_server(*theirs, state) &&
               !(is_found && may_lack_a_source(*theirs)) &&
               (!all_write || (head_ && other.node == head_->node));
    };
    if (std::ranges::any_of(nodes, claims_too)) return;
    if (const auto* first = primary(now);
        first && first < &node && is_same_server(*first->state.current(now), state))
        return;
    // A primary that restarts is the same node on the same timeline, so its log goes on.
    const bool is_another =
        head_ && head_->node != node.node && !is_same_server(head_->state, state);
    if (is_another || (head_ && !same_log(head_->state, state)) ||
        may_provider_have_failed_over(observation)) {
        if (!all_write && was_known && !is_same_node_again(node, state))
            note_failover(node, observation);
        positions.forget();
    }
    const bool all_were_asked = std::ranges::all_of(nodes, [&](const DatabaseNode& other) {
        return &other == &node || other.state.newest() != nullptr;
    });
    // Another server may turn out to be the one that Druid uses.
    const bool may_be_used_as_replica =
        !was_known && is_streaming(state) && state.druid_sessions == 0;
    head_ = CopyOnWrite(LogHead{
        .node = node.node,
        .at = observation.answered,
        .state = state,
        .is_guess = may_be_used_as_replica || (!all_were_asked && may_lack_a_source(state))});
    if (const auto position = progress(state)) positions.sample(now, *position);
    for (auto& other : nodes) {
        const auto* reported = other.state.current(now);
        if (&other == &node || !reported) continue;
        if (reported->druid_sessions.value_or(0) > 0) other.had_druid_beside_primary = true;
        if (is_found && may_lack_a_source(*reported)) other.is_rebuilt = true;
    }
}

/// A server without a source is the primary if all other nodes replicate. This must not wait for
/// its next answer: if it died before, the failover would not be reported.
void MetadataView::confirm_guessed_primary(Monotonic now) {
    if (!head_ || !head_->is_guess || !may_lack_a_source(head_->state)) return;
    head_.edit().is_guess = !std::ranges::all_of(nodes, [&](const DatabaseNode& node) {
        const auto* state = node.state.current(now);
        return node.node == head_->node || (state && !state->writable && is_streaming(*state));
    });
}

/// A provider's standby has a copy of the disk, so its promotion looks like a restart. The identity
/// of PostgreSQL has the start time. For MySQL, only the time without an answer shows it.
bool MetadataView::may_provider_have_failed_over(
    const Observation<DatabaseState>& observation) const {
    constexpr auto shortest_failover = 10s;
    if (!has_standby_at_provider() || !head_) return false;
    if (!is_same_server(head_->state, *observation.answer)) return true;
    return observation.answer->product != Product::postgresql && interruption &&
           interruption->since > head_->at.mono &&
           observation.answered.mono - interruption->since >= shortest_failover;
}

void MetadataView::note_failover(const DatabaseNode& node,
                                 const Observation<DatabaseState>& observation) {
    DatabaseFailover failover{.from = head_->node,
                              .to = node.node,
                              .last_proof_of_old = head_->at,
                              .first_proof_of_new = observation.answered};
    note_loss(failover, head_->state, *observation.answer);
    for (auto& old : nodes) {
        if (old.node == failover.from && &old != &node) old.led_before = true;
    }
    activity = {};  // the new primary may see the hosts at other addresses
    failovers.insert(failovers.begin(), std::move(failover));
    if (failovers.size() > failovers_kept) failovers.pop_back();
}

void MetadataView::note_divergence(DatabaseNode& node, const DatabaseState& state,
                                   Monotonic now) const {
    node.divergence.follow(state);
    const auto* leader = primary(now);
    if (!leader) return;
    if (const auto* earlier = answer_before(node.state, leader->state.newest()->asked.mono))
        node.divergence.compare(*earlier, *leader->state.current(now));
}

Lag MetadataView::lag_of(const DatabaseNode& node, const DatabaseState& standby,
                         Monotonic now) const {
    if (!head_) return {};
    const auto position = reached(head_->state, standby);
    if (!position) return {.time = reported_by_channels(standby)};
    // Log that only the standby has is no part of the primary's log.
    const auto behind =
        positions.behind(now, *position - static_cast<LogPosition>(node.divergence.bytes()));
    Lag lag{.time = behind.time, .is_at_least = behind.is_at_least};
    if (standby.product == Product::postgresql) {
        lag.bytes = behind.distance;
    } else {
        lag.transactions = behind.distance;
    }
    return lag;
}

const DatabaseNode& MetadataView::first_address_of(const DatabaseNode& node, Monotonic now) const {
    const auto* state = node.state.current(now);
    for (const auto& other : nodes) {
        const auto* theirs = other.state.current(now);
        if (state && theirs && is_same_server(*state, *theirs)) return other;
    }
    // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): it is a node of this view
    return node;
}

const DatabaseNode* MetadataView::primary(Monotonic now) const {
    const DatabaseNode* found = nullptr;
    for (const auto& node : nodes) {
        const auto* state = node.state.current(now);
        if (!state || !state->writable) continue;
        if (!found) {
            found = &node;
        } else if (is_same_server(*state, *found->state.current(now))) {
            continue;
        } else if (!state->group || !state->group->multi_primary) {
            return nullptr;
        }
    }
    return found;
}

std::optional<ErrantTransactions> MetadataView::errant_transactions(const DatabaseNode& node,
                                                                    Monotonic now) const {
    const auto* state = node.state.current(now);
    if (!state) return {};
    const auto* leader = primary(now);
    const bool reports_transactions = state->executed || state->applied;
    if (!reports_transactions || (!leader && !state->errant.empty())) {
        return ErrantTransactions{.own = state->errant};
    }
    if (!leader) return {};
    if (leader == &node) return ErrantTransactions{};
    const auto& leading = *leader->state.current(now);
    // What the primary did not have when it was asked, it may have by now. In two-way replication
    // this also concerns what this server writes. So we take an answer that came before that time.
    const auto* earlier = answer_before(node.state, leader->state.newest()->asked.mono);
    const bool is_two_way = !leading.channels.empty();
    const auto& reported = is_two_way && earlier && !earlier->writable ? *earlier : *state;
    if (state->applied) {
        return ErrantTransactions{.of_others = earlier ? foreign_to(leading, *earlier) : "",
                                  .own = written_only_by(reported, leading)};
    }
    if (!leading.executed || !reported.executed) return {};
    if (is_in_galera(*state)) return ErrantTransactions{};
    // What the primary wrote after it was asked is new, not errant.
    const auto extra = reported.executed->minus(*leading.executed)
                           .without(leading.identity)
                           .without(leading.lineage);
    const auto of_others = extra.without(state->identity);
    ErrantTransactions found{.own = extra.minus(of_others).to_string()};
    if (!follows_galera(*state, leading)) found.of_others = of_others.to_string();
    return found;
}

}  // namespace druidwatch::cluster
