#include "net/zookeeper/zookeeper_session.hpp"

#include <utility>

#include "net/reason_of.hpp"
#include "net/zookeeper/zookeeper_reconnector.hpp"

namespace druidwatch::net {
namespace {

using Operation = ZooKeeperHandle::Operation;
using ReconnectorPtr = std::shared_ptr<ZooKeeperReconnector>;
using Answer = Result<std::shared_ptr<ZooKeeperReply>>;

Task<Answer> ask(ReconnectorPtr reconnector, Operation operation, std::string path, bool watch,
                 Monotonic deadline) {
    auto& loop = reconnector->loop();
    const auto begun = loop.now().mono;
    const auto attempted = "read " + path;
    // The session may be lost again before this coroutine runs.
    while (!reconnector->connected() && !reconnector->refusal() && loop.now().mono < deadline) {
        co_await reconnector->until_connected(deadline);
    }
    if (reconnector->refusal()) co_return std::unexpected(*reconnector->refusal());
    if (!reconnector->connected()) {
        co_return std::unexpected(reconnector->failure(
            Reason::timed_out, attempted, "no session after " + human(loop.now().mono - begun)));
    }
    auto reply = reconnector->request(operation, path, watch);
    const Timer timer(loop.wheel(), deadline, [reply] { reply->waiter.wake(); });
    co_await reply->waiter.wait();
    if (!reply->arrived) {
        co_return std::unexpected(
            reconnector->failure(Reason::timed_out, attempted, timeout_text(deadline - begun)));
    }
    if (reply->code == ZOK || reply->code == ZNONODE) co_return std::move(reply);
    co_return std::unexpected(reconnector->failed(reply->code, path));
}

// If the node of a read does not exist, ZooKeeper sets no watch. Then this function calls `exists`,
// which sets a watch for the creation of the node. If the node was created between the two
// requests, it reads again.
Task<Answer> ask_or_await_creation(ReconnectorPtr reconnector, Operation operation,
                                   std::string path, bool watch, Monotonic deadline) {
    for (;;) {
        auto reply = co_await ask(reconnector, operation, path, watch, deadline);
        if (!reply || !watch || (*reply)->code != ZNONODE) co_return std::move(reply);
        auto exists = co_await ask(reconnector, Operation::exists, path, true, deadline);
        if (!exists || (*exists)->code == ZNONODE) co_return std::move(exists);
    }
}

}  // namespace

ZooKeeperSession::ZooKeeperSession(Loop& loop, std::vector<Endpoint> members,
                                   milliseconds session_timeout, ZooKeeperCredentials credentials)
    : reconnector_(std::make_shared<ZooKeeperReconnector>(loop, std::move(members), session_timeout,
                                                          std::move(credentials))) {
    ZooKeeperReconnector::begin(reconnector_);
}

ZooKeeperSession::~ZooKeeperSession() { reconnector_->end(); }

Task<Result<std::optional<std::vector<std::string>>>> ZooKeeperSession::children(
    std::string path, bool watch, Monotonic deadline) {
    auto reply = co_await ask_or_await_creation(reconnector_, Operation::children, std::move(path),
                                                watch, deadline);
    if (!reply) co_return std::unexpected(std::move(reply.error()));
    std::optional<std::vector<std::string>> names;
    if ((*reply)->code == ZOK) names = std::move((*reply)->names);
    co_return names;
}

Task<Result<std::optional<NodeData>>> ZooKeeperSession::get(std::string path, bool watch,
                                                            Monotonic deadline) {
    auto reply = co_await ask_or_await_creation(reconnector_, Operation::data, std::move(path),
                                                watch, deadline);
    if (!reply) co_return std::unexpected(std::move(reply.error()));
    std::optional<NodeData> node;
    if ((*reply)->code == ZOK) node = std::move((*reply)->node);
    co_return node;
}

void ZooKeeperSession::on_event(std::function<void(const ZooKeeperEvent&)> listener) {
    reconnector_->listen(std::move(listener));
}

void ZooKeeperSession::avoid(std::vector<Endpoint> members) {
    reconnector_->avoid(std::move(members));
}

std::optional<Failure> ZooKeeperSession::refusal() const { return reconnector_->refusal(); }

std::optional<Failure> ZooKeeperSession::trouble() const { return reconnector_->trouble(); }

bool ZooKeeperSession::connected() const { return reconnector_->connected(); }

std::optional<Endpoint> ZooKeeperSession::connected_member() const {
    return reconnector_->connected_member();
}

std::int64_t ZooKeeperSession::session_id() const { return reconnector_->session_id(); }

}  // namespace druidwatch::net
