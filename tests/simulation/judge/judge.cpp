#include "simulation/judge/judge.hpp"

#include "watch/health.hpp"

namespace druidwatch::simulation {
namespace {

/// For `Allowance::old_proof`: two intervals of the usual slow questions.
constexpr milliseconds oldest_proof = 20s;

/// For `Allowance::early_beginning`: how long after `since` the fault may have begun. That is one
/// timeout and one interval. But a new Overlord has no offsets at first, so a stream that stops
/// then has its last proof from before the election.
milliseconds unseen_after(Time since, std::string_view alert, const Past& past) {
    const auto hides_offsets = [&](Time election) { return abs(election - since) <= 30s; };
    const bool lacks_offsets = alert.contains("IngestionStopped") &&
                               any_of(past.leaders_of(Role::overlord).elections, hides_offsets);
    return lacks_offsets ? 60s : 5s;
}

/// `alert` is a name such as "master NoneServing" or "balancer Down lb1".
history::PartSet parts_broken_by(std::string_view alert) {
    const auto blank = alert.find(' ');
    const auto name = alert.substr(blank + 1);
    return watch::parts_broken_by({.key = {.tier = parse_tier(alert.substr(0, blank)).value(),
                                           .name = std::string(name.substr(0, name.find(' ')))}});
}

}  // namespace

bool Judge::Watched::is_about(std::string_view name) const {
    return alert.ends_with('*') ? name.starts_with(alert.substr(0, alert.size() - 1))
                                : name == alert;
}

bool Judge::Watched::was_true(Time from, Time to) const {
    return any_of(periods,
                  [&](Period period) { return period.from <= to && period.to + lasts >= from; });
}

Judge::Judge(const World& world, const Past& past, const Alertmanager& alertmanager, Report& report)
    : world_(world), past_(past), alertmanager_(alertmanager), report_(report) {
    Expectations expected{world, past};
    for (const auto add :
         {expect_of_zookeeper, expect_of_databases, expect_of_masters, expect_of_ingestion,
          expect_of_queries, expect_of_nodes, expect_of_intermittent_faults})
        add(expected);
    for (const auto& one : expected.all) all_.push_back({one, parts_broken_by(one.alert)});
}

void Judge::step() {
    const auto now = world_.now;
    planned_.step();
    for (auto& one : all_) {
        const bool was_true = std::exchange(one.is_true_now, one.is_true());
        if (!one.is_true_now) continue;
        if (!was_true) {
            one.periods.push_back({now, now});
            one.provable_since = now;
            one.was_demanded = one.was_excused = false;
        }
        one.periods.back().to = now;
        if (one.within) check_deadline(one);
    }
}

void Judge::check_deadline(Watched& one) {
    const auto now = world_.now;
    if (one.breaks.none() && planned_.explains(one.alert)) one.planned_until = now;
    // While a server fails again and again, one alert tells of all its failures.
    const auto fails_often = [&](const Server* its) {
        return past_.is_recent(past_.losses().of(*its).often_at, 2min);
    };
    if (const auto obstacle = any_of(one.proof.about, fails_often) ? Allowance::second_fault
                                                                   : past_.obstacle_to(one.proof)) {
        one.obstacle = obstacle;
        one.provable_since = now;
    }
    if (const auto silent = count_if(one.proof.about, &Server::is_silent);
        std::exchange(one.silent_servers, silent) != silent)
        one.cause_changed_at = now;
    if (now - std::max(one.periods.back().from, one.planned_until) <= one.within) return;
    const auto waited = now - one.provable_since;
    const bool is_due = waited > one.within &&
                        (now - one.cause_changed_at > one.within || waited > 2 * *one.within);
    if (is_due && !std::exchange(one.was_demanded, true)) ++report_.row_of(one.alert).demanded;
    if (alertmanager_.fires(one.alert)) return;
    if (is_due) {
        report_.complain(now, fmt::format("missed: {} within {}", one.alert, human(*one.within)));
    } else if (!std::exchange(one.was_excused, true)) {
        report_.excuse(now, one.alert,
                       waited > one.within ? Allowance::changing_cause : *one.obstacle);
    }
}

const Judge::Watched* Judge::explanation_of(const std::string& name, Time from, Time to) const {
    const Watched* found = nullptr;
    for (const auto& one : all_) {
        if ((!found || !one.allowance) && one.was_true(from, to) && one.is_about(name))
            found = &one;
    }
    return found;
}

void Judge::check_new(const std::string& name, const Alertmanager::Alert& alert) {
    const auto now = world_.now;
    ++report_.row_of(name).fired;
    const auto* current = explanation_of(name, now, now);
    const auto* reason =
        current ? current
                : explanation_of(
                      name, past_.answers_are_from() - world_.setup.stretched(oldest_proof), now);
    if (!reason)
        return report_.complain(now, fmt::format("false: {}: {}", name, alert.description));
    const auto is_true = [&](const Watched& one) {
        return one.is_true_now && !one.allowance && one.is_about(name);
    };
    if (none_of(all_, is_true))
        report_.excuse(now, name,
                       current && current->allowance ? *current->allowance : Allowance::old_proof);
    const auto since = std::chrono::duration_cast<Time>(alert.violated_since - story_begins);
    if (reason->allowance == Allowance::event ||
        explanation_of(name, since - world_.setup.stretched(oldest_proof), since + judged_every))
        return;
    if (explanation_of(name, since,
                       since + world_.setup.stretched(unseen_after(since, name, past_))))
        return report_.excuse(now, name, Allowance::early_beginning);
    if (past_.blind_at() >= since) return report_.excuse(now, name, Allowance::out_of_sight);
    report_.complain(
        now, fmt::format("wrong beginning: {}: all was right at {}", name, clock_time(since)));
}

void Judge::check_planned(const std::string& name, const Alertmanager::Alert& alert) {
    // A cluster without spares has warnings before the window.
    const bool is_new = alert.violated_since > story_begins + scenario_begins + 5s;
    if (is_new && alert.severity <= invariants::Severity::warning && planned_.is_all_planned())
        report_.complain(world_.now, "sent in its maintenance window: " + name);
}

history::ByPart<Judge::Ground> Judge::grounds_to_break() const {
    history::ByPart<Ground> grounds{};
    for (const auto& one : all_) {
        for (std::size_t part = 0; one.is_true_now && part < grounds.size(); ++part) {
            if (!one.breaks[part]) continue;
            grounds[part].is_true |= !one.allowance;
            if (one.allowance) grounds[part].allowance = one.allowance;
        }
    }
    return grounds;
}

bool Judge::is_any_left() const {
    return any_of(alertmanager_.alerts(), [&](const auto& one) {
        const auto may_stay = [&](const Watched& its) {
            const bool stays_long = its.allowance == Allowance::event ||
                                    its.allowance == Allowance::kept ||
                                    its.allowance == Allowance::unseen_node;
            return (its.is_true_now || (stays_long && its.was_true(world_.now, world_.now))) &&
                   its.is_about(one.first);
        };
        return one.second.fires() && none_of(all_, may_stay);
    });
}

std::optional<Allowance> Judge::reason_to_stay(const std::string& name,
                                               const Alertmanager::Alert& alert) const {
    const auto now = world_.now;
    if (!alert.is_critical() && past_.is_recent(past_.losses().often_at(), 5min))
        return Allowance::with_series;
    if (explanation_of(name, now - 7min, now) &&
        any_of(alert.starts, [](const auto& of_agent) { return of_agent.second.size() >= 4; }))
        return Allowance::kept;
    const bool may_lack_node =
        !alert.key.node.empty() || (alert.key.tier == Tier::broker && !world_.setup.entry_point());
    if (past_.is_recent(past_.restarted_at(), may_lack_node ? 11min : 70s))
        return Allowance::unseen_node;
    return {};
}

void Judge::check_left() {
    const auto now = world_.now;
    for (const auto& [name, alert] : alertmanager_.alerts()) {
        if (!alert.fires() || explanation_of(name, now - oldest_proof, now)) continue;
        if (const auto allowance = reason_to_stay(name, alert); !allowance) {
            report_.complain(now, "not resolved: " + name);
        } else if (excused_for_staying_.emplace(name, *allowance).second) {
            report_.excuse(now, name, *allowance);
        }
    }
}

}  // namespace druidwatch::simulation
