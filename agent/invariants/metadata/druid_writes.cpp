#include "invariants/metadata/druid_writes.hpp"

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/metadata/databases.hpp"
#include "analysis/metadata/store_access.hpp"
#include "invariants/catalog.hpp"
#include "invariants/metadata/metadata.hpp"

namespace druidwatch::invariants::metadata {

namespace {

using cluster::DatabaseNode;
using cluster::DatabaseState;
using cluster::MetadataView;

/// One verdict about all nodes that accept writes and show what `evaluate` needs.
Verdicts evaluate_primaries(const MetadataView& view, Monotonic now, auto shows, auto evaluate) {
    Verdicts found;
    for (const auto& node : view.nodes) {
        const auto* last = node.state.last_answer();
        if (!last || !last->answer->writable || !std::invoke(shows, *last->answer)) continue;
        if (const auto* state = node.state.current(now, view.druid_user.epoch)) {
            found = {evaluate(node, *state)};
            if (found.front().state != State::holds) break;
        } else if (found.empty() && !view.primary(now)) {
            found = {
                unknown("It is not known whether Druid can write, because no primary answers.")};
        }
    }
    return found;
}

bool is_any_violated(const Verdicts& verdicts) {
    return std::ranges::count(verdicts, State::violated, &Verdict::state) > 0;
}

/// Whether a row about the database itself tells why Druid can't use it.
bool does_database_explain(const Facts& facts) {
    if (!facts.view.metadata) return false;
    const auto& view = facts.store();
    return is_primary_missing(facts) ||
           (view.endpoint && endpoint_not_primary(facts).state == State::violated) ||
           commits_stalled(view, facts.now).state == State::violated ||
           is_any_violated(writes_blocked(view, facts.now)) ||
           is_any_violated(rights_missing(view, facts.now));
}

Verdict slow_store(const cluster::Master& leader, const cluster::SlowRead& longest) {
    const auto rounded = [](Monotonic::duration time) { return std::chrono::round<seconds>(time); };
    const auto took = rounded(longest.took());
    auto verdict = violated(
        fmt::format("The metadata store is slow: the leader's reads took up to {}.", human(took)),
        {{leader.node, "a read of the metadata store took " + human(took), longest.answered.wall}});
    const auto& newest = *leader.store_read.newest();
    const auto waited = rounded(newest.answered.mono - newest.asked.mono);
    if (!newest.answer && waited > took)
        verdict.text += fmt::format(" The newest read has no answer after {}.", human(waited));
    return std::move(verdict).in_case("slow");
}

Verdict cut_off_leader(const cluster::Master& leader, cluster::Evidence evidence) {
    const auto& answer = leader.store_read.newest()->answer;
    const auto cause =
        answer || answer.error().reason != Reason::timed_out
            ? (answer ? answer->error : answer.error().answer) + ". So its writes fail"
            : "its reads hang, although it answers other requests. So its writes hang, too";
    return violated(
               fmt::format("The leader {} can't use the metadata store: {}.", leader.node, cause),
               {std::move(evidence)})
        .blaming({leader.node});
}

/// For a leader whose newest read has failed or hangs. Slow reads change only the words.
Verdict failed_read(const cluster::Master& leader, cluster::Evidence evidence, Monotonic now) {
    const auto& newest = *leader.store_read.newest();
    const auto slowness = slowness_of(leader.slow_reads, now);
    const bool hangs = !newest.answer && newest.answer.error().reason == Reason::timed_out;
    // At the end of an outage, the read that hangs gets a late answer, too.
    const bool is_slow = hangs && slowness &&
                         (slowness->is_repeated || slowness->last_answer < newest.answered.mono);
    return (is_slow ? slow_store(leader, slowness->longest)
                    : cut_off_leader(leader, std::move(evidence)))
        .from(newest.asked)
        .proved_by(leader.store_read);
}

/// Whether LeaderWithoutDatabase was violated for the hold of the catalog, and has not held since.
bool has_failed_for_hold(const cluster::RecentFailures& recent) {
    // An alert also counts the time between the last unknown verdict and the first violated one.
    constexpr milliseconds between_evaluations = 3s;
    const auto id = rows::leader_without_database;
    const auto found = recent.violations.find({id.tier, id.name, {}});
    return found != recent.violations.end() &&
           (found->second.proved_until ||
            found->second.hold.counted() + between_evaluations >= find(id)->hold);
}

/// Slow reads keep a fault that is already proved, but prove none. nullopt if they don't keep it.
std::optional<Verdict> kept_by_slow_reads(const Facts& facts, const cluster::Master& leader) {
    const auto slowness = slowness_of(leader.slow_reads, facts.now);
    if (!slowness || !has_failed_for_hold(facts.view.recent_failures)) return {};
    if (slowness->is_repeated && !does_database_explain(facts))
        return slow_store(leader, slowness->longest);
    if (slowness->last_answer < leader.store_read.newest()->answered.mono) return {};
    return unknown(fmt::format("{} has read from the metadata store, but slowly.", leader.node));
}

}  // namespace

Verdicts writes_blocked(const MetadataView& view, Monotonic now) {
    const auto evaluate = [&](const DatabaseNode& node, const DatabaseState& state) {
        const auto* wait = node.waits.longest();
        const auto waited = wait ? node.state.newest()->answered.mono - wait->since : 0s;
        if (waited < long_wait) {
            // No violation: a table may still have room for Druid's writes.
            if (!state.full_disk.empty())
                return unknown(fmt::format("Druid's writes may fail, because {} has no room: {}.",
                                           node.node, state.full_disk),
                               evidence_from(node));
            return node.waits.may_wait_anew(now)
                       ? unknown("A write of Druid has stopped waiting, but perhaps by a timeout.")
                       : holds();
        }
        if (commits_stalled(view, now).state == State::violated)
            return unknown("Druid's writes wait for other nodes of the metadata store.");
        const auto& statement = wait->statement;
        return violated(fmt::format("Druid's {} waits at {}: {}.{}", statement.verb, node.node,
                                    statement.reason,
                                    statement.blocker.empty()
                                        ? ""
                                        : " It is blocked by " + statement.blocker + "."),
                        evidence_from(node, fmt::format("session {} of {} waits", statement.session,
                                                        view.druid_user.name)))
            .blaming({node.node})
            .in_case(statement.blocker.empty() ? "" : "lock");
    };
    return evaluate_primaries(view, now, &DatabaseState::shows_waits, evaluate);
}

Verdicts rights_missing(const MetadataView& view, Monotonic now) {
    const auto& user = view.druid_user;
    if (!user.is_configured && !user.is_confirmed) return {};
    const auto evaluate = [&](const DatabaseNode& node, const DatabaseState& state) {
        if (state.missing_rights.empty()) return holds();
        return violated(fmt::format("Druid's user {} lacks rights at {}: {}.", user.name, node.node,
                                    state.missing_rights),
                        evidence_from(node, "a right on a table, sequence or schema is missing"))
            .blaming({node.node});
    };
    return evaluate_primaries(view, now, &DatabaseState::shows_rights, evaluate);
}

Verdicts connection_limit_reached(const MetadataView& view, Monotonic now) {
    const auto evaluate = [&](const DatabaseNode& node, const DatabaseState& state) {
        if (state.druid_sessions < state.connection_limit) return holds();
        return violated(
            fmt::format("Druid's user {} has reached its connection limit of {} at {}. A master "
                        "that needs one more connection gets none.",
                        view.druid_user.name, *state.connection_limit, node.node),
            evidence_from(node, fmt::format("{} sessions of {}", *state.druid_sessions,
                                            view.druid_user.name)));
    };
    return evaluate_primaries(view, now, &DatabaseState::connection_limit, evaluate);
}

Verdicts leader_without_database(const Facts& facts) {
    auto leaders = leading_masters(facts.view, facts.now);
    // An election does not end the fault. The last leader's failure stays in doubt meanwhile.
    const bool is_led = !leaders.empty();
    for (const auto& master : facts.druid().masters) {
        if (!is_led && master.store_read.evidence(facts.now)) leaders.push_back(&master);
    }
    Verdicts found;
    for (const auto* leader : leaders) {
        auto [access, evidence] = access_of_leader(facts.view, *leader, facts.now);
        if (access == DatabaseAccess::fails && is_led && !does_database_explain(facts))
            return {failed_read(*leader, std::move(evidence), facts.now)};
        const bool may_read = access == DatabaseAccess::works || access == DatabaseAccess::in_doubt;
        if (auto kept = may_read && is_led ? kept_by_slow_reads(facts, *leader) : std::nullopt) {
            found = {*std::move(kept)};
            if (found.front().state == State::violated) break;
        } else if (access >= DatabaseAccess::in_doubt) {
            found = {unknown(
                fmt::format("{} has not shown that it reaches the metadata store.", leader->node),
                {std::move(evidence)})};
        } else if (access == DatabaseAccess::works && found.empty()) {
            found = {holds()};
        }
    }
    return found;
}

Verdicts standby_without_database(const Facts& facts) {
    const auto leaders = leading_masters(facts.view, facts.now);
    Verdicts all;
    for (const auto& master : facts.druid().masters) {
        if (std::ranges::count(leaders, &master) > 0 ||
            facts.status_of(master).status != Status::answers)
            continue;
        auto [access, evidence] = access_of_standby(facts.view, master, facts.now);
        if (access == DatabaseAccess::works) all.push_back(holds().of(master.node));
        if (access != DatabaseAccess::fails) continue;
        all.push_back(
            violated(fmt::format("The standby {} does not reach the metadata store, so it "
                                 "can't take over.",
                                 master.node),
                     {std::move(evidence)})
                .of(master.node));
    }
    return all;
}

std::optional<Gap> unwatched_access(const cluster::ClusterView& view, Monotonic now) {
    constexpr const char* title = "the leaders' access to the metadata store";
    for (const auto* leader : leading_masters(view, now)) {
        const auto* read = leader->store_read.current(now);
        const auto* properties = leader->properties.last_answer();
        if (read && read->status == cluster::StoreRead::Status::forbidden)
            return Gap{title, Remedy::read_config, describe(*read)};
        if (properties && !properties->answer->has_audit_table)
            return Gap{title, Remedy::audit_in_database,
                       "druid.audit.manager.type is not sql, or is hidden"};
    }
    return {};
}

}  // namespace druidwatch::invariants::metadata
