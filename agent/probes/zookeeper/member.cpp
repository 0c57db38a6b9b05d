#include "probes/zookeeper/member.hpp"

namespace druidwatch::probes::zookeeper {
namespace {

net::Task<Result<std::string>> converse(net::Loop& loop, const Member& member,
                                        std::string_view word, Monotonic deadline,
                                        std::size_t byte_limit) {
    auto stream = co_await connect(loop, member, deadline, std::string(word));
    if (!stream) co_return std::unexpected(std::move(stream.error()));
    auto sent = co_await stream->write_all(word, deadline);
    if (!sent) co_return std::unexpected(std::move(sent.error()));
    co_return co_await stream->read_to_end(deadline, byte_limit);
}

}  // namespace

net::Task<Result<net::Stream>> connect(net::Loop& loop, const Member& member, Monotonic deadline,
                                       std::string attempted) {
    if (auto known = member.port_protocol ? member.port_protocol->wrong_protocol() : std::nullopt) {
        known->attempted = std::move(attempted);
        co_return std::unexpected(std::move(*known));
    }
    auto stream = co_await net::Stream::connect(loop, member.endpoint, member.tls_files(), deadline,
                                                std::move(attempted));
    if (!stream && member.tls && is_disconnect(stream.error().reason)) {
        // A member without free connections also closes here, and we can't tell the two cases
        // apart.
        stream.error().answer +=
            " during the TLS handshake: is it the plain clientPort, not secureClientPort, or "
            "has it no connections left (maxClientCnxns)?";
    }
    co_return stream;
}

void record_answer(const Member& member, const Failure* failure) {
    if (!member.port_protocol) return;
    if (failure) {
        member.port_protocol->suspect(*failure);
    } else {
        member.port_protocol->understood();
    }
}

net::Task<CommandAnswer> send_command(net::Loop& loop, const Member& member, std::string_view word,
                                      Monotonic deadline, std::size_t byte_limit) {
    CommandAnswer said{.asked = loop.now()};
    OwnConnections::Attempt attempt(*member.connections);
    said.bytes = co_await converse(loop, member, word, deadline, byte_limit);
    said.answered = loop.now();
    const bool was_closed =
        said.bytes ? said.bytes->empty() : is_disconnect(said.bytes.error().reason);
    if (was_closed && attempt.note_rejection())
        said.bytes = std::unexpected(OwnConnections::failure());
    if (said.bytes && !was_closed) attempt.note_answer();
    // An empty answer does not say what the port speaks: a member without free connections closes
    // like that on every port.
    if (!said.bytes || !said.bytes->empty()) {
        record_answer(member, said.bytes ? nullptr : &said.bytes.error());
    }
    co_return said;
}

}  // namespace druidwatch::probes::zookeeper
