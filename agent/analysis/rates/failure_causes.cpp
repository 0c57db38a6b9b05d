#include "analysis/rates/failure_causes.hpp"

#include <algorithm>
#include <cmath>

#include "analysis/paths/to_brokers.hpp"
#include "cluster/all_checks.hpp"

namespace druidwatch::analysis {

namespace {

using cluster::OutcomeWindow;
using cluster::Signal;

/// The labels of the Brokers behind this load balancer or Router.
std::set<std::string> names_behind(const Facts& facts, const std::string& proxy) {
    std::set<std::string> names;
    const auto add = [&](const auto& node) {
        if (node.node != proxy) return;
        for (const auto* broker : brokers_behind(facts, node)) names.insert(broker->node);
    };
    std::ranges::for_each(facts.druid().balancers, add);
    std::ranges::for_each(facts.druid().routers, add);
    return names;
}

/// Whether the nodes of this tier together fail often enough to explain a proxy in front of them.
bool do_backends_explain(const Facts& facts, Tier tier, const std::string& proxy,
                         const OutcomeWindow& of_proxy) {
    constexpr double noise = 0.02;
    const auto rate = of_proxy.rate(facts.now, recent_span);
    if (rate.restarts > 1) return false;  // only the proxy itself refuses a connection
    const auto span = std::max<Monotonic::duration>(facts.now - rate.first_failure, 10s);

    const auto through_proxy = of_proxy.rate(facts.now, span);
    // With a query every 10 s, a backend may have shown no failure in that time by chance.
    constexpr double many_samples = 40;
    const auto longer_span = through_proxy.samples < many_samples ? OutcomeWindow::length : span;

    const auto brokers = names_behind(facts, proxy);
    const auto is_elsewhere = [&](const std::string& name) {
        return !brokers.contains(name) &&
               std::ranges::count(facts.druid().brokers, name, &cluster::Broker::node) > 0;
    };
    const auto is_still_used = [&](const std::string& name) {
        const auto* router = facts.druid().routers.find(proxy);
        const auto* broker = facts.druid().brokers.find(name);
        return router && broker && is_used_by(*router, *broker, facts.now);
    };
    double sum = 0;
    for (const auto& [key, node] : facts.view.recent_failures.nodes) {
        if (key.first != tier || is_elsewhere(key.second)) continue;
        const auto status = facts.status_of(tier, key.second);
        // By now, the proxy should have stopped using this node.
        if (status.status == Status::down && facts.now - status.since > 2 * recent_span &&
            !is_still_used(key.second))
            continue;
        double worst = 0;
        for (const auto& [check, window] : node.windows)
            worst = std::max({worst, window->rate(facts.now, span).share,
                              window->rate(facts.now, longer_span).repeated_share});
        if (worst >= noise) sum += worst;
    }
    // A query that hangs holds back the next ones, so the proxy's share may be much too high. With
    // few requests, it may also be too high by chance.
    return sum > 0 && 3 * sum + 1 / std::sqrt(1 + through_proxy.samples) >= through_proxy.share;
}

/// Whether a node of this tier, other than `except`, has stopped answering again and again.
bool is_another_away_often(const Facts& facts, Tier tier, const std::string& except) {
    const auto& recent = facts.view.recent_failures;
    return std::ranges::any_of(recent.nodes, [&](const auto& one) {
        const auto& [its_tier, name] = one.first;
        if (its_tier != tier || name == except) return false;
        const auto* window = recent.window(tier, name, Signal::liveness);
        return window && window->rate(facts.now, recent_span).runs > 1;
    });
}

}  // namespace

bool is_lost_only_here(const Facts& facts, Tier tier, const std::string& node) {
    const auto* window = facts.view.recent_failures.window(tier, node, Signal::liveness);
    if (!window || window->last_failure().http_status != 0) return false;
    const auto rate = window->rate(facts.now, recent_span);
    // The peer is asked every five seconds, and may miss short restarts. It may also miss short
    // pauses of a ZooKeeper member, which gets `ruok` only every ten seconds.
    const bool may_be_missed = rate.restarts > 0 || tier == Tier::zookeeper;
    if (rate.runs == 0 || (may_be_missed && rate.share < 0.2)) return false;
    // The reports must cover the whole fault, because a few reports may miss each pause. An agent
    // that has started during the fault gets its first report a little later.
    const auto since = std::clamp(facts.now - 30s, rate.first_failure,
                                  rate.first_failure + cluster::PeerObservation::fresh_for);
    bool is_reached = false;
    for_each_node(facts.view, [&](const auto& one) {
        const auto& by_peer = one.peer_observation;
        is_reached |= by_peer && one.node == node &&
                      facts.now - by_peer->heard <= cluster::PeerObservation::fresh_for &&
                      by_peer->reached_since <= since;
    });
    return is_reached;
}

bool do_brokers_explain(const Facts& facts, const std::string& entry_point,
                        const OutcomeWindow& window) {
    return do_backends_explain(facts, Tier::broker, entry_point, window);
}

bool has_other_cause(const Facts& facts, Tier tier, const std::string& node, Signal signal,
                     const std::set<Tier>& just_down) {
    const auto& window = *facts.view.recent_failures.window(tier, node, signal);
    if (is_lost_only_here(facts, tier, node)) return true;
    // Even the readiness of a load balancer is answered by a node behind it.
    if (tier == Tier::balancer)
        return do_brokers_explain(facts, node, window) ||
               do_backends_explain(facts, Tier::router, node, window);
    if (signal == Signal::liveness) return false;
    switch (tier) {
        case Tier::router:
            return do_brokers_explain(facts, node, window);
        case Tier::zookeeper:  // a new session needs the leader and a quorum
            return is_another_away_often(facts, tier, node);
        case Tier::metadata:  // a standby connects again some seconds after its primary is back
            return just_down.contains(tier);
        case Tier::coordinator:
        case Tier::overlord:
            return just_down.contains(Tier::zookeeper) || just_down.contains(Tier::metadata) ||
                   is_another_away_often(facts, Tier::zookeeper, {});
        default:
            return false;
    }
}

}  // namespace druidwatch::analysis
