#include "watch/health.hpp"

#include <array>

#include <fmt/format.h>

#include "alerting/maintenance.hpp"
#include "analysis/evidence_lines.hpp"
#include "analysis/historicals.hpp"
#include "analysis/ingestion/batch_figures.hpp"
#include "analysis/ingestion/data_sources.hpp"
#include "analysis/ingestion/supervisors.hpp"
#include "analysis/ingestion/workers.hpp"
#include "analysis/metadata/failover_manager.hpp"
#include "analysis/queries/brokers.hpp"
#include "analysis/queries/own_failures.hpp"
#include "base/human_time.hpp"
#include "cluster/data/count_schedule.hpp"
#include "invariants/data/room.hpp"
#include "invariants/failing_checks.hpp"
#include "invariants/masters/role.hpp"
#include "invariants/metadata/druid_writes.hpp"
#include "invariants/metadata/metadata.hpp"
#include "invariants/queries/data_sources.hpp"
#include "invariants/queries/samples.hpp"
#include "invariants/zookeeper/zookeeper.hpp"

namespace druidwatch::watch {
namespace {

using alerting::Alert;
using alerting::AlertState;
using analysis::Remedy;
using invariants::Headroom;
using invariants::Severity;
using invariants::State;

/// Whether something is wrong now. An event is no fault.
bool is_open_fault(const Alert& alert) {
    return alert.state != AlertState::resolved && alert.is_violated() &&
           alert.severity <= Severity::warning;
}

/// A consequence is left out while its cause is an open fault, too. It may outlast the cause.
bool is_reported_by_its_cause(const Alert& alert, const std::vector<Alert>& alerts) {
    return !alert.probable_cause.empty() && std::ranges::any_of(alerts, [&](const Alert& other) {
        return is_open_fault(other) && other.severity <= alert.severity &&
               invariants::to_string({other.key.tier, other.key.name}) == alert.probable_cause;
    });
}

std::string_view phrase_of(const Alert& alert) {
    const auto* row = invariants::find({alert.key.tier, alert.key.name});
    if (!row) return "has a problem";
    return alert.is_intermittent ? row->if_intermittent.phrase : row->phrase;
}

std::string_view node_kind(Tier tier) {
    if (tier == Tier::zookeeper) return "ZooKeeper member";
    if (tier == Tier::metadata) return "metadata store node";
    if (tier == Tier::coordinator) return "Coordinator";
    if (tier == Tier::overlord) return "Overlord";
    if (tier == Tier::broker) return "Broker";
    if (tier == Tier::historical) return "Historical";
    return "balancer";
}

/// How many more nodes of each tier may fail: " Spare: 1 ZooKeeper member, no Overlord." Balancers
/// are left out: one address may move from host to host, so it does not tell what the next failure
/// does.
std::string spare_nodes(const cluster::ClusterView& view, const std::vector<Headroom>& headroom) {
    std::string text;
    for (const auto& [tier, nodes] : headroom) {
        if (tier == Tier::balancer || !nodes) continue;
        if (tier == Tier::historical && !invariants::data::can_all_tiers_heal(*view.druid->data))
            continue;
        text += text.empty() ? " Spare: " : ", ";
        text.append(*nodes > 0 ? std::to_string(*nodes) : "no").append(" ").append(node_kind(tier));
        if (*nodes > 1) text += 's';
    }
    return text.empty() ? text : text + '.';
}

bool is_critical_now(const Alert& alert) {
    return alert.severity == Severity::critical && !alert.in_maintenance && is_present(alert);
}

/// Whether a critical alert from before a restart waits for the proof of its fault or of its end.
bool is_critical_in_doubt(const Alert& alert) {
    return alert.severity == Severity::critical && !alert.in_maintenance &&
           alert.state == AlertState::firing && alert.basis == alerting::Basis::remembered &&
           !alert.over;
}

/// How a part is evaluated.
struct PartRule {
    std::string_view name;
    std::string_view title;                       ///< in "Not watched: ..."
    std::vector<Tier> tiers;                      ///< whose alerts and headroom count
    std::vector<invariants::InvariantId> proofs;  ///< each must have a verdict, and hold
    bool is_of_druid;
    bool (*is_watched)(const cluster::ClusterView&);
    std::vector<invariants::InvariantId> further_proofs{};  ///< each of their verdicts must hold

