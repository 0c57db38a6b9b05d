#pragma once

#include <condition_variable>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "recording/frame_writer.hpp"

namespace druidwatch::recording {

/// Turns inputs into the texts of files, and keeps them until the disk takes them. One thread
/// encodes them and never waits. Another one writes, so a slow disk loses no answers.
class RecordingQueue {
  public:
    struct Text {
        std::string text;
        WallTime at;
        int file = 0;  ///< the number of its file
        bool begins_file = false;
    };

    /// `limit`: how many bytes may wait for the disk.
    explicit RecordingQueue(std::size_t limit = default_limit) : limit_(limit) {}

    /// Takes the inputs up to this snapshot. Call it each second. Returns false if the queue has
    /// just become full. Then the recording has a gap, and goes on in a new file after
    /// `retry_after`.
    bool look(const watch::SnapshotPtr& snapshot, watch::InputEvents events, bool is_last = false);

    /// Ends the queue: `next` still returns what is in it.
    void close();

    /// Waits for the next text. nullopt: there will be no more.
    std::optional<Text> next();

    /// The file is large enough: the next text begins another one.
    void end_file(int file);

    /// The disk did not take a text. The recording goes on in a new file after `retry_after`.
    void interrupt();

    static constexpr std::size_t default_limit = 8 << 20;
    static constexpr seconds write_every{10};
    static constexpr seconds retry_after{30};

  private:
    bool was_interrupted();
    bool is_ended(int file);
    bool push(Text text);

    // Only for the thread that looks.
    FrameWriter frames_;
    std::shared_ptr<const config::Config> config_;  ///< of the current file; empty: there is none
    int file_ = 0;
    Monotonic written_at_{};
    Monotonic retry_at_{};

    const std::size_t limit_;
    std::mutex mutex_;  // for all that follows
    std::condition_variable changed_;
    std::deque<Text> texts_;
    std::size_t bytes_ = 0;
    int ended_file_ = 0;
    bool is_interrupted_ = false;
    bool is_closed_ = false;
};

}  // namespace druidwatch::recording
