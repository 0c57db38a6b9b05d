// The page shows one document, {agent, version, taken, clusters, alerts}. It reads it from the API
// after each change that the event stream tells. The page computes nothing that the agent already knows.

import {byId, setText} from "./modules/elements.js";
import {refreshAges} from "./modules/time.js";
import {alertsOf, chooseByHash, currentCluster, latest, shown, updates} from "./modules/state.js";
import {follow} from "./modules/live.js";
import {followNode} from "./modules/node.js";
import {drawTiers} from "./modules/tiers.js";
import {drawWrong} from "./modules/alerts.js";
import {drawUnchecked} from "./modules/unchecked.js";
import {followHistory, redrawTimeline} from "./modules/timeline.js";
import {announce, drawClusters, drawLiveness, drawTab, drawVerdict} from "./modules/summary.js";
import "./modules/past.js";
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
  drawVerdict(cluster);
  drawTiers(cluster, alerts);
  drawWrong(cluster, alerts);
  drawUnchecked(cluster);
  redrawTimeline();
  if (shown === latest) followHistory(cluster, alerts);
  followNode();
  arrange(alerts);
  announce(cluster, alerts);
}

/** Shows the alerts above the tiers, so that nobody must scroll to them. */
function arrange(alerts) {
  const urgent = alerts.some((each) => each.state !== "resolved" && each.severity !== "info");
  const [first, second] = urgent ? ["wrong", "tiers-section"] : ["tiers-section", "wrong"];
  if (byId(first).nextElementSibling !== byId(second)) byId(second).before(byId(first));
}

updates.addEventListener("shown", draw);
window.addEventListener("hashchange", chooseByHash);
chooseByHash();
follow(() => {
  drawLiveness();
  if (!latest) setText(byId("sentence"), "The agent has no data yet.");
});
setInterval(() => { refreshAges(); drawLiveness(); }, 500);
