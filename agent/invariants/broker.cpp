#include "invariants/broker.hpp"

#include <fmt/format.h>

#include "invariants/life.hpp"
#include "invariants/told_processes.hpp"
#include "invariants/witness.hpp"

namespace druidwatch::invariants::broker {
namespace {

using cluster::Broker;
using cluster::ClusterView;
using cluster::EvidenceList;
using cluster::Reach;

EvidenceList evidence_of(const Broker& broker) {
    EvidenceList list;
    add_evidence(list, broker.node, broker.ready,
                 [](bool ready) { return ready ? "readiness: 200" : "readiness: 503"; });
    add_evidence(list, broker.node, broker.query, [](bool) { return "SELECT 1: answered"; });
    return list;
}

bool is_silent_to_queries(const Broker& broker, Monotonic now) {
    const auto* ready = broker.ready.current(now);
    return ready && *ready && cluster::reach(broker.query, now) == Reach::silent;
}

/// The druid.service of all Brokers in the configuration that Druid ships.
constexpr std::string_view usual_service = "druid/broker";

/// The Brokers of one druid.service. A Router chooses among Brokers by their service.
struct Group {
    std::string service;  ///< empty if its only Broker does not tell it
    int serving = 0;
    bool is_down = false;      ///< it is certain that no Broker of it serves
    bool may_be_busy = false;  ///< a Broker is ready, but silent to queries
    std::vector<std::string> unclear;
    std::vector<const Broker*> brokers;

