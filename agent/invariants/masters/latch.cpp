#include <fmt/format.h>

#include "analysis/standbys.hpp"
#include "analysis/zookeeper/ensemble.hpp"
#include "base/endpoint.hpp"
#include "invariants/masters/role.hpp"
#include "invariants/masters/role_evidence.hpp"
#include "invariants/pods.hpp"

// The rows that compare witnesses of a leader: what masters say of themselves and of each other,
// the latch, and where standbys redirect.
//
// `sys.servers.is_leader` of a Broker is no witness here. It shows one leader when there are two.
// And it shows two when one host name contains another, because Druid computes it as
// `leaderUrl.contains(hostAndPort)` (SystemSchema.java).

namespace druidwatch::invariants::role {
namespace {

using cluster::ClusterView;
using cluster::EvidenceList;

using cluster::LeaderRequest;
using cluster::Master;
using cluster::NamedLeader;

std::string_view scheme_of(std::string_view url) { return url.substr(0, url.find("://")); }

EvidenceList evidence_of_named_leaders(const ClusterView& view, Role role) {
    EvidenceList list;
    for (const auto& master : view.druid->masters) {
        const auto* answers = master.role(role);
        if (!answers) continue;
        add_evidence(list, master.node, answers->leader, [](const NamedLeader& names) {
            return names.url.empty() ? "/leader: nobody" : "/leader: " + names.url;
        });
    }
    return list;
}

/// Since when a master names the same leader, by all answers that are kept;
/// nullopt if these differ. Its newest answer must name a leader.
std::optional<Monotonic> names_one_leader_since(
    const cluster::ObservationHistory<NamedLeader>& history) {
    const auto rounds = history.observations();
    const bool always = std::ranges::all_of(rounds, [&](const auto& observation) {
        return observation.answer && observation.answer->url == history.newest()->answer->url;
    });
    if (!always || rounds.size() < cluster::checks::named_leader<Role::coordinator>.answers_kept)
        return {};
    return rounds.back().asked.mono;
}

/// Whether we know the name that the leader gives to others, because standbys redirect to that
/// name. The configured address may be another one, and so may an address that DNS reported.
bool knows_name_of(const Master& leader, std::string_view url_in_latch) {
    if (!url_in_latch.empty() || !leader.also.empty() || !leader.own_name.empty()) return true;
    const auto endpoint = endpoint_of_url(leader.url);
    return !leader.configured && endpoint && !is_numeric(endpoint->host);
}

/// What is wrong with how a standby redirects; empty if nothing is.
std::string fault_of(const LeaderRequest& request, const Master& standby, const Master& leader,
                     std::string_view leaders_url) {
    switch (request.fate) {
        case LeaderRequest::Status::answered:
            return {};
        case LeaderRequest::Status::nowhere:
            return fmt::format("answers 503 instead of redirecting to {}", leader.node);
        case LeaderRequest::Status::redirected:
            break;
    }
    if (standby.is_at(request.location)) return "redirects to itself";
    if (!leader.is_at(request.location)) {
        return fmt::format("redirects to {} instead of {}", request.location, leader.node);
    }
    if (!leaders_url.empty() && scheme_of(request.location) != scheme_of(leaders_url)) {
        return fmt::format("redirects to {}, but the address of {} is {}", request.location,
                           leader.node, leaders_url);
    }
    return {};
}

/// The leader's URL as it wrote it into its latch child; empty if the latch can't be read.
std::string url_in_latch(const ClusterView& view, Role role, const Master& leader, Monotonic now) {
    const auto* history = latch_of(view, role);
    const auto* latch = history ? history->current(now) : nullptr;
    if (!latch) return {};
    for (const auto& contender : latch->contenders) {
        if (leader.is_at(contender.url)) return contender.url;
    }
    return {};
}

Verdict redirect_of(const ClusterView& view, Role role, const Master& standby,
                    const cluster::RoleAnswers& answers, Monotonic now) {
    const auto* leads = answers.leads.current(now);
    if (leads && *leads) return holds();
    const auto leaders = view.druid->claimants(role, now);
    if (!leads || leaders.size() != 1) {
        return unknown("It is not known where it should redirect to.", evidence_of_all(view, role));
    }
    const auto& leader = *leaders.front();

    const auto not_seen = [&] {
        return unknown(fmt::format("It is not known yet whether {} redirects to the new leader {}.",
                                   standby.node, leader.node));
    };
    const auto* seen = answers.request.evidence(now);
    if (!seen) return not_seen();
    if (!seen->answer) {
        return unknown(fmt::format("It is not known whether {} redirects.{}", standby.node,
                                   last_error(standby.node, answers.request, now)),
                       {said(standby.node, *seen, {})});
    }
    const auto leaders_url = url_in_latch(view, role, leader, now);
    const auto& location = seen->answer->location;
    const auto is_of_a_known_master = [&] { return view.druid->named_by(location) != location; };
    if (!location.empty() && !knows_name_of(leader, leaders_url) && !is_of_a_known_master()) {
        return unknown(fmt::format("{} redirects to {}, which may be another name of {}.",
                                   standby.node, location, leader.node));
    }
    const auto fault = fault_of(*seen->answer, standby, leader, leaders_url);
    if (fault.empty()) return holds();
    if (!leader.role(role)->term().contains(*seen)) return not_seen();
    EvidenceList evidence{said(standby.node, *seen, fault)};
    for (auto& line : evidence_of_all(view, role)) evidence.push_back(std::move(line));
    return violated(fmt::format("{} {} {}.", display_name(role), standby.node, fault),
                    std::move(evidence))
        .proved_by(answers.request);
}

/// Evaluates whether a master that does not lead could take over.
Verdict candidacy_of(const ClusterView& view, Role role, const Master& master, Monotonic now) {
    const auto* leads = master.role(role)->leads.current(now);
    if (leads && *leads) return holds();
    const auto& named = master.role(role)->leader;
    if (fails_to_read_election(view, role, master, now)) {
        const auto* leader = view.zookeeper ? nullptr : view.druid->sole_leader(role, now);
        const bool is_alone =
            leader && leader->role(role)->leader.current(now, named.since_failing());
        auto verdict =
            violated(fmt::format("{} {} can't read the election in {}, so it can't take over.",
                                 display_name(role), master.node, place_of_election(view)),
                     {said(master.node, *named.newest(), {})})
                .proved_by(named);
        return is_alone ? std::move(verdict).after(without_lock_hold) : verdict;
    }
    const auto place = place_in_latch(view, role, master, now);
    if (place == LatchPlace::first || place == LatchPlace::waits) return holds();
    if (!leads) return unknown(fmt::format("{} does not answer.", master.node));
    if (place == LatchPlace::elsewhere) {
        if (named.current(now)) return holds();
        return unknown(fmt::format("{} has not said who leads.{}", master.node,
                                   last_error(master.node, named, now)));
    }
    if (const auto unseen = unknown_if_unseen(place)) return *unseen;
    auto evidence = evidence_of_all(view, role);
    add_latch(evidence, view, role);
    return violated(fmt::format("{} {} is healthy but not in the latch, so it can't take over.",
                                display_name(role), master.node),
                    std::move(evidence));
}

}  // namespace

Verdict leaders_disagree(const Facts& facts, Role role) {
    const auto& view = facts.view;
    std::vector<std::string> named;
    std::string_view last_url;
    // In this time, each master has named its leader again and again. It may be empty.
    auto settled_from = Monotonic::min();
    auto settled_until = Monotonic::max();
    // At the agent's start, the masters may name their leader before that one has said so itself.
    const auto term =
        view.druid->history_of(role).failovers.empty() ? cluster::Epoch() : view.druid->term(role);
    for (const auto& master : view.druid->masters) {
        const auto* answers = master.role(role);
        const auto* newest = answers ? answers->leader.current(facts.now, term) : nullptr;
        if (!newest || newest->url.empty() || !answers->leads.current(facts.now)) continue;
        const auto since = names_one_leader_since(answers->leader);
        settled_from = std::max(settled_from, since.value_or(Monotonic::max()));
        settled_until = std::min(settled_until, answers->leader.newest()->answered.mono);
        if (std::exchange(last_url, newest->url) == newest->url) continue;
        auto leader = view.druid->named_by(newest->url);
        if (std::ranges::find(named, leader) == named.end()) named.push_back(std::move(leader));
    }
    if (named.empty())
        return unknown("No master names a leader.", evidence_of_named_leaders(view, role));
    if (named.size() == 1) return holds();
    // Masters read the leader's name in ZooKeeper. Without a quorum, some still have the old one.
    if (view.zookeeper && !facts.ensemble->proven) {
        return unknown("Masters name different leaders, but ZooKeeper has no quorum.",
                       evidence_of_named_leaders(view, role));
    }
    if (settled_from > settled_until) {
        return unknown(
            "Masters name different leaders. The next answers will show whether they still do.",
            evidence_of_named_leaders(view, role));
    }
    return violated(fmt::format("Masters name different leaders for the role {}: {}.",
                                display_name(role), enumerate(named)),
                    evidence_of_named_leaders(view, role))
        .after(session_timeout(view))
        .proved_at(settled_until);
}

Verdict latch_mismatch(const ClusterView& view, Role role, Monotonic now) {
    const auto claimants = view.druid->claimants(role, now);
    if (claimants.empty()) return holds_if_any_answered(view, role);
    if (const auto holder = holder_of_lock(view, role); !holder.empty()) {
        if (std::ranges::any_of(claimants, [&](const Master* one) { return one->is_at(holder); }))
            return holds();
        return violated(fmt::format("{} says that it is the leading {}, but the lock names {}.",
                                    claimants.front()->node, display_name(role),
                                    view.druid->named_by(holder)),
                        evidence_of_all(view, role))
            .after(session_timeout(view));
    }
    for (const auto* master : claimants) {
        const auto place = place_in_latch(view, role, *master, now);
        if (const auto unseen = unknown_if_unseen(place)) return *unseen;
        if (place == LatchPlace::first) return holds();
    }
    // A member that has just lost the ensemble still tells the latch as it was.
    auto epoch = view.druid->term(role);
    for (const auto* master : claimants)
        epoch = epoch & master->role(role)->leads.timeline().since_restart();
    if (!latch_of(view, role)->current(now, epoch))
        return unknown("The latch was read before the leader changed or restarted.");
    auto evidence = evidence_of_all(view, role);
    add_latch(evidence, view, role);
    return violated(
               fmt::format("{} says that it is the leading {}, but it does not hold the latch.",
                           claimants.front()->node, display_name(role)),
               std::move(evidence))
        .after(session_timeout(view));
}

Verdicts redirect_broken(const ClusterView& view, Role role, Monotonic now) {
    return evaluate_each_master(view, role, [&](const cluster::Master& master) {
        return redirect_of(view, role, master, *master.role(role), now);
    });
}

Verdicts standby_not_candidate(const ClusterView& view, Role role, Monotonic now) {
    return evaluate_each_master(view, role, [&](const cluster::Master& master) {
        return candidacy_of(view, role, master, now);
    });
}

}  // namespace druidwatch::invariants::role
