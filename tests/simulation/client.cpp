#include "simulation/client.hpp"

namespace druidwatch::simulation {

Client::Client(Ensemble& ensemble, Clock& clock, Random& chance, milliseconds session_timeout,
               Path path)
    : ensemble_(ensemble), clock_(clock), chance_(chance), timeout_(session_timeout), path_(path) {}

void Client::step(const Server& owner, Time now) {
    if (owner.process == Server::Process::stopped) {
        // The ensemble keeps its session until the timeout is over.
        member_.reset();
        session_ = 0;
        return;
    }
    if (!owner.works()) return;
    if (member_) {
        watch_connection(owner, now);
    } else if (clock_.has_reached(next_try_)) {
        connect(owner, now);
    }
}

void Client::close() {
    ensemble_.close_session(session_);
    member_.reset();
    session_ = 0;
}

void Client::watch_connection(const Server& owner, Time now) {
    const auto& member = ensemble_.members()[*member_];
    const bool is_silent = !path_(owner, member.server) || member.server.is_silent();
    const bool is_closed =
        !is_silent && (!ensemble_.serves(*member_) || !ensemble_.has_session(session_));
    if (!is_silent && !is_closed) {
        silent_since_.reset();
        closes_at_.reset();
        ensemble_.hear(session_);
        return;
    }
    // Its pings keep the session alive until it gives up, so the session ends much later.
    if (owner.is_cut_one_way && !member.server.is_silent() && ensemble_.serves(*member_))
        ensemble_.hear(session_);
    if (is_silent && !silent_since_) silent_since_ = now;
    if (is_closed && !closes_at_) closes_at_ = now + chance_.between(0ms, 150ms);
    const bool gives_up = is_silent && clock_.has_reached(*silent_since_ + 2 * timeout_ / 3);
    if (!gives_up && !(is_closed && clock_.has_reached(*closes_at_))) return;
    member_.reset();
    silent_since_.reset();
    closes_at_.reset();
    next_try_ = now + chance_.between(0ms, 1s);
}

void Client::connect(const Server& owner, Time now) {
    next_try_ = now + chance_.between(100ms, 1s);
    const auto member = chance_.below(ensemble_.members().size());
    if (!path_(owner, ensemble_.members()[member].server) || !ensemble_.grants_sessions(member))
        return;
    member_ = member;
    if (!ensemble_.has_session(session_)) session_ = ensemble_.open_session(timeout_);
}

}  // namespace druidwatch::simulation
