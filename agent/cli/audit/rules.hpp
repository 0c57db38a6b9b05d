#pragma once

#include "cli/audit/audit_input.hpp"

// The rules that check the requirements of the audit.

namespace druidwatch::cli::auditing {

// In zookeeper_rules.cpp.
Outcome ensemble_of_three_or_five(const AuditInput& input);
Outcome every_member_serves(const AuditInput& input);

// In metadata_rules.cpp.
Outcome store_is_replicated(const AuditInput& input);
Outcome store_can_fail_over(const AuditInput& input);
Outcome address_leads_to_primary(const AuditInput& input);

// In master_rules.cpp.
Outcome several_masters(const AuditInput& input, cluster::Role role);
Outcome one_zookeeper_of_masters(const AuditInput& input);
Outcome one_store_of_masters(const AuditInput& input);
Outcome one_active(const AuditInput& input, cluster::Role role);
Outcome others_redirect(const AuditInput& input, cluster::Role role);

// In broker_rules.cpp.
Outcome several_brokers(const AuditInput& input);
Outcome every_broker_answers(const AuditInput& input);
Outcome balancer_in_front(const AuditInput& input);
Outcome balancer_reaches_all(const AuditInput& input);

// In agreement_rules.cpp.
Outcome one_zookeeper_of_all(const AuditInput& input);
Outcome one_time_zone(const AuditInput& input);
Outcome time_zone_is_utc(const AuditInput& input);
Outcome one_version(const AuditInput& input);

// In data_and_router_rules.cpp.
Outcome routers_forward(const AuditInput& input);
Outcome has_historicals(const AuditInput& input);
Outcome segments_are_available(const AuditInput& input);
Outcome segments_have_replicas(const AuditInput& input);

// In operation_rules.cpp, each with the condition under which it applies.
Outcome certificates_last(const AuditInput& input);
bool uses_tls(const AuditInput& input);
Outcome tiers_have_room(const AuditInput& input);
bool are_sizes_known(const AuditInput& input);
Outcome coordination_runs(const AuditInput& input);
bool is_dynamic_config_known(const AuditInput& input);

/// Whether Druid uses ZooKeeper to elect and discover. It may use Kubernetes or Consul instead.
bool druid_uses_zookeeper(const AuditInput& input);
bool has_routers(const AuditInput& input);
/// False if no Coordinator is watched, or if it has counted no segments that need a Historical.
bool may_have_data(const AuditInput& input);

}  // namespace druidwatch::cli::auditing
