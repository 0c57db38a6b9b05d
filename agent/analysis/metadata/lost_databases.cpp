#include "analysis/metadata/lost_databases.hpp"

#include "analysis/metadata/databases.hpp"
#include "analysis/metadata/failover_manager.hpp"

namespace druidwatch::analysis {
namespace {

using cluster::Channel;
using cluster::DatabaseNode;
using cluster::DatabaseState;
using cluster::MetadataView;

/// How recently a standby must have received changes to prove that its primary is down. A standby
/// notices that its primary is gone within wal_receiver_timeout (1 min) at the latest, and has
/// received until then. A standby that did not receive before proves nothing: it restores from an
/// archive, is delayed, or was broken already.
constexpr milliseconds received_before{90s};

/// Whether standbys that received from this primary answer and do not receive any more.
bool standbys_lost_their_primary(const MetadataView& view, const DatabaseNode& primary,
                                 Monotonic now) {
    bool has_witness = false;
    for (const auto& other : view.nodes) {
        if (&other == &primary) continue;
        const auto* state = other.state.current(now);
        if (!state || !state->standby || !state->hidden.empty()) continue;
        if (std::ranges::any_of(state->channels, &Channel::is_stopped)) continue;
        if (follows_a_standby(view, other, now)) continue;
        const auto* heard = primary.state.last_answer();
        if (!heard || !other.received_at ||
            *other.received_at + received_before < heard->answered.mono) {
            continue;
        }
        has_witness = true;
        if (is_streaming(*state)) return false;
    }
    return has_witness;
}

/// Whether a client of another node may be this standby, although its address is another one than
/// the agent asks. Replication may have a network of its own.
bool may_stream_elsewhere(const MetadataView& view, const DatabaseState& standby, Monotonic now) {
    const auto may_be_it = [&](const cluster::ReplicationClient& client) {
        return client.slot.empty() &&
               std::ranges::count(standby.channels, client.name, &Channel::client_name) > 0;
    };
    return std::ranges::any_of(view.nodes, [&](const DatabaseNode& other) {
        const auto* state = other.state.current(now);
        return state && std::ranges::any_of(state->clients, may_be_it);
    });
}

/// Whether a silent standby may be the primary now: no primary answers, but another node streams a
/// newer timeline from somewhere. `last` is the last answer of the silent one.
bool may_be_promoted_unseen(const MetadataView& view, const DatabaseState& last, Monotonic now) {
    return !view.primary(now) && std::ranges::any_of(view.nodes, [&](const DatabaseNode& other) {
        const auto* state = other.state.current(now);
        return state && is_streaming(*state) && state->timeline > last.timeline;
    });
}

/// MySQL, MariaDB: whether each thread that sends a binary log belongs to a replica that answers.
bool are_all_binlog_readers_known(const MetadataView& view, const DatabaseNode& silent,
                                  Monotonic now) {
    const auto* primary = view.primary(now);
    if (!primary || !primary->had_binlog_readers ||
        !primary->state.current(now, silent.state.since_failing()))
        return false;
    int unknown_readers = 0;
    for (const auto& node : view.nodes) {
        if (!node.state.current(now)) continue;
        const auto* state = node.state.current(now, silent.state.since_failing());
        if (!state || !state->binlog_readers) return false;
        unknown_readers +=
            *state->binlog_readers - (&node != primary && is_streaming(*state) ? 1 : 0);
    }
    return unknown_readers <= 0;
}

/// Whether the nodes that streamed to a standby have lost it. PostgreSQL notices that a standby is
/// gone after wal_sender_timeout (1 min). MySQL and MariaDB may not notice: their dump thread waits
/// for the kernel, for a quarter of an hour. So if no other node can tell whether the standby is
/// up, it counts as down after `longest_restart`, provided that the primary answers.
bool others_lost_their_standby(const MetadataView& view, const DatabaseNode& standby,
                               Monotonic now) {
    const auto& last = *standby.state.last_answer()->answer;
    for (const auto& other : view.nodes) {
        const auto* state = other.state.current(now);
        if (&other != &standby && state && find_client(*state, last)) return false;
    }
    const auto since = standby.state.failing_since();
    if (!since || may_be_promoted_unseen(view, last, now)) return false;
    // It may have connected since its last answer, which does not show which client it is.
    const auto* primary = view.primary(now);
    if (!is_streaming(last) && primary && now - *since < longest_restart &&
        !streams_only_to_known(view, *primary->state.current(now), now))
        return false;
    if (is_streaming(last) && are_all_binlog_readers_known(view, standby, now)) return true;
    if (!standby.source.empty()) {
        // The source may have died, too, after it reported that it had lost the standby.
        return std::ranges::any_of(view.nodes, [&](const DatabaseNode& other) {
            const auto* reported = other.state.last_answer();
            return other.node == standby.source && reported &&
                   standby.state.since_failing().contains(*reported) &&
                   reported->answer->hidden.empty() && !find_client(*reported->answer, last);
        });
    }
    return !may_stream_elsewhere(view, last, now) && view.primary(now) &&
           now - *since >= longest_restart;
}

/// Whether another node is the primary: by its failover manager, or for so long that the old one
/// would have started again. After the standbys have changed to the new primary, they no longer
/// show whether the old one is down.
bool was_replaced(const MetadataView& view, const DatabaseNode& old, Monotonic now) {
    const auto* primary = view.primary(now);
    const auto since = old.state.failing_since();
    if (!primary || !since) return false;
    const bool has_witness = is_primary_for_manager(*primary, old.state.since_failing(), now) &&
                             !old.manager.patroni.current(now);
    if (!has_witness && now - *since < longest_restart) return false;
    return streams_only_to_known(view, *primary->state.current(now), now);
}

/// How many servers of its group a node reaches, itself included. Galera's arbitrator has no
/// address and no data, so it does not count.
int servers_in(const cluster::Group& group) {
    if (group.members.empty()) return group.reachable;
    const auto arbitrators = std::ranges::count(group.members, std::string{});
    return static_cast<int>(group.members.size()) - static_cast<int>(arbitrators);
}

/// Whether the other members of the group have lost this one. These members must answer and have a
/// quorum. If the name of this member is known, they must not list it any more. If its name is not
/// known, as in Galera with automatic names (AUTO), they must reach no servers but themselves.
bool group_lost_its_member(const MetadataView& view, const cluster::Group& last, Monotonic now) {
    const bool has_name = std::ranges::count(last.members, last.name) == 1;
    int answering = 0;
    int servers = 0;
    for (const auto& other : view.nodes) {
        const auto* state = other.state.current(now);
        if (!state || !state->group || state->group->id != last.id || !state->group->quorum) {
            continue;
        }
        const auto& members = state->group->members;
        if (has_name && std::ranges::count(members, last.name) > 0) return false;
        ++answering;
        servers = std::max(servers, servers_in(*state->group));
    }
    return answering > 0 && (has_name || servers <= answering);
}

}  // namespace

bool have_others_lost(const MetadataView& view, const DatabaseNode& node, Monotonic now) {
    const auto* before = node.state.last_answer();
    if (!before || was_not_asked(*node.state.newest())) return false;
    const auto& last = *before->answer;
    if (last.group) return group_lost_its_member(view, *last.group, now);
    if (last.standby) return others_lost_their_standby(view, node, now);
    return standbys_lost_their_primary(view, node, now) || was_replaced(view, node, now);
}

}  // namespace druidwatch::analysis
