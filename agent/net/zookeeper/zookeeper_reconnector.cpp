#include "net/zookeeper/zookeeper_reconnector.hpp"

#include <algorithm>
#include <utility>

#include "net/zookeeper/zookeeper_code.hpp"

namespace druidwatch::net {
using Kind = ZooKeeperEvent::Kind;

std::vector<Endpoint> ZooKeeperHosts::choose() {
    chosen_ = members_;
    std::erase_if(chosen_, [this](const auto& member) { return avoided(member); });
    return chosen_;
}

bool ZooKeeperHosts::may_use_avoided_member(const std::optional<Endpoint>& connected) const {
    if (connected) return avoided(*connected);
    return std::ranges::any_of(chosen_, [this](const auto& member) { return avoided(member); });
}

std::string ZooKeeperHosts::listed() const {
    std::string list;
    for (const auto& member : members_) list += (list.empty() ? "" : ",") + to_string(member);
    return list;
}

bool ZooKeeperHosts::avoided(const Endpoint& member) const {
    return std::ranges::find(avoided_, member) != avoided_.end();
}

Task<void> ZooKeeperReconnector::run(std::shared_ptr<ZooKeeperReconnector> self) {
    auto& wheel = self->loop_.wheel();
    while (!self->ended_) {
        if (self->refusal_) {
            co_await wheel.sleep_until(self->loop_.in(ZooKeeperSession::refused_pause));
            self->refusal_.reset();
        }
        if (!self->handle_ && !self->open()) {
            co_await wheel.sleep_until(self->loop_.in(self->backoff_.next_pause()));
            continue;
        }
        const int code = co_await self->handle_->turn();
        self->deliver();
        if (self->ended_) co_return;
        if (self->refusal_ || self->is_expired() || self->is_on_avoided_member()) self->drop();
        if (self->connected_) {
            self->last_connected_ = self->loop_.now().mono;
        } else if (code != ZOK) {
            co_await wheel.sleep_until(self->loop_.in(self->backoff_.next_pause()));
        }
    }
}

// Opens a new handle. Returns false if every member is to be avoided, or if no file descriptor is
// left.
bool ZooKeeperReconnector::open() {
    const auto members = hosts_.choose();
    if (members.empty()) return false;
    auto handle = std::make_unique<ZooKeeperHandle>(loop_, members, session_timeout_, credentials_);
    if (!handle->usable()) return false;
    handle_ = std::move(handle);
    last_connected_ = loop_.now().mono;
    had_session_ = false;
    expired_ = false;
    return true;
}

void ZooKeeperReconnector::deliver() {
    for (auto& notice : handle_->take_notices()) {
        if (ended_) return;
        if (notice.path.empty()) {
            take_state(notice.state);
        } else {
            tell(Kind::node_changed, std::move(notice.path));
        }
    }
}

void ZooKeeperReconnector::take_state(int state) {
    if (state == ZOO_EXPIRED_SESSION_STATE) expired_ = true;
    if (state == ZOO_AUTH_FAILED_STATE) refused(zookeeper_code::auth_failed, "session");
    const bool now_connected = state == ZOO_CONNECTED_STATE;
    if (now_connected == std::exchange(connected_, now_connected)) return;
    if (!now_connected) {
        backoff_.disconnected(loop_.now().mono);
        return tell(Kind::disconnected);
    }
    had_session_ = true;
    last_error_.reset();
    backoff_.connected(loop_.now().mono);
    for (auto* waiter : awaiting_session_) waiter->wake();
    tell(Kind::connected);
}

void ZooKeeperReconnector::tell(Kind kind, std::string path) {
    if (const auto callback = listener_) callback({kind, std::move(path)});
}

// Whether the session has expired. The server says so only after it is reached again, so we also
// evaluate by our own clock.
bool ZooKeeperReconnector::is_expired() const {
    if (expired_) return true;
    const auto silent = loop_.now().mono - last_connected_;
    return had_session_ && !connected_ && silent > handle_->agreed_timeout();
}

void ZooKeeperReconnector::drop() {
    last_error_ = trouble();
    handle_.reset();
    if (std::exchange(connected_, false)) tell(Kind::disconnected);
    if (std::exchange(had_session_, false)) tell(Kind::expired);
}

bool ZooKeeperReconnector::is_on_avoided_member() const {
    return handle_ && hosts_.may_use_avoided_member(connected_member());
}

void ZooKeeperReconnector::avoid(std::vector<Endpoint> members) {
    hosts_.avoid(std::move(members));
    if (handle_ && is_on_avoided_member()) handle_->interrupt();
}

// Pauses the session: every further attempt would give the same error again, also in the server's
// log.
void ZooKeeperReconnector::refused(int code, const std::string& attempted) {
    refusal_ = failure(Reason::authentication, attempted, describe_zookeeper(code, digest(), {}));
    for (auto* waiter : awaiting_session_) waiter->wake();
    if (handle_) handle_->interrupt();
}

void ZooKeeperReconnector::end() {
    ended_ = true;
    listener_ = nullptr;
    task_.cancel();
}

Failure ZooKeeperReconnector::failure(Reason reason, const std::string& attempted,
                                      std::string answer) const {
    const auto member = connected_member();
    return {reason, attempted, member ? to_string(*member) : hosts_.listed(), std::move(answer)};
}

std::optional<Endpoint> ZooKeeperReconnector::connected_member() const {
    return handle_ && connected_ ? handle_->connected_member() : std::nullopt;
}

std::optional<Failure> ZooKeeperReconnector::trouble() const {
    auto trouble = handle_ ? handle_->trouble() : std::nullopt;
    if (!trouble) return last_error_;
    const bool lasting = trouble->reason == Reason::local || trouble->reason == Reason::tls ||
                         trouble->reason == Reason::expired ||
                         trouble->reason == Reason::protocol ||
                         trouble->reason == Reason::too_large;
    return lasting ? std::move(trouble) : std::nullopt;
}

Task<void> ZooKeeperReconnector::until_connected(Monotonic deadline) {
    if (connected_ || refusal_) co_return;
    Waiter session;
    awaiting_session_.push_back(&session);
    struct Leave {
        ZooKeeperReconnector& reconnector;
        Waiter& waiter;
        ~Leave() { std::erase(reconnector.awaiting_session_, &waiter); }
    } const leave{*this, session};
    const Timer timer(loop_.wheel(), deadline, [&session] { session.wake(); });
    co_await session.wait();
}

Failure ZooKeeperReconnector::failed(int code, const std::string& path) {
    const auto attempted = "read " + path;
    const auto reason = reason_of_zookeeper(code);
    if (reason == Reason::authentication) {
        refused(code, attempted);
        return *refusal_;
    }
    // The client knows only that the connection is gone. The gate knows why.
    auto trouble = reason == Reason::closed && handle_ ? handle_->trouble() : std::nullopt;
    if (trouble) {
        trouble->attempted = attempted;
        return std::move(*trouble);
    }
    return failure(reason, attempted, describe_zookeeper(code, digest(), path));
}

}  // namespace druidwatch::net
