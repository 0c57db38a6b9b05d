#include "recording/recording_thread.hpp"

#include <atomic>
#include <expected>

#include <pthread.h>

#include "recording/recording_folder.hpp"
#include "recording/recording_queue.hpp"

namespace druidwatch::recording {
namespace {

/// A track keeps the last six answers and gets at most four in a second. So no answer is missed.
constexpr milliseconds look_every{1s};

/// With this name, `top -H` and the benchmark show how much CPU time the recording takes.
void name_this_thread() { pthread_setname_np(pthread_self(), "recording"); }

}  // namespace

/// The object and the thread at the disk own this together. If that thread hangs, the object is
/// destroyed without it.
struct RecordingThread::Shared {
    Shared(Settings settings, net::Log its_log)
        : folder(std::move(settings.folder), settings.limit), log(std::move(its_log)) {}

    void write() {
        name_this_thread();
        int broken_file = 0;
        while (const auto next = queue.next()) {
            // What follows a text that is missing can't be read.
            if (next->file == broken_file) continue;
            const auto done = write_or_fail(*next);
            if (!done) {
                broken_file = next->file;
                queue.interrupt();
            } else if (folder.needs_new_file(next->at)) {
                queue.end_file(next->file);
            }
            if (works.exchange(done.has_value()) == done.has_value()) continue;
            if (done) {
                log.info("the recording is written again");
            } else {
                log.warn("the recording can't be written: the agent tries again",
                         {{"why", done.error()}});
            }
        }
    }

    std::expected<void, std::string> write_or_fail(const RecordingQueue::Text& next) {
        // The agent must go on whatever happens here, for example without memory.
        try {
            return next.begins_file ? folder.begin_file(next.text, next.at)
                                    : folder.append(next.text);
        } catch (const std::exception& error) {
            return std::unexpected(std::string(error.what()));
        }
    }

    RecordingQueue queue;
    RecordingFolder folder;  ///< only for the thread at the disk
    net::Log log;
    std::atomic<bool> works = true;
};

RecordingThread::RecordingThread(Settings settings, const watch::SnapshotBoard& board, net::Log log)
    : shared_(std::make_shared<Shared>(std::move(settings), std::move(log))),
      disk_([shared = shared_] { shared->write(); }),
      looks_([this, &board](const std::stop_token& stop) { look(board, stop); }) {}

bool RecordingThread::is_written() const { return shared_->works; }

/// Looks at the newest snapshot each second, and once more at the end.
void RecordingThread::look(const watch::SnapshotBoard& board, const std::stop_token& stop) const {
    name_this_thread();
    std::mutex mutex;
    std::condition_variable_any woken;
    std::unique_lock lock(mutex);
    // This pointer is weak, so that the memory of an old snapshot is freed at once.
    std::weak_ptr<const watch::Snapshot> looked;
    for (bool is_last = false; !is_last;) {
        is_last = woken.wait_for(lock, stop, look_every, [&] { return stop.stop_requested(); });
        const auto snapshot = board.latest();
        if (!snapshot || (snapshot == looked.lock() && !is_last)) continue;
        looked = snapshot;
        try {
            if (shared_->queue.look(snapshot, is_last)) continue;
            shared_->log.warn("the disk is too slow: a part of the recording is missing");
        } catch (const std::exception& error) {
            shared_->queue.interrupt();
            shared_->log.warn("a part of the recording is missing", {{"why", error.what()}});
        }
    }
}

RecordingThread::~RecordingThread() {
    looks_.request_stop();
    looks_.join();
    shared_->queue.close();
    disk_.end_within(patience);
}

}  // namespace druidwatch::recording
