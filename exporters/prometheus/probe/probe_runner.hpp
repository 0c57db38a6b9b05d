#pragma once

#include <mutex>

#include <boost/asio/awaitable.hpp>

#include "watch/local_agent.hpp"

namespace druidwatch::exporters {

/// Runs the probes that are requested by /probe. They run on the agent's loop, so that their
/// requests to Druid pass the same gates as the agent's own.
class ProbeRunner {
  public:
    static constexpr std::size_t at_once = 16;

    /// `settings` are the agent's own, for requests that may use its credentials.
    ProbeRunner(probes::Gates& gates, watch::SettingsPtr settings, watch::AgentInfo info)
        : gates_(gates), settings_(std::move(settings)), info_(std::move(info)) {}
    ProbeRunner(const ProbeRunner&) = delete;
    ProbeRunner& operator=(const ProbeRunner&) = delete;

    /// Uses other settings from the next probe on. May be called from any thread.
    void use_settings(watch::SettingsPtr settings);

    watch::SettingsPtr settings() const;

    /// Whether another probe may start now.
    bool has_room() const { return under_way_ < at_once; }

    /// Asks everything that a configuration with one target names, within `timeout`. nullptr if it
    /// could not even begin, or if the client has left. Must be called on the web server's thread,
    /// and only if `has_room`.
    boost::asio::awaitable<watch::SnapshotPtr> ask(config::Config config, milliseconds timeout,
                                                   std::function<bool()> has_left);

    /// The same on the agent's loop.
    net::Task<watch::SnapshotPtr> run(config::Config config, milliseconds timeout);

  private:
    probes::Gates& gates_;
    mutable std::mutex guard_;  ///< of the settings
    watch::SettingsPtr settings_;
    watch::AgentInfo info_;
    std::size_t under_way_ = 0;  ///< used only on the web server's thread
};

}  // namespace druidwatch::exporters
