# promtool test rules alerts/tests/part_seconds.yml
#
# The availability of a part, from the seconds that the agents count.
rule_files: [../druidwatch.rules.yml]
evaluation_interval: 1m
group_eval_order: [druid-ha-part-seconds, druid-ha-availability]

tests:
  - name: Unknown time is not available, and maintenance is left out.
    interval: 1m
    input_series:
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="proved",instance="watch1:19105"}
        values: 0 60 100 120 180 180
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="broken",instance="watch1:19105"}
        values: 0 0 20 45 45 45
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="unknown",instance="watch1:19105"}
        values: 0 0 0 15 15 15
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="maintenance",instance="watch1:19105"}
        values: 0 0 0 0 0 60
    promql_expr_test:
      - expr: druid_cluster_part_state:druid_ha_part_seconds:increase1d
        eval_time: 5m
        exp_samples:
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase1d{druid_cluster="production",part="queries",state="proved"}', value: 180}
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase1d{druid_cluster="production",part="queries",state="broken"}', value: 45}
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase1d{druid_cluster="production",part="queries",state="unknown"}', value: 15}
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase1d{druid_cluster="production",part="queries",state="maintenance"}', value: 60}
      - expr: druid_cluster_part:druid_ha_part_seconds:availability1d
        eval_time: 5m
        exp_samples:
          - {labels: 'druid_cluster_part:druid_ha_part_seconds:availability1d{druid_cluster="production",part="queries"}', value: 0.75}
      - expr: druid_cluster_part:druid_ha_part_seconds:availability30d
        eval_time: 5m
        exp_samples:
          - {labels: 'druid_cluster_part:druid_ha_part_seconds:availability30d{druid_cluster="production",part="queries"}', value: 0.75}
      - expr: druid_cluster_part:druid_ha_part_seconds:unrecorded1d
        eval_time: 5m
        exp_samples:
          - {labels: 'druid_cluster_part:druid_ha_part_seconds:unrecorded1d{druid_cluster="production",part="queries"}', value: 86100}
      - expr: druid_cluster_part:druid_ha_part_seconds:unrecorded30d
        eval_time: 5m
        exp_samples:
          - {labels: 'druid_cluster_part:druid_ha_part_seconds:unrecorded30d{druid_cluster="production",part="queries"}', value: 2591700}

  - name: An agent restarts in the second minute, and misses the scrape after the third. The time without values is not recorded.
    interval: 1m
    input_series:
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="proved",instance="watch1:19105"}
        values: 9000 9060 20 stale 140 200
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="broken",instance="watch1:19105"}
        values: 500 500 0 stale 0 0
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="unknown",instance="watch1:19105"}
        values: 70 70 5 stale 5 5
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="maintenance",instance="watch1:19105"}
        values: 0 0 0 stale 0 0
    promql_expr_test:
      - expr: druid_cluster_part_state:druid_ha_part_seconds:increase30d
        eval_time: 5m
        exp_samples:
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase30d{druid_cluster="production",part="queries",state="proved"}', value: 140}
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase30d{druid_cluster="production",part="queries",state="broken"}', value: 0}
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase30d{druid_cluster="production",part="queries",state="unknown"}', value: 5}
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase30d{druid_cluster="production",part="queries",state="maintenance"}', value: 0}
      - expr: druid_cluster_part:druid_ha_part_seconds:unrecorded1d
        eval_time: 5m
        exp_samples:
          - {labels: 'druid_cluster_part:druid_ha_part_seconds:unrecorded1d{druid_cluster="production",part="queries"}', value: 86255}

  - name: Two agents count each minute once.
    interval: 1m
    input_series:
      # The minutes: both see a fault of 30 s; only one sees a fault; one knows nothing; one has maintenance; one has stopped.
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="proved",instance="watch1:19105"}
        values: 0 30 30 30 30 stale
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="broken",instance="watch1:19105"}
        values: 0 30 90 90 90 stale
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="unknown",instance="watch1:19105"}
        values: 0 0 0 60 60 stale
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="maintenance",instance="watch1:19105"}
        values: 0 0 0 0 60 stale
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="proved",instance="watch2:19105"}
        values: 0 30 90 150 150 210
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="broken",instance="watch2:19105"}
        values: 0 30 30 30 90 90
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="unknown",instance="watch2:19105"}
        values: 0x5
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="maintenance",instance="watch2:19105"}
        values: 0x5
    promql_expr_test:
      - expr: druid_cluster_part_state:druid_ha_part_seconds:increase1m
        eval_time: 1m
        exp_samples:
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase1m{druid_cluster="production",part="queries",state="proved"}', value: 30}
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase1m{druid_cluster="production",part="queries",state="broken"}', value: 30}
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase1m{druid_cluster="production",part="queries",state="unknown"}', value: 0}
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase1m{druid_cluster="production",part="queries",state="maintenance"}', value: 0}
      - expr: druid_cluster_part_state:druid_ha_part_seconds:increase1d
        eval_time: 5m
        exp_samples:
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase1d{druid_cluster="production",part="queries",state="proved"}', value: 150}
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase1d{druid_cluster="production",part="queries",state="broken"}', value: 90}
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase1d{druid_cluster="production",part="queries",state="unknown"}', value: 0}
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase1d{druid_cluster="production",part="queries",state="maintenance"}', value: 60}

  - name: A minute has 60 s, also if the values of a scrape are a little old.
    interval: 1m
    input_series:
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="proved",instance="watch1:19105"}
        values: 0 58 120 178 240 298
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="broken",instance="watch1:19105"}
        values: 0x5
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="unknown",instance="watch1:19105"}
        values: 0x5
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="maintenance",instance="watch1:19105"}
        values: 0x5
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="proved",instance="watch2:19105"}
        values: 0 62 120 182 240 302
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="broken",instance="watch2:19105"}
        values: 0x5
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="unknown",instance="watch2:19105"}
        values: 0x5
      - series: druid_ha_part_seconds_total{druid_cluster="production",part="queries",state="maintenance",instance="watch2:19105"}
        values: 0x5
    promql_expr_test:
      - expr: instance_part_state:druid_ha_part_seconds:delta1m{state="proved",instance="watch1:19105"}
        eval_time: 1m
        exp_samples:
          - {labels: 'instance_part_state:druid_ha_part_seconds:delta1m{druid_cluster="production",part="queries",state="proved",instance="watch1:19105"}', value: 58}
      - expr: instance_part_state:druid_ha_part_seconds:increase1m{state="proved",instance="watch1:19105"}
        eval_time: 1m
        exp_samples:
          - {labels: 'instance_part_state:druid_ha_part_seconds:increase1m{druid_cluster="production",part="queries",state="proved",instance="watch1:19105"}', value: 60}
      - expr: druid_cluster_part_state:druid_ha_part_seconds:increase1d
        eval_time: 5m
        exp_samples:
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase1d{druid_cluster="production",part="queries",state="proved"}', value: 300}
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase1d{druid_cluster="production",part="queries",state="broken"}', value: 0}
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase1d{druid_cluster="production",part="queries",state="unknown"}', value: 0}
          - {labels: 'druid_cluster_part_state:druid_ha_part_seconds:increase1d{druid_cluster="production",part="queries",state="maintenance"}', value: 0}
