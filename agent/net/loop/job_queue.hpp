#pragma once

#include <functional>
#include <optional>
#include <utility>

#include <boost/intrusive/set.hpp>

#include "net/loop/timer_wheel.hpp"

namespace druidwatch::net {

class JobQueue;

/// Jobs that should run one right after the other. A job that becomes due joins those of its group
/// that already wait. So the answers of a cluster are of one moment and can be compared, however
/// long the queue is.
struct JobGroup {
    Monotonic place = Monotonic::max();  ///< in the queue; max(): no job waits
};

/// Work that the agent begins by itself again and again, such as a round of a check. When the job
/// is due, it waits in the `JobQueue`. A job that is destroyed does not run.
class Job : public boost::intrusive::set_base_hook<
                boost::intrusive::link_mode<boost::intrusive::auto_unlink>,
                boost::intrusive::optimize_size<true>> {
  public:
    /// The patience of the jobs that raise alerts. They run before all other jobs, however long
    /// those have waited.
    static constexpr milliseconds urgent = -24h;

    /// The group must outlive the job.
    Job(JobQueue& queue, std::function<void()> work, JobGroup* group = nullptr)
        : queue_(queue), group_(group), work_(std::move(work)) {}

    /// Runs the work once, at `due` or later, and never during this call. Replaces the earlier
    /// plan, but a job that is due by both plans keeps the better place in the queue.
    ///
    /// If several jobs are due, `due + patience` gives their order. For example, a job with a
    /// patience of 10 s lets all jobs without patience pass that become due in the next 10 s.
    void plan(Monotonic due, milliseconds patience);
    void cancel();
    bool is_due() const { return is_linked(); }
    bool is_planned() const { return timer_ || is_due(); }

    friend bool operator<(const Job& a, const Job& b) { return a.place_ < b.place_; }

  private:
    friend class JobQueue;

    JobQueue& queue_;
    JobGroup* group_;
    std::function<void()> work_;
    std::optional<Timer> timer_;  ///< until the job is due
    Monotonic place_;
    Monotonic waits_since_;
};

/// Begins the jobs that are due, but only as fast as the loop finishes the work in progress.
///
/// Asio runs its handlers in the order of their arrival. If thousands of checks began at once, each
/// step of each request would wait for all of them, and alerts and answers would time out. With
/// this queue, an agent that is short of CPU time asks less often instead.
class JobQueue {
  public:
    JobQueue(boost::asio::io_context& context, TimerWheel& wheel)
        : context_(context), wheel_(wheel) {}

    /// When a job last had to wait for more than a second.
    std::optional<Monotonic> last_backlog() const { return last_backlog_; }
    /// Whether that was in the last ten seconds.
    bool is_behind() const { return last_backlog_ && *last_backlog_ > wheel_.now().mono - 10s; }

  private:
    friend class Job;

    void add(Job& job, Monotonic now);
    void run_in_next_turn(Monotonic now);
    void run_some(Monotonic turn_began);

    boost::asio::io_context& context_;
    TimerWheel& wheel_;
    boost::intrusive::multiset<Job, boost::intrusive::constant_time_size<false>> due_;
    /// Since when the loop may have had unread answers; nullopt while no job is due.
    std::optional<Monotonic> busy_since_;
    std::optional<Monotonic> last_backlog_;
};

}  // namespace druidwatch::net
