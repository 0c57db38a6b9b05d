#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "net/backoff.hpp"
#include "net/loop/loop.hpp"
#include "net/zookeeper/zookeeper_handle.hpp"
#include "net/zookeeper/zookeeper_session.hpp"

namespace druidwatch::net {

/// The members of an ensemble, and which of them a session may use.
class ZooKeeperHosts {
  public:
    explicit ZooKeeperHosts(std::vector<Endpoint> members) : members_(std::move(members)) {}

    void avoid(std::vector<Endpoint> members) { avoided_ = std::move(members); }

    /// Returns the members for a new handle: all but those to avoid.
    std::vector<Endpoint> choose();

    /// Whether the handle is on a member to avoid. If it is not connected, whether it could connect
    /// to one.
    bool may_use_avoided_member(const std::optional<Endpoint>& connected) const;

    /// All members, separated by commas.
    std::string listed() const;

  private:
    bool avoided(const Endpoint& member) const;

    std::vector<Endpoint> members_;
    std::vector<Endpoint> avoided_;
    std::vector<Endpoint> chosen_;
};

/// Keeps a ZooKeeper session alive. It connects, opens a new session when the old one has expired,
/// and pauses when the server refused the login. `ZooKeeperSession` makes the requests. A request
/// holds on to this object until it is answered.
class ZooKeeperReconnector {
  public:
    ZooKeeperReconnector(Loop& loop, std::vector<Endpoint> members, milliseconds session_timeout,
                         ZooKeeperCredentials credentials)
        : loop_(loop),
          hosts_(std::move(members)),
          session_timeout_(session_timeout),
          credentials_(std::move(credentials)) {}

    static void begin(const std::shared_ptr<ZooKeeperReconnector>& self) {
        self->task_ = self->loop_.start(run(self));
    }
    void end();

    /// Waits until the session is connected or refused, or the deadline passes. Check `connected()`
    /// afterwards.
    Task<void> until_connected(Monotonic deadline);

    /// Call it only while the session is connected.
    std::shared_ptr<ZooKeeperReply> request(ZooKeeperHandle::Operation operation,
                                            const std::string& path, bool watch) {
        return handle_->request(operation, path, watch);
    }

    /// Makes a failure of the code of a reply. If the server refused the login, this also ends the
    /// session.
    Failure failed(int code, const std::string& path);
    Failure failure(Reason reason, const std::string& attempted, std::string answer) const;

    void avoid(std::vector<Endpoint> members);
    void listen(std::function<void(const ZooKeeperEvent&)> listener) {
        listener_ = std::move(listener);
    }

    bool connected() const { return connected_; }
    std::optional<Endpoint> connected_member() const;
    const std::optional<Failure>& refusal() const { return refusal_; }
    std::optional<Failure> trouble() const;
    std::int64_t session_id() const { return handle_ && had_session_ ? handle_->session_id() : 0; }
    Loop& loop() const { return loop_; }

  private:
    static Task<void> run(std::shared_ptr<ZooKeeperReconnector> self);

    bool open();
    void deliver();
    void take_state(int state);
    void tell(ZooKeeperEvent::Kind kind, std::string path = {});
    bool is_expired() const;
    bool is_on_avoided_member() const;
    void drop();
    void refused(int code, const std::string& attempted);
    const Digest* digest() const { return credentials_.digest ? &*credentials_.digest : nullptr; }

    Loop& loop_;
    ZooKeeperHosts hosts_;
    milliseconds session_timeout_;
    ZooKeeperCredentials credentials_;
    std::function<void(const ZooKeeperEvent&)> listener_;
    std::unique_ptr<ZooKeeperHandle> handle_;
    std::vector<Waiter*> awaiting_session_;
    TaskHandle task_;
    Monotonic last_connected_;  // the last time; before the first, when the handle was made
    Backoff backoff_{first_pause, longest_pause};
    std::optional<Failure> refusal_;
    std::optional<Failure> last_error_;  // of an earlier handle
    bool connected_ = false;
    bool had_session_ = false;
    bool expired_ = false;
    bool ended_ = false;

    static constexpr milliseconds first_pause{50};
    static constexpr milliseconds longest_pause{2000};
};

}  // namespace druidwatch::net
