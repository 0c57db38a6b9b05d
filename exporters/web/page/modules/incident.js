// The box below the parts: the incident of the moment shown, what users lose, and what to do first.
// Without an incident, it shows the worst alert.

import {byId, setText, showText} from "./elements.js";
import {clock, clockTime, setTime} from "./time.js";
import {incidentTitle} from "./names.js";
import {apiPath} from "./api.js";
import {addressOf} from "./address.js";
import {alertsOf, currentCluster, faultsOf, shown} from "./state.js";
import {adviceFor, titleOf, worstFault} from "./alerts.js";
import {Lookup} from "./lookup.js";

const NODES_SHOWN = 6;
const MINUTE = 60000;

const newest = new Lookup(() => drawIncident(currentCluster()));

export function incidentShown() {
  const incident = newest.found?.incidents[0];
  if (!incident) return undefined;
  // The incident comes in an answer of its own, which may be newer than the document.
  const hasBegun = Date.parse(incident.began) <= Date.parse(shown.taken);
  const isOver = incident.ended && (clock.past === null || Date.parse(incident.ended) < clock.past);
  return hasBegun && !isOver ? incident : undefined;
}

export function followIncident(cluster) {
  newest.follow({
    subject: `${cluster.name} ${clock.past}`, state: faultsOf(cluster, alertsOf(cluster)),
    path: apiPath("incidents", {cluster: cluster.name, limit: "1", from: clock.shown() - MINUTE, to: clock.past}),
    maxAgeMs: incidentShown() && clock.past === null ? 5000 : MINUTE,
  });
}

function lossOf({impact}, {parts}, worst) {
  if (worst?.recovering_since) return "Requests work again. The incident stays open for a while, in case the fault returns.";
  const lost = impact.filter((each) => parts[each.part] === "broken").map((each) => each.text);
  if (lost.length) return [...new Set(lost)].join(" ");
  if (impact.length === 0) return "It is not known what users lose.";
  if (worst?.severity === "critical") return "It is not known yet what users lose.";
  return impact.every((each) => parts[each.part] === "proved")
    ? "The outage is over. The incident stays open for a while, in case the fault returns." : "It is not known yet whether the outage is over.";
}

/** The red nodes of the picture. On a phone, the picture begins below the first screen. */
function culpritsOf({picture: {culprits}}) {
  const nodes = [...new Set(culprits.map((each) => each.node).filter(Boolean))];
  const more = nodes.length > NODES_SHOWN ? ` and ${nodes.length - NODES_SHOWN} more` : "";
  return nodes.length > 0 && `To repair: ${nodes.slice(0, NODES_SHOWN).join(", ")}${more}.`;
}

export function drawIncident(cluster) {
  if (!cluster) return;
  const incident = incidentShown();
  const worst = worstFault(alertsOf(cluster));
  byId("incident").hidden = !incident && !worst;
  byId("incident-link").hidden = !incident;
  byId("incident-runbook").hidden = !worst;
  byId("glance-last").hidden = Boolean(incident);  // the list may not know yet that it is ending
  showText(byId("first-step"), adviceFor(worst));
  showText(byId("to-repair"), culpritsOf(cluster));
  if (!incident && !worst) return;
  byId("incident").className = worst && !worst.recovering_since ? worst.severity : "over";
  // An incident may have begun with another fault. This box tells of the same fault as the headline.
  const isOutage = incident && (!worst || worst.severity === "critical");
  setText(byId("incident-title"), `${isOutage ? "Incident: " : ""}${worst ? titleOf(worst) : incidentTitle(incident).replace(/\.$/, "")}`);
  setTime(byId("incident-since"), worst?.since ?? incident.began, (ms) => `since ${clockTime(ms)}`);
  showText(byId("loss"), incident && lossOf(incident, cluster, worst));
  showText(byId("diagnosis"), worst?.description);
  if (incident) byId("incident-link").href = addressOf({incident: incident.id});
  if (worst) byId("incident-runbook").href = worst.runbook_url;
}
