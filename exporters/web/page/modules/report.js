// The dialog of the incident that the URL names: its picture, its cause or faults, what users lost, its nodes and its timeline.

import {byId, element, reconcile, setText, showText} from "./elements.js";
import {clockTime, duration} from "./time.js";
import {PARTS, incidentTitle} from "./names.js";
import {addressAfter, named, remember} from "./address.js";
import {alertsOf, latest} from "./state.js";
import {firstStepOf, worstFault} from "./alerts.js";
import {readDocument} from "./api.js";
import {drawPicture} from "./picture.js";
import {Lookup} from "./lookup.js";

const report = new Lookup(drawReport);
let pictured = null;  // {id, at, doc, error}: the state of the cluster during an incident that has ended

export function followReport() {
  const id = named("incident");
  if (!id) return byId("report").close();
  report.follow({subject: id, path: `api/v1/incidents/${encodeURIComponent(id)}`, maxAgeMs: report.found?.ended ? 60000 : 5000});
  if (byId("report").open) return;
  drawReport();
  byId("report").showModal();
}

function makeStep({at, text, is_change: isChange}, cluster) {
  const item = element("li", isChange ? "change" : "");
  const link = element("a", "inside", clockTime(Date.parse(at)));
  link.href = addressAfter(at, cluster);
  item.append(link, element("span", "", text));
  return item;
}

function makeFault() {
  const row = element("tr");
  row.append(element("th"), element("td", "when"), element("td", "where"), element("td", "effect"));
  row.firstChild.scope = "row";
  return row;
}

function drawFault(row, [, fault]) {
  const lasted = `${duration(1000 * fault.duration_seconds)}${fault.ended ? "" : " so far"}`;
  const texts = [fault.summary, `${clockTime(Date.parse(fault.began))}, for ${lasted}`,
                 fault.nodes.join(", ") || "none named", fault.effect || "not known"];
  texts.forEach((text, column) => setText(row.children[column], text));
}

/** Several faults have no common cause to name. */
function drawFaults({faults, probable_cause: cause}) {
  byId("report-faults").hidden = faults.length < 2;
  byId("report-cause").hidden = faults.length >= 2;
  setText(byId("report-cause-title"), faults.length < 2 ? "Probable cause, as seen then" : "Faults");
  setText(byId("report-cause"), cause?.description ?? "not known");
  reconcile(byId("fault-rows"), [...faults.entries()], ([index]) => String(index), makeFault, drawFault);
}

/** A second after the alert of the title's fault, or else the first critical one, has fired, the agent had its diagnosis. */
function momentOf({title, faults, began, ended, alerts}) {
  const worst = faults.find((each) => each.summary === title);
  const first = alerts.find((each) => each.alert === worst?.alert && each.tier === worst.tier) ??
    alerts.find((each) => each.severity === "critical") ?? alerts[0];
  return Math.min(Date.parse(first?.fired ?? began) + 1000, Date.parse(ended));
}

function lookUpPicture(incident) {
  const wanted = pictured = {id: incident.id, at: momentOf(incident)};
  readDocument(wanted.at).then((doc) => { wanted.doc = doc; }, (error) => { wanted.error = error.message; }).then(drawReport);
}

function drawPictureOf(incident) {
  if (incident.ended && pictured?.id !== incident.id) lookUpPicture(incident);
  const {at, doc, error} = incident.ended ? pictured : {at: null, doc: latest};
  const cluster = doc?.clusters.find((each) => each.name === incident.druid_cluster);
  byId("report-picture").hidden = !cluster;
  setText(byId("report-moment"), error ? `The cluster of that time can't be shown: ${error}.`
    : at === null ? "The cluster now" : `The cluster at ${clockTime(at)}`);
  if (cluster) drawPicture(byId("report-picture"), cluster, alertsOf(cluster, doc), at);
}

function drawReport() {
  const incident = report.found;
  showText(byId("report-trouble"), report.error && `This incident can't be read: ${report.error}.`);
  setText(byId("report-title"), incident ? `Incident in ${incident.druid_cluster}: ${incidentTitle(incident)}` : "Incident");
  byId("report-body").hidden = !incident;
  if (!incident) return;
  drawPictureOf(incident);
  const {began, ended, impact, druid_cluster: name} = incident;
  const end = ended ? clockTime(Date.parse(ended)) : "now";
  const doubt = ended && !incident.is_end_proved ? ". The agent has no proof of the repair." : "";
  setText(byId("report-time"), `${clockTime(Date.parse(began))} to ${end} (${duration(1000 * incident.duration_seconds)})${doubt}`);
  const step = !ended && firstStepOf(worstFault(alertsOf({name}, latest)));
  showText(byId("report-step"), step && `First: ${step}`);
  drawFaults(incident);
  setText(byId("report-nodes"), incident.nodes.join(", ") || "none named");
  byId("report-no-loss").hidden = impact.length > 0;
  reconcile(byId("report-loss"), impact, (each) => each.part, () => element("li"), (item, each) => setText(
    item, `${PARTS[each.part]}, for ${duration(1000 * each.broken_seconds)}${each.is_broken_now ? " so far" : ""}: ${each.text}`));
  reconcile(byId("report-steps"), [...incident.timeline.entries()], ([index, {at, text}]) => `${index} ${at} ${text}`,
            ([, each]) => makeStep(each, name), () => {});
}

function close() {
  remember("incident", null);
  followReport();
}

byId("report-close").addEventListener("click", close);
byId("report").addEventListener("cancel", close);
