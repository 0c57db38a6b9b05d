# druid-operator, with an object Druid named `production`. Each pod must announce its own druid.host.
config:
  clusters:
    - name: production
      zookeeper:
        discovery: kubernetes
        selector: app=zookeeper  # the operator brings no ZooKeeper: write the labels of yours
      druid:
        discovery: kubernetes
        selector: druid_cr=production
