#pragma once

#include <functional>

#include "watch/agent.hpp"

namespace druidwatch::watch {

/// An agent for one caller that waits for its answers: a command, or a request for `/probe`. It
/// asks everything at once, sends no alerts, and stops when it is destroyed.
class LocalAgent {
  public:
    using IsEnough = std::function<bool(const Snapshot&)>;

    /// `settings.purpose` must not be `watch`.
    LocalAgent(probes::Gates& gates, Settings settings, AgentInfo info);

    /// Starts the agent. Returns the first snapshot that is enough, or else the last one after
    /// `max_wait`. Call it once.
    net::Task<SnapshotPtr> first_view(IsEnough is_enough, milliseconds max_wait);

    const SnapshotBoard& board() const { return board_; }
    SettingsPtr settings() const { return {shared_, &shared_->settings}; }

  private:
    /// A stopped probe runs for one more turn of the loop. It keeps its settings alive until then,
    /// and so this client, too.
    struct Shared {
        Shared(Settings its_settings, net::Loop& loop)
            : settings(std::move(its_settings)), http(loop) {}

        Settings settings;
        net::HttpClient http;
    };

    net::Loop& loop_;
    std::shared_ptr<Shared> shared_;
    SnapshotBoard board_;
    Agent agent_;
    SnapshotPtr enough_;
    net::Wakeup is_enough_{loop_.wheel()};
};

}  // namespace druidwatch::watch
