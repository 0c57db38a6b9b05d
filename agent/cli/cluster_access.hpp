#pragma once

#include "cli/arguments/options.hpp"
#include "cli/files/login_memory_file.hpp"
#include "stopping/adviser.hpp"
#include "watch/local_agent.hpp"

namespace druidwatch::cli {

struct Startup;

/// All that a command needs to ask clusters: one loop, one set of gates, and an agent. So the steps
/// of the command share open requests and tokens. Failed logins and counts without an answer are
/// kept for the command's next run.
class ClusterAccess {
  public:
    explicit ClusterAccess(const Options& options) : options_(options) {}
    ~ClusterAccess();
    ClusterAccess(const ClusterAccess&) = delete;
    ClusterAccess& operator=(const ClusterAccess&) = delete;

    probes::Gates& gates() { return gates_; }

    /// Starts the agent, and waits until `is_enough` or the time limit. The agent goes on whenever
    /// the loop runs. Call it once.
    watch::SnapshotPtr look(const Startup& startup, watch::Purpose purpose,
                            watch::LocalAgent::IsEnough is_enough);

    // These need `look` first.
    const watch::Settings& settings() const { return *agent_->settings(); }
    stopping::Adviser& adviser() { return *adviser_; }

    /// Runs the loop until the task has ended.
    template <class T>
    T await(net::Task<T> task) {
        std::optional<T> result;
        loop_.run_task(store(std::move(task), result));
        return std::move(result).value();
    }
    void sleep_until(Monotonic when) { loop_.run_task(loop_.wheel().sleep_until(when)); }

  private:
    template <class T>
    static net::Task<void> store(net::Task<T> task, std::optional<T>& into) {
        into = co_await std::move(task);
    }

    const Options& options_;
    LoginMemoryFile memory_{path_of_login_memory(options_.config_file)};
    net::Loop loop_;
    probes::Gates gates_{loop_};
    std::optional<watch::LocalAgent> agent_;
    std::optional<stopping::Adviser> adviser_;
};

}  // namespace druidwatch::cli
