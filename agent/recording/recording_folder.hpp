#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "history/folder_lock.hpp"
#include "recording/recording_file.hpp"

namespace druidwatch::recording {

/// One file of a recording. Its name has the time at which it begins.
struct RecordedFile {
    std::string path;
    WallTime begins;
    std::uint64_t bytes = 0;
};

/// The files in the folder of a recording, sorted by the time in their names. The error says why
/// the folder can't be read.
std::expected<std::vector<RecordedFile>, std::string> recorded_files(const std::string& folder);

/// Writes the files of a recording, and deletes the oldest ones when all together are too large.
/// Each call of `append` writes a complete gzip stream, so a killed agent leaves files that `zcat`
/// can read.
class RecordingFolder {
  public:
    /// `limit`: how many bytes all files may have. They never take more than half of the disk.
    RecordingFolder(std::string folder, std::uint64_t limit);

    /// Whether the next text must begin a new file: there is none, or the current one is too large
    /// or too old.
    bool needs_new_file(WallTime now) const;

    /// Begins a new file with `text`, and deletes old files if there is no room. The first call
    /// also locks the folder for this process.
    std::expected<void, std::string> begin_file(std::string_view text, WallTime now);
    std::expected<void, std::string> append(std::string_view text);

    // Whoever reads a file needs about ten times its size in memory.
    static constexpr std::uint64_t max_file_bytes = 4 << 20;
    static constexpr int least_files = 16;  ///< a file may have at most this part of the limit
    static constexpr std::chrono::minutes max_file_time{30};

  private:
    void delete_oldest(WallTime now) const;

    std::string folder_;
    std::uint64_t limit_;
    std::optional<history::FolderLock> lock_;
    std::string file_;  ///< empty: the next text begins a new file
    std::uint64_t bytes_ = 0;
    WallTime began_{};
};

}  // namespace druidwatch::recording
