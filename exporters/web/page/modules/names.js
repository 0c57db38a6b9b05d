// The names of parts, tiers, states, severities and alerts that several modules use.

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
  named_queries: "Named queries", workers: "Workers",
};

/** state of the API → class, shape and word */
export const STATES = {
  up: ["serving", "serving", "serving"],
  leading: ["leading", "leading", "leading"],
  degraded: ["affected", "degraded", "degraded"],
  slow: ["affected", "degraded", "slow"],
  down: ["affected", "down", "down"],
  rejected: ["affected", "rejects", "rejects requests"],
  silent: ["unknown", "unknown", "silent"],
  not_allowed: ["unknown", "unknown", "access denied"],
  unknown: ["unknown", "unknown", "unknown"],
  // Of supervisors, named queries and certificates.
  reading: ["serving", "serving", "reading"],
  stopped: ["affected", "down", "stopped"],
  lost: ["affected", "down", "lost"],
  not_publishing: ["affected", "down", "not publishing"],
  keeps_no_rows: ["affected", "down", "keeps no rows"],
  completed: ["suspended", "paused", "completed"],
  suspended: ["suspended", "paused", "suspended"],
  not_watched: ["unknown", "unknown", "not watched"],
  works: ["serving", "serving", "works"],
  fails: ["affected", "down", "fails"],
  fails_in_part: ["affected", "degraded", "fails in part"],
  mistake: ["unknown", "unknown", "refused"],
  expiring: ["affected", "degraded", "ends soon"],
  // Of data sources and workers.
  batch: ["suspended", "serving", "batch"],
  behind: ["affected", "degraded", "behind"],
  late: ["affected", "degraded", "late"],
  enabled: ["serving", "serving", "enabled"],
  disabled: ["suspended", "paused", "disabled"],
  blacklisted: ["affected", "rejects", "blacklisted"],
  unreachable: ["affected", "down", "unreachable"],
  // Of culprits that are no watched node.
  named: ["", "", "named by an alert"],
  cut: ["", "", "the connection fails"],
};

export const SEVERITIES = ["critical", "warning", "info"];
export const SEVERITY_SHAPES = {critical: "cross", warning: "warning", info: "info"};

export const incidentTitle = (incident) => incident.title || "The cause is not known.";

export const alertKey = (alert) => [alert.druid_cluster, alert.tier, alert.alert, alert.node, alert.datasource].join(" ");
