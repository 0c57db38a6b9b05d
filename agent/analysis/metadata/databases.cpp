#include "analysis/metadata/databases.hpp"

#include <functional>

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/metadata/failover_manager.hpp"

namespace druidwatch::analysis {
namespace {

using cluster::Channel;
using cluster::DatabaseNode;
using cluster::DatabaseState;
using cluster::EvidenceList;
using cluster::MetadataView;
using cluster::ProbeStatus;
using cluster::Product;

/// Whether Druid may get a session on this host of its connectURI although the agent gets none. The
/// agent may lack the login or a network route.
bool may_let_druid_in(const Facts& facts, const DatabaseNode& host) {
    const auto reached = probe_status(host.state, facts.now);
    if (reached == ProbeStatus::answers || reached == ProbeStatus::down ||
        reached == ProbeStatus::rejected) {
        return false;
    }
    const auto node = std::ranges::find(facts.store().nodes, host.node, &DatabaseNode::node);
    return node == facts.store().nodes.end() || !facts.is_down(*node);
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

const DatabaseNode& host_of_druid(const Facts& facts) {
    using Fits = std::function<bool(const DatabaseNode&)>;
    const auto& hosts = facts.store().endpoint->hosts;
    if (hosts.size() == 1) return hosts.front();
    const Fits answers = [&](const DatabaseNode& host) {
        return host.state.current(facts.now) != nullptr;
    };
    const Fits writes = [&](const DatabaseNode& host) {
        return answers(host) && host.state.current(facts.now)->writable;
    };
    const Fits only_reads = [&](const DatabaseNode& host) {
        return answers(host) && !writes(host);
    };
    const Fits is_unclear = [&](const DatabaseNode& host) { return may_let_druid_in(facts, host); };
    std::vector<Fits> wanted;  // the first of these that fits any host decides
    switch (facts.store().endpoint->choice) {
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
        said = is_made_read_only(state)
                   ? "read-only by default_transaction_read_only, not a standby"
                   : "read-only, not a standby";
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
        append(list, evidence_from_manager(view, node));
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

EvidenceList evidence_about_lost(const Facts& facts, const DatabaseNode& node) {
    auto list = facts.status_of(node).evidence();
    if (probe_status(node.state, facts.now) == ProbeStatus::down) return list;
    for (const auto& other : facts.store().nodes) {
        const auto* state = other.state.current(facts.now);
        if (&other == &node || !state) continue;
        std::vector<std::string> clients;
        for (const auto& client : state->clients) clients.push_back(client.name);
        auto lines = clients.empty()
                         ? evidence_from(other)
                         : evidence_from(other, fmt::format("streams to {}", enumerate(clients)));
        append(list, lines);
        if (state->writable) append(list, evidence_from_manager(facts.store(), other));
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

std::optional<std::vector<std::string>> obstacles_to_promotion(const Facts& facts,
                                                               const DatabaseNode& node) {
    const auto& view = facts.store();
    const auto now = facts.now;
    const auto* pod = facts.view.pod_of(node.node);
    if (pod && pod->state == cluster::PodState::ending)
        return std::vector<std::string>{"is in a pod that ends"};
    std::vector<std::string> obstacles;
    const auto* state = node.state.current(now);
    if (!state) {
        if (facts.is_down(node)) {
            obstacles.emplace_back("is down");
        } else if (is_starting_up(view, node, now)) {
            obstacles.emplace_back("is starting up");
        } else {
            return std::nullopt;
        }
        return obstacles;
    }
    if (is_made_read_only(*state)) return std::vector<std::string>{"is a read-only primary"};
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
    if (node.divergence.bytes() > 0) obstacles.emplace_back("has log that the primary lacks");
    if (const auto errant = view.errant_transactions(node, now); errant && !errant->empty()) {
        obstacles.push_back(fmt::format("has transactions of its own ({})", errant->description()));
    }
    if (node.lag.time && *node.lag.time > view.max_lag_time) {
        obstacles.push_back(fmt::format("is {} behind", human(*node.lag.time)));
    }
    if (node.lag.bytes && *node.lag.bytes > view.max_lag_bytes) {
        obstacles.push_back(fmt::format("is {} bytes behind", *node.lag.bytes));
    }
    const auto objections = objections_of_manager(facts, node);
    if (objections) obstacles.insert(obstacles.end(), objections->begin(), objections->end());
    const bool lag_is_unknown = primary && !node.lag.time;
    if (obstacles.empty() && (lag_is_unknown || !objections)) return std::nullopt;
    return obstacles;
}

bool follows_a_standby(const MetadataView& view, const DatabaseNode& standby, Monotonic now) {
    return std::ranges::any_of(view.nodes, [&](const DatabaseNode& source) {
        const auto* state = source.state.current(now);
        return &source != &standby && state && state->standby &&
               find_client(*state, *standby.state.current(now));
    });
}

}  // namespace druidwatch::analysis
