#include "simulation/model/client.hpp"

namespace druidwatch::simulation {

void Client::step(Time now) {
    if (owner_.state == Server::State::stopped) {
        if (!owner_.has_crashed && can_read()) ensemble_.close_session(session_);
        member_ = nullptr;
        session_ = 0;
    } else if (owner_.is_alive() && member_) {
        watch_connection(now);
    } else if (owner_.is_alive() && now >= next_try_) {
        connect(now);
    }
}

void Client::watch_connection(Time now) {
    connected_until_ = now;
    const bool is_silent = owner_.is_isolated || member_->server.is_silent();
    const bool is_closed = member_->elections != elections_ || !ensemble_.has_session(session_);
    // If only the answers are lost, its pings keep the session alive until it gives up.
    if (!is_closed && member_->server.works() && (!owner_.is_isolated || owner_.is_cut_one_way))
        ensemble_.hear(session_);
    const bool gives_up = silence_.of(is_silent, now) >= 2 * timeout_ / 3;
    if (is_silent ? !gives_up : !is_closed) return;
    member_ = nullptr;
    silence_ = {};
    next_try_ = now + random_.between(100ms, 1s);
}

void Client::connect(Time now) {
    next_try_ = now + random_.between(100ms, 1s);
    const auto& members = ensemble_.members();
    const auto first = random_.below(members.size());
    for (std::size_t i = 0; i < members.size() && !member_ && !owner_.is_isolated; ++i) {
        const auto& member = members[(first + i) % members.size()];
        if (ensemble_.grants_sessions(member)) member_ = &member;
    }
    if (!member_) return;
    elections_ = member_->elections;
    // Curator gives up a session by its own clock, although the ensemble may still have it.
    const bool is_given_up = owner_.has(Defect::old_curator) && now - connected_until_ > timeout_;
    if (is_given_up || !ensemble_.has_session(session_))
        session_ = ensemble_.open_session(timeout_);
}

}  // namespace druidwatch::simulation
