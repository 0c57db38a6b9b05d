#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>

#include "os/disk_thread.hpp"
#include "os/log.hpp"
#include "watch/input.hpp"
#include "watch/snapshot.hpp"

namespace druidwatch::recording {

/// Keeps on disk what the agent received, so that a person can later see what was known at any
/// moment, and why an alert fired or did not fire. It has threads of its own, so it can't delay a
/// check. If the disk is full or broken, only the recording stops. It tries again, and the log
/// says so once.
class RecordingThread {
  public:
    struct Settings {
        std::string folder;
        std::uint64_t limit = 0;  ///< how many bytes all files may have
    };

    RecordingThread(Settings settings, os::Log log);
    /// Writes what is not written yet. Waits at most `max_wait` for the disk.
    ~RecordingThread();
    RecordingThread(const RecordingThread&) = delete;
    RecordingThread& operator=(const RecordingThread&) = delete;

    static constexpr milliseconds max_wait = 3s;

    /// Takes a snapshot, and the inputs since the one before. Does not wait for the disk.
    void add(watch::SnapshotPtr snapshot, watch::InputEvents events);

    /// Whether the last write succeeded. May be called from any thread.
    bool is_written() const;

  private:
    struct State;

    void look(const std::stop_token& stop);

    std::mutex mutex_;  // for the next two
    watch::SnapshotPtr snapshot_;
    watch::InputEvents events_;

    std::shared_ptr<State> shared_;
    os::DiskThread disk_;
    std::jthread looks_;
};

}  // namespace druidwatch::recording
