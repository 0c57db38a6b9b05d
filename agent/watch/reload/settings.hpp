#pragma once

#include <memory>

#include "config/config.hpp"
#include "probes/login_backoff.hpp"
#include "watch/reload/secrets.hpp"

namespace druidwatch::watch {

/// The configuration and the secrets by which the agent works. It never changes. A reload makes a
/// new one, and whoever still works by the old one keeps it alive.
struct Settings {
    config::Config config;
    Secrets secrets;
    bool one_round = false;  ///< a caller waits for the answers, so everything is asked at once
    /// The agent, `/probe` and later runs share it. Empty: each probe remembers its own.
    std::shared_ptr<probes::LoginMemory> logins{};
};

using SettingsPtr = std::shared_ptr<const Settings>;

}  // namespace druidwatch::watch