    EvidenceList evidence() const {
        EvidenceList all;
        for (const auto* one : brokers)
            std::ranges::move(evidence_of(*one), std::back_inserter(all));
        return all;
    }
};

/// Groups the Brokers by service. If any Broker has another service than the usual one, a Broker
/// that does not tell its service may belong to any group, or be the only one of its service.
std::vector<Group> groups_of(const ClusterView& view, Monotonic now) {
    const auto& brokers = view.druid->brokers;
    const bool may_differ = std::ranges::any_of(brokers, [](const Broker& broker) {
        return !broker.service_name().empty() && broker.service_name() != usual_service;
    });
    std::vector<Group> groups;
    std::vector<std::string> of_any_group;
    for (const auto& broker : brokers) {
        const auto service = may_differ ? broker.service_name() : std::string(usual_service);
        auto group =
            service.empty() ? groups.end() : std::ranges::find(groups, service, &Group::service);
        if (group == groups.end()) {
            group = groups.insert(group, {.service = service, .is_down = true});
        }
        group->brokers.push_back(&broker);
        const auto serving = serves(view, broker, now);
        if (serving == true) ++group->serving;
        group->is_down = group->is_down && serving == false;
        if (is_silent_to_queries(broker, now)) group->may_be_busy = true;
        if (!serving || service.empty()) group->unclear.push_back(broker.node);
        if (serving != false && service.empty()) of_any_group.push_back(broker.node);
    }
    for (auto& group : groups) {
        if (group.service.empty()) continue;
        std::ranges::copy(of_any_group, std::back_inserter(group.unclear));
    }
    return groups;
}

/// "Broker", or "Broker of druid/broker-hot" if there are several groups.
std::string display_name(const Group& group, const std::vector<Group>& groups) {
    return groups.size() == 1 ? "Broker" : "Broker of " + group.service;
}

/// Applies `rule` to each group and returns the worst verdict.
template <class Rule>
Verdict worst_of(const std::vector<Group>& groups, const Rule& rule) {
    auto worst = holds();
    for (const auto& group : groups) {
        auto verdict = rule(group, display_name(group, groups));
        const bool is_worse = verdict.state == State::violated
                                  ? worst.state != State::violated
                                  : verdict.state == State::unknown && worst.state == State::holds;
        if (is_worse) worst = std::move(verdict);
    }
    return worst;
}

Verdict unclear(const Group& group) {
    if (group.service.empty()) {
        return unknown(fmt::format("{} does not tell its druid.service.", group.unclear.front()),
                       group.evidence());
    }
    return unknown(fmt::format("It is not known whether {} can serve.", enumerate(group.unclear)),
                   group.evidence());
}

/// The verdict of NoneServing if the agent knows no Broker, see `are_missing`.
Verdict none_runs(const ClusterView& view, Monotonic now) {
    if (!told_processes(view, now)) {
        return unknown("It is not known which processes of Druid run.");
    }
    const auto& told = *last_told_processes(view);
    const auto who = view.zookeeper ? "announcements" : "the leading Coordinator";
    const auto historicals = enumerate(names_of_kind(*told.answer, "HISTORICAL"));
    return violated("Druid runs without a Broker, so it answers no queries.",
                    {said(who, told, fmt::format("Historicals: {}; no Broker", historicals))});
}

/// A Router that has no Broker for a service to which it sends queries; nullptr if there is none.
/// Only Routers tell of a service whose Brokers all died before the agent started.
const cluster::Router* router_without_broker(const ClusterView& view, Monotonic now) {
    const auto found = std::ranges::find_if(view.druid->routers, [&](const auto& router) {
        const auto* has_all_brokers = router.healthy.current(now);
        return has_all_brokers && !*has_all_brokers;
    });
    return found == view.druid->routers.end() ? nullptr : &*found;
}

/// Whether a Router says that it has a Broker for each service to which it sends queries.
bool does_a_router_have_all_brokers(const ClusterView& view, Monotonic now) {
    return std::ranges::any_of(view.druid->routers, [&](const auto& router) {
        const auto* has_all_brokers = router.healthy.current(now);
        return has_all_brokers && *has_all_brokers && router.tells_brokers;
    });
}

/// "Broker b1:8082 does not see h1:8083 and sees h2:8083 too, unlike the Coordinator."
std::string differences(const std::string& broker, const cluster::ServersSeen& seen,
                        const cluster::ServersSeen& known) {
    std::vector<std::string> missing;
    std::vector<std::string> extra;
    std::ranges::set_difference(known.historicals, seen.historicals, std::back_inserter(missing));
    std::ranges::set_difference(seen.historicals, known.historicals, std::back_inserter(extra));
    std::vector<std::string> parts;
    if (!missing.empty()) parts.push_back("does not see " + enumerate(missing));
    if (!extra.empty()) parts.push_back("sees " + enumerate(extra) + " too");
    return fmt::format("Broker {} {}, unlike the Coordinator.", broker, fmt::join(parts, " and "));
}

/// The Historicals of which the Broker knows no segment, although the Coordinator says that they
/// hold some.
std::vector<std::string> without_segments(const cluster::ServersSeen& seen,
                                          const cluster::ServersSeen& known) {
    std::vector<std::string> servers;
    std::ranges::set_difference(seen.empty, known.empty, std::back_inserter(servers));
    return servers;
}

/// Judges a Broker that knows no segment of some Historicals, unlike the Coordinator.
Verdict lacks_segments(const Broker& broker, const std::vector<std::string>& historicals,
                       Monotonic now) {
    const auto* settings = broker.settings.current(now);
    if (!settings) {
        return unknown(
            fmt::format("{} does not tell its properties. It may ignore the segments of "
                        "{} on purpose.",
                        broker.node, enumerate(historicals)));
    }
    if (!settings->watches_all) return holds();
    // The Coordinator is the first to know when a Historical loads its first segments. So the
    // Broker gets time.
    return violated(fmt::format("Broker {} does not know the segments of {}, so its answers lack "
                                "their data.",
                                broker.node, enumerate(historicals)),
                    {said(broker.node, *broker.servers.newest(),
                          "no segments of " + enumerate(historicals))})
        .after(lacks_segments_hold);
}

/// Whether the Broker fails the query although it can be reached: it answers with an error or not
/// at all.
bool fails_query(const Broker& broker, Monotonic now) {
    const auto reached = cluster::reach(broker.query, now);
    return reached == Reach::rejected || reached == Reach::silent;
}

/// Whether the last two answers agree about this server.
bool is_steady(const cluster::Track<cluster::ServersSeen>& track, const std::string& server,
               bool listed) {
    const auto last = track.observations() | std::views::take(cluster::server_lists_compared);
    return std::ranges::all_of(last, [&](const auto& seen) {
        return seen.answer &&
               std::ranges::binary_search(seen.answer->historicals, server) == listed;
    });
}

/// Whether Broker and Coordinator differ about the same server in their last two answers. They are
/// asked at different times. So while Historicals restart one after the other, each lacks another
/// one.
bool differ_steadily(const cluster::Broker& broker, const cluster::Master& leader) {
    const auto& known = leader.servers.newest()->answer->historicals;
    std::vector<std::string> differing;
    std::ranges::set_symmetric_difference(known, broker.servers.newest()->answer->historicals,
                                          std::back_inserter(differing));
    return std::ranges::any_of(differing, [&](const auto& server) {
        const bool listed = std::ranges::binary_search(known, server);
        return is_steady(leader.servers, server, listed) &&
               is_steady(broker.servers, server, !listed);
    });
}

}  // namespace

std::optional<bool> serves(const ClusterView& view, const Broker& broker, Monotonic now) {
    const auto* ready = broker.ready.current(now);
    if (!ready) {
        const auto life = life_of(view, broker, now);
        return life == Life::down ? std::optional(false) : std::nullopt;
    }
    if (!*ready) return false;
    if (broker.query.current(now)) return true;
    // A Broker that runs as many queries as it may (druid.query.scheduler.numThreads) denies
    // further ones with 429. So it answers queries.
    const auto* failure = broker.query.failure(now);
    if (failure && failure->reason == Reason::exhausted) return true;
    // If the last query could not connect (`Reach::down`), it was sent before the Broker came back.
    // So it does not tell whether queries work now.
    if (!fails_query(broker, now)) return {};
    // A Broker that is silent to both questions, or was until a moment ago, may have been cut off
    // from the agent.
    const auto asked = broker.query.newest()->asked.mono;
    const bool was_cut_off =
        broker.ready.newest()->asked.mono < asked || broker.ready.silent_at() > asked;
    const bool is_silent = cluster::reach(broker.query, now) == Reach::silent;
    return is_silent && was_cut_off ? std::nullopt : std::optional(false);
}

bool are_missing(const ClusterView& view) {
    const auto* told = last_told_processes(view);
    return view.druid->brokers.empty() && told &&
           !names_of_kind(*told->answer, "HISTORICAL").empty() &&
           names_of_kind(*told->answer, "BROKER").empty();
}

std::optional<cluster::Evidence> unwatched_brokers(const ClusterView& view, Monotonic now) {
    const auto& brokers = view.druid->brokers;
    for (const auto& broker : brokers) {
        const auto* seen = broker.servers.current(now);
        if (!seen || seen->brokers.size() <= brokers.size()) continue;
        return said(broker.node, *broker.servers.newest(),
                    fmt::format("Druid has the Brokers {}. Write the address of each in `brokers`, "
                                "or set `discovery`",
                                enumerate(seen->brokers)));
    }
    return {};
}

std::optional<int> fewest_serving(const ClusterView& view, Monotonic now) {
    if (router_without_broker(view, now)) return 0;
    const auto groups = groups_of(view, now);
    const bool is_known =
        std::ranges::all_of(groups, [](const Group& group) { return group.unclear.empty(); });
    if (!is_known) return {};
    const auto fewest = std::ranges::min(groups | std::views::transform(&Group::serving));
    if (fewest == 1 && unwatched_brokers(view, now)) return {};
    return fewest;
}

Verdict none_serving(const ClusterView& view, Monotonic now) {
    if (view.druid->brokers.empty()) return none_runs(view, now);
    auto verdict = worst_of(groups_of(view, now), [&](const Group& group, const auto& title) {
        if (group.serving > 0) return holds();
        const bool is_of_unknown_service = group.is_down && group.service.empty();
        if (is_of_unknown_service && does_a_router_have_all_brokers(view, now)) return holds();
        if (!group.unclear.empty()) return unclear(group);
        auto none_serves = violated(
            fmt::format("No {} is ready and answers SELECT 1: Druid answers no queries.", title),
            group.evidence());
        return group.may_be_busy ? std::move(none_serves).after(busy_hold) : none_serves;
    });
    const auto* router = router_without_broker(view, now);
    if (verdict.state == State::violated || !router) return verdict;
    return violated(fmt::format("Router {} has no Broker for a druid.service to which it sends "
                                "queries, so Druid does not answer them.",
                                router->node),
                    {said(router->node, *router->healthy.newest(),
                          "a service has no Broker, see /druid/router/v1/brokers")})
        .after(busy_hold);
}

Verdict no_redundancy(const ClusterView& view, Monotonic now) {
    const auto& brokers = view.druid->brokers;
    const auto replaced = std::ranges::find_if(brokers, [&](const Broker& broker) {
        return may_be_replaced(view, broker, broker.ready, now);
    });
    return worst_of(groups_of(view, now), [&](const Group& group, const std::string& title) {
        if (group.serving > 1) return holds();
        if (!group.unclear.empty()) return unclear(group);
        if (replaced != brokers.end())
            return unknown(fmt::format("A new Broker may have replaced {}.", replaced->node),
                           group.evidence());
        if (group.serving == 0)
            return violated(fmt::format("No {} serves.", title), group.evidence());
        if (!view.druid->knows_all_masters)
            return unknown("The agent was not told yet which Brokers there are.", group.evidence());
        if (auto others = unwatched_brokers(view, now))
            return unknown("Druid has Brokers that are not watched.", {*std::move(others)});
        return violated(
            fmt::format("Only one {} serves. If it fails, Druid answers no queries.", title),
            group.evidence());
    });
}

Verdicts node_down(const ClusterView& view, Monotonic now) {
    return judge_each(view.druid->brokers, [&](const Broker& broker) {
        const auto life = life_of(view, broker, now);
        if (life == Life::up || (life == Life::down && was_removed(view, broker))) return holds();
        return process_down(life, "Broker", broker.node, broker.reached_by(now),
                            evidence_of(broker));
    });
}

Verdicts query_fails(const ClusterView& view, Monotonic now) {
    return judge_each(view.druid->brokers, [&](const Broker& broker) {
        const auto* ready = broker.ready.current(now);
        if (!ready || !broker.query.evidence(now)) {
            return unknown(
                fmt::format("{} has not yet said whether it is ready and answers SELECT 1.",
                            broker.node),
                evidence_of(broker));
        }
        if (!*ready || !fails_query(broker, now)) return holds();
        return violated(
            fmt::format("Broker {} says that it is ready, but fails SELECT 1.", broker.node),
            evidence_of(broker));
    });
}

Verdicts not_ready(const ClusterView& view, Monotonic now) {
    return judge_each(view.druid->brokers, [&](const Broker& broker) {
        const auto* ready = broker.ready.current(now);
        if (!ready) {
            return unknown(fmt::format("{} did not say whether it is ready.", broker.node),
                           evidence_of(broker));
        }
        if (*ready) return holds();
        return violated(fmt::format("Broker {} runs but is not ready.", broker.node),
                        evidence_of(broker));
    });
}

Verdicts view_diverges(const ClusterView& view, Monotonic now) {
    const auto leaders = view.druid->claimants(cluster::Role::coordinator, now);
    const auto* leader = leaders.size() == 1 ? leaders.front() : nullptr;
    const auto* known = leader ? leader->servers.current(now) : nullptr;
    return judge_each(view.druid->brokers, [&](const Broker& broker) {
        const auto* seen = broker.servers.current(now);
        if (!known || !seen) {
            return unknown(
                "The leading Coordinator or the Broker did not say which servers it sees.");
        }
        if (known->historicals == seen->historicals) {
            const auto unseen = without_segments(*seen, *known);
            return unseen.empty() ? holds() : lacks_segments(broker, unseen, now);
        }
        if (!differ_steadily(broker, *leader)) {
            return unknown(
                "The next answers will show whether the Broker and the leading Coordinator see "
                "different servers.");
        }
        return violated(
            differences(broker.node, *seen, *known),
            {said(broker.node, *broker.servers.newest(), "sees " + enumerate(seen->historicals)),
             said(leader->node, *leader->servers.newest(),
                  "sees " + enumerate(known->historicals))});
    });
}

}  // namespace druidwatch::invariants::broker
