# An example of Prometheus's configuration, for 2.42 and later. Replace the addresses in `targets` by yours.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
  # If you have `external_labels`, write the same into `alerting.external_labels` of the agents. Otherwise
  # Alertmanager takes an alert of Prometheus for another one than the same alert of an agent.

rule_files:
  - druidwatch.rules.yml

alerting:
  alertmanagers:
    - static_configs:
        - targets: [am1:9093, am2:9093]

scrape_configs:
  # Name each agent here, not a load balancer in front of them.
  - job_name: druidwatch
    static_configs:
      - targets: [watch1:19105, watch2:19105]
    # In druidwatch's metrics, `node` is a node of Druid, ZooKeeper or the database. Service discovery may add a
    # label `node` of its own, such as the Kubernetes worker: alerts would then name the worker.
    honor_labels: true
    relabel_configs:
      - action: labeldrop
        regex: node

  # Druid's own metrics, of every Druid process that the agent finds. This needs the extension prometheus-emitter
  # in Druid. The agent lists the ports of Druid's API; the extension listens on `druid.emitter.prometheus.port`:
  # write that port in place of 9000, and remove the "#".
  # - job_name: druid
  #   http_sd_configs:
  #     - url: http://watch1:19105/sd/v1/targets
  #   relabel_configs:
  #     - source_labels: [__address__]
  #       regex: (.+):\d+
  #       replacement: $1:9000
  #       target_label: __address__
  #     - source_labels: [__meta_druidwatch_tier]
  #       target_label: tier
