#pragma once

#include <exception>
#include <functional>
#include <list>
#include <memory>

#include <boost/asio/io_context.hpp>

#include "base/result.hpp"
#include "base/time.hpp"
#include "net/loop/background.hpp"
#include "net/loop/job_queue.hpp"
#include "net/loop/task.hpp"
#include "net/loop/timer_wheel.hpp"
#include "net/resolver.hpp"
#include "net/tls/tls_contexts.hpp"
#include "os/log.hpp"

namespace druidwatch::net {

/// Holds a running coroutine. When the handle is cancelled or destroyed, the coroutine ends at the
/// `co_await` where it waits. That is how a reload stops the probes of a target. A handle that is
/// default-constructed or moved from holds nothing.
class TaskHandle {
  public:
    TaskHandle() = default;
    TaskHandle(TaskHandle&& other) noexcept = default;
    TaskHandle& operator=(TaskHandle&& other) noexcept;
    ~TaskHandle() { cancel(); }

    void cancel();
    /// Lets the coroutine run on without this handle.
    void detach() { task_.reset(); }
    bool running() const;

  private:
    friend class Loop;
    struct Running;

    explicit TaskHandle(std::weak_ptr<Running> task) : task_(std::move(task)) {}

    std::weak_ptr<Running> task_;
};

/// The event loop, with the one thread on which all probes run. Call everything but `stop` and
/// `post` on that thread.
class Loop {
  public:
    explicit Loop(Clock clock = system_now, os::Log log = {},
                  Resolver::LookUp look_up = Resolver::look_up_by_system);
    ~Loop();
    Loop(const Loop&) = delete;
    Loop& operator=(const Loop&) = delete;

    /// Runs until `stop` is called. Then it cancels every task and waits until all have ended. So
    /// everything that the tasks use may be destroyed afterwards, in any order.
    void run();

    /// Runs until this task has ended, and cancels it at the deadline. Other tasks go on at the
    /// next call. Returns false if the task was cancelled.
    bool run_task(Task<void> task, Monotonic deadline = Monotonic::max());

    /// Can be called from any thread, and from a task.
    void stop();

    /// Runs the task until it ends or the loop stops. If an exception leaves the task, the
    /// exception is logged and only this task ends.
    void spawn(Task<void> task);

    /// The same as `spawn`, but the task also ends when the handle is cancelled or destroyed.
    [[nodiscard]] TaskHandle start(Task<void> task);

    /// Runs `work` on the loop's thread. Can be called from any thread.
    void post(std::move_only_function<void()> work);

    /// Tries again to start the helper threads that the system has refused. False if it still does.
    bool start_waiting_work() { return background_.start_thread() && look_ups_.start_thread(); }

    /// Whether a check failed because of this process: it lacked a resource, or had no time to
    /// listen for the answer.
    bool may_have_missed(const Failure& failure, Monotonic asked, Monotonic ended) const;

    /// Whether this process has been short of CPU time in the last seconds.
    bool is_overloaded() const { return wheel_.delays().is_overloaded() || jobs_.is_behind(); }

    /// The timeout that leaves a server the time `for_server`, although this process is slow.
    milliseconds with_own_delay(milliseconds for_server) const;

    Instant now() const { return clock_(); }
    Monotonic in(milliseconds from_now) const { return clock_().mono + from_now; }

    boost::asio::io_context& context() { return context_; }
    TimerWheel& wheel() { return wheel_; }
    JobQueue& jobs() { return jobs_; }
    Resolver& resolver() { return resolver_; }
    Background& background() { return background_; }
    TlsContexts& tls_contexts() { return tls_contexts_; }
    CertificateLog& certificates() { return certificates_; }
    const os::Log& log() const { return log_; }

  private:
    using Tasks = std::list<std::shared_ptr<TaskHandle::Running>>;

    std::shared_ptr<TaskHandle::Running> launch(Task<void> task);
    void log_exception(std::exception_ptr escaped, bool cancelled) const;
    void end_every_task();

    Clock clock_;
    os::Log log_;
    boost::asio::io_context context_;
    TimerWheel wheel_;
    JobQueue jobs_{context_, wheel_};
    Background background_;
    /// If the name server is down, each look-up blocks its thread for seconds. Other work must not
    /// wait for these threads.
    Background look_ups_;
    Resolver resolver_;
    TlsContexts tls_contexts_{wheel_, background_};
    CertificateLog certificates_;
    Tasks tasks_;
    /// Asio refers to the signal of a task until the task's last handler has returned.
    std::shared_ptr<TaskHandle::Running> last_ended_;
    bool is_ending_ = false;  ///< new tasks are cancelled at once
};

}  // namespace druidwatch::net
