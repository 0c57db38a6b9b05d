#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "net/loop/task.hpp"
#include "net/tls/tls_files.hpp"
#include "net/zookeeper/digest.hpp"

namespace druidwatch::net {

class Loop;
class ZooKeeperReconnector;

struct NodeData {
    std::string bytes;
    /// The session that holds the node; 0: the node is not ephemeral.
    std::int64_t ephemeral_owner = 0;

    bool operator==(const NodeData&) const = default;
};

struct ZooKeeperEvent {
    enum class Kind {
        connected,  ///< to a member; the watches of the session are active
        disconnected,
        expired,       ///< its watches are gone and a new session begins: read and watch again
        node_changed,  ///< the watch on `path` fired: read and watch again
    };
    Kind kind;
    std::string path;  ///< only for node_changed
};

/// How to log in to the members, and whether to use TLS.
struct ZooKeeperCredentials {
    std::optional<Digest> digest = {};
    std::optional<TlsFiles> tls = {};  ///< empty: plain TCP
};

/// One session with a ZooKeeper ensemble, to read and watch nodes. It reconnects by itself, with
/// pauses of 50 ms to 2 s. It opens a new session when the old one has expired: the server says so,
/// or the session was disconnected for longer than its timeout. A read in progress ends at its
/// deadline, also if this object is destroyed before.
class ZooKeeperSession {
  public:
    /// How long the session pauses after a member refused the login.
    static constexpr milliseconds refused_pause{5min};

    /// `members` are names or addresses. The server may choose another `session_timeout`.
    ZooKeeperSession(Loop& loop, std::vector<Endpoint> members, milliseconds session_timeout,
                     ZooKeeperCredentials credentials = {});
    ~ZooKeeperSession();
    ZooKeeperSession(const ZooKeeperSession&) = delete;
    ZooKeeperSession& operator=(const ZooKeeperSession&) = delete;

    /// Returns nothing if there is no such node. With `watch`, an event comes when the children
    /// change, or when the missing node is created. Fails with timed_out, closed or reset (the
    /// connection broke while asking), not_allowed, authentication, tls, too_large or protocol.
    Task<Result<std::optional<std::vector<std::string>>>> children(std::string path, bool watch,
                                                                   Monotonic deadline);
    /// The same for the data of a node.
    Task<Result<std::optional<NodeData>>> get(std::string path, bool watch, Monotonic deadline);

    /// There is one listener. It is called from the loop, never during another call of this class.
    void on_event(std::function<void(const ZooKeeperEvent&)> listener);

    /// Sets the members that the session must not use, and replaces the earlier list. If it is
    /// connected to one of them, it disconnects. If no other member is left, it stays disconnected.
    void avoid(std::vector<Endpoint> members);

    /// Why the session pauses: `authentication`, with the remedy in its text. Empty if it does not
    /// pause.
    std::optional<Failure> refusal() const;

    /// What was wrong with the last member that was tried, if waiting alone does not help: tls,
    /// protocol, too_large. Empty once a member has granted a session.
    std::optional<Failure> trouble() const;

    bool connected() const;
    std::optional<Endpoint> connected_member() const;

    /// 0 while there is no session.
    std::int64_t session_id() const;

  private:
    std::shared_ptr<ZooKeeperReconnector> reconnector_;
};

}  // namespace druidwatch::net
