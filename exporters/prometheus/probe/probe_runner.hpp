#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/thread_pool.hpp>

#include "watch/one_round.hpp"
#include "watch/reload/settings.hpp"

namespace druidwatch::exporters {

/// Runs the probes that are requested by /probe. Each has a thread and a loop of its own, so
/// neither the watch nor the web server waits for it.
class ProbeRunner {
  public:
    static constexpr std::size_t at_once = 16;

    /// `configured` and `secrets` are the agent's own, for requests that may use its credentials.
    ProbeRunner(config::Config configured, watch::Secrets secrets, watch::AgentInfo info);
    ~ProbeRunner() { stop(); }
    ProbeRunner(const ProbeRunner&) = delete;
    ProbeRunner& operator=(const ProbeRunner&) = delete;

    /// Uses other settings from the next probe on. May be called from any thread.
    void use_settings(watch::SettingsPtr settings);

    watch::SettingsPtr settings() const;

    /// Whether another probe may start now.
    bool has_room() const { return under_way_ < at_once; }

    /// Asks everything that a configuration with one target names, within `timeout`. nullptr if it
    /// could not even begin. Must be called on the web server's thread, and only if `has_room`.
    boost::asio::awaitable<watch::SnapshotPtr> ask(config::Config config, milliseconds timeout);

    /// Ends the running probes and waits for them. Start no probe after this.
    void stop();

  private:
    boost::asio::awaitable<watch::SnapshotPtr> round(config::Config config, milliseconds timeout);

    mutable std::mutex guard_;  ///< of the settings
    watch::SettingsPtr settings_;
    watch::AgentInfo info_;
    std::stop_source stopping_;
    std::size_t under_way_ = 0;                        ///< used only on the web server's thread
    std::optional<boost::asio::thread_pool> threads_;  ///< made for the first probe
};

}  // namespace druidwatch::exporters
