# promtool test rules alerts/tests/agents.yml
#
# The alerts about the agents. runbook_url is /targets if no agent answers: here Prometheus has no external URL.
rule_files: [../druidwatch.rules.yml]
evaluation_interval: 30s

tests:
  - name: Two agents that work have two Watchdogs and no other alert.
    interval: 30s
    input_series: &two_agents
      - series: up{job="druidwatch",instance="watch1:19105"}
        values: 1+0x20
      - series: up{job="druidwatch",instance="watch2:19105"}
        values: 1+0x20
      - series: druidwatch_build_info{version="1",job="druidwatch",instance="watch1:19105"}
        values: 1+0x20
      - series: druidwatch_build_info{version="1",job="druidwatch",instance="watch2:19105"}
        values: 1+0x20
      - series: druidwatch_agent_info{agent="watch1.example:19105",external_url="https://watch1.example",job="druidwatch",instance="watch1:19105"}
        values: 1+0x20
      - series: druidwatch_agent_info{agent="watch2.example:19105",external_url="https://watch1.example",job="druidwatch",instance="watch2:19105"}
        values: 1+0x20
      - series: druidwatch_snapshot_timestamp_seconds{job="druidwatch",instance="watch1:19105"}
        values: 0+30x20
      - series: druidwatch_snapshot_timestamp_seconds{job="druidwatch",instance="watch2:19105"}
        values: 0+30x20
      - series: druid_ha_invariant{druid_cluster="production",tier="cluster",invariant="Unreachable",state="holds",job="druidwatch",instance="watch1:19105"}
        values: 1+0x20
    alert_rule_test:
      - eval_time: 1m
        alertname: DruidHaWatchdog
        exp_alerts:
          - exp_labels: &watchdog1 {severity: none, tier: agent, node: "watch1.example:19105"}
            exp_annotations:
              summary: druidwatch is alive.
              description: watch1.example:19105 works. If this alert ends, the agent has stopped.
              message: watch1.example:19105 works. If this alert ends, the agent has stopped.
              runbook_url: https://watch1.example/runbooks/agent/Watchdog
          - exp_labels: {severity: none, tier: agent, node: "watch2.example:19105"}
            exp_annotations:
              summary: druidwatch is alive.
              description: watch2.example:19105 works. If this alert ends, the agent has stopped.
              message: watch2.example:19105 works. If this alert ends, the agent has stopped.
              runbook_url: https://watch1.example/runbooks/agent/Watchdog
      - {eval_time: 10m, alertname: DruidHaNoAgent}
      - {eval_time: 10m, alertname: DruidHaAgentDown}
      - {eval_time: 10m, alertname: DruidHaAgentStalled}
      - {eval_time: 10m, alertname: DruidHaClusterUnwatched}
      - {eval_time: 10m, alertname: DruidHaNotificationsFailing}
      - {eval_time: 10m, alertname: DruidHaRoundsMissed}
      - {eval_time: 10m, alertname: DruidHaHistoryStopped}
      - {eval_time: 10m, alertname: DruidHaConfigurationStale}
      - {eval_time: 10m, alertname: DruidHaPeerSilent}

  - name: AgentDown fires if an agent can't be scraped for a minute, not after one missed scrape, and ends with the next answer.
    interval: 30s
    input_series:
      - series: up{job="druidwatch",instance="watch1:19105"}
        values: 1 1 0 1 0 0 0 0 1 1 1
      - series: up{job="druidwatch",instance="watch2:19105"}
        values: 1+0x10
      - series: druidwatch_build_info{version="1",job="druidwatch",instance="watch1:19105"}
        values: 1 1 stale 1 stale _ _ _ 1 1 1
      - series: druidwatch_build_info{version="1",job="druidwatch",instance="watch2:19105"}
        values: 1+0x10
      - series: druidwatch_agent_info{agent="watch2:19105",external_url="https://watch2.example",job="druidwatch",instance="watch2:19105"}
        values: 1+0x10
    alert_rule_test:
      - {eval_time: 90s, alertname: DruidHaAgentDown}
      - {eval_time: 2m30s, alertname: DruidHaAgentDown}
      - eval_time: 3m
        alertname: DruidHaAgentDown
        exp_alerts:
          - exp_labels: {severity: warning, tier: agent, node: "watch1:19105"}
            exp_annotations:
              summary: A druidwatch agent does not answer Prometheus.
              description: watch1:19105 can't be scraped.
              message: watch1:19105 can't be scraped.
              runbook_url: https://watch2.example/runbooks/agent/AgentDown
      - {eval_time: 3m, alertname: DruidHaNoAgent}
      - {eval_time: 4m, alertname: DruidHaAgentDown}

  - name: AgentDown finds agents whatever their job is called, and ignores the other targets of this job.
    interval: 30s
    input_series:
      - series: up{job="kubernetes-pods",instance="10.0.0.1:19105"}
        values: 1 1 0+0x10
      - series: up{job="kubernetes-pods",instance="10.0.0.2:19105"}
        values: 1+0x12
      - series: up{job="kubernetes-pods",instance="10.0.0.3:8080"}
        values: 0+0x12
      - series: up{job="druid/druidwatch",instance="10.0.0.4:19105"}
        values: 0+0x12
      - series: druidwatch_build_info{version="1",job="kubernetes-pods",instance="10.0.0.1:19105"}
        values: 1 1 stale
      - series: druidwatch_build_info{version="1",job="kubernetes-pods",instance="10.0.0.2:19105"}
        values: 1+0x12
      - series: druidwatch_agent_info{agent="watch2:19105",external_url="https://watch2.example",job="kubernetes-pods",instance="10.0.0.2:19105"}
        values: 1+0x12
    alert_rule_test:
      - eval_time: 2m
        alertname: DruidHaAgentDown
        exp_alerts:
          - exp_labels: {severity: warning, tier: agent, node: "10.0.0.1:19105"}
            exp_annotations:
              summary: A druidwatch agent does not answer Prometheus.
              description: 10.0.0.1:19105 can't be scraped.
              message: 10.0.0.1:19105 can't be scraped.
              runbook_url: https://watch2.example/runbooks/agent/AgentDown
          - exp_labels: {severity: warning, tier: agent, node: "10.0.0.4:19105"}
            exp_annotations:
              summary: A druidwatch agent does not answer Prometheus.
              description: 10.0.0.4:19105 can't be scraped.
              message: 10.0.0.4:19105 can't be scraped.
              runbook_url: https://watch2.example/runbooks/agent/AgentDown

  - name: NoAgent fires when the last values of the last agent no longer count.
    interval: 30s
    input_series:
      - series: druidwatch_build_info{version="1",job="druidwatch",instance="watch1:19105"}
        values: 1 1 1 stale _ _ _ _ _ _ _ _ _ 1 1
      - series: druidwatch_agent_info{agent="watch1:19105",external_url="https://watch1.example",job="druidwatch",instance="watch1:19105"}
        values: 1 1 1 stale _ _ _ _ _ _ _ _ _ 1 1
      - series: druidwatch_snapshot_timestamp_seconds{job="druidwatch",instance="watch1:19105"}
        values: 0 30 60 stale _ _ _ _ _ _ _ _ _ 390 420
      - series: druid_ha_invariant{druid_cluster="production",tier="zookeeper",invariant="QuorumLost",state="violated",job="druidwatch",instance="watch1:19105"}
        values: 1 1 1 stale
      - series: druid_ha_invariant{druid_cluster="production",tier="cluster",invariant="Unreachable",state="holds",job="druidwatch",instance="watch1:19105"}
        values: 1 1 1 stale
    alert_rule_test:
      # Not 4m: a value at the very start of a range counts in Prometheus 2, but not in Prometheus 3.
      - {eval_time: 3m30s, alertname: DruidHaNoAgent}
      - eval_time: 3m30s
        alertname: DruidHaQuorumLost
        exp_alerts:
          - exp_labels: {severity: critical, tier: zookeeper, druid_cluster: production}
            exp_annotations:
              summary: ZooKeeper can't write.
              description: production has a ZooKeeper that can't write.
              message: production has a ZooKeeper that can't write.
              runbook_url: https://watch1.example/runbooks/zookeeper/QuorumLost
      - eval_time: 4m30s
        alertname: DruidHaNoAgent
        exp_alerts:
          - exp_labels: {severity: critical, tier: agent}
            exp_annotations:
              summary: No druidwatch agent answers Prometheus.
              description: "Prometheus can scrape no agent, so it knows nothing about Druid. On an agent's host, `systemctl status druidwatch` says why it stopped."
              message: "Prometheus can scrape no agent, so it knows nothing about Druid. On an agent's host, `systemctl status druidwatch` says why it stopped."
              runbook_url: /targets
      - {eval_time: 4m30s, alertname: DruidHaQuorumLost}
      - {eval_time: 4m30s, alertname: DruidHaWatchdog}
      - eval_time: 5m30s
        alertname: DruidHaClusterUnwatched
        exp_alerts:
          - exp_labels: {severity: critical, tier: agent, druid_cluster: production}
            exp_annotations:
              summary: A Druid cluster is no longer watched.
              description: No agent watches production. It was watched within the last day.
              message: No agent watches production. It was watched within the last day.
              runbook_url: /targets
      - {eval_time: 6m30s, alertname: DruidHaNoAgent}
      - eval_time: 6m30s
        alertname: DruidHaWatchdog
        exp_alerts:
          - exp_labels: {severity: none, tier: agent, node: "watch1:19105"}
            exp_annotations:
              summary: druidwatch is alive.
              description: watch1:19105 works. If this alert ends, the agent has stopped.
              message: watch1:19105 works. If this alert ends, the agent has stopped.
              runbook_url: https://watch1.example/runbooks/agent/Watchdog

  - name: NoAgent fires a minute after the start if no agent has ever been scraped.
    interval: 30s
    input_series: []
    alert_rule_test:
      - {eval_time: 30s, alertname: DruidHaNoAgent}
      - eval_time: 1m
        alertname: DruidHaNoAgent
        exp_alerts:
          - exp_labels: {severity: critical, tier: agent}
            exp_annotations:
              summary: No druidwatch agent answers Prometheus.
              description: "Prometheus can scrape no agent, so it knows nothing about Druid. On an agent's host, `systemctl status druidwatch` says why it stopped."
              message: "Prometheus can scrape no agent, so it knows nothing about Druid. On an agent's host, `systemctl status druidwatch` says why it stopped."
              runbook_url: /targets

  - name: If an agent hangs, AgentStalled fires, and ClusterUnwatched for its cluster.
    interval: 30s
    input_series:
      - series: druidwatch_build_info{version="1",job="druidwatch",instance="watch1:19105"}
        values: 1+0x24
      - series: druidwatch_agent_info{agent="watch1:19105",external_url="https://watch1.example",job="druidwatch",instance="watch1:19105"}
        values: 1+0x24
      - series: druidwatch_snapshot_timestamp_seconds{job="druidwatch",instance="watch1:19105"}
        values: 0 30 60 60 60 60 60 60 60 60 60 60 60 60 420 450
      - series: druid_ha_invariant{druid_cluster="production",tier="cluster",invariant="Unreachable",state="holds",job="druidwatch",instance="watch1:19105"}
        values: 1 1 1 stale _ _ _ _ _ _ _ _ _ _ 1 1
    alert_rule_test:
      - {eval_time: 3m, alertname: DruidHaAgentStalled}
      - eval_time: 3m30s
        alertname: DruidHaAgentStalled
        exp_alerts:
          - exp_labels: {severity: warning, tier: agent, node: "watch1:19105"}
            exp_annotations:
              summary: A druidwatch agent answers but has stopped watching.
              description: watch1:19105 has had no new results for more than a minute.
              message: watch1:19105 has had no new results for more than a minute.
              runbook_url: https://watch1.example/runbooks/agent/AgentStalled
      - {eval_time: 4m30s, alertname: DruidHaClusterUnwatched}
      - eval_time: 5m30s
        alertname: DruidHaClusterUnwatched
        exp_alerts:
          - exp_labels: {severity: critical, tier: agent, druid_cluster: production}
            exp_annotations:
              summary: A Druid cluster is no longer watched.
              description: No agent watches production. It was watched within the last day.
              message: No agent watches production. It was watched within the last day.
              runbook_url: https://watch1.example/runbooks/agent/ClusterUnwatched
      - {eval_time: 7m, alertname: DruidHaAgentStalled}
      - {eval_time: 7m, alertname: DruidHaClusterUnwatched}

  - name: NotificationsFailing fires if an Alertmanager takes nothing for five minutes, not after one error.
    interval: 30s
    input_series:
      - series: druidwatch_agent_info{agent="watch1:19105",external_url="https://watch1.example",job="druidwatch",instance="watch1:19105"}
        values: 1+0x60
      - series: druidwatch_notification_failures_total{alertmanager="http://am1:9093",job="druidwatch",instance="watch1:19105"}
        values: 0 0 0+1x20 20+0x37
      - series: druidwatch_notifications_waiting{alertmanager="http://am1:9093",job="druidwatch",instance="watch1:19105"}
        values: 0 0 1+0x20 0+0x37
      - series: druidwatch_notification_failures_total{alertmanager="http://am2:9093",job="druidwatch",instance="watch1:19105"}
        values: 0 0 0 1+0x57
      - series: druidwatch_notifications_waiting{alertmanager="http://am2:9093",job="druidwatch",instance="watch1:19105"}
        values: 0 0 0 1 0+0x56
    alert_rule_test:
      - {eval_time: 6m, alertname: DruidHaNotificationsFailing}
      - eval_time: 7m
        alertname: DruidHaNotificationsFailing
        exp_alerts:
          - exp_labels: {severity: warning, tier: agent, node: "watch1:19105"}
            exp_annotations:
              summary: A druidwatch agent can't send alerts to an Alertmanager or a webhook.
              description: watch1:19105 has alerts that an Alertmanager does not accept.
              message: watch1:19105 has alerts that an Alertmanager does not accept.
              runbook_url: https://watch1.example/runbooks/agent/NotificationsFailing
      - {eval_time: 12m, alertname: DruidHaNotificationsFailing}

  - name: ResourcesExhausted fires for local errors that go on, not for a few.
    interval: 30s
    input_series:
      - series: druidwatch_agent_info{agent="watch1:19105",external_url="https://watch1.example",job="druidwatch",instance="watch1:19105"}
        values: 1+0x20
      - series: druidwatch_probe_failures_total{reason="local",job="druidwatch",instance="watch1:19105"}
        values: 0 0 5 5 5+30x7 215+0x8
    alert_rule_test:
      - {eval_time: 2m, alertname: DruidHaResourcesExhausted}
      - eval_time: 5m
        alertname: DruidHaResourcesExhausted
        exp_alerts:
          - exp_labels: {severity: warning, tier: agent, node: "watch1:19105"}
            exp_annotations:
              summary: A druidwatch agent lacks the resources to run its checks.
              description: watch1:19105 can't run all its checks, so it may miss an outage. Its page says why.
              message: watch1:19105 can't run all its checks, so it may miss an outage. Its page says why.
              runbook_url: https://watch1.example/runbooks/agent/ResourcesExhausted
      - {eval_time: 9m, alertname: DruidHaResourcesExhausted}

  - name: RoundsMissed fires if an agent skips more than 5 % of its checks for ten minutes.
    interval: 30s
    input_series:
      - series: druidwatch_agent_info{agent="watch1:19105",external_url="https://watch1.example",job="druidwatch",instance="watch1:19105"}
        values: 1+0x60
      - series: druidwatch_agent_info{agent="watch2:19105",external_url="https://watch1.example",job="druidwatch",instance="watch2:19105"}
        values: 1+0x60
      - series: druidwatch_probes_total{job="druidwatch",instance="watch1:19105"}
        values: 0+1000x60
      - series: druidwatch_missed_rounds_total{job="druidwatch",instance="watch1:19105"}
        values: 0+60x30 1800+0x30
      - series: druidwatch_probes_total{job="druidwatch",instance="watch2:19105"}
        values: 0+1000x60
      - series: druidwatch_missed_rounds_total{job="druidwatch",instance="watch2:19105"}
        values: 0+40x60
    alert_rule_test:
      - {eval_time: 10m, alertname: DruidHaRoundsMissed}
      - eval_time: 11m
        alertname: DruidHaRoundsMissed
        exp_alerts:
          - exp_labels: {severity: warning, tier: agent, node: "watch1:19105"}
            exp_annotations:
              summary: A druidwatch agent skips many of its checks.
              description: watch1:19105 skipped more than 5 % of its checks.
              message: watch1:19105 skipped more than 5 % of its checks.
              runbook_url: https://watch1.example/runbooks/agent/RoundsMissed
      - {eval_time: 22m, alertname: DruidHaRoundsMissed}

  - name: HistoryStopped fires after five minutes, but not for an agent that keeps no history.
    interval: 1m
    input_series:
      - series: druidwatch_agent_info{agent="watch1:19105",external_url="https://watch1.example",job="druidwatch",instance="watch1:19105"}
        values: 1+0x20
      - series: druidwatch_agent_info{agent="watch2:19105",external_url="https://watch1.example",job="druidwatch",instance="watch2:19105"}
        values: 1+0x20
      - series: druidwatch_history_up{job="druidwatch",instance="watch1:19105"}
        values: 1 1 0+0x8 1+0x10
      - series: druidwatch_recording_up{job="druidwatch",instance="watch1:19105"}
        values: 1+0x11 0+0x8
    alert_rule_test:
      - {eval_time: 6m, alertname: DruidHaHistoryStopped}
      - eval_time: 7m
        alertname: DruidHaHistoryStopped
        exp_alerts:
          - exp_labels: {severity: warning, tier: agent, node: "watch1:19105"}
            exp_annotations:
              summary: A druidwatch agent keeps no history.
              description: watch1:19105 can't write its history or its recording. It still watches.
              message: watch1:19105 can't write its history or its recording. It still watches.
              runbook_url: https://watch1.example/runbooks/agent/HistoryStopped
      - {eval_time: 11m, alertname: DruidHaHistoryStopped}
      - eval_time: 18m
        alertname: DruidHaHistoryStopped
        exp_alerts:
          - exp_labels: {severity: warning, tier: agent, node: "watch1:19105"}
            exp_annotations:
              summary: A druidwatch agent keeps no history.
              description: watch1:19105 can't write its history or its recording. It still watches.
              message: watch1:19105 can't write its history or its recording. It still watches.
              runbook_url: https://watch1.example/runbooks/agent/HistoryStopped

  - name: ConfigurationStale fires at once, and ends with the next reload that succeeds.
    interval: 30s
    input_series:
      - series: druidwatch_agent_info{agent="watch1:19105",external_url="https://watch1.example",job="druidwatch",instance="watch1:19105"}
        values: 1+0x20
      - series: druidwatch_config_last_reload_successful{job="druidwatch",instance="watch1:19105"}
        values: 1 1 0 0 0 1+0x15
    alert_rule_test:
      - {eval_time: 30s, alertname: DruidHaConfigurationStale}
      - eval_time: 1m
        alertname: DruidHaConfigurationStale
        exp_alerts:
          - exp_labels: {severity: warning, tier: agent, node: "watch1:19105"}
            exp_annotations:
              summary: A druidwatch agent could not load its new configuration.
              description: watch1:19105 still uses its old configuration. Its log says why.
              message: watch1:19105 still uses its old configuration. Its log says why.
              runbook_url: https://watch1.example/runbooks/agent/ConfigurationStale
      - {eval_time: 2m30s, alertname: DruidHaConfigurationStale}

  - name: PeerSilent fires after a minute, and names the silent agent, not the one that asked it.
    interval: 30s
    input_series:
      - series: druidwatch_agent_info{agent="watch1:19105",external_url="https://watch1.example",job="druidwatch",instance="watch1:19105"}
        values: 1+0x20
      - series: druidwatch_peer_up{peer="watch2:19105",job="druidwatch",instance="watch1:19105"}
        values: 1 0 1 0 0 0 0 1+0x15
    alert_rule_test:
      - {eval_time: 2m, alertname: DruidHaPeerSilent}
      - eval_time: 2m30s
        alertname: DruidHaPeerSilent
        exp_alerts:
          - exp_labels: {severity: warning, tier: agent, node: "watch2:19105"}
            exp_annotations:
              summary: A druidwatch agent does not answer its peer.
              description: watch2:19105 does not answer another agent.
              message: watch2:19105 does not answer another agent.
              runbook_url: https://watch1.example/runbooks/agent/PeerSilent
      - {eval_time: 3m30s, alertname: DruidHaPeerSilent}

  - name: CertificateExpiring of an agent fires after 30 s, and ends with the renewal.
    interval: 30s
    input_series:
      - series: druidwatch_agent_info{agent="watch1:19105",external_url="https://watch1.example",job="druidwatch",instance="watch1:19105"}
        values: 1+0x20
      - series: druidwatch_certificates_expiring{job="druidwatch",instance="watch1:19105"}
        values: 0 0 1 2 2 0+0x15
    alert_rule_test:
      - {eval_time: 1m, alertname: DruidHaCertificateExpiring}
      - eval_time: 1m30s
        alertname: DruidHaCertificateExpiring
        exp_alerts:
          - exp_labels: {severity: warning, tier: agent, node: "watch1:19105"}
            exp_annotations:
              summary: A TLS certificate expires soon.
              description: watch1:19105 needs a certificate that ends soon. Its page names it.
              message: watch1:19105 needs a certificate that ends soon. Its page names it.
              runbook_url: https://watch1.example/runbooks/cluster/CertificateExpiring
      - {eval_time: 2m30s, alertname: DruidHaCertificateExpiring}
