#pragma once

#include <optional>

#include "config/config.hpp"
#include "history/backlog.hpp"
#include "history/history_tables.hpp"
#include "history/status.hpp"
#include "os/log.hpp"

namespace druidwatch::history {

/// Reads and writes the history database, whatever its state is. It opens the database, again if
/// needed, makes room on a full disk, and deletes what is too old. It logs once what is wrong, and
/// once when that is over. Use it on one thread only.
class HistoryDatabase {
  public:
    /// `run` names the agent. Its time is replaced at each write.
    HistoryDatabase(config::Storage storage, Run run, os::Log log);

    /// Returns the documents from before this run, or nothing if they can't be read.
    std::optional<Documents> read_documents(WallTime now);

    /// Returns false if nothing could be written. Then the database is as it was.
    bool write(const Backlog::Part& part, WallTime now);
    /// The same as `write`, and also records that the run ends normally.
    bool write_last(const Backlog::Part& part, WallTime now);

    /// Records that the agent still runs, and deletes what is too old. Returns true if there is
    /// more to delete at once.
    bool tidy(WallTime now);

    std::optional<Found> find(const Query& query, WallTime now);
    bool scan(const Scan& wanted, const TakeEvent& take, WallTime now);

    /// Does not count what a backlog has dropped.
    const HistoryStatus& status() const { return status_; }

    /// How many events are deleted at a time. That takes a few milliseconds on a slow disk.
    static constexpr std::size_t forgotten_at_once = 500;

  private:
    bool open(WallTime now);
    bool put(const Backlog::Part& part, std::optional<Run> run, WallTime now);
    bool fail(const Error& trouble, WallTime now);
    void succeed(WallTime now);

    config::Storage storage_;
    Run run_;
    os::Log log_;
    std::optional<HistoryTables> store_;
    std::optional<Event> cut_off_;  ///< the end of the run before, until it is written
    std::optional<Documents> documents_;
    bool documents_unsaved_ = false;
    bool begun_ = false;     ///< the run that the database names is this one
    bool damaged_ = false;   ///< the database can be opened, but is corrupt
    bool reported_ = false;  ///< the log has said how things are
    HistoryStatus status_;
};

}  // namespace druidwatch::history
