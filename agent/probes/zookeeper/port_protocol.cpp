#include "probes/zookeeper/port_protocol.hpp"

#include "net/stream.hpp"
#include "net/tls/tls_hello.hpp"

namespace druidwatch::probes::zookeeper {
namespace {

// A port for both (portUnification) needs half a second to see that a client speaks plain text.
constexpr milliseconds max_wait{1s};

/// Returns the first bytes of the answer, or an empty text if there is none.
net::Task<std::string> first_answer(net::Loop& loop, Endpoint endpoint, std::string greeting,
                                    Monotonic deadline) {
    auto stream = co_await net::Stream::connect(loop, endpoint, nullptr, deadline, "protocol");
    if (!stream || !co_await stream->write_all(greeting, deadline)) co_return std::string{};
    std::string answer(64, '\0');
    const auto count = co_await stream->read_some(answer, deadline);
    answer.resize(count.value_or(0));
    co_return answer;
}

/// Whether the port speaks TLS: it answers a client's hello with a hello or an alert.
net::Task<bool> answers_tls(net::Loop& loop, Endpoint endpoint, Monotonic deadline) {
    co_return net::begins_tls_record(
        co_await first_answer(loop, std::move(endpoint), net::tls_client_hello(), deadline));
}

/// Whether the port answers four-letter words without TLS. This writes a line to the member's log.
net::Task<bool> answers_plain(net::Loop& loop, Endpoint endpoint, Monotonic deadline) {
    // `srvr` needs no whitelist. A TLS server may answer plain bytes with an alert.
    const auto answer = co_await first_answer(loop, std::move(endpoint), "srvr", deadline);
    co_return !answer.empty() && !net::begins_tls_record(answer);
}

}  // namespace

std::optional<Failure> PortProtocol::wrong_protocol() {
    if (!misunderstood_) return {};
    if (may_look()) begin_to_look();
    return Failure{
        .reason = Reason::tls,
        .target = to_string(endpoint_),
        .answer = tls_ ? "it speaks plain ZooKeeper: name its secureClientPort in `ensemble`, or "
                         "leave `tls` out of the zookeeper section"
                       : "it speaks TLS: give the zookeeper section `tls`",
        .lack = Lack::other_scheme};
}

void PortProtocol::understood() {
    understood_ = loop_.now().mono;
    misunderstood_ = false;
    pauses_.begin_anew();
}

void PortProtocol::suspect(const Failure& failure) {
    // After four plain bytes a TLS port waits for more, after five it hangs up. So a four-letter
    // word times out there, and a session request is closed.
    const bool of_a_misunderstanding =
        is_disconnect(failure.reason) || (!tls_ && failure.reason == Reason::timed_out);
    const auto now = loop_.now().mono;
    const bool trusted = understood_ && now - *understood_ < trusted_for;
    if (of_a_misunderstanding && !trusted && may_look()) begin_to_look();
}

bool PortProtocol::may_look() const { return loop_.now().mono >= next_look_; }

void PortProtocol::begin_to_look() {
    next_look_ = loop_.in(pauses_.next_pause());
    loop_.spawn(look(shared_from_this()));
}

net::Task<void> PortProtocol::look(std::shared_ptr<PortProtocol> self) {
    const bool speaks_the_other = co_await self->answers(!self->tls_);
    // With portUnification, a port speaks both.
    self->misunderstood_ = speaks_the_other && !co_await self->answers(self->tls_);
}

/// Whether the port answers over TLS, or in plain text.
net::Task<bool> PortProtocol::answers(bool over_tls) {
    const auto deadline = loop_.in(max_wait);
    return over_tls ? answers_tls(loop_, endpoint_, deadline)
                    : answers_plain(loop_, endpoint_, deadline);
}

}  // namespace druidwatch::probes::zookeeper