    bool has(Tier tier) const { return std::ranges::count(tiers, tier) > 0; }
};

bool watches_zookeeper(const cluster::ClusterView& view) {
    return static_cast<bool>(view.zookeeper);
}
bool watches_metadata(const cluster::ClusterView& view) { return static_cast<bool>(view.metadata); }
template <cluster::Role Which>
bool watches_role(const cluster::ClusterView& view) {
    return view.druid && (view.druid->looks_for_masters || view.druid->has(Which));
}
bool watches_queries(const cluster::ClusterView& view) {
    const auto& druid = view.druid;
    return druid &&
           (druid->looks_for_brokers || !druid->balancers.empty() || !druid->routers.empty());
}

const std::array<PartRule, 6> part_rules{{
    {"zookeeper",
     "ZooKeeper",
     {Tier::zookeeper},
     {{Tier::zookeeper, "QuorumLost"}},
     false,
     watches_zookeeper},
    {"metadata",
     "the metadata store",
     {Tier::metadata},
     {{Tier::metadata, "NoPrimary"}},
     false,
     watches_metadata},
    {"coordinator",
     "the Coordinators",
     {Tier::coordinator, Tier::master},
     {{Tier::coordinator, "NoLeader"}, {Tier::coordinator, "MultipleLeaders"}},
     true,
     watches_role<cluster::Role::coordinator>},
    {"overlord",
     "the Overlords",
     {Tier::overlord, Tier::master},
     {{Tier::overlord, "NoLeader"}, {Tier::overlord, "MultipleLeaders"}},
     true,
     watches_role<cluster::Role::overlord>},
    {"queries",
     "the Brokers",
     {Tier::broker, Tier::balancer, Tier::router},
     {{Tier::broker, "NoneServing"}},
     true,
     watches_queries,
     // Brokers that serve are of no use without a Router before them, or data behind them.
     {invariants::rows::no_router, invariants::rows::data_source_down,
      invariants::rows::data_queries_fail, invariants::rows::critical_query_fails}},
    {"data",
     "the segments",
     {Tier::historical},
     {{Tier::historical, "SegmentsUnavailable"}, {Tier::coordinator, "SegmentsUnavailable"}},
     true,
     watches_role<cluster::Role::coordinator>},
}};

/// Ingestion comes after the parts that have a rule.
using history::ingestion_part;
static_assert(ingestion_part == part_rules.size());

/// Everything that the health of a cluster follows from.
struct HealthInput {
    const cluster::ClusterView& view;
    const std::vector<invariants::EvaluatedInvariant>& evaluated;
    const std::vector<Headroom>& headroom;
    const std::vector<Alert>& alerts;
    Instant now;

