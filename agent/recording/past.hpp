#pragma once

#include <expected>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "history/event.hpp"
#include "incidents/report.hpp"
#include "recording/coverage.hpp"
#include "recording/recording_folder.hpp"
#include "recording/replay.hpp"

// Answers requests about the past by replaying a recording.

namespace druidwatch::recording {

/// A file of a recording, or a text in its place. `read` is as `for_each_line`.
struct Source {
    std::string name;  ///< for messages; may be empty if it is the only one
    std::function<std::expected<void, std::string>(const TakeLine&, ReadLimits)> read;
};
using Lines = std::vector<Source>;

Lines lines_of(const std::vector<RecordedFile>& files);
Lines lines_of(std::string text);

/// How much of the recording before a moment is played, so that the agent's memory of that time is
/// complete: what it knew of logs, of leaders, and of the holds of alerts.
inline constexpr std::chrono::minutes warm_up{15};

/// The files that are needed to know what was known from `from` to `to`, in the order in which they
/// were written.  `files` are sorted by the time in their names.
std::vector<RecordedFile> files_between(std::vector<RecordedFile> files, WallTime from,
                                        WallTime to = WallTime::max());

/// Plays a recording up to a moment. After a damaged line, it goes on with the next file. The error
/// says why nothing was played.
std::expected<Coverage, std::string> play(const Lines& lines, WallTime until, Replay& replay,
                                          ReadLimits limits = {}, const std::stop_token& stop = {});

/// What the agent knew at a moment, by the recording in this folder. `stop` ends the search, for
/// example if nobody waits for the answer any more.
std::expected<watch::SnapshotPtr, std::string> snapshot_at(const std::string& folder, WallTime at,
                                                           const std::stop_token& stop = {});

/// What a replay has found.
struct Happened {
    std::vector<history::Event> events;      ///< alerts and changes of leaders, oldest first
    std::vector<history::Event> firing{};    ///< the alerts that fired already at `from`
    std::vector<alerting::Alert> pending{};  ///< the alerts whose hold was not over at the end
    std::set<std::string> clusters{};        ///< the names of all that were recorded
    WallTime end{};                          ///< when the replay ended
    Coverage coverage{};                     ///< from `from` to `to`
    incidents::Report report{};              ///< the same
};

/// Plays a recording until `to`, or until its end. It is an error if nothing was recorded from
/// `from` to `to`. With `other`, it tells what would have happened with that configuration.
std::expected<Happened, std::string> what_happened(const Lines& lines, WallTime from, WallTime to,
                                                   std::optional<config::Config> other = {});

}  // namespace druidwatch::recording
