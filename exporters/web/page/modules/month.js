// The last 30 days: the availability of each part, and the incidents.

import {byId, element, part, reconcile, setLines, setText, showText} from "./elements.js";
import {clock, clockTime, duration} from "./time.js";
import {PARTS, incidentTitle, timesInWords} from "./names.js";
import {apiPath} from "./api.js";
import {addressOf} from "./address.js";
import {incidentShown} from "./incident.js";
import {Lookup} from "./lookup.js";

const DAY = 86400000;
const RENEWED_MS = 600000;
const INCIDENTS_SHOWN = 20;
const RECORDED = ["proved", "maintenance", "not_watched", "unknown", "broken"];  // from the bottom of a day's bar

const figures = new Lookup(drawAvailability);
const incidents = new Lookup(drawIncidents);
let openIncident = "";

/** These are the largest look-ups. So they are renewed only rarely, and when an incident begins or ends. */
export function followMonth({name: cluster}) {
  if (clock.past === null) openIncident = incidentShown()?.id ?? "";
  const when = {subject: cluster, state: openIncident, isWritten: true, maxAgeMs: RENEWED_MS};
  figures.follow({...when, path: apiPath("availability", {cluster, details: "true"})});
  incidents.follow({...when, path: apiPath("incidents", {cluster, limit: String(INCIDENTS_SHOWN)})});
  if (!figures.found) drawAvailability();
  if (!incidents.found) drawIncidents();
}

/** Rounds down, so that a short outage never becomes 100 %. */
const percent = (share) => `${Math.floor(share * 1e5 + 1e-9) / 1e3} %`;

/** A bar for a day in UTC. The part that no state fills was not recorded. */
function makeDay(start, days, from, to) {
  const name = new Date(start).toISOString().slice(0, 10);
  const length = Math.min(start + DAY, to) - Math.max(start, from);
  const day = days.find((each) => each.day === name) ?? {unrecorded_seconds: length / 1000};
  const msIn = (state) => 1000 * (day[`${state}_seconds`] ?? 0);
  const bar = element("span", "unseen");
  bar.title = `${name} UTC: ${timesInWords(msIn).join(" · ") || "works"}`;
  for (const state of RECORDED.filter(msIn)) {
    bar.appendChild(element("i", `is-${state}`)).style.height = `${100 * msIn(state) / length}%`;
  }
  return bar;
}

function makeFigure([name]) {
  const row = element("div", "lane");
  const words = element("p", "words");
  words.append(element("b"), element("span"));
  row.append(element("h3", "", PARTS[name]), element("div", "days"), words);
  part(row, "days").setAttribute("aria-hidden", "true");
  return row;
}

function drawDays(list, times) {
  const [from, to] = [figures.found.from, figures.found.to].map(Date.parse);
  const bars = [];
  for (let start = from - from % DAY; start < to; start += DAY) bars.push(makeDay(start, times.days, from, to));
  list.replaceChildren(...bars);
}

/** The top of a healthy page has the first missed objective; else the part that users had least. */
function drawGlance({verdicts, parts}) {
  const shareOf = (each) => parts[each.part].availability;
  const worst = verdicts.find((each) => each.verdict === "missed") ?? verdicts.toSorted((a, b) => shareOf(a) - shareOf(b))[0];
  setText(byId("glance-month"), worst?.text ?? "no figure yet");
  if (worst) drawDays(byId("glance-days"), parts[worst.part]);
  else byId("glance-days").replaceChildren();
}

function drawFigure(row, [, times]) {
  drawDays(part(row, "days"), times);
  const share = times.availability;
  const known = duration(1000 * (times.proved_seconds + times.broken_seconds));
  const [figure, rest] = part(row, "words").children;
  setText(figure, share === null ? "no figure" : `${percent(share)} of ${known}`);
  setText(rest, ["", ...timesInWords((state) => 1000 * times[`${state}_seconds`])].join(" · "));
}

function drawAvailability() {
  const {found, error} = figures;
  const cluster = found?.clusters[0] ?? {verdicts: [], parts: {}};
  reconcile(byId("figures"), Object.entries(cluster.parts), ([name]) => name, makeFigure, drawFigure);
  setLines(byId("month-verdicts"), cluster.verdicts.map((each) => each.text));
  showText(byId("month-accuracy"), found?.accuracy);
  drawGlance(cluster);
  showText(byId("month-span"), found && `until ${clockTime(Date.parse(found.to))}; each bar is a day in UTC`);
  showText(byId("month-trouble"), error ? `The availability can't be read: ${error}.`
    : found?.source === "memory" && "The agent has no history on disk (storage.path), so it knows one day at most.");
}

function makeIncident() {
  const item = element("li");
  item.append(element("a", "inside"), element("span"));
  return item;
}

function drawListed(item, incident) {
  item.firstChild.href = addressOf({incident: incident.id}, incident.druid_cluster);
  setText(item.firstChild, clockTime(Date.parse(incident.began)));
  const lasted = incident.ended ? `It lasted ${duration(1000 * incident.duration_seconds)}` : "It goes on";
  const parts = incident.impact.map((one) => PARTS[one.part]).join(", ") || "not known";
  setText(item.lastChild, `${incidentTitle(incident)} ${lasted}. Parts: ${parts}.`);
}

function drawIncidents() {
  const {found, error} = incidents;
  const all = found?.incidents ?? [];
  reconcile(byId("incidents"), all, (each) => each.id, makeIncident, drawListed);
  reconcile(byId("glance-incident"), all.slice(0, 1), (each) => each.id, makeIncident, drawListed);
  showText(byId("glance-none"), all.length === 0 && (found ? "none recorded" : "not known"));
  showText(byId("incidents-note"), error ? `The incidents can't be read: ${error}.`
    : found?.more ? "These are the newest. The command druidwatch report lists more."
    : found?.incidents.length === 0 && "None was recorded.");
}
