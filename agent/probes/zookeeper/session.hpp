#pragma once

#include <array>
#include <string_view>

#include "probes/zookeeper/member.hpp"
#include "probes/zookeeper/session_handshake.hpp"

namespace druidwatch::probes::zookeeper {

/// If a member refuses our login, the agent leaves it alone for this time. Each try is an error in
/// the member's log, and a session that the member keeps until it expires.
inline constexpr milliseconds refused_pause{5min};

/// A session on a connection of its own. It sends and receives the bytes of a `SessionHandshake`.
class Session {
  public:
    /// Connects and asks for a session. Fails as a connection does. `closed` may also mean that the
    /// member has no quorum and so can't grant a session.
    static net::Task<Result<Session>> open(net::Loop& loop, const Member& member,
                                           milliseconds wanted_timeout, Monotonic deadline);

    const SessionGranted& granted() const { return granted_; }

    /// Logs in with the member's digest, if it has one. This writes two lines to the server's log.
    net::Task<Result<void>> authenticate(Monotonic deadline);

    /// Waits for the next event. After `timed_out` the session goes on. If the server refused a
    /// request, that is a failure: `authentication` if it demands another login.
    net::Task<Result<SessionEvent>> next(Monotonic deadline);

    net::Task<Result<void>> ping(Monotonic deadline);
    /// Asks when a node was created. The answer is an event.
    net::Task<Result<void>> look_at(std::string_view path, Monotonic deadline);
    /// Makes a quorum commit a transaction that changes nothing. This writes a line to the leader's
    /// log.
    net::Task<Result<void>> prove_quorum_by_write(Monotonic deadline);
    /// Asks the member to close the session, and waits for the answer.
    net::Task<Result<void>> close(Monotonic deadline);

  private:
    Session(net::Stream stream, const Member& member, milliseconds wanted_timeout)
        : stream_(std::move(stream)),
          target_(member.node()),
          digest_(member.digest),
          handshake_(wanted_timeout) {}

    static net::Task<Result<Session>> request_session(net::Loop& loop, const Member& member,
                                                      milliseconds wanted_timeout,
                                                      Monotonic deadline);
    template <class Answer>
    net::Task<Result<void>> ask(std::string request, Monotonic deadline);
    net::Task<Result<SessionEvent>> next_event(Monotonic deadline);

    net::Stream stream_;
    std::string target_;
    std::optional<net::Digest> digest_;
    SessionHandshake handshake_;
    SessionGranted granted_;
    std::array<char, 512> received_{};
    std::size_t begin_ = 0;  ///< where the bytes begin that were received but not read yet
    std::size_t end_ = 0;
};

}  // namespace druidwatch::probes::zookeeper
