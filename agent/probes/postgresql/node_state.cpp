#include "probes/postgresql/node_state.hpp"

#include <array>
#include <cmath>

#include <boost/json.hpp>
#include <fmt/compile.h>

#include "base/answer_text.hpp"
#include "base/endpoint.hpp"
#include "base/json_fields.hpp"

namespace druidwatch::probes::postgresql {

namespace json = boost::json;
using cluster::DatabaseState;

namespace {

bool is_null(const json::object& object, std::string_view key) {
    const auto* value = object.if_contains(key);
    return !value || value->is_null();
}

std::optional<double> number_of(const json::object& object, std::string_view key) {
    const auto* value = object.if_contains(key);
    if (!value) return {};
    json::error_code error;
    const auto number = value->to_number<double>(error);
    return error ? std::optional<double>{} : number;
}

int integer_of(const json::object& object, std::string_view key) {
    const auto number = number_of(object, key);
    return number && *number >= 0 && *number <= 1e9 ? static_cast<int>(*number) : 0;
}

/// Whether the receiver's process is stuck. A receiver that runs gives up after
/// wal_receiver_timeout. One that is stuck still has the status "streaming".
bool is_frozen(const json::object& row) {
    constexpr double grace = 5;
    const auto max_wait = number_of(row, "wal_receiver_timeout").value_or(0);
    return max_wait > 0 && number_of(row, "age").value_or(0) > max_wait + grace;
}

/// Whether the receiver has just started. Its status is "streaming" before the primary has sent
/// anything. A busy primary needs more than a second to refuse a receiver.
bool is_new(const json::object& row) {
    constexpr double refused_within = 3;  // seconds
    return number_of(row, "receiver_age").value_or(refused_within) < refused_within;
}

cluster::Channel channel_of(const json::object& row) {
    auto status = text_of(row, "status");
    if (status == "streaming" && is_frozen(row)) {
        status = "silent for longer than its wal_receiver_timeout: its process is stuck";
    }
    return {.receives = status == "streaming",
            .is_new = is_new(row),
            .status = std::move(status),
            .timeline = integer_of(row, "timeline"),
            .last_message_age = number_of(row, "age"),
            .source_host = text_of(row, "host"),
            .source_port = integer_of(row, "port"),
            .client_name = text_of(row, "name"),
            .slot = text_of(row, "slot")};
}

cluster::Slot slot_of(const json::object& row) {
    const auto retained = number_of(row, "retained");
    const auto* active = row.if_contains("active");
    cluster::Slot slot{.name = text_of(row, "name"),
                       .active = active && active->is_bool() && active->get_bool(),
                       .lost = text_of(row, "status") == "lost"};
    if (retained && std::abs(*retained) < 9e18) {
        slot.retained = static_cast<std::int64_t>(*retained);
    }
    return slot;
}

/// Returns "15.20" for 150020, and "9.6.24" for 90624.
std::string version_of(std::string_view number) {
    const auto version = to_integer<int>(number).value_or(0);
    if (version >= 100'000)
        return fmt::format(FMT_COMPILE("{}.{}"), version / 10'000, version % 10'000);
    return fmt::format("{}.{}.{}", version / 10'000, version / 100 % 100, version % 100);
}

cluster::ReplicationClient client_of(const json::object& row) {
    return {.name = text_of(row, "name"),
            .address = text_of(row, "address"),
            .slot = text_of(row, "slot"),
            .state = text_of(row, "state"),
            .sync_state = text_of(row, "sync_state"),
            .replay = parse_log_position(text_of(row, "replay")),
            .is_logical = text_of(row, "type") == "logical"};
}

/// Reads the cells of the row, and remembers whether one is missing that every node must have.
class Cells {
  public:
    explicit Cells(const net::Rows& rows) : rows_(rows) {}

    std::optional<std::string_view> text(std::string_view column) const {
        return rows_.at(0, column);
    }
    std::string required(std::string_view column) {
        const auto cell = text(column);
        complete_ = complete_ && cell;
        return excerpt(cell.value_or(""));
    }
    bool flag(std::string_view column) const { return text(column) == "t"; }
    std::optional<cluster::LogPosition> position(std::string_view column) const {
        const auto cell = text(column);
        return cell ? parse_log_position(*cell) : std::nullopt;
    }
    std::optional<int> integer(std::string_view column) const {
        const auto cell = text(column);
        return cell ? to_integer<int>(*cell) : std::nullopt;
    }
    /// null if the cell is no JSON. The result must not outlive this object.
    json::value document(std::string_view column) const {
        const auto cell = text(column).value_or("");
        return cell == "[]" ? json::array() : parse_json(cell, &memory_);
    }
    bool complete() const { return complete_; }

  private:
    const net::Rows& rows_;
    bool complete_ = true;
    std::array<unsigned char, 2048> buffer_;
    mutable json::monotonic_resource memory_{buffer_.data(), buffer_.size()};
};

/// Recognises a standby that reads its log from an archive: it has no receiver, had none since its
/// start, and has a restore_command. In PostgreSQL 10 and 11, restore_command is not a setting, so
/// we can't see it there.
void take_archive(DatabaseState& state, const Cells& cells) {
    const auto size = to_integer<std::int64_t>(cells.text("segment_size").value_or(""));
    const bool never_received = !cells.text("receiver") && !cells.text("received");
    if (cells.flag("restores") && never_received && size && *size > 0) {
        state.restored_segment = size;
    }
}

constexpr std::string_view grant = "grant pg_read_all_stats to the monitoring role";

void take_channel(DatabaseState& state, const Cells& cells) {
    if (const auto behind = to_finite(cells.text("storage_behind").value_or(""))) {
        state.channels.push_back(cluster::shared_storage(*behind / 1000));
        return;
    }
    cluster::Channel channel{.status = std::string{cluster::Channel::no_receiver}};
    const auto receiver = cells.document("receiver");
    if (const auto* row = receiver.if_object()) {
        // Without the grant there is a row in which everything but the process id is NULL.
        if (is_null(*row, "status")) {
            state.hidden = grant;
            return;
        }
        channel = channel_of(*row);
    }
    channel.paused = cells.flag("replay_paused");
    state.channels.push_back(std::move(channel));
}

/// Calls `take` with each object in a column that holds a list of objects.
template <class Take>
void for_each_row(const json::value& document, Take take) {
    const auto* rows = document.if_array();
    if (!rows) return;
    for (const auto& row : *rows) {
        if (row.is_object()) take(row.get_object());
    }
}

void take_clients(DatabaseState& state, const Cells& cells) {
    // Without the grant we still see that a standby has no receiver. But we do not see which
    // commits of a primary wait.
    if (!state.standby && cells.text("clients") && cells.text("sees_all") == "f")
        state.hidden = grant;
    for_each_row(cells.document("clients"), [&](const json::object& row) {
        if (is_null(row, "state")) state.hidden = grant;
        state.clients.push_back(client_of(row));
    });
}

void take_synchronous(DatabaseState& state, const Cells& cells) {
    if (!cells.flag("synchronous")) return;
    const auto acknowledges = [](const cluster::ReplicationClient& client) {
        return client.sync_state == "sync" || client.sync_state == "quorum";
    };
    cluster::SynchronousCommits synchronous{
        .configured = true, .needed = cells.integer("synchronous_needed").value_or(1)};
    const auto commits = cells.document("waiting_commits");
    if (const auto* waiting = commits.if_object()) {
        synchronous.waiting = integer_of(*waiting, "sessions");
        synchronous.longest_wait = number_of(*waiting, "longest");
    }
    synchronous.acknowledging =
        static_cast<int>(std::ranges::count_if(state.clients, acknowledges));
    state.synchronous = synchronous;
}

std::string address_of(const Cells& cells) {
    const auto host = cells.text("address");  // NULL over a Unix socket
    const auto port = cells.integer("port");
    if (!host || !port) return {};
    return to_string(Endpoint{excerpt(*host), static_cast<std::uint16_t>(*port)});
}

}  // namespace

std::optional<cluster::LogPosition> parse_log_position(std::string_view text) {
    const auto halves = split_at_first(text, '/');
    if (!halves) return {};
    const auto high = to_integer<std::uint32_t>(halves->before, 16);
    const auto low = to_integer<std::uint32_t>(halves->after, 16);
    if (!high || !low) return {};
    return (cluster::LogPosition{*high} << 32) | *low;
}

Result<DatabaseState> parse_node_state(const net::Rows& rows) {
    Cells cells(rows);
    DatabaseState state;
    state.version = version_of(cells.required("version"));
    state.standby = cells.required("in_recovery") == "t";
    state.writable = !state.standby && !cells.flag("read_only");
    state.lineage = cells.required("system_identifier");
    // The start time is a part of it, because copies of a cluster have the same identifier.
    state.identity = state.lineage + "/" + cells.required("started");
    state.timeline = cells.integer("timeline").value_or(0);
    state.address = address_of(cells);
    state.current = cells.position("current");
    if (state.standby) state.replayed = cells.position("replayed");
    // After a restart, the receiver's position is the start of a segment, which is behind what was
    // replayed.
    state.received = std::max(cells.position("received"), cells.position("replayed"));
    state.druid_sessions = cells.integer("druid_sessions");
    state.may_have_clients = cells.integer("other_sessions") > 0;
    state.druid_origins = cluster::parse_origins(cells.text("druid_origins").value_or(""));
    // On the primary it changes all the time, and no rule needs it there.
    state.has_druid_write = !state.writable && cells.flag("has_druid_write");
    state.agent_origin = excerpt(cells.text("agent_origin").value_or(""));
    state.shows_waits = rows.has("oldest_waiting") && cells.flag("sees_all");
    state.has_patroni_session = cells.flag("has_patroni");
    state.repmgr_database = excerpt(cells.text("repmgr_database").value_or(""));
    if (const auto delay = to_finite(cells.text("delay").value_or("")); delay && *delay > 0) {
        state.delay = seconds{static_cast<seconds::rep>(std::min(*delay, 1e9))};
    }
    if (const auto limit = cells.text("slot_limit")) {
        state.slot_limit = to_integer<std::int64_t>(*limit);
    }
    if (state.standby) {
        take_channel(state, cells);
        take_archive(state, cells);
    }
    take_clients(state, cells);
    for_each_row(cells.document("slots"),
                 [&](const json::object& row) { state.slots.push_back(slot_of(row)); });
    take_synchronous(state, cells);
    if (!cells.complete())
        return std::unexpected(unreadable("a row without the values that every node has"));
    return state;
}

}  // namespace druidwatch::probes::postgresql
