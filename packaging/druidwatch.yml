# What druidwatch watches. Every key: /usr/share/doc/druidwatch/docs/configuration.md. After a change:
#
#     druidwatch --config.check --config.file=/etc/druidwatch/druidwatch.yml && systemctl reload druidwatch
#
# As it stands it watches a Druid quickstart on this machine. Write your own cluster below, and delete that.

clusters:
  - name: quickstart
    zookeeper:
      ensemble: [localhost:2181]
    druid:
      coordinators: [http://localhost:8081]
      brokers: [http://localhost:8082]
      routers: [http://localhost:8888]

#  - name: production
#    zookeeper:
#      ensemble: [zk1:2181, zk2:2181, zk3:2181]
#    metadata_store:
#      kind: postgresql                                             # or mysql, which MariaDB is, too
#      nodes: ["host=pg1 dbname=druid user=druidwatch", "host=pg2 dbname=druid user=druidwatch"]
#      password_file: metadata.password                             # beside this file; root:druidwatch, mode 0640
#      endpoint: "host=pg-vip dbname=druid user=druidwatch"         # what Druid itself connects to
#    druid:                                                         # masters, Brokers and Routers are found in ZooKeeper
#      load_balancers: [http://brokers.example:8082]
#      basic_auth: {username: monitor, password_file: druid.password}

# Nobody gets an alert until you name an Alertmanager or a webhook. `druidwatch test-alert` tries them.
#alerting:
#  alertmanagers: [http://alertmanager1:9093, http://alertmanager2:9093]
#  webhooks: [{url_file: slack.url}]
#  heartbeat: {url_file: heartbeat.url}

storage:
  path: /var/lib/druidwatch
  retention: 90d
