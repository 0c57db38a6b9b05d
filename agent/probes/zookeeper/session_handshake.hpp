#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "base/result.hpp"
#include "base/time.hpp"
#include "cluster/zookeeper/zookeeper_answers.hpp"
#include "net/zookeeper/digest.hpp"

namespace druidwatch::probes::zookeeper {

/// The member granted a session. A quorum has committed a write for it, unless the session is
/// read-only or the member keeps local sessions.
struct SessionGranted {
    std::int64_t id = 0;
    milliseconds timeout{0};  ///< as agreed; the server may have changed what we asked for
    bool read_only = false;
};

/// The answer to a ping. `zxid` is the member's last one. A ping writes no line to its log.
struct Pong {
    std::uint64_t zxid = 0;
};

/// The answer to the request to close.
struct SessionClosed {};

/// The answer to a write that changes nothing: a quorum has committed it.
struct Committed {};

/// The answer to a login.
struct Authenticated {};

/// An error as the answer to one of our requests. `code` is ZooKeeper's own, never 0.
struct RequestRefused {
    std::int32_t code = 0;
};

/// A frame that we did not expect. It was skipped.
struct FrameSkipped {};

/// `NodeCreation` is the answer to `exists`.
using SessionEvent = std::variant<SessionGranted, Authenticated, Pong, Committed, SessionClosed,
                                  cluster::NodeCreation, RequestRefused, FrameSkipped>;

/// ZooKeeper's client protocol, as far as a session needs it: open, log in, ping, close, and a look
/// at one node. This class does no I/O: the owner of the connection sends what the `*_request`
/// functions return, and gives what it receives to `receive`.
class SessionHandshake {
  public:
    /// A longer frame is a failure: too_large.
    static constexpr std::uint32_t frame_limit = 1 << 20;

    explicit SessionHandshake(milliseconds wanted_timeout) : wanted_timeout_(wanted_timeout) {}

    /// 49 bytes. Asks for a new session. A read-only member may grant it, too, and says so in its
    /// answer.
    std::string open_request() const;
    /// Logs in with the scheme `digest`. The server never says that the password is wrong.
    static std::string auth_request(const net::Digest& digest);
    /// 12 bytes each.
    static std::string ping_request();
    static std::string close_request();
    /// A write that can't succeed: the node does not exist, and no node has this version. ZooKeeper
    /// refuses the write with a transaction, and a quorum must commit that like any other
    /// (PrepRequestProcessor.java).
    static std::string commit_request();
    /// Asks whether a node exists. The member answers this alone, without a quorum.
    static std::string exists_request(std::string_view path);

    /// Takes bytes off the front of `bytes`, up to the end of the next frame. Returns nothing if
    /// the frame is not complete yet. Fails if the other side does not speak the protocol, or
    /// denies the session. After a failure the connection is useless.
    Result<std::optional<SessionEvent>> receive(std::string_view& bytes);

  private:
    Result<SessionEvent> interpret() const;

    milliseconds wanted_timeout_;
    std::optional<milliseconds> granted_timeout_;
    std::string frame_;          ///< the length and the first bytes of the current frame
    std::uint32_t skipped_ = 0;  ///< bytes of the frame that were not kept
};

}  // namespace druidwatch::probes::zookeeper
