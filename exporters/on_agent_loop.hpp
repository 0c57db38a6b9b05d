#pragma once

#include "exporters/web/http/awaited.hpp"
#include "net/loop/loop.hpp"

namespace druidwatch::exporters {

/// A task that runs on the agent's loop for a client of the web server. Only that loop's thread
/// uses it. Its end sends the result, or nullopt if the task was cancelled or has failed.
template <class T>
struct ClientTask {
    explicit ClientTask(std::function<void(std::optional<T>)> its_reply)
        : reply(std::move(its_reply)) {}
    ClientTask(const ClientTask&) = delete;
    ClientTask& operator=(const ClientTask&) = delete;
    ~ClientTask() {
        handle.detach();
        reply(std::move(result));
    }

    static net::Task<void> run(std::shared_ptr<ClientTask> self,
                               std::function<net::Task<T>()> work) {
        self->result = co_await work();
    }

    std::function<void(std::optional<T>)> reply;
    std::optional<T> result;
    net::TaskHandle handle;
};

/// Runs `work` on the agent's loop, where the gates are, and waits for it on the web server's
/// thread. Cancels it within a second if the client has left.
template <class T>
boost::asio::awaitable<std::optional<T>> on_agent_loop(net::Loop& loop,
                                                       std::function<net::Task<T>()> work,
                                                       std::function<bool()> has_left) {
    const auto running = std::make_shared<std::weak_ptr<ClientTask<T>>>();
    const auto begin = [&](std::function<void(std::optional<T>)> reply) {
        loop.post([&loop, running, work, reply = std::move(reply)] {
            const auto task = std::make_shared<ClientTask<T>>(reply);
            *running = task;
            task->handle = loop.start(ClientTask<T>::run(task, work));
        });
    };
    const auto cancel_if_left = [&] {
        if (!has_left()) return;
        loop.post([running] {
            if (const auto task = running->lock()) task->handle.cancel();
        });
    };
    co_return co_await awaited<std::optional<T>>(begin, cancel_if_left);
}

}  // namespace druidwatch::exporters
