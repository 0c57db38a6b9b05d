#include "simulation/model/ensemble.hpp"

namespace druidwatch::simulation {
namespace {

constexpr milliseconds sync_time = 10s;  // syncLimit × tickTime

void enter_election(Ensemble::Member& member) {
    if (member.serves()) ++member.elections;
    member.mode = Ensemble::Mode::looking;
    member.joins_at.reset();
    member.unheard = {};
}

/// The agent itself sends two requests a second that are transactions.
void count_request(Ensemble::Member& member, Time now) {
    const auto& server = member.server;
    ++member.requests;
    if (!member.is_stuck()) member.prepared = member.requests;
    if (!server.has(Defect::stalled_disk)) member.logged = member.prepared;
    if (server.has(Defect::lost_znodes)) ++member.digest_mismatches;
    if (server.has(Defect::slow_disk) && now % 2s != 0s) return;
    ++member.updates;
    member.latency += server.has(Defect::slow_disk) ? 1900ms : 2ms;
}

}  // namespace

Ensemble::Ensemble(const Servers& servers, Random& random) : random_(random) {
    for (auto* server : servers) members_.push_back({*server});
    if (!members_.empty()) members_.back().mode = Mode::leading;
}

void Ensemble::step(Time now) {
    now_ = now;
    writes_ = false;
    for (auto& member : members_) {
        if (member.server.is_stopped()) enter_election(member);
        if (member.votes() && now % 500ms == 0s) count_request(member, now);
    }
    const auto leader = std::ranges::find(members_, Mode::leading, &Member::mode);
    if (leader == members_.end()) return elect();
    lead(*leader);
    if (!writes_) return;
    for (auto& member : members_) {
        // The agent itself writes twice a second, by opening and closing sessions.
        if (member.votes() && !member.is_behind())
            member.zxid = static_cast<std::uint64_t>(now / 500ms);
    }
    // Only a leader ends sessions. A new one gives every session its whole timeout again.
    std::erase_if(sessions_, [&](const Session& one) {
        return now > std::max(one.heard, led_since_) + one.ends_after;
    });
}

void Ensemble::elect() {
    std::ranges::for_each(members_, enter_election);
    if (!is_majority(count_if(members_, &Member::can_vote))) return elected_at_.reset();
    if (!elected_at_) elected_at_ = now_ + random_.between(350ms, 600ms);
    if (now_ < elected_at_) return;
    elected_at_.reset();
    led_since_ = now_;
    // The longest log wins, then the highest id.
    auto* chosen = &members_.front();
    for (auto& member : members_) {
        if (!member.can_vote()) continue;
        member.mode = Mode::following;
        if (!chosen->can_vote() || member.zxid >= chosen->zxid) chosen = &member;
    }
    chosen->mode = Mode::leading;
}

void Ensemble::lead(const Member& leader) {
    for (auto& member : members_) {
        if (&member == &leader) continue;
        const bool is_heard = leader.can_vote() && member.can_vote();
        if (member.serves()) {
            if (member.unheard.of(!is_heard, now_) >= sync_time) enter_election(member);
        } else if (!is_heard) {
            member.joins_at.reset();
        } else if (!member.joins_at) {
            member.joins_at = now_ + random_.between(200ms, 1s);
        } else if (now_ >= member.joins_at) {
            member.mode = Mode::following;
        }
    }
    if (!is_majority(1 + followers())) return elect();
    writes_ = leader.can_vote() && !leader.is_stuck() &&
              is_majority(count_if(members_, &Member::acknowledges));
}

std::ptrdiff_t Ensemble::followers() const {
    return std::ranges::count(members_, Mode::following, &Member::mode);
}

bool Ensemble::grants_sessions(const Member& member) const {
    return writes_ && member.votes() && !member.is_behind() &&
           !member.server.has(Defect::no_free_connection) &&
           !member.server.has(Defect::stuck_listener);
}

/// Sessions end in groups, up to 2.3 s late (measured with Druid: 6.7 and 32.3 s for timeouts of 6
/// and 30 s).
Ensemble::SessionId Ensemble::open_session(milliseconds timeout) {
    sessions_.push_back({++last_session_, timeout + random_.between(0ms, 2300ms), now_});
    return last_session_;
}

void Ensemble::close_session(SessionId session) {
    if (writes_) std::erase_if(sessions_, [&](const Session& one) { return one.id == session; });
}

bool Ensemble::has_session(SessionId session) const {
    return std::ranges::find(sessions_, session, &Session::id) != sessions_.end();
}

void Ensemble::hear(SessionId session) {
    const auto found = std::ranges::find(sessions_, session, &Session::id);
    if (found != sessions_.end()) found->heard = now_;
}

}  // namespace druidwatch::simulation
