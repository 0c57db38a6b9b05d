// The time line of a day or an hour: a lane for each role, the alerts below, and the same as a table.

import {byId, element, part, reconcile, setText} from "./elements.js";
import {clock, clockTime, setTime, utc} from "./time.js";
import {SEVERITIES, TIERS, alertKey} from "./names.js";
import {alertsOf, currentCluster, latest} from "./state.js";
import {NOBODY_LEADS, alertSpans, laneOf, laneWords, leaderNow, seenPart, unseenSpans, within} from "./lanes.js";

export const HOUR = 3600000;
const DAY = 24 * HOUR;
const HISTORY_RENEWED_MS = 60000;
// The events of this time before an earlier day tell who led when it began, and what fired already.
const BEFORE_EARLIER_DAY = 7 * DAY;

const day = {cluster: null, events: [], more: false, path: "", fetchedAt: -Infinity, state: "", error: ""};
const zoom = {hours: 24, end: null, isChosen: false};  // `end` null: until now, and on with it

function historyPath(cluster) {
  const path = `api/v1/history?limit=1000&cluster=${encodeURIComponent(cluster)}`;
  const {from, to, isEarlier} = zoomWindow();
  const iso = (ms) => new Date(ms).toISOString();
  return isEarlier ? `${path}&from=${iso(from - BEFORE_EARLIER_DAY)}&to=${iso(to)}` : path;
}

async function fetchHistory(cluster) {
  day.fetchedAt = performance.now();
  const path = day.path = historyPath(cluster);
  const answer = await fetch(path, {cache: "no-store"});
  const found = await answer.json();
  if (path !== day.path) return;  // another day or cluster was chosen meanwhile
  if (!answer.ok) throw new Error(found.error);
  day.events = found.events.sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
  day.more = found.more;
  day.error = found.source === "memory" && found.storage
    ? `Older events are missing, because the agent can't use its disk: ${found.storage.last_error || "it does not answer"}.`
    : "";
  day.cluster = cluster;
}

export function redrawTimeline() {
  const cluster = latest && currentCluster(latest);
  if (cluster) drawTimeline(cluster, alertsOf(cluster, latest));
}

function renewHistory(cluster) {
  fetchHistory(cluster.name)
    .catch((error) => { day.error = `History can't be shown: ${error.message}.`; })
    .then(redrawTimeline);
}

/** Asks again when leaders or alerts are others than before; the archive may be a moment behind. */
export function followHistory(cluster, alerts) {
  const leaders = cluster.tiers.map(leaderNow);
  const states = alerts.map((each) => alertKey(each) + each.state);
  const state = [cluster.name, ...leaders, ...states].join();
  const old = performance.now() - day.fetchedAt > HISTORY_RENEWED_MS;
  if (state === day.state && !old) return;
  if (cluster.name !== day.cluster) day.events = [];
  day.state = state;
  renewHistory(cluster);
  setTimeout(() => {
    const stillShown = currentCluster(latest);
    if (stillShown) renewHistory(stillShown);
  }, 2000);
}

/** What the time line shows. `isEarlier`: it begins before the last day. */
export function zoomWindow() {
  const now = clock.now();
  const to = Math.min(zoom.end ?? now, now);
  const from = to - zoom.hours * HOUR;
  return {from, to, now, hours: zoom.hours, isEarlier: from < now - DAY};
}

export function setZoom(hours, end) {
  zoom.isChosen = true;
  zoom.hours = hours;
  zoom.end = end === null || end >= clock.now() ? null : end;
  const cluster = latest && currentCluster(latest);
  if (cluster && historyPath(cluster.name) !== day.path) {
    day.events = [];
    renewHistory(cluster);
  }
  redrawTimeline();
}

/** Moves the time line, if it does not have this moment. */
export function reveal(ms) {
  const {from, to} = zoomWindow();
  if (ms < from || ms > to) setZoom(zoom.hours, ms + zoom.hours * HOUR / 2);
}

// ---- the chosen moment ----

let chosenMs = null;  // the moment that a person has chosen, in ms since the epoch; null: now

/** The line through the lanes at the chosen moment. */
const chosenMoment = () => chosenMs === null ? []
  : [{kind: "moment", from: chosenMs, to: chosenMs, text: "", title: "the moment shown"}];

