// Which document and which cluster the page shows. Only this module changes that.

import {clock} from "./time.js";
import {SEVERITIES, alertKey} from "./names.js";

export let latest = null;     // the newest document
export let shown = null;      // the same, or one of a past moment
let chosen = null;     // name of the cluster that a person chose

/** Fires `shown` when the page must be drawn again. */
export const updates = new EventTarget();
export const redraw = () => updates.dispatchEvent(new Event("shown"));

export function showLatest(doc) {
  latest = doc;
  clock.hear(doc.taken);
  if (clock.past === null) showPast(null);
}

/** Shows the document of a past moment; with null, the newest one again. */
export function showPast(doc) {
  clock.past = doc && Date.parse(doc.taken);
  shown = doc ?? latest;
  redraw();
}

export function clusterRank(cluster) {
  return cluster.stands === false ? 0 : cluster.stands === null ? 1 : 2;
}

export const worstFirst = (clusters) => [...clusters].sort((a, b) => clusterRank(a) - clusterRank(b));

/** The one that was asked for; else the one that is worst off. */
export function currentCluster({clusters} = shown) {
  return clusters.find((each) => each.name === chosen) || worstFirst(clusters)[0];
}

export function chooseByHash() {
  if (location.hash === "#wrong") return;  // a place on the page, no cluster
  chosen = decodeURIComponent(location.hash.slice(1)) || null;
  if (shown && shown.clusters.some((each) => each.name === chosen)) redraw();
}

/** Whether the alert is about something that is wrong now. One that is only kept open is not. */
export const isFault = (alert) => alert.state !== "resolved" && !alert.over_since && alert.severity !== "info";

/** A text that changes whenever a part or an alert changes its state. */
export const faultsOf = (cluster, alerts) =>
  [...Object.values(cluster.parts), ...alerts.map((each) => alertKey(each) + each.state + isFault(each))].join();

function severityRank(alert) {
  const phase = {firing: 0, pending: 1, resolved: 2}[alert.state];
  return SEVERITIES.indexOf(alert.severity) * 10 + phase;
}

/**
 * The alerts of this cluster and of the agent itself. Leaves out the Watchdog, which has no
 * severity.
 */
export function alertsOf(cluster, {alerts} = shown) {
  return alerts
    .filter((each) => each.druid_cluster === cluster.name || each.druid_cluster === "")
    .filter((each) => SEVERITIES.includes(each.severity))
    .sort((a, b) => severityRank(a) - severityRank(b));
}
