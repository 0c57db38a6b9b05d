#include "alerting/lifecycle.hpp"

#include <algorithm>
#include <utility>

#include <boost/container_hash/hash.hpp>
#include <fmt/format.h>

#include "base/human_time.hpp"

namespace druidwatch::alerting {

using invariants::State;

namespace {

/// For how long it is remembered that a verdict was unknown. Usual holds are much shorter.
constexpr milliseconds unknown_remembered = 24h;

std::size_t hash_of(const AlertKey& key) {
    return boost::hash_value(std::tie(key.cluster, key.tier, key.name, key.node, key.data_source));
}

std::string name_as_cause(const Alert* cause) {
    return cause ? invariants::to_string({cause->key.tier, cause->key.name}) : "";
}

/// The old description would invite a second repair of a node that works.
void blame_nobody(Alert& alert) {
    alert.description = fmt::format(
        "The fault is over since {}. The alert closes at {}, unless the fault returns{}.",
        human(alert.over->since), human(alert.over->alert_closes),
        alert.over->may_return ? ", as it has done several times" : "");
    alert.evidence.clear();
    alert.nodes.clear();
}

}  // namespace

bool Lifecycle::step(std::span<const AlertInput> inputs, Instant now,
                     const std::function<bool(const std::string&)>& is_removed) {
    bool changed = false;
    for (const auto& input : inputs) changed = apply(input, now) || changed;
    for (auto& [key, entry] : entries_) {
        const bool was_evaluated = std::exchange(entry.evaluated, false);
        if (was_evaluated || entry.alert.state == AlertState::resolved) continue;
        // If discovery finds its node so late, the node has probably just come back.
        if (entry.unseen_until && now.mono - entry.proved_at >= 2 * settling)
            entry.needs_proof = true;
        if (entry.unseen_until && now.mono < *entry.unseen_until) continue;
        if (!resolve(entry, now)) continue;
        changed = true;
        const bool has_lost_data_source = key.node.empty() && !key.data_source.empty();
        if (has_lost_data_source || (is_removed && is_removed(key.node)))
            entry.alert.basis = Basis::removed;
    }
    const auto too_old = std::ranges::remove_if(
        last_unknown_, [&](const auto& one) { return now.mono - one.second > unknown_remembered; });
    last_unknown_.erase(too_old.begin(), too_old.end());
    flapping_.forget_old(now.mono);
    std::erase_if(entries_, [&](const auto& item) {
        const auto& entry = item.second;
        return entry.forget_at && *entry.forget_at <= now.mono;
    });
    return changed;
}

void Lifecycle::leave_out(Monotonic::duration time) {
    for (auto& [key, entry] : entries_) {
        entry.last_step += time;
        entry.violated.leave_out(time);
    }
}

bool Lifecycle::apply(const AlertInput& input, Instant now) {
    auto found = entries_.find(input.key);
    const bool alive = found != entries_.end() && found->second.alert.state != AlertState::resolved;
    if (input.state == State::unknown) last_unknown_[hash_of(input.key)] = now.mono;
    if (!alive && input.state != State::violated) return false;
    if (!alive) found = entries_.insert_or_assign(input.key, begin(input, now)).first;
    auto& entry = found->second;
    entry.evaluated = true;
    entry.alert.severity = input.severity;  // also while nothing can be proved
    entry.alert.all_clear = input.all_clear;
    entry.violated.pause(now.mono);
    entry.last_step = now.mono;
    entry.unseen_until.reset();
    entry.alert.basis = next_basis(entry, input.state, now.mono);
    const auto series_before = std::exchange(entry.alert.series, input.series);
    entry.was_kept = entry.was_kept || entry.alert.basis == Basis::kept;
    const bool proved_elsewhere = input.peers.state == State::violated && !input.peers.is_only_kept;
    entry.still_proved_by = input.state == State::holds && proved_elsewhere ? input.peers.peer : "";
    forget_ended_cause(entry, now.mono);
    if (input.state == State::violated) return record_violation(entry, input, now);
    if (entry.alert.basis == Basis::kept && !entry.alert.happened_at) {
        const auto ago = std::chrono::duration_cast<WallTime::duration>(now.mono - entry.proved_at);
        entry.alert.happened_at = now.wall - ago;
    }
    if (entry.alert.state == AlertState::pending) {
        return input.state == State::holds && resolve_if_due(entry, now);
    }
    note_end_of_fault(entry, input, now);
    if (entry.alert.over && series_before)
        entry.alert.over->since = (now + (series_before->last_failure - now.mono)).wall;
    return resolve_if_proved(entry, input, now);
}

Basis Lifecycle::next_basis(const Entry& entry, State verdict, Monotonic now) {
    if (verdict == State::violated) return Basis::violation;
    if (entry.alert.basis == Basis::remembered) {
        // An alert from before a short stop goes on if it can't be evaluated after `settling`.
        const bool goes_on = now - entry.proved_at >= settling && !entry.needs_proof;
        return verdict == State::unknown && goes_on ? Basis::none : Basis::remembered;
    }
    return verdict == State::holds && now < entry.keep_until ? Basis::kept : Basis::none;
}

void Lifecycle::note_end_of_fault(Entry& entry, const AlertInput& input, Instant now) const {
    auto& alert = entry.alert;
    if (!entry.still_proved_by.empty()) return alert.over.reset();
    // After a restart, a rule that needs the past holds only because the agent has no past yet.
    const bool lacks_past =
        input.looks_back > 0ms || (alert.is_intermittent && now.mono < settled_at_);
    if (input.state != State::holds || alert.basis == Basis::remembered || lacks_past) return;
    const auto closes = now + (std::max(entry.keep_until.value_or(now.mono), now.mono) - now.mono);
    if (!alert.over)
        alert.over = {now.wall, closes.wall, flapping_.calm(alert.key, now.mono) > 0ms};
}

/// For an alert that fires and is not violated now: checks whether its end is proved, here or by a
/// peer.
bool Lifecycle::resolve_if_proved(Entry& entry, const AlertInput& input, Instant now) {
    if (input.peers.state == State::violated) return false;
    const bool over_here = input.state == State::holds;
    const bool over_for_peers =
        input.peers.state == State::holds && now.mono - entry.proved_at >= peer_may_be_late;
    if (!(over_here || over_for_peers) || !resolve_if_due(entry, now)) return false;
    if (input.is_accepted) entry.alert.basis = Basis::accepted;
    return true;
}

Lifecycle::Entry Lifecycle::begin(const AlertInput& input, Instant now) const {
    const auto since = input.since.value_or(now);
    const auto unknown = last_unknown_.find(hash_of(input.key));
    const auto counted_from =
        unknown == last_unknown_.end() ? since.mono : std::max(since.mono, unknown->second);
    const auto* past_cause = cause_in_the_past(input);
    const auto cause_fired_at = past_cause ? std::optional(now.mono) : std::nullopt;
    Alert alert{.key = input.key,
                .violated_since = since.wall,
                .probable_cause = name_as_cause(past_cause)};
    // A consequence may show only when the stopped nodes are back, as NoLeader after a lost quorum.
    const auto* cause = past_cause ? past_cause : firing_cause(input.key.cluster, input.cause);
    if (cause && input.absence.nodes.empty()) alert.absent_nodes = cause->absent_nodes;
    return {.alert = std::move(alert),
            .violated = Hold(now.mono - counted_from),
            .last_step = now.mono,
            .cause_fired_at = cause_fired_at,
            .planned = PlannedWork(now.mono)};
}

/// Finds a cause that is not violated any more. A slow failover, for example, is reported only
/// after it has ended, and its cause may have ended before.
const Alert* Lifecycle::cause_in_the_past(const AlertInput& input) const {
    if (!input.since || !input.cause.empty()) return nullptr;
    for (const auto& id : input.possible_causes) {
        for (const auto& [key, entry] : entries_) {
            const bool is_it =
                key.cluster == input.key.cluster && key.tier == id.tier && key.name == id.name;
            const bool lasted = entry.alert.state == AlertState::resolved
                                    ? entry.alert.resolved_at >= input.since->wall
                                    : entry.alert.state == AlertState::firing &&
                                          entry.proved_at >= input.since->mono &&
                                          input.looks_back > 0ms;
            if (is_it && lasted) return &entry.alert;
        }
    }
    return nullptr;
}

/// Call it before `happened_at` is updated.
void Lifecycle::update_cause(Entry& entry, const AlertInput& input, Monotonic now) const {
    // The answers that show a cause may come some seconds after those that show its consequence.
    constexpr milliseconds cause_seen_within = 15s;
    auto& alert = entry.alert;
    const bool is_event = input.looks_back > 0ms && input.since;
    if (input.is_event && is_event && alert.happened_at && alert.happened_at != input.since->wall) {
        // The next failover has its own cause.
        alert.probable_cause = name_as_cause(cause_in_the_past(input));
        entry.cause_fired_at = alert.probable_cause.empty() ? std::nullopt : std::optional(now);
    }
    if (entry.was_kept) entry.ruled_out.clear();  // the fault has ended, and is here again
    if (!is_event && entry.violated.counted() >= cause_seen_within) {
        entry.ruled_out.insert(input.absent_causes.begin(), input.absent_causes.end());
    }
    const auto is_it = [&](invariants::InvariantId id) { return to_string(id) == input.cause; };
    const bool began_later = is_event ? alert.happened_at == input.since->wall
                                      : std::ranges::any_of(entry.ruled_out, is_it);
    const auto cause = began_later && input.cause != alert.probable_cause ? "" : input.cause;
    // A cause that fired stays the cause for `outlasts_cause`. A cause that was violated only for a
    // moment does not, as in every election of ZooKeeper.
    if (!cause.empty() || !entry.cause_fired_at) alert.probable_cause = cause;
    if (firing_cause(alert.key.cluster, cause)) entry.cause_fired_at = now;
}

void Lifecycle::forget_ended_cause(Entry& entry, Monotonic now) const {
    auto& alert = entry.alert;
    if (!entry.cause_fired_at || alert.happened_at) return;
    if (firing_cause(alert.key.cluster, alert.probable_cause)) entry.cause_fired_at = now;
    if (now - *entry.cause_fired_at < outlasts_cause) return;
    entry.cause_fired_at.reset();
    alert.probable_cause.clear();
}

/// Call it before `happened_at` is updated.
void Lifecycle::follow_planned_work(Entry& entry, const AlertInput& input, Instant now) {
    using enum PlannedWork::Kind;
    auto& alert = entry.alert;
    const bool is_next_event = input.is_event && input.since && alert.happened_at &&
                               alert.happened_at != input.since->wall;
    if (entry.was_kept || is_next_event) {
        entry.planned = PlannedWork(now.mono);
        alert.absent_nodes.clear();
    }
    const auto of_fault = input.severity == invariants::Severity::critical ? outage : warning;
    entry.planned.follow(input.absence, input.is_event ? event : of_fault, alert.absent_nodes,
                         now.mono);
    alert.restart_awaited_until.reset();
    if (alert.state == AlertState::pending && now.mono < entry.planned.waits_until())
        alert.restart_awaited_until = (now + (entry.planned.waits_until() - now.mono)).wall;
}

bool Lifecycle::record_violation(Entry& entry, const AlertInput& input, Instant now) {
    auto& alert = entry.alert;
    entry.needs_proof = false;
    const auto over = std::exchange(alert.over, {});
    const bool is_new_fault =
        over && !over->may_return && now.mono - entry.proved_at > invariants::after_outage;
    if (is_new_fault) alert.violated_since = now.wall;
    if (input.is_event && input.since) alert.violated_since = input.since->wall;
    alert.summary = input.summary;
    alert.description = input.text;
    alert.evidence = input.evidence;
    alert.nodes = input.nodes;
    alert.data_sources = input.data_sources;
    alert.runbook_case = input.runbook_case;
    update_cause(entry, input, now.mono);
    follow_planned_work(entry, input, now);
    alert.happened_at.reset();
    if (input.looks_back > 0ms && input.since) alert.happened_at = input.since->wall;
    entry.evidence_until = input.since.value_or(now).mono + input.looks_back;
    const auto proved_for = entry.violated.run(now.mono, input.hold, input.last_proof);
    const bool is_disputed = input.peers.state == State::holds || entry.stays_disputed;
    entry.stays_disputed |= is_disputed && input.if_disputed.stays && proved_for >= input.hold;
    entry.hold = is_disputed ? std::max(input.hold, input.if_disputed.hold) : input.hold;
    const bool fires_now = alert.state != AlertState::firing && proved_for >= entry.hold &&
                           !alert.restart_awaited_until;
    if (fires_now) {
        alert.state = AlertState::firing;
        alert.firing_since = now.wall;
    }
    const bool returns = std::exchange(entry.was_kept, false);
    const bool is_same_outage =
        alert.is_intermittent ||
        (input.is_outage &&
         now.mono - entry.proved_at <= std::max(input.keep_firing, flapping_.calm_after_outage()));
    if (fires_now || (returns && !is_same_outage)) flapping_.note_fault(alert.key, now);
    // If a warning outlasted its cause, Alertmanager would send it as a message of its own.
    const bool ends_with_cause =
        entry.cause_fired_at && input.severity == invariants::Severity::warning;
    const auto keep_for =
        std::max({ends_with_cause ? 0ms : input.keep_firing, flapping_.calm(alert.key, now.mono),
                  input.is_outage ? flapping_.calm_after_outage() : 0ms});
    // After a restart, the window is empty, and needs the time `settling` to show the fault again.
    const bool is_settling = alert.is_intermittent && entry.keep_until > now.mono + keep_for;
    if (!is_settling) entry.keep_until = now.mono + keep_for;
    alert.is_intermittent = input.series || is_settling;
    if (const auto reported = flapping_.reported(alert.key, now.mono); !reported.empty()) {
        alert.description += ' ' + reported;
    }
    entry.proved_at = now.mono;
    return fires_now;
}

const Alert* Lifecycle::firing_cause(std::string_view cluster, std::string_view cause) const {
    if (cause.empty()) return nullptr;
    const auto found = std::ranges::find_if(entries_, [&](const auto& item) {
        const auto& [key, entry] = item;
        return key.cluster == cluster && entry.alert.state == AlertState::firing &&
               !entry.alert.over && name_as_cause(&entry.alert) == cause;
    });
    return found == entries_.end() ? nullptr : &found->second.alert;
}

bool Lifecycle::resolve_if_due(Entry& entry, Instant now) {
    const bool is_kept =
        entry.alert.state == AlertState::firing && entry.keep_until && now.mono < *entry.keep_until;
    return !is_kept && resolve(entry, now);
}

bool Lifecycle::resolve(Entry& entry, Instant now) {
    if (entry.alert.state == AlertState::pending) {
        entry.forget_at = now.mono;
        return false;
    }
    entry.alert.state = AlertState::resolved;
    entry.alert.resolved_at = now.wall;
    entry.alert.basis = Basis::none;
    entry.alert.series = {};
    entry.unseen_until.reset();
    entry.forget_at = now.mono + resolved_stays;
    return true;
}

std::vector<Alert> Lifecycle::alerts() const {
    std::vector<Alert> all;
    all.reserve(entries_.size());
    for (const auto& [key, entry] : entries_) {
        if (entry.alert.state == AlertState::pending && !entry.is_pending()) continue;
        auto& alert = all.emplace_back(entry.alert);
        if (alert.state == AlertState::firing && alert.over) blame_nobody(alert);
        if (alert.state == AlertState::firing && !entry.still_proved_by.empty()) {
            alert.description +=
                fmt::format(" This agent sees that it has ended, but {} still proves it.",
                            entry.still_proved_by);
        }
    }
    std::ranges::sort(all, is_worse);
    return all;
}

std::vector<AlertKey> Lifecycle::pending() const {
    std::vector<AlertKey> keys;
    for (const auto& [key, entry] : entries_) {
        if (entry.is_pending()) keys.push_back(key);
    }
    return keys;
}

std::vector<invariants::InvariantId> Lifecycle::open_rows() const {
    std::vector<invariants::InvariantId> rows;
    for (const auto& [key, entry] : entries_) {
        if (entry.alert.state != AlertState::resolved) rows.push_back({key.tier, key.name});
    }
    return rows;
}

std::optional<Monotonic> Lifecycle::next_deadline() const {
    std::optional<Monotonic> next;
    const auto consider = [&](Monotonic at) { next = next ? std::min(*next, at) : at; };
    for (const auto& [key, entry] : entries_) {
        // If the hold is over, the alert waits for an answer and not for a time.
        if (entry.is_pending() && entry.violated.counted() < entry.hold)
            consider(entry.last_step + (entry.hold - entry.violated.counted()));
        if (entry.is_pending() && entry.alert.restart_awaited_until)
            consider(entry.planned.waits_until());
        const bool kept = entry.alert.state == AlertState::firing && !entry.alert.is_violated() &&
                          !entry.unseen_until;
        if (kept && entry.keep_until && *entry.keep_until > entry.last_step) {
            consider(*entry.keep_until);
        }
        if (entry.unseen_until) consider(*entry.unseen_until);
        if (entry.forget_at && *entry.forget_at > entry.last_step) consider(*entry.forget_at);
    }
    return next;
}

}  // namespace druidwatch::alerting
