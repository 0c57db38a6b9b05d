#include "net/loop/loop.hpp"

#include <exception>
#include <utility>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <boost/system/system_error.hpp>

namespace druidwatch::net {
namespace asio = boost::asio;

struct TaskHandle::Running {
    asio::cancellation_signal signal;
    bool cancelled = false;
    bool has_ended = false;

    void cancel() {
        if (!has_ended && !std::exchange(cancelled, true))
            signal.emit(asio::cancellation_type::terminal);
    }
};

TaskHandle& TaskHandle::operator=(TaskHandle&& other) noexcept {
    if (this == &other) return *this;
    cancel();
    task_ = std::exchange(other.task_, {});
    return *this;
}

void TaskHandle::cancel() {
    if (const auto task = std::exchange(task_, {}).lock()) task->cancel();
}

bool TaskHandle::running() const {
    const auto task = task_.lock();
    return task && !task->has_ended;
}

Loop::Loop(Clock clock, os::Log log, Resolver::LookUp look_up)
    : clock_(std::move(clock)),
      log_(std::move(log)),
      context_(1),
      wheel_(context_, clock_),
      resolver_(context_, wheel_, look_ups_, std::move(look_up)) {}

Loop::~Loop() { end_every_task(); }

void Loop::run() {
    {
        const auto work = asio::make_work_guard(context_);
        context_.run();
        context_.restart();
    }
    end_every_task();
}

bool Loop::run_task(Task<void> task, Monotonic deadline) {
    context_.restart();
    const auto work = asio::make_work_guard(context_);
    const auto running = launch(std::move(task));
    const Timer limit(wheel_, deadline, [&running] { running->cancel(); });
    while (!running->has_ended && !context_.stopped()) context_.run_one();
    return !running->cancelled;
}

void Loop::stop() { context_.stop(); }

void Loop::spawn(Task<void> task) { launch(std::move(task)); }

TaskHandle Loop::start(Task<void> task) { return TaskHandle(launch(std::move(task))); }

void Loop::post(std::move_only_function<void()> work) { asio::post(context_, std::move(work)); }

bool Loop::may_have_missed(const Failure& failure, Monotonic asked, Monotonic ended) const {
    if (failure.reason == Reason::local) return true;
    // A server closes the connection of a client that pauses during its login or its request.
    const bool was_dropped = is_disconnect(failure.reason) && ended - asked > 1s;
    const bool had_no_answer =
        failure.reason == Reason::timed_out || failure.reason == Reason::unreachable;
    return (had_no_answer || was_dropped) && wheel_.delays().could_not_listen(asked, ended);
}

milliseconds Loop::with_own_delay(milliseconds for_server) const {
    if (!wheel_.delays().is_overloaded()) return for_server;
    const auto lately = wheel_.delays().delay_of_request(in(-2s), now().mono);
    return for_server + std::chrono::ceil<milliseconds>(lately);
}

std::shared_ptr<TaskHandle::Running> Loop::launch(Task<void> task) {
    auto running = std::make_shared<TaskHandle::Running>();
    const auto entry = tasks_.insert(tasks_.end(), running);
    auto ended = [this, entry](std::exception_ptr escaped) {
        auto ending = std::move(*entry);
        tasks_.erase(entry);
        if (escaped) log_exception(escaped, ending->cancelled);
        // If the task was cancelled from outside the loop, Asio still has the cancellation in its
        // queue, with the address of the signal. So the signal must live one turn longer.
        if (ending->cancelled) asio::post(context_, [ending] {});
        ending->has_ended = true;
        last_ended_ = std::move(ending);
    };
    // Without `bind_executor`, Boost 1.83 cancels a task before its first turn of the loop, and
    // then ends the program.
    asio::co_spawn(context_, std::move(task),
                   asio::bind_executor(context_, asio::bind_cancellation_slot(
                                                     running->signal.slot(), std::move(ended))));
    if (is_ending_) running->cancel();
    return running;
}

void Loop::log_exception(std::exception_ptr escaped, bool cancelled) const {
    try {
        std::rethrow_exception(std::move(escaped));
    } catch (const boost::system::system_error& error) {
        if (cancelled && error.code() == asio::error::operation_aborted) return;
        log_.error("a task ended with an exception", {{"error", error.what()}});
    } catch (const std::exception& error) {
        log_.error("a task ended with an exception", {{"error", error.what()}});
    } catch (...) {
        log_.error("a task ended with an exception of an unknown kind");
    }
}

void Loop::end_every_task() {
    is_ending_ = true;
    // A copy, because a task may end and leave the list while it is being cancelled.
    for (const auto& task : Tasks(tasks_)) task->cancel();
    while (!tasks_.empty()) {
        context_.restart();
        context_.run_one();
    }
    is_ending_ = false;
}

}  // namespace druidwatch::net
