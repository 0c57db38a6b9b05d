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
  if (!latest) return;  // a person may click before the agent's first answer
  clock.past = doc && Date.parse(doc.taken);
  shown = doc ?? latest;
  redraw();
}

const STANDINGS = ["broken", "unknown", "warning", "healthy"];  // the worst first

/** The clusters of a document, the worst first, each as {cluster, standing}. */
export function worstFirst({clusters, alerts}) {
  const warned = new Set(alerts.filter((each) => each.state === "firing" && SEVERITIES.includes(each.severity))
    .filter((each) => isFault(each) && !each.in_maintenance).map((each) => each.druid_cluster));
  const standingOf = ({name, stands}) => stands === false ? "broken" : stands === null ? "unknown" : warned.has(name) ? "warning" : "healthy";
  return clusters.map((cluster) => ({cluster, standing: standingOf(cluster)}))
    .sort((a, b) => STANDINGS.indexOf(a.standing) - STANDINGS.indexOf(b.standing));
}

/** The one that was asked for; else the one that is worst off. Before the first answer, there is none. */
export function currentCluster(doc = shown) {
  if (!doc) return undefined;
  return doc.clusters.find((each) => each.name === chosen) || worstFirst(doc)[0]?.cluster;
}

export const hasChosen = () => chosen !== null;

/** The name in the address, if the document has no such cluster. */
export const missingCluster = () => shown.clusters.some((each) => each.name === chosen) ? null : chosen;

function nameInHash() {
  try {
    return decodeURIComponent(location.hash.slice(1));
  } catch {
    return location.hash.slice(1);  // typed with a bare %
  }
}

export function chooseByHash() {
  if (location.hash !== "#wrong") chosen = nameInHash() || null;  // that is a place on the page, no cluster
  if (shown) redraw();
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
