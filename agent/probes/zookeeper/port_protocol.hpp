#pragma once

#include <memory>
#include <optional>

#include "base/endpoint.hpp"
#include "base/result.hpp"
#include "net/backoff.hpp"
#include "net/loop/loop.hpp"

namespace druidwatch::probes::zookeeper {

/// Finds out whether a member's client port speaks TLS when we do not, or the other way round. Such
/// a mistake in the configuration looks like a fault of the member. A TLS port does not answer a
/// plain four-letter word, and closes the connection after a plain session request. A plain port
/// closes the connection after a TLS hello.
///
/// After such a failure this class tries the other way, on a connection of its own, unless the port
/// understood us in the last five minutes. A port that answers both ways is used as configured. A
/// member that has just started on a busy machine may need seconds for its first TLS hello. So the
/// second try comes soon, and the pauses get longer after that.
class PortProtocol : public std::enable_shared_from_this<PortProtocol> {
  public:
    static constexpr milliseconds first_pause{5s};
    static constexpr milliseconds longest_pause{1min};
    static constexpr milliseconds trusted_for{5min};

    PortProtocol(net::Loop& loop, Endpoint endpoint, bool tls)
        : loop_(loop), endpoint_(std::move(endpoint)), tls_(tls) {}

    /// Returns why it is useless to ask this port in our way. Empty if we do not know that it is.
    /// May also start a new check in the background, because the port may have changed.
    std::optional<Failure> wrong_protocol();

    void understood();

    /// Call it after a failure. If a misunderstanding may be the cause, starts a try in the
    /// background.
    void suspect(const Failure& failure);

  private:
    static net::Task<void> look(std::shared_ptr<PortProtocol> self);
    net::Task<bool> answers(bool over_tls);
    bool may_look() const;
    void begin_to_look();

    net::Loop& loop_;
    Endpoint endpoint_;
    bool tls_;  ///< whether we speak TLS
    bool misunderstood_ = false;
    Monotonic next_look_{};
    net::Backoff pauses_{first_pause, longest_pause};
    std::optional<Monotonic> understood_;
};

}  // namespace druidwatch::probes::zookeeper
