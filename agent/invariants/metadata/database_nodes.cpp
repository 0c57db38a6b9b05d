#include "invariants/metadata/database_nodes.hpp"

#include <functional>

#include <fmt/format.h>

#include "invariants/evidence_lines.hpp"
#include "invariants/metadata/failover_manager.hpp"

namespace druidwatch::invariants {
namespace {

using cluster::Channel;
using cluster::DatabaseNode;
using cluster::DatabaseState;
using cluster::EvidenceList;
using cluster::MetadataView;
using cluster::ProbeStatus;
using cluster::Product;

/// How recently a standby must have received changes to prove that its primary is down. A standby
/// notices that its primary is gone within wal_receiver_timeout (1 min) at the latest, and has
/// received until then. A standby that did not receive before proves nothing: it restores from an
/// archive, is delayed, or was broken already.
constexpr milliseconds received_before{90s};

/// Whether a standby receives from another standby, as in a cascade.
bool follows_a_standby(const MetadataView& view, const DatabaseNode& standby, Monotonic now) {
    return std::ranges::any_of(view.nodes, [&](const DatabaseNode& source) {
        const auto* state = source.state.current(now);
        return &source != &standby && state && state->standby &&
               find_client(*state, *standby.state.current(now));
    });
}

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
    const bool has_witness =
        metadata::is_primary_for_manager(*primary, old.state.since_failing(), now) &&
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

/// Whether Druid may get a session on this host of its connectURI although the agent gets none. The
/// agent may lack the login or a network route.
bool may_let_druid_in(const MetadataView& view, const DatabaseNode& host, Monotonic now) {
    const auto reached = probe_status(host.state, now);
    if (reached == ProbeStatus::answers || reached == ProbeStatus::down ||
        reached == ProbeStatus::rejected) {
        return false;
    }
    const auto node = std::ranges::find(view.nodes, host.node, &DatabaseNode::node);
    return node == view.nodes.end() || liveness_of(view, *node, now) != Liveness::down;
}

/// Whether the other nodes have lost a node that is silent. `last` is its last answer.
bool others_lost(const MetadataView& view, const DatabaseNode& node, const DatabaseState& last,
                 Monotonic now) {
    if (last.group) return group_lost_its_member(view, *last.group, now);
    if (last.standby) return others_lost_their_standby(view, node, now);
    return standbys_lost_their_primary(view, node, now) || was_replaced(view, node, now);
}

std::string position(cluster::LogPosition position) {
    return fmt::format("{:X}/{:X}", position >> 32, position & 0xffffffff);
}

std::string description(const Channel& channel) {
    auto said = channel.name.empty() ? channel.status
                                     : fmt::format("channel {}: {}", channel.name, channel.status);
    if (!channel.applies) said += ", applier stopped";
    if (channel.paused) said += ", replay paused";
    return said;
}

/// ", transactions up to 0-1-167" for MariaDB, and for MySQL the set, which can be long.
std::string describe_transactions(const DatabaseState& state) {
    constexpr std::size_t longest = 120;
    if (state.applied) return ", transactions up to " + state.applied->to_string();
    if (!state.executed || state.executed->empty()) return {};
    const auto text = ", transactions " + state.executed->to_string();
    return text.size() > longest ? text.substr(0, longest) + "…" : text;
}

std::string describe_standby(const DatabaseState& state) {
    std::string said = "standby";
    if (!state.hidden.empty()) said += fmt::format(", replication not visible ({})", state.hidden);
    if (state.restored_segment) said += ", restores its log from an archive";
    for (const auto& channel : state.channels) said += ", " + description(channel);
    if (state.timeline > 0) said += fmt::format(", timeline {}", state.timeline);
    if (state.replayed) said += ", replayed to " + position(*state.replayed);
    return said;
}

/// Whether a standby of PostgreSQL says that it starts up. With hot_standby=off, a good standby
/// says almost the same, for ever. But then the primary streams to it.
bool is_starting_up(const MetadataView& view, const DatabaseNode& node, Monotonic now) {
    const auto* failure = node.state.failure(now);
    if (!failure || failure->reason != Reason::starting_up) return false;
    // Since PostgreSQL 14: it has not reached a consistent state.
    if (failure->answer.contains("not yet accepting connections")) return true;
    const auto* primary = view.primary(now);
    if (!primary) return false;
    const auto& leading = *primary->state.current(now);
    return leading.product == Product::postgresql && leading.hidden.empty() &&
           streams_only_to_known(view, leading, now);
}

void add_obstacles_of_streams(std::vector<std::string>& obstacles, const DatabaseState& state) {
    if (state.restored_segment) {
        obstacles.emplace_back("restores from an archive, which lacks the newest log");
    } else if (!is_streaming(state)) {
        obstacles.emplace_back("does not stream");
    }
    for (const auto& channel : state.channels) {
        if (channel.paused) obstacles.emplace_back("has replay paused");
        if (!channel.applies) obstacles.emplace_back("does not apply what it receives");
    }
    if (state.delay) {
        obstacles.push_back(fmt::format("is delayed on purpose, by {}", human(*state.delay)));
    }
}

bool sends_to_nobody(const DatabaseState& primary) {
    if (primary.product != Product::postgresql || !primary.hidden.empty()) return false;
    return std::ranges::none_of(primary.clients, [](const auto& client) {
        return client.state == "streaming" || client.state == "catchup";
    });
}

/// Whether the node replicates from a standby that gets nothing new itself. The node then goes on
/// streaming, but gets nothing new either.
bool is_behind_one_that_gets_nothing(const MetadataView& view, const DatabaseNode& node,
                                     Monotonic now) {
    return std::ranges::any_of(view.nodes, [&](const DatabaseNode& other) {
        const auto* state = other.state.current(now);
        return other.node == node.source && state && state->standby && !is_streaming(*state);
    });
}

void add_obstacles_from_primary(std::vector<std::string>& obstacles, const DatabaseState& leading,
                                const DatabaseState& state) {
    const bool reported = !leading.lineage.empty() && !state.lineage.empty();
    if (reported && leading.lineage != state.lineage)
        obstacles.emplace_back("belongs to another cluster");
    if (leading.timeline != state.timeline) {
        obstacles.push_back(fmt::format("is on timeline {}", state.timeline));
    }
    if (is_streaming(state) && !shares_storage(state) && sends_to_nobody(leading)) {
        obstacles.emplace_back("gets no changes, because the primary streams to no standby");
    }
    if (leading.synchronous && leading.synchronous->degraded) {
        obstacles.emplace_back(
            "may lack the newest commits, because the primary no longer waits for a standby");
    }
}

}  // namespace

bool streams_only_to_known(const MetadataView& view, const DatabaseState& leading, Monotonic now) {
    return std::ranges::all_of(leading.clients, [&](const auto& client) {
        return std::ranges::any_of(view.nodes, [&](const DatabaseNode& other) {
            const auto* state = other.state.current(now);
            return state && state->standby && find_client(leading, *state) == &client;
        });
    });
}

bool needs_no_receiver(const DatabaseState& state) {
    return state.product == Product::postgresql && !is_streaming(state) &&
           (state.restored_segment || state.delay);
}

Liveness liveness_of(const MetadataView& view, const DatabaseNode& node, Monotonic now) {
    const auto reached = probe_status(node.state, now);
    if (reached != ProbeStatus::answers && node.reached_by(now)) return Liveness::unclear;
    switch (reached) {
        case ProbeStatus::answers:
            return Liveness::up;
        case ProbeStatus::down:
            return Liveness::down;
        case ProbeStatus::rejected:
        case ProbeStatus::not_allowed:
        case ProbeStatus::unknown:
            return Liveness::unclear;
        case ProbeStatus::no_response:
            break;
    }
    const auto* before = node.state.last_answer();
    if (node.witness_of_loss) return Liveness::down;
    if (!before || was_not_asked(*node.state.newest())) return Liveness::unclear;
    return others_lost(view, node, *before->answer, now) ? Liveness::down : Liveness::unclear;
}

const DatabaseNode& host_of_druid(const MetadataView& view, Monotonic now) {
    using Fits = std::function<bool(const DatabaseNode&)>;
    const auto& hosts = view.endpoint->hosts;
    if (hosts.size() == 1) return hosts.front();
    const Fits answers = [&](const DatabaseNode& host) {
        return host.state.current(now) != nullptr;
    };
    const Fits writes = [&](const DatabaseNode& host) {
        return answers(host) && host.state.current(now)->writable;
    };
    const Fits only_reads = [&](const DatabaseNode& host) {
        return answers(host) && !writes(host);
    };
    const Fits is_unclear = [&](const DatabaseNode& host) {
        return may_let_druid_in(view, host, now);
    };
    std::vector<Fits> wanted;  // the first of these that fits any host decides
    switch (view.endpoint->choice) {
        case cluster::HostChoice::only_first:
            break;
        case cluster::HostChoice::primary:
            wanted = {writes, is_unclear, answers};
            break;
        case cluster::HostChoice::random:
            wanted = {only_reads, is_unclear, answers};
            break;
        case cluster::HostChoice::in_order:
        case cluster::HostChoice::writes_only_on_first:
            wanted = {[&](const auto& host) { return answers(host) || is_unclear(host); }};
            break;
    }
    for (const auto& fits : wanted) {
        const auto host = std::ranges::find_if(hosts, fits);
        if (host != hosts.end()) return *host;
    }
    return hosts.front();
}

std::string description(const DatabaseState& state) {
    std::string said;
    if (state.writable) {
        said = "writable primary";
    } else if (state.is_read_only_on && state.channels.empty() && state.hidden.empty()) {
        said = "read_only=ON, without a source";
    } else if (state.standby) {
        said = describe_standby(state);
    } else {
        said = "read-only, not a standby";
    }
    if (!state.standby && state.timeline > 0) said += fmt::format(", timeline {}", state.timeline);
    if (state.current) said += ", log written to " + position(*state.current);
    said += describe_transactions(state);
    if (state.group) {
        said += fmt::format(", {} of a group of {}, {} reachable", state.group->state,
                            state.group->size, state.group->reachable);
    }
    return said;
}

EvidenceList evidence_from(const DatabaseNode& node) {
    EvidenceList list;
    add_evidence(list, node.node, node.state, [](const auto& state) { return description(state); });
    if (node.witness_of_loss) list.push_back(*node.witness_of_loss);
    return list;
}

EvidenceList evidence_from(const DatabaseNode& node, std::string_view fact) {
    auto list = evidence_from(node);
    for (auto& line : list) line.said += fmt::format("; {}", fact);
    return list;
}

EvidenceList evidence_from_all(const MetadataView& view) {
    EvidenceList list;
    for (const auto& node : view.nodes) {
        append(list, evidence_from(node));
        append(list, metadata::evidence_from_manager(view, node));
    }
    return list;
}

EvidenceList evidence_with_identity(const DatabaseNode& node, Monotonic now) {
    const auto* state = node.state.current(now);
    if (!state) return evidence_from(node);
    auto fact = "server " + state->identity;
    if (!state->lineage.empty()) fact += " of database " + state->lineage;
    return evidence_from(node, fact);
}

EvidenceList evidence_about_lost(const MetadataView& view, const DatabaseNode& node,
                                 Monotonic now) {
    auto list = evidence_from(node);
    if (probe_status(node.state, now) == ProbeStatus::down) return list;
    for (const auto& other : view.nodes) {
        const auto* state = other.state.current(now);
        if (&other == &node || !state) continue;
        std::vector<std::string> clients;
        for (const auto& client : state->clients) clients.push_back(client.name);
        auto lines = clients.empty()
                         ? evidence_from(other)
                         : evidence_from(other, fmt::format("streams to {}", enumerate(clients)));
        append(list, lines);
        if (state->writable) append(list, metadata::evidence_from_manager(view, other));
    }
    return list;
}

const DatabaseNode* read_only_primary(const MetadataView& view, Monotonic now) {
    const DatabaseNode* found = nullptr;
    for (const auto& node : view.nodes) {
        const auto* state = node.state.current(now);
        if (!state) continue;
        if (state->writable || state->group || !state->hidden.empty()) return nullptr;
        if (!std::ranges::all_of(state->channels, &Channel::is_stopped)) continue;
        // A replica that somebody rebuilds has no source either. But it has no replicas.
        const bool led = view.interruption ? view.interruption->node == node.node
                                           : state->binlog_readers > 0 || view.nodes.size() == 1;
        if (!led || !state->is_read_only_on) continue;
        if (found) return nullptr;
        found = &node;
    }
    return found;
}

std::string expected_lineage(const MetadataView& view, Monotonic now) {
    if (const auto* primary = view.primary(now)) return primary->state.current(now)->lineage;
    std::map<std::string, int> reported;
    for (const auto& node : view.nodes) {
        const auto* state = node.state.current(now);
        if (state && !state->lineage.empty()) ++reported[state->lineage];
    }
    const auto most =
        std::ranges::max_element(reported, {}, [](const auto& e) { return e.second; });
    return most == reported.end() || most->second < 2 ? std::string{} : most->first;
}

std::optional<std::vector<std::string>> obstacles_to_promotion(const MetadataView& view,
                                                               const DatabaseNode& node,
                                                               Monotonic now) {
    if (node.is_pod_ending) return std::vector<std::string>{"is in a pod that ends"};
    std::vector<std::string> obstacles;
    const auto* state = node.state.current(now);
    if (!state) {
        if (liveness_of(view, node, now) == Liveness::down) {
            obstacles.emplace_back("is down");
        } else if (is_starting_up(view, node, now)) {
            obstacles.emplace_back("is starting up");
        } else {
            return std::nullopt;
        }
        return obstacles;
    }
    // In a group whose members all write, each one is a primary already.
    if (state->writable && state->group && state->group->multi_primary) return obstacles;
    if (!state->hidden.empty()) return std::nullopt;
    const auto* primary = view.primary(now);
    add_obstacles_of_streams(obstacles, *state);
    if (primary) add_obstacles_from_primary(obstacles, *primary->state.current(now), *state);
    if (is_behind_one_that_gets_nothing(view, node, now)) {
        obstacles.push_back(
            fmt::format("replicates from {}, which gets no changes itself", node.source));
    }
    if (const auto errant = view.errant_transactions(node, now); errant && !errant->empty()) {
        obstacles.push_back(fmt::format("has transactions of its own ({})", errant->description()));
    }
    if (node.lag.time && *node.lag.time > view.max_lag_time) {
        obstacles.push_back(fmt::format("is {} behind", human(*node.lag.time)));
    }
    if (node.lag.bytes && *node.lag.bytes > view.max_lag_bytes) {
        obstacles.push_back(fmt::format("is {} bytes behind", *node.lag.bytes));
    }
    const auto objections = metadata::objections_of_manager(view, node, now);
    if (objections) obstacles.insert(obstacles.end(), objections->begin(), objections->end());
    const bool lag_is_unknown = primary && !node.lag.time;
    if (obstacles.empty() && (lag_is_unknown || !objections)) return std::nullopt;
    return obstacles;
}

}  // namespace druidwatch::invariants
