#pragma once

#include <filesystem>
#include <mutex>
#include <optional>
#include <vector>

#include "probes/login_backoff.hpp"

namespace druidwatch::cli {

/// Keeps failed logins from one run of a command to its next run. Monitoring systems run `check`
/// every minute, and an agent may be restarted again and again. Without this, MySQL and MariaDB
/// would block the host after 100 failed logins.
class LoginMemoryFile {
  public:
    /// `file`: where the failed logins are; nullopt if there is no place for them.
    explicit LoginMemoryFile(std::optional<std::filesystem::path> file) : file_(std::move(file)) {}

    /// Reads the file. If one of `sources` is newer, a login is worth a try at once: somebody may
    /// have corrected the configuration or the password.
    probes::LoginMemory::Logins read(const std::vector<std::filesystem::path>& sources) const;

    /// Writes the file, or removes it if no login fails. Does nothing if that is not possible. May
    /// be called from any thread.
    void save(const probes::LoginMemory& logins) const;

  private:
    std::optional<std::filesystem::path> file_;
    mutable std::mutex guard_;  ///< so that the newest state is written last
};

/// The file for this configuration, in the user's cache: $XDG_CACHE_HOME or ~/.cache. nullopt if
/// there is no configuration file or no cache.
std::optional<std::filesystem::path> path_of_login_memory(const std::filesystem::path& config_file);

}  // namespace druidwatch::cli
