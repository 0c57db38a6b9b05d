#include "simulation/judge/notifications.hpp"

#include <ranges>

#include "alerting/rule_files/inhibitions.hpp"

namespace druidwatch::simulation {
namespace {

using alerting::Inhibition;
using invariants::Severity;

constexpr milliseconds first_page_after = 15s;     // group_wait
constexpr milliseconds first_warning_after = 50s;  // group_wait
constexpr milliseconds next_warning_after = 1min;  // group_interval

std::string group_of(const alerting::Alert& alert) {
    const auto& [cluster, tier, name, node, data_source] = alert.key;
    if (name == "HostDown") return name;
    return std::string(
        name_of(tier == Tier::coordinator || tier == Tier::overlord ? Tier::master : tier));
}

/// A lost host may have had the only copy of a segment, the primary, the only
/// master, and a member without which there is no quorum. None of these outages is the cause of
/// another one.
Tier outage_of(Tier tier, const Setup& setup) {
    if (tier == Tier::router || tier == Tier::balancer || tier == Tier::broker) return Tier::broker;
    const bool is_of_masters =
        tier == Tier::master || tier == Tier::coordinator || tier == Tier::overlord;
    if (is_of_masters && setup.count(Kind::master) == 1) return Tier::master;
    if (tier == Tier::zookeeper && setup.count(Kind::member) < 3) return tier;
    return tier == Tier::historical || tier == Tier::ingestion ? tier : Tier::cluster;
}

bool has_source(const Inhibition& inhibition, const alerting::Alert& source) {
    const bool is_severe =
        source.severity <= (inhibition.is_source_critical ? Severity::critical : Severity::warning);
    return is_severe && name_of(source.key.tier) == inhibition.source_tier &&
           source.key.name == inhibition.source;
}

}  // namespace

void Notifications::check_page(const std::string& name, const Alertmanager::Alert& alert,
                               Time now) {
    if (!alert.is_critical() || !alert.probable_cause.empty()) return;
    // Alertmanager also holds it back if only the other agent has proved the cause.
    if (setup_.has_second_agent && is_inhibited(alert, now)) return;
    const auto& [first, paged_at] =
        pages_.try_emplace(outage_of(alert.key.tier, setup_), name, now).first->second;
    const bool is_same_page =
        group_of(alerts_.at(first)) == group_of(alert) && now - paged_at <= first_page_after;
    const bool is_new = paged_.insert(name).second;
    if (!is_new || is_same_page) return;
    const bool is_one_of_router =
        (alert.key.tier == Tier::router) != (alerts_.at(first).key.tier == Tier::router);
    if (is_lost_host_ && is_one_of_router && setup_.count(Kind::router) == 1)
        return report_.excuse(now, name, Allowance::two_outages);
    note_second(name, first, now);
}

void Notifications::note_second(const std::string& second, const std::string& first, Time now) {
    const bool sees_causes = setup_.watches_zookeeper() == setup_.has_zookeeper() &&
                             setup_.watches_pods() == setup_.is_on_kubernetes &&
                             (setup_.watches(Kind::broker) || second != "broker NoneServing") &&
                             (setup_.watches(Kind::master) || !second.ends_with("NoLeader") ||
                              !first.ends_with("NoLeader"));
    if (!sees_causes) return report_.excuse(now, second, Allowance::unwatched_cause);
    report_.complain(now, fmt::format("a second message: {}, after {}", second, first));
}

bool Notifications::is_inhibited(const Alertmanager::Alert& alert, Time now) const {
    static const auto inhibitions = alerting::inhibitions({});
    return any_of(inhibitions, [&](const Inhibition& inhibition) {
        const bool is_target = name_of(alert.key.tier) == inhibition.target_tier &&
                               std::ranges::count(inhibition.targets, alert.key.name) > 0;
        const bool on_one_node = std::ranges::count(inhibition.equal, "node") > 0;

        return is_target &&
               any_of(alerts_ | std::views::values, [&](const alerting::Alert& source) {
                   return story_begins + now < source.resolved_at &&
                          has_source(inhibition, source) &&
                          (!on_one_node || source.key.node == alert.key.node);
               });
    });
}

void Notifications::check_warnings(Time now) {
    if (!is_lost_host_) return;
    std::map<std::string, std::set<std::string>> firing;
    for (const auto& [name, alert] : alerts_) {
        // A cluster without spares has warnings before the fault.
        const bool is_of_fault = alert.violated_since > story_begins + scenario_begins + 5s;
        if (alert.fires() && alert.severity == Severity::warning && is_of_fault)
            firing[group_of(alert)].insert(name);
    }
    std::erase_if(groups_, [&](const auto& one) { return !firing.contains(one.first); });
    for (auto& [key, names] : firing) {
        auto& group = groups_.try_emplace(key, Group{now + first_warning_after}).first->second;
        if (now < group.next_flush) continue;
        group.next_flush = now + next_warning_after;
        std::erase_if(names, [&](const std::string& name) {
            const auto& alert = alerts_.at(name);
            if (is_inhibited(alert, now)) return true;
            const bool is_excused = alert.key.tier == Tier::agent ||
                                    alert.key.name == "LeaderFlapping" ||
                                    is_inhibited(alert, now - 3s);
            if (is_excused) report_.excuse(now, name, Allowance::outlasts_cause);
            return is_excused;
        });
        if (std::ranges::includes(std::exchange(group.reported, names), names)) continue;
        const auto before = std::exchange(notified_, *names.begin());
        if (!before.empty()) note_second(notified_, before, now);
    }
}

}  // namespace druidwatch::simulation