export function markMoment(ms) {
  chosenMs = ms;
  redrawTimeline();
}

/** Called when the time line moves: the slider stays at the chosen moment. */
function placeMoment(view) {
  const slider = byId("moment");
  const part = ((chosenMs ?? view.now) - view.from) / (view.to - view.from);
  slider.value = slider.max * Math.min(Math.max(part, 0), 1);
}

export function momentOfSlider() {
  const {from, to} = zoomWindow();
  const part = byId("moment").valueAsNumber / byId("moment").max;
  return part === 1 && zoom.end === null ? null : from + part * (to - from);
}

// ---- drawing ----

/** Places `item` in a lane by percent; the least that is seen is left to the style sheet. */
function place(item, each, view) {
  const inside = (ms) => Math.min(Math.max(ms, view.from), view.to);
  const percent = (ms) => 100 * (inside(ms) - view.from) / (view.to - view.from);
  item.style.left = `min(${percent(each.from)}%, 100% - var(--least))`;  // what begins now, too
  item.style.width = `${percent(each.to) - percent(each.from)}%`;
}

function drawSpans(track, spans, view) {
  reconcile(track, within(spans, view.from, view.to),
            (each) => `${each.kind} ${each.from} ${each.title}`,
            () => element("span"), (item, each) => {
    item.className = each.kind;
    place(item, each, view);
    setText(item, each.text);
    item.title = `${each.title} ${clockTime(each.from)} to ${clockTime(each.to)}`;
  });
}

function makeLane() {
  const lane = element("div", "lane");
  const track = element("div", "track");
  track.setAttribute("aria-hidden", "true");
  lane.append(element("h3"), track, element("p", "words"));
  return lane;
}

function drawLane(item, lane, unseen, view) {
  const leaders = [...new Set(lane.bands.map((band) => band.leader))].sort();
  setText(item.firstChild, TIERS[lane.tier]);
  setText(part(item, "words"), laneWords(lane, view.from, view.to));
  drawSpans(part(item, "track"), [
    ...lane.bands.map((band) => ({...seenPart(band, unseen), kind: `band leader${leaders.indexOf(band.leader) % 4}`,
                                  text: band.leader, title: `${band.leader} led`})),
    ...unseen.map((each) => ({...each, kind: "unseen", text: "", title: "nothing is known"})),
    ...lane.gaps.map((each) => ({...each, kind: "gap", text: "", title: "no leader"})),
    ...lane.overlaps.map((each) => ({...each, kind: "overlap", text: "", title: "two leaders"})),
    ...chosenMoment(),
  ], view);
}

function drawAlertLane(spans, view) {
  const fired = spans.filter((each) => !each.pending && SEVERITIES.includes(each.severity));
  const marks = {critical: "✕", warning: "▲", info: "●"};
  const aboutIt = (each) =>
    `${each.severity}: ${each.tier} ${each.alert.replace(/^DruidHa/, "")} ${each.node}`;
  drawSpans(byId("alert-track"), [
    ...fired.map((each) => (
      {...each, kind: `mark ${each.severity}`, text: marks[each.severity], title: aboutIt(each)})),
    ...chosenMoment(),
  ], view);
  const count = within(fired, view.from, view.to).length;
  setText(byId("alert-words"), count === 0 ? "no alerts" : count === 1 ? "1 alert" : `${count} alerts`);
}

const hourAndMinute = (ms) => new Date(ms).toLocaleTimeString(
  [], {hourCycle: "h23", hour: "2-digit", minute: "2-digit"});

/** Round times in the reader's zone. */
function drawAxis(view) {
  const step = zoom.hours * HOUR / (zoom.hours === 24 ? 4 : zoom.hours < 1 ? 5 : 6);
  const shift = new Date(view.to).getTimezoneOffset() * 60000;
  const ticks = [];
  const first = Math.ceil((view.from - shift) / step) * step + shift;
  for (let at = first; at < view.to; at += step) ticks.push(at);
  reconcile(byId("axis"), ticks, String, () => element("span"), (item, at) => {
    place(item, {from: at, to: at}, view);
    const hasRoom = view.to - at > (view.to - view.from) / 8;
    setText(item, hasRoom ? hourAndMinute(at) : "");
    item.title = utc(at);
  });
}

