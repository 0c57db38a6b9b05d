#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "base/time.hpp"
#include "os/output_queue.hpp"

namespace druidwatch::os {

/// Returns the sockets on which systemd listens for this process (its protocol LISTEN_FDS). There
/// are none if systemd did not start the process, or if its unit has no sockets. Call it once.
std::vector<int> sockets_of_systemd();

/// The addresses at which these sockets listen. A Unix socket has none.
std::vector<Endpoint> addresses_of(const std::vector<int>& sockets);

/// Tells systemd how this process is, for a unit with Type=notify. Does nothing if systemd did not
/// ask for it (NOTIFY_SOCKET is not set). Not thread-safe: use it on the loop's thread.
class ServiceManager {
  public:
    /// Reads NOTIFY_SOCKET, WATCHDOG_USEC and WATCHDOG_PID.
    ServiceManager();

    /// The agent serves. `status` is a line for `systemctl status`. This also ends a reload.
    void ready(const std::string& status) const;
    void reloading() const;
    void stopping() const;

    /// How long the loop may hang before systemd kills the process. Empty: systemd does not watch
    /// the loop.
    std::optional<milliseconds> max_wait() const { return max_wait_; }

    /// Tells systemd that the loop runs.
    void alive() const;

  private:
    void tell(std::string state) const;

    std::unique_ptr<OutputQueue> messages_;  ///< `sd_notify` blocks while systemd does not read
    std::optional<milliseconds> max_wait_;
};

}  // namespace druidwatch::os
