#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/posix/stream_descriptor.hpp>
#include <zookeeper/zookeeper.h>

#include "net/loop/waiter.hpp"
#include "net/zookeeper/zookeeper_gate.hpp"
#include "net/zookeeper/zookeeper_session.hpp"

namespace druidwatch::net {

/// The answer to one request. A callback of the client fills it, perhaps when nobody waits for it
/// any more.
struct ZooKeeperReply {
    Waiter waiter;
    bool arrived = false;
    int code = ZOK;
    std::vector<std::string> names;
    NodeData node;

    void arrive(int its_code) {
        arrived = true;
        code = its_code;
        waiter.wake();
    }
};

/// One handle of ZooKeeper's C client, with a gate of its own. It has one session at most. The
/// client does all its work inside `turn`.
class ZooKeeperHandle {
  public:
    enum class Operation { children, data, exists };

    /// What the client reported in the last turn: the state of the session, or the path of a watch
    /// that fired.
    struct ClientNotice {
        int state;
        std::string path;
    };

    ZooKeeperHandle(Loop& loop, const std::vector<Endpoint>& members, milliseconds session_timeout,
                    const ZooKeeperCredentials& credentials);

    /// Ends the session, and closes the client on a helper thread, because that may block. Requests
    /// in progress fail with ZCLOSING.
    ~ZooKeeperHandle();
    ZooKeeperHandle(const ZooKeeperHandle&) = delete;
    ZooKeeperHandle& operator=(const ZooKeeperHandle&) = delete;

    /// False if there was no file descriptor left. Such a handle will never work.
    bool usable() const { return handle_ != nullptr; }

    /// Waits until the client has something to do, or `request` or `interrupt` is called. Then the
    /// client does its work. Any result but ZOK means that the client is not connected, and that
    /// the caller should pause before the next turn.
    Task<int> turn();

    std::vector<ClientNotice> take_notices() { return std::exchange(notices_, {}); }

    std::shared_ptr<ZooKeeperReply> request(Operation operation, const std::string& path,
                                            bool watch);

    /// Ends the wait in `turn`.
    void interrupt();

    std::optional<Endpoint> connected_member() const;

    /// Why the last connection to a member failed. The gate knows it.
    const std::optional<Failure>& trouble() const { return gate_.trouble(); }

    std::int64_t session_id() const;
    milliseconds agreed_timeout() const;

  private:
    struct Turn;

    static void session_changed(zhandle_t* handle, int type, int state, const char*, void*);
    static void watch_fired(zhandle_t* handle, int type, int, const char* path, void*);

    void open_gate(int fd);

    Loop& loop_;
    ZooKeeperGate gate_;
    zhandle_t* handle_;
    boost::asio::posix::stream_descriptor socket_;  // belongs to the client: released in each turn
    std::weak_ptr<Turn> turn_;
    std::vector<ClientNotice> notices_;
    std::vector<std::weak_ptr<ZooKeeperReply>> replies_;
};

}  // namespace druidwatch::net
