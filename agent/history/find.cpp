#include <fmt/format.h>

#include "history/event_json.hpp"
#include "history/history_tables.hpp"

namespace druidwatch::history {
namespace {

// One statement for each combination of filters, so that each can use its index.
constexpr auto of_all =
    "SELECT at, kind, cluster, tier, detail FROM events WHERE at BETWEEN ?1 AND ?2 "
    "AND kind NOT IN ('parts', 'change') ORDER BY at DESC, id DESC LIMIT ?3";
constexpr auto of_kind =
    "SELECT at, kind, cluster, tier, detail FROM events WHERE at BETWEEN ?1 AND ?2 "
    "AND kind = ?4 ORDER BY at DESC, id DESC LIMIT ?3";
constexpr auto of_cluster =
    "SELECT at, kind, cluster, tier, detail FROM events WHERE at BETWEEN ?1 AND ?2 "
    "AND cluster IN (?4, '') AND kind NOT IN ('parts', 'change') ORDER BY at DESC, id DESC LIMIT "
    "?3";
constexpr auto of_both =
    "SELECT at, kind, cluster, tier, detail FROM events WHERE at BETWEEN ?1 AND ?2 "
    "AND cluster IN (?4, '') AND kind = ?5 ORDER BY at DESC, id DESC LIMIT ?3";

// The table is read in the order of its ids, so nothing must be sorted. With min(id), SQLite would
// search for the first id in the table, and not in the index.
constexpr auto as_recorded =
    "SELECT at, kind, cluster, tier, detail FROM events NOT INDEXED "
    "WHERE id >= (SELECT min(+id) FROM events INDEXED BY events_at WHERE at >= ?1) "
    "AND (?2 = '' OR cluster IN (?2, '')) AND (?3 = 0 OR kind NOT GLOB 'alert_*') ORDER BY "
    "id";

/// Returns nothing for a kind that this version does not know.
std::optional<Event> event_of(const Row& row) {
    const auto kind = row.text(1) == name_of(Kind::parts) ? Kind::parts : parse_kind(row.text(1));
    if (!kind) return {};
    return parse_event(from_microseconds(row.number(0)), *kind, row.text(2), row.text(3),
                       row.text(4));
}

}  // namespace

Stored<Found> HistoryTables::find(const Query& query) {
    const Value from = to_microseconds(query.from);
    const Value to = to_microseconds(query.to);
    const Value limit = static_cast<std::int64_t>(query.limit) + 1;
    std::size_t seen = 0;
    Found found;
    const auto take = [&](const Row& row) {
        if (++seen > query.limit) return;
        if (auto event = event_of(row)) found.events.push_back(*std::move(event));
    };
    const auto kind = query.kind ? name_of(*query.kind) : std::string_view{};
    const std::string_view cluster = query.cluster ? *query.cluster : std::string_view{};
    bool done = false;
    if (query.cluster && query.kind) {
        done = database_.rows(of_both, {from, to, limit, cluster, kind}, take);
    } else if (query.cluster) {
        done = database_.rows(of_cluster, {from, to, limit, cluster}, take);
    } else if (query.kind) {
        done = database_.rows(of_kind, {from, to, limit, kind}, take);
    } else {
        done = database_.rows(of_all, {from, to, limit}, take);
    }
    if (!done) return std::unexpected(database_.trouble());
    found.more = seen > query.limit;
    return found;
}

Stored<void> HistoryTables::scan(const Scan& wanted, const TakeEvent& take) {
    const bool done = database_.rows(
        as_recorded,
        {to_microseconds(wanted.from), wanted.cluster.value_or(""), wanted.without_alerts ? 1 : 0},
        [&](const Row& row) {
            if (const auto event = event_of(row)) take(*event);
        });
    if (!done) return std::unexpected(database_.trouble());
    return {};
}

}  // namespace druidwatch::history
