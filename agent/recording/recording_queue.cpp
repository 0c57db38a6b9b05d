#include "recording/recording_queue.hpp"

#include <utility>

namespace druidwatch::recording {

bool RecordingQueue::look(const watch::SnapshotPtr& snapshot, watch::InputEvents events,
                          bool is_last) {
    const auto& [mono, wall] = snapshot->taken;
    frames_.add(std::move(events));
    if (was_interrupted()) {
        config_.reset();
        retry_at_ = mono + retry_after;
    }
    if (mono < retry_at_ && !is_last) return true;
    const bool is_due = mono - written_at_ >= write_every || is_last;
    const bool needs_new_file = config_ != snapshot->config || is_ended(file_);
    if (!is_due && !needs_new_file) return true;
    written_at_ = mono;
    if (config_ && !push({frames_.take_frame(snapshot->taken), wall, file_})) return false;
    if (!needs_new_file) return true;
    config_ = snapshot->config;
    if (!push({frames_.begin_file(*snapshot), wall, ++file_, true})) return false;
    return !is_last || push({frames_.take_frame(snapshot->taken), wall, file_});
}

bool RecordingQueue::was_interrupted() {
    const std::lock_guard lock(mutex_);
    return std::exchange(is_interrupted_, false);
}

bool RecordingQueue::is_ended(int file) {
    const std::lock_guard lock(mutex_);
    return ended_file_ == file;
}

bool RecordingQueue::push(Text text) {
    const std::lock_guard lock(mutex_);
    if (bytes_ + text.text.size() > limit_ && !texts_.empty()) {
        is_interrupted_ = true;
        return false;
    }
    bytes_ += text.text.size();
    texts_.push_back(std::move(text));
    changed_.notify_one();
    return true;
}

std::optional<RecordingQueue::Text> RecordingQueue::next() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return is_closed_ || !texts_.empty(); });
    if (texts_.empty()) return {};
    auto text = std::move(texts_.front());
    texts_.pop_front();
    bytes_ -= text.text.size();
    return text;
}

void RecordingQueue::close() {
    const std::lock_guard lock(mutex_);
    is_closed_ = true;
    changed_.notify_one();
}

void RecordingQueue::end_file(int file) {
    const std::lock_guard lock(mutex_);
    ended_file_ = file;
}

void RecordingQueue::interrupt() {
    const std::lock_guard lock(mutex_);
    is_interrupted_ = true;
}

}  // namespace druidwatch::recording
