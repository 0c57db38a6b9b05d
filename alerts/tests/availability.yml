# promtool test rules alerts/tests/availability.yml
#
# A tier serves while its invariant holds and it has no outage. While no agent knows whether it holds, nothing is recorded.
rule_files: [../druidwatch.rules.yml]
evaluation_interval: 30s

tests:
  - name: No Overlord leads for a quarter of the time in which an agent knows it.
    interval: 30s
    input_series:
      # An hour: known for 40 minutes, violated for 10 of them, unknown for 20.
      - series: druid_ha_invariant{druid_cluster="production",tier="overlord",invariant="NoLeader",state="violated",instance="watch1:19105"}
        values: 0+0x59 1+0x19 0+0x39
      - series: druid_ha_invariant{druid_cluster="production",tier="overlord",invariant="NoLeader",state="unknown",instance="watch1:19105"}
        values: 0+0x79 1+0x39
      - series: druid_ha_invariant{druid_cluster="production",tier="overlord",invariant="NoLeader",state="holds",instance="watch1:19105"}
        values: 1+0x59 0+0x19 0+0x39
      - series: druid_ha_invariant{druid_cluster="production",tier="overlord",invariant="NoLeader",state="violated",instance="watch2:19105"}
        values: 0+0x119
      - series: druid_ha_invariant{druid_cluster="production",tier="overlord",invariant="NoLeader",state="unknown",instance="watch2:19105"}
        values: 1+0x119
      # Two balancers, of which one is enough.
      - series: druid_ha_invariant{druid_cluster="production",tier="balancer",invariant="Down",node="lb1:80",state="violated",instance="watch1:19105"}
        values: 1+0x119
      - series: druid_ha_invariant{druid_cluster="production",tier="balancer",invariant="Down",node="lb2:80",state="violated",instance="watch1:19105"}
        values: 0+0x59 1+0x59
      - series: druid_ha_invariant{druid_cluster="production",tier="balancer",invariant="Down",node="lb2:80",state="holds",instance="watch1:19105"}
        values: 1+0x59 0+0x59
      # One balancer is down, and nobody knows about the other one.
      - series: druid_ha_invariant{druid_cluster="staging",tier="balancer",invariant="Down",node="lb1:80",state="violated",instance="watch1:19105"}
        values: 1+0x119
      - series: druid_ha_invariant{druid_cluster="staging",tier="balancer",invariant="Down",node="lb2:80",state="violated",instance="watch1:19105"}
        values: 0+0x119
      - series: druid_ha_invariant{druid_cluster="staging",tier="balancer",invariant="Down",node="lb2:80",state="unknown",instance="watch1:19105"}
        values: 1+0x119
      # This invariant says nothing about whether the tier serves.
      - series: druid_ha_invariant{druid_cluster="production",tier="broker",invariant="NodeDown",node="b1:8082",state="violated",instance="watch1:19105"}
        values: 1+0x119
    promql_expr_test:
      - expr: druid_cluster_tier:druid_ha_invariant:serving
        eval_time: 20m
        exp_samples:
          - {labels: 'druid_cluster_tier:druid_ha_invariant:serving{druid_cluster="production",tier="overlord"}', value: 1}
          - {labels: 'druid_cluster_tier:druid_ha_invariant:serving{druid_cluster="production",tier="balancer"}', value: 1}
      - expr: druid_cluster_tier:druid_ha_invariant:serving
        eval_time: 35m
        exp_samples:
          - {labels: 'druid_cluster_tier:druid_ha_invariant:serving{druid_cluster="production",tier="overlord"}', value: 0}
          - {labels: 'druid_cluster_tier:druid_ha_invariant:serving{druid_cluster="production",tier="balancer"}', value: 0}
      - expr: druid_cluster_tier:druid_ha_invariant:serving{tier="overlord"}
        eval_time: 45m
      - expr: druid_cluster_tier:druid_ha_invariant:avg1d_serving{tier="overlord"}
        eval_time: 59m
        exp_samples:
          - {labels: 'druid_cluster_tier:druid_ha_invariant:avg1d_serving{druid_cluster="production",tier="overlord"}', value: 0.75}
      - expr: druid_cluster_tier:druid_ha_invariant:avg30d_serving{tier="overlord"}
        eval_time: 59m
        exp_samples:
          - {labels: 'druid_cluster_tier:druid_ha_invariant:avg30d_serving{druid_cluster="production",tier="overlord"}', value: 0.75}
      - expr: druid_cluster_tier:druid_ha_invariant:leaderless_seconds1d
        eval_time: 59m
        exp_samples:
          - {labels: 'druid_cluster_tier:druid_ha_invariant:leaderless_seconds1d{druid_cluster="production",tier="overlord"}', value: 600}

  - name: Two leaders, a missing table, missing segments and a stopped stream are outages, but no time without a leader.
    interval: 1m
    input_series:
      - series: druid_ha_invariant{druid_cluster="production",tier="overlord",invariant="NoLeader",state="holds",instance="watch1:19105"}
        values: 1x5
      - series: druid_ha_invariant{druid_cluster="production",tier="overlord",invariant="MultipleLeaders",state="violated",instance="watch1:19105"}
        values: 0 1x4
      - series: druid_ha_invariant{druid_cluster="production",tier="broker",invariant="NoneServing",state="holds",instance="watch1:19105"}
        values: 1x5
      - series: druid_ha_invariant{druid_cluster="production",tier="broker",invariant="DataSourceDown",state="violated",instance="watch1:19105"}
        values: 0 1x4
      - series: druid_ha_part_state{druid_cluster="production",part="data",state="proved",instance="watch1:19105"}
        values: 1 0x4
      - series: druid_ha_part_state{druid_cluster="production",part="data",state="broken",instance="watch1:19105"}
        values: 0 1x4
      - series: druid_ha_part_state{druid_cluster="production",part="data",state="proved",instance="watch2:19105"}
        values: 1x5
      - series: druid_ha_part_state{druid_cluster="production",part="ingestion",state="proved",instance="watch1:19105"}
        values: 1 0x4
      - series: druid_ha_part_state{druid_cluster="production",part="ingestion",state="broken",instance="watch1:19105"}
        values: 0 1x4
    promql_expr_test:
      - expr: druid_cluster_tier:druid_ha_invariant:serving
        eval_time: 0m
        exp_samples:
          - {labels: 'druid_cluster_tier:druid_ha_invariant:serving{druid_cluster="production",tier="overlord"}', value: 1}
          - {labels: 'druid_cluster_tier:druid_ha_invariant:serving{druid_cluster="production",tier="broker"}', value: 1}
          - {labels: 'druid_cluster_tier:druid_ha_invariant:serving{druid_cluster="production",tier="historical"}', value: 1}
          - {labels: 'druid_cluster_tier:druid_ha_invariant:serving{druid_cluster="production",tier="ingestion"}', value: 1}
      - expr: druid_cluster_tier:druid_ha_invariant:serving
        eval_time: 2m
        exp_samples:
          - {labels: 'druid_cluster_tier:druid_ha_invariant:serving{druid_cluster="production",tier="overlord"}', value: 0}
          - {labels: 'druid_cluster_tier:druid_ha_invariant:serving{druid_cluster="production",tier="broker"}', value: 0}
          - {labels: 'druid_cluster_tier:druid_ha_invariant:serving{druid_cluster="production",tier="historical"}', value: 0}
          - {labels: 'druid_cluster_tier:druid_ha_invariant:serving{druid_cluster="production",tier="ingestion"}', value: 0}
      - expr: druid_cluster_tier:druid_ha_invariant:leaderless_seconds1d
        eval_time: 5m
        exp_samples:
          - {labels: 'druid_cluster_tier:druid_ha_invariant:leaderless_seconds1d{druid_cluster="production",tier="overlord"}', value: 0}
