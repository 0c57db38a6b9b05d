#include "os/output_queue.hpp"

#include <condition_variable>
#include <deque>
#include <mutex>
#include <utility>

namespace druidwatch::os {

struct OutputQueue::State {
    std::string pop() {
        auto text = std::move(texts.front());
        texts.pop_front();
        bytes -= text.size();
        return text;
    }

    void write_until_closed(const Write& write) {
        for (;;) {
            std::unique_lock lock(mutex);
            changed.wait(lock, [this] { return is_closed || !texts.empty(); });
            if (texts.empty()) return;
            const auto text = pop();
            const auto missing = std::exchange(dropped, 0);
            lock.unlock();
            write(text, missing);
        }
    }

    std::mutex mutex;
    std::condition_variable changed;
    std::deque<std::string> texts;
    std::size_t bytes = 0;
    std::size_t dropped = 0;
    bool is_closed = false;
};

OutputQueue::OutputQueue(Write write)
    : shared_(std::make_shared<State>()),
      thread_([shared = shared_, write = std::move(write)] { shared->write_until_closed(write); }) {
}

OutputQueue::~OutputQueue() {
    {
        const std::lock_guard lock(shared_->mutex);
        shared_->is_closed = true;
    }
    shared_->changed.notify_one();
    thread_.end_within(1s);
}

void OutputQueue::push(std::string text) {
    const std::lock_guard lock(shared_->mutex);
    shared_->bytes += text.size();
    shared_->texts.push_back(std::move(text));
    for (; shared_->bytes > capacity; ++shared_->dropped) shared_->pop();
    shared_->changed.notify_one();
}

}  // namespace druidwatch::os
