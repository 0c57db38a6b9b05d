// The page shows one document, {agent, version, taken, clusters, alerts}. It reads it from the API
// after each change that the event stream tells. The page computes nothing that the agent already knows.

import {byId, setText} from "./modules/elements.js";
import {clock, refreshAges} from "./modules/time.js";
import {alertsOf, chooseByHash, currentCluster, latest, shown, updates} from "./modules/state.js";
import {follow, isStale} from "./modules/live.js";
import {followNode} from "./modules/node.js";
import {drawPicture} from "./modules/picture.js";
import {drawWrong} from "./modules/alerts.js";
import {drawDataSources} from "./modules/sources.js";
import {drawUnchecked} from "./modules/unchecked.js";
import {followHistory, redrawTimeline} from "./modules/timeline.js";
import {announce, drawClusters, drawLiveness, drawTab, drawVerdict} from "./modules/summary.js";
import {drawWindows} from "./modules/window.js";
import {drawParts} from "./modules/parts.js";
import {drawIncident, followIncident} from "./modules/incident.js";
import {followMonth} from "./modules/month.js";
import {drawReport, followReport} from "./modules/report.js";
import {followMoment} from "./modules/past.js";
import {keepFocus} from "./modules/focus.js";
import "./modules/scroll.js";
import "./modules/theme.js";

function draw() {
  document.body.classList.remove("waiting");
  setText(byId("agent"), `agent ${shown.agent}, druidwatch ${shown.version}`);
  drawClusters();
  drawTab();
  const cluster = currentCluster();
  if (!cluster) {
    setText(byId("sentence"), "No cluster is configured.");
    return;
  }
  const alerts = alertsOf(cluster);
  lookUp();
  drawVerdict(cluster, alerts);
  drawParts(cluster, alerts);
  drawWindows(cluster);
  drawIncident(cluster);
  drawPicture(byId("picture"), cluster, alerts, clock.past);
  drawWrong(cluster, alerts);
  drawDataSources(cluster);
  drawUnchecked(cluster);
  redrawTimeline();
  announce(cluster, alerts);
  keepFocus();
}

/** Reads what the document lacks. Each module knows whether that is due. */
function lookUp() {
  const cluster = shown && currentCluster();
  if (!cluster) return;
  followMoment();
  followIncident(cluster);
  followReport();
  followNode();
  followHistory();
  followMonth(cluster);
}

let wasStale = false;

/** Each part withdraws its advice while the agent is gone. */
function followLiveness() {
  drawLiveness();
  if (wasStale === isStale()) return;
  wasStale = isStale();
  draw();
  drawReport();
}

updates.addEventListener("shown", draw);
window.addEventListener("popstate", chooseByHash);
chooseByHash();
follow(() => {
  followLiveness();
  if (!latest) setText(byId("sentence"), "The agent has no data yet.");
});
setInterval(() => { refreshAges(); followLiveness(); lookUp(); keepFocus(); }, 500);
