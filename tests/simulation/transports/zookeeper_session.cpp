#include "net/zookeeper/zookeeper_session.hpp"

#include <ranges>

#include "simulation/transports/network.hpp"

namespace druidwatch::net {

using simulation::Network;

/// Does what ZooKeeper's C client does: it tries the members in turn, gives up a silent one after
/// two thirds of the session timeout, and tells when a watched node changes.
class ZooKeeperReconnector {
  public:
    ZooKeeperReconnector(Loop& loop, std::vector<Endpoint> members, milliseconds timeout)
        : loop_(loop), members_(std::move(members)), timeout_(timeout) {}

    static Task<void> run(std::shared_ptr<ZooKeeperReconnector> self) {
        for (auto turn = self->network_.world.random.below(self->members_.size());; ++turn) {
            const auto& next = self->members_[turn % self->members_.size()];
            if (!self->is_avoided(next)) co_await self->use(next);
            co_await self->loop_.wheel().sleep_until(self->loop_.in(300ms));
        }
    }

    static Task<Result<simulation::Znodes>> read(std::shared_ptr<ZooKeeperReconnector> self,
                                                 std::string path, bool watch, Monotonic deadline) {
        auto& network = self->network_;
        const bool has_ended = co_await network.wait(self->loop_, deadline, [&] {
            // A read waits for the first connection.
            if (!self->member) return watch || self->connection_.server != nullptr;
            return network.is_served(self->connection_);
        });
        if (!has_ended || !self->member)
            co_return simulation::failure(has_ended ? Reason::closed : Reason::timed_out,
                                          "read " + path);
        auto nodes = znodes_below(network.world, path);
        if (watch) self->watched_[path] = nodes;
        for (auto& [name, node] : nodes) node.bytes = network.world.secrets.in_body(node.bytes);
        co_return nodes;
    }

    std::optional<Endpoint> member;  ///< while it is connected
    std::vector<Endpoint> avoided;
    std::function<void(const ZooKeeperEvent&)> listener;
    TaskHandle task;

  private:
    Task<void> use(Endpoint endpoint) {
        const auto& world = network_.world;
        const auto deadline = loop_.in(timeout_ / 3);
        const auto connection = co_await network_.connect(loop_, endpoint, deadline);
        if (!connection) co_return;
        const auto& its = world.ensemble.members()[connection->server->index];
        const auto grants = [&] {
            return network_.is_served(*connection) && world.ensemble.grants_sessions(its);
        };
        co_await network_.wait(loop_, deadline, [&] {
            return grants() || (network_.is_served(*connection) && !its.serves());
        });
        if (!grants()) co_return;

        connection_ = *connection;
        member = endpoint;
        tell(ZooKeeperEvent::Kind::connected);
        simulation::Duration silence;
        const int elections = its.elections;
        co_await network_.wait(loop_, Monotonic::max(), [&] {
            const bool is_served = network_.is_served(connection_);
            if (is_served && its.votes()) fire_watches();
            return silence.of(!is_served, world.now) >= 2 * timeout_ / 3 ||
                   network_.is_closed(connection_) || (is_served && its.elections != elections) ||
                   is_avoided(endpoint);
        });
        member.reset();
        tell(ZooKeeperEvent::Kind::disconnected);
    }

    void fire_watches() {
        if (std::exchange(version_, network_.world.version()) == network_.world.version()) return;
        std::erase_if(watched_, [&](const auto& one) {
            const bool has_changed = znodes_below(network_.world, one.first) != one.second;
            if (has_changed) tell(ZooKeeperEvent::Kind::node_changed, one.first);
            return has_changed;
        });
    }

    bool is_avoided(const Endpoint& one) const { return std::ranges::count(avoided, one) > 0; }

    void tell(ZooKeeperEvent::Kind kind, std::string path = {}) const {
        if (listener) listener({kind, std::move(path)});
    }

    Loop& loop_;
    Network& network_ = *Network::current;
    std::vector<Endpoint> members_;
    milliseconds timeout_;
    Network::Connection connection_{};
    std::map<std::string, simulation::Znodes> watched_;
    std::uint64_t version_ = 0;
};

ZooKeeperSession::ZooKeeperSession(Loop& loop, std::vector<Endpoint> members,
                                   milliseconds session_timeout, ZooKeeperCredentials)
    : reconnector_(
          std::make_shared<ZooKeeperReconnector>(loop, std::move(members), session_timeout)) {
    reconnector_->task = loop.start(ZooKeeperReconnector::run(reconnector_));
}

ZooKeeperSession::~ZooKeeperSession() {
    reconnector_->listener = nullptr;
    reconnector_->task.cancel();
}

Task<Result<std::optional<std::vector<std::string>>>> ZooKeeperSession::children(
    std::string path, bool watch, Monotonic deadline) {
    const auto nodes =
        co_await ZooKeeperReconnector::read(reconnector_, std::move(path), watch, deadline);
    if (!nodes) co_return std::unexpected(nodes.error());
    const auto names = *nodes | std::views::keys;
    co_return std::vector(names.begin(), names.end());
}

Task<Result<std::optional<NodeData>>> ZooKeeperSession::get(std::string path, bool,
                                                            Monotonic deadline) {
    const auto slash = path.rfind('/');
    const auto nodes =
        co_await ZooKeeperReconnector::read(reconnector_, path.substr(0, slash), false, deadline);
    if (!nodes) co_return std::unexpected(nodes.error());
    const auto found = nodes->find(path.substr(slash + 1));
    co_return found == nodes->end() ? std::nullopt : std::optional(found->second);
}

void ZooKeeperSession::on_event(std::function<void(const ZooKeeperEvent&)> listener) {
    reconnector_->listener = std::move(listener);
}

void ZooKeeperSession::avoid(std::vector<Endpoint> members) {
    reconnector_->avoided = std::move(members);
}

std::optional<Endpoint> ZooKeeperSession::connected_member() const { return reconnector_->member; }

std::optional<Failure> ZooKeeperSession::refusal() const { return {}; }

std::optional<Failure> ZooKeeperSession::trouble() const { return {}; }

}  // namespace druidwatch::net
