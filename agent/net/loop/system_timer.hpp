#pragma once

#include <functional>
#include <memory>

#include <boost/asio/io_context.hpp>

#include "base/time.hpp"

namespace druidwatch::net {

/// Waits by the clock of the system. Only this class lets the loop wait for a time, so the
/// simulation replaces it to run the agent on another clock.
class SystemTimer {
  public:
    explicit SystemTimer(boost::asio::io_context& context);
    ~SystemTimer();

    /// Calls `on_due` from the loop after `pause`. Replaces what was set before.
    void set(Monotonic::duration pause, std::function<void()> on_due);

  private:
    struct Impl;

    std::unique_ptr<Impl> impl_;
};

}  // namespace druidwatch::net
