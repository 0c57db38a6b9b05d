#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/endpoint.hpp"
#include "cluster/observation.hpp"
#include "net/loop/loop.hpp"
#include "net/stream.hpp"
#include "net/tls/tls_files.hpp"
#include "net/zookeeper/digest.hpp"
#include "probes/zookeeper/own_connections.hpp"
#include "probes/zookeeper/port_protocol.hpp"

namespace druidwatch::probes::zookeeper {

/// How to reach the client port of one member, and how to log in there. Copies share what is known
/// about the port.
struct Member {
    Endpoint endpoint;
    std::optional<net::TlsFiles> tls = {};
    std::optional<net::Digest> digest = {};
    std::shared_ptr<PortProtocol> port_protocol = {};  ///< may be empty
    std::shared_ptr<OwnConnections> connections = std::make_shared<OwnConnections>();
    std::string label{};  ///< empty: its endpoint

    std::string node() const { return label.empty() ? to_string(endpoint) : label; }

    const net::TlsFiles* tls_files() const { return tls ? &*tls : nullptr; }
};

/// Opens a connection to the client port. Fails at once if we know that the port speaks TLS when we
/// do not, or the other way round.
net::Task<Result<net::Stream>> connect(net::Loop& loop, const Member& member, Monotonic deadline,
                                       std::string attempted);

/// Notes whether the member answered. `failure` is null if it did. Call it after every exchange on
/// such a connection.
void record_answer(const Member& member, const Failure* failure);

/// The answer to a four-letter word. It was true at some time between `asked` and `answered`.
struct CommandAnswer {
    Instant asked;
    Instant answered;
    Result<std::string> bytes;
};

/// Opens a connection, sends one word, and reads until the member closes. Sends only the four bytes
/// of the word, because a line end after them can cause a reset.
net::Task<CommandAnswer> send_command(net::Loop& loop, const Member& member, std::string_view word,
                                      Monotonic deadline, std::size_t byte_limit);

/// Makes an observation of an answer. `read` gets the bytes.
template <class T>
cluster::Observation<T> observe(CommandAnswer said, Result<T> (*read)(std::string_view)) {
    cluster::Observation<T> seen{.asked = said.asked, .answered = said.answered};
    if (said.bytes) {
        seen.answer = read(*said.bytes);
    } else {
        seen.answer = std::unexpected(std::move(said.bytes.error()));
    }
    return seen;
}

}  // namespace druidwatch::probes::zookeeper
