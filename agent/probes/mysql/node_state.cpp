#include "probes/mysql/node_state.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/answer_text.hpp"
#include "base/endpoint.hpp"
#include "probes/mysql/druid_activity.hpp"
#include "probes/mysql/figures.hpp"
#include "probes/mysql/group_state.hpp"
#include "probes/mysql/mariadb_positions.hpp"
#include "probes/mysql/replica_channels.hpp"

namespace druidwatch::probes::mysql {
namespace {

using cluster::DatabaseState;
using cluster::Product;

Figures figures_of(const NodeAnswers& reported, Part part) {
    const auto* rows = reported.rows_of(part);
    return rows ? Figures(*rows) : Figures{};
}

std::string why_missing(const NodeAnswers& reported, Part part) {
    const auto found = reported.missing.find(part);
    return found == reported.missing.end() ? std::string{} : found->second;
}

/// Whether read_only is off. In later versions it is a word: OFF, ON, NO_LOCK, NO_LOCK_NO_ADMIN.
bool is_off(std::string_view value) { return value == "0" || value == "OFF"; }

void take_identity(DatabaseState& state, const Figures& identity) {
    const auto version = identity.text("version");
    state.product = dialect_of(version).product;
    state.version = short_version(version);
    const auto port = to_integer<std::uint16_t>(identity.text("port"));
    const auto host = excerpt(identity.text("hostname"));
    if (port && !host.empty()) state.address = to_string(Endpoint{host, *port});
    state.agent_origin = excerpt(identity.text("agent_origin"));
    // MariaDB has no server_uuid.
    state.identity = state.product == Product::mysql
                         ? excerpt(identity.text("server_uuid"))
                         : fmt::format("{}@{}", excerpt(identity.text("server_id")), state.address);
}

bool is_complete(const DatabaseState& state, const Figures& identity) {
    return !state.version.empty() && !state.address.empty() && !state.identity.empty() &&
           !identity.text("read_only").empty();
}

void take_fences(DatabaseState& state, const Figures& identity) {
    // A reader of Aurora has read_only=0, and still can't write.
    const bool is_fenced = identity.is_on("innodb_read_only") || identity.is_on("offline_mode");
    // Switching read_only off also switches super_read_only off.
    state.is_read_only_on =
        !is_fenced && (!is_off(identity.text("read_only")) || identity.is_on("super_read_only"));
    state.writable = !is_fenced && !state.is_read_only_on;
}

void take_transactions(DatabaseState& state, const Figures& identity,
                       const std::vector<ReplicaChannel>& channels) {
    if (state.product == Product::mariadb) {
        const auto positions = positions_of(identity);
        state.applied = positions.applied;
        state.written = positions.written;
        state.errant = errant(positions, channels);
        return;
    }
    const auto mode = identity.text("gtid_mode");
    if (mode != "ON" && mode != "ON_PERMISSIVE") return;
    state.executed = cluster::GtidSet::parse(identity.text("executed"));
}

void take_channels(DatabaseState& state, const std::vector<ReplicaChannel>& channels) {
    for (const auto& read : channels) {
        if (read.at_rest && state.writable) {
            state.stopped_channels.push_back(read.channel);
            continue;
        }
        state.channels.push_back(read.channel);
        state.delay = std::max(state.delay, read.delay);
    }
}

/// A reader of Aurora has no channel and needs none: it reads what the writer has stored. It writes
/// no log itself, so its GTIDs tell nothing.
void take_shared_storage(DatabaseState& state, const Figures& settings, const Figures& storage) {
    if (settings.text("aurora_version").empty() || state.writable || !state.channels.empty())
        return;
    state.executed.reset();
    state.channels.push_back(
        cluster::shared_storage(to_finite(storage.text("behind")).value_or(-1) / 1000));
}

/// Whether the server is a member of a Galera cluster. If a person has set wsrep_on=OFF for new
/// sessions, it still is one, as long as it is connected. Percona XtraDB Cluster has no global
/// wsrep_on (PXC-3319), and there a member that was voted out is not connected.
bool is_in_galera(const Figures& settings, const Figures& status) {
    const bool may_be_alone = is_off(settings.text("wsrep_on"));
    return settings.has_galera_provider() && (!may_be_alone || status.is_on("wsrep_connected"));
}

std::optional<std::chrono::nanoseconds> flow_paused(const Figures& status) {
    const auto paused = to_integer<std::int64_t>(status.text("wsrep_flow_control_paused_ns"));
    return paused ? std::optional(std::chrono::nanoseconds{*paused}) : std::nullopt;
}

/// Whether the node is a plain replica although it names a group. When a group is dissolved, its
/// name stays in my.cnf.
bool is_replica_without_a_group(const DatabaseState& state, const GroupState& read) {
    return read.group.is_offline() && !state.channels.empty();
}

void take_group(DatabaseState& state, const GroupState& read) {
    if (is_replica_without_a_group(state, read)) return;
    state.lineage = read.group.id;
    state.group = read.group;
    state.group->writes_alone = state.writable && read.group.is_offline();
    state.writable = state.writable && read.may_write;
    if (!state.writable) state.channels.push_back(read.applier);
}

void take_synchronous(DatabaseState& state, const Figures& settings, const Figures& status) {
    if (!settings.is_semi_synchronous()) return;
    const std::string kind = settings.is_on("rpl_semi_sync_source_enabled") ? "source" : "master";
    const auto figure = [&](std::string_view name) {
        return fmt::format("rpl_semi_sync_{}_{}", kind, name);
    };
    // After a timeout the source goes on without acknowledgements. Only this status tells it.
    state.synchronous = cluster::SynchronousCommits{
        .configured = true,
        .waiting = status.number(figure("wait_sessions")).value_or(0),
        .acknowledging = status.number(figure("clients")),
        .acknowledged = to_integer<std::uint64_t>(status.text(figure("yes_tx"))),
        .degraded = status.text(figure("status")) == "OFF"};
}

void take_sessions(DatabaseState& state, const NodeAnswers& reported, const Figures& sessions) {
    state.hidden_sessions = why_missing(reported, Part::sessions);
    if (!reported.rows_of(Part::sessions)) return;
    if (sessions.is_on("is_ours")) {
        state.hidden_sessions = "the agent needs a database user of its own, not Druid's";
    } else if (sessions.number("process").value_or(0) == 0 &&
               sessions.number("others").value_or(0) == 0) {
        const auto identity = figures_of(reported, Part::identity);
        state.hidden_sessions = grant_for(dialect_of(identity.text("version")), Part::sessions,
                                          excerpt(identity.text("account")));
    } else {
        state.druid_sessions = sessions.number("sessions");
        state.may_have_clients = sessions.number("clients") > 0;
        state.druid_origins = cluster::parse_origins(sessions.text("origins"));
        state.binlog_readers = sessions.number("binlog_readers");
        state.shows_waits = sessions.number("oldest") && !reported.missing.contains(Part::activity);
        // With more sessions, the account has a higher limit of its own, which the agent can't
        // read.
        const auto limit = sessions.number("connection_limit");
        if (limit > 0 && limit >= state.druid_sessions) state.connection_limit = limit;
        take_activity(state, reported);
    }
}

}  // namespace

Result<DatabaseState> parse_node_state(const NodeAnswers& reported) {
    const auto identity = figures_of(reported, Part::identity);
    const auto settings = figures_of(reported, Part::settings);
    const auto status = figures_of(reported, Part::status);
    DatabaseState state;
    take_identity(state, identity);
    if (!is_complete(state, identity)) {
        return std::unexpected(unreadable("a row without the values that every node has"));
    }
    std::vector<ReplicaChannel> channels;
    if (const auto* rows = reported.rows_of(Part::replicas)) {
        auto read = parse_replicas(*rows);
        if (!read) return std::unexpected(std::move(read.error()));
        channels = std::move(*read);
    }
    state.hidden = why_missing(reported, Part::replicas);
    if (state.hidden.empty()) state.hidden = why_missing(reported, Part::group);
    take_fences(state, identity);
    take_transactions(state, identity, channels);
    take_channels(state, channels);
    take_shared_storage(state, settings, figures_of(reported, Part::storage));
    const auto* members = reported.rows_of(Part::group);
    if (members && settings.is_in_group()) {
        take_group(state,
                   group_replication(settings, status, *members, reported.rows_of(Part::applier),
                                     identity.text("server_uuid")));
    } else if (reported.rows_of(Part::status) && is_in_galera(settings, status)) {
        take_group(state, galera(status));
        state.flow_paused = flow_paused(status);
    } else if (settings.is_in_group() && !reported.missing.contains(Part::group)) {
        state.lineage = excerpt(settings.text("group_replication_group_name"));  // an endpoint
    }
    // A node that can't be written and has no channel has lost its source, or a person left it so.
    state.standby = !state.channels.empty() || !state.writable;
    take_synchronous(state, settings, status);
    take_sessions(state, reported, figures_of(reported, Part::sessions));
    return state;
}

}  // namespace druidwatch::probes::mysql
