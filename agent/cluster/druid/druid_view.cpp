#include "cluster/druid/druid_view.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/endpoint.hpp"

namespace druidwatch::cluster {

namespace {

/// Masters are asked every second, and need time to answer.
constexpr milliseconds one_round{1100};

Instant between(Instant earlier, Instant later) {
    return earlier + std::chrono::round<milliseconds>((later.mono - earlier.mono) / 2);
}

/// Estimates when a leader stopped. If its next answer came by polling, that was at some time
/// between the two answers, so the middle is taken. If it was asked because a connection ended or
/// the latch changed, the leader stopped at that moment.
Instant end_of_lead(const Claim& last_proof, const Observation<bool>& contrary) {
    return contrary.trigger == Trigger::poll ? between(last_proof.answered, contrary.asked)
                                             : contrary.asked;
}

/// Estimates when a leader began. If it denied shortly before its first claim, the middle is taken.
/// After a longer time, answers are missing in between, so the time of the claim is taken.
Instant begin_of_lead(const Claims& claims, const Claim& first) {
    const auto earlier = std::ranges::find_if(claims.rbegin(), claims.rend(), [&](const Claim& c) {
        return c.node == first.node && !c.made;
    });
    const bool close =
        earlier != claims.rend() && first.asked.mono - earlier->answered.mono <= one_round;
    return close ? between(earlier->answered, first.asked) : first.asked;
}

bool is_silent(const Observation<bool>& observation) {
    return !observation.answer &&
           probe_status_of(observation.answer.error().reason) != ProbeStatus::down;
}

/// Call it before the observation is recorded.
void note_whether_it_leads(RoleAnswers& answers, const Observation<bool>& observation) {
    if (is_silent(observation)) return;
    auto& did_not_lead = answers.did_not_lead;
    if (observation.answer && *observation.answer) {
        did_not_lead.reset();
        return;
    }
    // The master has answered at some time between request and answer. That is a long time if the
    // agent got no CPU time. So only the time from the first answer to the last request is proved.
    const TimeWithoutLead::Period begun{observation.answered.mono, observation.answered.mono};
    if (!did_not_lead) {
        did_not_lead = {.last = begun};
    } else if (answers.leads.newest() && is_silent(*answers.leads.newest())) {
        did_not_lead = {.last = begun, .before_silence = did_not_lead->last};
    }
    did_not_lead->last.to = std::max(did_not_lead->last.from, observation.asked.mono);
}

/// Sorted. A data source that the Coordinator does not know is only left over at the other Broker.
std::vector<std::string> lacked_by(const Broker& broker, const Tables& own, const DruidView& view,
                                   Monotonic now) {
    // An empty list may also mean that this Broker does not let the agent read.
    const auto* settings = broker.settings.last_answer();
    const bool has_own_list = settings && !settings->answer->usable.watched_data_sources.empty();
    const auto group = broker.group();
    if ((own.is_empty() && !has_own_list) || group.empty()) return {};
    const auto& data = *view.data;
    std::set<std::string> lacked;
    const Tables* compared = &own;
    for (const auto& other : view.brokers) {
        const auto* seen =
            data.counted_at ? other.tables.last_answer() : other.tables.evidence(now);
        if (!seen || !seen->answer || *seen->answer == *compared || other.group() != group)
            continue;
        compared = &*seen->answer;
        for (const auto& name : compared->known) {
            if (!own.has(name) && (!data.counted_at || data.sources.contains(name)))
                lacked.insert(name);
        }
    }
    return {lacked.begin(), lacked.end()};
}

}  // namespace

Monotonic::duration Failover::gap() const {
    return std::max(began.mono - ended.mono, Monotonic::duration{0});
}

bool DruidView::record_claim(Master& master, Role role, Observation<bool> observation) {
    const auto did_not_lead = master.role(role)->did_not_lead;
    note_whether_it_leads(*master.role(role), observation);
    auto& past = history[static_cast<std::size_t>(role)];
    const auto now = observation.answered;
    std::optional<Claim> claim;
    if (observation.answer) {
        claim = Claim{master.node, *observation.answer, observation.asked, observation.answered};
        remember(past.claims, *claim);
        auto& since = master.role(role)->leads_since;
        if (!claim->made) since.reset();
        if (claim->made && !since) since = claim->asked;
    } else if (!is_silent(observation) && master.role(role)->leads_since) {
        // The process has ended. Its claims prove nothing about the next one at its address.
        remember(past.claims, {master.node, false, observation.asked, observation.answered});
    }
    if (past.leader == master.node) {
        const bool leads = claim && claim->made;
        if (leads) past.ended.reset();
        if (!leads && !past.ended && past.last_proof) {
            past.ended = end_of_lead(*past.last_proof, observation);
        }
    }
    const bool changed = master.role(role)->leads.record(std::move(observation));

    if (claim && claim->made && past.leader != master.node &&
        claimants(role, now.mono).size() == 1) {
        if (!past.leader.empty() && past.last_proof) {
            past.failovers.insert(
                past.failovers.begin(),
                {past.leader, master.node, past.last_proof->answered, claim->answered,
                 past.ended.value_or(past.last_proof->answered), begin_of_lead(past.claims, *claim),
                 proved_gap(role, past.leader, did_not_lead)});
            past.ended.reset();
            if (past.failovers.size() > RoleHistory::failovers_kept) past.failovers.pop_back();
        }
        past.leader = master.node;
    }
    if (claim && claim->made && past.leader == master.node) past.last_proof = claim;
    return changed;
}

/// `next`: how long the new leader did not lead before its first claim.
Monotonic::duration DruidView::proved_gap(Role role, std::string_view old_leader,
                                          const std::optional<TimeWithoutLead>& next) const {
    const auto old = std::ranges::find(masters, old_leader, &Master::node);
    const auto* answers = old == masters.end() ? nullptr : old->role(role);
    if (!answers || !answers->did_not_lead || !next) return {};
    // If the old leader was alive and then fell silent, it may have led again.
    const auto& of_old = answers->did_not_lead->last;
    const auto* last = answers->leads.last_answer();
    const bool was_alive = last && last->answered.mono >= of_old.to;
    const auto overlap = [&](const TimeWithoutLead::Period& of_new) {
        const auto until = was_alive ? std::min(of_new.to, of_old.to) : of_new.to;
        return until - std::max(of_old.from, of_new.from);
    };
    return std::max({overlap(next->last), overlap(next->before_silence), Monotonic::duration{0}});
}

bool DruidView::record_tables(Broker& broker, Observation<Tables> observation) {
    const bool changed = broker.tables.record(std::move(observation));
    const auto& tables = broker.tables.newest()->answer;
    if (!tables) return changed;
    auto lacked = lacked_by(broker, *tables, *this, broker.tables.newest()->answered.mono);
    std::vector<std::string> twice;
    std::ranges::set_intersection(lacked, broker.lacked.once, std::back_inserter(twice));
    broker.lacked = {std::move(lacked), std::move(twice)};
    if (!changed) return !broker.lacked.twice.empty();
    auto& seen = seen_tables.edit();
    seen.insert(tables->known.begin(), tables->known.end());
    std::erase_if(seen, [&](const std::string& name) {
        return std::ranges::none_of(brokers, [&](const Broker& one) {
            const auto* last = one.tables.last_answer();
            return last && (std::ranges::binary_search(last->answer->known, name) ||
                            std::ranges::binary_search(last->answer->missing, name));
        });
    });
    return true;
}

void DruidView::resolve_names() {
    const auto data_source_of = [&](const std::string& name) {
        const auto supervisor = ingestion->supervisors.find(name);
        const bool is_supervisor = supervisor != ingestion->supervisors.end() &&
                                   !supervisor->second.data_source.empty() &&
                                   !data->sources.contains(name);
        return is_supervisor ? supervisor->second.data_source : name;
    };
    data_sources.clear();
    for (const auto& name : names_in_file) {
        const auto source = data_source_of(name);
        if (std::ranges::count(data_sources, source) == 0) data_sources.push_back(source);
    }
    limits = limits_in_file;
    for (auto& entry : limits) entry.name = data_source_of(entry.name);
}

bool DruidView::has(Role role) const {
    return std::ranges::any_of(masters, [&](const Master& m) { return m.role(role) != nullptr; });
}

std::vector<const Master*> DruidView::claimants(Role role, Monotonic now) const {
    std::vector<const Master*> found;
    for (const auto& master : masters) {
        if (master.claims(role, now)) found.push_back(&master);
    }
    return found;
}

const Master* DruidView::sole_leader(Role role, Monotonic now) const {
    const auto leaders = claimants(role, now);
    return leaders.size() == 1 ? leaders.front() : nullptr;
}

const std::pair<const std::string, DataServer>* DruidView::server_of(const Historical& node) const {
    auto found = data->servers.find(node.node);
    for (const auto& name : node.also) {
        if (found == data->servers.end()) found = data->servers.find(name);
    }
    return found == data->servers.end() ? nullptr : &*found;
}

bool DruidView::is_led(Role role, Monotonic now) const {
    return std::ranges::any_of(masters, [&](const Master& one) { return one.claims(role, now); });
}

bool DruidView::has_several_claimants(Monotonic now) const {
    return std::ranges::any_of(both_roles,
                               [&](Role role) { return claimants(role, now).size() > 1; });
}

std::string DruidView::named_by(std::string_view url) const {
    const auto endpoint = endpoint_of_url(url);
    if (!endpoint) return std::string(url);
    const auto name = to_string(*endpoint);
    const auto master =
        std::ranges::find_if(masters, [&](const Master& one) { return one.is_called(name); });
    return master != masters.end() ? master->node : std::string(url);
}

Epoch DruidView::term(Role role) const {
    // The new leader may have stopped again.
    const auto& failovers = history_of(role).failovers;
    auto epoch = failovers.empty() ? Epoch() : Epoch(failovers.front().began.mono);
    for (const auto& master : masters) {
        if (master.role(role)) epoch = epoch & master.role(role)->term();
    }
    return epoch;
}

std::string DruidView::coordinator_path(std::string_view base_path) const {
    for (const auto& master : masters) {
        const auto* seen = master.properties.last_answer();
        if (!seen || seen->answer->coordinator_path.value_or("").empty()) continue;
        const auto& reported = *seen->answer;
        const auto chroot = !reported.base_path.empty() && base_path.ends_with(reported.base_path)
                                ? base_path.substr(0, base_path.size() - reported.base_path.size())
                                : std::string_view{};
        return std::string(chroot) + *reported.coordinator_path;
    }
    return {};
}

bool DruidView::reports_coordinator_path() const {
    return std::ranges::any_of(masters, [](const Master& master) {
        const auto* seen = master.properties.last_answer();
        return seen && seen->answer->coordinator_path;
    });
}

std::string_view DruidView::discovery_type() const {
    for (const auto& master : masters) {
        if (const auto* seen = master.properties.last_answer()) return seen->answer->discovery;
    }
    return {};
}

std::optional<milliseconds> DruidView::wanted_session_timeout() const {
    std::optional<milliseconds> longest;
    for (const auto& master : masters) {
        const auto* reported = master.properties.last_answer();
        if (reported && reported->answer->session_timeout) {
            longest =
                std::max(longest.value_or(milliseconds{0}), *reported->answer->session_timeout);
        }
    }
    return longest;
}

bool is_login_accepted(const DruidView& druid, Monotonic now) {
    const auto answers_query = [&](const auto& one) { return one.query.current(now) != nullptr; };
    const auto shows_properties = [&](const Master& one) { return one.properties.current(now); };
    return std::ranges::any_of(druid.brokers, answers_query) ||
           std::ranges::any_of(druid.routers, answers_query) ||
           std::ranges::any_of(druid.balancers, answers_query) ||
           std::ranges::any_of(druid.masters, shows_properties);
}

}  // namespace druidwatch::cluster
