#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/metadata/databases.hpp"
#include "analysis/metadata/failover_manager.hpp"
#include "analysis/metadata/store_access.hpp"
#include "invariants/metadata/metadata.hpp"
#include "invariants/outage.hpp"

namespace druidwatch::invariants::metadata {
namespace {

using cluster::DatabaseNode;
using cluster::DatabaseState;
using cluster::MetadataView;

/// Whether a writable node that hides its replication may be a replica of a node that does not
/// answer now. It is no replica if it began to accept writes only after that node was gone.
bool may_follow_a_lost_primary(const MetadataView& view, const DatabaseNode& node, Monotonic now) {
    const auto& state = *node.state.current(now);
    const bool reports_its_role = state.product == cluster::Product::postgresql;
    if (reports_its_role || state.hidden.empty()) return false;
    return std::ranges::any_of(view.nodes, [&](const DatabaseNode& other) {
        if (&other == &node || other.state.current(now)) return false;
        const auto* reported = other.state.last_answer();
        return !reported ||
               (reported->answer->writable && view.wrote_beside_another.contains(node.node));
    });
}

/// Whether the server itself says that nobody writes there now: it is starting up, shutting down,
/// or closed to sessions.
bool in_transition(const DatabaseNode& node, Monotonic now) {
    const auto* failure = node.state.failure(now);
    return failure && failure->reason == Reason::starting_up;
}

/// Whether Druid writes to a server that looks like a replica. After a failover of MySQL or
/// MariaDB, the new primary may still be configured as a replica of the old one, which does not
/// answer any more. So the agent takes it for a replica. But Druid's endpoint leads to it, and it
/// takes writes there, which proves that it is a primary. The endpoint must have been asked after
/// every node that fails now had begun to fail. Otherwise its answer may come from the old primary.
bool druid_writes_to_a_replica(const MetadataView& view, Monotonic now) {
    if (!view.endpoint) return false;
    const auto is_a_replica = [&](const DatabaseState& led_to) {
        return std::ranges::any_of(view.nodes, [&](const DatabaseNode& node) {
            const auto* state = node.state.current(now);
            return state && state->standby && !state->group &&
                   state->product != cluster::Product::postgresql && is_same_server(led_to, *state);
        });
    };
    return std::ranges::any_of(view.endpoint->hosts, [&](const DatabaseNode& host) {
        const auto* led_to = host.state.current(now);
        if (!led_to || !led_to->writable || !is_a_replica(*led_to)) return false;

        return std::ranges::all_of(view.nodes, [&](const DatabaseNode& node) {
            return host.state.current(now, node.state.since_failing()) != nullptr;
        });
    });
}

/// Since a node last said that it is writable. A standby that fails later changes nothing.
Monotonic without_primary_since(const Facts& facts) {
    auto first_failure = facts.now;
    auto last_write = Monotonic::min();
    for (const auto& node : facts.store().nodes) {
        first_failure = std::min(first_failure, node.state.failing_since().value_or(facts.now));
        const auto* last = node.state.last_answer();
        if (last && last->answer->writable) last_write = std::max(last_write, last->answered.mono);
    }
    return std::max(first_failure, last_write);
}

Service primary(const Facts& facts) {
    const auto& view = facts.store();
    const auto now = facts.now;
    const auto writes = [&](const DatabaseNode& node) {
        const auto* state = node.state.current(now);
        return state && state->writable && !may_follow_a_lost_primary(view, node, now);
    };
    if (std::ranges::any_of(view.nodes, writes) || druid_writes_to_a_replica(view, now))
        return {holds()};

    Service service{.evidence = evidence_from_all(view),
                    .hold_without_proof = no_primary_hold,
                    .patience_if_silent = longest_silence,
                    // A database under load accepts connections and answers late.
                    .patience_if_failing = longest_silence};
    std::vector<std::string> unclear;
    for (const auto& node : view.nodes) {
        const auto* state = node.state.current(now);
        if (state ? !state->writable && !may_be_promoted(*state) : in_transition(node, now))
            continue;
        auto& status = service.candidates.emplace_back(facts.status_of(node));
        status.since = without_primary_since(facts);
        if (status.status == Status::down) continue;
        unclear.push_back(node.node);
        if (is_there_sign_of_primary(facts)) status.status = Status::answers;
    }
    service.says = {.down = "No node of the metadata store is writable.",
                    .failing = "No node of the metadata store is writable for this agent.",
                    .silent = "No primary of the metadata store has answered",
                    .unclear = fmt::format("The role of {} is not known.", enumerate(unclear))};
    if (const auto* read_only = read_only_primary(view, now)) {
        service.says.down += fmt::format(
            " The primary {} has read_only=ON. Unless somebody switches over now, run there: `SET "
            "GLOBAL read_only = OFF`.",
            read_only->node);
    }
    for (const auto& node : view.nodes) {
        if (const auto* state = node.state.current(now); state && is_made_read_only(*state))
            service.says.down += fmt::format(
                " The primary {} has default_transaction_read_only=on. Managed services set that "
                "when the disk is full: check its free space first.",
                node.node);
    }
    return service;
}

/// The node that was the primary last; empty if that is not known, or if it was only made
/// read-only. An earlier primary must not be started again.
std::string lost_primary(const MetadataView& view, Monotonic now) {
    if (read_only_primary(view, now)) return {};
    const DatabaseNode* last_writer = nullptr;
    std::vector<std::string> never_seen;
    for (const auto& node : view.nodes) {
        const auto* last = node.state.last_answer();
        if (!last) {
            never_seen.push_back(node.node);
        } else if (is_made_read_only(*last->answer)) {
            return {};
        } else if (last->answer->writable &&
                   (!last_writer ||
                    last->answered.mono > last_writer->state.last_answer()->answered.mono)) {
            last_writer = &node;
        }
    }
    if (!view.failovers.empty()) return view.failovers.front().to;
    if (last_writer) return last_writer->node;
    return never_seen.size() == 1 ? never_seen.front() : "";
}

}  // namespace

bool is_there_sign_of_primary(const Facts& facts) {
    const auto& view = facts.store();
    const auto now = facts.now;
    const auto any_leader = [&](DatabaseAccess access) {
        return std::ranges::any_of(leading_masters(facts.view, now), [&](const auto* leader) {
            return access_of_leader(facts.view, *leader, now).access == access;
        });
    };
    const auto may_serve_reads = [&](const DatabaseNode& node) {
        return node.state.current(now) && node.state.current(now)->druid_sessions != 0;
    };
    const auto streams = [&](const DatabaseNode& node) {
        const auto* state = node.state.current(now);
        return state && is_streaming(*state) && !follows_a_standby(view, node, now);
    };
    const auto writes = [&](const DatabaseNode& host) {
        return host.state.current(now) && host.state.current(now)->writable;
    };
    return (std::ranges::any_of(view.nodes, streams) && !any_leader(DatabaseAccess::fails)) ||
           (any_leader(DatabaseAccess::works) &&
            std::ranges::none_of(view.nodes, may_serve_reads)) ||
           (view.endpoint && std::ranges::any_of(view.endpoint->hosts, writes));
}

Verdict no_primary(const Facts& facts) {
    auto verdict = outage(primary(facts), facts.now);
    std::erase_if(verdict.culprits, [&](const std::string& node) {
        return node != lost_primary(facts.store(), facts.now);
    });
    return unless_switching_over(std::move(verdict), facts.store(), facts.now);
}

bool is_primary_missing(const Facts& facts) {
    const auto service = primary(facts);
    return !service.proof_of_work && service.best_status() >= Status::silent;
}

Verdict unless_switching_over(Verdict verdict, const MetadataView& view, Monotonic now) {
    if (verdict.state != State::violated || !is_switching_over(view, now)) return verdict;
    return unknown(
        verdict.text + " The failover manager runs, so this may be a switchover or a restart.",
        std::move(verdict.evidence));
}

Verdicts manager_store_lost(const Facts& facts) {
    const auto& view = facts.store();
    if (view.manager != config::ManagerKind::patroni) return {};
    if (view.primary(facts.now)) return {holds()};
    const auto any_has = [&](StoreAccess access) {
        return std::ranges::any_of(view.nodes, [&](const DatabaseNode& node) {
            return store_access(node.manager, facts.now) == access;
        });
    };
    if (any_has(StoreAccess::works)) return {holds()};
    if (!any_has(StoreAccess::lost) || no_primary(facts).state != State::violated)
        return {
            unknown("It is not known whether the primary is missing because of Patroni's store.")};
    return {
        violated("Patroni does not reach its store (etcd, Consul, ZooKeeper or Kubernetes). "
                 "Without it, Patroni lets no node of the metadata store be writable.",
                 evidence_from_all(view))};
}

}  // namespace druidwatch::invariants::metadata
