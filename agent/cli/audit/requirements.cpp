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
    std::string_view remedy_if_unknown;
    std::function<Outcome(const AuditInput&)> rule;
    /// Nullptr: the requirement applies to every cluster.
    bool (*applies)(const AuditInput&) = nullptr;
};

std::function<Outcome(const AuditInput&)> of(Role role, Outcome (*rule)(const AuditInput&, Role)) {
    return [role, rule](const AuditInput& input) { return rule(input, role); };
}

// What makes a requirement known. The keys are those of druidwatch's configuration.
constexpr std::string_view to_see_counts =
    "Wait until the duties of the leading Coordinator have run. The user in druid.basic_auth needs "
    "READ permission on the resources STATE and CONFIG.";
constexpr std::string_view to_see_masters =
    "In druidwatch's configuration, list every master in druid.coordinators. The user in "
    "druid.basic_auth needs READ permission on the resources STATE and CONFIG.";
constexpr std::string_view to_see_brokers =
    "In druidwatch's configuration, list every Broker in druid.brokers. Or allow druidwatch to "
    "read the announcements in ZooKeeper.";
constexpr std::string_view to_see_store =
    "In druidwatch's configuration, list every node in metadata_store.nodes. Give its user the "
    "grants that docs/databases.md lists.";
constexpr std::string_view to_see_ensemble =
    "In druidwatch's configuration, list every member in zookeeper.ensemble. Add srvr, mntr, conf "
    "and ruok to 4lw.commands.whitelist of each member.";
constexpr std::string_view to_see_properties =
    "Allow druidwatch to read /status/properties of each process: it needs READ permission on the "
    "resource CONFIG.";

