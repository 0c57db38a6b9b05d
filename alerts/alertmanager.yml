# `druidwatch rules --rules.format=alertmanager` prints this file. Replace the receivers with your own.
# If this Alertmanager also gets other alerts, put `routes` under a route that matches
# alertname=~"DruidHa.+".

# The texts for Slack and PagerDuty. Copy druidwatch.tmpl into the folder of this file.
templates: [druidwatch.tmpl]

route:
  receiver: warning
  group_by: [druid_cluster, tier]
  # An alert is inhibited only if its cause fires already when the notification is sent. Some alerts fire
  # earlier than their cause: up to 45s earlier, and critical alerts up to 10s. So Alertmanager must
  # wait that long, plus 5s, because the agent may see the cause later.
  group_wait: 50s
  # Only a minute, because this also delays new alerts in a group that fires already. It also delays an
  # alert whose cause has ended.
  group_interval: 1m
  repeat_interval: 12h
  routes:
    # This alert always fires. Send it to a service that alerts you when it stops. It is sent every minute:
    # Alertmanager checks every group_interval, and repeats what is older than repeat_interval.
    - matchers:
        - alertname = "DruidHaWatchdog"
      receiver: watchdog
      group_by: [alertname, node]
      group_wait: 0s
      group_interval: 30s
      repeat_interval: 50s
    # Alerts that `alerting.overrides` has turned off.
    - matchers:
        - severity = "none"
      receiver: nobody
    # Two leaders often follow a time without a leader. In the group of that earlier alert, they would wait
    # for its group_interval, even if that alert was inhibited.
    - matchers:
        - severity = "critical"
        - alertname = "DruidHaMultipleLeaders"
        - tier =~ "coordinator|overlord"
      receiver: critical
      group_by: [druid_cluster, alertname]
      group_wait: 15s
      group_interval: 15s
      repeat_interval: 1h
    - matchers:
        - severity = "critical"
      receiver: critical
      group_wait: 15s
      repeat_interval: 1h
      routes:
        # If a host is down, its nodes of all tiers are down with it.
        - matchers:
            - alertname = "DruidHaHostDown"
          group_by: [druid_cluster]
        # A master is a Coordinator and an Overlord. Most of its faults are faults of both.
        - matchers:
            - tier =~ "master|coordinator|overlord"
          group_by: [druid_cluster]
        # If an agent stops, it watches none of its clusters any more.
        - matchers:
            - alertname = "DruidHaClusterUnwatched"
          group_by: [alertname]
    - matchers:
        - severity = "warning"
      receiver: warning
      routes:
        # If a host is down, its nodes of all tiers are down with it.
        - matchers:
            - alertname = "DruidHaHostDown"
          group_by: [druid_cluster]
        # A master is a Coordinator and an Overlord. Most of its faults are faults of both.
        - matchers:
            - tier =~ "master|coordinator|overlord"
          group_by: [druid_cluster]
        # If an agent stops, it watches none of its clusters any more.
        - matchers:
            - alertname = "DruidHaClusterUnwatched"
          group_by: [alertname]
    - matchers:
        - severity = "info"
      receiver: info
      repeat_interval: 1d
      routes:
        # If a host is down, its nodes of all tiers are down with it.
        - matchers:
            - alertname = "DruidHaHostDown"
          group_by: [druid_cluster]
        # A master is a Coordinator and an Overlord. Most of its faults are faults of both.
        - matchers:
            - tier =~ "master|coordinator|overlord"
          group_by: [druid_cluster]
        # If an agent stops, it watches none of its clusters any more.
        - matchers:
            - alertname = "DruidHaClusterUnwatched"
          group_by: [alertname]

