# `druidwatch rules` prints this file. Don't edit it: the next version of druidwatch may have other rules.
#
# Prometheus and the agent may both send these alerts. They have the same labels, so Alertmanager
# shows each alert once.
#
# An alert that fires ends only when an agent has proved that all is well. If the agents can't check
# it, the alert goes on: ALERTS in the expression does that. Missed scrapes of up to three minutes
# change nothing, because last_over_time uses the last value. (max_over_time would take a short
# violation for one of three minutes.) If an agent is away for longer, its alerts end. Before that,
# DruidHaNoAgent or DruidHaAgentDown fires. While Prometheus can scrape an agent, which shows in
# druid_ha_watch_complete, only current values count: the agent may have forgotten a removed node.
#
# If a fault comes and goes, the agent keeps its alert for a while. Then druid_ha_alert_kept is 1, so
# that Prometheus does not end the alert.
#
# `for` is how long a fault must last. For some alerts this depends on the fault. Then `for` is the
# longest time, and the agent may send the alert earlier.
groups:
  - name: druid-ha-cluster
    rules:
      - alert: DruidHaUnreachable
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="Unreachable",state="violated",tier="cluster"}
              or last_over_time(druid_ha_invariant{invariant="Unreachable",state="violated",tier="cluster"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="Unreachable",tier="cluster"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="Unreachable",state="unknown",tier="cluster"}
                or last_over_time(druid_ha_invariant{invariant="Unreachable",state="unknown",tier="cluster"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaUnreachable",alertstate="firing",tier="cluster"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="Unreachable",tier="cluster"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="Unreachable",tier="cluster"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: critical
          tier: cluster
        annotations:
          summary: 'No node of a Druid cluster answers.'
          description: '{{ $labels.druid_cluster }} is out of reach.'
          message: '{{ $labels.druid_cluster }} is out of reach.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/Unreachable{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaCertificateExpiring
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="CertificateExpiring",state="violated",tier="cluster"}
              or last_over_time(druid_ha_invariant{invariant="CertificateExpiring",state="violated",tier="cluster"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="CertificateExpiring",tier="cluster"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="CertificateExpiring",state="unknown",tier="cluster"}
                or last_over_time(druid_ha_invariant{invariant="CertificateExpiring",state="unknown",tier="cluster"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaCertificateExpiring",alertstate="firing",tier="cluster"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="CertificateExpiring",tier="cluster"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="CertificateExpiring",tier="cluster"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: warning
          tier: cluster
        annotations:
          summary: 'A TLS certificate expires soon.'
          description: '{{ $labels.druid_cluster }} needs a new TLS certificate.'
          message: '{{ $labels.druid_cluster }} needs a new TLS certificate.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/CertificateExpiring{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaClocksDiffer
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="ClocksDiffer",state="violated",tier="cluster"}
              or last_over_time(druid_ha_invariant{invariant="ClocksDiffer",state="violated",tier="cluster"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="ClocksDiffer",tier="cluster"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="ClocksDiffer",state="unknown",tier="cluster"}
                or last_over_time(druid_ha_invariant{invariant="ClocksDiffer",state="unknown",tier="cluster"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaClocksDiffer",alertstate="firing",tier="cluster"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="ClocksDiffer",tier="cluster"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="ClocksDiffer",tier="cluster"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1m
        labels:
          severity: warning
          tier: cluster
        annotations:
          summary: 'The clocks of Druid''s processes differ.'
          description: '{{ $labels.druid_cluster }} has clocks that differ.'
          message: '{{ $labels.druid_cluster }} has clocks that differ.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/ClocksDiffer{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaVersionsDiffer
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="VersionsDiffer",state="violated",tier="cluster"}
              or last_over_time(druid_ha_invariant{invariant="VersionsDiffer",state="violated",tier="cluster"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="VersionsDiffer",tier="cluster"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="VersionsDiffer",state="unknown",tier="cluster"}
                or last_over_time(druid_ha_invariant{invariant="VersionsDiffer",state="unknown",tier="cluster"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaVersionsDiffer",alertstate="firing",tier="cluster"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="VersionsDiffer",tier="cluster"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="VersionsDiffer",tier="cluster"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1m
        labels:
          severity: warning
          tier: cluster
        annotations:
          summary: 'The versions of Druid''s processes differ.'
          description: '{{ $labels.druid_cluster }} has several versions of Druid.'
          message: '{{ $labels.druid_cluster }} has several versions of Druid.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/VersionsDiffer{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNamedQueryFails
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NamedQueryFails",state="violated",tier="cluster"}
              or last_over_time(druid_ha_invariant{invariant="NamedQueryFails",state="violated",tier="cluster"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NamedQueryFails",tier="cluster"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NamedQueryFails",state="unknown",tier="cluster"}
                or last_over_time(druid_ha_invariant{invariant="NamedQueryFails",state="unknown",tier="cluster"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNamedQueryFails",alertstate="firing",tier="cluster"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NamedQueryFails",tier="cluster"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NamedQueryFails",tier="cluster"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1m
        labels:
          severity: warning
          tier: cluster
        annotations:
          summary: 'A named query fails, or has a wrong answer.'
          description: '{{ $labels.druid_cluster }} has a named query that fails: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a named query that fails: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/broker/NamedQueryFails{{ else }}{{ $externalURL }}/targets{{ end }}'
  - name: druid-ha-zookeeper
    rules:
      - alert: DruidHaQuorumLost
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="QuorumLost",state="violated",tier="zookeeper"}
              or last_over_time(druid_ha_invariant{invariant="QuorumLost",state="violated",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="QuorumLost",tier="zookeeper"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="QuorumLost",state="unknown",tier="zookeeper"}
                or last_over_time(druid_ha_invariant{invariant="QuorumLost",state="unknown",tier="zookeeper"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaQuorumLost",alertstate="firing",tier="zookeeper"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="QuorumLost",tier="zookeeper"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="QuorumLost",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: critical
          tier: zookeeper
        annotations:
          summary: 'ZooKeeper can''t write.'
          description: '{{ $labels.druid_cluster }} has a ZooKeeper that can''t write.'
          message: '{{ $labels.druid_cluster }} has a ZooKeeper that can''t write.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/zookeeper/QuorumLost{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaQuorumAtRisk
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="QuorumAtRisk",state="violated",tier="zookeeper"}
              or last_over_time(druid_ha_invariant{invariant="QuorumAtRisk",state="violated",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="QuorumAtRisk",tier="zookeeper"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="QuorumAtRisk",state="unknown",tier="zookeeper"}
                or last_over_time(druid_ha_invariant{invariant="QuorumAtRisk",state="unknown",tier="zookeeper"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaQuorumAtRisk",alertstate="firing",tier="zookeeper"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="QuorumAtRisk",tier="zookeeper"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="QuorumAtRisk",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: warning
          tier: zookeeper
        annotations:
          summary: 'If one more ZooKeeper member fails, there is no quorum.'
          description: '{{ $labels.druid_cluster }} loses its ZooKeeper quorum if one more member fails.'
          message: '{{ $labels.druid_cluster }} loses its ZooKeeper quorum if one more member fails.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/zookeeper/QuorumAtRisk{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaMultipleLeaders
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="MultipleLeaders",state="violated",tier="zookeeper"}
              or last_over_time(druid_ha_invariant{invariant="MultipleLeaders",state="violated",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="MultipleLeaders",tier="zookeeper"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="MultipleLeaders",state="unknown",tier="zookeeper"}
                or last_over_time(druid_ha_invariant{invariant="MultipleLeaders",state="unknown",tier="zookeeper"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaMultipleLeaders",alertstate="firing",tier="zookeeper"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="MultipleLeaders",tier="zookeeper"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="MultipleLeaders",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 14s
        labels:
          severity: critical
          tier: zookeeper
        annotations:
          summary: 'Two ZooKeeper members lead at once.'
          description: '{{ $labels.druid_cluster }} has two ZooKeeper leaders.'
          message: '{{ $labels.druid_cluster }} has two ZooKeeper leaders.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/zookeeper/MultipleLeaders{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaHostDown
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="HostDown",state="violated",tier="zookeeper"}
              or last_over_time(druid_ha_invariant{invariant="HostDown",state="violated",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="HostDown",tier="zookeeper"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="HostDown",state="unknown",tier="zookeeper"}
                or last_over_time(druid_ha_invariant{invariant="HostDown",state="unknown",tier="zookeeper"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaHostDown",alertstate="firing",tier="zookeeper"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="HostDown",tier="zookeeper"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="HostDown",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: warning
          tier: zookeeper
        annotations:
          summary: 'All watched nodes on a host are down.'
          description: '{{ $labels.druid_cluster }} has a host on which all watched nodes are down: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a host on which all watched nodes are down: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/HostDown{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaFailsOften
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="FailsOften",state="violated",tier="zookeeper"}
              or last_over_time(druid_ha_invariant{invariant="FailsOften",state="violated",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="FailsOften",tier="zookeeper"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="FailsOften",state="unknown",tier="zookeeper"}
                or last_over_time(druid_ha_invariant{invariant="FailsOften",state="unknown",tier="zookeeper"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaFailsOften",alertstate="firing",tier="zookeeper"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="FailsOften",tier="zookeeper"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="FailsOften",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: warning
          tier: zookeeper
        annotations:
          summary: 'A ZooKeeper member fails again and again.'
          description: '{{ $labels.druid_cluster }} has a ZooKeeper member that fails again and again: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a ZooKeeper member that fails again and again: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/FailsOften{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaMemberDown
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="MemberDown",state="violated",tier="zookeeper"}
              or last_over_time(druid_ha_invariant{invariant="MemberDown",state="violated",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="MemberDown",tier="zookeeper"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="MemberDown",state="unknown",tier="zookeeper"}
                or last_over_time(druid_ha_invariant{invariant="MemberDown",state="unknown",tier="zookeeper"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaMemberDown",alertstate="firing",tier="zookeeper"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="MemberDown",tier="zookeeper"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="MemberDown",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: warning
          tier: zookeeper
        annotations:
          summary: 'A ZooKeeper member is down.'
          description: '{{ $labels.druid_cluster }} has a ZooKeeper member down: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a ZooKeeper member down: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/zookeeper/MemberDown{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaMemberNotServing
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="MemberNotServing",state="violated",tier="zookeeper"}
              or last_over_time(druid_ha_invariant{invariant="MemberNotServing",state="violated",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="MemberNotServing",tier="zookeeper"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="MemberNotServing",state="unknown",tier="zookeeper"}
                or last_over_time(druid_ha_invariant{invariant="MemberNotServing",state="unknown",tier="zookeeper"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaMemberNotServing",alertstate="firing",tier="zookeeper"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="MemberNotServing",tier="zookeeper"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="MemberNotServing",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: warning
          tier: zookeeper
        annotations:
          summary: 'A ZooKeeper member runs but does not serve.'
          description: '{{ $labels.druid_cluster }} has a ZooKeeper member that does not serve: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a ZooKeeper member that does not serve: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/zookeeper/MemberNotServing{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaMemberForeign
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="MemberForeign",state="violated",tier="zookeeper"}
              or last_over_time(druid_ha_invariant{invariant="MemberForeign",state="violated",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="MemberForeign",tier="zookeeper"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="MemberForeign",state="unknown",tier="zookeeper"}
                or last_over_time(druid_ha_invariant{invariant="MemberForeign",state="unknown",tier="zookeeper"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaMemberForeign",alertstate="firing",tier="zookeeper"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="MemberForeign",tier="zookeeper"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="MemberForeign",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: critical
          tier: zookeeper
        annotations:
          summary: 'A ZooKeeper server does not belong to the ensemble.'
          description: '{{ $labels.druid_cluster }} has a ZooKeeper server that does not belong to the ensemble: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a ZooKeeper server that does not belong to the ensemble: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/zookeeper/MemberForeign{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaMemberRemoved
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="MemberRemoved",state="violated",tier="zookeeper"}
              or last_over_time(druid_ha_invariant{invariant="MemberRemoved",state="violated",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="MemberRemoved",tier="zookeeper"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="MemberRemoved",state="unknown",tier="zookeeper"}
                or last_over_time(druid_ha_invariant{invariant="MemberRemoved",state="unknown",tier="zookeeper"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaMemberRemoved",alertstate="firing",tier="zookeeper"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="MemberRemoved",tier="zookeeper"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="MemberRemoved",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5m
        labels:
          severity: warning
          tier: zookeeper
        annotations:
          summary: 'A ZooKeeper server is not in the ensemble''s list of servers.'
          description: '{{ $labels.druid_cluster }} has a ZooKeeper server that is not in the ensemble''s list of servers: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a ZooKeeper server that is not in the ensemble''s list of servers: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/zookeeper/MemberRemoved{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaEnsembleSizeUnsafe
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="EnsembleSizeUnsafe",state="violated",tier="zookeeper"}
              or last_over_time(druid_ha_invariant{invariant="EnsembleSizeUnsafe",state="violated",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="EnsembleSizeUnsafe",tier="zookeeper"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="EnsembleSizeUnsafe",state="unknown",tier="zookeeper"}
                or last_over_time(druid_ha_invariant{invariant="EnsembleSizeUnsafe",state="unknown",tier="zookeeper"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaEnsembleSizeUnsafe",alertstate="firing",tier="zookeeper"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="EnsembleSizeUnsafe",tier="zookeeper"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="EnsembleSizeUnsafe",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5m
        labels:
          severity: warning
          tier: zookeeper
        annotations:
          summary: 'The ZooKeeper ensemble has fewer than 3 voters, or an even number.'
          description: '{{ $labels.druid_cluster }} has a ZooKeeper ensemble of an unsafe size.'
          message: '{{ $labels.druid_cluster }} has a ZooKeeper ensemble of an unsafe size.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/zookeeper/EnsembleSizeUnsafe{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaLearnersOutOfSync
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="LearnersOutOfSync",state="violated",tier="zookeeper"}
              or last_over_time(druid_ha_invariant{invariant="LearnersOutOfSync",state="violated",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="LearnersOutOfSync",tier="zookeeper"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="LearnersOutOfSync",state="unknown",tier="zookeeper"}
                or last_over_time(druid_ha_invariant{invariant="LearnersOutOfSync",state="unknown",tier="zookeeper"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaLearnersOutOfSync",alertstate="firing",tier="zookeeper"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="LearnersOutOfSync",tier="zookeeper"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="LearnersOutOfSync",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: warning
          tier: zookeeper
        annotations:
          summary: 'A ZooKeeper member does not keep up with its leader.'
          description: '{{ $labels.druid_cluster }} has a ZooKeeper member that does not keep up: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a ZooKeeper member that does not keep up: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/zookeeper/LearnersOutOfSync{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaRequestsBacklogged
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="RequestsBacklogged",state="violated",tier="zookeeper"}
              or last_over_time(druid_ha_invariant{invariant="RequestsBacklogged",state="violated",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="RequestsBacklogged",tier="zookeeper"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="RequestsBacklogged",state="unknown",tier="zookeeper"}
                or last_over_time(druid_ha_invariant{invariant="RequestsBacklogged",state="unknown",tier="zookeeper"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaRequestsBacklogged",alertstate="firing",tier="zookeeper"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="RequestsBacklogged",tier="zookeeper"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="RequestsBacklogged",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1m
        labels:
          severity: warning
          tier: zookeeper
        annotations:
          summary: 'Requests wait in a ZooKeeper member.'
          description: '{{ $labels.druid_cluster }} has a ZooKeeper member with a backlog: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a ZooKeeper member with a backlog: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/zookeeper/RequestsBacklogged{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaSessionUnusable
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="SessionUnusable",state="violated",tier="zookeeper"}
              or last_over_time(druid_ha_invariant{invariant="SessionUnusable",state="violated",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="SessionUnusable",tier="zookeeper"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="SessionUnusable",state="unknown",tier="zookeeper"}
                or last_over_time(druid_ha_invariant{invariant="SessionUnusable",state="unknown",tier="zookeeper"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaSessionUnusable",alertstate="firing",tier="zookeeper"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="SessionUnusable",tier="zookeeper"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="SessionUnusable",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: critical
          tier: zookeeper
        annotations:
          summary: 'A ZooKeeper member rejects new sessions.'
          description: '{{ $labels.druid_cluster }} has a ZooKeeper member that rejects sessions: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a ZooKeeper member that rejects sessions: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/zookeeper/SessionUnusable{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNewConnectionsFail
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NewConnectionsFail",state="violated",tier="zookeeper"}
              or last_over_time(druid_ha_invariant{invariant="NewConnectionsFail",state="violated",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NewConnectionsFail",tier="zookeeper"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NewConnectionsFail",state="unknown",tier="zookeeper"}
                or last_over_time(druid_ha_invariant{invariant="NewConnectionsFail",state="unknown",tier="zookeeper"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNewConnectionsFail",alertstate="firing",tier="zookeeper"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NewConnectionsFail",tier="zookeeper"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NewConnectionsFail",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: warning
          tier: zookeeper
        annotations:
          summary: 'A ZooKeeper member accepts no new connection.'
          description: '{{ $labels.druid_cluster }} has a ZooKeeper member that accepts no new connection: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a ZooKeeper member that accepts no new connection: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/zookeeper/NewConnectionsFail{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaLogStalled
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="LogStalled",state="violated",tier="zookeeper"}
              or last_over_time(druid_ha_invariant{invariant="LogStalled",state="violated",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="LogStalled",tier="zookeeper"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="LogStalled",state="unknown",tier="zookeeper"}
                or last_over_time(druid_ha_invariant{invariant="LogStalled",state="unknown",tier="zookeeper"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaLogStalled",alertstate="firing",tier="zookeeper"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="LogStalled",tier="zookeeper"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="LogStalled",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: warning
          tier: zookeeper
        annotations:
          summary: 'A ZooKeeper member serves, but does not write its log.'
          description: '{{ $labels.druid_cluster }} has a ZooKeeper member that does not write its log: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a ZooKeeper member that does not write its log: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/zookeeper/LogStalled{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaDataDiffers
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="DataDiffers",state="violated",tier="zookeeper"}
              or last_over_time(druid_ha_invariant{invariant="DataDiffers",state="violated",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="DataDiffers",tier="zookeeper"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="DataDiffers",state="unknown",tier="zookeeper"}
                or last_over_time(druid_ha_invariant{invariant="DataDiffers",state="unknown",tier="zookeeper"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaDataDiffers",alertstate="firing",tier="zookeeper"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="DataDiffers",tier="zookeeper"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="DataDiffers",tier="zookeeper"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: warning
          tier: zookeeper
        annotations:
          summary: 'A ZooKeeper member has other data than its leader.'
          description: '{{ $labels.druid_cluster }} has a ZooKeeper member with other data than its leader: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a ZooKeeper member with other data than its leader: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/zookeeper/DataDiffers{{ else }}{{ $externalURL }}/targets{{ end }}'
  - name: druid-ha-metadata
    rules:
      - alert: DruidHaManagerStoreLost
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="ManagerStoreLost",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="ManagerStoreLost",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="ManagerStoreLost",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="ManagerStoreLost",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="ManagerStoreLost",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaManagerStoreLost",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="ManagerStoreLost",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="ManagerStoreLost",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5s
        labels:
          severity: critical
          tier: metadata
        annotations:
          summary: 'The metadata store has no primary, because Patroni can''t reach its DCS (etcd, Consul, ...).'
          description: '{{ $labels.druid_cluster }} has no metadata store primary, because Patroni can''t reach its DCS.'
          message: '{{ $labels.druid_cluster }} has no metadata store primary, because Patroni can''t reach its DCS.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/ManagerStoreLost{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNoPrimary
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="NoPrimary",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="NoPrimary",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NoPrimary",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="NoPrimary",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="NoPrimary",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaNoPrimary",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="NoPrimary",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NoPrimary",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5s
        labels:
          severity: critical
          tier: metadata
        annotations:
          summary: 'The metadata store has no writable primary.'
          description: '{{ $labels.druid_cluster }} has no metadata store primary.'
          message: '{{ $labels.druid_cluster }} has no metadata store primary.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/NoPrimary{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaSplitBrain
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="SplitBrain",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="SplitBrain",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="SplitBrain",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="SplitBrain",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="SplitBrain",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaSplitBrain",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="SplitBrain",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="SplitBrain",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5s
        labels:
          severity: critical
          tier: metadata
        annotations:
          summary: 'Two metadata store nodes are writable at once.'
          description: '{{ $labels.druid_cluster }} has two writable metadata store nodes.'
          message: '{{ $labels.druid_cluster }} has two writable metadata store nodes.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/SplitBrain{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaHostDown
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="HostDown",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="HostDown",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="HostDown",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="HostDown",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="HostDown",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaHostDown",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="HostDown",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="HostDown",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: warning
          tier: metadata
        annotations:
          summary: 'All watched nodes on a host are down.'
          description: '{{ $labels.druid_cluster }} has a host on which all watched nodes are down: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a host on which all watched nodes are down: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/HostDown{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaFailsOften
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="FailsOften",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="FailsOften",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="FailsOften",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="FailsOften",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="FailsOften",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaFailsOften",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="FailsOften",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="FailsOften",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: warning
          tier: metadata
        annotations:
          summary: 'A metadata store node fails again and again.'
          description: '{{ $labels.druid_cluster }} has a metadata store node that fails again and again: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a metadata store node that fails again and again: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/FailsOften{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNodeDown
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NodeDown",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="NodeDown",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NodeDown",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NodeDown",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="NodeDown",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNodeDown",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NodeDown",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NodeDown",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: warning
          tier: metadata
        annotations:
          summary: 'A metadata store node is down.'
          description: '{{ $labels.druid_cluster }} has a metadata store node down: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a metadata store node down: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/NodeDown{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaReplicationBroken
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="ReplicationBroken",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="ReplicationBroken",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="ReplicationBroken",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="ReplicationBroken",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="ReplicationBroken",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaReplicationBroken",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="ReplicationBroken",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="ReplicationBroken",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: warning
          tier: metadata
        annotations:
          summary: 'A metadata store standby does not replicate.'
          description: '{{ $labels.druid_cluster }} has a metadata store standby that does not replicate: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a metadata store standby that does not replicate: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/ReplicationBroken{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaReplicationLagSevere
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="ReplicationLagSevere",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="ReplicationLagSevere",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="ReplicationLagSevere",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="ReplicationLagSevere",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="ReplicationLagSevere",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaReplicationLagSevere",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="ReplicationLagSevere",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="ReplicationLagSevere",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: critical
          tier: metadata
        annotations:
          summary: 'A metadata store standby is far behind.'
          description: '{{ $labels.druid_cluster }} has a metadata store standby far behind: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a metadata store standby far behind: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/ReplicationLagSevere{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaReplicationLag
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="ReplicationLag",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="ReplicationLag",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="ReplicationLag",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="ReplicationLag",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="ReplicationLag",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaReplicationLag",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="ReplicationLag",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="ReplicationLag",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: warning
          tier: metadata
        annotations:
          summary: 'A metadata store standby lags.'
          description: '{{ $labels.druid_cluster }} has a metadata store standby that lags: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a metadata store standby that lags: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/ReplicationLag{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNoFailoverCandidate
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="NoFailoverCandidate",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="NoFailoverCandidate",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NoFailoverCandidate",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="NoFailoverCandidate",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="NoFailoverCandidate",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaNoFailoverCandidate",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="NoFailoverCandidate",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NoFailoverCandidate",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: warning
          tier: metadata
        annotations:
          summary: 'No metadata store standby would be promoted without data loss.'
          description: '{{ $labels.druid_cluster }} has no metadata store standby that can be promoted.'
          message: '{{ $labels.druid_cluster }} has no metadata store standby that can be promoted.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/NoFailoverCandidate{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaForeignNode
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="ForeignNode",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="ForeignNode",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="ForeignNode",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="ForeignNode",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="ForeignNode",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaForeignNode",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="ForeignNode",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="ForeignNode",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: critical
          tier: metadata
        annotations:
          summary: 'A metadata store node has data that the primary does not have.'
          description: '{{ $labels.druid_cluster }} has a metadata store node with data that the primary does not have: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a metadata store node with data that the primary does not have: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/ForeignNode{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaErrantTransactions
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="ErrantTransactions",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="ErrantTransactions",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="ErrantTransactions",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="ErrantTransactions",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="ErrantTransactions",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaErrantTransactions",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="ErrantTransactions",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="ErrantTransactions",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: warning
          tier: metadata
        annotations:
          summary: 'A metadata store standby has transactions of its own.'
          description: '{{ $labels.druid_cluster }} has a metadata store standby with transactions of its own: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a metadata store standby with transactions of its own: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/ErrantTransactions{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaEndpointNotPrimary
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="EndpointNotPrimary",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="EndpointNotPrimary",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="EndpointNotPrimary",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="EndpointNotPrimary",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="EndpointNotPrimary",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaEndpointNotPrimary",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="EndpointNotPrimary",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="EndpointNotPrimary",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5s
        labels:
          severity: critical
          tier: metadata
        annotations:
          summary: 'Druid''s database address does not lead to the primary.'
          description: '{{ $labels.druid_cluster }} has a database address that does not lead to the primary.'
          message: '{{ $labels.druid_cluster }} has a database address that does not lead to the primary.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/EndpointNotPrimary{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaDruidOnStandby
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="DruidOnStandby",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="DruidOnStandby",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="DruidOnStandby",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="DruidOnStandby",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="DruidOnStandby",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaDruidOnStandby",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="DruidOnStandby",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="DruidOnStandby",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: critical
          tier: metadata
        annotations:
          summary: 'Druid is connected to a database node that is not the primary.'
          description: '{{ $labels.druid_cluster }} has Druid connected to a standby: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has Druid connected to a standby: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/DruidOnStandby{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaCommitsStalled
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="CommitsStalled",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="CommitsStalled",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="CommitsStalled",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="CommitsStalled",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="CommitsStalled",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaCommitsStalled",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="CommitsStalled",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="CommitsStalled",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: critical
          tier: metadata
        annotations:
          summary: 'Commits in the metadata store wait.'
          description: '{{ $labels.druid_cluster }} has commits that wait in the metadata store.'
          message: '{{ $labels.druid_cluster }} has commits that wait in the metadata store.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/CommitsStalled{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaWritesBlocked
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="WritesBlocked",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="WritesBlocked",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="WritesBlocked",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="WritesBlocked",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="WritesBlocked",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaWritesBlocked",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="WritesBlocked",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="WritesBlocked",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 20s
        labels:
          severity: critical
          tier: metadata
        annotations:
          summary: 'Druid''s writes to the metadata store wait.'
          description: '{{ $labels.druid_cluster }} has writes that wait in the metadata store.'
          message: '{{ $labels.druid_cluster }} has writes that wait in the metadata store.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/WritesBlocked{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaRightsMissing
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="RightsMissing",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="RightsMissing",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="RightsMissing",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="RightsMissing",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="RightsMissing",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaRightsMissing",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="RightsMissing",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="RightsMissing",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: critical
          tier: metadata
        annotations:
          summary: 'Druid''s database user may not write to Druid''s tables.'
          description: '{{ $labels.druid_cluster }} has a database user that may not write to Druid''s tables.'
          message: '{{ $labels.druid_cluster }} has a database user that may not write to Druid''s tables.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/RightsMissing{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaLeaderWithoutDatabase
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="LeaderWithoutDatabase",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="LeaderWithoutDatabase",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="LeaderWithoutDatabase",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="LeaderWithoutDatabase",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="LeaderWithoutDatabase",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaLeaderWithoutDatabase",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="LeaderWithoutDatabase",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="LeaderWithoutDatabase",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: critical
          tier: metadata
        annotations:
          summary: 'A leader of Druid can''t use the metadata store.'
          description: '{{ $labels.druid_cluster }} has a leader that can''t use the metadata store.'
          message: '{{ $labels.druid_cluster }} has a leader that can''t use the metadata store.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/LeaderWithoutDatabase{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaConnectionLimitReached
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="ConnectionLimitReached",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="ConnectionLimitReached",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="ConnectionLimitReached",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="ConnectionLimitReached",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="ConnectionLimitReached",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaConnectionLimitReached",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="ConnectionLimitReached",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="ConnectionLimitReached",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 45s
        labels:
          severity: warning
          tier: metadata
        annotations:
          summary: 'Druid''s database user has reached its connection limit.'
          description: '{{ $labels.druid_cluster }} has a database user at its connection limit.'
          message: '{{ $labels.druid_cluster }} has a database user at its connection limit.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/ConnectionLimitReached{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNewConnectionsFail
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NewConnectionsFail",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="NewConnectionsFail",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NewConnectionsFail",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NewConnectionsFail",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="NewConnectionsFail",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNewConnectionsFail",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NewConnectionsFail",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NewConnectionsFail",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 20s
        labels:
          severity: warning
          tier: metadata
        annotations:
          summary: 'A metadata store node accepts no new connection.'
          description: '{{ $labels.druid_cluster }} has a metadata store node that accepts no new connection: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a metadata store node that accepts no new connection: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/NewConnectionsFail{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaRetainedWalGrowing
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="RetainedWalGrowing",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="RetainedWalGrowing",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="RetainedWalGrowing",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="RetainedWalGrowing",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="RetainedWalGrowing",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaRetainedWalGrowing",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="RetainedWalGrowing",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="RetainedWalGrowing",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1m
        labels:
          severity: warning
          tier: metadata
        annotations:
          summary: 'A replication slot retains too much WAL, or was lost.'
          description: '{{ $labels.druid_cluster }} has a replication slot that retains too much WAL: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a replication slot that retains too much WAL: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/RetainedWalGrowing{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaFailedOver
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="FailedOver",state="violated",tier="metadata"}
              or last_over_time(druid_ha_invariant{invariant="FailedOver",state="violated",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="FailedOver",tier="metadata"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="FailedOver",state="unknown",tier="metadata"}
                or last_over_time(druid_ha_invariant{invariant="FailedOver",state="unknown",tier="metadata"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaFailedOver",alertstate="firing",tier="metadata"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="FailedOver",tier="metadata"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="FailedOver",tier="metadata"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        labels:
          severity: info
          tier: metadata
        annotations:
          summary: 'The metadata store has a new primary.'
          description: '{{ $labels.druid_cluster }} has a new metadata store primary.'
          message: '{{ $labels.druid_cluster }} has a new metadata store primary.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/metadata/FailedOver{{ else }}{{ $externalURL }}/targets{{ end }}'
  - name: druid-ha-master
    rules:
      - alert: DruidHaNoneServing
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="NoneServing",state="violated",tier="master"}
              or last_over_time(druid_ha_invariant{invariant="NoneServing",state="violated",tier="master"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NoneServing",tier="master"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="NoneServing",state="unknown",tier="master"}
                or last_over_time(druid_ha_invariant{invariant="NoneServing",state="unknown",tier="master"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaNoneServing",alertstate="firing",tier="master"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="NoneServing",tier="master"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NoneServing",tier="master"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: critical
          tier: master
        annotations:
          summary: 'No master answers.'
          description: '{{ $labels.druid_cluster }} has no master.'
          message: '{{ $labels.druid_cluster }} has no master.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/master/NoneServing{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaHostDown
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="HostDown",state="violated",tier="master"}
              or last_over_time(druid_ha_invariant{invariant="HostDown",state="violated",tier="master"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="HostDown",tier="master"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="HostDown",state="unknown",tier="master"}
                or last_over_time(druid_ha_invariant{invariant="HostDown",state="unknown",tier="master"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaHostDown",alertstate="firing",tier="master"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="HostDown",tier="master"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="HostDown",tier="master"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: warning
          tier: master
        annotations:
          summary: 'All watched nodes on a host are down.'
          description: '{{ $labels.druid_cluster }} has a host on which all watched nodes are down: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a host on which all watched nodes are down: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/HostDown{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaFailsOften
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="FailsOften",state="violated",tier="master"}
              or last_over_time(druid_ha_invariant{invariant="FailsOften",state="violated",tier="master"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="FailsOften",tier="master"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="FailsOften",state="unknown",tier="master"}
                or last_over_time(druid_ha_invariant{invariant="FailsOften",state="unknown",tier="master"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaFailsOften",alertstate="firing",tier="master"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="FailsOften",tier="master"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="FailsOften",tier="master"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: warning
          tier: master
        annotations:
          summary: 'A master fails again and again.'
          description: '{{ $labels.druid_cluster }} has a master that fails again and again: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a master that fails again and again: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/FailsOften{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNodeDown
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NodeDown",state="violated",tier="master"}
              or last_over_time(druid_ha_invariant{invariant="NodeDown",state="violated",tier="master"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NodeDown",tier="master"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NodeDown",state="unknown",tier="master"}
                or last_over_time(druid_ha_invariant{invariant="NodeDown",state="unknown",tier="master"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNodeDown",alertstate="firing",tier="master"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NodeDown",tier="master"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NodeDown",tier="master"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: warning
          tier: master
        annotations:
          summary: 'A master is down.'
          description: '{{ $labels.druid_cluster }} has a master down: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a master down: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/master/NodeDown{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNewConnectionsFail
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NewConnectionsFail",state="violated",tier="master"}
              or last_over_time(druid_ha_invariant{invariant="NewConnectionsFail",state="violated",tier="master"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NewConnectionsFail",tier="master"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NewConnectionsFail",state="unknown",tier="master"}
                or last_over_time(druid_ha_invariant{invariant="NewConnectionsFail",state="unknown",tier="master"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNewConnectionsFail",alertstate="firing",tier="master"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NewConnectionsFail",tier="master"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NewConnectionsFail",tier="master"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: warning
          tier: master
        annotations:
          summary: 'A master accepts no new connection.'
          description: '{{ $labels.druid_cluster }} has a master that accepts no new connection: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a master that accepts no new connection: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/NewConnectionsFail{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaStandbyWithoutDatabase
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="StandbyWithoutDatabase",state="violated",tier="master"}
              or last_over_time(druid_ha_invariant{invariant="StandbyWithoutDatabase",state="violated",tier="master"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="StandbyWithoutDatabase",tier="master"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="StandbyWithoutDatabase",state="unknown",tier="master"}
                or last_over_time(druid_ha_invariant{invariant="StandbyWithoutDatabase",state="unknown",tier="master"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaStandbyWithoutDatabase",alertstate="firing",tier="master"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="StandbyWithoutDatabase",tier="master"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="StandbyWithoutDatabase",tier="master"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: warning
          tier: master
        annotations:
          summary: 'A standby master does not reach the metadata store.'
          description: '{{ $labels.druid_cluster }} has a standby master that does not reach the metadata store: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a standby master that does not reach the metadata store: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/master/StandbyWithoutDatabase{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaConfigurationDiverges
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="ConfigurationDiverges",state="violated",tier="master"}
              or last_over_time(druid_ha_invariant{invariant="ConfigurationDiverges",state="violated",tier="master"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="ConfigurationDiverges",tier="master"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="ConfigurationDiverges",state="unknown",tier="master"}
                or last_over_time(druid_ha_invariant{invariant="ConfigurationDiverges",state="unknown",tier="master"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaConfigurationDiverges",alertstate="firing",tier="master"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="ConfigurationDiverges",tier="master"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="ConfigurationDiverges",tier="master"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1m
        labels:
          severity: critical
          tier: master
        annotations:
          summary: 'Masters are configured for different clusters.'
          description: '{{ $labels.druid_cluster }} has masters that are configured for different clusters.'
          message: '{{ $labels.druid_cluster }} has masters that are configured for different clusters.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/master/ConfigurationDiverges{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNoneFound
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="NoneFound",state="violated",tier="master"}
              or last_over_time(druid_ha_invariant{invariant="NoneFound",state="violated",tier="master"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NoneFound",tier="master"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="NoneFound",state="unknown",tier="master"}
                or last_over_time(druid_ha_invariant{invariant="NoneFound",state="unknown",tier="master"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaNoneFound",alertstate="firing",tier="master"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="NoneFound",tier="master"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NoneFound",tier="master"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1m
        labels:
          severity: warning
          tier: master
        annotations:
          summary: 'ZooKeeper has no master of Druid.'
          description: '{{ $labels.druid_cluster }} has no master in ZooKeeper.'
          message: '{{ $labels.druid_cluster }} has no master in ZooKeeper.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/master/NoneFound{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaHostIsLocalhost
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="HostIsLocalhost",state="violated",tier="master"}
              or last_over_time(druid_ha_invariant{invariant="HostIsLocalhost",state="violated",tier="master"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="HostIsLocalhost",tier="master"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="HostIsLocalhost",state="unknown",tier="master"}
                or last_over_time(druid_ha_invariant{invariant="HostIsLocalhost",state="unknown",tier="master"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaHostIsLocalhost",alertstate="firing",tier="master"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="HostIsLocalhost",tier="master"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="HostIsLocalhost",tier="master"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: warning
          tier: master
        annotations:
          summary: 'A Druid process announces itself as localhost.'
          description: '{{ $labels.druid_cluster }} has processes that announce themselves as localhost.'
          message: '{{ $labels.druid_cluster }} has processes that announce themselves as localhost.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/master/HostIsLocalhost{{ else }}{{ $externalURL }}/targets{{ end }}'
  - name: druid-ha-coordinator
    rules:
      - alert: DruidHaNoLeader
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="NoLeader",state="violated",tier="coordinator"}
              or last_over_time(druid_ha_invariant{invariant="NoLeader",state="violated",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NoLeader",tier="coordinator"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="NoLeader",state="unknown",tier="coordinator"}
                or last_over_time(druid_ha_invariant{invariant="NoLeader",state="unknown",tier="coordinator"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaNoLeader",alertstate="firing",tier="coordinator"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="NoLeader",tier="coordinator"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NoLeader",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 35s
        labels:
          severity: critical
          tier: coordinator
        annotations:
          summary: 'No Coordinator leads.'
          description: '{{ $labels.druid_cluster }} has no leading Coordinator.'
          message: '{{ $labels.druid_cluster }} has no leading Coordinator.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/NoLeader{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaMultipleLeaders
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="MultipleLeaders",state="violated",tier="coordinator"}
              or last_over_time(druid_ha_invariant{invariant="MultipleLeaders",state="violated",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="MultipleLeaders",tier="coordinator"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="MultipleLeaders",state="unknown",tier="coordinator"}
                or last_over_time(druid_ha_invariant{invariant="MultipleLeaders",state="unknown",tier="coordinator"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaMultipleLeaders",alertstate="firing",tier="coordinator"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="MultipleLeaders",tier="coordinator"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="MultipleLeaders",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1s
        labels:
          severity: critical
          tier: coordinator
        annotations:
          summary: 'Two Coordinators lead at once.'
          description: '{{ $labels.druid_cluster }} has two leading Coordinators.'
          message: '{{ $labels.druid_cluster }} has two leading Coordinators.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/MultipleLeaders{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaLeaderUnhealthy
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="LeaderUnhealthy",state="violated",tier="coordinator"}
              or last_over_time(druid_ha_invariant{invariant="LeaderUnhealthy",state="violated",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="LeaderUnhealthy",tier="coordinator"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="LeaderUnhealthy",state="unknown",tier="coordinator"}
                or last_over_time(druid_ha_invariant{invariant="LeaderUnhealthy",state="unknown",tier="coordinator"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaLeaderUnhealthy",alertstate="firing",tier="coordinator"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="LeaderUnhealthy",tier="coordinator"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="LeaderUnhealthy",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 35s
        labels:
          severity: critical
          tier: coordinator
        annotations:
          summary: 'The leading Coordinator does not answer.'
          description: '{{ $labels.druid_cluster }} has a leading Coordinator that does not answer: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a leading Coordinator that does not answer: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/LeaderUnhealthy{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaLeaderNotInitialized
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="LeaderNotInitialized",state="violated",tier="coordinator"}
              or last_over_time(druid_ha_invariant{invariant="LeaderNotInitialized",state="violated",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="LeaderNotInitialized",tier="coordinator"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="LeaderNotInitialized",state="unknown",tier="coordinator"}
                or last_over_time(druid_ha_invariant{invariant="LeaderNotInitialized",state="unknown",tier="coordinator"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaLeaderNotInitialized",alertstate="firing",tier="coordinator"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="LeaderNotInitialized",tier="coordinator"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="LeaderNotInitialized",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 35s
        labels:
          severity: critical
          tier: coordinator
        annotations:
          summary: 'The leading Coordinator does not do its work.'
          description: '{{ $labels.druid_cluster }} has a leading Coordinator that does not work: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a leading Coordinator that does not work: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/LeaderNotInitialized{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaLeadersDisagree
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="LeadersDisagree",state="violated",tier="coordinator"}
              or last_over_time(druid_ha_invariant{invariant="LeadersDisagree",state="violated",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="LeadersDisagree",tier="coordinator"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="LeadersDisagree",state="unknown",tier="coordinator"}
                or last_over_time(druid_ha_invariant{invariant="LeadersDisagree",state="unknown",tier="coordinator"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaLeadersDisagree",alertstate="firing",tier="coordinator"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="LeadersDisagree",tier="coordinator"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="LeadersDisagree",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: warning
          tier: coordinator
        annotations:
          summary: 'Masters name different leaders.'
          description: '{{ $labels.druid_cluster }} has masters that name different Coordinators.'
          message: '{{ $labels.druid_cluster }} has masters that name different Coordinators.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/LeadersDisagree{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaLatchMismatch
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="LatchMismatch",state="violated",tier="coordinator"}
              or last_over_time(druid_ha_invariant{invariant="LatchMismatch",state="violated",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="LatchMismatch",tier="coordinator"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="LatchMismatch",state="unknown",tier="coordinator"}
                or last_over_time(druid_ha_invariant{invariant="LatchMismatch",state="unknown",tier="coordinator"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaLatchMismatch",alertstate="firing",tier="coordinator"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="LatchMismatch",tier="coordinator"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="LatchMismatch",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: warning
          tier: coordinator
        annotations:
          summary: 'The leader does not hold the latch.'
          description: '{{ $labels.druid_cluster }} has a leading Coordinator without the latch.'
          message: '{{ $labels.druid_cluster }} has a leading Coordinator without the latch.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/LatchMismatch{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaRedirectBroken
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="RedirectBroken",state="violated",tier="coordinator"}
              or last_over_time(druid_ha_invariant{invariant="RedirectBroken",state="violated",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="RedirectBroken",tier="coordinator"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="RedirectBroken",state="unknown",tier="coordinator"}
                or last_over_time(druid_ha_invariant{invariant="RedirectBroken",state="unknown",tier="coordinator"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaRedirectBroken",alertstate="firing",tier="coordinator"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="RedirectBroken",tier="coordinator"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="RedirectBroken",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: warning
          tier: coordinator
        annotations:
          summary: 'A standby does not redirect to the leader.'
          description: '{{ $labels.druid_cluster }} has a standby Coordinator that does not redirect: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a standby Coordinator that does not redirect: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/RedirectBroken{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNoStandby
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="NoStandby",state="violated",tier="coordinator"}
              or last_over_time(druid_ha_invariant{invariant="NoStandby",state="violated",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NoStandby",tier="coordinator"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="NoStandby",state="unknown",tier="coordinator"}
                or last_over_time(druid_ha_invariant{invariant="NoStandby",state="unknown",tier="coordinator"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaNoStandby",alertstate="firing",tier="coordinator"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="NoStandby",tier="coordinator"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NoStandby",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: warning
          tier: coordinator
        annotations:
          summary: 'No standby can take over from the leader.'
          description: '{{ $labels.druid_cluster }} has no standby Coordinator.'
          message: '{{ $labels.druid_cluster }} has no standby Coordinator.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/NoStandby{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaStandbyNotCandidate
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="StandbyNotCandidate",state="violated",tier="coordinator"}
              or last_over_time(druid_ha_invariant{invariant="StandbyNotCandidate",state="violated",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="StandbyNotCandidate",tier="coordinator"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="StandbyNotCandidate",state="unknown",tier="coordinator"}
                or last_over_time(druid_ha_invariant{invariant="StandbyNotCandidate",state="unknown",tier="coordinator"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaStandbyNotCandidate",alertstate="firing",tier="coordinator"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="StandbyNotCandidate",tier="coordinator"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="StandbyNotCandidate",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1m
        labels:
          severity: warning
          tier: coordinator
        annotations:
          summary: 'A standby takes no part in the election, so it can''t take over.'
          description: '{{ $labels.druid_cluster }} has a standby Coordinator that can''t take over: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a standby Coordinator that can''t take over: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/StandbyNotCandidate{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaLeaderFlapping
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="LeaderFlapping",state="violated",tier="coordinator"}
              or last_over_time(druid_ha_invariant{invariant="LeaderFlapping",state="violated",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="LeaderFlapping",tier="coordinator"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="LeaderFlapping",state="unknown",tier="coordinator"}
                or last_over_time(druid_ha_invariant{invariant="LeaderFlapping",state="unknown",tier="coordinator"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaLeaderFlapping",alertstate="firing",tier="coordinator"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="LeaderFlapping",tier="coordinator"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="LeaderFlapping",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        labels:
          severity: warning
          tier: coordinator
        annotations:
          summary: 'The masters hold too many elections.'
          description: '{{ $labels.druid_cluster }} elects its leading Coordinator too often.'
          message: '{{ $labels.druid_cluster }} elects its leading Coordinator too often.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/LeaderFlapping{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaFailoverSlow
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="FailoverSlow",state="violated",tier="coordinator"}
              or last_over_time(druid_ha_invariant{invariant="FailoverSlow",state="violated",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="FailoverSlow",tier="coordinator"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="FailoverSlow",state="unknown",tier="coordinator"}
                or last_over_time(druid_ha_invariant{invariant="FailoverSlow",state="unknown",tier="coordinator"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaFailoverSlow",alertstate="firing",tier="coordinator"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="FailoverSlow",tier="coordinator"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="FailoverSlow",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        labels:
          severity: warning
          tier: coordinator
        annotations:
          summary: 'A failover took too long.'
          description: '{{ $labels.druid_cluster }} had a slow failover of its Coordinator.'
          message: '{{ $labels.druid_cluster }} had a slow failover of its Coordinator.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/FailoverSlow{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaFailedOver
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="FailedOver",state="violated",tier="coordinator"}
              or last_over_time(druid_ha_invariant{invariant="FailedOver",state="violated",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="FailedOver",tier="coordinator"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="FailedOver",state="unknown",tier="coordinator"}
                or last_over_time(druid_ha_invariant{invariant="FailedOver",state="unknown",tier="coordinator"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaFailedOver",alertstate="firing",tier="coordinator"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="FailedOver",tier="coordinator"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="FailedOver",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        labels:
          severity: info
          tier: coordinator
        annotations:
          summary: 'Another master says that it leads now.'
          description: '{{ $labels.druid_cluster }} has a new leading Coordinator.'
          message: '{{ $labels.druid_cluster }} has a new leading Coordinator.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/FailedOver{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaDutiesStale
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="DutiesStale",state="violated",tier="coordinator"}
              or last_over_time(druid_ha_invariant{invariant="DutiesStale",state="violated",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="DutiesStale",tier="coordinator"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="DutiesStale",state="unknown",tier="coordinator"}
                or last_over_time(druid_ha_invariant{invariant="DutiesStale",state="unknown",tier="coordinator"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaDutiesStale",alertstate="firing",tier="coordinator"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="DutiesStale",tier="coordinator"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="DutiesStale",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 35s
        labels:
          severity: warning
          tier: coordinator
        annotations:
          summary: 'The Coordinator''s duties do not finish.'
          description: '{{ $labels.druid_cluster }} has a Coordinator whose duties do not finish: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Coordinator whose duties do not finish: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/DutiesStale{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaSegmentsUnavailable
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="SegmentsUnavailable",state="violated",tier="coordinator"}
              or last_over_time(druid_ha_invariant{invariant="SegmentsUnavailable",state="violated",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="SegmentsUnavailable",tier="coordinator"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="SegmentsUnavailable",state="unknown",tier="coordinator"}
                or last_over_time(druid_ha_invariant{invariant="SegmentsUnavailable",state="unknown",tier="coordinator"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaSegmentsUnavailable",alertstate="firing",tier="coordinator"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="SegmentsUnavailable",tier="coordinator"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="SegmentsUnavailable",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 12m
        labels:
          severity: warning
          tier: coordinator
        annotations:
          summary: 'Segments are not loaded, so queries return less data.'
          description: '{{ $labels.druid_cluster }} has segments that are not loaded.'
          message: '{{ $labels.druid_cluster }} has segments that are not loaded.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/SegmentsUnavailable{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaCoordinationPaused
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="CoordinationPaused",state="violated",tier="coordinator"}
              or last_over_time(druid_ha_invariant{invariant="CoordinationPaused",state="violated",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="CoordinationPaused",tier="coordinator"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="CoordinationPaused",state="unknown",tier="coordinator"}
                or last_over_time(druid_ha_invariant{invariant="CoordinationPaused",state="unknown",tier="coordinator"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaCoordinationPaused",alertstate="firing",tier="coordinator"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="CoordinationPaused",tier="coordinator"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="CoordinationPaused",tier="coordinator"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 2h
        labels:
          severity: warning
          tier: coordinator
        annotations:
          summary: 'The Coordinator is paused, and loads no segments.'
          description: '{{ $labels.druid_cluster }} has a paused Coordinator.'
          message: '{{ $labels.druid_cluster }} has a paused Coordinator.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/CoordinationPaused{{ else }}{{ $externalURL }}/targets{{ end }}'
  - name: druid-ha-overlord
    rules:
      - alert: DruidHaNoLeader
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="NoLeader",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="NoLeader",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NoLeader",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="NoLeader",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="NoLeader",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaNoLeader",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="NoLeader",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NoLeader",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 35s
        labels:
          severity: critical
          tier: overlord
        annotations:
          summary: 'No Overlord leads.'
          description: '{{ $labels.druid_cluster }} has no leading Overlord.'
          message: '{{ $labels.druid_cluster }} has no leading Overlord.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/NoLeader{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaMultipleLeaders
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="MultipleLeaders",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="MultipleLeaders",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="MultipleLeaders",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="MultipleLeaders",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="MultipleLeaders",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaMultipleLeaders",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="MultipleLeaders",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="MultipleLeaders",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1s
        labels:
          severity: critical
          tier: overlord
        annotations:
          summary: 'Two Overlords lead at once.'
          description: '{{ $labels.druid_cluster }} has two leading Overlords.'
          message: '{{ $labels.druid_cluster }} has two leading Overlords.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/MultipleLeaders{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaLeaderUnhealthy
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="LeaderUnhealthy",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="LeaderUnhealthy",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="LeaderUnhealthy",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="LeaderUnhealthy",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="LeaderUnhealthy",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaLeaderUnhealthy",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="LeaderUnhealthy",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="LeaderUnhealthy",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 35s
        labels:
          severity: critical
          tier: overlord
        annotations:
          summary: 'The leading Overlord does not answer.'
          description: '{{ $labels.druid_cluster }} has a leading Overlord that does not answer: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a leading Overlord that does not answer: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/LeaderUnhealthy{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaLeaderNotInitialized
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="LeaderNotInitialized",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="LeaderNotInitialized",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="LeaderNotInitialized",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="LeaderNotInitialized",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="LeaderNotInitialized",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaLeaderNotInitialized",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="LeaderNotInitialized",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="LeaderNotInitialized",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 35s
        labels:
          severity: critical
          tier: overlord
        annotations:
          summary: 'The leading Overlord does not do its work.'
          description: '{{ $labels.druid_cluster }} has a leading Overlord that does not work: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a leading Overlord that does not work: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/LeaderNotInitialized{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaLeadersDisagree
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="LeadersDisagree",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="LeadersDisagree",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="LeadersDisagree",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="LeadersDisagree",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="LeadersDisagree",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaLeadersDisagree",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="LeadersDisagree",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="LeadersDisagree",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: warning
          tier: overlord
        annotations:
          summary: 'Masters name different leaders.'
          description: '{{ $labels.druid_cluster }} has masters that name different Overlords.'
          message: '{{ $labels.druid_cluster }} has masters that name different Overlords.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/LeadersDisagree{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaLatchMismatch
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="LatchMismatch",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="LatchMismatch",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="LatchMismatch",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="LatchMismatch",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="LatchMismatch",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaLatchMismatch",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="LatchMismatch",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="LatchMismatch",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: warning
          tier: overlord
        annotations:
          summary: 'The leader does not hold the latch.'
          description: '{{ $labels.druid_cluster }} has a leading Overlord without the latch.'
          message: '{{ $labels.druid_cluster }} has a leading Overlord without the latch.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/LatchMismatch{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaRedirectBroken
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="RedirectBroken",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="RedirectBroken",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="RedirectBroken",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="RedirectBroken",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="RedirectBroken",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaRedirectBroken",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="RedirectBroken",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="RedirectBroken",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: warning
          tier: overlord
        annotations:
          summary: 'A standby does not redirect to the leader.'
          description: '{{ $labels.druid_cluster }} has a standby Overlord that does not redirect: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a standby Overlord that does not redirect: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/RedirectBroken{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNoStandby
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="NoStandby",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="NoStandby",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NoStandby",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="NoStandby",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="NoStandby",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaNoStandby",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="NoStandby",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NoStandby",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: warning
          tier: overlord
        annotations:
          summary: 'No standby can take over from the leader.'
          description: '{{ $labels.druid_cluster }} has no standby Overlord.'
          message: '{{ $labels.druid_cluster }} has no standby Overlord.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/NoStandby{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaStandbyNotCandidate
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="StandbyNotCandidate",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="StandbyNotCandidate",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="StandbyNotCandidate",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="StandbyNotCandidate",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="StandbyNotCandidate",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaStandbyNotCandidate",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="StandbyNotCandidate",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="StandbyNotCandidate",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1m
        labels:
          severity: warning
          tier: overlord
        annotations:
          summary: 'A standby takes no part in the election, so it can''t take over.'
          description: '{{ $labels.druid_cluster }} has a standby Overlord that can''t take over: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a standby Overlord that can''t take over: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/StandbyNotCandidate{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaLeaderFlapping
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="LeaderFlapping",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="LeaderFlapping",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="LeaderFlapping",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="LeaderFlapping",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="LeaderFlapping",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaLeaderFlapping",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="LeaderFlapping",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="LeaderFlapping",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        labels:
          severity: warning
          tier: overlord
        annotations:
          summary: 'The masters hold too many elections.'
          description: '{{ $labels.druid_cluster }} elects its leading Overlord too often.'
          message: '{{ $labels.druid_cluster }} elects its leading Overlord too often.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/LeaderFlapping{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaFailoverSlow
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="FailoverSlow",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="FailoverSlow",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="FailoverSlow",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="FailoverSlow",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="FailoverSlow",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaFailoverSlow",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="FailoverSlow",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="FailoverSlow",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        labels:
          severity: warning
          tier: overlord
        annotations:
          summary: 'A failover took too long.'
          description: '{{ $labels.druid_cluster }} had a slow failover of its Overlord.'
          message: '{{ $labels.druid_cluster }} had a slow failover of its Overlord.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/FailoverSlow{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaFailedOver
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="FailedOver",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="FailedOver",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="FailedOver",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="FailedOver",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="FailedOver",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaFailedOver",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="FailedOver",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="FailedOver",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        labels:
          severity: info
          tier: overlord
        annotations:
          summary: 'Another master says that it leads now.'
          description: '{{ $labels.druid_cluster }} has a new leading Overlord.'
          message: '{{ $labels.druid_cluster }} has a new leading Overlord.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/FailedOver{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNoWorkers
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="NoWorkers",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="NoWorkers",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NoWorkers",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="NoWorkers",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="NoWorkers",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaNoWorkers",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="NoWorkers",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NoWorkers",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 2m
        labels:
          severity: critical
          tier: overlord
        annotations:
          summary: 'The Overlord has lost all its workers.'
          description: '{{ $labels.druid_cluster }} has no workers for its tasks.'
          message: '{{ $labels.druid_cluster }} has no workers for its tasks.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/NoWorkers{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNoWorkersEnabled
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="NoWorkersEnabled",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="NoWorkersEnabled",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NoWorkersEnabled",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="NoWorkersEnabled",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="NoWorkersEnabled",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaNoWorkersEnabled",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="NoWorkersEnabled",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NoWorkersEnabled",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 2m
        labels:
          severity: warning
          tier: overlord
        annotations:
          summary: 'No worker of the Overlord takes new tasks.'
          description: '{{ $labels.druid_cluster }} has no enabled worker.'
          message: '{{ $labels.druid_cluster }} has no enabled worker.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/NoWorkersEnabled{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaWorkerUnreachable
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="WorkerUnreachable",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="WorkerUnreachable",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="WorkerUnreachable",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="WorkerUnreachable",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="WorkerUnreachable",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaWorkerUnreachable",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="WorkerUnreachable",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="WorkerUnreachable",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 20s
        labels:
          severity: warning
          tier: overlord
        annotations:
          summary: 'The Overlord can''t reach a worker.'
          description: '{{ $labels.druid_cluster }} has a worker that the Overlord can''t reach.'
          message: '{{ $labels.druid_cluster }} has a worker that the Overlord can''t reach.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/WorkerUnreachable{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaTasksNotStarted
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="TasksNotStarted",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="TasksNotStarted",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="TasksNotStarted",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="TasksNotStarted",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="TasksNotStarted",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaTasksNotStarted",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="TasksNotStarted",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="TasksNotStarted",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 20s
        labels:
          severity: warning
          tier: overlord
        annotations:
          summary: 'Tasks do not start, or the Overlord refuses them.'
          description: '{{ $labels.druid_cluster }} has tasks that do not start.'
          message: '{{ $labels.druid_cluster }} has tasks that do not start.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/TasksNotStarted{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaTasksFail
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="TasksFail",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="TasksFail",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="TasksFail",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="TasksFail",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="TasksFail",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaTasksFail",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="TasksFail",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="TasksFail",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1m
        labels:
          severity: warning
          tier: overlord
        annotations:
          summary: 'The batch tasks of several data sources keep failing.'
          description: '{{ $labels.druid_cluster }} has batch tasks that keep failing.'
          message: '{{ $labels.druid_cluster }} has batch tasks that keep failing.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/TasksFail{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaRowsNotPublished
        expr: |-
          (
            max by (druid_cluster, node, datasource) (
              druid_ha_invariant{invariant="RowsNotPublished",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="RowsNotPublished",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="RowsNotPublished",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node, datasource) (
                druid_ha_invariant{invariant="RowsNotPublished",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="RowsNotPublished",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node, datasource)
                ALERTS{alertname="DruidHaRowsNotPublished",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster, node, datasource)
            max by (druid_cluster, node, datasource) (
              druid_ha_alert_in_maintenance{invariant="RowsNotPublished",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="RowsNotPublished",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5s
        labels:
          severity: warning
          tier: overlord
        annotations:
          summary: 'The tasks of a stream read rows, but do not publish them.'
          description: '{{ $labels.druid_cluster }} has a stream whose rows are not published: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a stream whose rows are not published: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/RowsNotPublished{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaRowsNotKept
        expr: |-
          (
            max by (druid_cluster, node, datasource) (
              druid_ha_invariant{invariant="RowsNotKept",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="RowsNotKept",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="RowsNotKept",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node, datasource) (
                druid_ha_invariant{invariant="RowsNotKept",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="RowsNotKept",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node, datasource)
                ALERTS{alertname="DruidHaRowsNotKept",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster, node, datasource)
            max by (druid_cluster, node, datasource) (
              druid_ha_alert_in_maintenance{invariant="RowsNotKept",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="RowsNotKept",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5s
        labels:
          severity: warning
          tier: overlord
        annotations:
          summary: 'The tasks of a stream read rows, but keep none.'
          description: '{{ $labels.druid_cluster }} has a stream whose rows are not kept: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a stream whose rows are not kept: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/RowsNotKept{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaStreamUnreachable
        expr: |-
          (
            max by (druid_cluster, node, datasource) (
              druid_ha_invariant{invariant="StreamUnreachable",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="StreamUnreachable",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="StreamUnreachable",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node, datasource) (
                druid_ha_invariant{invariant="StreamUnreachable",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="StreamUnreachable",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node, datasource)
                ALERTS{alertname="DruidHaStreamUnreachable",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster, node, datasource)
            max by (druid_cluster, node, datasource) (
              druid_ha_alert_in_maintenance{invariant="StreamUnreachable",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="StreamUnreachable",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5s
        labels:
          severity: warning
          tier: overlord
        annotations:
          summary: 'The Overlord has lost contact with a stream, but its tasks read on.'
          description: '{{ $labels.druid_cluster }} has a stream that the Overlord can''t reach: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a stream that the Overlord can''t reach: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/role/StreamUnreachable{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaIngestionStopped
        expr: |-
          (
            max by (druid_cluster, node, datasource) (
              druid_ha_invariant{invariant="IngestionStopped",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="IngestionStopped",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="IngestionStopped",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node, datasource) (
                druid_ha_invariant{invariant="IngestionStopped",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="IngestionStopped",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node, datasource)
                ALERTS{alertname="DruidHaIngestionStopped",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster, node, datasource)
            max by (druid_cluster, node, datasource) (
              druid_ha_alert_in_maintenance{invariant="IngestionStopped",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="IngestionStopped",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5s
        labels:
          severity: warning
          tier: overlord
        annotations:
          summary: 'A stream is not ingested.'
          description: '{{ $labels.druid_cluster }} has a stream that is not ingested: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a stream that is not ingested: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/ingestion/IngestionStopped{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaDataLate
        expr: |-
          (
            max by (druid_cluster, node, datasource) (
              druid_ha_invariant{invariant="DataLate",state="violated",tier="overlord"}
              or last_over_time(druid_ha_invariant{invariant="DataLate",state="violated",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="DataLate",tier="overlord"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node, datasource) (
                druid_ha_invariant{invariant="DataLate",state="unknown",tier="overlord"}
                or last_over_time(druid_ha_invariant{invariant="DataLate",state="unknown",tier="overlord"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node, datasource)
                ALERTS{alertname="DruidHaDataLate",alertstate="firing",tier="overlord"}
            )
          )
          unless on (druid_cluster, node, datasource)
            max by (druid_cluster, node, datasource) (
              druid_ha_alert_in_maintenance{invariant="DataLate",tier="overlord"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="DataLate",tier="overlord"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1m
        labels:
          severity: warning
          tier: overlord
        annotations:
          summary: 'The newest rows of a data source are late.'
          description: '{{ $labels.druid_cluster }} has a data source whose newest rows are late: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a data source whose newest rows are late: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/ingestion/DataLate{{ else }}{{ $externalURL }}/targets{{ end }}'
  - name: druid-ha-ingestion
    rules:
      - alert: DruidHaIngestionStopped
        expr: |-
          (
            max by (druid_cluster, node, datasource) (
              druid_ha_invariant{invariant="IngestionStopped",state="violated",tier="ingestion"}
              or last_over_time(druid_ha_invariant{invariant="IngestionStopped",state="violated",tier="ingestion"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="IngestionStopped",tier="ingestion"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node, datasource) (
                druid_ha_invariant{invariant="IngestionStopped",state="unknown",tier="ingestion"}
                or last_over_time(druid_ha_invariant{invariant="IngestionStopped",state="unknown",tier="ingestion"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node, datasource)
                ALERTS{alertname="DruidHaIngestionStopped",alertstate="firing",tier="ingestion"}
            )
          )
          unless on (druid_cluster, node, datasource)
            max by (druid_cluster, node, datasource) (
              druid_ha_alert_in_maintenance{invariant="IngestionStopped",tier="ingestion"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="IngestionStopped",tier="ingestion"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5s
        labels:
          severity: critical
          tier: ingestion
        annotations:
          summary: 'The stream of an important data source is not ingested.'
          description: '{{ $labels.druid_cluster }} has a stream that is not ingested: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a stream that is not ingested: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/ingestion/IngestionStopped{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaDataLate
        expr: |-
          (
            max by (druid_cluster, node, datasource) (
              druid_ha_invariant{invariant="DataLate",state="violated",tier="ingestion"}
              or last_over_time(druid_ha_invariant{invariant="DataLate",state="violated",tier="ingestion"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="DataLate",tier="ingestion"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node, datasource) (
                druid_ha_invariant{invariant="DataLate",state="unknown",tier="ingestion"}
                or last_over_time(druid_ha_invariant{invariant="DataLate",state="unknown",tier="ingestion"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node, datasource)
                ALERTS{alertname="DruidHaDataLate",alertstate="firing",tier="ingestion"}
            )
          )
          unless on (druid_cluster, node, datasource)
            max by (druid_cluster, node, datasource) (
              druid_ha_alert_in_maintenance{invariant="DataLate",tier="ingestion"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="DataLate",tier="ingestion"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1m
        labels:
          severity: critical
          tier: ingestion
        annotations:
          summary: 'The newest rows of an important data source are late.'
          description: '{{ $labels.druid_cluster }} has a data source whose newest rows are late: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a data source whose newest rows are late: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/ingestion/DataLate{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaSupervisorLost
        expr: |-
          (
            max by (druid_cluster, node, datasource) (
              druid_ha_invariant{invariant="SupervisorLost",state="violated",tier="ingestion"}
              or last_over_time(druid_ha_invariant{invariant="SupervisorLost",state="violated",tier="ingestion"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="SupervisorLost",tier="ingestion"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node, datasource) (
                druid_ha_invariant{invariant="SupervisorLost",state="unknown",tier="ingestion"}
                or last_over_time(druid_ha_invariant{invariant="SupervisorLost",state="unknown",tier="ingestion"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node, datasource)
                ALERTS{alertname="DruidHaSupervisorLost",alertstate="firing",tier="ingestion"}
            )
          )
          unless on (druid_cluster, node, datasource)
            max by (druid_cluster, node, datasource) (
              druid_ha_alert_in_maintenance{invariant="SupervisorLost",tier="ingestion"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="SupervisorLost",tier="ingestion"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: critical
          tier: ingestion
        annotations:
          summary: 'A supervisor is gone since an election.'
          description: '{{ $labels.druid_cluster }} has lost a supervisor in an election: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has lost a supervisor in an election: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/ingestion/SupervisorLost{{ else }}{{ $externalURL }}/targets{{ end }}'
  - name: druid-ha-historical
    rules:
      - alert: DruidHaSegmentsUnavailable
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="SegmentsUnavailable",state="violated",tier="historical"}
              or last_over_time(druid_ha_invariant{invariant="SegmentsUnavailable",state="violated",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="SegmentsUnavailable",tier="historical"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="SegmentsUnavailable",state="unknown",tier="historical"}
                or last_over_time(druid_ha_invariant{invariant="SegmentsUnavailable",state="unknown",tier="historical"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaSegmentsUnavailable",alertstate="firing",tier="historical"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="SegmentsUnavailable",tier="historical"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="SegmentsUnavailable",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: critical
          tier: historical
        annotations:
          summary: 'Segments were lost with a Historical that had their only replica, so queries return less data.'
          description: '{{ $labels.druid_cluster }} lacks segments that were lost with a Historical.'
          message: '{{ $labels.druid_cluster }} lacks segments that were lost with a Historical.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/historical/SegmentsUnavailable{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaDataVanished
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="DataVanished",state="violated",tier="historical"}
              or last_over_time(druid_ha_invariant{invariant="DataVanished",state="violated",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="DataVanished",tier="historical"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="DataVanished",state="unknown",tier="historical"}
                or last_over_time(druid_ha_invariant{invariant="DataVanished",state="unknown",tier="historical"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaDataVanished",alertstate="firing",tier="historical"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="DataVanished",tier="historical"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="DataVanished",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5s
        labels:
          severity: critical
          tier: historical
        annotations:
          summary: 'The cluster has lost nearly all its data.'
          description: '{{ $labels.druid_cluster }} has lost nearly all its data.'
          message: '{{ $labels.druid_cluster }} has lost nearly all its data.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/historical/DataVanished{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaDataSourceShrank
        expr: |-
          (
            max by (druid_cluster, datasource) (
              druid_ha_invariant{invariant="DataSourceShrank",state="violated",tier="historical"}
              or last_over_time(druid_ha_invariant{invariant="DataSourceShrank",state="violated",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="DataSourceShrank",tier="historical"}[3m])
            ) == 1
            or (
              min by (druid_cluster, datasource) (
                druid_ha_invariant{invariant="DataSourceShrank",state="unknown",tier="historical"}
                or last_over_time(druid_ha_invariant{invariant="DataSourceShrank",state="unknown",tier="historical"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, datasource)
                ALERTS{alertname="DruidHaDataSourceShrank",alertstate="firing",tier="historical"}
            )
          )
          unless on (druid_cluster, datasource)
            max by (druid_cluster, datasource) (
              druid_ha_alert_in_maintenance{invariant="DataSourceShrank",tier="historical"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="DataSourceShrank",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5m
        labels:
          severity: warning
          tier: historical
        annotations:
          summary: 'A data source has lost most of its data.'
          description: '{{ $labels.druid_cluster }} has a data source that has lost most of its data{{ with $labels.datasource }}: {{ . }}{{ end }}.'
          message: '{{ $labels.druid_cluster }} has a data source that has lost most of its data{{ with $labels.datasource }}: {{ . }}{{ end }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/historical/DataSourceShrank{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaSegmentsUnderReplicated
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="SegmentsUnderReplicated",state="violated",tier="historical"}
              or last_over_time(druid_ha_invariant{invariant="SegmentsUnderReplicated",state="violated",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="SegmentsUnderReplicated",tier="historical"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="SegmentsUnderReplicated",state="unknown",tier="historical"}
                or last_over_time(druid_ha_invariant{invariant="SegmentsUnderReplicated",state="unknown",tier="historical"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaSegmentsUnderReplicated",alertstate="firing",tier="historical"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="SegmentsUnderReplicated",tier="historical"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="SegmentsUnderReplicated",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15m
        labels:
          severity: warning
          tier: historical
        annotations:
          summary: 'Segments have fewer replicas than the load rules demand.'
          description: '{{ $labels.druid_cluster }} has segments with too few replicas.'
          message: '{{ $labels.druid_cluster }} has segments with too few replicas.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/historical/SegmentsUnderReplicated{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaLoadQueueStuck
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="LoadQueueStuck",state="violated",tier="historical"}
              or last_over_time(druid_ha_invariant{invariant="LoadQueueStuck",state="violated",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="LoadQueueStuck",tier="historical"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="LoadQueueStuck",state="unknown",tier="historical"}
                or last_over_time(druid_ha_invariant{invariant="LoadQueueStuck",state="unknown",tier="historical"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaLoadQueueStuck",alertstate="firing",tier="historical"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="LoadQueueStuck",tier="historical"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="LoadQueueStuck",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 20s
        labels:
          severity: warning
          tier: historical
        annotations:
          summary: 'A Historical loads none of the segments that wait for it.'
          description: '{{ $labels.druid_cluster }} has a Historical that loads no segments.'
          message: '{{ $labels.druid_cluster }} has a Historical that loads no segments.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/historical/LoadQueueStuck{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaTierFull
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="TierFull",state="violated",tier="historical"}
              or last_over_time(druid_ha_invariant{invariant="TierFull",state="violated",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="TierFull",tier="historical"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="TierFull",state="unknown",tier="historical"}
                or last_over_time(druid_ha_invariant{invariant="TierFull",state="unknown",tier="historical"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaTierFull",alertstate="firing",tier="historical"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="TierFull",tier="historical"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="TierFull",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15m
        labels:
          severity: warning
          tier: historical
        annotations:
          summary: 'A tier of Historicals is nearly full.'
          description: '{{ $labels.druid_cluster }} has a tier of Historicals that is nearly full.'
          message: '{{ $labels.druid_cluster }} has a tier of Historicals that is nearly full.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/historical/TierFull{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNoRoomToHeal
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="NoRoomToHeal",state="violated",tier="historical"}
              or last_over_time(druid_ha_invariant{invariant="NoRoomToHeal",state="violated",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NoRoomToHeal",tier="historical"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="NoRoomToHeal",state="unknown",tier="historical"}
                or last_over_time(druid_ha_invariant{invariant="NoRoomToHeal",state="unknown",tier="historical"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaNoRoomToHeal",alertstate="firing",tier="historical"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="NoRoomToHeal",tier="historical"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NoRoomToHeal",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15m
        labels:
          severity: warning
          tier: historical
        annotations:
          summary: 'The other Historicals have no room for the segments of a lost Historical.'
          description: '{{ $labels.druid_cluster }} has no room for the segments of a lost Historical.'
          message: '{{ $labels.druid_cluster }} has no room for the segments of a lost Historical.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/historical/NoRoomToHeal{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaHostDown
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="HostDown",state="violated",tier="historical"}
              or last_over_time(druid_ha_invariant{invariant="HostDown",state="violated",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="HostDown",tier="historical"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="HostDown",state="unknown",tier="historical"}
                or last_over_time(druid_ha_invariant{invariant="HostDown",state="unknown",tier="historical"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaHostDown",alertstate="firing",tier="historical"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="HostDown",tier="historical"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="HostDown",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: warning
          tier: historical
        annotations:
          summary: 'All watched nodes on a host are down.'
          description: '{{ $labels.druid_cluster }} has a host on which all watched nodes are down: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a host on which all watched nodes are down: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/HostDown{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaFailsOften
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="FailsOften",state="violated",tier="historical"}
              or last_over_time(druid_ha_invariant{invariant="FailsOften",state="violated",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="FailsOften",tier="historical"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="FailsOften",state="unknown",tier="historical"}
                or last_over_time(druid_ha_invariant{invariant="FailsOften",state="unknown",tier="historical"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaFailsOften",alertstate="firing",tier="historical"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="FailsOften",tier="historical"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="FailsOften",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: warning
          tier: historical
        annotations:
          summary: 'A Historical fails again and again.'
          description: '{{ $labels.druid_cluster }} has a Historical that fails again and again: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Historical that fails again and again: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/FailsOften{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNodeDown
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NodeDown",state="violated",tier="historical"}
              or last_over_time(druid_ha_invariant{invariant="NodeDown",state="violated",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NodeDown",tier="historical"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NodeDown",state="unknown",tier="historical"}
                or last_over_time(druid_ha_invariant{invariant="NodeDown",state="unknown",tier="historical"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNodeDown",alertstate="firing",tier="historical"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NodeDown",tier="historical"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NodeDown",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: warning
          tier: historical
        annotations:
          summary: 'A Historical is down.'
          description: '{{ $labels.druid_cluster }} has a Historical down: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Historical down: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/historical/NodeDown{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNotAnnounced
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NotAnnounced",state="violated",tier="historical"}
              or last_over_time(druid_ha_invariant{invariant="NotAnnounced",state="violated",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NotAnnounced",tier="historical"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NotAnnounced",state="unknown",tier="historical"}
                or last_over_time(druid_ha_invariant{invariant="NotAnnounced",state="unknown",tier="historical"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNotAnnounced",alertstate="firing",tier="historical"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NotAnnounced",tier="historical"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NotAnnounced",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1m30s
        labels:
          severity: warning
          tier: historical
        annotations:
          summary: 'A Historical runs, but is not announced.'
          description: '{{ $labels.druid_cluster }} has a Historical that is not announced: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Historical that is not announced: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/NotAnnounced{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaSegmentsUnreadable
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="SegmentsUnreadable",state="violated",tier="historical"}
              or last_over_time(druid_ha_invariant{invariant="SegmentsUnreadable",state="violated",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="SegmentsUnreadable",tier="historical"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="SegmentsUnreadable",state="unknown",tier="historical"}
                or last_over_time(druid_ha_invariant{invariant="SegmentsUnreadable",state="unknown",tier="historical"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaSegmentsUnreadable",alertstate="firing",tier="historical"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="SegmentsUnreadable",tier="historical"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="SegmentsUnreadable",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 57s
        labels:
          severity: warning
          tier: historical
        annotations:
          summary: 'A Historical is ready, but fails queries of its segments.'
          description: '{{ $labels.druid_cluster }} has a Historical that fails queries: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Historical that fails queries: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/historical/SegmentsUnreadable{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaQueriesTimeOut
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="QueriesTimeOut",state="violated",tier="historical"}
              or last_over_time(druid_ha_invariant{invariant="QueriesTimeOut",state="violated",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="QueriesTimeOut",tier="historical"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="QueriesTimeOut",state="unknown",tier="historical"}
                or last_over_time(druid_ha_invariant{invariant="QueriesTimeOut",state="unknown",tier="historical"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaQueriesTimeOut",alertstate="firing",tier="historical"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="QueriesTimeOut",tier="historical"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="QueriesTimeOut",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5m
        labels:
          severity: warning
          tier: historical
        annotations:
          summary: 'Queries time out at a Historical or a task.'
          description: '{{ $labels.druid_cluster }} has a Historical or a task at which queries time out: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Historical or a task at which queries time out: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/historical/QueriesTimeOut{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNodeSlow
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NodeSlow",state="violated",tier="historical"}
              or last_over_time(druid_ha_invariant{invariant="NodeSlow",state="violated",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NodeSlow",tier="historical"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NodeSlow",state="unknown",tier="historical"}
                or last_over_time(druid_ha_invariant{invariant="NodeSlow",state="unknown",tier="historical"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNodeSlow",alertstate="firing",tier="historical"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NodeSlow",tier="historical"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NodeSlow",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 45s
        labels:
          severity: warning
          tier: historical
        annotations:
          summary: 'A Historical is far slower than the others.'
          description: '{{ $labels.druid_cluster }} has a slow Historical: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a slow Historical: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/NodeSlow{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNewConnectionsFail
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NewConnectionsFail",state="violated",tier="historical"}
              or last_over_time(druid_ha_invariant{invariant="NewConnectionsFail",state="violated",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NewConnectionsFail",tier="historical"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NewConnectionsFail",state="unknown",tier="historical"}
                or last_over_time(druid_ha_invariant{invariant="NewConnectionsFail",state="unknown",tier="historical"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNewConnectionsFail",alertstate="firing",tier="historical"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NewConnectionsFail",tier="historical"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NewConnectionsFail",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: warning
          tier: historical
        annotations:
          summary: 'A Historical accepts no new connection.'
          description: '{{ $labels.druid_cluster }} has a Historical that accepts no new connection: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Historical that accepts no new connection: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/NewConnectionsFail{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaLookupMissing
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="LookupMissing",state="violated",tier="historical"}
              or last_over_time(druid_ha_invariant{invariant="LookupMissing",state="violated",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="LookupMissing",tier="historical"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="LookupMissing",state="unknown",tier="historical"}
                or last_over_time(druid_ha_invariant{invariant="LookupMissing",state="unknown",tier="historical"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaLookupMissing",alertstate="firing",tier="historical"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="LookupMissing",tier="historical"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="LookupMissing",tier="historical"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30m
        labels:
          severity: warning
          tier: historical
        annotations:
          summary: 'A Historical lacks a lookup that the others have.'
          description: '{{ $labels.druid_cluster }} has a Historical that lacks a lookup: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Historical that lacks a lookup: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/historical/LookupMissing{{ else }}{{ $externalURL }}/targets{{ end }}'
  - name: druid-ha-broker
    rules:
      - alert: DruidHaNoneServing
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="NoneServing",state="violated",tier="broker"}
              or last_over_time(druid_ha_invariant{invariant="NoneServing",state="violated",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NoneServing",tier="broker"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="NoneServing",state="unknown",tier="broker"}
                or last_over_time(druid_ha_invariant{invariant="NoneServing",state="unknown",tier="broker"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaNoneServing",alertstate="firing",tier="broker"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="NoneServing",tier="broker"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NoneServing",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: critical
          tier: broker
        annotations:
          summary: 'No Broker serves.'
          description: '{{ $labels.druid_cluster }} has no serving Broker.'
          message: '{{ $labels.druid_cluster }} has no serving Broker.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/broker/NoneServing{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaDataQueriesFail
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="DataQueriesFail",state="violated",tier="broker"}
              or last_over_time(druid_ha_invariant{invariant="DataQueriesFail",state="violated",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="DataQueriesFail",tier="broker"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="DataQueriesFail",state="unknown",tier="broker"}
                or last_over_time(druid_ha_invariant{invariant="DataQueriesFail",state="unknown",tier="broker"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaDataQueriesFail",alertstate="firing",tier="broker"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="DataQueriesFail",tier="broker"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="DataQueriesFail",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 50s
        labels:
          severity: critical
          tier: broker
        annotations:
          summary: 'Queries of real data fail through most Brokers.'
          description: '{{ $labels.druid_cluster }} fails queries of real data.'
          message: '{{ $labels.druid_cluster }} fails queries of real data.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/broker/DataQueriesFail{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaDataSourceDown
        expr: |-
          (
            max by (druid_cluster, datasource) (
              druid_ha_invariant{invariant="DataSourceDown",state="violated",tier="broker"}
              or last_over_time(druid_ha_invariant{invariant="DataSourceDown",state="violated",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="DataSourceDown",tier="broker"}[3m])
            ) == 1
            or (
              min by (druid_cluster, datasource) (
                druid_ha_invariant{invariant="DataSourceDown",state="unknown",tier="broker"}
                or last_over_time(druid_ha_invariant{invariant="DataSourceDown",state="unknown",tier="broker"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, datasource)
                ALERTS{alertname="DruidHaDataSourceDown",alertstate="firing",tier="broker"}
            )
          )
          unless on (druid_cluster, datasource)
            max by (druid_cluster, datasource) (
              druid_ha_alert_in_maintenance{invariant="DataSourceDown",tier="broker"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="DataSourceDown",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5m
        labels:
          severity: critical
          tier: broker
        annotations:
          summary: 'A data source can''t be queried through any Broker.'
          description: '{{ $labels.druid_cluster }} has a data source that can''t be queried{{ with $labels.datasource }}: {{ . }}{{ end }}.'
          message: '{{ $labels.druid_cluster }} has a data source that can''t be queried{{ with $labels.datasource }}: {{ . }}{{ end }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/broker/DataSourceDown{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNamedQueryFails
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NamedQueryFails",state="violated",tier="broker"}
              or last_over_time(druid_ha_invariant{invariant="NamedQueryFails",state="violated",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NamedQueryFails",tier="broker"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NamedQueryFails",state="unknown",tier="broker"}
                or last_over_time(druid_ha_invariant{invariant="NamedQueryFails",state="unknown",tier="broker"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNamedQueryFails",alertstate="firing",tier="broker"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NamedQueryFails",tier="broker"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NamedQueryFails",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1m
        labels:
          severity: critical
          tier: broker
        annotations:
          summary: 'A named query fails, or has a wrong answer.'
          description: '{{ $labels.druid_cluster }} has a named query that fails: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a named query that fails: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/broker/NamedQueryFails{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaHostDown
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="HostDown",state="violated",tier="broker"}
              or last_over_time(druid_ha_invariant{invariant="HostDown",state="violated",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="HostDown",tier="broker"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="HostDown",state="unknown",tier="broker"}
                or last_over_time(druid_ha_invariant{invariant="HostDown",state="unknown",tier="broker"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaHostDown",alertstate="firing",tier="broker"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="HostDown",tier="broker"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="HostDown",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: warning
          tier: broker
        annotations:
          summary: 'All watched nodes on a host are down.'
          description: '{{ $labels.druid_cluster }} has a host on which all watched nodes are down: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a host on which all watched nodes are down: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/HostDown{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaFailsOften
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="FailsOften",state="violated",tier="broker"}
              or last_over_time(druid_ha_invariant{invariant="FailsOften",state="violated",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="FailsOften",tier="broker"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="FailsOften",state="unknown",tier="broker"}
                or last_over_time(druid_ha_invariant{invariant="FailsOften",state="unknown",tier="broker"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaFailsOften",alertstate="firing",tier="broker"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="FailsOften",tier="broker"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="FailsOften",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: warning
          tier: broker
        annotations:
          summary: 'A Broker fails again and again.'
          description: '{{ $labels.druid_cluster }} has a Broker that fails again and again: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Broker that fails again and again: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/FailsOften{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNoRedundancy
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="NoRedundancy",state="violated",tier="broker"}
              or last_over_time(druid_ha_invariant{invariant="NoRedundancy",state="violated",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NoRedundancy",tier="broker"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="NoRedundancy",state="unknown",tier="broker"}
                or last_over_time(druid_ha_invariant{invariant="NoRedundancy",state="unknown",tier="broker"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaNoRedundancy",alertstate="firing",tier="broker"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="NoRedundancy",tier="broker"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NoRedundancy",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: warning
          tier: broker
        annotations:
          summary: 'Druid has no spare Broker.'
          description: '{{ $labels.druid_cluster }} has one serving Broker left.'
          message: '{{ $labels.druid_cluster }} has one serving Broker left.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/broker/NoRedundancy{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNodeDown
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NodeDown",state="violated",tier="broker"}
              or last_over_time(druid_ha_invariant{invariant="NodeDown",state="violated",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NodeDown",tier="broker"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NodeDown",state="unknown",tier="broker"}
                or last_over_time(druid_ha_invariant{invariant="NodeDown",state="unknown",tier="broker"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNodeDown",alertstate="firing",tier="broker"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NodeDown",tier="broker"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NodeDown",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: warning
          tier: broker
        annotations:
          summary: 'A Broker is down.'
          description: '{{ $labels.druid_cluster }} has a Broker down: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Broker down: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/broker/NodeDown{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNotReady
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NotReady",state="violated",tier="broker"}
              or last_over_time(druid_ha_invariant{invariant="NotReady",state="violated",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NotReady",tier="broker"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NotReady",state="unknown",tier="broker"}
                or last_over_time(druid_ha_invariant{invariant="NotReady",state="unknown",tier="broker"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNotReady",alertstate="firing",tier="broker"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NotReady",tier="broker"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NotReady",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1m
        labels:
          severity: warning
          tier: broker
        annotations:
          summary: 'A Broker runs but is not ready.'
          description: '{{ $labels.druid_cluster }} has a Broker that is not ready: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Broker that is not ready: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/broker/NotReady{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaQueryFails
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="QueryFails",state="violated",tier="broker"}
              or last_over_time(druid_ha_invariant{invariant="QueryFails",state="violated",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="QueryFails",tier="broker"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="QueryFails",state="unknown",tier="broker"}
                or last_over_time(druid_ha_invariant{invariant="QueryFails",state="unknown",tier="broker"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaQueryFails",alertstate="firing",tier="broker"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="QueryFails",tier="broker"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="QueryFails",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: warning
          tier: broker
        annotations:
          summary: 'A Broker says that it is ready, but fails a query.'
          description: '{{ $labels.druid_cluster }} has a Broker that fails queries: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Broker that fails queries: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/broker/QueryFails{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaDataServersUnreachable
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="DataServersUnreachable",state="violated",tier="broker"}
              or last_over_time(druid_ha_invariant{invariant="DataServersUnreachable",state="violated",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="DataServersUnreachable",tier="broker"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="DataServersUnreachable",state="unknown",tier="broker"}
                or last_over_time(druid_ha_invariant{invariant="DataServersUnreachable",state="unknown",tier="broker"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaDataServersUnreachable",alertstate="firing",tier="broker"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="DataServersUnreachable",tier="broker"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="DataServersUnreachable",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 57s
        labels:
          severity: warning
          tier: broker
        annotations:
          summary: 'A Broker gets no rows from a Historical or a task.'
          description: '{{ $labels.druid_cluster }} has a Broker that gets no rows from a Historical or a task: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Broker that gets no rows from a Historical or a task: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/broker/DataServersUnreachable{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNotAnnounced
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NotAnnounced",state="violated",tier="broker"}
              or last_over_time(druid_ha_invariant{invariant="NotAnnounced",state="violated",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NotAnnounced",tier="broker"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NotAnnounced",state="unknown",tier="broker"}
                or last_over_time(druid_ha_invariant{invariant="NotAnnounced",state="unknown",tier="broker"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNotAnnounced",alertstate="firing",tier="broker"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NotAnnounced",tier="broker"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NotAnnounced",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1m30s
        labels:
          severity: warning
          tier: broker
        annotations:
          summary: 'A Broker runs, but is not announced.'
          description: '{{ $labels.druid_cluster }} has a Broker that is not announced: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Broker that is not announced: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/NotAnnounced{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNodeSlow
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NodeSlow",state="violated",tier="broker"}
              or last_over_time(druid_ha_invariant{invariant="NodeSlow",state="violated",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NodeSlow",tier="broker"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NodeSlow",state="unknown",tier="broker"}
                or last_over_time(druid_ha_invariant{invariant="NodeSlow",state="unknown",tier="broker"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNodeSlow",alertstate="firing",tier="broker"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NodeSlow",tier="broker"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NodeSlow",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 45s
        labels:
          severity: warning
          tier: broker
        annotations:
          summary: 'A Broker is far slower than the others.'
          description: '{{ $labels.druid_cluster }} has a slow Broker: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a slow Broker: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/NodeSlow{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNewConnectionsFail
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NewConnectionsFail",state="violated",tier="broker"}
              or last_over_time(druid_ha_invariant{invariant="NewConnectionsFail",state="violated",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NewConnectionsFail",tier="broker"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NewConnectionsFail",state="unknown",tier="broker"}
                or last_over_time(druid_ha_invariant{invariant="NewConnectionsFail",state="unknown",tier="broker"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNewConnectionsFail",alertstate="firing",tier="broker"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NewConnectionsFail",tier="broker"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NewConnectionsFail",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: warning
          tier: broker
        annotations:
          summary: 'A Broker accepts no new connection.'
          description: '{{ $labels.druid_cluster }} has a Broker that accepts no new connection: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Broker that accepts no new connection: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/NewConnectionsFail{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaDataSourceFails
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="DataSourceFails",state="violated",tier="broker"}
              or last_over_time(druid_ha_invariant{invariant="DataSourceFails",state="violated",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="DataSourceFails",tier="broker"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="DataSourceFails",state="unknown",tier="broker"}
                or last_over_time(druid_ha_invariant{invariant="DataSourceFails",state="unknown",tier="broker"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaDataSourceFails",alertstate="firing",tier="broker"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="DataSourceFails",tier="broker"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="DataSourceFails",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5m
        labels:
          severity: warning
          tier: broker
        annotations:
          summary: 'A data source can''t be queried through a Broker.'
          description: '{{ $labels.druid_cluster }} has a Broker that fails queries of a data source: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Broker that fails queries of a data source: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/broker/DataSourceFails{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaViewDiverges
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="ViewDiverges",state="violated",tier="broker"}
              or last_over_time(druid_ha_invariant{invariant="ViewDiverges",state="violated",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="ViewDiverges",tier="broker"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="ViewDiverges",state="unknown",tier="broker"}
                or last_over_time(druid_ha_invariant{invariant="ViewDiverges",state="unknown",tier="broker"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaViewDiverges",alertstate="firing",tier="broker"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="ViewDiverges",tier="broker"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="ViewDiverges",tier="broker"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5m
        labels:
          severity: warning
          tier: broker
        annotations:
          summary: 'A Broker and the Coordinator see different servers.'
          description: '{{ $labels.druid_cluster }} has a Broker that sees other servers than the Coordinator: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Broker that sees other servers than the Coordinator: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/broker/ViewDiverges{{ else }}{{ $externalURL }}/targets{{ end }}'
  - name: druid-ha-balancer
    rules:
      - alert: DruidHaDown
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="Down",state="violated",tier="balancer"}
              or last_over_time(druid_ha_invariant{invariant="Down",state="violated",tier="balancer"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="Down",tier="balancer"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="Down",state="unknown",tier="balancer"}
                or last_over_time(druid_ha_invariant{invariant="Down",state="unknown",tier="balancer"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaDown",alertstate="firing",tier="balancer"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="Down",tier="balancer"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="Down",tier="balancer"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: critical
          tier: balancer
        annotations:
          summary: 'The load balancer in front of the Brokers is down.'
          description: '{{ $labels.druid_cluster }} has a load balancer down: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a load balancer down: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/balancer/Down{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaRoutesToDead
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="RoutesToDead",state="violated",tier="balancer"}
              or last_over_time(druid_ha_invariant{invariant="RoutesToDead",state="violated",tier="balancer"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="RoutesToDead",tier="balancer"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="RoutesToDead",state="unknown",tier="balancer"}
                or last_over_time(druid_ha_invariant{invariant="RoutesToDead",state="unknown",tier="balancer"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaRoutesToDead",alertstate="firing",tier="balancer"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="RoutesToDead",tier="balancer"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="RoutesToDead",tier="balancer"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: warning
          tier: balancer
        annotations:
          summary: 'Some requests through the load balancer fail.'
          description: '{{ $labels.druid_cluster }} has a load balancer through which some requests fail: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a load balancer through which some requests fail: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/balancer/RoutesToDead{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaDataSourceFails
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="DataSourceFails",state="violated",tier="balancer"}
              or last_over_time(druid_ha_invariant{invariant="DataSourceFails",state="violated",tier="balancer"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="DataSourceFails",tier="balancer"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="DataSourceFails",state="unknown",tier="balancer"}
                or last_over_time(druid_ha_invariant{invariant="DataSourceFails",state="unknown",tier="balancer"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaDataSourceFails",alertstate="firing",tier="balancer"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="DataSourceFails",tier="balancer"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="DataSourceFails",tier="balancer"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5m
        labels:
          severity: warning
          tier: balancer
        annotations:
          summary: 'A data source can''t be queried through a load balancer.'
          description: '{{ $labels.druid_cluster }} has a load balancer that fails queries of a data source: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a load balancer that fails queries of a data source: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/broker/DataSourceFails{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaSkewed
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="Skewed",state="violated",tier="balancer"}
              or last_over_time(druid_ha_invariant{invariant="Skewed",state="violated",tier="balancer"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="Skewed",tier="balancer"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="Skewed",state="unknown",tier="balancer"}
                or last_over_time(druid_ha_invariant{invariant="Skewed",state="unknown",tier="balancer"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaSkewed",alertstate="firing",tier="balancer"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="Skewed",tier="balancer"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="Skewed",tier="balancer"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1h
        labels:
          severity: warning
          tier: balancer
        annotations:
          summary: 'A Broker gets no requests from the load balancer.'
          description: '{{ $labels.druid_cluster }} has a Broker that gets no requests from the load balancer: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Broker that gets no requests from the load balancer: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/balancer/Skewed{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaSinglePoint
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="SinglePoint",state="violated",tier="balancer"}
              or last_over_time(druid_ha_invariant{invariant="SinglePoint",state="violated",tier="balancer"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="SinglePoint",tier="balancer"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="SinglePoint",state="unknown",tier="balancer"}
                or last_over_time(druid_ha_invariant{invariant="SinglePoint",state="unknown",tier="balancer"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaSinglePoint",alertstate="firing",tier="balancer"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="SinglePoint",tier="balancer"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="SinglePoint",tier="balancer"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1h
        labels:
          severity: info
          tier: balancer
        annotations:
          summary: 'The load balancer has only one address.'
          description: '{{ $labels.druid_cluster }} has only one load balancer address.'
          message: '{{ $labels.druid_cluster }} has only one load balancer address.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/balancer/SinglePoint{{ else }}{{ $externalURL }}/targets{{ end }}'
  - name: druid-ha-router
    rules:
      - alert: DruidHaNoneServing
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="NoneServing",state="violated",tier="router"}
              or last_over_time(druid_ha_invariant{invariant="NoneServing",state="violated",tier="router"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NoneServing",tier="router"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="NoneServing",state="unknown",tier="router"}
                or last_over_time(druid_ha_invariant{invariant="NoneServing",state="unknown",tier="router"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaNoneServing",alertstate="firing",tier="router"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="NoneServing",tier="router"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NoneServing",tier="router"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: critical
          tier: router
        annotations:
          summary: 'No Router answers queries.'
          description: '{{ $labels.druid_cluster }} has no Router that answers queries.'
          message: '{{ $labels.druid_cluster }} has no Router that answers queries.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/router/NoneServing{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaHostDown
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="HostDown",state="violated",tier="router"}
              or last_over_time(druid_ha_invariant{invariant="HostDown",state="violated",tier="router"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="HostDown",tier="router"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="HostDown",state="unknown",tier="router"}
                or last_over_time(druid_ha_invariant{invariant="HostDown",state="unknown",tier="router"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaHostDown",alertstate="firing",tier="router"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="HostDown",tier="router"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="HostDown",tier="router"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: warning
          tier: router
        annotations:
          summary: 'All watched nodes on a host are down.'
          description: '{{ $labels.druid_cluster }} has a host on which all watched nodes are down: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a host on which all watched nodes are down: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/HostDown{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaFailsOften
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="FailsOften",state="violated",tier="router"}
              or last_over_time(druid_ha_invariant{invariant="FailsOften",state="violated",tier="router"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="FailsOften",tier="router"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="FailsOften",state="unknown",tier="router"}
                or last_over_time(druid_ha_invariant{invariant="FailsOften",state="unknown",tier="router"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaFailsOften",alertstate="firing",tier="router"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="FailsOften",tier="router"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="FailsOften",tier="router"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: warning
          tier: router
        annotations:
          summary: 'A Router fails again and again.'
          description: '{{ $labels.druid_cluster }} has a Router that fails again and again: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Router that fails again and again: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/FailsOften{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNodeDown
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NodeDown",state="violated",tier="router"}
              or last_over_time(druid_ha_invariant{invariant="NodeDown",state="violated",tier="router"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NodeDown",tier="router"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NodeDown",state="unknown",tier="router"}
                or last_over_time(druid_ha_invariant{invariant="NodeDown",state="unknown",tier="router"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNodeDown",alertstate="firing",tier="router"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NodeDown",tier="router"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NodeDown",tier="router"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 10s
        labels:
          severity: warning
          tier: router
        annotations:
          summary: 'A Router is down.'
          description: '{{ $labels.druid_cluster }} has a Router down: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Router down: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/router/NodeDown{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNoLeaderRoute
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NoLeaderRoute",state="violated",tier="router"}
              or last_over_time(druid_ha_invariant{invariant="NoLeaderRoute",state="violated",tier="router"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NoLeaderRoute",tier="router"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NoLeaderRoute",state="unknown",tier="router"}
                or last_over_time(druid_ha_invariant{invariant="NoLeaderRoute",state="unknown",tier="router"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNoLeaderRoute",alertstate="firing",tier="router"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NoLeaderRoute",tier="router"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NoLeaderRoute",tier="router"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 35s
        labels:
          severity: warning
          tier: router
        annotations:
          summary: 'A Router does not reach a leader.'
          description: '{{ $labels.druid_cluster }} has a Router that does not reach a leader: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Router that does not reach a leader: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/router/NoLeaderRoute{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNoBrokerRoute
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NoBrokerRoute",state="violated",tier="router"}
              or last_over_time(druid_ha_invariant{invariant="NoBrokerRoute",state="violated",tier="router"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NoBrokerRoute",tier="router"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NoBrokerRoute",state="unknown",tier="router"}
                or last_over_time(druid_ha_invariant{invariant="NoBrokerRoute",state="unknown",tier="router"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNoBrokerRoute",alertstate="firing",tier="router"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NoBrokerRoute",tier="router"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NoBrokerRoute",tier="router"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 15s
        labels:
          severity: warning
          tier: router
        annotations:
          summary: 'A Router does not pass queries to the Brokers.'
          description: '{{ $labels.druid_cluster }} has a Router that does not pass queries to the Brokers: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Router that does not pass queries to the Brokers: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/router/NoBrokerRoute{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaDataSourceFails
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="DataSourceFails",state="violated",tier="router"}
              or last_over_time(druid_ha_invariant{invariant="DataSourceFails",state="violated",tier="router"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="DataSourceFails",tier="router"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="DataSourceFails",state="unknown",tier="router"}
                or last_over_time(druid_ha_invariant{invariant="DataSourceFails",state="unknown",tier="router"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaDataSourceFails",alertstate="firing",tier="router"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="DataSourceFails",tier="router"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="DataSourceFails",tier="router"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5m
        labels:
          severity: warning
          tier: router
        annotations:
          summary: 'A data source can''t be queried through a Router.'
          description: '{{ $labels.druid_cluster }} has a Router that fails queries of a data source: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Router that fails queries of a data source: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/broker/DataSourceFails{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNodeSlow
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NodeSlow",state="violated",tier="router"}
              or last_over_time(druid_ha_invariant{invariant="NodeSlow",state="violated",tier="router"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NodeSlow",tier="router"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NodeSlow",state="unknown",tier="router"}
                or last_over_time(druid_ha_invariant{invariant="NodeSlow",state="unknown",tier="router"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNodeSlow",alertstate="firing",tier="router"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NodeSlow",tier="router"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NodeSlow",tier="router"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 45s
        labels:
          severity: warning
          tier: router
        annotations:
          summary: 'A Router is far slower than the others.'
          description: '{{ $labels.druid_cluster }} has a slow Router: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a slow Router: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/NodeSlow{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNewConnectionsFail
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NewConnectionsFail",state="violated",tier="router"}
              or last_over_time(druid_ha_invariant{invariant="NewConnectionsFail",state="violated",tier="router"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NewConnectionsFail",tier="router"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NewConnectionsFail",state="unknown",tier="router"}
                or last_over_time(druid_ha_invariant{invariant="NewConnectionsFail",state="unknown",tier="router"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNewConnectionsFail",alertstate="firing",tier="router"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NewConnectionsFail",tier="router"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NewConnectionsFail",tier="router"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 30s
        labels:
          severity: warning
          tier: router
        annotations:
          summary: 'A Router accepts no new connection.'
          description: '{{ $labels.druid_cluster }} has a Router that accepts no new connection: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a Router that accepts no new connection: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/NewConnectionsFail{{ else }}{{ $externalURL }}/targets{{ end }}'
  - name: druid-ha-agent
    rules:
      - alert: DruidHaTargetUnknown
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="TargetUnknown",state="violated",tier="agent"}
              or last_over_time(druid_ha_invariant{invariant="TargetUnknown",state="violated",tier="agent"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="TargetUnknown",tier="agent"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="TargetUnknown",state="unknown",tier="agent"}
                or last_over_time(druid_ha_invariant{invariant="TargetUnknown",state="unknown",tier="agent"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaTargetUnknown",alertstate="firing",tier="agent"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="TargetUnknown",tier="agent"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="TargetUnknown",tier="agent"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5m
        labels:
          severity: warning
          tier: agent
        annotations:
          summary: 'Some checks of a node can''t run.'
          description: '{{ $labels.druid_cluster }} has a node on which some checks can''t run: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a node on which some checks can''t run: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/agent/TargetUnknown{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNamedQueryRefused
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="NamedQueryRefused",state="violated",tier="agent"}
              or last_over_time(druid_ha_invariant{invariant="NamedQueryRefused",state="violated",tier="agent"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="NamedQueryRefused",tier="agent"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="NamedQueryRefused",state="unknown",tier="agent"}
                or last_over_time(druid_ha_invariant{invariant="NamedQueryRefused",state="unknown",tier="agent"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaNamedQueryRefused",alertstate="firing",tier="agent"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="NamedQueryRefused",tier="agent"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="NamedQueryRefused",tier="agent"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 1m30s
        labels:
          severity: warning
          tier: agent
        annotations:
          summary: 'A named query checks nothing, because Druid refuses it.'
          description: '{{ $labels.druid_cluster }} has a named query that Druid refuses: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a named query that Druid refuses: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/agent/NamedQueryRefused{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaVerdictUnknown
        expr: |-
          (
            max by (druid_cluster) (
              druid_ha_invariant{invariant="VerdictUnknown",state="violated",tier="agent"}
              or last_over_time(druid_ha_invariant{invariant="VerdictUnknown",state="violated",tier="agent"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="VerdictUnknown",tier="agent"}[3m])
            ) == 1
            or (
              min by (druid_cluster) (
                druid_ha_invariant{invariant="VerdictUnknown",state="unknown",tier="agent"}
                or last_over_time(druid_ha_invariant{invariant="VerdictUnknown",state="unknown",tier="agent"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster)
                ALERTS{alertname="DruidHaVerdictUnknown",alertstate="firing",tier="agent"}
            )
          )
          unless on (druid_cluster)
            max by (druid_cluster) (
              druid_ha_alert_in_maintenance{invariant="VerdictUnknown",tier="agent"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="VerdictUnknown",tier="agent"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        labels:
          severity: warning
          tier: agent
        annotations:
          summary: 'A check has had no result for minutes, so a fault may be hidden.'
          description: '{{ $labels.druid_cluster }} has a check without a result.'
          message: '{{ $labels.druid_cluster }} has a check without a result.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/agent/VerdictUnknown{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaAddressOfOthers
        expr: |-
          (
            max by (druid_cluster, node) (
              druid_ha_invariant{invariant="AddressOfOthers",state="violated",tier="agent"}
              or last_over_time(druid_ha_invariant{invariant="AddressOfOthers",state="violated",tier="agent"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
              or last_over_time(druid_ha_alert_kept{invariant="AddressOfOthers",tier="agent"}[3m])
            ) == 1
            or (
              min by (druid_cluster, node) (
                druid_ha_invariant{invariant="AddressOfOthers",state="unknown",tier="agent"}
                or last_over_time(druid_ha_invariant{invariant="AddressOfOthers",state="unknown",tier="agent"}[3m])
                  unless on (job, instance, druid_cluster) druid_ha_watch_complete
              ) == 1
              and on (druid_cluster, node)
                ALERTS{alertname="DruidHaAddressOfOthers",alertstate="firing",tier="agent"}
            )
          )
          unless on (druid_cluster, node)
            max by (druid_cluster, node) (
              druid_ha_alert_in_maintenance{invariant="AddressOfOthers",tier="agent"}
              or last_over_time(druid_ha_alert_in_maintenance{invariant="AddressOfOthers",tier="agent"}[3m])
                unless on (job, instance, druid_cluster) druid_ha_watch_complete
            ) == 1
        for: 5m
        labels:
          severity: info
          tier: agent
        annotations:
          summary: 'A configured address is a proxy, not a Druid process.'
          description: '{{ $labels.druid_cluster }} has a configured address that is a proxy: {{ $labels.node }}.'
          message: '{{ $labels.druid_cluster }} has a configured address that is a proxy: {{ $labels.node }}.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/agent/AddressOfOthers{{ else }}{{ $externalURL }}/targets{{ end }}'
  - name: druid-ha-agents
    rules:
      - alert: DruidHaWatchdog
        expr: |-
          max by (node) (
            label_replace(
              last_over_time(druidwatch_agent_info[3m])
                and on (job, instance)
                  time() - last_over_time(druidwatch_snapshot_timestamp_seconds[3m]) < 180,
              "node", "$1", "agent", "(.+)"
            )
          )
        labels:
          severity: none
          tier: agent
        annotations:
          summary: 'druidwatch is alive.'
          description: '{{ $labels.node }} works. If this alert ends, the agent has stopped.'
          message: '{{ $labels.node }} works. If this alert ends, the agent has stopped.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/agent/Watchdog{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNoAgent
        expr: |-
          absent_over_time(druidwatch_build_info[2m])
        for: 1m
        labels:
          severity: critical
          tier: agent
        annotations:
          summary: 'No druidwatch agent answers Prometheus.'
          description: 'Prometheus can scrape no agent, so it knows nothing about Druid. On an agent''s host, `systemctl status druidwatch` says why it stopped.'
          message: 'Prometheus can scrape no agent, so it knows nothing about Druid. On an agent''s host, `systemctl status druidwatch` says why it stopped.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/agent/NoAgent{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaAgentDown
        expr: |-
          max by (node) (
            label_replace(
              up == 0
                and on (job, instance) last_over_time(druidwatch_build_info[1d])
              or up{job=~"(.+/)?druidwatch.*"} == 0,
              "node", "$1", "instance", "(.+)"
            )
          )
        for: 1m
        labels:
          severity: warning
          tier: agent
        annotations:
          summary: 'A druidwatch agent does not answer Prometheus.'
          description: '{{ $labels.node }} can''t be scraped.'
          message: '{{ $labels.node }} can''t be scraped.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/agent/AgentDown{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaAgentStalled
        expr: |-
          max by (node) (
            label_replace(
              (time() - druidwatch_snapshot_timestamp_seconds > 60)
                * on (job, instance) group_left (agent) druidwatch_agent_info,
              "node", "$1", "agent", "(.+)"
            )
          )
        for: 1m
        labels:
          severity: warning
          tier: agent
        annotations:
          summary: 'A druidwatch agent answers but has stopped watching.'
          description: '{{ $labels.node }} has had no new results for more than a minute.'
          message: '{{ $labels.node }} has had no new results for more than a minute.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/agent/AgentStalled{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaClusterUnwatched
        expr: |-
          group by (druid_cluster) (
            last_over_time(druid_ha_invariant{invariant="Unreachable",tier="cluster"}[1h])
          )
          unless on (druid_cluster)
            group by (druid_cluster) (
              last_over_time(druid_ha_invariant{invariant="Unreachable",tier="cluster"}[3m])
            )
        for: 1m
        labels:
          severity: critical
          tier: agent
        annotations:
          summary: 'A Druid cluster is no longer watched.'
          description: 'No agent watches {{ $labels.druid_cluster }}. It was watched within the last day.'
          message: 'No agent watches {{ $labels.druid_cluster }}. It was watched within the last day.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/agent/ClusterUnwatched{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaClusterUnwatched
        expr: |-
          group by (druid_cluster) (
            last_over_time(druid_ha_invariant{invariant="Unreachable",tier="cluster"}[1d])
          )
          unless on (druid_cluster)
            group by (druid_cluster) (
              last_over_time(druid_ha_invariant{invariant="Unreachable",tier="cluster"}[59m])
            )
        for: 1m
        labels:
          severity: warning
          tier: agent
        annotations:
          summary: 'A Druid cluster is no longer watched.'
          description: 'No agent watches {{ $labels.druid_cluster }}. It was watched within the last day.'
          message: 'No agent watches {{ $labels.druid_cluster }}. It was watched within the last day.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/agent/ClusterUnwatched{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaNotificationsFailing
        expr: |-
          max by (node) (
            label_replace(
              (
                increase(druidwatch_notification_failures_total[5m]) > 0
                and druidwatch_notifications_waiting > 0
              )
                * on (job, instance) group_left (agent) druidwatch_agent_info,
              "node", "$1", "agent", "(.+)"
            )
          )
        for: 5m
        labels:
          severity: warning
          tier: agent
        annotations:
          summary: 'A druidwatch agent can''t send alerts to an Alertmanager or a webhook.'
          description: '{{ $labels.node }} has alerts that an Alertmanager does not accept.'
          message: '{{ $labels.node }} has alerts that an Alertmanager does not accept.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/agent/NotificationsFailing{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaRoundsMissed
        expr: |-
          max by (node) (
            label_replace(
              (
                rate(druidwatch_missed_rounds_total[5m]) / rate(druidwatch_probes_total[5m]) > 0.05
              )
                * on (job, instance) group_left (agent) druidwatch_agent_info,
              "node", "$1", "agent", "(.+)"
            )
          )
        for: 10m
        labels:
          severity: warning
          tier: agent
        annotations:
          summary: 'A druidwatch agent skips many of its checks.'
          description: '{{ $labels.node }} skipped more than 5 % of its checks.'
          message: '{{ $labels.node }} skipped more than 5 % of its checks.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/agent/RoundsMissed{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaResourcesExhausted
        expr: |-
          max by (node) (
            label_replace(
              druidwatch_agent_info
              and on (job, instance) rate(druidwatch_probe_failures_total{reason="local"}[2m]) > 0.5,
              "node", "$1", "agent", "(.+)"
            )
          )
        for: 10s
        labels:
          severity: warning
          tier: agent
        annotations:
          summary: 'A druidwatch agent lacks the resources to run its checks.'
          description: '{{ $labels.node }} can''t run all its checks, so it may miss an outage. Its page says why.'
          message: '{{ $labels.node }} can''t run all its checks, so it may miss an outage. Its page says why.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/agent/ResourcesExhausted{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaHistoryStopped
        expr: |-
          max by (node) (
            label_replace(
              druidwatch_agent_info
                and on (job, instance) (druidwatch_history_up == 0 or druidwatch_recording_up == 0),
              "node", "$1", "agent", "(.+)"
            )
          )
        for: 5m
        labels:
          severity: warning
          tier: agent
        annotations:
          summary: 'A druidwatch agent keeps no history.'
          description: '{{ $labels.node }} can''t write its history or its recording. It still watches.'
          message: '{{ $labels.node }} can''t write its history or its recording. It still watches.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/agent/HistoryStopped{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaConfigurationStale
        expr: |-
          max by (node) (
            label_replace(
              druidwatch_agent_info
                and on (job, instance) druidwatch_config_last_reload_successful == 0,
              "node", "$1", "agent", "(.+)"
            )
          )
        labels:
          severity: warning
          tier: agent
        annotations:
          summary: 'A druidwatch agent could not load its new configuration.'
          description: '{{ $labels.node }} still uses its old configuration. Its log says why.'
          message: '{{ $labels.node }} still uses its old configuration. Its log says why.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/agent/ConfigurationStale{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaPeerSilent
        expr: |-
          max by (node) (
            label_replace(
              druidwatch_peer_up == 0,
              "node", "$1", "peer", "(.+)"
            )
          )
        for: 1m
        labels:
          severity: warning
          tier: agent
        annotations:
          summary: 'A druidwatch agent does not answer its peer.'
          description: '{{ $labels.node }} does not answer another agent.'
          message: '{{ $labels.node }} does not answer another agent.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/agent/PeerSilent{{ else }}{{ $externalURL }}/targets{{ end }}'
      - alert: DruidHaCertificateExpiring
        expr: |-
          max by (node) (
            label_replace(
              druidwatch_agent_info
                and on (job, instance) druidwatch_certificates_expiring > 0,
              "node", "$1", "agent", "(.+)"
            )
          )
        for: 30s
        labels:
          severity: warning
          tier: agent
        annotations:
          summary: 'A TLS certificate expires soon.'
          description: '{{ $labels.node }} needs a certificate that ends soon. Its page names it.'
          message: '{{ $labels.node }} needs a certificate that ends soon. Its page names it.'
          runbook_url: '{{ with query "druidwatch_agent_info or on () last_over_time(druidwatch_agent_info[3m])" }}{{ . | first | label "external_url" }}/runbooks/cluster/CertificateExpiring{{ else }}{{ $externalURL }}/targets{{ end }}'
  - name: druid-ha-serving
    interval: 30s
    rules:
      - record: druid_cluster_tier:druid_ha_invariant:serving
        expr: |-
          0 * max by (druid_cluster, tier) (
            druid_ha_invariant{invariant=~"MultipleLeaders|SplitBrain|EndpointNotPrimary|DruidOnStandby|CommitsStalled|WritesBlocked|RightsMissing|LeaderWithoutDatabase|LeaderUnhealthy|LeaderNotInitialized|NoWorkers|DataSourceDown|DataQueriesFail",state="violated"} == 1
          )
          or max by (druid_cluster, tier) (
            druid_ha_invariant{invariant=~"QuorumLost|NoPrimary|NoneServing|NoLeader|Down",state="holds"}
            unless on (druid_cluster, tier, node)
              druid_ha_invariant{invariant=~"QuorumLost|NoPrimary|NoneServing|NoLeader|Down",state="violated"} == 1
          ) == 1
          or 0 * (
            min by (druid_cluster, tier) (
              max by (druid_cluster, tier, node) (
                druid_ha_invariant{invariant=~"QuorumLost|NoPrimary|NoneServing|NoLeader|Down",state="violated"}
              )
            ) == 1
          )
          or label_replace(
            min by (druid_cluster) (
              druid_ha_part_state{part="data",state="proved"} == 1
              or 0 * (druid_ha_part_state{part="data",state="broken"} == 1)
            ),
            "tier", "historical", "", ""
          )
          or label_replace(
            min by (druid_cluster) (
              druid_ha_part_state{part="ingestion",state="proved"} == 1
              or 0 * (druid_ha_part_state{part="ingestion",state="broken"} == 1)
            ),
            "tier", "ingestion", "", ""
          )
      - record: druid_cluster_tier:druid_ha_invariant:leaderless
        expr: |-
          max by (druid_cluster, tier) (
            druid_ha_invariant{invariant="NoLeader",state="violated"} == 1
            or 0 * (druid_ha_invariant{invariant="NoLeader",state="holds"} == 1)
          )
  - name: druid-ha-part-seconds
    interval: 1m
    rules:
      - record: instance_part_state:druid_ha_part_seconds:delta1m
        expr: |-
          druid_ha_part_seconds_total - druid_ha_part_seconds_total offset 1m >= 0
          or druid_ha_part_seconds_total < druid_ha_part_seconds_total offset 1m
      - record: instance_part_state:druid_ha_part_seconds:increase1m
        expr: |-
          60 * instance_part_state:druid_ha_part_seconds:delta1m
            / ignoring (state) group_left () (sum without (state) (instance_part_state:druid_ha_part_seconds:delta1m) > 55)
          or instance_part_state:druid_ha_part_seconds:delta1m
      - record: druid_cluster_part_state:druid_ha_part_seconds:increase1m
        expr: |-
          label_replace(
            max by (druid_cluster, part) (sum without (state) (instance_part_state:druid_ha_part_seconds:increase1m{state=~"maintenance"})),
            "state", "maintenance", "", ""
          )
          or label_replace(
            max by (druid_cluster, part) (sum without (state) (instance_part_state:druid_ha_part_seconds:increase1m{state=~"maintenance|broken"}))
            - max by (druid_cluster, part) (sum without (state) (instance_part_state:druid_ha_part_seconds:increase1m{state=~"maintenance"})),
            "state", "broken", "", ""
          )
          or label_replace(
            max by (druid_cluster, part) (sum without (state) (instance_part_state:druid_ha_part_seconds:increase1m{state=~"maintenance|broken|proved"}))
            - max by (druid_cluster, part) (sum without (state) (instance_part_state:druid_ha_part_seconds:increase1m{state=~"maintenance|broken"})),
            "state", "proved", "", ""
          )
          or label_replace(
            max by (druid_cluster, part) (sum without (state) (instance_part_state:druid_ha_part_seconds:increase1m{state=~"maintenance|broken|proved|unknown"}))
            - max by (druid_cluster, part) (sum without (state) (instance_part_state:druid_ha_part_seconds:increase1m{state=~"maintenance|broken|proved"})),
            "state", "unknown", "", ""
          )
  - name: druid-ha-availability
    interval: 5m
    rules:
      - record: druid_cluster_tier:druid_ha_invariant:avg1d_serving
        expr: |-
          avg_over_time(druid_cluster_tier:druid_ha_invariant:serving[1d])
      - record: druid_cluster_part_state:druid_ha_part_seconds:increase1d
        expr: |-
          sum_over_time(druid_cluster_part_state:druid_ha_part_seconds:increase1m[1d])
      - record: druid_cluster_part:druid_ha_part_seconds:availability1d
        expr: |-
          sum without (state) (druid_cluster_part_state:druid_ha_part_seconds:increase1d{state="proved"})
          / (sum without (state) (druid_cluster_part_state:druid_ha_part_seconds:increase1d{state!="maintenance"}) > 0)
      - record: druid_cluster_part:druid_ha_part_seconds:unrecorded1d
        expr: |-
          clamp_min(86400 - sum without (state) (druid_cluster_part_state:druid_ha_part_seconds:increase1d), 0)
      - record: druid_cluster_tier:druid_ha_invariant:avg30d_serving
        expr: |-
          avg_over_time(druid_cluster_tier:druid_ha_invariant:serving[30d])
      - record: druid_cluster_part_state:druid_ha_part_seconds:increase30d
        expr: |-
          sum_over_time(druid_cluster_part_state:druid_ha_part_seconds:increase1m[30d])
      - record: druid_cluster_part:druid_ha_part_seconds:availability30d
        expr: |-
          sum without (state) (druid_cluster_part_state:druid_ha_part_seconds:increase30d{state="proved"})
          / (sum without (state) (druid_cluster_part_state:druid_ha_part_seconds:increase30d{state!="maintenance"}) > 0)
      - record: druid_cluster_part:druid_ha_part_seconds:unrecorded30d
        expr: |-
          clamp_min(2592000 - sum without (state) (druid_cluster_part_state:druid_ha_part_seconds:increase30d), 0)
      - record: druid_cluster_tier:druid_ha_invariant:leaderless_seconds1d
        expr: |-
          30 * sum_over_time(druid_cluster_tier:druid_ha_invariant:leaderless[1d])
