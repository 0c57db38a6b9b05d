#include "net/stream.hpp"

#include "simulation/transports/network.hpp"

namespace druidwatch::net {

using simulation::Network;

/// A connection to a ZooKeeper member. Any other server closes it.
struct Stream::Impl {
    Loop& loop;
    Network& network;
    Network::Connection connection;
    std::string target;
    std::string attempted;
    std::vector<std::string> requests{};  ///< that are not answered yet
    simulation::MemberConnection member{};

    /// Lets the member work. Returns whether there is something to read.
    bool is_readable() {
        const auto& server = *connection.server;
        member.is_closed |=
            network.is_closed(connection) || server.kind != simulation::Kind::member;
        if (!member.is_closed && network.is_served(connection)) {
            member.is_closed =
                member.elections &&
                member.elections != network.world.ensemble.members()[server.index].elections;
            while (!member.is_closed && !requests.empty() &&
                   answer_of_member(network.world, server, requests.front(), member))
                requests.erase(requests.begin());
        }
        return member.is_closed || !member.output.empty();
    }

    Task<bool> wait(Monotonic deadline) {
        return network.wait(loop, deadline, [this] { return is_readable(); });
    }

    auto failure(Reason reason) const { return simulation::failure(reason, attempted, target); }
};

Stream::Stream(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Stream::Stream(Stream&&) noexcept = default;
Stream& Stream::operator=(Stream&&) noexcept = default;
Stream::~Stream() = default;

Task<Result<Stream>> Stream::connect(Loop& loop, Endpoint endpoint, const TlsFiles*,
                                     Monotonic deadline, std::string attempted, os::DescriptorUse) {
    auto& network = *Network::current;
    const auto connection = co_await network.connect(loop, endpoint, deadline);
    if (!connection)
        co_return simulation::failure(connection.error().reason, attempted, to_string(endpoint));
    co_return Stream(std::make_unique<Impl>(loop, network, *connection, to_string(endpoint),
                                            std::move(attempted)));
}

Task<Result<void>> Stream::write_all(std::string_view bytes, Monotonic) {
    send_without_waiting(bytes);
    co_return Result<void>{};
}

void Stream::send_without_waiting(std::string_view bytes) noexcept {
    impl_->requests.emplace_back(bytes);
}

Task<Result<std::size_t>> Stream::read_some(std::span<char> space, Monotonic deadline) {
    if (!co_await impl_->wait(deadline)) co_return impl_->failure(Reason::timed_out);
    auto& output = impl_->member.output;
    if (output.empty()) co_return impl_->failure(Reason::closed);
    const auto count = output.copy(space.data(), space.size());
    output.erase(0, count);
    co_return count;
}

Task<Result<std::string>> Stream::read_to_end(Monotonic deadline, std::size_t) {
    if (!co_await impl_->wait(deadline)) co_return impl_->failure(Reason::timed_out);
    co_return impl_->network.world.secrets.in_body(std::move(impl_->member.output));
}

void Stream::attempting(std::string what) { impl_->attempted = std::move(what); }

void Stream::close() { impl_->member.is_closed = true; }

}  // namespace druidwatch::net
