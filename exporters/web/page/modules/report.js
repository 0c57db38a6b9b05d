// The dialog of the incident that the URL names: its picture, its cause or faults, what users lost, its nodes and its timeline.

import {byId, element, reconcile, setText, showText} from "./elements.js";
import {clockTime, duration} from "./time.js";
import {PARTS, incidentTitle} from "./names.js";
import {addressAfter, addressWith, named, remember} from "./address.js";
import {alertsOf, latest} from "./state.js";
import {adviceFor, worstFault} from "./alerts.js";
import {whyStale} from "./live.js";
import {readDocument} from "./api.js";
import {drawPicture} from "./picture.js";
import {Lookup} from "./lookup.js";

const report = new Lookup(drawReport);
let faultShown = null;
let pictured = null;  // {id, at, doc, error}: the state of the cluster during an incident that has ended

export function followReport() {
  const id = named("incident");
  if (!id) return byId("report").close();
  report.follow({subject: id, path: `api/v1/incidents/${encodeURIComponent(id)}`, maxAgeMs: report.found?.ended ? 60000 : 5000});
  if (byId("report").open && faultShown === named("fault")) return;
  faultShown = named("fault");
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

/** The fault that the address names by its place in the list; else the worst one. */
const faultOf = ({faults, title}) => faults[named("fault")] ?? faults.find((each) => each.summary === title);

/** A second after the alert of the fault has fired, the agent had its diagnosis. A short fault has no alert. */
function momentOf({began, ended, alerts}, fault) {
  const firesFor = (each) => each.alert === fault.alert && each.tier === fault.tier && !(Date.parse(each.resolved) < Date.parse(fault.began));
  const alert = fault ? alerts.find(firesFor) : alerts.find((each) => each.severity === "critical") ?? alerts[0];
  const confirmed = Math.max(Date.parse(alert?.fired ?? began), Date.parse(fault?.began ?? began));
  return Math.min(confirmed + 1000, Date.parse(fault?.ended ?? ended));
}

function lookUpPicture(id, at) {
  const wanted = pictured = {id, at};
  readDocument(at).then((doc) => { wanted.doc = doc; }, (error) => { wanted.error = error.message; }).then(drawReport);
}

function makeMoment() {
  const item = element("li");
  item.append(element("a", "inside"));
  return item;
}

function drawMoments(incident) {
  const faults = incident.ended && incident.faults.length > 1 ? incident.faults : [];
  reconcile(byId("report-moments"), [...faults.entries()], ([index]) => String(index), makeMoment, ({firstChild: link}, [index, fault]) => {
    setText(link, fault.summary);
    link.href = addressWith({fault: String(index)});
    link.ariaCurrent = fault === faultOf(incident) ? "true" : null;
  });
}

function drawPictureOf(incident) {
  const moment = incident.ended && momentOf(incident, faultOf(incident));
  if (moment && (pictured?.id !== incident.id || pictured.at !== moment)) lookUpPicture(incident.id, moment);
  const {at, doc, error} = moment ? pictured : {at: null, doc: latest};
  const cluster = doc?.clusters.find((each) => each.name === incident.druid_cluster);
  byId("report-picture").hidden = !cluster;
  setText(byId("report-moment"), error ? `The cluster of that time can't be shown: ${error}.`
    : at === null ? "The cluster now" : `The cluster at ${clockTime(at)}`);
  drawMoments(incident);
  if (cluster) drawPicture(byId("report-picture"), cluster, alertsOf(cluster, doc), at);
}

export function drawReport() {
  const incident = report.found;
  showText(byId("report-trouble"), (!incident?.ended && whyStale()) || (report.error && `This incident can't be read: ${report.error}.`));
  setText(byId("report-title"), incident ? `Incident in ${incident.druid_cluster}: ${incidentTitle(incident)}` : "Incident");
  byId("report-body").hidden = !incident;
  if (!incident) return;
  drawPictureOf(incident);
  const {began, ended, impact, druid_cluster: name} = incident;
  const end = ended ? clockTime(Date.parse(ended)) : "now";
  const doubt = ended && !incident.is_end_proved ? ". The agent has no proof of the repair." : "";
  setText(byId("report-time"), `${clockTime(Date.parse(began))} to ${end} (${duration(1000 * incident.duration_seconds)})${doubt}`);
  showText(byId("report-step"), !ended && adviceFor(worstFault(alertsOf({name}, latest)), false));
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
