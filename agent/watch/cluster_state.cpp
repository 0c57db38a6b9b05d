#include "watch/cluster_state.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "alerting/changes_before.hpp"
#include "alerting/owners.hpp"
#include "analysis/lost_hosts.hpp"
#include "analysis/restarts.hpp"
#include "base/masking.hpp"
#include "cluster/all_checks.hpp"
#include "cluster/cluster_view.hpp"
#include "cluster/peer_reach.hpp"
#include "cluster/zookeeper/memberships.hpp"
#include "invariants/failing_checks.hpp"
#include "invariants/ingestion/late_data.hpp"
#include "invariants/intermittent/service_states.hpp"
#include "invariants/metadata/metadata.hpp"
#include "invariants/unknown_verdicts.hpp"
#include "watch/accepted_losses.hpp"
#include "watch/follow_changes.hpp"
#include "watch/health.hpp"
#include "watch/planned_failovers.hpp"

namespace druidwatch::watch {
namespace {

using Seconds = std::chrono::duration<double>;

const std::vector<double> answer_bounds{0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025,
                                        0.05,   0.1,   0.25,   0.5,   1,    2.5};
const std::vector<double> failover_bounds{0.1, 0.5, 1, 2, 5, 10, 20, 40, 60, 120, 300, 900, 3600};

}  // namespace

ClusterState::ClusterState(const config::Cluster& cluster, const config::Global& global,
                           const config::Alerting& alerting, Instant now)
    : global_(global), view_(cluster::empty_view(cluster, global, now)) {
    use_settings(alerting);
}

cluster::Effects ClusterState::apply(Input input, Instant at) {
    std::visit([](auto& one) { mask_texts(one); }, input);  // an `Answer` is masked already
    const auto effects = std::visit([&](const auto& one) { return take(one, at); }, input);
    has_news_ = has_news_ || effects.changed;
    if (recorded_) recorded_->push_back({view_.name, at, std::move(input)});
    return effects;
}

cluster::Effects ClusterState::take(const cluster::Answer& answer, Instant at) {
    const auto effects = record_answer(view_, answer, global_);
    if (effects.suspect) fast_polling_.note_change(*effects.suspect, at.mono, answer.node());
    return effects;
}

cluster::Effects ClusterState::take(const cluster::NodeList& nodes, Instant) {
    if (view_.druid) set_nodes(*view_.druid, nodes, global_);
    return {.changed = true};
}

cluster::Effects ClusterState::take(const HostNames& names, Instant) {
    view_.same_hosts.clear();
    for (const auto& [host, same_as] : names.aliases) view_.same_hosts.emplace(host, same_as);
    return {.changed = true};
}

cluster::Effects ClusterState::take(const PeerUpdate& update, Instant at) {
    const auto asked = at + -update.asked_ago;
    const bool reaches_others = record_peer_report(view_, update.peer, update.reach, asked);
    const bool proves_others = peers_.hear(update.peer, update.proved, asked.mono);
    const bool may_prove_an_end = std::ranges::any_of(alerts(), alerting::fires_without_proof);
    return {.changed = reaches_others || proves_others || may_prove_an_end};
}

cluster::Effects ClusterState::take(const Pause& pause, Instant) {
    lifecycle_.leave_out(pause.length);
    for (auto& [key, violation] : view_.recent_failures.violations)
        violation.hold.leave_out(pause.length);
    return {};
}

cluster::Effects ClusterState::take(const cluster::ServerList& servers, Instant) {
    set_servers(view_, servers, global_);
    return {.changed = true};
}

cluster::Effects ClusterState::take(const cluster::KubernetesView& kubernetes, Instant) {
    if (view_.kubernetes) view_.kubernetes.edit() = kubernetes;
    return {.changed = true};
}

cluster::Effects ClusterState::take(const Certificates& certificates, Instant) {
    view_.certificates = {};
    if (!certificates.ends.empty()) view_.certificates.edit() = certificates;
    return {.changed = true};
}

cluster::Effects ClusterState::take(const OtherWindows& others, Instant at) {
    windows_.resize(windows_of_file_);
    std::ranges::copy(others.windows, std::back_inserter(windows_));
    std::vector<std::string> expected_back;
    for (const auto& window : others.windows) {
        if (window.accepts_loss) accept_loss(window.from, at);
        std::ranges::copy(window.awaited, std::back_inserter(expected_back));
    }
    view_.expected_back = std::move(expected_back);
    return {.changed = true};
}

/// An acceptance comes again with each change of a window, and after a restart. It must never
/// concern what has gone later.
void ClusterState::accept_loss(WallTime given, Instant now) {
    constexpr milliseconds clock_of_peer_ahead = 1min;
    if (std::ranges::count(acceptances_, given) > 0) return;
    acceptances_.push_back(given);
    if (given > now.wall + clock_of_peer_ahead) return;  // this clock was set back
    const auto at = now.mono - std::max<Monotonic::duration>(now.wall - given, 0s);
    accepted_at_ = std::max(accepted_at_.value_or(at), at);
    if (view_.druid) view_.druid->data.edit().accept_losses(*accepted_at_);
    if (at >= view_.started.mono) accept_missing_spares(view_, now.mono);
}

cluster::PlannedAbsences ClusterState::planned_absences(Instant now) const {
    cluster::PlannedAbsences planned{.accepted_at = accepted_at_};
    for (const auto& window : windows_) {
        if (window.from > now.wall || !window.may_concern(view_.name)) continue;
        const auto end = now.mono + (window.to - now.wall);
        for (const auto& node : window.nodes)
            planned.window_ends[node] = std::max(planned.window_end(node).value_or(end), end);
    }
    return planned;
}

cluster::Effects ClusterState::take(const cluster::KnownSpares& known, Instant) {
    cluster::restore(view_, known);
    return {.changed = true};
}

cluster::Effects ClusterState::take(const cluster::Arrivals& earlier, Instant) {
    if (view_.druid) view_.druid->arrivals.edit().restore(earlier);
    return {.changed = true};
}

cluster::Effects ClusterState::take(const cluster::SizeHistory& sizes, Instant) {
    if (view_.druid) view_.druid->data.edit().sizes.edit() = sizes;
    return {.changed = true};
}

cluster::Effects ClusterState::take(const cluster::AnsweredQueries& answered, Instant) {
    if (!view_.druid) return {};
    for (auto& query : view_.druid->named_queries) {
        for (const auto& one : answered.all) query.restore(one);
    }
    return {.changed = true};
}

/// Whether `node` is a host:port that the view does not have. Other alerts name a supervisor or a
/// query.
bool ClusterState::is_removed(const std::string& node) const {
    bool is_watched = false;
    for_each_node(view_, [&](const auto& one) { is_watched |= one.node == node; });
    return node.contains(':') && !is_watched;
}

bool ClusterState::evaluate(Instant now) {
    give_up_losses(view_, windows_, now.wall);
    const analysis::Facts facts(view_, now.mono);
    view_.lost_hosts = analysis::lost_hosts(facts);
    view_.restarts = analysis::follow_restarts(facts);
    if (std::exchange(has_news_, false)) follow_changes(view_, facts, now);
    if (view_.metadata) invariants::metadata::note_end_of_outage(*view_.metadata, facts);
    auto drafts = invariants::apply_rules(facts);
    for (const auto id : invariants::ServiceStates(view_.recent_failures, facts).step(drafts))
        fast_polling_.note_doubt(id, now.mono);
    evaluated_ = apply_stages(std::move(drafts), facts);
    count_holds(view_.recent_failures, evaluated_, now.mono);
    if (view_.druid) invariants::late_data::remember(*view_.druid, evaluated_, now.mono);
    auto inputs =
        alerting::make_alert_inputs(view_.name, evaluated_.rows(), overrides_, &lifecycle_);
    const auto is_turned_off = [&](const invariants::Invariant& row, const std::string& node) {
        return alerting::is_turned_off(view_.name, row, node, overrides_);
    };
    view_.failing_checks = follow_failing_checks(evaluated_, facts);
    view_.unknown_verdicts = follow_unknown_verdicts(evaluated_, facts, is_turned_off);
    // What ends right after an accepted loss was not repaired. Forgetting a node takes a moment.
    const bool is_accepted = accepted_at_ > now.mono - 15s;
    for (auto& input : inputs) input.is_accepted |= is_accepted;
    alerting::add_peer_verdicts(inputs, peers_, now.mono);
    alerting::add_absent_nodes(inputs, {facts, evaluated_.rows()}, restart_grace_);
    const bool changed = lifecycle_.step(
        inputs, now, [&](const auto& node) { return is_accepted || is_removed(node); });
    fast_polling_.note_pending(lifecycle_.pending(), now.mono);
    count_failovers();
    return changed;
}

void ClusterState::restore(std::span<const alerting::RememberedAlert> remembered, Instant now) {
    // A new agent may not know the Druid processes on a lost host, or lost workers and supervisors.
    // So it can't prove the loss.
    for (const auto& one : remembered) {
        const auto& key = one.alert.key;
        const auto* row = invariants::find({key.tier, key.name});
        if (!row) continue;
        if (row->id == invariants::rows::no_workers && view_.druid) view_.druid->had_workers = true;
        if (one.alert.state != alerting::AlertState::firing) continue;
        if (row->id == invariants::rows::lost_supervisor && view_.druid)
            view_.druid->ingestion.edit().remember_loss(
                key.node, now + (one.alert.violated_since - now.wall));
        if (row->id == invariants::rows::not_published && view_.druid)
            view_.druid->ingestion.edit().remember_failed_publishing(key.node, now.mono);
        if (row->id == invariants::rows::not_kept && view_.druid)
            view_.druid->ingestion.edit().remember_rows_not_kept(key.node, now.mono);
        if (row->id.name == invariants::rows::data_late.name && view_.druid)
            view_.druid->found_late[key.node] = now.mono;
        if (row->of_a_host) view_.lost_hosts.try_emplace(view_.host_of(key.node));
        restore_proof(view_.recent_failures, *row, key.node,
                      now.mono + alerting::Lifecycle::settling);
    }
    lifecycle_.restore(remembered, now);
}

void ClusterState::use_settings(const config::Alerting& alerting) {
    overrides_ = alerting.overrides;
    restart_grace_ = alerting.restart_grace;
    auto windows = alerting.maintenance;
    std::ranges::copy(windows_ | std::views::drop(windows_of_file_), std::back_inserter(windows));
    windows_ = std::move(windows);
    windows_of_file_ = alerting.maintenance.size();
    lifecycle_.set_flap_damping(alerting.flap_damping);
}

void ClusterState::reconfigure(const config::Cluster& was, const config::Cluster& is,
                               const config::Config& config) {
    global_ = config.global;
    fast_polling_ = {};
    cluster::reconfigure(view_, was, is, global_);
    use_settings(config.alerting);
}

std::optional<Monotonic> ClusterState::next_deadline(Monotonic now) const {
    std::optional<Monotonic> first;
    for (const auto& at : {lifecycle_.next_deadline(), cluster::next_staleness(view_, now),
                           cluster::next_peer_observation_ends(view_, now), peers_.next_end(now),
                           fast_polling_.next_end(now)}) {
        if (at && (!first || *at < *first)) first = at;
    }
    return first;
}

bool ClusterState::complete() const {
    if (const auto& api = view_.kubernetes; api && !api->was_listed && api->error.empty())
        return false;
    // With `discovery: dns`, the first checks go to the name server.
    bool all = !view_.druid || std::ranges::none_of(view_.druid->unresolved, [](const auto& name) {
        return name.error.empty();
    });
    cluster::for_each_history(view_, [&](const cluster::CheckId& asked, const auto& history) {
        all = all && (history.newest() || !asked.check.is_needed_for_first_view());
    });
    return all;
}

ClusterSnapshot ClusterState::snapshot(Instant now) const {
    auto headroom = invariants::headroom({view_, now.mono});
    auto its_alerts = alerts();
    for (auto& alert : its_alerts) {
        alerting::apply_windows(windows_, alert, now.wall);
        alerting::add_owner(alert, view_);
    }
    alerting::add_changes_before(its_alerts, view_);
    auto health = health_of(view_, evaluated_.rows(), headroom, its_alerts, now);
    const auto open = alerting::open_windows(windows_, now.wall);
    const auto in_maintenance = parts_in_maintenance(view_.name, health, its_alerts, open,
                                                     planned_failovers(view_, open, now.mono));
    return {.view = view_,
            .evaluated = evaluated_,
            .headroom = std::move(headroom),
            .health = std::move(health),
            .complete = complete(),
            .counters = counters_,
            .alerts = std::move(its_alerts),
            .in_maintenance = in_maintenance};
}

void ClusterState::count_answer(const probes::ProbeReport& report) {
    // A login that waits for its next try is reported as failed without being asked.
    const bool was_asked = report.duration > std::chrono::nanoseconds{0};
    if (!was_asked) return;
    auto& all = counters_.answer_times;
    auto of_check = std::ranges::find_if(all, [&](const AnswerTimes& one) {
        return one.tier == report.tier && one.check == report.check;
    });
    if (of_check == all.end()) {
        all.reserve(all.size() + 1);  // saves memory: a new check is rare
        all.push_back(
            {.tier = report.tier, .check = report.check, .duration = {.bounds = answer_bounds}});
        of_check = std::prev(all.end());
    }
    of_check->duration.observe(Seconds(report.duration).count());
}

void ClusterState::count_failovers() {
    // The histograms exist from the start, with 0. Prometheus sees no increase in a series that
    // first appears with a failover.
    const auto count = [&](Tier tier, Monotonic& until, const auto& failovers) {
        auto& durations =
            counters_.failover_duration.try_emplace(tier, Histogram{.bounds = failover_bounds})
                .first->second;
        const auto before = until;  // the newest failover comes first and changes `until`
        for (const auto& failover : failovers) {
            if (failover.first_proof_of_new.mono <= before) break;
            until = std::max(until, failover.first_proof_of_new.mono);
            ++counters_.leader_changes[tier];
            durations.observe(Seconds(failover.gap()).count());
        }
    };
    static const std::vector<cluster::Failover> none_yet;
    if (view_.druid) {
        for (const auto role : cluster::both_roles) {
            if (!view_.druid->has(role)) continue;
            // Before the names are compared, two names of one process may look like a failover.
            const auto& failovers =
                view_.druid->names_compared ? view_.druid->history_of(role).failovers : none_yet;
            count(tier_of(role), counted_until_[static_cast<std::size_t>(role)], failovers);
        }
    }
    if (view_.metadata) {
        count(Tier::metadata, databases_counted_until_, view_.metadata->failovers);
    }
}

}  // namespace druidwatch::watch
