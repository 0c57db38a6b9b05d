#pragma once

#include <expected>

#include "alerting/maintenance.hpp"

namespace druidwatch::alerting {

/// The maintenance windows that `druidwatch maintenance` has set at this agent: the open ones, and
/// those that have ended lately. It does no I/O. An error is a sentence for a person.
///
/// Each snapshot and each report to a peer has these windows, so their number and size are limited.
class CommandWindows {
  public:
    static constexpr milliseconds longest = 24h * 7;
    static constexpr std::size_t most_windows = 200;
    static constexpr std::size_t most_nodes = 5000;  ///< of all windows together

    /// Adds a window that begins now. An open window with the same title ends, so that a person can
    /// repeat the command to get more time.
    std::expected<void, std::string> begin(config::Maintenance window);

    /// Ends the open windows with this id or title, and returns them.
    Windows end(std::string_view name, WallTime now);

    /// Forgets the windows that no alert needs any more. True if there were any.
    bool forget_old(WallTime now);

    const Windows& all() const { return all_; }

    /// What `restore` needs after a restart.
    std::vector<std::string> documents() const;
    /// Ignores the documents that are no windows.
    void restore(const std::vector<std::string>& documents);

  private:
    Windows all_;  ///< oldest first
};

}  // namespace druidwatch::alerting
