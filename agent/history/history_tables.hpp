#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "history/event.hpp"
#include "history/folder_lock.hpp"
#include "history/found.hpp"
#include "history/sqlite.hpp"

namespace druidwatch::history {

/// The agent that writes, and when it was last seen to run.
struct Run {
    std::string agent;
    std::string version;
    WallTime seen;

    bool operator==(const Run&) const = default;
};

/// What is written in one transaction: all of it, or nothing.
struct Batch {
    std::span<const Event> events{};
    const Documents* documents = nullptr;  ///< the whole set; nullptr keeps the stored one
    std::optional<Run> run{};              ///< the agent still runs; empty: it stops normally
};

/// The database in one folder. Its functions block as long as the disk does.
class HistoryTables {
  public:
    static constexpr auto file_name = "druidwatch.db";

    /// Creates the folder and the database if they do not exist. Only its owner may read the
    /// database. If the database is corrupt, it is moved away and a new one gets its readable rows.
    /// `set_aside` then says where the old one is. With `damaged` the caller says that the database
    /// is corrupt.
    static Stored<HistoryTables> open(const std::string& folder, WallTime now,
                                      bool damaged = false);

    const std::string& set_aside() const { return set_aside_; }

    /// `making_room` is how many of the oldest events to delete first, in the same transaction. On
    /// a full disk there may be room for that.
    Stored<void> write(const Batch& batch, std::size_t making_room = 0);

    Stored<Documents> documents();
    Stored<Found> find(const Query& query);
    Stored<void> scan(const Scan& wanted, const TakeEvent& take);

    /// Returns the run before this one if it did not stop normally.
    Stored<std::optional<Run>> cut_off();

    /// Deletes at most `at_most` of the events before `limit`, and gives some of the room back to
    /// the disk. Returns how many events it has deleted.
    Stored<std::size_t> forget_before(WallTime limit, std::size_t at_most);

    /// Whether the file is still in its place. SQLite itself would go on writing into a file that
    /// was removed.
    Stored<void> still_there();

  private:
    HistoryTables(std::string file, FolderLock lock, Sqlite database)
        : file_(std::move(file)), lock_(std::move(lock)), database_(std::move(database)) {}

    bool limit_growth();
    bool add(const Event& event);
    bool replace_documents(const Documents& documents);
    bool replace_run(const std::optional<Run>& run);

    std::string file_;
    std::string set_aside_;
    FolderLock lock_;
    Sqlite database_;
};

}  // namespace druidwatch::history
