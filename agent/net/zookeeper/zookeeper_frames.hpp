#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace druidwatch::net {

/// Checks what ZooKeeper's C client and a member send each other on one connection. It does no I/O.
///
/// The client (3.8) trusts every length and count that it reads. It crashes if a watch event is
/// incomplete, or if an answer belongs to no request. So this class passes only two kinds of frames
/// from the member: watch events, and answers to requests that the client has sent. Each must be
/// complete and have no further bytes. A frame begins with its length in four bytes:
///
///     00 00 00 08  00 00 00 01  ff ff ff f5     request 1: close the session (operation -11)
class ZooKeeperFrames {
  public:
    /// A longer frame is a failure: too_large. ZooKeeper's own limit is 1 MiB, but some ensembles
    /// have raised it (jute.maxbuffer).
    static constexpr std::size_t frame_limit = 4 << 20;

    /// Both take the next bytes, append every frame that is complete now to `passed`, and keep the
    /// rest. A failure has a reason (protocol, too_large, or unavailable if the member denied the
    /// session) and a text. After a failure the connection is useless.
    Result<void> from_client(std::string_view bytes, std::string& passed);
    Result<void> from_member(std::string_view bytes, std::string& passed);

    /// Whether the member granted a session, and the client has not asked to end it.
    bool session_open() const { return open_; }

    /// A request to close the session. The gate sends it if the client has already gone.
    static std::string close_request();

  private:
    struct Request {
        std::int32_t xid;
        std::int32_t operation;
    };

    Result<void> note_request(std::string_view record);
    Result<void> read_connect_request(std::string_view record);
    Result<void> check_connect_response(std::string_view record);
    Result<void> check_reply(std::string_view record);
    /// Removes one of the `unordered_` requests. False if there is none with this xid.
    bool take_unordered(std::int32_t xid);

    std::string client_bytes_;
    std::string member_bytes_;
    std::deque<Request> unanswered_;  ///< requests without an answer; members keep their order
    /// Pings, logins and renewed watches without an answer. Members may answer these earlier.
    std::vector<std::int32_t> unordered_;
    bool connect_requested_ = false;
    bool resumes_ = false;   ///< the client asked for the session that it had before
    bool answered_ = false;  ///< the member has answered the connect request
    bool open_ = false;
};

}  // namespace druidwatch::net
