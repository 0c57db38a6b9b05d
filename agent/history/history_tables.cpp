#include "history/history_tables.hpp"

#include <cerrno>
#include <filesystem>
#include <system_error>

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include "history/event_json.hpp"
#include "history/schema.hpp"

namespace druidwatch::history {
namespace {

namespace fs = std::filesystem;

constexpr auto insert_event =
    "INSERT INTO events (at, kind, cluster, tier, detail) VALUES (?, ?, ?, ?, ?)";
constexpr auto insert_document = "INSERT INTO alerts_now (document) VALUES (?)";
constexpr std::int64_t free_pages_kept = 128;
constexpr std::uintmax_t scarce_below = 4 << 20;  // bytes

Error trouble(const std::string& where, int error) {
    return {error == ENOSPC ? Error::Kind::full : Error::Kind::other,
            fmt::format("{}: {}", where, std::system_category().message(error))};
}

Stored<void> make_folder(const std::string& folder) {
    std::error_code error;
    const bool created = fs::create_directories(folder, error);
    if (created && !error) fs::permissions(folder, fs::perms::owner_all, error);
    if (error) return std::unexpected(trouble(folder, error.value()));
    return {};
}

/// Creates the file with its permissions. SQLite gives the same ones to the files -wal and -shm.
Stored<void> make_file(const std::string& file) {
    const int descriptor = ::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (descriptor < 0) return std::unexpected(trouble(file, errno));
    ::close(descriptor);
    return {};
}

Stored<Sqlite> open_file(const std::string& file) {
    if (const auto made = make_file(file); !made) return std::unexpected(made.error());
    auto database = Sqlite::open(file);
    if (!database) return database;
    if (const auto prepared = prepare(*database, file); !prepared) {
        return std::unexpected(prepared.error());
    }
    return database;
}

/// Copies the rows that can still be read. A query ends at a damaged page, so the next one begins
/// at a later id. The steps grow, because the last id is not known.
void copy_readable_rows(const std::string& damaged, Sqlite& into) {
    auto old = Sqlite::open(damaged);
    // With this, SQLite also reads a file that was cut off.
    if (!old || !old->run("PRAGMA writable_schema = ON") ||
        !old->run("SELECT id FROM events LIMIT 0") || !into.run("BEGIN"))
        return;
    constexpr std::int64_t enough = 1LL << 32;
    std::int64_t last = 0;
    std::int64_t skipped = 0;
    const auto copy = [&](const Row& row) {
        if (row.number(0) <= last || row.number(0) > enough) return;
        last = row.number(0);
        skipped = 0;
        into.run(insert_event, {row.number(1), row.text(2), row.text(3), row.text(4), row.text(5)});
    };
    while (skipped < enough &&
           !old->rows(
               "SELECT id, at, kind, cluster, tier, detail FROM events WHERE id >= ? ORDER BY id",
               {last + 1 + skipped}, copy))
        skipped += 1 + skipped / 1000;
    old->rows("SELECT document FROM alerts_now", {},
              [&](const Row& row) { into.run(insert_document, {row.text(0)}); });
    if (!into.run("COMMIT")) into.run("ROLLBACK");
}

/// Moves a corrupt database away, and returns its new path. Deletes those that were moved away
/// before, because they need room.
Stored<std::string> move_away(const std::string& file, WallTime now) {
    std::error_code error;
    const std::string stem = file + ".corrupt-";
    for (const auto& entry : fs::directory_iterator(fs::path(file).parent_path(), error)) {
        if (entry.path().string().starts_with(stem)) fs::remove(entry.path(), error);
    }
    auto aside = stem + rfc3339(now);
    fs::rename(file, aside, error);
    if (error) return std::unexpected(trouble(file, error.value()));
    // The log (WAL) belongs to the database: it has commits that are not in the file yet.
    for (const auto* companion : {"-wal", "-shm"}) {
        fs::rename(file + companion, aside + companion, error);
    }
    return aside;
}

}  // namespace

Stored<HistoryTables> HistoryTables::open(const std::string& folder, WallTime now, bool damaged) {
    if (const auto made = make_folder(folder); !made) return std::unexpected(made.error());
    auto lock = FolderLock::take(folder);
    if (!lock) return std::unexpected(lock.error());
    const auto file = (fs::path(folder) / file_name).string();
    std::string aside;
    std::optional<Stored<Sqlite>> database;
    if (!damaged) database.emplace(open_file(file));
    if (damaged || (!*database && database->error().kind == Error::Kind::corrupt)) {
        auto moved = move_away(file, now);
        if (!moved) return std::unexpected(moved.error());
        aside = *std::move(moved);
        database.emplace(open_file(file));
        if (*database) copy_readable_rows(aside, **database);
    }
    if (!*database) return std::unexpected(database->error());
    HistoryTables store(file, *std::move(lock), **std::move(database));
    store.set_aside_ = std::move(aside);
    return store;
}

/// Stops the growth of the file when the disk is almost full: other programs need the last free
/// space, too. And SQLite can reuse its log only after it has copied every page of the log into the
/// file.
bool HistoryTables::limit_growth() {
    std::error_code error;
    const auto space = fs::space(fs::path(file_).parent_path(), error);
    const bool scarce = !error && space.available < scarce_below;
    // If this is less than the pages that exist, SQLite uses their number: the file can't grow.
    return database_.run(scarce ? "PRAGMA max_page_count = 1"
                                : "PRAGMA max_page_count = 4294967294");
}

bool HistoryTables::add(const Event& event) {
    return database_.run(insert_event, {to_microseconds(event.at), name_of(kind_of(event)),
                                        event.cluster, event.tier, detail_of(event)});
}

bool HistoryTables::replace_documents(const Documents& documents) {
    bool done = database_.run("DELETE FROM alerts_now");
    for (const auto& document : documents) {
        done = done && database_.run(insert_document, {document});
    }
    return done;
}

bool HistoryTables::replace_run(const std::optional<Run>& run) {
    if (!database_.run("DELETE FROM run")) return false;
    return !run || database_.run("INSERT INTO run (agent, version, seen) VALUES (?, ?, ?)",
                                 {run->agent, run->version, to_microseconds(run->seen)});
}

Stored<void> HistoryTables::write(const Batch& batch, std::size_t making_room) {
    bool done = limit_growth() && database_.run("BEGIN IMMEDIATE");
    if (done && making_room > 0) {
        done = database_.run(
            "DELETE FROM events WHERE id IN (SELECT id FROM events ORDER BY at LIMIT ?)",
            {static_cast<std::int64_t>(making_room)});
    }
    for (const auto& event : batch.events) done = done && add(event);
    if (batch.documents) done = done && replace_documents(*batch.documents);
    done = done && replace_run(batch.run) && database_.run("COMMIT");
    if (done) return {};
    const auto trouble = database_.trouble();
    database_.run("ROLLBACK");  // fails if SQLite has done so itself; that is no problem
    return std::unexpected(trouble);
}

Stored<Documents> HistoryTables::documents() {
    Documents found;
    if (!database_.rows("SELECT document FROM alerts_now ORDER BY rowid", {},
                        [&](const Row& row) { found.emplace_back(row.text(0)); })) {
        return std::unexpected(database_.trouble());
    }
    return found;
}

Stored<std::optional<Run>> HistoryTables::cut_off() {
    std::optional<Run> run;
    if (!database_.rows("SELECT agent, version, seen FROM run", {}, [&](const Row& row) {
            run = Run{std::string(row.text(0)), std::string(row.text(1)),
                      from_microseconds(row.number(2))};
        })) {
        return std::unexpected(database_.trouble());
    }
    return run;
}

Stored<std::size_t> HistoryTables::forget_before(WallTime limit, std::size_t at_most) {
    if (!database_.run("DELETE FROM events WHERE id IN (SELECT id FROM events WHERE at < ? ORDER "
                       "BY at LIMIT ?)",
                       {to_microseconds(limit), static_cast<std::int64_t>(at_most)})) {
        return std::unexpected(database_.trouble());
    }
    const auto deleted = static_cast<std::size_t>(database_.changed());
    // Keeps some free pages: on a full disk they are room to write.
    std::int64_t free = 0;
    const bool shortened = database_.rows("PRAGMA freelist_count", {}, [&](const Row& row) {
        free = row.number(0);
    }) && (free <= free_pages_kept || database_.run("PRAGMA incremental_vacuum(64)"));
    if (!shortened) return std::unexpected(database_.trouble());
    return deleted;
}

Stored<void> HistoryTables::still_there() {
    if (!database_.moved()) return {};
    return std::unexpected(
        Error{Error::Kind::moved, fmt::format("{} was removed or replaced", file_)});
}

}  // namespace druidwatch::history
