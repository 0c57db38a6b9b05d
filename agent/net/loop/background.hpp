#pragma once

#include <functional>
#include <memory>

namespace druidwatch::net {

/// Runs library calls that block on helper threads, for example name look-ups and
/// `zookeeper_close`. So they do not stop the event loop. The destructor waits for the calls that
/// are marked `must_finish`, but not for the others.
class Background {
  public:
    enum class Ending { must_finish, may_be_abandoned };

    Background();
    ~Background();
    Background(const Background&) = delete;
    Background& operator=(const Background&) = delete;

    /// Runs `work` on a helper thread. `work` must own everything that it uses, and must not throw.
    /// At most `max_threads` calls run at the same time; further calls wait for their turn.
    void run(Ending ending, std::move_only_function<void()> work);

    /// Starts a thread if work waits. Returns false if the system gives none. Then the work waits
    /// for the next call.
    bool start_thread();

    static constexpr int max_threads = 64;

  private:
    struct State;
    std::shared_ptr<State> shared_;
};

}  // namespace druidwatch::net
