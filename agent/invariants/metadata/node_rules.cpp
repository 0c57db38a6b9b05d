#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/metadata/databases.hpp"
#include "base/human_bytes.hpp"
#include "cluster/metadata/druid_sessions.hpp"
#include "invariants/metadata/metadata.hpp"
#include "invariants/node_down.hpp"

// The rows about one node. Those about the metadata store as a whole are in metadata.cpp.

namespace druidwatch::invariants::metadata {
namespace {

using cluster::DatabaseNode;
using cluster::DatabaseState;
using cluster::EvidenceList;
using cluster::MetadataView;
using cluster::ProbeStatus;

Verdict no_answer(const DatabaseNode& node) {
    return unknown(fmt::format("{} did not answer.", node.node), evidence_from(node));
}

std::string distance(const cluster::Lag& lag) {
    auto text = human(*lag.time);
    if (lag.bytes) text += fmt::format(" and {} bytes", *lag.bytes);
    if (lag.transactions) text += fmt::format(" and {} transactions", *lag.transactions);
    return text;
}

/// "40 s behind, the limit is 30 s"; if the standby is delayed on purpose, also the delay.
std::string lag_and_limit(const MetadataView& view, const DatabaseNode& node, int factor) {
    const auto& delay = node.state.last_answer()->answer->delay;
    auto text = fmt::format("{} behind, the limit is {}", distance(node.lag),
                            human(factor * view.max_lag_time));
    if (node.lag.bytes && !delay) text += fmt::format(" and {} bytes", factor * view.max_lag_bytes);
    if (delay) text += fmt::format(" in addition to its delay of {}", human(*delay));
    return text;
}

/// Evaluates a standby that needs no receiver: only its lag shows whether it gets the log.
Verdict gets_its_log(const MetadataView& view, const DatabaseNode& node) {
    if (!node.lag.time) {
        return unknown(fmt::format("{} has no receiver, and its lag is unknown.", node.node),
                       evidence_from(node));
    }
    if (!view.lags(node, 1)) return holds();
    return violated(fmt::format("Standby {} gets no log: it is {} behind and has no receiver.",
                                node.node, distance(node.lag)),
                    evidence_from(node, lag_and_limit(view, node, 1)));
}

/// What is wrong with one of its streams; empty if nothing is.
std::string broken(const DatabaseState& state) {
    for (const auto& channel : state.channels) {
        const auto which =
            channel.name.empty() ? std::string{} : fmt::format(" on channel {}", channel.name);
        if (!channel.receives) {
            return fmt::format("does not stream{}: it is {}", which, channel.status);
        }
        if (!channel.applies) {
            return fmt::format("does not apply what it receives{}: {}", which, channel.status);
        }
    }
    return {};
}

Verdict replication_is_hidden(const DatabaseNode& node, const DatabaseState& state) {
    return unknown(fmt::format("The replication of {} can't be seen: {}.", node.node, state.hidden),
                   evidence_from(node));
}

/// Whether PostgreSQL has refused the statement that tells its system identifier and its slots.
bool reports_only_its_role(const DatabaseState& state) {
    return state.product == cluster::Product::postgresql && state.lineage.empty() &&
           !state.hidden.empty();
}

/// The verdict of a rule about standbys for a node that seems to be none. A server of MySQL or
/// MariaDB that hides its replication may be a replica.
Verdict as_no_standby(const DatabaseNode& node, const DatabaseState& state) {
    const bool may_be_replica =
        state.product != cluster::Product::postgresql && !state.hidden.empty();
    return may_be_replica ? replication_is_hidden(node, state) : holds();
}

Verdict no_primary_to_compare(const DatabaseNode& node) {
    return unknown(
        fmt::format("It is not known whether {} has transactions of its own: there is no primary "
                    "to compare it with.",
                    node.node));
}

EvidenceList statements_with_identity(const MetadataView& view, Monotonic now) {
    EvidenceList list;
    for (const auto& node : view.nodes) {
        std::ranges::move(evidence_with_identity(node, now), std::back_inserter(list));
    }
    return list;
}

/// What `node` answered, with `fact` added, and what the primary answered.
EvidenceList beside_the_primary(const MetadataView& view, const DatabaseNode& node,
                                std::string_view fact, Monotonic now) {
    auto list = evidence_from(node, fact);
    if (const auto* primary = view.primary(now); primary && primary != &node) {
        for (auto& line : evidence_from(*primary)) list.push_back(std::move(line));
    }
    return list;
}

/// Whether Druid's address leads to this server while no other server is the primary. After a
/// failover of MySQL or MariaDB, the new primary may still be configured as a replica of the old
/// one.
bool takes_druids_writes(const MetadataView& view, const DatabaseState& state, Monotonic now) {
    if (!view.endpoint || view.primary(now)) return false;
    return std::ranges::any_of(view.endpoint->hosts, [&](const DatabaseNode& host) {
        const auto* led_to = host.state.current(now);
        return led_to && led_to->writable && is_same_server(*led_to, state);
    });
}

}  // namespace

Verdicts node_down(const Facts& facts) {
    return evaluate_each(facts.store().nodes, [&](const DatabaseNode& node) {
        const auto status = facts.status_of(node);
        if (status.status == Status::answers) return holds();
        if (status.status == Status::reached_by_peer) return reached_by_peer(status);
        if (status.status == Status::down) {
            return violated(fmt::format("Database node {} is down.", node.node),
                            evidence_about_lost(facts, node));
        }
        // A server that says that it has no free connections, or that it is starting up, is not
        // down. But if that lasts, nobody knows whether it will ever accept the agent.
        if (probe_status(node.state, facts.now) == ProbeStatus::rejected) {
            const auto since = node.state.failing_since();
            if (!since || facts.now - *since < longest_restart) return holds();
            return unknown(fmt::format("{} runs, but has accepted no session for more than {}.",
                                       node.node, human(longest_restart)),
                           evidence_from(node));
        }
        return unknown(
            fmt::format("{} does not answer, but no other node says that it is down.", node.node),
            evidence_from(node));
    });
}

Verdicts new_connections_fail(const MetadataView& view, Monotonic now) {
    Verdicts all;
    for (const auto& node : view.nodes) {
        const auto* login = node.new_session.newest();
        if (!login) continue;
        const auto& kept = node.state.timeline();
        const bool fails = node.new_session.failure(now) &&
                           probe_status(node.new_session, now) != ProbeStatus::not_allowed &&
                           (kept.since_silence() & kept.since_restart()).contains(*login);
        auto verdict = holds();
        if (!node.state.current(now)) {
            verdict = no_answer(node);
        } else if (fails) {
            verdict =
                violated(fmt::format("Database node {} answers in an open session, but accepts "
                                     "no new one.",
                                     node.node),
                         {said(node.node, *login, {})})
                    .proved_by(node.new_session);
            append(verdict.evidence, evidence_from(node));
        }
        all.push_back(std::move(verdict).of(node.node));
    }
    return all;
}

Verdicts replication_lag(const MetadataView& view, int factor, Monotonic now) {
    return evaluate_each(view.nodes, [&](const DatabaseNode& node) {
        const auto* state = node.state.current(now);
        if (!state) return no_answer(node);
        if (!state->standby) return as_no_standby(node, *state);
        if (!node.lag.time) {
            return unknown(fmt::format("The lag of {} is unknown: {}.", node.node,
                                       view.primary(now) ? "it does not report its position"
                                                         : "no primary to compare it with"));
        }
        if (!view.lags(node, factor)) {
            // A standby that is delayed on purpose never reaches what was written lately.
            if (!node.lag.is_at_least || state->delay) return holds();
            return unknown(
                fmt::format("Standby {} is at least {} behind the primary. The agent "
                            "does not know where the primary's log was before that time.",
                            node.node, distance(node.lag)));
        }
        return violated(
            fmt::format("Standby {} is {} behind the primary.", node.node, distance(node.lag)),
            beside_the_primary(view, node, lag_and_limit(view, node, factor), now));
    });
}

Verdicts replication_broken(const MetadataView& view, Monotonic now) {
    const auto* primary = view.primary(now);
    return evaluate_each(view.nodes, [&](const DatabaseNode& node) {
        const auto* state = node.state.current(now);
        if (!state) return no_answer(node);
        if (!state->standby) return as_no_standby(node, *state);
        if (!state->hidden.empty()) {
            return replication_is_hidden(node, *state);
        }
        if (&node == read_only_primary(view, now)) return holds();
        if (const auto bytes = node.divergence.bytes(); bytes > 0) {
            return violated(
                fmt::format("Standby {} can't follow the primary: it has at least {} of log that "
                            "the primary lacks. For Druid, the commits in that log are lost. Save "
                            "the standby's data before you rebuild it.",
                            node.node, human_bytes(static_cast<double>(bytes))),
                beside_the_primary(view, node, fmt::format("{} bytes of its own", bytes), now));
        }
        if (needs_no_receiver(*state)) return gets_its_log(view, node);
        if (state->channels.empty()) {
            return violated(fmt::format("Standby {} has no source to replicate from.", node.node),
                            evidence_from(node));
        }
        if (const auto what = broken(*state); !what.empty()) {
            auto text = fmt::format("Standby {} {}.", node.node, what);
            if (node.divergence.is_possible())
                text +=
                    " It is not known whether it has followed the last promotion, or has commits "
                    "of its own.";
            return violated(std::move(text), evidence_from(node));
        }
        const auto timeline = state->channels.front().timeline;
        if (primary && timeline != primary->state.current(now)->timeline) {
            return violated(
                fmt::format("Standby {} follows timeline {}, the primary is on {}.", node.node,
                            timeline, primary->state.current(now)->timeline),
                beside_the_primary(view, node, fmt::format("receives timeline {}", timeline), now));
        }
        return holds();
    });
}

Verdicts foreign_node(const MetadataView& view, Monotonic now) {
    const auto lineage = expected_lineage(view, now);
    return evaluate_each(view.nodes, [&](const DatabaseNode& node) {
        const auto* state = node.state.current(now);
        if (!state) return no_answer(node);
        if (reports_only_its_role(*state)) return replication_is_hidden(node, *state);
        if (!lineage.empty() && !state->lineage.empty() && state->lineage != lineage) {
            return violated(
                fmt::format("{} belongs to another database ({}) than the metadata store ({}).",
                            node.node, state->lineage, lineage),
                statements_with_identity(view, now));
        }
        const auto errant = view.errant_transactions(node, now);
        if (!errant) return no_primary_to_compare(node);
        const auto foreign = node.led_before ? errant->description() : errant->of_others;
        if (foreign.empty()) return holds();
        return violated(
            fmt::format("{} has executed transactions that the primary does not have: {}.",
                        node.node, foreign),
            beside_the_primary(view, node, fmt::format("has executed {}", foreign), now));
    });
}

Verdicts errant_transactions(const MetadataView& view, Monotonic now) {
    return evaluate_each(view.nodes, [&](const DatabaseNode& node) {
        if (!node.state.current(now)) return no_answer(node);
        const auto errant = view.errant_transactions(node, now);
        if (!errant) return no_primary_to_compare(node);
        if (errant->own.empty() || node.led_before) return holds();
        return violated(
            fmt::format("Standby {} has written transactions itself, and the primary does not have "
                        "them: {}.",
                        node.node, errant->own),
            beside_the_primary(view, node, fmt::format("wrote {} itself", errant->own), now));
    });
}

std::optional<cluster::Evidence> unknown_druid_user(const MetadataView& view,
                                                    const DatabaseNode& node, Monotonic now) {
    const auto* state = node.state.current(now);
    const bool is_known = view.druid_user.is_configured || view.druid_user.is_confirmed;
    if (is_known || !state || state->writable || !state->may_have_clients) return {};
    return said(
        node.node, *node.state.newest(),
        fmt::format(
            "no node has a session of the user {}. If Druid has another user, set `druid_user`",
            view.druid_user.name));
}

Verdicts druid_on_standby(const MetadataView& view, Monotonic now) {
    return evaluate_each(view.nodes, [&](const DatabaseNode& node) {
        const auto* state = node.state.current(now);
        if (!state) return no_answer(node);
        if (state->writable || takes_druids_writes(view, *state, now)) return holds();
        // This is the primary, and NoPrimary says that it is read-only.
        if (is_made_read_only(*state) && !view.primary(now)) return holds();
        if (!state->druid_sessions) {
            return unknown(fmt::format("It can't be seen whose sessions {} has: {}.", node.node,
                                       state->hidden_sessions));
        }
        if (!node.state.current(now, view.druid_user.epoch)) {
            return unknown(
                fmt::format("The sessions of {} were not counted yet.", view.druid_user.name));
        }
        if (auto doubt = unknown_druid_user(view, node, now)) {
            auto text = fmt::format("It is not known whether Druid is connected to {}: {}.",
                                    node.node, doubt->said);
            return unknown(std::move(text), {*std::move(doubt)});
        }
        if (*state->druid_sessions == 0 || has_only_proxy_sessions(view, node, now)) return holds();
        // A replica of MySQL or MariaDB without read_only accepts what they write.
        return violated(fmt::format("{} sessions of {} are connected to {}, which is not the "
                                    "primary: what they write does not reach it.",
                                    *state->druid_sessions, view.druid_user.name, node.node),
                        evidence_from(node, fmt::format("{} sessions of {}", *state->druid_sessions,
                                                        view.druid_user.name)));
    });
}

Verdicts retained_wal_growing(const MetadataView& view, Monotonic now) {
    return evaluate_each(view.nodes, [&](const DatabaseNode& node) {
        const auto* state = node.state.current(now);
        if (!state) return no_answer(node);
        if (state->slots.empty() && reports_only_its_role(*state))
            return replication_is_hidden(node, *state);
        for (const auto& slot : state->slots) {
            if (!view.exceeds_retention(*state, slot)) continue;
            if (slot.lost) {
                return violated(
                    fmt::format(
                        "Slot {} on {} is lost: the standby that reads from it must be rebuilt.",
                        slot.name, node.node),
                    evidence_from(node, fmt::format("slot {} is lost", slot.name)));
            }
            return violated(
                fmt::format("Slot {} on {} retains {} bytes of WAL{}.", slot.name, node.node,
                            *slot.retained, slot.active ? "" : ", and no standby reads from it"),
                evidence_from(node,
                              fmt::format("slot {} retains {} bytes, {} are allowed", slot.name,
                                          *slot.retained, view.retained_limit(*state))));
        }
        return holds();
    });
}

}  // namespace druidwatch::invariants::metadata
