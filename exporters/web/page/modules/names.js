// The names of tiers, severities and alerts that several parts of the page use.

export const TIERS = {
  zookeeper: "ZooKeeper", metadata: "Metadata store", master: "Masters",
  coordinator: "Coordinator", overlord: "Overlord", ingestion: "Ingestion", historical: "Historical",
  broker: "Broker", balancer: "Balancer", router: "Router", cluster: "Cluster", agent: "Agent", certificates: "Certificates",
};

export const SEVERITIES = ["critical", "warning", "info"];
export const SEVERITY_SHAPES = {critical: "cross", warning: "warning", info: "info"};

export const alertKey = (alert) => [alert.druid_cluster, alert.tier, alert.alert, alert.node].join(" ");
