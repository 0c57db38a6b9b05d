#include "cli/audit/requirements.hpp"

#include <functional>

#include "cli/audit/rules.hpp"

namespace druidwatch::cli::auditing {
namespace {

using cluster::Role;

constexpr std::string_view page = "Druid's documentation, High availability";
constexpr std::string_view doctor = "Druid's web console, Doctor";
constexpr std::string_view retention = "Druid's documentation, Retention rules";
constexpr std::string_view operation = "Faults against which spare nodes do not help";

/// What a document demands of a cluster, and the rule that checks it.
struct Requirement {
    std::string_view id;
    std::string_view source;
    std::string_view text;
    std::string_view remedy_if_broken;
    std::function<Outcome(const AuditInput&)> rule;
    /// Nullptr: the requirement applies to every cluster.
    bool (*applies)(const AuditInput&) = nullptr;
    std::string_view remedy_if_unknown =
        "Close the gaps under \"Not watched\". If none fits, run `druidwatch check` to find the "
        "fault.";
};

std::function<Outcome(const AuditInput&)> of(Role role, Outcome (*rule)(const AuditInput&, Role)) {
    return [role, rule](const AuditInput& input) { return rule(input, role); };
}

constexpr std::string_view wait_for_duties =
    "Close the gaps under \"Not watched\", or wait until the duties of the leading Coordinator "
    "have run.";

const std::vector<Requirement>& requirements() {
    static const std::vector<Requirement> table{
        {"zookeeper.size", page, "ZooKeeper is an ensemble of three or five members.",
         "Use three or five members. Four members survive the loss of only one, as three do.",
         ensemble_of_three_or_five, druid_uses_zookeeper},
        {"zookeeper.members", page, "Every member of the ensemble serves, so that one may fail.",
         "Repair the member that does not serve. If all members serve, add one. See the runbooks "
         "in zookeeper/.",
         every_member_serves, druid_uses_zookeeper},
        {"metadata.replication", page,
         "The metadata store is PostgreSQL or MySQL, and a standby replicates it.",
         "Set up a standby that streams from the primary, and list it in metadata_store.nodes.",
         store_is_replicated},
        {"metadata.failover", page, "A standby of the metadata store could take over now.",
         "Find out why no standby can be promoted: see the runbook metadata/NoFailoverCandidate.",
         store_can_fail_over},
        {"metadata.address", page, "The address that Druid connects to leads to the primary.",
         "Point the address, or the proxy behind it, to the primary: see the runbook "
         "metadata/EndpointNotPrimary.",
         address_leads_to_primary},
        {"coordinator.several", page, "Several Coordinators run, so that another can take over.",
         "Start a second Coordinator, or repair the one that has no entry in the latch.",
         of(Role::coordinator, several_masters)},
        {"overlord.several", page, "Several Overlords run, so that another can take over.",
         "Start a second Overlord, or repair the one that has no entry in the latch.",
         of(Role::overlord, several_masters)},
        {"masters.zookeeper", page, "All masters use the same ZooKeeper.",
         "Give every master the same druid.zk.service.host and druid.zk.paths.base, and restart "
         "it.",
         one_zookeeper_of_masters, druid_uses_zookeeper},
        {"masters.metadata", page, "All masters use the same metadata store.",
         "Give every master the same druid.metadata.storage.* properties, and restart it.",
         one_store_of_masters},
        {"coordinator.active", page, "Exactly one Coordinator is active.",
         "See the runbooks role/NoLeader and role/MultipleLeaders.",
         of(Role::coordinator, one_active)},
        {"overlord.active", page, "Exactly one Overlord is active.",
         "See the runbooks role/NoLeader and role/MultipleLeaders.",
         of(Role::overlord, one_active)},
        {"coordinator.redirects", page, "Every other Coordinator redirects to the active one.",
         "See the runbook role/RedirectBroken.", of(Role::coordinator, others_redirect)},
        {"overlord.redirects", page, "Every other Overlord redirects to the active one.",
         "See the runbook role/RedirectBroken.", of(Role::overlord, others_redirect)},
        {"broker.several", page, "Several Brokers run.", "Start a second Broker.", several_brokers},
        {"broker.queryable", page, "Every Broker is active and answers queries.",
         "See the runbooks in broker/.", every_broker_answers},
        {"balancer.front", page, "A load balancer in front of the Brokers forwards requests.",
         "See the runbook balancer/Down.", balancer_in_front, nullptr,
         "Set up a load balancer in front of the Brokers, and list it in druid.load_balancers."},
        {"balancer.reaches", page, "The load balancer reaches every Broker.",
         "Add the Broker to the load balancer, or repair its health check.", balancer_reaches_all,
         nullptr,
         "List the load balancer in druid.load_balancers. If it always sends one client to the "
         "same Broker, look at its own list of Brokers."},
        {"all.zookeeper", doctor, "All processes use the same ZooKeeper.",
         "Give every process the same druid.zk.service.host and druid.zk.paths.base, and restart "
         "it.",
         one_zookeeper_of_all, druid_uses_zookeeper},
        {"all.time_zone", doctor, "All processes run in the same time zone.",
         "Start every process with -Duser.timezone=UTC.", one_time_zone},
        {"all.utc", doctor, "The time zone is UTC.",
         "Start every process with -Duser.timezone=UTC.", time_zone_is_utc},
        {"all.version", doctor, "All processes run the same version.",
         "Finish the rolling upgrade. During an upgrade, different versions are normal.",
         one_version},
        {"router.proxy", doctor, "Every Router forwards to the Coordinator and the Overlord.",
         "Set druid.router.managementProxy.enabled=true on the Router, and restart it.",
         routers_forward, has_routers},
        {"historical.some", doctor, "There are Historicals.",
         "Start a Historical. Without one, Druid serves no segments.", has_historicals},
        {"segments.available", retention, "Every segment that a rule loads is available.",
         "See the runbooks historical/SegmentsUnavailable and role/SegmentsUnavailable.",
         segments_are_available, may_have_data, wait_for_duties},
        {"segments.copies", retention, "Segments have the replicas that rules and tiers allow.",
         "See the runbook historical/SegmentsUnderReplicated.", segments_have_replicas,
         may_have_data, wait_for_duties},
        {"historical.room", operation,
         "Each tier has room for new segments, and for the replicas of a lost Historical.",
         "Add a Historical, or load less data: see the runbook historical/TierFull.",
         tiers_have_room, are_sizes_known},
        {"coordinator.unpaused", operation, "The Coordinator is not paused.",
         "See the runbook role/CoordinationPaused.", coordination_runs, is_dynamic_config_known},
        {"all.certificates", operation, "No TLS certificate ends soon.",
         "Renew it: see the runbook cluster/CertificateExpiring.", certificates_last, uses_tls},
    };
    return table;
}

std::map<std::string, std::vector<std::string>> differences_of(const AuditAnswers& answers) {
    const auto group_of = [](const ProcessAnswers& one) {
        const auto& process = one.process;
        const auto kind = process.is_master() || process.kinds.empty() ? "" : process.kinds.front();
        return cluster::PeerGroups::group_of(kind, one.settings);
    };
    cluster::PeerGroups groups;
    for (const auto& one : answers.processes) groups.add(group_of(one), one.settings);
    std::map<std::string, std::vector<std::string>> by_node;
    for (const auto& one : answers.processes) {
        const auto& usual = groups.usual_beside(group_of(one), one.settings);
        if (usual != one.settings)
            by_node[one.process.node] = differences_from_peers(one.settings, usual);
    }
    return by_node;
}

}  // namespace

ClusterAudit audit_cluster(const watch::ClusterSnapshot& cluster, const AuditAnswers& answers,
                           Monotonic now) {
    const AuditInput input{cluster, answers, now};
    ClusterAudit audit{.cluster = cluster.view.name, .differences = differences_of(answers)};
    for (const auto& requirement : requirements()) {
        if (requirement.applies && !requirement.applies(input)) continue;
        auto outcome = requirement.rule(input);
        const auto remedy =
            outcome.compliance == Compliance::kept || !outcome.remedy.empty() ? outcome.remedy
            : outcome.compliance == Compliance::broken ? requirement.remedy_if_broken
                                                       : requirement.remedy_if_unknown;
        audit.findings.push_back(
            {requirement.id, requirement.source, requirement.text, std::move(outcome), remedy});
    }
    return audit;
}

}  // namespace druidwatch::cli::auditing