receivers:
  - name: critical
    webhook_configs:
      - url: http://pager.example/druid
  - name: warning
    webhook_configs:
      - url: http://chat.example/druid
  # With Slack and PagerDuty instead:
  # - name: critical
  #   pagerduty_configs:
  #     - routing_key: YOUR_INTEGRATION_KEY
  #       description: '{{ template "druidwatch.title" . }}'
  #       severity: '{{ or .CommonLabels.severity "critical" }}'
  #       details: {text: '{{ template "druidwatch.text" . }}'}
  #       client: druidwatch
  #       client_url: '{{ template "druidwatch.page" . }}'
  # - name: warning
  #   slack_configs:
  #     - api_url: https://hooks.slack.com/services/YOUR/WEBHOOK/URL
  #       send_resolved: true
  #       title: '{{ template "druidwatch.title" . }}'
  #       title_link: '{{ template "druidwatch.page" . }}'
  #       text: '{{ template "druidwatch.text" . }}'
  - name: info
    webhook_configs:
      - url: http://log.example/druid
        send_resolved: false
  - name: nobody
  - name: watchdog
    webhook_configs:
      - url: http://deadmansswitch.example/druid
        send_resolved: false

# If an agent can't reach a cluster, or is down, this inhibits only the alerts below. Other alerts come from
# another agent, which can see the cluster. A cause that is only a warning inhibits no critical alert. If
# you change severities in `alerting.overrides`, print this file again.
inhibit_rules:
  - source_matchers:
      - alertname = "DruidHaUnreachable"
      - tier = "cluster"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaTargetUnknown"
      - tier = "agent"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaQuorumLost"
      - tier = "zookeeper"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNamedQueryFails"
      - tier = "cluster"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaQuorumLost"
      - tier = "zookeeper"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(MemberDown|MemberNotServing|LearnersOutOfSync|SessionUnusable|NewConnectionsFail|LogStalled)"
      - tier = "zookeeper"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaQuorumLost"
      - tier = "zookeeper"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaManagerStoreLost"
      - tier = "metadata"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaQuorumLost"
      - tier = "zookeeper"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(NoLeader|LeaderUnhealthy|LeadersDisagree|LatchMismatch|RedirectBroken|StandbyNotCandidate|LeaderFlapping|FailoverSlow)"
      - tier = "coordinator"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaQuorumLost"
      - tier = "zookeeper"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(NoLeader|LeaderUnhealthy|LeadersDisagree|LatchMismatch|RedirectBroken|StandbyNotCandidate|LeaderFlapping|FailoverSlow|NoWorkers|NoWorkersEnabled|WorkerUnreachable|TasksNotStarted|TasksFail|IngestionStopped|DataLate)"
      - tier = "overlord"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaQuorumLost"
      - tier = "zookeeper"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(IngestionStopped|DataLate)"
      - tier = "ingestion"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaQuorumLost"
      - tier = "zookeeper"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(LoadQueueStuck|NotAnnounced)"
      - tier = "historical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaQuorumLost"
      - tier = "zookeeper"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(DataQueriesFail|NamedQueryFails|NotAnnounced|ViewDiverges)"
      - tier = "broker"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaQuorumLost"
      - tier = "zookeeper"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(NoLeaderRoute|NoBrokerRoute)"
      - tier = "router"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaHostDown"
      - tier = "zookeeper"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaQuorumAtRisk"
      - tier = "zookeeper"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaHostDown"
      - tier = "zookeeper"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaMemberDown"
      - tier = "zookeeper"
      - severity != "critical"
    equal: [druid_cluster, node]
  - source_matchers:
      - alertname = "DruidHaLearnersOutOfSync"
      - tier = "zookeeper"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaRequestsBacklogged"
      - tier = "zookeeper"
      - severity != "critical"
    equal: [druid_cluster, node]
  - source_matchers:
      - alertname = "DruidHaManagerStoreLost"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNoPrimary"
      - tier = "metadata"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoPrimary"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNamedQueryFails"
      - tier = "cluster"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoPrimary"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(NodeDown|ReplicationBroken|NoFailoverCandidate|EndpointNotPrimary|LeaderWithoutDatabase)"
      - tier = "metadata"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoPrimary"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(NoLeader|LeaderNotInitialized|LeaderFlapping|FailoverSlow|DutiesStale)"
      - tier = "coordinator"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoPrimary"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(NoLeader|LeaderNotInitialized|LeaderFlapping|FailoverSlow|TasksNotStarted|TasksFail|RowsNotPublished|StreamUnreachable|IngestionStopped|DataLate)"
      - tier = "overlord"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoPrimary"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(IngestionStopped|DataLate)"
      - tier = "ingestion"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoPrimary"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNamedQueryFails"
      - tier = "broker"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaHostDown"
      - tier = "metadata"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNodeDown"
      - tier = "metadata"
      - severity != "critical"
    equal: [druid_cluster, node]
  - source_matchers:
      - alertname = "DruidHaHostDown"
      - tier = "metadata"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNoFailoverCandidate"
      - tier = "metadata"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNodeDown"
      - tier = "metadata"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaRetainedWalGrowing"
      - tier = "metadata"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaReplicationBroken"
      - tier = "metadata"
      - severity !~ "info|none"
    target_matchers:
      - alertname =~ "DruidHa(ReplicationLagSevere|ReplicationLag)"
      - tier = "metadata"
      - severity != "critical"
    equal: [druid_cluster, node]
  - source_matchers:
      - alertname = "DruidHaReplicationBroken"
      - tier = "metadata"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaRetainedWalGrowing"
      - tier = "metadata"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaReplicationLagSevere"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaReplicationLag"
      - tier = "metadata"
    equal: [druid_cluster, node]
  - source_matchers:
      - alertname = "DruidHaEndpointNotPrimary"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(DruidOnStandby|LeaderWithoutDatabase|NewConnectionsFail)"
      - tier = "metadata"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaCommitsStalled"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(WritesBlocked|LeaderWithoutDatabase|ConnectionLimitReached)"
      - tier = "metadata"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaWritesBlocked"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(ReplicationLagSevere|ReplicationLag|NoFailoverCandidate|LeaderWithoutDatabase|ConnectionLimitReached|NewConnectionsFail)"
      - tier = "metadata"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaWritesBlocked"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaDutiesStale"
      - tier = "coordinator"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaWritesBlocked"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(TasksNotStarted|TasksFail|RowsNotPublished|StreamUnreachable|IngestionStopped|DataLate)"
      - tier = "overlord"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaWritesBlocked"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(IngestionStopped|DataLate)"
      - tier = "ingestion"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaRightsMissing"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaLeaderWithoutDatabase"
      - tier = "metadata"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaRightsMissing"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(TasksFail|RowsNotPublished|StreamUnreachable|IngestionStopped|DataLate)"
      - tier = "overlord"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaRightsMissing"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(IngestionStopped|DataLate)"
      - tier = "ingestion"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaLeaderWithoutDatabase"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(ConnectionLimitReached|NewConnectionsFail)"
      - tier = "metadata"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaLeaderWithoutDatabase"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaStandbyWithoutDatabase"
      - tier = "master"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaLeaderWithoutDatabase"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(LeaderNotInitialized|DutiesStale)"
      - tier = "coordinator"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaLeaderWithoutDatabase"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(LeaderNotInitialized|TasksNotStarted|TasksFail|RowsNotPublished|StreamUnreachable|IngestionStopped|DataLate)"
      - tier = "overlord"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaLeaderWithoutDatabase"
      - tier = "metadata"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(IngestionStopped|DataLate)"
      - tier = "ingestion"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoneServing"
      - tier = "master"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNamedQueryFails"
      - tier = "cluster"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoneServing"
      - tier = "master"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(NodeDown|NoneFound)"
      - tier = "master"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoneServing"
      - tier = "master"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(NoLeader|LeaderUnhealthy)"
      - tier = "coordinator"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoneServing"
      - tier = "master"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(NoLeader|LeaderUnhealthy|TasksFail|IngestionStopped|DataLate)"
      - tier = "overlord"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoneServing"
      - tier = "master"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(IngestionStopped|DataLate)"
      - tier = "ingestion"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoneServing"
      - tier = "master"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNamedQueryFails"
      - tier = "broker"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaHostDown"
      - tier = "master"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNodeDown"
      - tier = "master"
      - severity != "critical"
    equal: [druid_cluster, node]
  - source_matchers:
      - alertname = "DruidHaHostDown"
      - tier = "master"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNoStandby"
      - tier = "coordinator"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaHostDown"
      - tier = "master"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNoStandby"
      - tier = "overlord"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNodeDown"
      - tier = "master"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNoStandby"
      - tier = "coordinator"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNodeDown"
      - tier = "master"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNoStandby"
      - tier = "overlord"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaStandbyWithoutDatabase"
      - tier = "master"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNoStandby"
      - tier = "coordinator"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaStandbyWithoutDatabase"
      - tier = "master"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNoStandby"
      - tier = "overlord"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoLeader"
      - tier = "coordinator"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(RedirectBroken|NoStandby)"
      - tier = "coordinator"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoLeader"
      - tier = "coordinator"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNoLeaderRoute"
      - tier = "router"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaMultipleLeaders"
      - tier = "coordinator"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(LeadersDisagree|LatchMismatch|NoStandby)"
      - tier = "coordinator"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaLeaderUnhealthy"
      - tier = "coordinator"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNoLeader"
      - tier = "coordinator"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaLeaderNotInitialized"
      - tier = "coordinator"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNoLeader"
      - tier = "coordinator"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaLatchMismatch"
      - tier = "coordinator"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaRedirectBroken"
      - tier = "coordinator"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaStandbyNotCandidate"
      - tier = "coordinator"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNoStandby"
      - tier = "coordinator"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaDutiesStale"
      - tier = "coordinator"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaSegmentsUnavailable"
      - tier = "coordinator"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoLeader"
      - tier = "overlord"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNamedQueryFails"
      - tier = "cluster"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoLeader"
      - tier = "overlord"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(RedirectBroken|NoStandby|TasksFail|IngestionStopped|DataLate)"
      - tier = "overlord"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoLeader"
      - tier = "overlord"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(IngestionStopped|DataLate)"
      - tier = "ingestion"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoLeader"
      - tier = "overlord"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNamedQueryFails"
      - tier = "broker"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoLeader"
      - tier = "overlord"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNoLeaderRoute"
      - tier = "router"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaMultipleLeaders"
      - tier = "overlord"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(LeadersDisagree|LatchMismatch|NoStandby)"
      - tier = "overlord"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaLeaderUnhealthy"
      - tier = "overlord"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNoLeader"
      - tier = "overlord"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaLeaderNotInitialized"
      - tier = "overlord"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNoLeader"
      - tier = "overlord"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaLatchMismatch"
      - tier = "overlord"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaRedirectBroken"
      - tier = "overlord"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaStandbyNotCandidate"
      - tier = "overlord"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNoStandby"
      - tier = "overlord"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoWorkers"
      - tier = "overlord"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(WorkerUnreachable|TasksNotStarted|TasksFail|IngestionStopped|DataLate)"
      - tier = "overlord"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoWorkers"
      - tier = "overlord"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(IngestionStopped|DataLate)"
      - tier = "ingestion"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaWorkerUnreachable"
      - tier = "overlord"
      - severity !~ "info|none"
    target_matchers:
      - alertname =~ "DruidHa(TasksNotStarted|TasksFail)"
      - tier = "overlord"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaTasksNotStarted"
      - tier = "overlord"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaTasksFail"
      - tier = "overlord"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaTasksFail"
      - tier = "overlord"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNamedQueryFails"
      - tier = "cluster"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaRowsNotPublished"
      - tier = "overlord"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaDataLate"
      - tier = "overlord"
      - severity != "critical"
    equal: [druid_cluster, node, datasource]
  - source_matchers:
      - alertname = "DruidHaIngestionStopped"
      - tier = "overlord"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNamedQueryFails"
      - tier = "cluster"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaIngestionStopped"
      - tier = "overlord"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaDataLate"
      - tier = "overlord"
      - severity != "critical"
    equal: [druid_cluster, node, datasource]
  - source_matchers:
      - alertname = "DruidHaIngestionStopped"
      - tier = "ingestion"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNamedQueryFails"
      - tier = "cluster"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaIngestionStopped"
      - tier = "ingestion"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaIngestionStopped"
      - tier = "overlord"
    equal: [druid_cluster, datasource]
  - source_matchers:
      - alertname = "DruidHaIngestionStopped"
      - tier = "ingestion"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaDataLate"
      - tier = "overlord"
    equal: [druid_cluster, node, datasource]
  - source_matchers:
      - alertname = "DruidHaIngestionStopped"
      - tier = "ingestion"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaDataLate"
      - tier = "ingestion"
    equal: [druid_cluster, node, datasource]
  - source_matchers:
      - alertname = "DruidHaIngestionStopped"
      - tier = "ingestion"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNamedQueryFails"
      - tier = "broker"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaDataLate"
      - tier = "ingestion"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaDataLate"
      - tier = "overlord"
    equal: [druid_cluster, node, datasource]
  - source_matchers:
      - alertname = "DruidHaSupervisorLost"
      - tier = "ingestion"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaDataLate"
      - tier = "overlord"
    equal: [druid_cluster, node, datasource]
  - source_matchers:
      - alertname = "DruidHaSupervisorLost"
      - tier = "ingestion"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaDataLate"
      - tier = "ingestion"
    equal: [druid_cluster, node, datasource]
  - source_matchers:
      - alertname = "DruidHaSegmentsUnavailable"
      - tier = "historical"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNamedQueryFails"
      - tier = "cluster"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaSegmentsUnavailable"
      - tier = "historical"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaSegmentsUnavailable"
      - tier = "coordinator"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaSegmentsUnavailable"
      - tier = "historical"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(SegmentsUnderReplicated|LoadQueueStuck|NodeDown|NotAnnounced)"
      - tier = "historical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaSegmentsUnavailable"
      - tier = "historical"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(DataQueriesFail|DataSourceDown|NamedQueryFails)"
      - tier = "broker"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaSegmentsUnavailable"
      - tier = "historical"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNamedQueryRefused"
      - tier = "agent"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaDataVanished"
      - tier = "historical"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNamedQueryFails"
      - tier = "cluster"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaDataVanished"
      - tier = "historical"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaSegmentsUnavailable"
      - tier = "coordinator"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaDataVanished"
      - tier = "historical"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaDataSourceShrank"
      - tier = "historical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaDataVanished"
      - tier = "historical"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(DataSourceDown|NamedQueryFails)"
      - tier = "broker"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaDataVanished"
      - tier = "historical"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNamedQueryRefused"
      - tier = "agent"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaLoadQueueStuck"
      - tier = "historical"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaSegmentsUnavailable"
      - tier = "coordinator"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaLoadQueueStuck"
      - tier = "historical"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaSegmentsUnderReplicated"
      - tier = "historical"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaTierFull"
      - tier = "historical"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNoRoomToHeal"
      - tier = "historical"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaHostDown"
      - tier = "historical"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNodeDown"
      - tier = "historical"
      - severity != "critical"
    equal: [druid_cluster, node]
  - source_matchers:
      - alertname = "DruidHaFailsOften"
      - tier = "historical"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNodeSlow"
      - tier = "historical"
      - severity != "critical"
    equal: [druid_cluster, node]
  - source_matchers:
      - alertname = "DruidHaNodeDown"
      - tier = "historical"
      - severity !~ "info|none"
    target_matchers:
      - alertname =~ "DruidHa(SegmentsUnderReplicated|LoadQueueStuck|NoRoomToHeal)"
      - tier = "historical"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNodeDown"
      - tier = "historical"
      - severity !~ "info|none"
    target_matchers:
      - alertname =~ "DruidHa(NodeSlow|LookupMissing)"
      - tier = "historical"
      - severity != "critical"
    equal: [druid_cluster, node]
  - source_matchers:
      - alertname = "DruidHaSegmentsUnreadable"
      - tier = "historical"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNamedQueryFails"
      - tier = "cluster"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNodeSlow"
      - tier = "historical"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaQueriesTimeOut"
      - tier = "historical"
      - severity != "critical"
    equal: [druid_cluster, node]
  - source_matchers:
      - alertname = "DruidHaNoneServing"
      - tier = "broker"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNamedQueryFails"
      - tier = "cluster"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoneServing"
      - tier = "broker"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(DataSourceDown|NamedQueryFails|NoRedundancy|NodeDown|NotReady|QueryFails|NotAnnounced)"
      - tier = "broker"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaNoneServing"
      - tier = "broker"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNamedQueryRefused"
      - tier = "agent"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaDataQueriesFail"
      - tier = "broker"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaNamedQueryFails"
      - tier = "cluster"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaDataQueriesFail"
      - tier = "broker"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(SegmentsUnreadable|QueriesTimeOut|NodeSlow)"
      - tier = "historical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaDataQueriesFail"
      - tier = "broker"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(DataSourceDown|NamedQueryFails|DataServersUnreachable|DataSourceFails)"
      - tier = "broker"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaDataQueriesFail"
      - tier = "broker"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaDataSourceFails"
      - tier = "balancer"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaDataQueriesFail"
      - tier = "broker"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaDataSourceFails"
      - tier = "router"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaDataSourceDown"
      - tier = "broker"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaDataSourceShrank"
      - tier = "historical"
    equal: [druid_cluster, datasource]
  - source_matchers:
      - alertname = "DruidHaDataSourceDown"
      - tier = "broker"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaDataSourceFails"
      - tier = "broker"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaDataSourceDown"
      - tier = "broker"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaDataSourceFails"
      - tier = "balancer"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaDataSourceDown"
      - tier = "broker"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaDataSourceFails"
      - tier = "router"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaHostDown"
      - tier = "broker"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNoRedundancy"
      - tier = "broker"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaHostDown"
      - tier = "broker"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNodeDown"
      - tier = "broker"
      - severity != "critical"
    equal: [druid_cluster, node]
  - source_matchers:
      - alertname = "DruidHaFailsOften"
      - tier = "broker"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNodeSlow"
      - tier = "broker"
      - severity != "critical"
    equal: [druid_cluster, node]
  - source_matchers:
      - alertname = "DruidHaNodeDown"
      - tier = "broker"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNodeSlow"
      - tier = "broker"
      - severity != "critical"
    equal: [druid_cluster, node]
  - source_matchers:
      - alertname = "DruidHaDataServersUnreachable"
      - tier = "broker"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNamedQueryFails"
      - tier = "cluster"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaDataServersUnreachable"
      - tier = "broker"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaDataSourceFails"
      - tier = "broker"
      - severity != "critical"
    equal: [druid_cluster, node]
  - source_matchers:
      - alertname = "DruidHaNotAnnounced"
      - tier = "broker"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaViewDiverges"
      - tier = "broker"
      - severity != "critical"
    equal: [druid_cluster, node]
  - source_matchers:
      - alertname = "DruidHaDataSourceFails"
      - tier = "broker"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaDataSourceFails"
      - tier = "balancer"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaDataSourceFails"
      - tier = "broker"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaDataSourceFails"
      - tier = "router"
      - severity != "critical"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaViewDiverges"
      - tier = "broker"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaDataSourceFails"
      - tier = "broker"
      - severity != "critical"
    equal: [druid_cluster, node]
  - source_matchers:
      - alertname = "DruidHaNoneServing"
      - tier = "router"
      - severity = "critical"
    target_matchers:
      - alertname =~ "DruidHa(NodeDown|NoBrokerRoute)"
      - tier = "router"
    equal: [druid_cluster]
  - source_matchers:
      - alertname = "DruidHaHostDown"
      - tier = "router"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNodeDown"
      - tier = "router"
      - severity != "critical"
    equal: [druid_cluster, node]
  - source_matchers:
      - alertname = "DruidHaFailsOften"
      - tier = "router"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNodeSlow"
      - tier = "router"
      - severity != "critical"
    equal: [druid_cluster, node]
  - source_matchers:
      - alertname = "DruidHaNodeDown"
      - tier = "router"
      - severity !~ "info|none"
    target_matchers:
      - alertname = "DruidHaNodeSlow"
      - tier = "router"
      - severity != "critical"
    equal: [druid_cluster, node]
  - source_matchers:
      - alertname = "DruidHaNoAgent"
      - tier = "agent"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaAgentDown"
      - tier = "agent"
  - source_matchers:
      - alertname = "DruidHaNoAgent"
      - tier = "agent"
      - severity = "critical"
    target_matchers:
      - alertname = "DruidHaClusterUnwatched"
      - tier = "agent"
