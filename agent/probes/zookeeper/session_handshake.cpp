#include "probes/zookeeper/session_handshake.hpp"

#include <limits>

#include "net/zookeeper/jute.hpp"

namespace druidwatch::probes::zookeeper {

using net::jute::get;
using net::jute::put;
using net::jute::put_buffer;

namespace {

constexpr std::size_t prefix = 4;      // the length in front of every frame
constexpr std::size_t head_kept = 64;  // all that we read of a frame is within these bytes
constexpr std::size_t password_bytes = 16;
constexpr std::size_t grant_without_read_only = 36;  // in 3.4 and before; later one byte more
constexpr std::size_t reply_header = 16;
constexpr std::size_t creation_in_stat = 24;  // czxid, mzxid and ctime, 8 bytes each

// The ids of our requests, and operations of ZooDefs.java. ZooKeeper reserves the ids -2 and -4.
constexpr std::int32_t ping_xid = -2;
constexpr std::int32_t auth_xid = -4;
constexpr std::int32_t close_xid = 1;
constexpr std::int32_t commit_xid = 2;
constexpr std::int32_t exists_xid = 3;
constexpr std::int32_t exists_operation = 3;
constexpr std::int32_t set_data_operation = 5;
constexpr std::int32_t ping_operation = 11;
constexpr std::int32_t close_operation = -11;
constexpr std::int32_t auth_operation = 100;

constexpr std::string_view never_there = "/druidwatch";

/// Whether the code is about the node: there is none, we have no permission, or it has another
/// version.
bool is_denied(std::int32_t code) { return code <= -101 && code >= -103; }

std::string framed(std::string_view payload) {
    std::string frame;
    put(frame, static_cast<std::int32_t>(payload.size()));
    return frame.append(payload);
}

std::string request(std::int32_t xid, std::int32_t operation, std::string_view body = {}) {
    std::string payload;
    put(payload, xid);
    put(payload, operation);
    return framed(payload.append(body));
}

Failure failed(Reason reason, std::string answer) { return {reason, {}, {}, std::move(answer)}; }

}  // namespace

std::string SessionHandshake::open_request() const {
    std::string payload;
    put(payload, std::int32_t{0});  // protocol version
    put(payload, std::int64_t{0});  // last zxid seen
    put(payload, static_cast<std::int32_t>(wanted_timeout_.count()));
    put(payload, std::int64_t{0});  // session id: a new one
    put(payload, static_cast<std::int32_t>(password_bytes));
    payload.append(password_bytes, '\0');
    payload += '\1';  // may be read-only
    return framed(payload);
}

std::string SessionHandshake::auth_request(const net::Digest& digest) {
    std::string packet;
    put(packet, std::int32_t{0});  // no server reads this type
    put_buffer(packet, "digest");
    put_buffer(packet, digest.user + ":" + digest.password);
    return request(auth_xid, auth_operation, packet);
}

std::string SessionHandshake::ping_request() { return request(ping_xid, ping_operation); }

std::string SessionHandshake::close_request() { return request(close_xid, close_operation); }

std::string SessionHandshake::commit_request() {
    std::string write;
    put_buffer(write, never_there);
    put_buffer(write, "");
    put(write, std::numeric_limits<std::int32_t>::max());  // the version that the node must have
    return request(commit_xid, set_data_operation, write);
}

std::string SessionHandshake::exists_request(std::string_view path) {
    std::string body;
    put_buffer(body, path);
    body += '\0';  // without a watch
    return request(exists_xid, exists_operation, body);
}

Result<std::optional<SessionEvent>> SessionHandshake::receive(std::string_view& bytes) {
    const auto take_until = [&](std::size_t size) {
        const auto count = std::min(bytes.size(), size - std::min(size, frame_.size()));
        frame_.append(bytes.substr(0, count));
        bytes.remove_prefix(count);
        return frame_.size() >= size;
    };
    if (!take_until(prefix)) return std::nullopt;
    const auto length = get<std::uint32_t>(frame_, 0);
    if (length > frame_limit) {
        // If the other side speaks HTTP or TLS, its first bytes are read as a length that is far
        // too large.
        return std::unexpected(failed(Reason::too_large, "a frame beyond the limit"));
    }
    if (!take_until(prefix + std::min<std::size_t>(length, head_kept))) return std::nullopt;
    const auto count =
        std::min<std::size_t>(bytes.size(), length + prefix - frame_.size() - skipped_);
    bytes.remove_prefix(count);
    skipped_ += static_cast<std::uint32_t>(count);
    if (frame_.size() + skipped_ < prefix + length) return std::nullopt;

    auto event = interpret();
    frame_.clear();
    skipped_ = 0;
    if (!event) return std::unexpected(std::move(event).error());
    if (const auto* granted = std::get_if<SessionGranted>(&*event))
        granted_timeout_ = granted->timeout;
    return std::move(*event);
}

Result<SessionEvent> SessionHandshake::interpret() const {
    const auto frame = std::string_view(frame_).substr(prefix);
    if (granted_timeout_) {
        if (frame.size() < reply_header) return FrameSkipped{};
        const auto xid = get<std::int32_t>(frame, 0);
        if (xid != ping_xid && xid != close_xid && xid != auth_xid && xid != commit_xid &&
            xid != exists_xid) {
            return FrameSkipped{};
        }
        const auto code = get<std::int32_t>(frame, 12);
        if (xid == commit_xid && is_denied(code)) return Committed{};
        if (xid == exists_xid && is_denied(code)) return cluster::NodeCreation{};
        if (code != 0) return RequestRefused{code};
        if (xid == ping_xid) return Pong{get<std::uint64_t>(frame, 4)};
        if (xid == close_xid) return SessionClosed{};
        if (xid == exists_xid) {
            if (frame.size() < reply_header + creation_in_stat) return FrameSkipped{};
            return cluster::NodeCreation{.czxid = get<std::int64_t>(frame, reply_header),
                                         .ctime = get<std::int64_t>(frame, reply_header + 16)};
        }
        return Authenticated{};
    }
    if (frame.size() < grant_without_read_only ||
        get<std::int32_t>(frame, 16) != static_cast<std::int32_t>(password_bytes)) {
        return std::unexpected(failed(Reason::protocol, "not the answer to a connect request"));
    }
    const SessionGranted granted{
        .id = get<std::int64_t>(frame, 8),
        .timeout = milliseconds{get<std::int32_t>(frame, 4)},
        .read_only = frame.size() > grant_without_read_only && frame[grant_without_read_only] != 0,
    };
    // ClickHouse Keeper without a leader denies a session with the protocol version 42 and the id
    // -1.
    const bool is_known_version = get<std::int32_t>(frame, 0) == 0;
    if (!is_known_version || granted.id == 0 || granted.timeout <= 0ms) {
        return std::unexpected(failed(Reason::unavailable, "the session was denied"));
    }
    return granted;
}

}  // namespace druidwatch::probes::zookeeper
