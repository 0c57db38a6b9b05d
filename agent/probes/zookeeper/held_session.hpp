#pragma once

#include <functional>

#include "probes/zookeeper/session.hpp"

namespace druidwatch::probes::zookeeper {

/// Keeps a session with one member open, and pings it. If the member dies or loses its quorum, the
/// connection ends at once. If the member freezes, its next pong is late.
class HeldSession {
  public:
    static constexpr milliseconds wanted_timeout{9s};
    /// More often than a session needs, so that a frozen member is suspected at once. If a third of
    /// the session's timeout is shorter, that is the interval.
    static constexpr milliseconds ping_interval{1s};
    static constexpr milliseconds overdue_after{250};

    struct Listener {
        /// A session that was open has ended. Not called if the member only demands another login.
        std::function<void(const Failure&)> on_lost;
        /// An answer did not come within `overdue_after`. Called once for each request.
        std::function<void()> on_overdue;
        /// The member's last zxid, at every ping. Of the four-letter words only `srvr` tells it.
        std::function<void(std::uint64_t, Instant asked, Instant reported)> on_zxid;
        /// When the node at the base path was created. Told once for each session.
        std::function<void(cluster::Observation<cluster::NodeCreation>)> on_base_node;
    };

    /// `base_path` is empty if no node shall be looked at.
    HeldSession(net::Loop& loop, Member member, std::string base_path, milliseconds timeout,
                Listener listener);

    /// Runs until it is cancelled. Without a session it tries again, with pauses of 1 s to 30 s.
    net::Task<void> keep();

    /// Call it when somebody saw the member serve. Tries again at once, but not sooner than 1 s
    /// after the last time.
    void try_now();

  private:
    net::Task<std::optional<Failure>> open_and_hold();
    net::Task<Failure> hold(Session session);
    net::Task<Result<void>> look_at_base_node(Session& session, Monotonic deadline);
    net::Task<Result<SessionEvent>> answer_in(Session& session, Monotonic deadline);
    Failure unasked() const;

    net::Loop& loop_;
    Member member_;
    std::string base_path_;
    milliseconds timeout_;
    Listener listener_;
    net::Wakeup wakeup_;
};

}  // namespace druidwatch::probes::zookeeper
