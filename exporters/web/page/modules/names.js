// The names of parts, tiers, severities and alerts that several modules use.

import {duration} from "./time.js";

export const PARTS = {
  zookeeper: "ZooKeeper", metadata: "Metadata store", coordinator: "Coordinator", overlord: "Overlord",
  queries: "Queries", data: "Data", ingestion: "Ingestion",
};

export const PART_STATES = {
  proved: "works", broken: "broken", unknown: "unknown", maintenance: "in maintenance", not_watched: "not watched",
  unrecorded: "not recorded",
};

/** ["broken for 42 s", "not recorded for 3 days"]: all time that is not proved. */
export const timesInWords = (msIn) => Object.keys(PART_STATES).filter((state) => state !== "proved" && msIn(state) >= 50)
  .map((state) => `${PART_STATES[state]} for ${duration(msIn(state))}`);

export const TIERS = {
  zookeeper: "ZooKeeper", metadata: "Metadata store", master: "Masters",
  coordinator: "Coordinator", overlord: "Overlord", ingestion: "Ingestion", historical: "Historical",
  broker: "Broker", balancer: "Balancer", router: "Router", cluster: "Cluster", agent: "Agent", certificates: "Certificates",
  named_queries: "Named queries",
};

export const SEVERITIES = ["critical", "warning", "info"];
export const SEVERITY_SHAPES = {critical: "cross", warning: "warning", info: "info"};

export const causeOf = (incident) => incident.probable_cause?.summary ?? "The cause is not known.";

export const alertKey = (alert) => [alert.druid_cluster, alert.tier, alert.alert, alert.node].join(" ");
