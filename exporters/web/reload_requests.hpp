#pragma once

#include <functional>
#include <string>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "exporters/web/http/awaited.hpp"

namespace druidwatch::exporters {

/// Asks the agent to read its configuration again, for a POST to /-/reload.
class ReloadRequests {
  public:
    /// Why the configuration was not taken; empty: it is in use.
    using Errors = std::vector<std::string>;
    using WhenDone = std::function<void(Errors)>;
    /// Is called on the web server's thread and must not block. It calls `WhenDone` once, from any
    /// thread.
    using Reload = std::function<void(WhenDone)>;

    explicit ReloadRequests(Reload reload) : reload_(std::move(reload)) {}

    /// Must be called on the web server's thread.
    boost::asio::awaitable<Errors> ask() const { return awaited<Errors>(reload_); }

  private:
    Reload reload_;
};

}  // namespace druidwatch::exporters