const std::vector<Requirement>& requirements() {
    static const std::vector<Requirement> table{
        {"zookeeper.size", page, "ZooKeeper is an ensemble of three or five members.",
         "Use three or five members. Four members survive the loss of only one, as three do.",
         to_see_ensemble, ensemble_of_three_or_five, druid_uses_zookeeper},
        {"zookeeper.members", page, "Every member of the ensemble serves, so that one may fail.",
         "Repair the member that does not serve. If all members serve, add one. See the runbooks "
         "in zookeeper/.",
         to_see_ensemble, every_member_serves, druid_uses_zookeeper},
        {"metadata.replication", page,
         "The metadata store is PostgreSQL or MySQL, and a standby replicates it.",
         "Set up a standby that streams from the primary, and list it in metadata_store.nodes.",
         to_see_store, store_is_replicated},
        {"metadata.failover", page, "A standby of the metadata store could take over now.",
         "Find out why no standby can be promoted: see the runbook metadata/NoFailoverCandidate.",
         to_see_store, store_can_fail_over},
        {"metadata.address", page, "The address that Druid connects to leads to the primary.",
         "Point the address, or the proxy behind it, to the primary: see the runbook "
         "metadata/EndpointNotPrimary.",
         to_see_store, address_leads_to_primary},
        {"coordinator.several", page, "Several Coordinators run, so that another can take over.",
         "Start a second Coordinator, or repair the one that has no entry in the latch.",
         to_see_masters, of(Role::coordinator, several_masters)},
        {"overlord.several", page, "Several Overlords run, so that another can take over.",
         "Start a second Overlord, or repair the one that has no entry in the latch.",
         to_see_masters, of(Role::overlord, several_masters)},
        {"masters.zookeeper", page, "All masters use the same ZooKeeper.",
         "Give every master the same druid.zk.service.host and druid.zk.paths.base, and restart "
         "it.",
         to_see_masters, one_zookeeper_of_masters, druid_uses_zookeeper},
        {"masters.metadata", page, "All masters use the same metadata store.",
         "Give every master the same druid.metadata.storage.* properties, and restart it.",
         to_see_masters, one_store_of_masters},
        {"coordinator.active", page, "Exactly one Coordinator is active.",
         "See the runbooks role/NoLeader and role/MultipleLeaders.", to_see_masters,
         of(Role::coordinator, one_active)},
        {"overlord.active", page, "Exactly one Overlord is active.",
         "See the runbooks role/NoLeader and role/MultipleLeaders.", to_see_masters,
         of(Role::overlord, one_active)},
        {"coordinator.redirects", page, "Every other Coordinator redirects to the active one.",
         "See the runbook role/RedirectBroken.", to_see_masters,
         of(Role::coordinator, others_redirect)},
        {"overlord.redirects", page, "Every other Overlord redirects to the active one.",
         "See the runbook role/RedirectBroken.", to_see_masters,
         of(Role::overlord, others_redirect)},
        {"broker.several", page, "Several Brokers run.", "Start a second Broker.", to_see_brokers,
         several_brokers},
        {"broker.queryable", page, "Every Broker is active and answers queries.",
         "See the runbooks in broker/.", to_see_brokers, every_broker_answers},
        {"balancer.front", page, "A load balancer in front of the Brokers forwards requests.",
         "See the runbook balancer/Down.",
         "In druidwatch's configuration, list the address that clients use in "
         "druid.load_balancers. "
         "If there is no load balancer, set one up in front of the Brokers.",
         balancer_in_front},
        {"balancer.reaches", page, "The load balancer reaches every Broker.",
         "Add the Broker to the load balancer, or repair its health check.",
         "In druidwatch's configuration, list the load balancer in druid.load_balancers. If it "
         "always sends one client to the same Broker, look at its own list of Brokers.",
         balancer_reaches_all},
        {"all.zookeeper", doctor, "All processes use the same ZooKeeper.",
         "Give every process the same druid.zk.service.host and druid.zk.paths.base, and restart "
         "it.",
         to_see_properties, one_zookeeper_of_all, druid_uses_zookeeper},
        {"all.time_zone", doctor, "All processes run in the same time zone.",
         "Start every process with -Duser.timezone=UTC.", to_see_properties, one_time_zone},
        {"all.utc", doctor, "The time zone is UTC.",
         "Start every process with -Duser.timezone=UTC.", to_see_properties, time_zone_is_utc},
        {"all.version", doctor, "All processes run the same version.",
         "Finish the rolling upgrade. During an upgrade, different versions are normal.",
         "Allow druidwatch to read /status of each process: it needs READ permission on the "
         "resource STATE.",
         one_version},
        {"router.proxy", doctor, "Every Router forwards to the Coordinator and the Overlord.",
         "Set druid.router.managementProxy.enabled=true on the Router, and restart it.",
         "Find out why the Router does not answer.", routers_forward, has_routers},
        {"historical.some", doctor, "There are Historicals.",
         "Start a Historical. Without one, Druid serves no segments.",
         "Allow druidwatch to read the announcements in ZooKeeper, or give it READ permission on "
         "the resource STATE, so that it can ask the leading Coordinator.",
         has_historicals},
        {"segments.available", retention, "Every segment that a rule loads is available.",
         "See the runbooks historical/SegmentsUnavailable and role/SegmentsUnavailable.",
         to_see_counts, segments_are_available, may_have_data},
        {"segments.copies", retention, "Segments have the copies that rules and tiers allow.",
         "See the runbook historical/SegmentsUnderReplicated.", to_see_counts, segments_have_copies,
         may_have_data},
        {"historical.room", operation,
         "Each tier has room for new segments, and for the copies of a lost Historical.",
         "Add a Historical, or load less data: see the runbook historical/TierFull.",
         to_see_masters, tiers_have_room, are_sizes_known},
        {"coordinator.unpaused", operation, "The Coordinator is not paused.",
         "See the runbook role/CoordinationPaused.", to_see_masters, coordination_runs,
         is_dynamic_config_known},
        {"all.certificates", operation, "No TLS certificate ends soon.",
         "Renew it: see the runbook cluster/CertificateExpiring.", "Find out why no node answers.",
         certificates_last, uses_tls},
    };
    return table;
}

}  // namespace

ClusterAudit audit_cluster(const watch::ClusterSnapshot& cluster, const AuditAnswers& answers,
                           Monotonic now) {
    const AuditInput input{cluster, answers, now};
    ClusterAudit audit{.cluster = cluster.view.name};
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
