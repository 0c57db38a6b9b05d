#pragma once

#include <optional>

#include "base/endpoint.hpp"
#include "net/backoff.hpp"
#include "net/loop/loop.hpp"
#include "probes/http_exchange.hpp"

namespace druidwatch::probes::zookeeper {

/// Finds out where a member's AdminServer listens. If the configuration does not name it, looks at
/// port 8080 of the member's host. By default, ZooKeeper starts the AdminServer there, and
/// ZooKeeper's whitelist allows no four-letter word but `srvr`. Another program may listen there,
/// or the AdminServer of another ZooKeeper on that host. So an answer counts only if it names the
/// member's client port.
class AdminLocation {
  public:
    struct Places {
        std::optional<HttpTarget> named;  ///< from the configuration
        std::optional<HttpTarget> usual;  ///< port 8080; empty if we must not look there
    };

    /// The pauses between two looks, if nothing is found. They get longer each time.
    static constexpr milliseconds first_pause{10s};
    static constexpr milliseconds longest_pause{1h};

    AdminLocation(net::Loop& loop, Places places, Endpoint member, milliseconds timeout);

    /// Returns the AdminServer to ask, or null if none is known. The pointer is valid as long as
    /// this object.
    const HttpTarget* known() const;

    bool may_look() const;

    /// Looks for the AdminServer. Returns true if it was found.
    net::Task<bool> look();

    /// Forgets whether it was found. The member may have ended, or started again with other
    /// settings, and another ZooKeeper may have its port now.
    void forget();

  private:
    net::Task<bool> names_port_in_list() const;

    net::Loop& loop_;
    Places places_;
    Endpoint member_;
    milliseconds timeout_;
    bool found_ = false;  ///< at port 8080
    Monotonic next_look_{};
    net::Backoff pauses_{first_pause, longest_pause};
};

}  // namespace druidwatch::probes::zookeeper
