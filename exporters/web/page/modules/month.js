// The last 30 days: the availability of each part, and the incidents.

import {byId, element, part, reconcile, setText, showText} from "./elements.js";
import {clock, clockTime, duration} from "./time.js";
import {PARTS, causeOf, timesInWords} from "./names.js";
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

function drawFigure(row, [, times]) {
  const [from, to] = [figures.found.from, figures.found.to].map(Date.parse);
  const bars = [];
  for (let start = from - from % DAY; start < to; start += DAY) bars.push(makeDay(start, times.days, from, to));
  part(row, "days").replaceChildren(...bars);
  const share = times.availability_of_recorded;
  const recorded = duration(1000 * (times.proved_seconds + times.broken_seconds + times.unknown_seconds));
  const [figure, rest] = part(row, "words").children;
  setText(figure, share === null ? "no figure" : `${percent(share)} of ${recorded}`);
  setText(rest, ["", ...timesInWords((state) => 1000 * times[`${state}_seconds`])].join(" · "));
}

function drawAvailability() {
  const {found, error} = figures;
  reconcile(byId("figures"), Object.entries(found?.clusters[0]?.parts ?? {}), ([name]) => name, makeFigure, drawFigure);
  showText(byId("month-span"), found && `until ${clockTime(Date.parse(found.to))}; each bar is a day in UTC`);
  showText(byId("month-trouble"), error ? `The availability can't be read: ${error}.`
    : found?.source === "memory" && "The agent has no history on disk (storage.path), so it knows one day at most.");
}

function makeIncident() {
  const item = element("li");
  item.append(element("a", "inside"), element("span"));
  return item;
}

function drawIncidents() {
  const {found, error} = incidents;
  reconcile(byId("incidents"), found?.incidents ?? [], (each) => each.id, makeIncident, (item, each) => {
    item.firstChild.href = addressOf({incident: each.id}, each.druid_cluster);
    setText(item.firstChild, clockTime(Date.parse(each.began)));
    const lasted = each.ended ? `It lasted ${duration(1000 * each.duration_seconds)}` : "It goes on";
    setText(item.lastChild, `${causeOf(each)} ${lasted}. Parts: ${each.impact.map((one) => PARTS[one.part]).join(", ") || "not known"}.`);
  });
  showText(byId("incidents-note"), error ? `The incidents can't be read: ${error}.`
    : found?.more ? "These are the newest. The command druidwatch report lists more."
    : found?.incidents.length === 0 && "None was recorded.");
}
