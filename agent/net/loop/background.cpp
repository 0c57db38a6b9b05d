#include "net/loop/background.hpp"

#include <condition_variable>
#include <deque>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

namespace druidwatch::net {

struct Background::State {
    struct Job {
        Ending ending;
        std::move_only_function<void()> work;
    };

    std::mutex mutex;
    std::condition_variable finished;
    std::deque<Job> waiting;
    int threads = 0;
    int unfinished = 0;  // calls that must finish

    void perform(Job job) {
        job.work();
        // What the work owns must be gone before the destructor of Background returns.
        job.work = nullptr;
        if (job.ending != Ending::must_finish) return;
        const std::lock_guard lock(mutex);
        --unfinished;
        finished.notify_all();
    }

    void perform_all() {
        while (auto job = next()) perform(std::move(*job));
    }

    std::optional<Job> next() {
        const std::lock_guard lock(mutex);
        if (waiting.empty()) {
            --threads;
            return {};
        }
        auto job = std::move(waiting.front());
        waiting.pop_front();
        return job;
    }
};

Background::Background() : shared_(std::make_shared<State>()) {}

Background::~Background() {
    std::unique_lock lock(shared_->mutex);
    std::erase_if(shared_->waiting,
                  [](const State::Job& job) { return job.ending == Ending::may_be_abandoned; });
    lock.unlock();
    shared_->perform_all();  // there may be no thread for it
    lock.lock();
    shared_->finished.wait(lock, [this] { return shared_->unfinished == 0; });
}

void Background::run(Ending ending, std::move_only_function<void()> work) {
    {
        const std::lock_guard lock(shared_->mutex);
        if (ending == Ending::must_finish) ++shared_->unfinished;
        shared_->waiting.push_back({ending, std::move(work)});
    }
    start_thread();
}

bool Background::start_thread() {
    const std::lock_guard lock(shared_->mutex);
    if (shared_->waiting.empty() || shared_->threads >= max_threads) return true;
    try {
        std::thread([shared = shared_] { shared->perform_all(); }).detach();
        ++shared_->threads;
        return true;
    } catch (const std::system_error&) {
        return false;
    }
}

}  // namespace druidwatch::net
