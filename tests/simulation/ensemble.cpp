#include "simulation/ensemble.hpp"

#include <algorithm>

namespace druidwatch::simulation {
namespace {

constexpr milliseconds sync_time = 10s;  // syncLimit × tickTime

bool hear_each_other(const Server& one, const Server& other) {
    return one.works() && other.works() && !one.is_cut_off_from_ensemble &&
           !other.is_cut_off_from_ensemble;
}

}  // namespace

Ensemble::Ensemble(std::size_t members, Clock& clock, Random& chance)
    : clock_(clock), chance_(chance), members_(members) {
    for (std::size_t i = 0; i < members; ++i)
        members_[i].server.name = "zk" + std::to_string(i + 1);
    members_.back().mode = Mode::leading;
}

void Ensemble::step(Time now) {
    for (auto& member : members_) {
        member.gets_writes = false;
        if (member.server.is_stopped()) member.mode = Mode::looking;
    }
    const auto leader = std::ranges::find(members_, Mode::leading, &Member::mode);
    if (leader == members_.end()) {
        elect(now);
    } else {
        lead(*leader, now);
    }
    expire_sessions();
}

const Ensemble::Member* Ensemble::leader() const {
    const auto found = std::ranges::find(members_, Mode::leading, &Member::mode);
    return found == members_.end() ? nullptr : &*found;
}

void Ensemble::elect(Time now) {
    const auto takes_part = [](const Member& member) {
        return member.server.works() && !member.server.is_cut_off_from_ensemble;
    };
    for (auto& member : members_) {
        member.mode = Mode::looking;
        member.joins_at.reset();
        member.unheard_since.reset();
    }
    if (2 * std::ranges::count_if(members_, takes_part) <= std::ssize(members_)) {
        elected_at_.reset();
        return;
    }
    if (!elected_at_) elected_at_ = now + chance_.between(350ms, 600ms);
    if (!clock_.has_reached(*elected_at_)) return;
    elected_at_.reset();
    led_since_ = now;
    // The longest log wins, then the highest id.
    auto* chosen = &members_.front();
    for (auto& member : members_) {
        if (!takes_part(member)) continue;
        member.mode = Mode::following;
        if (!takes_part(*chosen) || member.zxid >= chosen->zxid) chosen = &member;
    }
    chosen->mode = Mode::leading;
}

void Ensemble::lead(Member& leader, Time now) {
    for (auto& member : members_) {
        if (&member == &leader) continue;
        const bool heard = hear_each_other(leader.server, member.server);
        if (member.mode == Mode::following) {
            if (heard) {
                member.unheard_since.reset();
            } else if (!member.unheard_since) {
                member.unheard_since = now;
            } else if (clock_.has_reached(*member.unheard_since + sync_time)) {
                member.mode = Mode::looking;
                member.joins_at.reset();
            }
        } else if (!heard) {
            member.joins_at.reset();
        } else if (!member.joins_at) {
            member.joins_at = now + chance_.between(200ms, 1s);
        } else if (clock_.has_reached(*member.joins_at)) {
            member.mode = Mode::following;
            member.unheard_since.reset();
        }
    }
    if (2 * (1 + followers()) <= static_cast<int>(members_.size())) {
        elect(now);
    } else if (writes()) {
        for (auto& member : members_) {
            const bool follows = member.mode == Mode::following;
            member.gets_writes =
                &member == &leader || (follows && hear_each_other(leader.server, member.server));
            member.zxid = zxid_of(member);
        }
    }
}

std::uint64_t Ensemble::zxid_of(const Member& member) const {
    // The agent itself writes twice a second, by opening and closing sessions.
    return member.gets_writes ? static_cast<std::uint64_t>(clock_.now() / 500ms) : member.zxid;
}

int Ensemble::followers() const {
    return static_cast<int>(std::ranges::count(members_, Mode::following, &Member::mode));
}

bool Ensemble::writes() const {
    const auto* leads = leader();
    if (!leads || !leads->server.works()) return false;
    // A member acknowledges a transaction when its disk has it.
    const auto acknowledge = std::ranges::count_if(members_, [&](const Member& member) {
        const bool gets_it = &member == leads || (member.mode == Mode::following &&
                                                  hear_each_other(leads->server, member.server));
        return gets_it && !member.server.is_disk_stalled;
    });
    return 2 * acknowledge > std::ssize(members_);
}

bool Ensemble::grants_sessions(std::size_t member) const {
    const auto* leads = leader();
    const auto& asked = members_[member];
    return writes() && serves(member) &&
           (&asked == leads || hear_each_other(leads->server, asked.server));
}

Ensemble::SessionId Ensemble::open_session(milliseconds timeout) {
    sessions_.push_back({.id = ++last_session_,
                         .timeout = timeout,
                         .heard = clock_.now(),
                         .late = chance_.between(0ms, 2300ms)});
    return last_session_;
}

void Ensemble::close_session(SessionId session) {
    std::erase_if(sessions_, [&](const Session& one) { return one.id == session; });
}

bool Ensemble::has_session(SessionId session) const {
    return std::ranges::find(sessions_, session, &Session::id) != sessions_.end();
}

void Ensemble::hear(SessionId session) {
    const auto found = std::ranges::find(sessions_, session, &Session::id);
    if (found != sessions_.end()) found->heard = clock_.now();
}

/// Only a leader ends sessions. A new one gives every session its whole timeout again.
void Ensemble::expire_sessions() {
    if (!writes()) return;
    std::erase_if(sessions_, [&](const Session& one) {
        return clock_.has_reached(std::max(one.heard, led_since_) + one.timeout + one.late + 1ms);
    });
}

}  // namespace druidwatch::simulation
