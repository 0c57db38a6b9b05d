#include "probes/zookeeper/held_session.hpp"

#include "net/backoff.hpp"

namespace druidwatch::probes::zookeeper {
namespace {

constexpr milliseconds shortest_pause{1s};
constexpr milliseconds longest_pause{30s};

}  // namespace

HeldSession::HeldSession(net::Loop& loop, Member member, std::string base_path,
                         milliseconds timeout, Listener listener)
    : loop_(loop),
      member_(std::move(member)),
      base_path_(std::move(base_path)),
      timeout_(timeout),
      listener_(std::move(listener)),
      wakeup_(loop.wheel()) {}

void HeldSession::try_now() {
    if (!member_.connections->is_held()) wakeup_.wake();
}

net::Task<void> HeldSession::keep() {
    net::Backoff backoff(shortest_pause, longest_pause);
    for (;;) {
        const auto lost = co_await open_and_hold();
        if (lost && lost->reason == Reason::authentication) {
            co_await loop_.wheel().sleep_until(loop_.in(refused_pause));
            continue;
        }
        // A member that sends nonsense gets the same long pauses as one that can't be reached.
        if (lost && lost->reason != Reason::protocol) backoff.begin_anew();
        if (lost) listener_.on_lost(*lost);
        const auto earliest = loop_.in(shortest_pause);
        if (co_await wakeup_.wait_until(loop_.in(backoff.next_pause()))) {
            co_await loop_.wheel().sleep_until(earliest);
        }
    }
}

// Returns nothing if no session was granted.
net::Task<std::optional<Failure>> HeldSession::open_and_hold() {
    auto session = co_await Session::open(loop_, member_, wanted_timeout, loop_.in(timeout_));
    if (!session) co_return std::nullopt;
    member_.connections->set_held(true);
    auto lost = co_await hold(std::move(*session));
    member_.connections->set_held(false);
    co_return lost;
}

Failure HeldSession::unasked() const {
    return {Reason::protocol, "held session", member_.node(), "an unexpected frame"};
}

net::Task<Failure> HeldSession::hold(Session session) {
    const auto third = session.granted().timeout / 3;
    const auto interval = std::min(ping_interval, third);
    const auto known = co_await session.authenticate(loop_.in(third));
    if (!known) co_return known.error();
    if (!base_path_.empty()) {
        const auto looked = co_await look_at_base_node(session, loop_.in(third));
        if (!looked) co_return looked.error();
    }
    for (;;) {
        const auto quiet = co_await session.next(loop_.in(interval));
        // A member that sends more than we asked for could keep us reading forever.
        if (quiet) co_return unasked();
        if (quiet.error().reason != Reason::timed_out) co_return quiet.error();

        const auto asked = loop_.now();
        const auto deadline = loop_.in(third);
        const auto sent = co_await session.ping(deadline);
        if (!sent) co_return sent.error();
        const auto event = co_await answer_in(session, deadline);
        if (!event) co_return event.error();
        const auto* pong = std::get_if<Pong>(&*event);
        if (!pong) co_return unasked();
        listener_.on_zxid(pong->zxid, asked, loop_.now());
    }
}

net::Task<Result<void>> HeldSession::look_at_base_node(Session& session, Monotonic deadline) {
    cluster::Observation<cluster::NodeCreation> seen{.asked = loop_.now()};
    auto sent = co_await session.look_at(base_path_, deadline);
    if (!sent) co_return sent;
    const auto event = co_await answer_in(session, deadline);
    if (!event) co_return std::unexpected(event.error());
    const auto* creation = std::get_if<cluster::NodeCreation>(&*event);
    if (!creation) co_return std::unexpected(unasked());
    seen.answered = loop_.now();
    seen.answer = *creation;
    listener_.on_base_node(std::move(seen));
    co_return Result<void>{};
}

net::Task<Result<SessionEvent>> HeldSession::answer_in(Session& session, Monotonic deadline) {
    // In ZooKeeper 3.5, a ping waits behind the writes that a follower has forwarded. So slow
    // writes make it overdue, too, and the agent then opens more sessions.
    const auto usual = loop_.in(overdue_after);
    if (usual < deadline) {
        auto event = co_await session.next(usual);
        if (event || event.error().reason != Reason::timed_out) co_return std::move(event);
        listener_.on_overdue();
    }
    co_return co_await session.next(deadline);
}

}  // namespace druidwatch::probes::zookeeper
