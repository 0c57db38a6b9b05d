#pragma once

#include <memory>

#include "config/config.hpp"
#include "probes/login_backoff.hpp"
#include "watch/reload/secrets.hpp"

namespace druidwatch::watch {

/// What an agent runs for.
enum class Purpose {
    watch,
    command,  ///< `audit` and `ok-to-stop`
    check,    ///< a command, too, but it counts the segments only once
    probe,    ///< `/probe`: one target, and only what it answers from memory
};

/// The configuration and the secrets by which the agent works. It never changes. A reload makes a
/// new one, and whoever still works by the old one keeps it alive.
struct Settings {
    config::Config config;
    Secrets secrets;
    Purpose purpose = Purpose::watch;
    /// The agent, `/probe` and later runs share it.
    std::shared_ptr<probes::LoginMemory> logins = std::make_shared<probes::LoginMemory>();

    /// A caller waits for the answers, so everything is asked at once.
    bool is_awaited() const { return purpose != Purpose::watch; }
};

using SettingsPtr = std::shared_ptr<const Settings>;

}  // namespace druidwatch::watch