function drawZoom(view) {
  const hour = zoom.hours === 1;
  byId("zoom-day").setAttribute("aria-pressed", String(zoom.hours === 24));
  byId("zoom-hour").setAttribute("aria-pressed", String(hour));
  byId("later").disabled = byId("newest").disabled = zoom.end === null;
  byId("timeline").classList.toggle("hour", zoom.hours <= 1);
  const end = zoom.end === null ? "now" : clockTime(view.to);
  setText(byId("span"), `${clockTime(view.from)} to ${end}`);
}

function drawTable() {
  const begin = zoomWindow().to - DAY;
  const events = day.events.filter((event) => Date.parse(event.at) >= begin);
  const count = events.length === 1 ? "1 event" : `${events.length} events`;
  const isCut = day.more && events.length === day.events.length;
  setText(byId("events-title"), `As a table: ${count}${isCut ? ", the newest" : ""}`);
  const make = () => {
    const row = element("tr");
    const when = element("th");
    when.scope = "row";
    when.append(element("time"));
    const button = element("button", "", "Show");
    button.type = "button";
    const show = element("td");
    show.append(button);
    row.append(when, element("td"), element("td"), show);
    return row;
  };
  reconcile(byId("event-rows"), byId("events").open ? events.toReversed() : [],
            (event) => [event.at, event.tier, event.kind, event.text].join(" "), make,
            (row, event) => {
    row.dataset.at = event.at;
    setTime(row.firstChild.firstChild, event.at, clockTime);
    row.querySelector("button").setAttribute(
      "aria-label", `Show what was known at ${clockTime(Date.parse(event.at))}`);
    setText(row.children[1], TIERS[event.tier] || "Agent");
    setText(row.children[2], event.text);
  });
}

/**
 * Who leads at the end of an earlier day; undefined if its events tell. Without a change of leader,
 * it is the one of the moment shown, if that is in this day.
 */
function leaderThen(tier, {from, to}) {
  const hasChanged = day.events.some((event) => event.kind === "leader_change" && event.tier === tier);
  if (hasChanged || clock.past === null || clock.past < from || clock.past > to) return undefined;
  const then = currentCluster()?.tiers.find((each) => each.tier === tier);
  return (then && leaderNow(then)) ?? undefined;
}

/** Until the reader chooses: the shortest time that has all since the agent's first start. */
function fitZoom() {
  if (zoom.isChosen) return;
  const [first] = day.events;
  const known = first?.kind === "agent_started" ? clock.now() - Date.parse(first.at) : DAY;
  zoom.hours = [1 / 12, 1 / 4, 1, 6].find((hours) => hours * HOUR >= known) ?? 24;
}

function drawTimeline(cluster, alerts) {
  fitZoom();
  const view = zoomWindow();
  const [from, to] = view.isEarlier ? [view.from, view.to] : [view.now - DAY, view.now];
  const spans = alertSpans(day.events, alerts, to);
  const unseen = unseenSpans(day.events, from, to);
  const leads = (tier) => view.isEarlier ? leaderThen(tier.tier, view) : leaderNow(tier);
  const lanes = cluster.tiers.filter((tier) => tier.tier in NOBODY_LEADS)
    .map((tier) => laneOf(tier.tier, leads(tier), day.events, spans, from, to));
  reconcile(byId("lanes"), lanes, (lane) => lane.tier, makeLane,
            (item, lane) => drawLane(item, lane, unseen, view));
  drawAlertLane(spans, view);
  drawAxis(view);
  drawZoom(view);
  placeMoment(view);
  drawTable();
  byId("history-error").hidden = !day.error;
  setText(byId("history-error"), day.error);
}

/** Moves the time line by so many days or hours, as it shows. */
const turn = (pages) => setZoom(zoom.hours, zoomWindow().to + pages * zoom.hours * HOUR);

byId("zoom-day").addEventListener("click", () => setZoom(24, zoom.end && zoom.end + 12 * HOUR));
byId("zoom-hour").addEventListener("click", () => setZoom(1, chosenMs ? chosenMs + HOUR / 2 : zoom.end));
byId("earlier").addEventListener("click", () => turn(-1));
byId("later").addEventListener("click", () => turn(1));
byId("newest").addEventListener("click", () => setZoom(zoom.hours, null));
byId("events").addEventListener("toggle", drawTable);