    /// nullptr if the row has no verdict about this node, or about the whole tier.
    const invariants::Verdict* verdict_of(invariants::InvariantId id,
                                          std::string_view node = {}) const {
        const auto row = std::ranges::find_if(
            evaluated, [&](const auto& one) { return one.invariant->id == id; });
        if (row == evaluated.end()) return nullptr;
        const auto found = std::ranges::find(row->verdicts, node, &invariants::Verdict::node);
        return found == row->verdicts.end() ? nullptr : found;
    }
};

/// Whether Druid may be connected to a standby, under a user name that the agent does not know.
bool is_druid_user_unknown(const HealthInput& input) {
    const auto& store = *input.view.metadata;
    return std::ranges::any_of(store.nodes, [&](const auto& node) {
        return invariants::metadata::unknown_druid_user(store, node, input.now.mono).has_value();
    });
}

/// Whether Druid's writes may fail at once, although a node accepts writes.
bool has_full_disk(const HealthInput& input) {
    return std::ranges::any_of(input.view.metadata->nodes, [&](const auto& node) {
        const auto* state = node.state.current(input.now.mono);
        return state && state->writable && !state->full_disk.empty();
    });
}

/// A leader's read concerns the metadata store, also if the file does not name the store.
bool is_leaders_access_in_doubt(const HealthInput& input) {
    const auto* verdict = input.verdict_of(invariants::rows::leader_without_database);
    return verdict && verdict->state == State::unknown;
}

/// A warning that ends the proof of this part; else nullptr.
const Alert* alert_against(const PartRule& part, const HealthInput& input) {
    const auto found = std::ranges::find_if(input.alerts, [&](const Alert& alert) {
        const auto* row = is_open_fault(alert) && !alert.in_maintenance
                              ? invariants::find({alert.key.tier, alert.key.name})
                              : nullptr;
        return row && row->ends_proof_of && part.has(*row->ends_proof_of);
    });
    return found == input.alerts.end() ? nullptr : &*found;
}

PartState state_of(const PartRule& part, const HealthInput& input) {
    const auto is_its = [&](const Alert& alert) {
        return is_critical_now(alert) && part.has(alert.key.tier);
    };
    if (std::ranges::any_of(input.alerts, is_its)) return PartState::broken;
    bool is_proved = std::ranges::none_of(input.alerts, [&](const Alert& alert) {
        return is_critical_in_doubt(alert) && part.has(alert.key.tier);
    });
    for (const auto& [tier, nodes] : input.headroom) {
        if (!part.has(tier)) continue;
        if (nodes.value_or(0) < 0) return PartState::broken;
        // A new Coordinator proves at once that the data is there, but counts replicas minutes
        // later.
        is_proved = is_proved && (nodes.has_value() || tier == Tier::historical);
    }
    if (part.has(Tier::metadata) && is_leaders_access_in_doubt(input)) return PartState::unknown;
    if (!part.is_watched(input.view)) return PartState::not_watched;
    for (const auto id : part.proofs) {
        const auto* verdict = input.verdict_of(id);
        is_proved = is_proved && verdict && verdict->state == State::holds;
    }
    for (const auto& [row, verdicts] : input.evaluated) {
        if (std::ranges::count(part.further_proofs, row->id) == 0) continue;
        is_proved = is_proved && std::ranges::all_of(verdicts, [](const invariants::Verdict& one) {
                        return one.state == State::holds;
                    });
    }
    if (alert_against(part, input)) is_proved = false;
    if (part.has(Tier::metadata) && (is_druid_user_unknown(input) || has_full_disk(input)))
        is_proved = false;
    for (const auto role : cluster::both_roles) {
        if (part.has(tier_of(role)) &&
            invariants::role::is_work_unknown(input.view, role, input.now.mono))
            is_proved = false;
    }
    return is_proved ? PartState::proved : PartState::unknown;
}

/// Ingestion has no proof for the cluster as a whole: while tasks get their workers, it has the
/// state of its worst supervisor.
PartState state_of_ingestion(const HealthInput& input) {
    using enum analysis::SupervisorState;
    const auto all = analysis::supervisors(input.view, input.now.mono);
    const auto has = [&](auto state) {
        return std::ranges::count(all, state, &analysis::SupervisorStatus::state) > 0;
    };
    const auto is_violated = [&](invariants::InvariantId id) {
        const auto* verdict = input.verdict_of(id);
        return verdict && verdict->state == State::violated;
    };
    // While an alert waits for the proof of its end, as after a restart, so does the part.
    const auto has_alert = [&](auto condition) {
        return std::ranges::any_of(input.alerts, [&](const Alert& alert) {
            return condition(alert) && parts_broken_by(alert)[ingestion_part];
        });
    };
    const auto awaits_proof = [](const Alert& alert) {
        return fires_without_proof(alert) && !alert.over;
    };
    // Late data counts by its alert, or `ok-to-stop` would refuse each restart for hours.
    const auto tells_of_missing_rows = [](const Alert& alert) {
        const bool is_late = alert.key.name == invariants::rows::data_late.name;
        return alert.state == AlertState::firing &&
               (is_late ? is_present(alert) : is_critical_now(alert));
    };
    const bool has_proved_stop = std::ranges::any_of(all, [](const auto& one) {
        return one.state == stopped && !one.known.stream->stop()->may_be_refuted;
    });
    if (has_proved_stop || has(lost) || has(not_publishing) || has(keeps_no_rows) ||
        has_alert(tells_of_missing_rows) || is_violated(invariants::rows::tasks_wait))
        return PartState::broken;
    if (has(unknown) || has(stopped) || has_alert(awaits_proof) ||
        is_violated(invariants::rows::lost_worker) || is_violated(invariants::rows::tasks_fail))
        return PartState::unknown;
    const auto& druid = input.view.druid;
    constexpr auto overlord = cluster::Role::overlord;
    if (all.empty() && watches_role<overlord>(input.view) &&
        !druid->is_led(overlord, input.now.mono))
        return PartState::unknown;
    const bool has_no_streams = all.empty() && druid && druid->ingestion->list &&
                                !druid->ingestion->list->is_refused &&
                                !druid->ingestion->may_be_filtered;
    if (!has(reading) && !has(completed) && !has_no_streams) return PartState::not_watched;
    // Tasks go on reading, but they publish their rows through the metadata store.
    const bool is_store_broken = std::ranges::any_of(input.alerts, [](const Alert& alert) {
        return is_critical_now(alert) && alert.key.tier == Tier::metadata;
    });
    return is_store_broken ? PartState::unknown : PartState::proved;
}

/// The first verdict about ingestion that does not hold, as a sentence after a space.
std::string why_ingestion_is_not_proved(const HealthInput& input) {
    using namespace invariants::rows;
    for (const auto& [invariant, verdicts] : input.evaluated) {
        const auto id = invariant->id;
        if (id.name == data_late.name) continue;
        const bool is_of_streams = id.tier == Tier::ingestion || id == other_stream_stopped ||
                                   id == not_published || id == not_kept;
        if (!is_of_streams && id != tasks_wait && id != lost_worker && id != tasks_fail) continue;
        for (const auto& verdict : verdicts) {
            if (verdict.state == State::violated ||
                (is_of_streams && verdict.state == State::unknown))
                return " " + verdict.text;
        }
    }
    const auto late = std::ranges::find_if(input.alerts, [](const Alert& alert) {
        return alert.key.name == data_late.name && is_present(alert);
    });
    return late == input.alerts.end() ? " The agent could not check ingestion."
                                      : " " + late->description;
}

/// Why the part is not proved, as a sentence after a space.
std::string why_not_proved(const PartRule& part, const HealthInput& input) {
    for (const auto id : part.proofs) {
        const auto* verdict = input.verdict_of(id);
        if (verdict && verdict->state != State::holds) return " " + verdict->text;
    }
    if (const auto* alert = alert_against(part, input)) return " " + alert->description;
    for (const auto& [invariant, verdicts] : input.evaluated) {
        if (!part.has(invariant->id.tier)) continue;
        const auto unknown =
            std::ranges::find(verdicts, State::unknown, &invariants::Verdict::state);
        if (unknown != verdicts.end()) return " " + unknown->text;
    }
    return input.evaluated.empty() ? " Nothing was asked yet."
                                   : fmt::format(" The agent could not check {}.", part.title);
}

/// The first violation of a critical invariant of this part; else nullptr.
const invariants::Verdict* critical_violation(const PartRule& part, const HealthInput& input) {
    for (const auto& [invariant, verdicts] : input.evaluated) {
        if (!part.has(invariant->id.tier) || invariant->severity != Severity::critical) continue;
        const auto found =
            std::ranges::find(verdicts, State::violated, &invariants::Verdict::state);
        if (found != verdicts.end()) return found;
    }
    return nullptr;
}

/// The first service whose nodes are all silent, without a witness; else nullptr.
const invariants::Verdict* silent_service(const HealthInput& input) {
    for (const auto& row : input.evaluated) {
        const auto found = std::ranges::find_if(row.verdicts, &invariants::Verdict::lacks_witness);
        if (found != row.verdicts.end()) return found;
    }
    return nullptr;
}

bool lacks_witness(const Alert& alert, const HealthInput& input) {
    const auto* verdict = input.verdict_of({alert.key.tier, alert.key.name}, alert.key.node);
    return verdict && verdict->lacks_witness;
}

/// Names the worst thing that may be true: a critical fault, a silent service, a warning, or a
/// critical alert that still fires. `doubt` is empty, or says which proof is missing.
std::optional<std::string> what_is_wrong(const HealthInput& input, const std::string& doubt,
                                         Health& health) {
    const auto& alerts = input.alerts;
    const auto& name = input.view.name;
    // Between two failures of an outage, its consequences may be pending without a cause.
    const bool does_outage_fire = std::ranges::any_of(alerts, [](const Alert& alert) {
        return is_critical_now(alert) && alert.state == AlertState::firing;
    });
    const auto counts = [&](const Alert& alert) {
        if (does_outage_fire && alert.state == AlertState::pending &&
            alert.severity == Severity::warning)
            return false;
        return is_open_fault(alert) && !is_reported_by_its_cause(alert, alerts);
    };
    auto worst = std::ranges::find_if(alerts, [&](const Alert& alert) {
        return counts(alert) && !alert.is_recovering() &&
               (alert.severity == Severity::critical || parts_broken_by(alert).any());
    });
    if (worst == alerts.end()) worst = std::ranges::find_if(alerts, counts);
    const bool is_outage_proved = worst != alerts.end() && worst->severity == Severity::critical &&
                                  !lacks_witness(*worst, input);
    if (const auto* silence = is_outage_proved ? nullptr : silent_service(input))
        return fmt::format("{} may have an outage. {}", name, silence->text);
    if (worst != alerts.end() && worst->is_recovering())
        return fmt::format(
            "{} is recovering: requests have worked since {}. The alert that still fires says: {}",
            name, human(*worst->series->recovering_since), worst->summary);
    if (worst != alerts.end()) {
        const auto* row = invariants::find({worst->key.tier, worst->key.name});
        if (!row || !row->is_event) {
            health.fault_since = worst->violated_since;
            health.fault_age = ", for " + human(input.now.wall - worst->violated_since);
        }
        const auto fault = fmt::format("{} {}{}.", name, phrase_of(*worst), health.fault_age);
        // A missing proof may hide an outage. That is worse than a gap in what the agent sees.
        if (worst->key.tier == Tier::agent && !doubt.empty())
            return fmt::format("It is not known whether {} is healthy.{} {}", name, doubt, fault);
        return fault + doubt;
    }
    const auto firing = std::ranges::find_if(alerts, [](const Alert& alert) {
        return is_critical_now(alert) || is_critical_in_doubt(alert);
    });
    if (firing == alerts.end()) return {};
    return fmt::format("{} has a critical alert that still fires. It says: {}", input.view.name,
                       firing->summary);
}

/// "production is healthy." Without a `druid` section, it speaks only of what is watched.
std::string all_is_well(const cluster::ClusterView& view) {
    if (view.druid) return view.name + " is healthy.";
    if (!view.metadata) return fmt::format("ZooKeeper of {} works.", view.name);
    if (!view.zookeeper) return fmt::format("The metadata store of {} works.", view.name);
    return fmt::format("ZooKeeper and the metadata store of {} work.", view.name);
}

void add_gap(analysis::Gaps& gaps, std::optional<analysis::Gap> gap) {
    if (gap) gaps.push_back(*std::move(gap));
}

/// In a very large cluster, the agent does not read the sizes of the data sources.
std::optional<analysis::Gap> unwatched_sizes(const cluster::DruidView& druid, Monotonic now) {
    const auto* leader = druid.sole_leader(cluster::Role::coordinator, now);
    const auto* count = leader ? leader->loaded.current(now) : nullptr;
    if (!count || count->percent.empty() || may_ask_for_sizes(*leader)) return {};
    return analysis::Gap{"the sizes of the data sources, which show lost data",
                         Remedy::speed_up_count,
                         "the Coordinator needs too long to count its segments"};
}

void add_gaps_of_druid(analysis::Gaps& gaps, const cluster::ClusterView& view, Monotonic now) {
    const auto& druid = *view.druid;
    if (watches_queries(view) && !druid.looks_for_brokers)
        gaps.push_back({"single Brokers", Remedy::list_processes});
    if (!druid.data->servers.empty() && !druid.data->sources.empty() &&
        !analysis::watches_historicals(druid))
        gaps.push_back({"single Historicals", Remedy::list_historicals});
    if (std::ranges::any_of(druid.brokers, analysis::is_sql_off))
        gaps.push_back({"queries", Remedy::enable_sql, "SQL is switched off"});
    std::ranges::move(invariants::data_sources::not_watched(druid, now), std::back_inserter(gaps));
    std::ranges::move(invariants::samples::not_watched(view, now), std::back_inserter(gaps));
    std::ranges::move(analysis::gaps_of_own_failures(druid, now), std::back_inserter(gaps));
    std::ranges::move(analysis::unwatched_ingestion(view, now), std::back_inserter(gaps));
    if (!druid.limits.empty())
        std::ranges::move(analysis::unwatched_limits(analysis::data_source_statuses(view, now)),
                          std::back_inserter(gaps));
    add_gap(gaps, analysis::unwatched_contact_with_workers(druid, now));
    add_gap(gaps, analysis::unwatched_batch_jobs(druid));
    add_gap(gaps, unwatched_sizes(druid, now));
    add_gap(gaps, invariants::metadata::unwatched_access(view, now));
    if (invariants::role::lists_no_duties(view, now))
        gaps.push_back(
            {"single runs of the Coordinator's duties", Remedy::upgrade_druid, "before Druid 32"});
}

/// " Not watched: ZooKeeper and the metadata store."
std::string what_is_not_watched(const cluster::ClusterView& view, Monotonic now) {
    std::vector<std::string> titles;
    for (auto& [what, remedy, why] : gaps_in_summary(view, now))
        titles.push_back(why.empty() ? std::move(what) : fmt::format("{} ({})", what, why));
    return titles.empty() ? "" : fmt::format(" Not watched: {}.", analysis::enumerate(titles));
}

}  // namespace

analysis::Gaps gaps_in_summary(const cluster::ClusterView& view, Monotonic now) {
    analysis::Gaps gaps;
    const auto elects_by = view.druid ? view.druid->discovery_type() : "";
    if (!view.zookeeper && (elects_by.empty() || elects_by == "curator"))
        gaps.push_back({"ZooKeeper", Remedy::add_zookeeper});
    if (!view.metadata) gaps.push_back({"the metadata store", Remedy::add_store});
    for (const auto& rule : part_rules) {
        if (view.druid && rule.is_of_druid && !rule.is_watched(view))
            gaps.push_back({std::string(rule.title), Remedy::list_processes});
    }
    if (view.zookeeper &&
        std::ranges::any_of(view.zookeeper->members, invariants::zookeeper::has_no_list_of_servers))
        gaps.push_back({"whether all ZooKeeper members list the same servers",
                        Remedy::upgrade_zookeeper, "before 3.5"});
    if (view.metadata) add_gap(gaps, analysis::unwatched_failover(*view.metadata));
    if (view.druid) {
        add_gaps_of_druid(gaps, view, now);
    } else {
        gaps.push_back({"Druid", Remedy::add_druid});
    }
    std::ranges::move(invariants::gaps_of_failing_checks(view), std::back_inserter(gaps));
    return gaps;
}

history::PartSet parts_broken_by(const Alert& alert) {
    using namespace invariants::rows;
    const invariants::InvariantId id{alert.key.tier, alert.key.name};
    const auto* row = invariants::find(id);
    // An outage stays an outage if the operator has lowered its severity.
    const bool is_grave =
        alert.severity == Severity::critical || (row && row->severity == Severity::critical);
    history::PartSet parts;
    for (std::size_t i = 0; i < part_rules.size(); ++i)
        parts[i] = is_grave && part_rules[i].has(id.tier);
    parts[ingestion_part] = id.tier == Tier::ingestion || id == other_stream_stopped ||
                            id == not_published || id == not_kept || id == tasks_wait ||
                            id == data_late;
    return parts;
}

history::PartSet parts_in_maintenance(const std::string& cluster, const Health& health,
                                      const std::vector<Alert>& alerts,
                                      const std::vector<config::Maintenance>& open_windows,
                                      const std::set<Tier>& failovers) {
    if (open_windows.empty()) return {};
    history::PartSet covered;
    history::PartSet uncovered;
    for (const auto& alert : alerts) {
        const bool may_be_failover =
            alert.state == AlertState::pending && failovers.contains(alert.key.tier);
        if (is_present(alert) && !may_be_failover)
            (alert.in_maintenance ? covered : uncovered) |= parts_broken_by(alert);
    }
    const auto has_window = [&](Tier tier) {
        return failovers.contains(tier) ||
               std::ranges::any_of(open_windows, [&](const auto& window) {
                   return window.nodes.empty() &&
                          alerting::has_labels(
                              {{"druid_cluster", cluster}, {"tier", std::string(name_of(tier))}},
                              window.match);
               });
    };
    for (std::size_t i = 0; i < health.parts.size(); ++i) {
        const auto state = health.parts[i].state;
        if (state == PartState::not_watched) uncovered.set(i);
        const auto tiers = i == ingestion_part ? std::vector{Tier::ingestion} : part_rules[i].tiers;
        if (state != PartState::proved && std::ranges::any_of(tiers, has_window)) covered.set(i);
    }
    return covered & ~uncovered;
}

Health health_of(const cluster::ClusterView& view,
                 const std::vector<invariants::EvaluatedInvariant>& evaluated,
                 const std::vector<Headroom>& headroom, const std::vector<Alert>& alerts,
                 Instant now) {
    const HealthInput input{view, evaluated, headroom, alerts, now};
    Health health;
    health.parts.reserve(part_rules.size() + 1);
    bool is_broken = std::ranges::any_of(alerts, is_critical_now);
    bool is_proved = std::ranges::none_of(alerts, is_critical_in_doubt);
    std::string why;
    for (const auto& rule : part_rules) {
        const auto state = state_of(rule, input);
        health.parts.push_back({rule.name, state});
        is_broken = is_broken || state == PartState::broken;
        if (state == PartState::not_watched) {
            is_proved = is_proved && !(rule.is_of_druid && view.druid);
        } else if (state != PartState::proved) {
            is_proved = false;
            if (why.empty()) why = why_not_proved(rule, input);
        }
    }
    // A stream that the file does not name is no outage of the cluster, but it is not healthy
    // either.
    const auto ingestion = health.parts.emplace_back("ingestion", state_of_ingestion(input)).state;
    if (ingestion == PartState::broken || ingestion == PartState::unknown) {
        is_proved = false;
        if (why.empty()) why = why_ingestion_is_not_proved(input);
    }
    if (is_broken || is_proved) health.is_healthy = !is_broken;

    if (const auto wrong = what_is_wrong(input, is_broken ? "" : why, health)) {
        health.sentence = *wrong;
    } else if (is_proved) {
        health.sentence = all_is_well(view) + spare_nodes(view, headroom);
    } else {
        health.sentence = fmt::format("It is not known whether {} is healthy.{}", view.name, why);
    }
    if (view.kubernetes && !view.kubernetes->error.empty() && !view.kubernetes->pods.empty())
        health.sentence +=
            " The agent can't read the pods in Kubernetes, and goes on with those that it knows.";
    health.sentence += what_is_not_watched(view, now.mono);
    return health;
}

std::vector<UnprovedPart> unproved_parts(const analysis::Facts& facts) {
    const auto evaluated = invariants::evaluate(facts);
    const auto headroom = invariants::headroom(facts);
    const std::vector<Alert> no_alerts;
    const HealthInput input{facts.view, evaluated, headroom, no_alerts, {facts.now, {}}};
    const auto lacks_proof = [](PartState state) {
        return state == PartState::broken || state == PartState::unknown;
    };
    std::vector<UnprovedPart> parts;
    for (const auto& rule : part_rules) {
        if (const auto* violation = critical_violation(rule, input)) {
            parts.push_back({{rule.name, PartState::broken}, violation->text});
        } else if (const auto state = state_of(rule, input); lacks_proof(state)) {
            parts.push_back({{rule.name, state}, why_not_proved(rule, input).substr(1)});
        }
    }
    if (const auto state = state_of_ingestion(input); lacks_proof(state))
        parts.push_back({{"ingestion", state}, why_ingestion_is_not_proved(input).substr(1)});
    return parts;
}

}  // namespace druidwatch::watch
