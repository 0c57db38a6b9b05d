#include "cluster/zookeeper/zookeeper_view.hpp"

#include "cluster/zookeeper/memberships.hpp"

namespace druidwatch::cluster {
namespace {

/// host:port in the same form, however the host was written.
std::string one_name_of(const Endpoint& node) { return one_name_of_address(to_string(node)); }

std::set<std::string> nodes_of(const Announcements& announcements) {
    std::set<std::string> nodes;
    for (const auto& process : announcements.processes) {
        for (const auto port : process.ports()) {
            if (port > 0) {
                nodes.insert(one_name_of({process.host, static_cast<std::uint16_t>(port)}));
            }
        }
    }
    return nodes;
}

template <class Reported>
milliseconds longest_reported(const std::vector<ZooKeeperMember>& members, milliseconds usual,
                              Reported reported) {
    std::optional<milliseconds> longest;
    for (const auto& member : members) {
        const auto* answer = member.membership.last_answer();
        if (answer && (!longest || reported(*answer->answer) > *longest)) {
            longest = reported(*answer->answer);
        }
    }
    return longest.value_or(usual);
}

}  // namespace

bool ZooKeeperView::record_announcements(Observation<Announcements> observation) {
    if (observation.answer) {
        auto& all = announced_once.edit();
        for (auto& [name, is_announced] : all) is_announced = false;
        for (const auto& name : nodes_of(*observation.answer)) all[name] = true;
    }
    return announcements.record(std::move(observation));
}

bool RoleLatch::record(Observation<Latch> observation) {
    if (observation.answer && !observation.answer->contenders.empty()) {
        const auto& child = observation.answer->contenders.front().znode;
        if (!first.empty() && first != child) {
            turns.push_front(observation.answered);
            if (turns.size() > turns_kept) turns.pop_back();
        }
        first = child;
    }
    return history.record(std::move(observation));
}

const LogProgress* ZooKeeperMember::current_log(Monotonic now) const {
    return log && now <= log->reported.mono + log_stale_after ? &*log : nullptr;
}

bool ZooKeeperMember::answers_only_old_connections(Monotonic now) const {
    const auto times_out = [&](const auto& check) {
        return probe_status(check, now) == ProbeStatus::no_response &&
               log->asked.mono > *check.failing_since() + 5s;
    };
    return current_log(now) && times_out(ruok) && times_out(new_session);
}

bool ZooKeeperView::record_state(std::size_t index, Observation<ServerState> observation) {
    auto& member = members[index];
    const auto now = observation.answered.mono;
    const auto crossed_limits = [&] {
        return std::tuple(backlogged(member, now), member.trends.log.is_stalled(),
                          member.has_other_data(now));
    };
    const auto crossed_before = crossed_limits();
    const auto* before = member.state.last_answer();
    member.trends.mean_latency.reset();
    if (observation.answer)
        member.trends.add(*observation.answer, before ? &*before->answer : nullptr, max_latency,
                          now);
    if (observation.answer && observation.answer->mode != ServerMode::not_serving) {
        member.refuses_mntr = observation.answer->told_by == "srvr";
        member.has_allowed_mntr |= !member.refuses_mntr;
    }
    if (observation.answer && observation.answer->local_sessions) {
        member.has_local_sessions = *observation.answer->local_sessions > 0;
    }
    const bool changed = member.state.record(std::move(observation));
    if (member.state.current(now)) remember_server(*this, index, now);
    return changed || crossed_limits() != crossed_before;
}

bool ZooKeeperView::record_zxid(std::size_t index, const Observation<std::uint64_t>& ping) {
    const auto& [asked, reported, trigger, answer] = ping;
    if (!answer) return false;
    const auto zxid = *answer;
    auto& member = members[index];
    member.ping.record(ping);
    const auto* state = member.state.current(reported.mono);
    // The first zxid of a new epoch ends in 0. Followers tell it only with the first transaction,
    // so it is no sample.
    const bool moved_in_epoch = (zxid & 0xffff'ffff) != 0;
    if (state && state->mode == ServerMode::leader && moved_in_epoch) {
        leaders_log.sample(reported.mono, zxid);
    }
    const auto fell_behind = [&] {
        return member.log && member.log->behind && *member.log->behind > behind_beyond();
    };
    const bool was_known = member.current_log(reported.mono) != nullptr;
    const bool before = fell_behind();
    auto growth = member.log ? member.log->growth : std::nullopt;
    if (member.log && zxid > member.log->zxid) growth = {member.log->asked.mono, reported};
    member.log = {zxid, asked, reported, leaders_log.behind(asked.mono, zxid).time, growth};
    return !was_known || fell_behind() != before;
}

milliseconds ZooKeeperView::tick_time() const {
    return longest_reported(members, milliseconds{2s},
                            [](const Membership& reported) { return reported.tick_time; });
}

milliseconds ZooKeeperView::sync_time() const {
    return longest_reported(members, milliseconds{10s}, [](const Membership& reported) {
        return reported.tick_time * reported.sync_limit;
    });
}

std::optional<milliseconds> ZooKeeperView::granted_session_timeout(milliseconds wanted) const {
    std::optional<milliseconds> longest;
    for (const auto& member : members) {
        const auto* seen = member.membership.last_answer();
        if (!seen || !seen->answer->max_session_timeout) continue;
        const auto at_least = std::max(wanted, seen->answer->min_session_timeout.value_or(0ms));
        longest = std::max(longest, {std::min(at_least, *seen->answer->max_session_timeout)});
    }
    return longest;
}

bool ZooKeeperView::has_local_sessions() const {
    return std::ranges::any_of(members, &ZooKeeperMember::has_local_sessions);
}

bool ZooKeeperView::backlogged(const ZooKeeperMember& member, Monotonic now) const {
    const auto* state = member.state.current(now);
    if (!state) return false;
    // A single slow interval can be one fsync or one garbage collection.
    return state->outstanding_requests.value_or(0) > max_outstanding ||
           member.trends.slow_intervals >= 2;
}

bool ZooKeeperView::belongs(const std::string& name, Monotonic now) const {
    const auto member = std::ranges::find(members, name, &ZooKeeperMember::node);
    if (member == members.end()) return true;
    const auto index = static_cast<std::size_t>(member - members.begin());
    return has_the_ensembles_data(compare_memberships(*this, now).of[index]);
}

bool ZooKeeperView::is_without_druid(Monotonic now) const {
    const auto* current = announcements.current(now);
    return current && current->processes.empty() && announced_once->empty() &&
           belongs(current->read_through, now);
}

std::optional<bool> ZooKeeperView::announced(const std::string& name, Monotonic now) const {
    const auto* current = announcements.current(now);
    const auto endpoint = parse_endpoint(name);
    if (!current || !endpoint || !belongs(current->read_through, now)) return {};
    const auto found = announced_once->find(one_name_of(*endpoint));
    return found == announced_once->end() ? std::nullopt : std::optional(found->second);
}

}  // namespace druidwatch::cluster
