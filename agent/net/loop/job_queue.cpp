#include "net/loop/job_queue.hpp"

#include <algorithm>

#include <boost/asio/post.hpp>

namespace druidwatch::net {

void Job::plan(Monotonic due, milliseconds patience) {
    const auto now = queue_.wheel_.now().mono;
    if (is_due() && due <= now && place_ <= due + patience) return;
    cancel();
    place_ = due + patience;
    if (due <= now) return queue_.add(*this, now);
    timer_.emplace(queue_.wheel_, due, [this] {
        timer_.reset();
        queue_.add(*this, queue_.wheel_.now().mono);
    });
}

void Job::cancel() {
    timer_.reset();
    unlink();
}

void JobQueue::add(Job& job, Monotonic now) {
    job.waits_since_ = now;
    if (job.group_) job.place_ = job.group_->place = std::min(job.place_, job.group_->place);
    due_.insert(job);
    if (busy_since_) return;
    busy_since_ = now;
    run_in_next_turn(now);
}

void JobQueue::run_in_next_turn(Monotonic now) {
    boost::asio::post(context_, [this, now] { run_some(now); });
}

void JobQueue::run_some(Monotonic turn_began) {
    // In one turn, Asio reads at most 128 sockets (epoll_reactor.ipp). A turn that is so short has
    // found fewer, so no answer waits.
    constexpr auto short_turn = 500us;
    constexpr int most_jobs_in_a_turn = 16;

    const auto began = wheel_.now().mono;
    const bool has_read_all = began - turn_began < short_turn;
    if (has_read_all) {
        busy_since_ = began;
    } else {
        wheel_.delays().add(*busy_since_, began);
    }
    auto now = began;
    // At least one job runs, so that a long download does not stop the checks.
    for (int left = has_read_all ? most_jobs_in_a_turn : 1;
         left > 0 && !due_.empty() && now - began < short_turn; --left) {
        auto& job = *due_.begin();
        job.unlink();
        // Otherwise a large group, of which some job always waits, would keep the first place.
        if (job.group_ && job.group_->place <= job.place_) *job.group_ = {};
        if (now - job.waits_since_ > 1s) last_backlog_ = now;
        job.work_();
        now = wheel_.now().mono;
    }
    if (due_.empty()) {
        busy_since_.reset();
    } else {
        run_in_next_turn(now);
    }
}

}  // namespace druidwatch::net
