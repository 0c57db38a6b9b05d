#include "analysis/metadata/failover_manager.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "analysis/evidence_lines.hpp"
#include "analysis/metadata/databases.hpp"

namespace druidwatch::analysis {

using cluster::DatabaseNode;
using cluster::MetadataView;
using cluster::NodeManager;
using cluster::ProbeStatus;
using config::ManagerKind;

namespace {

using Objections = std::expected<std::vector<std::string>, std::string>;

template <class T>
std::string why_unanswered(std::string_view manager, const cluster::ObservationHistory<T>& history,
                           Monotonic now) {
    const auto* failure = history.failure(now);
    return failure ? fmt::format("{} gives no usable answer ({})", manager, to_string(*failure))
                   : fmt::format("{} was not asked yet", manager);
}

/// Several nodes may have one host, and then one port leads to the same Patroni.
bool may_manage_another_server(const MetadataView& view, const DatabaseNode& node, Monotonic now) {
    const auto& status = *node.manager.patroni.current(now);
    const auto& lineage = node.state.current(now)->lineage;
    if (!lineage.empty() && !status.lineage.empty() && lineage != status.lineage) return true;
    return !status.started.empty() &&
           std::ranges::any_of(view.nodes, [&](const DatabaseNode& other) {
               const auto* its = other.manager.patroni.current(now);
               return &other != &node && its && its->started == status.started;
           });
}

/// Patroni counts what a standby has received, also if that is not replayed yet.
std::int64_t bytes_not_received(const DatabaseNode& node, Monotonic now) {
    const auto& state = *node.state.current(now);
    const auto replayed = state.replayed.value_or(0);
    return node.lag.bytes.value_or(0) -
           static_cast<std::int64_t>(state.received.value_or(replayed) - replayed);
}

/// Patroni promotes only a standby that its key /sync names. It writes that key some seconds after
/// it has changed the primary's setting (_process_multisync_replication in patroni/ha.py), and a
/// standby reads it one loop later. Returns nullopt while the primary and Patroni disagree.
std::optional<bool> is_synchronous_standby(const MetadataView& view, const DatabaseNode& node,
                                           Monotonic now) {
    const auto& status = *node.manager.patroni.current(now);
    const auto* primary = view.primary(now);
    const auto* client =
        primary ? find_client(*primary->state.current(now), *node.state.current(now)) : nullptr;
    if (!client) return status.is_synchronous;
    const bool at_primary = client->sync_state == "sync" || client->sync_state == "quorum";
    if (status.tells_synchronous && at_primary != status.is_synchronous) return {};
    return at_primary;
}

/// Patroni keeps a session while it runs. A closed port alone may be a firewall or a wrong port.
Objections without_answer_of_patroni(const DatabaseNode& node, Monotonic now) {
    const auto& answers = node.manager.patroni;
    const auto reached = probe_status(answers, now);
    if ((reached == ProbeStatus::down || reached == ProbeStatus::no_response) &&
        !node.state.current(now)->has_patroni_session)
        return std::vector<std::string>{
            "has no running Patroni (run `systemctl start patroni` there)"};
    return std::unexpected(why_unanswered("Patroni", answers, now) + ": check `failover_manager`");
}

/// The conditions are those of is_healthiest_node in patroni/ha.py.
Objections objections_of_patroni(const MetadataView& view, const DatabaseNode& node,
                                 Monotonic now) {
    const auto* status = node.manager.patroni.current(now);
    if (!status) return without_answer_of_patroni(node, now);
    if (may_manage_another_server(view, node, now))
        return std::unexpected(
            "the Patroni that answers may manage another server: set `failover_manager.urls`");

    std::vector<std::string> found;
    if (status->is_paused) found.emplace_back("has Patroni paused (run `patronictl resume`)");
    if (status->is_excluded)
        found.emplace_back(
            "has the tag nofailover or a failover_priority of 0 (remove it, then run `patronictl "
            "reload`)");
    if (status->has_failed_watchdog)
        found.emplace_back(
            "has a Patroni that can't use its watchdog (run `modprobe softdog`, and give Patroni's "
            "user the device)");
    if (store_access(node.manager, now) == StoreAccess::lost)
        found.emplace_back(
            "has a Patroni that does not reach its store (repair etcd, Consul or ZooKeeper until "
            "`patronictl list` answers)");
    const auto* config = node.manager.patroni_config.current(now);
    const auto may_be_chosen =
        config && config->is_synchronous ? is_synchronous_standby(view, node, now) : true;
    if (may_be_chosen == false)
        found.emplace_back(
            "is not synchronous, which synchronous_mode demands (if it has the tag nosync, remove "
            "it, then run `patronictl reload`)");
    if (const auto behind = bytes_not_received(node, now); config && behind > config->max_lag)
        found.push_back(
            fmt::format("lacks {} bytes, more than maximum_lag_on_failover of {} (let it catch up, "
                        "or run `patronictl edit-config`)",
                        behind, config->max_lag));
    if (!found.empty()) return found;

    if (status->is_unlocked || status->is_primary || status->state != "running")
        return std::unexpected(describe(*status));
    if (!config)
        return std::unexpected(why_unanswered("Patroni", node.manager.patroni_config, now));
    if (!may_be_chosen)
        return std::unexpected("Patroni and the primary disagree on whether it is synchronous");
    return found;
}

/// A standby must reach more than half of the nodes that follow the primary.
Votes votes_of_repmgr(const Facts& facts, const cluster::RepmgrStatus& status) {
    const auto voters = static_cast<int>(status.voters.size());
    Votes votes{.needed = voters == 0 ? 0 : voters / 2 + 1, .possible = voters};
    for (const auto& node : facts.store().nodes) {
        const auto* last = node.manager.repmgr.last_answer();
        if (!last || std::ranges::count(status.voters, last->answer->id) == 0 ||
            &facts.store().first_address_of(node, facts.now) != &node)
            continue;
        if (node.state.current(facts.now)) ++votes.sure;
        if (facts.is_down(node)) --votes.possible;
    }
    return votes;
}

/// The Patroni of a standby learns one loop later than the primary that it has a vote.
bool may_be_voter(const DatabaseNode& node, const cluster::DatabaseState& primary) {
    const auto* status = node.manager.patroni.last_answer();
    const auto* state = node.state.last_answer();
    if (!status || !state || status->answer->is_synchronous) return true;
    if (status->answer->is_primary) return false;
    // A standby that is gone is no client any more, but it may have been a voter.
    const auto* client = find_client(primary, *state->answer);
    return client ? client->sync_state == "quorum" : node.state.failing_since().has_value();
}

/// With `ANY 1` of three voters, only one voter is sure to have the last commit. So all three must
/// answer; with `ANY 2`, two of them (_is_healthiest_node in patroni/ha.py).
Votes votes_of_patroni(const Facts& facts, const cluster::PatroniConfig& config,
                       const cluster::DatabaseState& primary) {
    int watched = 0;
    int sure = 0;
    for (const auto& node : facts.store().nodes) {
        if (&facts.store().first_address_of(node, facts.now) != &node ||
            !may_be_voter(node, primary))
            continue;
        const auto lost_at = node.state.failing_since().value_or(facts.now);
        if (facts.now - lost_at > config.ttl + config.loop_wait) continue;  // dropped by now
        ++watched;
        const auto* status = node.manager.patroni.current(facts.now);
        if (status && node.state.current(facts.now) && !status->is_excluded &&
            !status->has_failed_watchdog)
            ++sure;
    }
    const auto voters =
        std::max(watched, static_cast<int>(std::ranges::count(
                              primary.clients, "quorum", &cluster::ReplicationClient::sync_state)));
    const auto with_each_commit = primary.synchronous ? primary.synchronous->needed : 1;
    return {voters - with_each_commit + 1, sure, sure + voters - watched};
}

/// The conditions are those of do_election in repmgrd-physical.c.
Objections objections_of_repmgr(const Facts& facts, const DatabaseNode& node) {
    const auto* status = node.manager.repmgr.current(facts.now);
    if (!status)
        return std::unexpected(why_unanswered("repmgr", node.manager.repmgr, facts.now) +
                               ": see the grants in docs/databases.md");
    const auto votes = votes_of_repmgr(facts, *status);
    // Only the first one is named, because the later ones may follow from it.
    const std::pair<bool, std::string_view> conditions[] = {
        {status->is_running, "has no running repmgrd (run `repmgr daemon start` there)"},
        {!status->is_paused, "has repmgrd paused (run `repmgr service unpause`)"},
        {status->is_active,
         "is no active node of repmgr (run `repmgr standby register --force` there)"},
        {status->has_priority,
         "has priority=0 in repmgr (raise it, then run `repmgr standby register --force` there)"},
        {status->follows_primary,
         "is not registered as a standby of the primary (run `repmgr standby follow` there)"},
        {status->sees_upstream,
         "has a repmgrd that does not see the primary (run `systemctl restart repmgrd` there)"},
        {status->has_voter_near_primary,
         "is in another location than the primary, where no other node is (run `repmgr witness "
         "register` there)"},
        {votes.possible >= votes.needed,
         "lacks a majority of repmgr's voters (start the standbys that are down, or run `repmgr "
         "standby unregister --node-id` for them)"},
    };
    for (const auto& [is_met, objection] : conditions) {
        if (!is_met) return std::vector{std::string(objection)};
    }
    return {};
}

}  // namespace

Objections objections_of_manager(const Facts& facts, const DatabaseNode& node) {
    if (facts.store().manager == ManagerKind::patroni)
        return objections_of_patroni(facts.store(), node, facts.now);
    if (facts.store().manager == ManagerKind::repmgr) return objections_of_repmgr(facts, node);
    return {};
}

std::optional<Votes> votes_for(const Facts& facts, const DatabaseNode& standby,
                               const cluster::DatabaseState& primary) {
    if (const auto* status = standby.manager.repmgr.current(facts.now))
        return votes_of_repmgr(facts, *status);
    const auto* config = standby.manager.patroni_config.current(facts.now);
    if (config && config->is_quorum) return votes_of_patroni(facts, *config, primary);
    return {};
}

std::optional<int> spare_voters(const Facts& facts) {
    for (const auto& node : facts.store().nodes) {
        const auto* status = node.manager.repmgr.current(facts.now);
        if (!status || !status->follows_primary || status->voters.empty()) continue;
        const auto votes = votes_of_repmgr(facts, *status);
        return std::max(0, votes.possible - votes.needed + 1);  // the last failure is the primary's
    }
    return {};
}

const cluster::PatroniConfig* chooser_of_synchronous(const Facts& facts) {
    const auto* primary = facts.store().primary(facts.now);
    if (!primary || store_access(primary->manager, facts.now) != StoreAccess::works ||
        primary->manager.patroni.current(facts.now)->is_paused)
        return nullptr;
    const auto* config = primary->manager.patroni_config.current(facts.now);
    return config && config->is_synchronous ? config : nullptr;
}

/// The conditions are those of _ReplicaList in patroni/postgresql/sync.py.
bool may_become_synchronous(const Facts& facts, const DatabaseNode& node) {
    const auto* status = node.manager.patroni.current(facts.now);
    const auto* state = node.state.current(facts.now);
    if (!chooser_of_synchronous(facts) || !status || !state) return false;
    const auto* client =
        find_client(*facts.store().primary(facts.now)->state.current(facts.now), *state);
    return client && client->state == "streaming" && client->sync_state == "async" &&
           status->state == "running" && !status->is_never_synchronous &&
           store_access(node.manager, facts.now) == StoreAccess::works &&
           !facts.store().lags(node, 1);
}

std::optional<Gap> unwatched_failover(const MetadataView& view) {
    if (view.manager == ManagerKind::repmgr)
        return Gap{"whether repmgr.conf has failover=automatic"};
    if (view.has_standby_at_provider()) return Gap{"the provider's standby of the metadata store"};
    const bool needs_no_manager = std::ranges::any_of(view.nodes, [](const DatabaseNode& node) {
        const auto* last = node.state.last_answer();
        return last && (last->answer->group || shares_storage(*last->answer));
    });
    if (view.manager != ManagerKind::automatic || needs_no_manager) return {};
    // The agent recognises Patroni and repmgr by itself, as soon as a node answers.
    const bool has_answer = std::ranges::any_of(
        view.nodes, [](const DatabaseNode& node) { return node.state.last_answer() != nullptr; });
    return Gap{"the failover of the metadata store",
               has_answer ? Remedy::name_failover_manager : Remedy::none};
}

bool is_primary_for_manager(const DatabaseNode& node, cluster::Epoch epoch, Monotonic now) {
    const auto* patroni = node.manager.patroni.current(now, epoch);
    const auto* repmgr = node.manager.repmgr.current(now, epoch);
    return (patroni && patroni->is_primary && !patroni->is_unlocked) ||
           (repmgr && repmgr->is_primary && repmgr->is_active);
}

cluster::EvidenceList evidence_from_manager(const MetadataView& view, const DatabaseNode& node) {
    cluster::EvidenceList list;
    const auto as_text = [](const auto& answer) { return cluster::describe(answer); };
    if (view.manager == ManagerKind::patroni)
        add_evidence(list, node.node, node.manager.patroni, as_text);
    if (view.manager == ManagerKind::repmgr)
        add_evidence(list, node.node, node.manager.repmgr, as_text);
    return list;
}

bool is_switching_over(const MetadataView& view, Monotonic now) {
    const auto& stop = view.interruption;
    // A primary that stops again and again is an outage.
    if (!stop || now - stop->since >= usual_switchover || stop->writable_for < usual_switchover)
        return false;
    return std::ranges::any_of(view.nodes, [&](const DatabaseNode& node) {
        // `repmgr standby switchover` begins with a pause of each repmgrd.
        if (node.node != stop->node) return node.manager.paused_at > stop->since - usual_switchover;
        if (probe_status(node.state, now) == ProbeStatus::no_response) return false;
        // While PostgreSQL stops, Patroni may answer late.
        const auto* last = node.manager.patroni.last_answer();
        return last && !last->answer->is_paused &&
               last->answered.mono > stop->since - usual_switchover &&
               probe_status(node.manager.patroni, now) != ProbeStatus::down &&
               store_access(node.manager, now) != StoreAccess::lost;
    });
}

StoreAccess store_access(const NodeManager& manager, Monotonic now) {
    const auto* status = manager.patroni.current(now);
    if (!status) return StoreAccess::unclear;
    // Without the store there is no new configuration, so the last one counts.
    const auto* known = manager.patroni_config.last_answer();
    const auto config = known ? *known->answer : cluster::PatroniConfig{};
    const auto unseen_for =
        status->store_seen == 0 ? 0s : manager.patroni.newest()->asked.mono - manager.store_seen_at;
    const bool is_late = unseen_for > config.loop_wait + 2s;
    if (unseen_for > config.ttl || (status->is_unlocked && (is_late || status->is_failsafe_active)))
        return StoreAccess::lost;
    return is_late ? StoreAccess::unclear : StoreAccess::works;
}

}  // namespace druidwatch::analysis
