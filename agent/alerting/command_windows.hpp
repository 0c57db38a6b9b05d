#pragma once

#include <expected>

#include "alerting/maintenance.hpp"

namespace druidwatch::alerting {

/// The maintenance windows that `druidwatch maintenance` has set at this agent: the open ones, and
/// those that have ended lately. It also has the newest accepted loss of each cluster. It does no
/// I/O. An error is a sentence for a person.
///
/// Each snapshot and each report to a peer has these windows, so their number and size are limited.
class CommandWindows {
  public:
    static constexpr milliseconds longest = 24h * 7;
    static constexpr std::size_t most_windows = 200;
    static constexpr std::size_t most_nodes = 5000;  ///< of all windows together
    /// A peer that was away for a day must still learn of an accepted loss.
    static constexpr milliseconds acceptance_kept = 48h;

    explicit CommandWindows(Instant now = {}) : clock_(now) {}

    /// Adds a window that begins now. An open window with the same title ends, so that a person can
    /// repeat the command to get more time.
    std::expected<void, std::string> begin(config::Maintenance window);

    /// Ends the open windows with this id or title, and returns them. An empty name means all.
    Windows end(std::string_view name, WallTime now, const std::string& by = {});
    /// Ends the window with this id, because its nodes are back.
    void end_by_return(std::string_view id, WallTime now);

    /// Replaces the earlier acceptance of the same cluster.
    void accept_loss(config::Maintenance acceptance);

    /// If the wall clock has stepped, moves the windows with it: each keeps the time that it has
    /// left. True if any has moved.
    bool follow_clock(Instant now);

    /// Forgets the windows that no alert needs any more. True if there were any.
    bool forget_old(WallTime now);

    const Windows& all() const { return all_; }

    /// What `restore` needs after a restart.
    std::vector<std::string> documents(WallTime now) const;
    /// Ignores the documents that are no windows. The commands of this run count as later ones.
    void restore(const std::vector<std::string>& documents, WallTime now);

  private:
    Windows all_;    ///< oldest first
    Instant clock_;  ///< a moment since the last step of the wall clock
};

}  // namespace druidwatch::alerting
